import { base64FromBytes, bigEndian, fromBigEndian, hexFromBytes } from "@pyralog/chain/base";
import { usage } from "@pyralog/sdk/context";
import { bytesFromBase64Field } from "@pyralog/sdk/data";
import { fieldsOf, isObject } from "@pyralog/sdk/files";
import { countAt, hexAt } from "@pyralog/sdk/commitments";

export interface Transition {
  readonly chainId: string;
  readonly rollup: number;
  readonly firstBatch: number;
  readonly lastBatch: number;
  readonly oldRoot: bigint;
  readonly newRoot: bigint;
  /** The batches' data, one after the other. */
  readonly data: Uint8Array;
  readonly proof: Uint8Array;
}

const format = "pyralog.state-transition.v1";
const names = "format chainId rollup firstBatch lastBatch oldRoot newRoot data proof".split(" ");

export function rootText(root: bigint): string {
  return hexFromBytes(bigEndian(root, 32)).toUpperCase();
}

export function summaryOf(transition: Transition): Readonly<Record<string, string | number>> {
  const { chainId, rollup, firstBatch, lastBatch, oldRoot, newRoot } = transition;
  const roots = { oldRoot: rootText(oldRoot), newRoot: rootText(newRoot) };
  return { chainId, rollup, firstBatch, lastBatch, ...roots };
}

export function transitionToText(transition: Transition): string {
  const [data, proof] = [transition.data, transition.proof].map((one) => base64FromBytes(one));
  return `${JSON.stringify({ format, ...summaryOf(transition), data, proof }, undefined, 2)}\n`;
}

/** Checks only the format. @throws CommandError `USAGE` */
export function transitionFrom(json: unknown, place: string): Transition {
  if (!isObject(json) || json["format"] !== format) {
    const writer = "`pyralog rollup prove-transition`";
    throw usage(`${place} is not a proof of format ${format}, as ${writer} writes`);
  }
  const source = { fields: fieldsOf(json, { place, names }), place };
  const text = (name: string): string => {
    const value = source.fields[name];
    if (typeof value === "string") return value;
    throw usage(`${place}: ${name} must be a string`);
  };
  const [rollup, firstBatch] = [countAt(source, "rollup"), countAt(source, "firstBatch")];
  const lastBatch = countAt(source, "lastBatch");
  if (rollup === 0) throw usage(`${place}: rollups are numbered from 1`);
  if (lastBatch < firstBatch) throw usage(`${place}: lastBatch is before firstBatch`);
  return {
    chainId: text("chainId"),
    rollup,
    firstBatch,
    lastBatch,
    oldRoot: fromBigEndian(hexAt(source, "oldRoot")),
    newRoot: fromBigEndian(hexAt(source, "newRoot")),
    data: bytesFromBase64Field(text("data"), `${place}: data`),
    proof: bytesFromBase64Field(text("proof"), `${place}: proof`),
  };
}
