/** The light client in the page: headers from a pinned one, and balances by their proofs. */
import { ed25519 } from "@noble/curves/ed25519.js";
import { secp256k1 } from "@noble/curves/secp256k1.js";
import {
  bytesFromText,
  concatBytes,
  equalBytes,
  hexFromBytes,
  ok,
  refused,
} from "@pyralog/chain/base";
import { stakingQueryWires, bankQueryWires } from "@pyralog/chain/codec";
import {
  LightClient,
  LightError,
  trustFromText,
  type LightBlock,
  type LightWork,
} from "@pyralog/chain/light";
import { verifyStateProof } from "@pyralog/chain/merkle";
import {
  createHeight,
  createTime,
  hashHeader,
  headerFromJson,
  type Header,
} from "@pyralog/chain/types";
import { queryApp, type Coin } from "@pyralog/sdk/client";
import { bech32FromAddress } from "@pyralog/sdk/text";
import { messageOf, site, sleep, store, stored } from "../site.ts";
import { call, chain, denom, recent, rpc } from "./head.ts";

/** `unverified`: the check could not be made. `failed`: the node's answer is wrong. */
export interface Verdict {
  readonly kind: "verified" | "unverified" | "failed";
  readonly reason: string;
}

export interface Pin {
  /** `HEIGHT:HASH` */
  readonly trust: string;
  readonly source: "visitor" | "site" | "node";
}

export class Mismatch extends Error {}

const second = 1_000_000_000n;
const trustingSecondsMax = 168n * 3_600n;
/** Headers below the pin are followed back by their hashes, 20 a request. */
const backwardsMax = 2_000n;
const denominationsMax = 20;
const inconclusive = new Set([
  "ENGINE_UNSUPPORTED",
  "SERVER_UNAVAILABLE",
  "TRUST_EXPIRED",
  "HEIGHT_TOO_OLD",
  "TIME_FUTURE",
]);
const signatures: ConstructorParameters<typeof LightClient>[0]["crypto"] = {
  verifyEd25519: ({ publicKey, message, signature }) =>
    ed25519.verify(signature, message, publicKey, { zip215: true }),
  verifySecp256k1: ({ publicKey, message, signature }) =>
    secp256k1.verify(signature, message, publicKey),
};

let pin: Pin | undefined;
let client: { readonly origin: string; readonly light: LightClient } | undefined;
let queue: Promise<unknown> = Promise.resolve();

/** The visitor's pin, else the site's, else the latest header at the first visit. */
export function currentPin(): Pin {
  if (pin !== undefined) return pin;
  const [own, first] = [stored(`pin.${chain().chainId}`), stored(`first.${chain().chainId}`)];
  if (own !== undefined) return { trust: own, source: "visitor" };
  if (site.value.trust !== undefined) return { trust: site.value.trust, source: "site" };
  const [latest] = recent.value;
  if (latest === undefined) throw new Error("The chain has no block yet.");
  pin = { trust: first ?? `${latest.height}:${latest.hash}`, source: "node" };
  // A new local network has the chain id of the one before it.
  if (!chain().dev) store(`first.${chain().chainId}`, pin.trust);
  return pin;
}

/** Stores the visitor's trusted header. Without an argument, clears all of this chain's pins. */
export function setPin(trust?: string): void {
  if (trust !== undefined && trustFromText(trust) === undefined) {
    throw new Error("Write HEIGHT:HASH, with the 64 hexadecimal digits of the block's hash.");
  }
  store(`pin.${chain().chainId}`, trust);
  store(`first.${chain().chainId}`, undefined);
  pin = trust === undefined ? undefined : { trust, source: "visitor" };
  client = undefined;
}

export function checkHead(): Promise<Verdict> {
  return verdictOf(async () => `Header ${(await verified("latest")).header.height}`);
}

/** `block` is the result of the RPC method, which the page shows. */
export function checkHeader(block: { header: unknown; hash: string }): Promise<Verdict> {
  return verdictOf(async () => {
    const shown = headerFromJson(block.header);
    const hash = hashHeader((await verified(shown.height)).header);
    if (equalBytes(hash, hashHeader(shown)) && hexFromBytes(hash).toUpperCase() === block.hash) {
      return "This header";
    }
    throw new Mismatch("The node shows another header than the validators signed.");
  });
}

/** Fetches the balances at the latest provable height, and verifies their proofs. */
export async function checkBalances(
  address: Uint8Array,
): Promise<{ readonly verdict: Verdict; readonly coins: readonly Coin[] | undefined }> {
  let coins: readonly Coin[] | undefined;
  const verdict = await verdictOf(async () => {
    const { header } = await verified("latest");
    coins = await statedBalances(address, header.height - 1n);
    await Promise.all(coins.map((coin) => prove(coin, { address, header })));
    return `The balance at height ${header.height - 1n}`;
  });
  return { verdict, coins };
}

async function statedBalances(address: Uint8Array, height: bigint): Promise<readonly Coin[]> {
  const limit = BigInt(denominationsMax);
  const pagination = {
    key: new Uint8Array(0),
    offset: 0n,
    limit,
    countTotal: false,
    reverse: false,
  };
  const { balances } = await queryApp(rpc(), {
    path: "/cosmos.bank.v1beta1.Query/AllBalances",
    method: bankQueryWires.AllBalances,
    request: {
      address: bech32FromAddress(address, chain().prefix),
      resolveDenom: false,
      pagination,
    },
    height,
  });
  const coins = balances.map((coin) => ({ denom: coin.denom, amount: BigInt(coin.amount) }));
  // The chain's token is proved even if the node leaves it out.
  const hasToken = coins.some((coin) => coin.denom === denom());
  return hasToken ? coins : [{ denom: denom(), amount: 0n }, ...coins];
}

async function prove(
  coin: Coin,
  { address, header }: { address: Uint8Array; header: Header },
): Promise<void> {
  const key = concatBytes([Uint8Array.of(2, address.length), address, bytesFromText(coin.denom)]);
  const value = await provedValue({ module: "bank", key }, header);
  if (BigInt(`0x0${hexFromBytes(value)}`) !== coin.amount) {
    throw new Mismatch("The node states another balance than its proof shows.");
  }
}

/** Reads a value with a proof against the header's app hash; empty if proved absent. */
export async function provedValue(
  { module, key }: { readonly module: string; readonly key: Uint8Array },
  header: Header,
): Promise<Uint8Array> {
  const query = { path: `/store/${module}/key`, data: hexFromBytes(key), prove: true };
  const answer = await call("abci_query", { ...query, height: String(header.height - 1n) });
  const response = answer.get("response");
  if (response.get("code").uint32() !== 0) throw new Error(response.get("log").text());
  const value = response.get("value").base64();
  const proof = response.get("proofOps").get("ops").list()[0]?.get("data").base64();
  const whole = concatBytes([bytesFromText(`${module}/`), key]);
  const claim = { root: header.appHash, key: whole, ...(value.length === 0 ? {} : { value }) };
  if (proof === undefined || !verifyStateProof({ ...claim, proof })) {
    throw new Mismatch("The node's proof does not match the verified header.");
  }
  return value;
}

export async function verdictOf(check: () => Promise<string>): Promise<Verdict> {
  try {
    const what = await check();
    const [height] = currentPin().trust.split(":");
    return { kind: "verified", reason: `${what} checks against the pinned header ${height}.` };
  } catch (error) {
    const isWrong =
      error instanceof Mismatch || (error instanceof LightError && !inconclusive.has(error.code));
    return { kind: isWrong ? "failed" : "unverified", reason: messageOf(error) };
  }
}

/** Verifies one header at a time, because the light client keeps state. */
export function verified(height: bigint | "latest"): Promise<LightBlock> {
  const next = queue.then(async () => {
    const { trust } = currentPin();
    const key = `verified.${chain().chainId}`;
    const block = await verifyFrom(trust, height).catch((error: unknown) => {
      // The pin expires, and nodes prune it. A header that was verified from it takes over.
      const [origin, newest] = stored(key)?.split(" ") ?? [];
      const isLost = error instanceof LightError && inconclusive.has(error.code);
      if (!isLost || origin !== trust || newest === undefined) throw error;
      client = undefined;
      return verifyFrom(newest, height);
    });
    const hash = hexFromBytes(hashHeader(block.header));
    if (height === "latest") store(key, `${trust} ${block.header.height}:${hash}`);
    return block;
  });
  queue = next.catch(() => undefined);
  return next;
}

async function verifyFrom(text: string, height: bigint | "latest"): Promise<LightBlock> {
  const trust = trustFromText(text);
  if (trust === undefined) throw new Error("The pinned header is not written as HEIGHT:HASH.");
  if (height !== "latest" && trust.height - height > backwardsMax) {
    const remedy = "Pin a header nearer to it.";
    throw new Error(`This block is over ${backwardsMax} blocks older than the pin. ${remedy}`);
  }
  const { trust: origin } = currentPin();
  if (client?.origin !== origin) {
    const light = new LightClient({
      servers: ["this node"],
      chainId: chain().chainId,
      trust,
      trustingPeriod: (await trustingSeconds()) * second,
      crypto: signatures,
      now: () => createTime(BigInt(Date.now()) * 1_000_000n),
    });
    client = { origin, light };
  }
  return run(client.light.verify(height === "latest" ? height : createHeight(height)));
}

/** Validators who have unbonded can sign anything at no cost. A dev chain has no stake to lose. */
async function trustingSeconds(): Promise<bigint> {
  if (chain().dev) return trustingSecondsMax;
  const path = "/cosmos.staking.v1beta1.Query/Params";
  const { params } = await queryApp(rpc(), { path, method: stakingQueryWires.Params, request: {} });
  const seconds = (params.unbondingTime.seconds * 2n) / 3n;
  return seconds < trustingSecondsMax ? seconds : trustingSecondsMax;
}

async function run<Value>(work: LightWork<Value>): Promise<Value> {
  let turn = work.next();
  while (turn.done !== true) {
    const asked = turn.value;
    if (asked.kind === "wait") await sleep(asked.ms);
    const answer = asked.kind === "call" ? rpc().call(asked.method, asked.params) : undefined;
    turn = work.next(await answer?.then(ok, (error: unknown) => refused(messageOf(error))));
  }
  return turn.value;
}
