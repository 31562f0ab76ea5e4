/** Inside the dialog: choose a wallet, then its overview or the form that was asked for. */
import { signal } from "@preact/signals";
import type { FunctionComponent, VNode } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { txHeight } from "../chain/head.ts";
import { tokens } from "../format.ts";
import { Tabs } from "../parts/layout.tsx";
import { AccountLink } from "../parts/links.tsx";
import { Problem, useLoad, useTask } from "../parts/load.tsx";
import { Stakes } from "../parts/stakes.tsx";
import { askFaucet, site } from "../site.ts";
import { Choose, Secret } from "./choose.tsx";
import { disconnect, throwawaySecret } from "./connect.ts";
import { Needs, type Need } from "./needs.tsx";
import { LaterStep, Unknown } from "./operation.tsx";
import { Address, Buttons } from "./pieces.tsx";
import { PrivateHome, SendPrivately, Shield, Unshield } from "./private-forms.tsx";
import { Deposit, Propose } from "./proposal-forms.tsx";
import * as forms from "./public-forms.tsx";
import { RollupDeposit, RollupHome, RollupPay, RollupWithdraw } from "./rollup-forms.tsx";
import { cancel, run, sentCount, sessionOf } from "./run.ts";
import { intent, wallet, type Intent, type Wallet } from "./state.ts";
import { unsettledOf } from "./unsettled.ts";

const screens: Record<Intent["kind"], readonly [FunctionComponent<forms.Asked>, Need?]> = {
  connect: [Home],
  send: [forms.Send],
  delegate: [forms.Delegate],
  undelegate: [forms.Undelegate],
  redelegate: [forms.Redelegate],
  claim: [forms.Claim],
  vote: [forms.Vote],
  deposit: [Deposit, "governance"],
  propose: [Propose, "governance"],
  shield: [Shield, "shielding"],
  sendPrivately: [SendPrivately, "pool"],
  unshield: [Unshield, "pool"],
  rollupDeposit: [RollupDeposit, "rollup"],
  rollupPay: [RollupPay, "rollup"],
  rollupWithdraw: [RollupWithdraw, "rollup"],
};
const tabs = ["Public", "Private", "Rollup"] as const;
const tab = signal<(typeof tabs)[number]>("Public");

export function Steps(): VNode | null {
  const [of, wanted] = [wallet.value, intent.value];
  if (wanted === undefined) return null;
  if (of === undefined) return <Choose />;
  return (
    <>
      <Holder of={of} />
      <Screen key={`${of.address} ${wanted.kind}`} of={of} wanted={wanted} />
    </>
  );
}

function Screen({ of, wanted }: forms.Asked): VNode {
  useLayoutEffect(() => cancel, []);
  const [now, record] = [run.value, unsettledOf(of.address)];
  const [View, need] = screens[wanted.kind];
  if (now.step === "editing" && record !== undefined) return <Unknown of={of} record={record} />;
  return (
    <>
      <Needs of={of} need={need}>
        <View of={of} wanted={wanted} />
      </Needs>
      {now.step !== "editing" && <LaterStep now={now} />}
    </>
  );
}

function Holder({ of }: { of: Wallet }): VNode {
  const task = useTask();
  const { name, address } = of;
  const { value: balance } = useLoad(async () => (await sessionOf(of)).client.balance(address), {
    key: address,
    version: `${txHeight.value} ${task.isBusy} ${sentCount.value}`,
  });
  const fund = (): Promise<unknown> => askFaucet(address);
  const isIdle = run.value.step === "editing";
  return (
    <>
      <div class="choice">
        <div>
          <strong>{balance === undefined ? "…" : tokens(balance)}</strong>
          <p class="muted small">
            {name} · <AccountLink address={address} />
          </p>
        </div>
        {isIdle && site.value.node?.hasFaucet === true && (
          <button aria-disabled={task.isBusy} onClick={() => task.run(fund)}>
            {task.isBusy ? "Paying…" : "Get test tokens"}
          </button>
        )}
        {isIdle && <button onClick={disconnect}>Disconnect</button>}
      </div>
      <Problem text={task.error} />
    </>
  );
}

function Home({ of }: forms.Asked): VNode | null {
  const now = run.value;
  if (now.step !== "editing") return null;
  return (
    <>
      <Problem text={now.error} />
      <Tabs names={tabs} chosen={tab.value} choose={(name) => (tab.value = name)} />
      {tab.value === "Public" && <PublicHome of={of} />}
      {tab.value === "Private" && (
        <Needs of={of} need="pool">
          <PrivateHome of={of} />
        </Needs>
      )}
      {tab.value === "Rollup" && (
        <RollupHome of={of}>
          <Needs of={of} need="rollup">
            <div class="form">
              <Buttons
                of={{ Deposit: "rollupDeposit", Pay: "rollupPay", Withdraw: "rollupWithdraw" }}
              />
            </div>
          </Needs>
        </RollupHome>
      )}
    </>
  );
}

function PublicHome({ of }: { of: Wallet }): VNode {
  return (
    <>
      <div class="form">
        <Address label="Address" address={of.address} />
        <Buttons of={{ Send: "send", Delegate: "delegate", Propose: "propose" }} />
      </div>
      <Stakes address={of.address} />
      {of.name === "Throwaway key" && (
        <details class="note">
          <summary>Back up this key</summary>
          <Secret secret={throwawaySecret.value ?? ""} />
        </details>
      )}
    </>
  );
}
