/** Raft is in the chain package, since the `raft` consensus engine runs it too. */
export * from "@pyralog/chain/raft";
