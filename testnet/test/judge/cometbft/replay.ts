/** Executes the blocks of a running chain again in memory, from what its RPC gives. */
import assert from "node:assert/strict";
import { ProofsOwed, type FinalizeBlockRequest } from "@pyralog/chain/abci";
import { defined, hexFromBytes } from "@pyralog/chain/base";
import { finalizeRequestOf } from "@pyralog/chain/replica";
import { parseGenesis } from "@pyralog/chain/types";
import { createVerifier } from "@pyralog/circuits/verifier";
import { callRpc } from "@pyralog/node/io";
import { CometRpc } from "@pyralog/node/validator/cometbft";
import { Chain, finishLater } from "@pyralog/testnet/kit";

/** Asserts the app hash of every header up to the height. Returns the number of transactions. */
export async function replay(from: {
  readonly url: string;
  readonly genesis: string;
  readonly height: bigint;
}): Promise<number> {
  const rpc = new CometRpc((call) => callRpc(from.url, call));
  const genesis = parseGenesis(from.genesis);
  assert.ok(genesis.kind === "ok");
  const chain = new Chain({ document: genesis.value });
  let { appHash } = chain;
  let txs = 0;
  for (let height = 1n; height <= from.height; height++) {
    const named = defined(await rpc.block(height), "CometBFT has every block");
    assert.equal(hexFromBytes(named.block.header.appHash), appHash, `header ${height}`);
    const lastValidators = height === 1n ? undefined : await rpc.validators(height - 1n);
    appHash = await execute(chain, finalizeRequestOf({ lastValidators }, named));
    txs += named.block.txs.length;
  }
  return txs;
}

let verifier: Awaited<ReturnType<typeof createVerifier>> | undefined;

async function execute(chain: Chain, request: FinalizeBlockRequest): Promise<string> {
  try {
    const { appHash } = await finishLater(chain.application.finalizeBlock(request));
    chain.commit();
    return hexFromBytes(appHash);
  } catch (error) {
    if (!(error instanceof ProofsOwed)) throw error;
    verifier ??= await createVerifier();
    const holds = await verifier.check(error.proofs);
    chain.application.settle(
      error.proofs.map(({ id }, at) => ({ id, isValid: holds[at] === true })),
    );
    return execute(chain, request);
  }
}
