/** The validators, shared by all pages, and who signed the latest blocks. */
import { signal } from "@preact/signals";
import { hexFromBytes } from "@pyralog/chain/base";
import { bondStatus, keyWire, type StakingValidatorMessage } from "@pyralog/chain/codec";
import { ed25519Address } from "@pyralog/chain/crypto";
import { fetchValidators } from "@pyralog/sdk/client";
import { bech32FromAddress } from "@pyralog/sdk/text";
import { named, short } from "../format.ts";
import { call, chain, height, rpc, txHeight } from "./head.ts";

export interface Validator {
  readonly operator: string;
  readonly name: string;
  /** In upper-case hex. */
  readonly consensus: string;
  readonly consensusBech32: string;
  readonly stake: bigint;
  readonly commission: number;
  readonly status: "active" | "inactive" | "jailed";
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
  const all = (await fetchValidators(rpc())).map(validatorFrom);
  validators.value = all.toSorted((one, other) =>
    one.stake === other.stake
      ? one.name.localeCompare(other.name)
      : Number(other.stake - one.stake),
  );
  loadedFor = version;
}

function validatorFrom(message: StakingValidatorMessage): Validator {
  const { operatorAddress: operator, consensusPubkey: key, description, commission } = message;
  const address =
    key === undefined ? new Uint8Array(0) : ed25519Address(keyWire.decode(key.value).key);
  const bonded = message.status === bondStatus.bonded ? "active" : "inactive";
  return {
    operator,
    name: named(description.moniker, short(operator)),
    consensus: hexFromBytes(address).toUpperCase(),
    consensusBech32: bech32FromAddress(address, `${chain().prefix}valcons`),
    stake: BigInt(message.tokens),
    commission: Number(commission.commissionRates.rate) / 1e18,
    status: message.jailed ? "jailed" : bonded,
  };
}

export function bondedStake(): bigint {
  const active = (validators.value ?? []).filter(({ status }) => status === "active");
  return active.reduce((sum, { stake }) => sum + stake, 0n);
}

/** Finds a validator by its operator address, or its consensus address in hex or bech32. */
export function findValidator(address: string): Validator | undefined {
  return validators.value?.find(({ operator, consensus, consensusBech32 }) =>
    [operator, consensus, consensusBech32].includes(address),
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
