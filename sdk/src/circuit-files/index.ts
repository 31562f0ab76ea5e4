/** A circuit's folder: its sources in `circuit/`, and its two keys. Node only. */
export {
  proveWith,
  openFolder,
  provingOf,
  assertRegistered,
  type LocalCircuit,
  registeredKey,
  folderNames,
  keyFileIn,
} from "./folder.ts";
