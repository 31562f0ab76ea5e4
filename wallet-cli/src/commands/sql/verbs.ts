import { later } from "../later.ts";

export const runSql = later(async () => (await import("./sql.ts")).runSql);
