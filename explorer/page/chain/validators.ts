/** The validators, shared by all pages, and who signed the latest blocks. */
import { signal } from "@preact/signals";
import { bytesFromHex } from "@pyralog/chain/base";
import { listValidators, type Validator as Listed } from "@pyralog/sdk/staking";
import { bech32FromAddress } from "@pyralog/sdk/text";
import { named, short } from "../format.ts";
import { call, chain, height, rpc, txHeight } from "./head.ts";

/** Its name is sanitised, and never empty. */
export interface Validator extends Listed {
  readonly consensusBech32: string;
}

export interface Signed {
  readonly height: bigint;
  readonly signers: ReadonlySet<string>;
}

export const uptimeBlocks = 50;
/** By stake, the largest first. */
export const validators = signal<readonly Validator[] | undefined>(undefined);
const commits = new Map<bigint, Promise<Signed | undefined>>();
let loadedFor = "";

export async function followValidators(): Promise<void> {
  const version = `${txHeight.value} ${height.value / 10n}`;
  if (version === loadedFor) return;
  validators.value = (await listValidators(rpc()))
    .map(validatorFrom)
    .toSorted((one, other) =>
      one.stake === other.stake
        ? one.name.localeCompare(other.name)
        : Number(other.stake - one.stake),
    );
  loadedFor = version;
}

function validatorFrom(listed: Listed): Validator {
  const consensus = bytesFromHex(listed.consensusAddress.toLowerCase());
  return {
    ...listed,
    name: named(listed.name, short(listed.operator)),
    consensusBech32: bech32FromAddress(consensus, `${chain().prefix}valcons`),
  };
}

export function bondedStake(): bigint {
  const active = (validators.value ?? []).filter(({ status }) => status === "bonded");
  return active.reduce((sum, { stake }) => sum + stake, 0n);
}

/** Finds a validator by its operator address, or its consensus address in hex or bech32. */
export function findValidator(address: string): Validator | undefined {
  return validators.value?.find(({ operator, consensusAddress, consensusBech32 }) =>
    [operator, consensusAddress, consensusBech32].includes(address),
  );
}

export function validatorName(address: string): string | undefined {
  return findValidator(address)?.name;
}

/** Oldest first. The latest block is left out: its commit is settled only by the next one. */
export async function fetchSigned(blocks: number): Promise<readonly Signed[]> {
  const latest = height.value;
  for (const old of commits.keys()) if (old < latest - BigInt(uptimeBlocks)) commits.delete(old);
  const heights = Array.from({ length: blocks }, (_, at) => latest - BigInt(blocks - at));
  const signed = await Promise.all(heights.filter((each) => each > 0n).map(signedAt));
  return signed.filter((each) => each !== undefined);
}

function signedAt(at: bigint): Promise<Signed | undefined> {
  const signed = commits.get(at) ?? fetchCommit(at).catch(() => void commits.delete(at));
  commits.set(at, signed);
  return signed;
}

async function fetchCommit(at: bigint): Promise<Signed> {
  const commit = (await call("commit", { height: String(at) })).get("signed_header").get("commit");
  const signatures = commit.get("signatures").list();
  return {
    height: at,
    signers: new Set(signatures.map((one) => one.get("validator_address").text())),
  };
}
