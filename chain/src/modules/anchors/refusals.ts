import { TxError } from "#execution";

const refusals = {
  /** A field has the wrong length or range. */
  MESSAGE_INVALID: [2, "invalid message"],
  CLUSTER_UNKNOWN: [3, "no such cluster"],
  SENDER_WRONG: [4, "only the cluster's agent or operator anchors its logs"],
  /** The log was rolled back or rewritten, or the proof begins at an older anchor. */
  HEAD_INCONSISTENT: [5, "the head does not extend the anchored one"],
  HEAD_KNOWN: [6, "the head is anchored already"],
  /** The log has no anchor, or the break names the wrong ones. */
  BREAK_INVALID: [7, "this is no break of the anchored log"],
  LIMIT_REACHED: [8, "a limit is reached"],
} as const;

export function refusal(code: keyof typeof refusals, detail?: string): TxError {
  const [number, text] = refusals[code];
  return new TxError({ code, codespace: "anchors", number, text }, detail);
}
