/** The rollup. A batch may take minutes, so the dialog waits only until a request is accepted. */
import type { RollupAccount } from "@pyralog/sdk/library";
import type { ComponentChildren, VNode } from "preact";
import { txHeight } from "../chain/head.ts";
import { Await, useLoad } from "../parts/load.tsx";
import { Amount, amountIn, exactTokens, Recipient, type Fields } from "./fields.tsx";
import { accepted, Operation } from "./operation.tsx";
import type { Asked } from "./public-forms.tsx";
import { explained, sentCount, sessionOf, type Outcome, type Plan, type Session } from "./run.ts";
import type { Wallet } from "./state.ts";

/** Balances are public, so they are shown for every wallet. */
export function RollupHome({ of, children }: { of: Wallet; children: ComponentChildren }): VNode {
  const loaded = useLoad(
    () => explained(sessionOf(of).then(({ client }) => client.rollupBalances(of.address))),
    { version: `${txHeight.value} ${sentCount.value}` },
  );
  return (
    <Await of={loaded}>
      {(balances) => (
        <>
          {balances.map(({ id, balance, queued, frozen }, at) => (
            <div class="note" key={id}>
              <p class="sum">
                <span class="muted">Final balance in rollup {id}</span>{" "}
                <strong>{exactTokens(balance)}</strong>
              </p>
              {queued > 0n && <p class="muted">{exactTokens(queued)} more waits for a batch.</p>}
              {frozen && (
                <p class="muted">
                  It is frozen: <code>pyralog rollup exit</code> takes the coins out.
                </p>
              )}
              {!frozen && at > 0 && <p class="muted">An older rollup: you can withdraw from it.</p>}
            </div>
          ))}
          {children}
        </>
      )}
    </Await>
  );
}

export function RollupDeposit({ of }: Asked): VNode {
  return (
    <Operation of={of} plan={depositPlan}>
      <p>Moves coins into the rollup, where payments cost less. They stay public.</p>
      <Amount max={async () => (await open(await sessionOf(of))).maxDeposit()} />
    </Operation>
  );
}

function depositPlan(field: Fields): Plan {
  const amount = amountIn(field("amount"));
  return {
    words: `Deposit ${exactTokens(amount)} into the rollup`,
    async send(session) {
      const options = { wait: false, confirm: session.sending.confirm };
      const { hash } = await (await open(session)).deposit(amount, options);
      await session.client.wait(hash);
      return { hash, note: "The deposit is queued, and enters the rollup with the next batch." };
    },
  };
}

export function RollupPay({ of }: Asked): VNode {
  return (
    <Operation of={of} plan={payPlan}>
      <Recipient />
      <RollupAmount of={of} />
    </Operation>
  );
}

function payPlan(field: Fields): Plan {
  const [to, amount] = [field("to"), amountIn(field("amount"))];
  return {
    words: `Pay ${exactTokens(amount)} to ${to} in the rollup`,
    facts: { Recipient: <code>{to}</code> },
    ...operation((rollup, options) => rollup.pay({ to, amount }, options)),
  };
}

export function RollupWithdraw({ of }: Asked): VNode {
  const plan = (field: Fields): Plan => {
    const amount = amountIn(field("amount"));
    return {
      words: `Withdraw ${exactTokens(amount)} from the rollup`,
      facts: { Recipient: <code>{of.address}</code> },
      ...operation((rollup, options) => rollup.withdraw(amount, options)),
    };
  };
  return (
    <Operation of={of} plan={plan}>
      <p>Moves coins from the rollup to your public account.</p>
      <RollupAmount of={of} />
    </Operation>
  );
}

function RollupAmount({ of }: { of: Wallet }): VNode {
  const max = async (): Promise<bigint> => (await open(await sessionOf(of))).maxPayment();
  const { value } = useLoad(max, { version: txHeight.value });
  const most = value === undefined ? "…" : exactTokens(value);
  return <Amount max={max} hint={`After the fee, ${most} is available in the rollup.`} />;
}

function operation(
  submit: (
    rollup: RollupAccount,
    options: { readonly wait: false } & Pick<Session["sending"], "confirm">,
  ) => Promise<unknown>,
): Pick<Plan, "send" | "isRollupOperation"> {
  const send = async (session: Session): Promise<Outcome> => {
    await submit(await open(session), { wait: false, confirm: session.sending.confirm });
    return { note: accepted };
  };
  return { send, isRollupOperation: true };
}

function open({ client, sending }: Session): Promise<RollupAccount> {
  return client.rollup(sending.from, { gasPrice: sending.gasPrice });
}
