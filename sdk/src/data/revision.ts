/** The revision that a read asks for. */
import { usage } from "#context";

/** 0 means the current revision. */
export function revisionFrom({ revision }: { readonly revision: string | undefined }): bigint {
  if (revision === undefined || /^[1-9]\d{0,17}$/.test(revision)) return BigInt(revision ?? 0);
  throw usage(`--revision ${revision.slice(0, 40)} is no revision; write a number such as 42`);
}
