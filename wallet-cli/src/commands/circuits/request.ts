import * as wires from "@pyralog/circuits/compute-wires";
import { allPages, type Chain } from "@pyralog/sdk/client";
import { amountFromText } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { parseJson } from "@pyralog/sdk/files";
import { coinOf } from "@pyralog/sdk/rollup";
import { jsonOf } from "../rollup/coins.ts";
import { act, actorOf } from "../tx/act.ts";
import { answerTx, ask, fetchCircuit, idFrom, idIn } from "./queries.ts";
import { inOrder, named, namedText, numberFrom, readJson, valuesFrom } from "./signals.ts";

const { queryWires, proverSignal, computeLimits, requestProofWire } = wires;

/** The public inputs that a request fixes. */
export function taskNames({ circuit }: wires.RegisteredCircuit): readonly string[] {
  return circuit.inputs.filter((name) => name !== proverSignal);
}

export async function requestProof(
  context: Context,
  asked: Readonly<Record<"circuit" | "input" | "bounty" | "duration", string>>,
): Promise<void> {
  const [circuitId, seconds] = [idFrom(asked.circuit, "a circuit"), secondsFrom(asked.duration)];
  const actor = await actorOf(context);
  const registered = await fetchCircuit(context, circuitId);
  if (!registered.circuit.inputs.includes(proverSignal)) {
    throw usage(
      `circuit ${circuitId} has no public input named ${proverSignal}, so anybody could steal a ` +
        "proof from the mempool; add that input and register the circuit again",
    );
  }
  const tasks = tasksFrom(asked.input, taskNames(registered));
  const total = amountFromText(asked.bounty, actor.chain.denominations);
  const [count, { denom }] = [BigInt(tasks.length), coinOf(0n, actor.chain)];
  if (total.denom !== denom || total.amount < count) {
    throw usage(`the bounty is in the chain's own coin, and at least 1${denom} for each part`);
  }
  const parts = tasks.map((inputs, at) => ({
    inputs: inputs.map(String),
    bounty: String(total.amount / count + (at === 0 ? total.amount % count : 0n)),
  }));
  const value = requestProofWire.encode({ requester: actor.address, circuitId, parts, seconds });
  const messages = [{ typeUrl: `/${requestProofWire.name}`, value }];
  const found = await act(context, { actor, messages, spent: [total], isAnsweredLater: true });
  if (found === undefined) return;
  const id = idIn(found, "request_id");
  const text = `Opened request ${id}. Follow it with: pyralog proof show ${id}`;
  answerTx(context, { found, json: { id, parts: parts.length }, text });
}

/** One part is an object of signals or a list of numbers; several are a list of those. */
function tasksFrom(input: string, names: readonly string[]): readonly (readonly bigint[])[] {
  const place = /^\s*[[{]/.test(input) ? "--input" : input;
  const json = place === input ? readJson(input) : parseJson(input, place);
  const tasks: readonly unknown[] =
    Array.isArray(json) && typeof json[0] === "object" ? json : [json];
  const { partsMax } = computeLimits;
  if (tasks.length > partsMax) throw usage(`a request has at most ${partsMax} parts`);
  return tasks.map((task) => {
    if (!Array.isArray(task)) return inOrder(valuesFrom(task, place), names);
    if (task.length === names.length) return task.map((each) => numberFrom(each, place));
    throw usage(`${place} must list ${names.length} numbers: ${names.join(", ")}`);
  });
}

function secondsFrom(text: string): bigint {
  const parts = /^(?:(\d{1,4})d)?(?:(\d{1,6})h)?(?:(\d{1,8})m)?(?:(\d{1,9})s)?$/.exec(text) ?? [];
  const units = [86_400n, 3600n, 60n, 1n];
  const seconds = units
    .map((unit, at) => unit * BigInt(parts[at + 1] ?? 0))
    .reduce((sum, each) => sum + each);
  if (seconds > 0n && seconds <= computeLimits.secondsMax) return seconds;
  throw usage("--for is a duration from 1s to 365d, such as 90s, 30m, 24h or 7d");
}

export async function showRequest(context: Context, text: string): Promise<void> {
  const id = idFrom(text, "a request");
  const chain = await context.chain();
  const found = await ask(context, { method: queryWires.Request, request: { id } });
  const registered = await fetchCircuit(context, found.request.circuitId);
  const request = summaryOf(found.request, chain);
  const parts = found.parts.map(({ inputs, outputs, prover, bounty }, part) => ({
    part,
    status: prover === "" ? request.status : "proved",
    bounty: jsonOf(BigInt(bounty), chain),
    inputs: named(taskNames(registered), inputs),
    prover: prover === "" ? null : prover,
    outputs: prover === "" ? null : named(registered.circuit.outputs, outputs),
  }));
  const lines = [
    `Request ${id} is ${request.status}: ${request.partsProved} of ${parts.length} parts proved.`,
    `Circuit    ${registered.id} (${registered.circuit.name})`,
    `Requester  ${request.requester}`,
    `Expires    ${request.expiresAt}`,
    `In escrow  ${request.escrow.display}`,
    ...parts.flatMap(({ part, status, bounty, inputs, prover, outputs }) => [
      `Part ${part}: ${bounty.display}, ${prover === null ? status : `earned by ${prover}`}`,
      `  input   ${namedText(inputs)}`,
      ...(outputs === null ? [] : [`  output  ${namedText(outputs)}`]),
    ]),
  ];
  context.output.answer({ json: { ...request, parts }, text: lines.join("\n") });
}

export async function listRequests(context: Context, isAll: boolean): Promise<void> {
  const chain = await context.chain();
  const all = await allPages(async (pagination) => {
    const request = { open: !isAll, pagination };
    const page = await ask(context, { method: queryWires.Requests, request });
    return { items: page.requests, pagination: page.pagination };
  });
  const requests = all.map((request) => summaryOf(request, chain));
  const rows = requests.map(({ id, circuitId, status, escrow, expiresAt, ...counts }) => {
    const proved = `${counts.partsProved} of ${counts.partCount}`;
    return [id, circuitId, status, proved, escrow.display, expiresAt];
  });
  const head = ["id", "circuit", "status", "proved", "in escrow", "expires"];
  const none = isAll ? "There is no request." : "No request is open; --all lists the others.";
  const text = rows.length === 0 ? none : tableFromRows(head, rows);
  context.output.answer({ json: { requests }, text });
}

function summaryOf(request: wires.Request, chain: Chain) {
  const { id, circuitId, requester, parts, partsProved, refunded } = request;
  return {
    id: String(id),
    circuitId: String(circuitId),
    requester,
    status: refunded ? "expired" : partsProved === parts ? "proved" : "open",
    partCount: parts,
    partsProved,
    escrow: jsonOf(BigInt(request.escrow), chain),
    expiresAt: new Date(Number(request.expiresAt / 1_000_000n)).toISOString(),
  };
}
