/** The rollup's sizes. Those of the tree and of amounts are also fixed in the circuit. */

export const treeArity = 8;
export const treeDepth = 7;
/** The number of siblings in a Merkle path. */
export const pathLength = treeDepth * (treeArity - 1);
export const leavesMax = treeArity ** treeDepth;

/** Leaves reserved for deposits that are already queued; the queue must not be longer. */
export const queueRoom = 65_536;
/** From this many accounts on, only deposits that are already queued open new ones. */
export const accountsMax = leavesMax - queueRoom;

export const ownerBytes = 20;
/** The chain keeps the escrow below this, so no balance can reach it. */
export const amountEnd = 2n ** 128n;
export const feeEnd = 2n ** 64n;
export const nonceEnd = 2n ** 64n;

export const batchSizeDefault = 3;
/** Larger circuits exceed the memory of the circom compiler. */
export const groth16BatchSizeMax = 64;
export const starkBatchSizeDefault = 128;
export const starkBatchSizeMax = 256;
/** The most operations that batch data may hold, whatever the circuit's size. */
export const operationsMax = 1024;

export function isBelow(value: bigint, end: bigint): boolean {
  return value >= 0n && value < end;
}
