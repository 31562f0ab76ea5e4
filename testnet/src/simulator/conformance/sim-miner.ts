/** A miner in virtual time: the delay is drawn, and the few hashes are really computed. */
import { blake3 } from "@noble/hashes/blake3.js";
import { bigEndian, concatBytes, fromBigEndian } from "@pyralog/chain/base";
import type { Miner } from "@pyralog/node/ports";
import type { SimPorts } from "../ports/index.ts";

export function simMiner({ timers, entropy }: SimPorts): Miner {
  let cancel: (() => void) | undefined;
  return {
    mine(job, found) {
      cancel?.();
      if (job === undefined) return;
      const { header, target, hashesPerSecond } = job;
      const meanMs = (1000 * 2 ** 256) / Number(target) / hashesPerSecond;
      const uniform = (Number(fromBigEndian(entropy.bytes(4))) + 1) / 2 ** 32;
      cancel = timers.after(Math.ceil(-meanMs * Math.log(uniform)), () => {
        let nonce = fromBigEndian(entropy.bytes(7));
        while (fromBigEndian(blake3(concatBytes([header, bigEndian(nonce, 8)]))) > target) nonce++;
        found(nonce);
      });
    },
  };
}
