/** The wallet's button and dialog. Everything that signs is loaded when the dialog opens. */
import type { VNode } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { chain } from "../chain/head.ts";
import { Await, useLoad } from "../parts/load.tsx";
import { stored } from "../site.ts";
import { ask, intent, titles, wallet } from "./state.ts";

export function WalletButton(): VNode {
  const address = wallet.value?.address;
  useEffect(() => {
    if (stored(`wallet.${chain().chainId}`) !== "throwaway") return;
    void import("./connect.ts").then(({ restoreThrowaway }) => restoreThrowaway());
  }, []);
  return (
    <>
      <button
        class={address === undefined ? "primary" : "mono"}
        onClick={() => ask({ kind: "connect" })}
      >
        {address === undefined ? "Connect wallet" : `${address.slice(0, 7)}…${address.slice(-4)}`}
      </button>
      {intent.value !== undefined && <Dialog title={titles[intent.value.kind]} />}
    </>
  );
}

function Dialog({ title }: { title: string }): VNode {
  const dialog = useRef<HTMLDialogElement>(null);
  const loaded = useLoad(() => import("./steps.tsx"));
  const close = (): void => dialog.current?.close();
  useEffect(() => {
    dialog.current?.showModal();
    addEventListener("hashchange", close);
    return () => removeEventListener("hashchange", close);
  }, []);
  return (
    <dialog
      class="wallet"
      ref={dialog}
      aria-label={title}
      onClose={() => (intent.value = undefined)}
    >
      <div class="card-head">
        <h2>{title}</h2>
        <button onClick={close}>Close</button>
      </div>
      <Await of={loaded}>{({ Steps }) => <Steps />}</Await>
    </dialog>
  );
}
