/** Three organisations with fixed records and salts, whose proofs are recorded. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { sha256 } from "@pyralog/chain/crypto";
import { chunkRecords, decodeProofFile, type Claim } from "@pyralog/circuits/totals";
import { alice, bob, carol } from "../../../testnet/test/kit/people.ts";
import { savedPath } from "../../../circuits/src/totals-prover/prove-steps.ts";
import { recordedUrl } from "../../../circuits/test/totals/recorded.ts";
import { copySlots } from "../../src/total-proving/commit.ts";
import { writeSnapshot, type Snapshot } from "../../src/total-proving/snapshot.ts";

/** Amounts are in cents; undefined is a record without the field. */
const organisations = {
  /** Two chunks. */
  alice: { person: alice, count: chunkRecords + 1, signed: false, cents: (at) => BigInt(at) * 7n },
  /** Sixteen full chunks of the largest amounts, which use every carry. */
  bob: {
    person: bob,
    count: 16 * chunkRecords,
    signed: false,
    cents: (at) => 2n ** 96n - 1n - BigInt(at % 3),
  },
  /** Three chunks, so one join has children of two levels. The sum is negative. */
  carol: {
    person: carol,
    count: 2 * chunkRecords + 5,
    signed: true,
    cents: (at) => (at % 100 === 0 ? undefined : BigInt(1000 - at)),
  },
};

export type Name = keyof typeof organisations;

export function centsOf(name: Name): bigint {
  const { count, cents } = organisations[name];
  return Array.from({ length: count }, (_, at) => cents(at) ?? 0n).reduce((a, b) => a + b);
}

export function aSnapshot(home: string, name: Name): Promise<Snapshot> {
  const { person, count, signed, cents } = organisations[name];
  const terms = { prefix: "/accounts/", field: "balance", decimals: 2, signed };
  const records = Array.from({ length: count }, (_, at) => ({
    ...etcd.keyValueWire.empty(),
    key: bytesFromText(`/accounts/${String(at).padStart(6, "0")}`),
    value: bytesFromText(cents(at) === undefined ? "{}" : `{"balance": ${cents(at)}e-2}`),
  }));
  return writeSnapshot(home, {
    seed: sha256(bytesFromText(`the salts of ${name}`)),
    async fill(append) {
      const pages = [{ records, revision: 42n, total: count }];
      const request = { ...terms, missing: "zero", revision: undefined } as const;
      const tally = await copySlots(pages, { ...request, append, report: () => undefined });
      return { ...terms, ...tally, owner: person.address };
    },
  });
}

/** Leaves a recorded proof where an interrupted run would have left it. */
export function saveProof(folder: string, { claim, name }: { claim: Claim; name: string }): string {
  const file = decodeProofFile(readFileSync(recordedUrl(name)));
  const path = savedPath(folder, claim);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, file.kind === "total" ? file.proof : file.subtrees[0].proof);
  return path;
}
