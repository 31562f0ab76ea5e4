/** An operation's form, and the steps after it: progress, review and result. */
import { explainRefusal } from "@pyralog/sdk/actions";
import type { ComponentChildren, VNode } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { chain, height } from "../chain/head.ts";
import { counted } from "../format.ts";
import { Facts, Form } from "../parts/layout.tsx";
import { TxLink, Words } from "../parts/links.tsx";
import { Problem, useLoad, useTask } from "../parts/load.tsx";
import { exactTokens, unit, type Fields } from "./fields.tsx";
import { cancel, explained, run, start, type Plan, type Progress, type Run } from "./run.ts";
import { ask, type Wallet } from "./state.ts";
import { findUnsettled, remember, sendAgain, type Unsettled } from "./unsettled.ts";

/** The form is only hidden in later steps, so that its values can be corrected. */
export function Operation(props: {
  of: Wallet;
  plan: (field: Fields) => Plan | Promise<Plan>;
  /** Without fields, the review comes at once. */
  children?: ComponentChildren;
}): VNode {
  const now = run.value;
  const place = useRef<HTMLDivElement>(null);
  const submit = (field: Fields): void =>
    void start(props.of, () => props.plan((name) => field(name).trim()));
  useLayoutEffect(() => {
    const hasError = now.step === "editing" && now.error !== undefined;
    if (props.children === undefined && !hasError) submit(() => "");
  }, []);
  useEffect(() => {
    if (now.step !== "editing") return;
    const form = place.current;
    const amount =
      now.error?.includes(unit()) === true
        ? form?.querySelector<HTMLElement>("[name=amount]")
        : undefined;
    (amount ?? form?.querySelector<HTMLElement>("input, select, button"))?.focus();
    form?.querySelector("[role=alert]")?.scrollIntoView({ block: "nearest" });
  }, [now]);
  return (
    <div ref={place} hidden={now.step !== "editing"}>
      <Form submit={submit}>
        {props.children}
        <Problem text={now.step === "editing" ? now.error : undefined} />
        <button class="primary">Review</button>
      </Form>
    </div>
  );
}

/** The step takes the focus, not its button, so that a repeated Enter signs nothing. */
export function LaterStep({ now }: { now: Exclude<Run, { step: "editing" }> }): VNode {
  const place = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => place.current?.focus(), [now.step]);
  return (
    <div ref={place} class="step" tabIndex={-1}>
      {now.step === "review" && <Review {...now} />}
      {now.step === "done" && <Done {...now} />}
      {"progress" in now && <Working {...now} />}
    </div>
  );
}

function Working({ step, progress }: { step: string; progress: Progress }): VNode {
  const { stage, done } = progress;
  return (
    <div class="form">
      <p role="status">{stage.replace(/[ .…]*$/, "…")}</p>
      {done === undefined ? (
        <progress key="endless" aria-label="Progress" />
      ) : (
        <progress key="measured" aria-label="Progress" value={done} />
      )}
      {step === "preparing" ? (
        <button onClick={once(cancel)}>Cancel</button>
      ) : (
        <p class="muted small">You can close this dialog. Keep the page open until it ends.</p>
      )}
    </div>
  );
}

function Review({ plan, preview, answer }: Extract<Run, { step: "review" }>): VNode {
  const { fee, merges = 0 } = preview;
  const joining = `${counted(merges, "more transaction")} to join notes; the fee covers it`;
  return (
    <>
      <Facts
        of={{
          Action: <Words text={plan.words} />,
          ...plan.facts,
          "Fee, at most": exactTokens(fee),
          First: merges === 0 ? undefined : joining,
          Network: chain().chainId,
        }}
      />
      <div class="form actions">
        <button onClick={once(cancel)}>Back</button>
        <button class="primary" onClick={once(() => answer(true))}>
          Sign and send
        </button>
      </div>
    </>
  );
}

function Done({ words, outcome: { hash, note } }: Extract<Run, { step: "done" }>): VNode {
  return (
    <div class="form">
      <p>
        <Words text={words} />
      </p>
      <p class={hash === undefined ? "notice info" : "notice good"} role="status">
        {hash !== undefined && (
          <>
            <strong>Done.</strong> The transaction <TxLink hash={hash} /> is final.{" "}
          </>
        )}
        {note}
      </p>
      <button onClick={once(goHome)}>Back to the wallet</button>
    </div>
  );
}

function goHome(): void {
  cancel();
  ask({ kind: "connect" });
}

export const accepted = (
  <>
    <strong>Accepted, not final yet.</strong> The rollup balance changes when the sequencer has
    proved the next batch.
  </>
);

/** Replaces every form until the outcome is known, or the holder has dismissed it. */
export function Unknown({ of, record }: { of: Wallet; record: Unsettled }): VNode {
  const task = useTask();
  const { words, request } = record;
  const { value: found } = useLoad(() => findUnsettled(record), { version: height.value });
  const settle = (next: Run): void => {
    remember(of.address, undefined);
    run.value = next;
  };
  useEffect(() => {
    if (found === undefined) return;
    const reason = explainRefusal(found.log, chain().denominations);
    const error = `“${words}” failed, and only its fee was paid: ${reason}.`;
    const outcome = { hash: found.hash };
    settle(found.code === 0 ? { step: "done", words, outcome } : { step: "editing", error });
  }, [found]);
  const again = async (): Promise<void> => {
    if (request === undefined || !(await explained(sendAgain(request)))) return;
    settle({ step: "done", words, outcome: { note: accepted } });
  };
  return (
    <div class="form">
      <p>
        <Words text={words} />
      </p>
      <p class="notice warn" role="status">
        <strong>Its outcome is not known yet.</strong>{" "}
        {request === undefined
          ? `Look at the activity in ${of.name} before you send it again.`
          : "Sending the same one again is safe: it takes effect only once."}{" "}
        If you dismiss it and sign a new one, both may take effect.
      </p>
      {task.error !== undefined && (
        <Problem text={`${task.error} The first one may have taken effect.`} />
      )}
      <div class="actions">
        <button onClick={once(() => settle({ step: "editing" }))}>Dismiss</button>
        {request !== undefined && (
          <button class="primary" aria-disabled={task.isBusy} onClick={() => task.run(again)}>
            Send the same again
          </button>
        )}
      </div>
    </div>
  );
}

/** The second click of a double click would press whatever button has appeared under it. */
function once(press: () => void): (event: MouseEvent) => void {
  return ({ detail }) => void (detail < 2 && press());
}
