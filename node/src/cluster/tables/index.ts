/**
 * Tables: named, typed views of prefixes. A strict one refuses writes that do not fit, and an index
 * orders a prefix's keys by one column.
 */
export { definitionOf, describeHere } from "./describe-here.ts";
export {
  checkDefinition,
  columnsOf,
  invalid,
  misfitOf,
  ownColumns,
  quoted,
  type Column,
} from "./definition.ts";
export {
  boundsOf,
  indexPageWire,
  indexReadWire,
  type Bound,
  type IndexPage,
  type IndexRead,
} from "./index-read.ts";
export { EntryStore } from "./entry-store.ts";
export { PrefixMap } from "./prefix-map.ts";
export { digestOf, Tables } from "./tables.ts";
export { sortKeyOf } from "./index-entries.ts";
