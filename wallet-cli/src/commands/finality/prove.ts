/** `pyralog proof finality`: verifies that more than 2/3 of stake signed a header. */
import { writeFileSync } from "node:fs";
import { bytesFromHex } from "@pyralog/chain/base";
import {
  certificateFromJson,
  certificateToJson,
  checkpointWires,
  hashSigners,
  type Certificate,
  type Finality,
} from "@pyralog/chain/finality";
import { hexToJson, JsonNode } from "@pyralog/chain/types";
import { createRpc, fetchStatus, queryApp } from "@pyralog/sdk/client";
import { usage } from "@pyralog/sdk/context";
import { parseJson, readInputFile } from "@pyralog/sdk/files";
import {
  awaitCertificate,
  checkCertificate,
  followSigners,
  type Trust,
} from "@pyralog/sdk/finality";
import { plain, type Result } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { isDryRun } from "../data/on-node.ts";

type Given = Readonly<
  Record<"height" | "signers" | "after" | "file" | "output", string | undefined>
>;

const untrusted =
  "The signer set is the certificate's own word. " +
  "Pin it with --signers HASH, --after FILE or --verify --trust HEIGHT:HASH.";

export async function proveFinality(
  context: Context,
  given: Given & { readonly wait: boolean },
): Promise<void> {
  checkOptions(context, given);
  const { output } = context;
  const wanted = { height: BigInt(given.height ?? 0), wait: given.wait, output };
  const certificate =
    given.file === undefined ? await fetchFor(context, wanted) : readCertificate(given.file);
  const trust = await trustFor(context, { certificate, given });
  const finality = checkCertificate(certificate, trust);
  if (given.output !== undefined) {
    if (isDryRun(context, `write the certificate to ${given.output}`)) return;
    save(certificate, given.output);
  }
  output.answer(resultOf(finality, { certificate, trust }));
  if (trust.source === "none" && !output.json) output.say(untrusted);
}

function checkOptions({ options }: Context, given: Given & { readonly wait: boolean }): void {
  const { height, signers, after, file, wait } = given;
  if (height !== undefined && !/^[1-9]\d{0,17}$/.test(height)) {
    throw usage("write the height of a checkpoint, such as 50; for a saved one, use --file");
  }
  if (signers !== undefined && !/^[0-9a-f]{64}$/i.test(signers)) {
    throw usage("--signers takes the 64 hexadecimal digits of a signer set's hash");
  }
  if ([signers, after, options.verify].filter((one) => one !== undefined).length > 1) {
    throw usage("give only one of --signers, --after and --verify");
  }
  if (file !== undefined && (height !== undefined || wait)) {
    throw usage("--file takes neither a height nor --poll");
  }
  if (wait && options.verify === true) throw usage("--verify cannot wait; leave out --poll");
}

/** With `--verify`, the context's RPC returns only proved state. */
async function fetchFor(
  context: Context,
  wanted: Parameters<typeof awaitCertificate>[1],
): Promise<Certificate> {
  const isProved = context.options.verify === true;
  return awaitCertificate(isProved ? createRpc(context.nodeUrl) : context.rpc, wanted);
}

async function trustFor(
  context: Context,
  { certificate, given }: { readonly certificate: Certificate; readonly given: Given },
): Promise<Trust> {
  const isOffline = given.file !== undefined && context.options.verify !== true;
  if (given.after !== undefined) {
    const from = readCertificate(given.after);
    if (from.height >= certificate.height) {
      throw usage(`--after takes a certificate from before height ${certificate.height}`);
    }
    const signersHash = isOffline
      ? hashSigners(from.nextSigners)
      : await followSigners(context.rpc, { from, to: certificate });
    return { source: "certificate", chainId: from.chainId, signersHash };
  }
  const { chainId } = isOffline ? certificate : await fetchStatus(context.rpc);
  if (given.signers !== undefined) {
    return { source: "signers", chainId, signersHash: bytesFromHex(given.signers) };
  }
  if (context.options.verify !== true) return { source: "none", chainId };
  const { checkpoint } = await queryApp(context.rpc, {
    path: "/pyralog.checkpoints.v1.Query/Checkpoint",
    method: checkpointWires.queryWires.Checkpoint,
    request: { height: certificate.height },
  });
  return { source: "light-client", chainId, checkpoint };
}

function save(certificate: Certificate, file: string): void {
  try {
    writeFileSync(file, `${JSON.stringify(certificateToJson(certificate), undefined, 2)}\n`);
  } catch (error) {
    throw usage(`${file} cannot be written: ${error instanceof Error ? error.message : ""}`);
  }
}

function resultOf(
  finality: Finality,
  { certificate, trust }: { readonly certificate: Certificate; readonly trust: Trust },
): Result {
  const { height, signedCount, signedPower, totalPower } = finality;
  const json = {
    valid: true,
    chainId: trust.chainId,
    height: Number(height),
    headerHash: hexToJson(finality.headerHash),
    signed: signedCount,
    validators: certificate.signers.length,
    signedPower: signedPower.toString(),
    totalPower: totalPower.toString(),
    signersHash: hexToJson(finality.signersHash),
    nextSignersHash: hexToJson(finality.nextSignersHash),
    bitmap: hexToJson(certificate.bitmap),
    signature: hexToJson(certificate.signature),
    trust: trust.source,
  };
  const text = [
    `The certificate of height ${height} of ${plain(json.chainId)} is valid.`,
    `Header        ${json.headerHash}`,
    `Signed by     ${signedCount} of ${json.validators} validators`,
    `Power         ${signedPower} of ${totalPower}`,
    `Signers       ${json.signersHash}`,
    `Next signers  ${json.nextSignersHash}`,
  ].join("\n");
  return { json, text };
}

/** Also reads what `curl` saves of the RPC's response. */
function readCertificate(file: string): Certificate {
  const json = parseJson(readInputFile(file), file);
  const isResponse = typeof json === "object" && json !== null && "jsonrpc" in json;
  return certificateFromJson(isResponse ? new JsonNode(json).get("result").value : json);
}
