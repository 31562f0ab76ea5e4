/** Choosing a wallet, and what a holder is told before a key in the page holds coins. */
import { signal } from "@preact/signals";
import { createPhrase } from "@pyralog/sdk/library";
import type { ComponentChildren, VNode } from "preact";
import { useState } from "preact/hooks";
import { Form } from "../parts/layout.tsx";
import { Problem, useTask } from "../parts/load.tsx";
import { store, stored } from "../site.ts";
import * as sources from "./connect.ts";
import { explained } from "./run.ts";
import { wallet, type Wallet } from "./state.ts";

const extensions = [
  { name: "Keplr", connect: sources.connectKeplr, add: sources.addToKeplr },
  { name: "MetaMask", connect: sources.connectMetaMask, add: sources.addToMetaMask },
];
/** The address whose holder has just confirmed a backup; storage may be blocked. */
const backedUp = signal("");

export function Choose(): VNode {
  const task = useTask();
  const [added, setAdded] = useState("");
  const [isTyping, setTyping] = useState(false);
  const use = (connect: () => Promise<Wallet>): void =>
    task.run(async () => (wallet.value = await explained(connect())));
  if (isTyping)
    return <Mnemonic back={() => setTyping(false)} use={(typed) => (wallet.value = typed)} />;
  return (
    <>
      {sources.hasThrowaway() && (
        <Choice name="Throwaway key" about="Kept in this browser, for this development network.">
          <button class="primary" onClick={() => use(sources.connectThrowaway)}>
            Use a throwaway key
          </button>
        </Choice>
      )}
      {extensions.map(({ name, connect, add }) => (
        <div class="choice" key={name}>
          <strong>{name}</strong>
          <button
            aria-label={`Add this network to ${name}`}
            onClick={() => task.run(() => explained(add()).then(() => setAdded(name)))}
          >
            Add this network
          </button>
          <button aria-label={`Connect ${name}`} onClick={() => use(connect)}>
            Connect
          </button>
        </div>
      ))}
      <Choice name="Mnemonic" about="Also pays privately and in the rollup.">
        <button onClick={() => setTyping(true)}>Use a mnemonic</button>
      </Choice>
      <p class="muted small note" role="status">
        {task.isBusy
          ? "Waiting for the wallet…"
          : added !== "" && `${added} knows this network now.`}
      </p>
      <Problem text={task.error} />
    </>
  );
}

function Choice(props: { name: string; about: string; children: ComponentChildren }): VNode {
  return (
    <div class="choice">
      <div>
        <strong>{props.name}</strong>
        <p class="muted small">{props.about}</p>
      </div>
      {props.children}
    </div>
  );
}

export function Mnemonic({
  back,
  use,
}: {
  back?: () => void;
  use: (typed: Wallet) => void;
}): VNode {
  const task = useTask();
  const [created, setCreated] = useState<string | undefined>(undefined);
  const open = (words: string): void =>
    task.run(async () => use(await explained(sources.connectMnemonic(words))));
  const goBack = back && (
    <button type="button" onClick={back}>
      Back
    </button>
  );
  if (!isSecureContext) {
    return (
      <div class="form">
        <Problem text="A mnemonic needs HTTPS: others on the network could alter this page." />
        {goBack}
      </div>
    );
  }
  return (
    <Form submit={(field) => open(created ?? field("words"))}>
      <p class="notice warn">
        Whoever serves this page could read the mnemonic. Use one that holds only what you mean to
        spend here. It is not stored: you enter it again after a reload.
      </p>
      {created === undefined ? (
        <label>
          Mnemonic
          <input name="words" type="password" required autocomplete="off" spellcheck={false} />
        </label>
      ) : (
        <Backup secret={created} />
      )}
      <Problem text={task.error} />
      <div class="actions">
        {goBack}
        {created === undefined && (
          <button type="button" onClick={() => setCreated(createPhrase())}>
            Create a new one
          </button>
        )}
        <button class="primary">Open</button>
      </div>
    </Form>
  );
}

/** Withholds its children until the holder of a throwaway key has confirmed a backup. */
export function AfterBackup(props: { of: Wallet; children: ComponentChildren }): VNode {
  const { name, address } = props.of;
  const isSaved = backedUp.value === address || stored(`backup.${address}`) !== undefined;
  if (name !== "Throwaway key" || isSaved) return <>{props.children}</>;
  const confirm = (): void => {
    store(`backup.${address}`, "confirmed");
    backedUp.value = address;
  };
  return (
    <Form submit={confirm}>
      <p class="notice warn">
        This key is only in this browser's storage. If that is cleared, its coins are lost, the
        private ones too, unless you have a copy.
      </p>
      <Backup secret={sources.throwawaySecret.value ?? ""} />
      <button class="primary">Continue</button>
    </Form>
  );
}

function Backup({ secret }: { secret: string }): VNode {
  return (
    <>
      <Secret secret={secret} />
      <label class="check">
        <input type="checkbox" required />I have written it down
      </label>
    </>
  );
}

export function Secret({ secret }: { secret: string }): VNode {
  return (
    <>
      <p class="secret mono" translate={false}>
        {secret}
      </p>
      <p class="muted small">
        Whoever has this owns the account. With it, <code>pyralog keys import</code> finds the same
        public, private and rollup coins.
      </p>
    </>
  );
}
