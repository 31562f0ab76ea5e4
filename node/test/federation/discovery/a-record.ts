import assert from "node:assert/strict";
import { bytesFromText } from "@pyralog/chain/base";
import { createNativeCrypto, sha256 } from "@pyralog/chain/crypto";
import { discoveryLimits } from "#federation/discovery";
import {
  signRecord,
  verifyRecord,
  type ClusterRecord,
  type Profile,
} from "../../../src/federation/discovery/machine/record.ts";

export const crypto = createNativeCrypto();
export const nowMs = 1_800_000_000_000;

export function secretOf(name: string): Uint8Array {
  return sha256(bytesFromText(name));
}

interface Wanted extends Partial<Profile> {
  readonly node?: string;
  readonly cluster?: string;
  readonly sequence?: number;
  readonly expiresMs?: number;
}

export function signed(wanted: Wanted = {}): Uint8Array {
  const { node = "n", cluster = node, sequence = 1, expiresMs, ...profile } = wanted;
  return signRecord(crypto, {
    profile: {
      name: cluster,
      region: "",
      address: "10.0.0.1:26659",
      chainId: "",
      chainAddress: "",
      ...profile,
    },
    nodeSecret: secretOf(node),
    clusterSecret: secretOf(`cluster ${cluster}`),
    sequence,
    expiresMs: expiresMs ?? nowMs + discoveryLimits.recordLifeMs,
  });
}

export function aRecord(wanted: Wanted = {}): ClusterRecord {
  const record = verifyRecord(crypto, signed(wanted));
  assert.equal(record.kind, "ok");
  return record.value;
}
