/**
 * Every module, bottom to top (ARCHITECTURE.md). A module may import from rows above its own in
 * this list only; modules of one row do not see one another.
 */
export const layers: readonly (readonly string[])[] = [
  ["chain/base"],
  ["chain/codec", "chain/crypto", "chain/query", "node/ports", "node/log"],
  ["chain/merkle", "grpc"],
  ["chain/types"],
  ["chain/abci", "chain/light"],
  [
    "chain/consensus",
    "chain/mempool",
    "chain/evidence",
    "node/cluster/raft",
    "node/cluster/obelisk",
  ],
  ["chain/gossip", "chain/sync"],
  ["chain/replica", "chain/execution", "node/storage", "node/cluster/mvcc"],
  ["chain/modules"],
  ["governance/bank", "circuits/wires", "circuits/key-wires", "circuits/rollup-wires"],
  ["governance/staking"],
  ["governance/slashing", "governance/distribution", "governance/mint", "governance/membership"],
  ["governance/evidence", "governance/gov", "circuits/notes", "circuits/curve"],
  ["circuits/accounts", "circuits/commitments", "circuits/verification-key"],
  ["circuits/verifier", "circuits/prover", "circuits/ceremony"],
  ["circuits/proof-keys"],
  ["circuits/shielded", "circuits/rollup", "contracts"],
  ["node/cluster/auth", "node/cluster/partitions", "node/cluster/stores"],
  ["node/cluster/machine", "node/validator/app", "node/validator/stores", "node/validator/signer"],
  ["node/cluster/drivers", "node/validator/drivers", "node/config", "node/io"],
  ["node/cluster/external-etcd"],
  ["node/federation/cross-cluster"],
  ["node/api/http", "node/api/grpc"],
  ["node/api/comet", "node/api/cosmos", "node/api/etcd"],
  ["node/api/ethereum"],
  ["node/runtime"],
  ["wallet-cli/client", "wallet-cli/keystore", "wallet-cli/render", "wallet-cli/words"],
  ["wallet-cli/commands", "node/commands"],
  ["wallet-cli/cli", "wallet-cli/library"],
  ["wallet-cli/main.ts", "node/main.ts"],
  ["testnet/checkers"],
  ["testnet/simulator", "testnet/processes", "testnet/failpoints"],
  ["testnet/scenarios"],
  ["testnet/commands"],
  ["testnet/main.ts"],
];

/** Modules, by prefix, that never see each other, whatever their rows. */
export const strangers: readonly (readonly [string, string])[] = [
  ["node/", "wallet-cli/"],
  ["node/cluster/", "node/validator/"],
  ["node/cluster/", "node/io"],
  ["node/validator/", "node/io"],
  ["node/federation/", "node/io"],
  ["chain/replica", "chain/execution"],
  ["circuits/verifier", "circuits/prover"],
];

/** One way only, by prefix: what the left side must not import, whatever the rows. */
export const never: readonly (readonly [string, string])[] = [
  ["chain/", "node/"],
  ["chain/", "governance/"],
  ["chain/", "wallet-cli/"],
  ["chain/", "testnet/"],
  ["governance/", "node/"],
  ["governance/", "wallet-cli/"],
  ["governance/", "testnet/"],
  ["governance/", "circuits/"],
  ["governance/", "contracts/"],
  ["circuits/", "governance/"],
  ["circuits/", "contracts/"],
  ["circuits/", "node/"],
  ["circuits/", "wallet-cli/"],
  ["circuits/", "testnet/"],
  ["contracts/", "governance/"],
  ["contracts/", "circuits/"],
  ["contracts/", "node/"],
  ["contracts/", "wallet-cli/"],
  ["contracts/", "testnet/"],
  ["chain/", "circuits/"],
  ["chain/", "contracts/"],
];

/** Folders whose code may not wait, nor touch the clock, chance, the disk or the wire. */
export const pure: readonly string[] = [
  "chain/src/",
  "circuits/src/accounts/",
  "circuits/src/commitments/",
  "circuits/src/key-wires/",
  "circuits/src/notes/",
  "circuits/src/proof-keys/",
  "circuits/src/rollup/",
  "circuits/src/rollup-wires/",
  "circuits/src/shielded/",
  "circuits/src/verification-key/",
  "circuits/src/wires/",
  "governance/src/",
  "node/src/cluster/auth/",
  "node/src/cluster/machine/",
  "node/src/cluster/mvcc/",
  "node/src/cluster/obelisk/",
  "node/src/cluster/partitions/",
  "node/src/cluster/raft/",
  "node/src/federation/cross-cluster/machine/",
  "node/src/validator/app/",
];

/** Folders that wait on their ports but know no clock and no chance of their own. */
export const portsOnly: readonly string[] = [
  "node/src/cluster/drivers/",
  "node/src/cluster/stores/",
  "node/src/federation/",
  "node/src/storage/",
  "node/src/validator/drivers/",
  "node/src/validator/signer/",
  "node/src/validator/stores/",
];
