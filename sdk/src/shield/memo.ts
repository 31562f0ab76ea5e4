import { bytesFromText } from "@pyralog/chain/base";
import { memoBytesMax } from "@pyralog/circuits/notes";
import { refuseSecrets, usage, type CallContext } from "#context";

export async function memoOf(context: CallContext): Promise<string> {
  const { memo = "" } = context.options;
  await refuseSecrets(context, { texts: [memo], place: "memo" });
  const { length } = bytesFromText(memo);
  if (length <= memoBytesMax) return memo;
  throw usage(`a memo has at most ${memoBytesMax} bytes; this one has ${length}`);
}
