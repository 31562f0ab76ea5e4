import assert from "node:assert/strict";
import { bytesFromLatin1, bytesFromText, latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { sha256 } from "@pyralog/chain/crypto";
import { auditHistory, changesOf } from "@pyralog/sdk/history-log";
import { answerHistory } from "#cluster/drivers";
import { readHistory } from "#cluster/history";
import { raiseLevelRequest } from "#cluster/machine";
import { Cluster } from "../mvcc/a-cluster.ts";

export const prefix = bytesFromText("/p/");
const more = etcd.historyCommandWire.empty();
export const enabling = (text = "/p/") => ({
  history: { ...more, enable: { prefix: bytesFromText(text) } },
});
export const erasing = (key) => ({ history: { ...more, erase: { key: bytesFromLatin1(key) } } });

/** Stamps each request as a member does. */
export class Logged extends Cluster {
  #count = 0;

  constructor(options = {}) {
    super(options);
    this.tell(raiseLevelRequest(2));
  }

  override tell(request) {
    const count = ++this.#count;
    const entropy = sha256(bytesFromText(String(count))).slice(16);
    return super.tell({ id: BigInt(count), proposedAtMs: 1000 + count, entropy, ...request });
  }

  /** What the leader does. */
  work(batches = Infinity) {
    for (let left = batches; left > 0 && this.machine.history.hasWork({ mayGrow: true }); left--) {
      this.tell({ history: more });
    }
  }

  get head() {
    return readHistory(this.machine.history, { head: { key: prefix } }).value.logs[0];
  }

  /** `before` runs ahead of each call. */
  port(before = (_path: string) => {}) {
    return portOf(
      (call) => {
        before("history");
        return Promise.resolve(valueOf(readHistory(this.machine.history, call)));
      },
      (request) => {
        before("range");
        const header = { revision: BigInt(this.machine.revision) };
        return Promise.resolve({ ...valueOf(this.machine.range(request)), header });
      },
    );
  }
}

function valueOf(result) {
  if (result.kind === "refused") throw result.error;
  return result.value;
}

function portOf(history, range) {
  return {
    async call({ path }, request) {
      const name = path.split("/").at(-1).toLowerCase();
      if (name === "range") return range(request);
      return { ...etcd.historyResponseWire.empty(), ...(await history({ [name]: request })) };
    },
  };
}

export const portOfMember = (member) =>
  portOf(
    (call) => answerHistory(member, call),
    async (request) => {
      await member.readBarrier();
      const header = { revision: BigInt(member.machine.revision) };
      return { ...valueOf(member.machine.range(request)), header };
    },
  );

export async function findingsOf(port, options = {}) {
  const { findings } = await auditHistory(port, { prefix, ...options });
  return findings.map(({ kind, key }) => `${kind} ${key ? latin1FromBytes(key) : ""}`.trim());
}

export async function assertAudited(port, options = {}) {
  assert.deepEqual(await findingsOf(port, options), []);
}

/** As `put 1 by client ann`, oldest first. */
export async function storyOf(port, key) {
  const records = await Array.fromAsync(changesOf(port, { key: bytesFromLatin1(key) }));
  return records.toReversed().map(({ entry, salt, value }) => {
    const shown = salt.length === 0 ? "(erased)" : latin1FromBytes(value);
    return [entry.kind, shown, "by", entry.origin, entry.source, entry.user]
      .filter(Boolean)
      .join(" ");
  });
}
