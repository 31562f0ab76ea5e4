/** Drives the light client over the wallet's RPC client. */
import { defined, ok, refused } from "@pyralog/chain/base";
import {
  LightClient,
  LightError,
  trustFromText,
  trustingPeriodFromText,
  type LightAnswer,
  type LightBlock,
  type LightWork,
  type RpcCall,
} from "@pyralog/chain/light";
import { createTime } from "@pyralog/chain/types";
import { ClientError, createRpc, fetchStatus, type Rpc } from "#client";
import { loadCrypto } from "#keys";
import { usage } from "#context";
import { sleep } from "#platform";
import { VerifyError } from "./verify-error.ts";

export interface TrustOptions {
  /** `HEIGHT:HASH` */
  readonly trust: string;
  readonly witnesses?: readonly string[] | undefined;
  readonly trustPeriod?: string | undefined;
}

/** How long to wait for the header that has the latest state's app hash. */
const nextBlockMs = 3_000;
const pollMs = 100;

/** Returns a function that verifies the node's head. @throws CommandError `USAGE` */
export async function followHead(
  primary: Rpc,
  options: TrustOptions,
): Promise<() => Promise<LightBlock>> {
  const { witnesses = [], trustPeriod = "168h" } = options;
  const trust = trustFromText(options.trust);
  if (trust === undefined) {
    throw usage(
      "write the trusted block as HEIGHT:HASH, with the 64 hexadecimal digits of its hash",
    );
  }
  const trustingPeriod = trustingPeriodFromText(trustPeriod);
  if (trustingPeriod === undefined)
    throw usage('write the trusting period such as "168h" or "30m"');
  for (const url of witnesses) {
    if (URL.canParse(url) && /^https?:\/\/[^@]+$/.test(url) && url !== primary.url) continue;
    throw usage("a witness is the URL of another node, such as http://127.0.0.1:26667");
  }
  const rpcs = [primary, ...witnesses.map((url) => createRpc(url))];
  const light = new LightClient({
    servers: rpcs.map(({ url }) => url),
    trust,
    trustingPeriod,
    crypto: await loadCrypto(),
    now: () => createTime(BigInt(Date.now()) * 1_000_000n),
  });
  return async () => {
    await awaitNextBlock(primary);
    return run(light.verify("latest"), rpcs);
  };
}

/** A header proves the state of the height before it, so a payment just made needs the next one. */
async function awaitNextBlock(rpc: Rpc): Promise<void> {
  const { height } = await fetchStatus(rpc);
  for (const endMs = performance.now() + nextBlockMs; performance.now() < endMs;) {
    if ((await fetchStatus(rpc)).height > height) return;
    await sleep(pollMs);
  }
}

async function run<Value>(work: LightWork<Value>, rpcs: readonly Rpc[]): Promise<Value> {
  try {
    let turn = work.next();
    while (turn.done !== true) {
      const request = turn.value;
      if (request.kind === "wait") await sleep(request.ms);
      turn = work.next(request.kind === "call" ? await answer(request, rpcs) : undefined);
    }
    return turn.value;
  } catch (cause) {
    if (!(cause instanceof LightError)) throw cause;
    const { message, code: reason } = cause;
    throw new VerifyError({ code: "PROOF_FAILED", message, facts: { reason }, cause });
  }
}

async function answer(
  { server, method, params }: RpcCall & { readonly server: string },
  rpcs: readonly Rpc[],
): Promise<LightAnswer> {
  const rpc = defined(
    rpcs.find(({ url }) => url === server),
    "a request is for a known server",
  );
  try {
    return ok(await rpc.call(method, params));
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    return refused(error.code === "NODE_UNREACHABLE" ? "it is unreachable" : error.message);
  }
}
