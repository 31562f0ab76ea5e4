import { equalBytes, hexFromBytes } from "@pyralog/chain/base";
import {
  checkTotal,
  decodeProofFile,
  loadTotals,
  textFromUnits,
  TotalsError,
} from "@pyralog/circuits/totals";
import { commitmentWire, type Commitment } from "@pyralog/circuits/totals-wires";
import { usage, type CallContext } from "#context";
import { addressFromText, plain, RenderError } from "#text";
import { fetchPublished, publishedOf, spelledOwner, type PublishedTotal } from "./commitments.ts";

export interface VerifyTotalOptions {
  /** Refuses the proof unless it sums the commitments of exactly these accounts. */
  readonly owners?: readonly string[] | undefined;
}

export interface VerifiedTotal {
  readonly chainId: string;
  readonly field: string;
  readonly count: number;
  /** Exact, with all decimal places: `-1250.75`. */
  readonly sum: string;
  /** One for each account. */
  readonly commitments: readonly PublishedTotal[];
}

/** @throws TotalsError `TOTAL_FILE_INVALID` or `TOTAL_FALSE` */
export async function verifyTotal(
  context: CallContext,
  { content, owners }: VerifyTotalOptions & { readonly content: Uint8Array },
): Promise<VerifiedTotal> {
  if (!(content instanceof Uint8Array)) throw usage("a proof is the bytes of its file");
  if (owners !== undefined && !Array.isArray(owners)) throw usage("owners is a list of addresses");
  const file = decodeProofFile(content);
  if (file.kind === "part") {
    const message = "the file is one machine's part; join all parts with `pyralog proof merge`";
    throw new TotalsError("TOTAL_FILE_INVALID", message);
  }
  const { claim, field, decimals, units, ...checked } = checkTotal(await loadTotals(), file);
  const commitments = [];
  for (const each of checked.commitments) commitments.push(await findOnChain(context, each));
  if (owners !== undefined) {
    const expected = await Promise.all(owners.map((owner) => spelledOwner(context, owner)));
    assertOwners(commitments, expected);
  }
  const { chainId } = await context.chain();
  return { chainId, field, count: claim.count, sum: textFromUnits(units, decimals), commitments };
}

async function findOnChain(context: CallContext, commitment: Commitment): Promise<PublishedTotal> {
  const { chainId, prefix } = await context.chain();
  const { owner, root } = commitment;
  const published = isAddress(owner, prefix)
    ? await fetchPublished(context.rpc, commitment)
    : undefined;
  if (published === undefined) {
    throw notValid(
      `${chainId} holds no commitment of ${plain(owner)} to the root ${hexFromBytes(root)}; ` +
        "if it was made on another chain, ask a node of that chain",
    );
  }
  if (equalBytes(commitmentWire.encode(published.commitment), commitmentWire.encode(commitment))) {
    return publishedOf(published);
  }
  throw notValid(`on ${chainId}, ${owner} has committed to other terms than the proof names`);
}

function isAddress(text: string, prefix: string): boolean {
  try {
    addressFromText(text, prefix);
    return true;
  } catch (error) {
    if (error instanceof RenderError) return false;
    throw error;
  }
}

function assertOwners(commitments: readonly PublishedTotal[], expected: readonly string[]): void {
  const owners = commitments.map(({ owner }) => owner);
  const absent = expected.find((owner) => !owners.includes(owner));
  if (absent !== undefined) throw notValid(`it leaves out ${absent}`);
  const stranger = owners.find((owner) => !expected.includes(owner));
  if (stranger !== undefined) throw notValid(`it includes ${stranger}, who is not expected`);
}

function notValid(reason: string): TotalsError {
  return new TotalsError("TOTAL_FALSE", `the proof is not valid: ${reason}`);
}
