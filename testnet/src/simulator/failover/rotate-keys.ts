/** The cluster's operator rotates its consensus key as often as the chain allows. */
import { defined } from "@pyralog/chain/base";
import { keyWire } from "@pyralog/chain/codec";
import { rotationLimits, rotationWires } from "@pyralog/governance/staking";
import { signTx } from "@pyralog/sdk/client";
import { simChainId as chainId, simDenom, simGasPrice, simOperators } from "../sim-genesis.ts";
import { anyOf } from "../stake-messages.ts";
import { rotatedSecret } from "./machine.ts";
import type { Scene } from "./scene.ts";

const gasLimit = 500_000n;
const fee = [{ denom: simDenom, amount: gasLimit * simGasPrice }];

/** The member that signs gets the first new key only after the switch, so it has to hand over. */
export async function rotateKeys(scene: Scene): Promise<void> {
  for (let number = 1; number <= rotationLimits.rotationsMax; number++) {
    const late = number === 1 ? scene.signer : undefined;
    for (const member of scene.members) if (member !== late) member.installKey(number);
    const tx = rotationTx(scene, number);
    await scene.until(`key ${number} votes`, () => {
      for (const { running } of scene.members) void running?.node.mempool.submit(tx);
      return scene.keyVoting === number;
    });
    late?.installKey(number);
    if (late?.running !== undefined) {
      // A node takes a key only as a height starts, and a chain that waits for it starts none.
      late.crash("kill");
      late.boot();
    }
  }
}

/** The first validator's rotation to `rotatedSecret(number)`. */
export function rotationTx({ crypto }: Pick<Scene, "crypto">, number: number): Uint8Array {
  const { publicKey, secretKey, validator } = defined(simOperators(1, crypto)[0], "there is one");
  const key = crypto.ed25519PublicKey(rotatedSecret(number));
  const message = anyOf(rotationWires.rotateKeyWire, {
    validatorAddress: validator,
    newPubkey: { typeUrl: "/cosmos.crypto.ed25519.PubKey", value: keyWire.encode({ key }) },
  });
  const sequence = BigInt(number - 1);
  const draft = { messages: [message], memo: "", fee, gasLimit, sequence, publicKey };
  return signTx(draft, { secretKey, chainId, accountNumber: 0n, crypto });
}
