import { hexFromBytes } from "@pyralog/chain/base";
import { emptyResponseWire } from "@pyralog/chain/codec";
import { defineMessage, TxError, type Context } from "@pyralog/chain/execution";
import {
  commitmentFault,
  commitWire,
  publishedWire,
  type Commitment,
  type Published,
} from "#totals-wires";
import { commitmentKey } from "./state-keys.ts";

const refusals = {
  /** A field has the wrong length or range. */
  MESSAGE_INVALID: [2, "invalid message"],
  /** A commitment never changes. */
  ALREADY_COMMITTED: [3, "the account has already committed to this root"],
} as const;

export const commitMessage = defineMessage({
  module: "totals",
  wire: commitWire,
  response: emptyResponseWire(`${commitWire.name}Response`),
  parse: (commitment, addresses) => ({
    signer: addresses.require(commitment.owner, "owner"),
    commitment: checkCommitment(commitment),
  }),
  signers: ({ signer }) => [signer],
  execute(context, { signer, commitment }) {
    const { block, events } = context;
    addCommitment(context, { commitment, height: block.height, time: block.time });
    const owner = block.addresses.text(signer);
    events.emit("total_committed", { owner, root: hexFromBytes(commitment.root) });
    return {};
  },
});

export function checkCommitment(commitment: Commitment): Commitment {
  const fault = commitmentFault(commitment);
  if (fault === undefined) return commitment;
  throw refusal("MESSAGE_INVALID", fault);
}

/** Stores the owner in one spelling, so that a proof cannot name an account twice by two. */
export function addCommitment({ store, block }: Context, published: Published): void {
  const owner = block.addresses.require(published.commitment.owner, "owner");
  const commitment = { ...published.commitment, owner: block.addresses.text(owner) };
  const key = commitmentKey(owner, commitment.root);
  if (store.get(key) !== undefined) throw refusal("ALREADY_COMMITTED");
  store.set(key, publishedWire.encode({ ...published, commitment }));
}

function refusal(code: keyof typeof refusals, detail?: string): TxError {
  const [number, text] = refusals[code];
  return new TxError({ code, codespace: "totals", number, text }, detail);
}
