/** Holdings in an older rollup, for `--json`. */
import type { Holdings } from "@pyralog/sdk/rollup";

export function olderJson({ rollup, balance, queued }: Holdings): {
  readonly rollup: number;
  readonly balance: string;
  readonly queued: string;
  readonly frozen: boolean;
} {
  const { id, frozen } = rollup.view.rollup;
  return { rollup: Number(id), balance: String(balance), queued: String(queued), frozen };
}
