/** The fields that several forms share. */
import { amountFromText, pyr } from "@pyralog/sdk/text";
import type { ComponentChildren, VNode } from "preact";
import { useId, useRef } from "preact/hooks";
import { chain, denom } from "../chain/head.ts";
import { exactAmount } from "../format.ts";
import { Problem, useTask } from "../parts/load.tsx";
import { explained } from "./run.ts";

/** Returns the text of a named field. */
export type Fields = (name: string) => string;

export function exactTokens(amount: bigint): string {
  return exactAmount({ denom: denom(), amount });
}

export function unit(): string {
  return (chain().denominations[0] ?? pyr).display.toUpperCase();
}

/** As `amountIn` reads it. */
export function digitsOf(amount: bigint): string {
  return exactTokens(amount).replaceAll(/,| .*/g, "");
}

/** A comma is refused, since it is a decimal point for some and a separator for others. */
export function amountIn(text: string): bigint {
  const { display, exponent } = chain().denominations[0] ?? pyr;
  const [, whole, fraction = ""] = /^(\d{0,40})(?:\.(\d+))?$/.exec(text) ?? [];
  if (whole === undefined || !/[1-9]/.test(text)) {
    throw new Error(`Write a positive amount of ${unit()} without commas, such as 1000 or 2.5.`);
  }
  if (fraction.length > exponent) throw new Error(`${unit()} has only ${exponent} decimals.`);
  return amountFromText(`0${text}${display}`, chain().denominations).amount;
}

export function Amount(props: {
  /** The most that leaves the fee, given the form's other fields. */
  max?: (field: Fields) => Promise<bigint>;
  label?: string;
  initial?: bigint;
  hint?: ComponentChildren;
}): VNode {
  const { max, label = "Amount", initial, hint } = props;
  const [id, input, task] = [useId(), useRef<HTMLInputElement>(null), useTask()];
  const fill = async (): Promise<void> => {
    const box = input.current;
    if (box === null || box.form === null || max === undefined) return;
    const fields = new FormData(box.form);
    const most = await explained(max((name) => textOf(fields.get(name))));
    if (most === 0n) throw new Error("Nothing would be left after the fee.");
    box.value = digitsOf(most);
  };
  return (
    <div class="field">
      <label for={id}>
        {label} in {unit()}
      </label>
      <div class="row">
        <input
          id={id}
          ref={input}
          name="amount"
          inputMode="decimal"
          required
          autocomplete="off"
          defaultValue={initial === undefined ? "" : digitsOf(initial)}
        />
        {max !== undefined && (
          <button type="button" aria-disabled={task.isBusy} onClick={() => task.run(fill)}>
            Max
          </button>
        )}
      </div>
      {hint !== undefined && <p class="muted small">{hint}</p>}
      <Problem text={task.error} />
    </div>
  );
}

export function Text(props: {
  name: string;
  label: string;
  placeholder?: string;
  initial?: string;
  isOptional?: boolean;
  isCode?: boolean;
}): VNode {
  return (
    <label>
      {props.label}
      <input
        name={props.name}
        class={props.isCode === true ? "mono" : undefined}
        placeholder={props.placeholder}
        defaultValue={props.initial ?? ""}
        required={props.isOptional !== true}
        autocomplete="off"
        autocapitalize={props.isCode === true ? "off" : undefined}
        spellcheck={props.isCode !== true}
      />
    </label>
  );
}

export function Recipient({ initial = "" }: { initial?: string }): VNode {
  const placeholder = `${chain().prefix}1… or 0x…`;
  return <Text name="to" label="Recipient" placeholder={placeholder} initial={initial} isCode />;
}

export function Select(props: {
  name: string;
  label: string;
  /** Pairs of a value and its text. */
  options: readonly (readonly [string, string])[];
  chosen: string;
  choose: (value: string) => void;
}): VNode {
  const id = useId();
  return (
    <div class="field">
      <label for={id}>{props.label}</label>
      <select
        id={id}
        name={props.name}
        required
        value={props.chosen}
        onChange={({ currentTarget }) => props.choose(currentTarget.value)}
      >
        {props.chosen === "" && <option value="">Choose…</option>}
        {props.options.map(([value, text]) => (
          <option key={value} value={value}>
            {text}
          </option>
        ))}
      </select>
    </div>
  );
}

function textOf(value: FormDataEntryValue | null): string {
  return typeof value === "string" ? value.trim() : "";
}
