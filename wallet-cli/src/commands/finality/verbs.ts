import { later } from "../later.ts";

export const proveFinality = later(async () => (await import("./prove.ts")).proveFinality);
