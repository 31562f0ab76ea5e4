/** The revision that a read asks for. */
import { usage } from "#context";
import type { DataPlace } from "./on-node.ts";

export interface Export extends DataPlace {
  /** `-` is standard output. */
  readonly file: string;
  readonly prefix: string;
  readonly format: string | undefined;
  readonly revision: string | undefined;
}

/** 0 means the current revision. */
export function revisionFrom({ revision }: Pick<Export, "revision">): bigint {
  if (revision === undefined || /^[1-9]\d{0,17}$/.test(revision)) return BigInt(revision ?? 0);
  throw usage(`--revision ${revision.slice(0, 40)} is no revision; write a number such as 42`);
}
