/**
 * Tables: named, typed views of prefixes. A strict one refuses writes that do not fit, and an index
 * orders a prefix's keys by one column.
 */
export { columnsOf, ownColumns, type Column } from "./definition.ts";
export {
  boundsOf,
  indexPageWire,
  indexReadWire,
  type Bound,
  type IndexPage,
  type IndexRead,
} from "./index-read.ts";
export { digestOf, Tables } from "./tables.ts";
