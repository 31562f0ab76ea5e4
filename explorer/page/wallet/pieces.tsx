/** Small parts of the wallet's three tabs. */
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { Problem, useTask } from "../parts/load.tsx";
import { ask, type Intent } from "./state.ts";

export function Address({ label, address }: { label: string; address: string }): VNode {
  const task = useTask();
  const [isCopied, setCopied] = useState(false);
  const copy = (): Promise<void> =>
    navigator.clipboard.writeText(address).then(() => setCopied(true));
  return (
    <div class="field">
      <span class="muted">{label}</span>
      <div class="row address">
        <code>{address}</code>
        {isSecureContext && (
          <button onClick={() => task.run(copy)}>{isCopied ? "Copied" : "Copy"}</button>
        )}
      </div>
      <Problem text={task.error} />
    </div>
  );
}

/** By label. */
export function Buttons({ of }: { of: Readonly<Record<string, Intent["kind"]>> }): VNode {
  return (
    <div class="actions">
      {Object.entries(of).map(([label, kind], at) => (
        <button key={kind} class={at === 0 ? "primary" : undefined} onClick={() => ask({ kind })}>
          {label}
        </button>
      ))}
    </div>
  );
}
