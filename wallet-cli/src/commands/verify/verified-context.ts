/** `--verify`: the context in which a command's reads are proved, or the command is refused. */
import { Output } from "#render";
import type { Result } from "@pyralog/sdk/text";
import { usage } from "@pyralog/sdk/context";
import { Context } from "../context.ts";
import { followHead, ProvedRpc, VerifyError } from "@pyralog/sdk/verify";

/** Commands whose reads `ProvedRpc` can all prove. */
const provable: readonly string[] = [
  "account balance",
  "account show",
  "stake validators",
  "stake positions",
  "validator show",
  "gov list",
  "gov show",
  "gov tally",
  "gov params",
  "cluster list",
  "cluster show",
  "rollup verify-transition",
  "history verify",
  "history audit",
  "proof finality",
  "proof verify",
];

/** @throws CommandError `USAGE`, VerifyError */
export async function verifiedContext(context: Context, command: string): Promise<Context> {
  const { options, prompter } = context;
  const { verify, trust, trustPeriod, witness: witnesses } = options;
  if (verify !== true && command !== "history verify")
    throw usage("--trust, --trust-period and --witness need --verify");
  if (!provable.includes(command)) {
    const message = `--verify cannot prove \`${command}\`; it proves ${provable.join(", ")}`;
    throw new VerifyError({ code: "NOT_PROVABLE", message });
  }
  if (trust === undefined) {
    throw usage("--verify needs --trust HEIGHT:HASH, a recent block from a source that you trust");
  }
  const head = await followHead(context.rpc, { trust, trustPeriod, witnesses });
  const rpc = new ProvedRpc(context.rpc, await head());
  return new Context(options, { prompter, rpc, output: new VerifiedOutput(context.output, rpc) });
}

/** Adds the proved height to the output, and a note on what its lists may omit. */
class VerifiedOutput extends Output {
  readonly #output: Output;
  readonly #rpc: ProvedRpc;

  constructor(output: Output, rpc: ProvedRpc) {
    super({ json: output.json });
    this.#output = output;
    this.#rpc = rpc;
  }

  override say(text: string): void {
    this.#output.say(text);
  }

  override answer({ json, text }: Result): void {
    const { height, unproved } = this.#rpc.state;
    const verified = { height: Number(height), mayOmit: [...unproved] };
    this.#output.answer({ json: { ...json, verified }, text });
    const omissions =
      unproved.size === 0 ? "" : ` The node could omit ${[...unproved].join("; ")}.`;
    if (!this.json) this.say(`Verified at height ${height}.${omissions}`);
  }
}
