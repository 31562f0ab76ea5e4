/** `pyralog proof fulfil`: claims the bounty of one part, with a proof from files or made here. */
import { proveWith } from "@pyralog/sdk/circuit-files";
import {
  agreeingParts,
  claimAction,
  fetchJob,
  inputFor,
  matchPart,
  taskOf,
  type Claim,
  type Job,
  type Proof,
} from "@pyralog/sdk/circuits";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { jsonOf } from "../rollup/coins.ts";
import { act, actorOf } from "../tx/act.ts";
import { requireLocal } from "./circuit-folder.ts";
import { warnOfRevealed } from "./front-running.ts";
import { namedText, readValues } from "./input-files.ts";
import { answerTx, idFrom } from "./queries.ts";
import { findSnapshot, readsRecords, withRecords } from "./records.ts";
import { readProof } from "./snarkjs-files.ts";

type Options = Readonly<
  Record<"part" | "input" | "folder" | "proof" | "public", string | undefined>
>;

export async function fulfilRequest(
  context: Context,
  asked: Options & { readonly request: string },
): Promise<void> {
  const requestId = idFrom(asked.request, "a request");
  const given = givenProof(asked);
  const actor = await actorOf(context);
  const job = await fetchJob(context.rpc, { actor, requestId, part: asked.part });
  const claim =
    given === undefined ? await provePart(context, { job, asked }) : matchPart(job, given);
  const { outputs, ...action } = claimAction(job, claim);
  const shown = "your address, the outputs";
  const found = await act(context, { actor, ...action, shown, isAnsweredLater: true });
  if (found === undefined) return;
  const { part } = claim;
  const earned = jsonOf(BigInt(part.bounty), actor.chain);
  answerTx(context, {
    found,
    json: { requestId: String(requestId), part: part.at, earned, outputs },
    text: `Earned ${earned.display} for part ${part.at}. ${namedText(outputs)}`.trim(),
  });
}

function givenProof({ proof, public: signals, input, folder }: Options): Proof | undefined {
  if (proof === undefined && signals === undefined) return undefined;
  if (proof === undefined || signals === undefined || (input ?? folder) !== undefined) {
    throw usage("give --proof and --public together, and without --input and --circuit");
  }
  return readProof({ proof, public: signals });
}

/** Takes the first part that agrees with the user's input, and whose records the home has. */
async function provePart(
  context: Context,
  { job, asked }: { readonly job: Job; readonly asked: Options },
): Promise<Claim> {
  const given = readValues(asked.input);
  const local = await requireLocal(context, { registered: job.registered, folder: asked.folder });
  const { signals } = local;
  const part = agreeingParts(job, given).find(
    (each) =>
      !readsRecords(signals, given) || findSnapshot(context, taskOf(job, each)) !== undefined,
  );
  if (part === undefined) {
    throw usage("this home has the records of no open part; see `pyralog data commitments`");
  }
  const values = await withRecords(context, { signals, values: inputFor(job, { part, given }) });
  const proof = await proveWith(context, { local, values });
  warnOfRevealed(context, { signals, given, proof });
  return { ...proof, part };
}
