import * as wires from "@pyralog/circuits/compute-wires";
import { attributeIn } from "@pyralog/sdk/actions";
import {
  fetchBounty,
  fetchRequests,
  requestAction,
  requestFrom,
  type BountyRequest,
} from "@pyralog/sdk/circuits";
import type { Chain } from "@pyralog/sdk/client";
import { usage } from "@pyralog/sdk/context";
import { parseJson } from "@pyralog/sdk/files";
import { amountFromText } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import type { Context } from "../context.ts";
import { jsonOf } from "../rollup/coins.ts";
import { act, actorOf } from "../tx/act.ts";
import { namedText, readJson } from "./input-files.ts";
import { answerTx, idFrom } from "./queries.ts";

export async function requestProof(
  context: Context,
  asked: Readonly<Record<"circuit" | "input" | "bounty" | "duration", string>>,
): Promise<void> {
  const [circuitId, seconds] = [idFrom(asked.circuit, "a circuit"), secondsFrom(asked.duration)];
  const actor = await actorOf(context);
  const { input } = asked;
  const inputs = /^\s*[[{]/.test(input)
    ? { json: parseJson(input, "--input"), place: "--input" }
    : { json: readJson(input), place: input };
  const bounty = amountFromText(asked.bounty, actor.chain.denominations);
  const terms = { requester: actor.address, circuitId, inputs, bounty, seconds };
  const action = await requestAction(context, terms);
  const found = await act(context, { actor, ...action, isAnsweredLater: true });
  if (found === undefined) return;
  const id = attributeIn(found, "request_id");
  const text = `Opened request ${id}. Follow it with: pyralog proof show ${id}`;
  answerTx(context, { found, json: { id, parts: action.partCount }, text });
}

function secondsFrom(text: string): bigint {
  const parts = /^(?:(\d{1,4})d)?(?:(\d{1,6})h)?(?:(\d{1,8})m)?(?:(\d{1,9})s)?$/.exec(text) ?? [];
  const units = [86_400n, 3600n, 60n, 1n];
  const seconds = units
    .map((unit, at) => unit * BigInt(parts[at + 1] ?? 0))
    .reduce((sum, each) => sum + each);
  if (seconds > 0n && seconds <= wires.computeLimits.secondsMax) return seconds;
  throw usage("--for is a duration from 1s to 365d, such as 90s, 30m, 24h or 7d");
}

export async function showRequest(context: Context, text: string): Promise<void> {
  const id = idFrom(text, "a request");
  const chain = await context.chain();
  const { parts: typed, circuitName, ...rest } = await fetchBounty(context.rpc, id);
  const request = summaryOf(rest, chain);
  const parts = typed.map(({ part, status, bounty, inputs, prover = null, outputs = null }) => {
    return { part, status, bounty: jsonOf(bounty, chain), inputs, prover, outputs };
  });
  const lines = [
    `Request ${id} is ${request.status}: ${request.partsProved} of ${parts.length} parts proved.`,
    `Circuit    ${request.circuitId} (${circuitName})`,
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
  const all = await fetchRequests(context.rpc, { open: !isAll });
  const requests = all.map((request) => summaryOf(requestFrom(request), chain));
  const rows = requests.map(({ id, circuitId, status, escrow, expiresAt, ...counts }) => {
    const proved = `${counts.partsProved} of ${counts.partCount}`;
    return [id, circuitId, status, proved, escrow.display, expiresAt];
  });
  const head = ["id", "circuit", "status", "proved", "in escrow", "expires"];
  const none = isAll ? "There is no request." : "No request is open; --all lists the others.";
  const text = rows.length === 0 ? none : tableFromRows(head, rows);
  context.output.answer({ json: { requests }, text });
}

function summaryOf(request: BountyRequest, chain: Chain) {
  const [id, circuitId] = [String(request.id), String(request.circuitId)];
  const [escrow, expiresAt] = [jsonOf(request.escrow, chain), request.expiresAt.toISOString()];
  return { ...request, id, circuitId, escrow, expiresAt };
}
