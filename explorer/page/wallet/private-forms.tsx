/** The shielded pool. Its keys derive from a mnemonic's account, as in the CLI. */
import { defined } from "@pyralog/chain/base";
import type { ShieldedAccount } from "@pyralog/sdk/library";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { chain, txHeight } from "../chain/head.ts";
import { Await, useLoad, type Loaded } from "../parts/load.tsx";
import { Amount, amountIn, exactTokens, Recipient, Text, type Fields } from "./fields.tsx";
import { Operation } from "./operation.tsx";
import { Address, Buttons } from "./pieces.tsx";
import type { Asked } from "./public-forms.tsx";
import { explained, sentCount, sessionOf, type Plan, type Session } from "./run.ts";
import type { Wallet } from "./state.ts";

export function PrivateHome({ of }: { of: Wallet }): VNode {
  const [stage, setStage] = useState("");
  const loaded = useNotes(of, setStage);
  return (
    <>
      {loaded.value === undefined && stage !== "" && <p class="muted small note">{stage}</p>}
      <Await of={loaded}>
        {({ balance, address }) => (
          <div class="form">
            <p class="sum">
              <span class="muted">Private balance</span> <strong>{exactTokens(balance)}</strong>
            </p>
            <Address label="Shielded address" address={address} />
            <Buttons
              of={{ Shield: "shield", "Send privately": "sendPrivately", Withdraw: "unshield" }}
            />
          </div>
        )}
      </Await>
    </>
  );
}

export function Shield({ of }: Asked): VNode {
  const plan = (field: Fields): Plan => {
    const amount = amountIn(field("amount"));
    return {
      words: `Shield ${exactTokens(amount)}`,
      facts: { Public: "Your account, the amount and the fee" },
      send: async (session) =>
        (await open(of, session)).deposit(amount, { confirm: session.sending.confirm }),
    };
  };
  return (
    <Operation of={of} plan={plan}>
      <p>Moves coins from your public account to your private balance.</p>
      <Amount
        max={async () => (await open(of, await sessionOf(of))).maxDeposit()}
        hint="This amount is public, so do not shield exactly what you will withdraw."
      />
    </Operation>
  );
}

export function SendPrivately({ of }: Asked): VNode {
  const plan = (field: Fields): Plan => {
    const [to, amount, memo] = [field("to"), amountIn(field("amount")), field("memo")];
    return {
      // Stored while the outcome is unknown, so it names neither the amount nor the recipient.
      words: "Send a private payment",
      facts: {
        Amount: exactTokens(amount),
        Recipient: <code>{to}</code>,
        "Private memo": memo,
        Public: "Only the fee",
      },
      isFromPool: true,
      send: async (session) =>
        (await open(of, session)).pay({ to, amount, memo, confirm: session.sending.confirm }),
    };
  };
  return (
    <Operation of={of} plan={plan}>
      <Text name="to" label="Recipient" placeholder={`${chain().prefix}shield1…`} isCode />
      <PrivateAmount of={of} />
      <Text name="memo" label="Private memo (optional)" isOptional />
    </Operation>
  );
}

export function Unshield({ of }: Asked): VNode {
  const plan = (field: Fields): Plan => {
    const [to, amount] = [field("to"), amountIn(field("amount"))];
    return {
      words: `Withdraw ${exactTokens(amount)} from the pool to ${to}`,
      facts: { Recipient: <code>{to}</code>, Public: "The recipient, the amount and the fee" },
      isFromPool: true,
      send: async (session) =>
        (await open(of, session)).withdraw({ to, amount, confirm: session.sending.confirm }),
    };
  };
  return (
    <Operation of={of} plan={plan}>
      <Recipient initial={of.address} />
      <PrivateAmount of={of} />
    </Operation>
  );
}

function PrivateAmount({ of }: { of: Wallet }): VNode {
  const { value } = useNotes(of);
  const held = value === undefined ? "…" : exactTokens(value.balance);
  return (
    <Amount
      max={async () => (await open(of, await sessionOf(of))).maxPayment()}
      hint={`Your private balance is ${held}, and pays the fee too.`}
    />
  );
}

function useNotes(
  of: Wallet,
  onStage?: (stage: string) => void,
): Loaded<{ balance: bigint; address: string }> {
  const load = async (): Promise<{ balance: bigint; address: string }> => {
    const session = await sessionOf(of);
    const notes = await open(of, { ...session, onProgress: ({ stage }) => onStage?.(stage) });
    return { balance: await notes.balance(), address: notes.address };
  };
  return useLoad(() => explained(load()), { version: `${txHeight.value} ${sentCount.value}` });
}

function open(of: Wallet, { client, sending, onProgress }: Session): Promise<ShieldedAccount> {
  return client.shielded(defined(of.shielded, "the forms of the pool wait for its key"), {
    payer: of.account,
    gasPrice: sending.gasPrice,
    provingFiles: new URL("proving/", location.href).href,
    onProgress: ({ stage, done }) => onProgress(done === 0 ? { stage } : { stage, done }),
  });
}
