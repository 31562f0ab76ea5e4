/** Inside the dialog: choose a wallet, fill in, review, sign. */
import { fetchBalances } from "@pyralog/sdk/client";
import { amountFromText } from "@pyralog/sdk/text";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { chain, denom, rpc, txHeight } from "../chain/head.ts";
import { exactAmount, tokens } from "../format.ts";
import { Facts, Form } from "../parts/layout.tsx";
import { AccountLink, TxLink, Words } from "../parts/links.tsx";
import { Await, Problem, useLoad, useTask } from "../parts/load.tsx";
import { askFaucet, site, store } from "../site.ts";
import { addToKeplr, connectKeplr } from "./keplr.ts";
import { addToMetaMask, connectMetaMask } from "./metamask.ts";
import { intent, voteNames, wallet, type Action, type Wallet } from "./state.ts";
import { connectThrowaway, hasThrowaway } from "./throwaway.ts";

const extensions = [
  { name: "Keplr", connect: connectKeplr, add: addToKeplr },
  { name: "MetaMask", connect: connectMetaMask, add: addToMetaMask },
];

export function Steps(): VNode {
  const [connected, wanted] = [wallet.value, intent.value];
  const [amount, setAmount] = useState<bigint | undefined>(
    wanted?.kind === "delegate" ? undefined : 0n,
  );
  if (connected === undefined || wanted === undefined) return <Choose />;
  return (
    <>
      <Holder connected={connected} />
      {wanted.kind !== "connect" &&
        (amount === undefined ? (
          <Amount validator={"validator" in wanted ? wanted.validator : ""} chosen={setAmount} />
        ) : (
          <Review connected={connected} action={{ ...wanted, amount }} />
        ))}
    </>
  );
}

function Choose(): VNode {
  const task = useTask();
  const [added, setAdded] = useState("");
  const use = (connect: () => Promise<Wallet>): void =>
    task.run(async () => (wallet.value = await connect()));
  return (
    <>
      {hasThrowaway() && (
        <div class="choice">
          <div>
            <strong>Throwaway key</strong>
            <p class="muted small">Kept in this browser, for this development network only.</p>
          </div>
          <button class="primary" onClick={() => use(connectThrowaway)}>
            Use a throwaway key
          </button>
        </div>
      )}
      {extensions.map(({ name, connect, add }) => (
        <div class="choice" key={name}>
          <strong>{name}</strong>
          <button
            aria-label={`Add this network to ${name}`}
            onClick={() => task.run(() => add().then(() => setAdded(name)))}
          >
            Add this network
          </button>
          <button aria-label={`Connect ${name}`} onClick={() => use(connect)}>
            Connect
          </button>
        </div>
      ))}
      <p class="muted small note" role="status">
        {task.isBusy
          ? "Waiting for the wallet…"
          : added !== "" && `${added} knows this network now.`}
      </p>
      <Problem text={task.error} />
    </>
  );
}

function disconnect(): void {
  store(`wallet.${chain().chainId}`, undefined);
  wallet.value = undefined;
}

function Holder({ connected: { name, address } }: { connected: Wallet }): VNode {
  const task = useTask();
  const { value: coins } = useLoad(() => fetchBalances(rpc(), address), {
    version: `${txHeight.value} ${task.isBusy}`,
  });
  const balance = coins && tokens(coins.find((coin) => coin.denom === denom())?.amount ?? 0n);
  const fund = (): Promise<unknown> => askFaucet(address);
  return (
    <>
      <div class="choice">
        <div>
          <strong>{balance ?? "…"}</strong>
          <p class="muted small">
            {name} · <AccountLink address={address} />
          </p>
        </div>
        {site.value.node?.hasFaucet === true && (
          <button aria-disabled={task.isBusy} onClick={() => task.run(fund)}>
            {task.isBusy ? "Paying…" : "Get test tokens"}
          </button>
        )}
        <button onClick={disconnect}>Disconnect</button>
      </div>
      <Problem text={task.error} />
    </>
  );
}

function Amount({
  validator,
  chosen,
}: {
  validator: string;
  chosen: (amount: bigint) => void;
}): VNode {
  const task = useTask();
  const { denominations } = chain();
  const unit = denominations[0]?.display ?? denom();
  const submit = (text: string): void =>
    task.run(async () => {
      const isNumber = /^\d+(?:\.\d+)?$/.test(text) && /[1-9]/.test(text);
      if (!isNumber) throw new Error("Write a positive number, such as 10 or 2.5.");
      chosen(amountFromText(text + unit, denominations).amount);
    });
  return (
    <Form submit={(field) => submit(field("amount").trim())}>
      <p>
        Delegate to <AccountLink address={validator} />. Getting the stake back takes the unbonding
        time, and part of it is lost if the validator is slashed.
      </p>
      <label>
        Amount in {unit.toUpperCase()}
        <input name="amount" inputMode="decimal" required autocomplete="off" />
      </label>
      <button class="primary">Review</button>
      <Problem text={task.error} />
    </Form>
  );
}

function Review({ connected, action }: { connected: Wallet; action: Action }): VNode {
  const task = useTask();
  const [hash, setHash] = useState<string | undefined>(undefined);
  // Prepared again when the account may have changed, and after a failed send.
  const loaded = useLoad(() => connected.prepare(action), {
    version: `${txHeight.value} ${task.error}`,
  });
  if (hash !== undefined) {
    return (
      <p class="notice good" role="status">
        <strong>Done.</strong> The transaction <TxLink hash={hash} /> is final.
      </p>
    );
  }
  return (
    <Await of={task.isBusy && loaded.value !== undefined ? { value: loaded.value } : loaded}>
      {({ fee, send }) => (
        <>
          <Facts
            of={{
              Action: <Words text={wordsOf(action)} />,
              Validator: "validator" in action ? <code>{action.validator}</code> : undefined,
              "Fee, at most": tokens(fee),
              Network: chain().chainId,
            }}
          />
          <div class="form">
            <button
              class="primary"
              aria-disabled={task.isBusy}
              onClick={() => task.run(() => send().then(setHash))}
            >
              {task.isBusy ? "Waiting for the block…" : "Sign and send"}
            </button>
            <Problem text={task.error} />
          </div>
        </>
      )}
    </Await>
  );
}

function wordsOf(action: Action): string {
  if (action.kind === "vote")
    return `Vote ${voteNames.get(action.option)} on proposal ${action.id}`;
  if (action.kind === "claim") return `Claim the rewards from ${action.validator}`;
  return `Delegate ${exactAmount({ denom: denom(), amount: action.amount })} to ${action.validator}`;
}
