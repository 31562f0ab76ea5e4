import { later } from "../later.ts";

export const createTable = later(async () => (await import("./tables.ts")).createTable);
export const alterTable = later(async () => (await import("./tables.ts")).alterTable);
export const dropTable = later(async () => (await import("./tables.ts")).dropTable);
export const listTables = later(async () => (await import("./tables.ts")).listTables);
export const showTable = later(async () => (await import("./tables.ts")).showTable);
export const checkTable = later(async () => (await import("./check.ts")).checkTable);
export const createIndex = later(async () => (await import("./indexes.ts")).createIndex);
export const dropIndex = later(async () => (await import("./indexes.ts")).dropIndex);
export const listIndexes = later(async () => (await import("./indexes.ts")).listIndexes);
export const findRecords = later(async () => (await import("./find.ts")).findRecords);
