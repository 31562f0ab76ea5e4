/** Mined blocks for tests, valid by default. */
import { hashTxs } from "#types";
import { BlockTree } from "../../../src/consensus/mined/block-tree.ts";
import { decodeMinedHeader, encodeFields, withNonce } from "../../../src/consensus/mined/header.ts";
import { genesisTip, tipAfter } from "../../../src/consensus/mined/rules.ts";
import { aKey, chainId, genesisTime } from "../some-validators.ts";

const rules = {
  block_ms: 1000,
  retarget_blocks: 8,
  difficulty: 8,
  future_ms: 10_000,
  throttle: 0,
  anchorLag: 3,
  isAnchorFixed: false,
};

const appHash = new Uint8Array(32);
export const origin = genesisTip({ chainId, genesisTime, params: rules }, { height: 1n, appHash });

export function aTree(changes = {}) {
  return new BlockTree({ ...rules, ...changes }, { tip: origin, appHashes: [appHash] });
}

export function nonceFor(fields) {
  let nonce = 0n;
  while (decodeMinedHeader(withNonce(fields, nonce)) === undefined) nonce++;
  return nonce;
}

export function aMinedBlock(parent, { txs = [], afterMs = 1000, ...changes } = {}) {
  const fields = encodeFields({
    parent: parent.hash,
    height: parent.height + 1n,
    timeMs: parent.timesMs.at(-1) + afterMs,
    target: parent.nextTarget,
    txsHash: hashTxs(txs),
    miner: aKey(0).address,
    anchor: parent.anchor,
    ...changes,
  });
  const header = decodeMinedHeader(withNonce(fields, nonceFor(fields)));
  return { header, txs, tip: tipAfter(header, { parent, rules }) };
}

export function aChain(parent, { length, ...changes }) {
  const chain = [];
  while (chain.length < length) chain.push(aMinedBlock(chain.at(-1)?.tip ?? parent, changes));
  return chain;
}
