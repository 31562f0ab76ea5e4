/** Tables and output. It never queries a chain. */
export { Output, type Streams } from "./output.ts";
export { tableFromRows } from "./table.ts";
