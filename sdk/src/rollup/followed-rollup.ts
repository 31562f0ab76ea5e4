/** A rollup's state, read from chain data without asking a sequencer. */
import {
  bytesFromText,
  ChainError,
  equalBytes,
  fromBigEndian,
  hexFromBytes,
} from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import { domainOf, systemOf, type ProofSystem } from "@pyralog/circuits/accounts";
import {
  queryRollup,
  RollupReader,
  type Checkpoint,
  type FinalBatch,
  type QueryChain,
  type RollupView,
} from "@pyralog/circuits/rollup-reader";
import type { Account, Params } from "@pyralog/circuits/rollup-wires";
import { loadStark } from "@pyralog/circuits/stark";
import { ClientError, queryApp } from "#client";
import { CommandError, usage, type CallContext } from "#context";
import { loadTree, saveTree } from "./tree-file.ts";

interface Opening {
  /** Defaults to `--rollup`, or else the newest. */
  readonly id?: bigint;
  /** Replays every batch, whatever is cached. */
  readonly isFromStart?: boolean;
  readonly seen?: (batch: FinalBatch) => void;
}

interface Parts {
  readonly context: CallContext;
  readonly domain: bigint;
  readonly reader: RollupReader;
  readonly path: string;
}

const batchesPerLine = 5000n;
const second = 1_000_000_000n;

export class FollowedRollup {
  readonly id: bigint;
  /** The domain separator of this rollup's signatures. */
  readonly domain: bigint;
  readonly #parts: Parts;
  #view: RollupView;

  /** @throws CommandError `ROLLUP_UNKNOWN` */
  static async open(context: CallContext, opening: Opening = {}): Promise<FollowedRollup> {
    const { chainId } = await context.chain();
    const rollupId = opening.id ?? (await chosenId(context));
    const name = hexFromBytes(sha256(bytesFromText(chainId)).subarray(0, 8));
    const path = `${context.cacheDirectory}/rollup/${name}-${rollupId}.tree`;
    const { rollup } = await queryRollup(queryOf(context), {
      name: "Rollup",
      request: { rollupId },
    });
    const system = rollup && systemOf(rollup);
    if (system === "stark") await loadStark();
    const start =
      opening.isFromStart === true || system === undefined
        ? undefined
        : await cached(context, { path, rollupId, system });
    const reader = new RollupReader(queryOf(context), { rollupId, ...(start && { start }) });
    const view = await reader.read((batch) => {
      const count = batch.number + 1n;
      if (count % batchesPerLine === 0n) context.output.say(`Read ${count} batches …`);
      opening.seen?.(batch);
    });
    const domain = domainOf({ chainId, rollupId });
    const followed = new FollowedRollup({ context, domain, reader, path }, view);
    if (view.rollup.batches > (start?.batches ?? 0n)) await followed.#save();
    return followed;
  }

  private constructor(parts: Parts, view: RollupView) {
    this.id = view.rollup.id;
    this.domain = parts.domain;
    this.#parts = parts;
    this.#view = view;
  }

  /** As of the last `refresh`. */
  get view(): RollupView {
    return this.#view;
  }

  /** `seen` gets the batches since the last call. */
  async refresh(seen?: (batch: FinalBatch) => void): Promise<RollupView> {
    this.#view = await this.#parts.reader.read(seen);
    return this.#view;
  }

  /** Hashes the whole tree at the first call. */
  isRootRight(): boolean {
    return this.#view.tree.root === fromBigEndian(this.#view.rollup.root);
  }

  /** Replays every batch and checks the root. @throws ChainError `ROLLUP_DATA_INVALID` */
  static async rebuild(context: CallContext, id?: bigint): Promise<FollowedRollup> {
    const rebuilt = await this.open(context, {
      ...(id !== undefined && { id }),
      isFromStart: true,
    });
    context.output.say(`Hashing the tree of ${rebuilt.view.tree.count} accounts …`);
    if (rebuilt.isRootRight()) return rebuilt;
    throw new ChainError({
      code: "ROLLUP_DATA_INVALID",
      message: `the batches of ${context.rpc.url} do not give the rollup's root; try another node`,
    });
  }

  async params(): Promise<Params> {
    const query = queryOf(this.#parts.context);
    return (await queryRollup(query, { name: "Params", request: {} })).params;
  }

  /** What the chain itself records of an owner. Undefined until a batch opens the account. */
  async registered(address: Uint8Array): Promise<Account | undefined> {
    const { context } = this.#parts;
    const owner = context.spelled(address, (await context.chain()).prefix).address;
    const request = { rollupId: this.id, owner };
    return (await queryRollup(queryOf(context), { name: "Account", request })).account;
  }

  /** Seconds until a queued forced exit can be claimed. Undefined before the upgrade `recovery`. */
  async secondsUntilDue(index: bigint): Promise<bigint | undefined> {
    const request = { rollupId: this.id, from: index, limit: 1 };
    const { entries } = await queryRollup(queryOf(this.#parts.context), { name: "Queue", request });
    const [entry] = entries;
    if (entry?.index !== index || entry.dueAt === 0n) return undefined;
    const left = entry.dueAt - this.#view.rollup.clock;
    return left > 0n ? (left + second - 1n) / second : 0n;
  }

  /** @throws CommandError `ROLLUP_FROZEN` */
  assertOpen(): void {
    if (!this.#view.rollup.frozen) return;
    const message = `rollup ${this.id} is frozen; take your coins out with \`pyralog rollup exit\``;
    throw new CommandError({ code: "ROLLUP_FROZEN", message });
  }

  async #save(): Promise<void> {
    const { context, path } = this.#parts;
    const { rollup, tree } = this.#view;
    try {
      await saveTree(path, { root: rollup.root, batches: rollup.batches, tree });
    } catch (error) {
      // A full or read-only disk must not prevent an exit.
      context.output.say(`warning: the rollup's accounts are not cached: ${String(error)}`);
    }
  }
}

export function queryOf({ rpc }: CallContext): QueryChain {
  return (query) => queryApp(rpc, query);
}

export async function chosenId(context: CallContext): Promise<bigint> {
  const { rollup: text } = context.options;
  if (text !== undefined && !/^[1-9]\d{0,17}$/.test(text)) {
    throw usage(`--rollup ${text} is not a rollup's number, such as 1`);
  }
  const request = { rollupId: BigInt(text ?? 0) };
  const found = await queryRollup(queryOf(context), { name: "Rollup", request }).catch(
    (error: unknown) => {
      // Before the upgrade that adds the module, the chain does not know the query.
      const isUnknown = error instanceof ClientError && /unknown query/i.test(error.message);
      if (isUnknown) return { rollup: undefined };
      throw error;
    },
  );
  if (found.rollup !== undefined) return found.rollup.id;
  const message =
    text === undefined
      ? "this chain has no rollup yet; a governance proposal opens one"
      : `this chain has no rollup ${text}; \`pyralog rollup status\` shows the newest`;
  throw new CommandError({ code: "ROLLUP_UNKNOWN", message });
}

/** Local networks reuse chain ids, so the file may be of another chain. */
async function cached(
  context: CallContext,
  of: { readonly path: string; readonly rollupId: bigint; readonly system: ProofSystem },
): Promise<Checkpoint | undefined> {
  const { path, rollupId, system } = of;
  const saved = await loadTree(path, system);
  if (saved === undefined) return undefined;
  const request = { rollupId, from: saved.batches - 1n, limit: 1 };
  const [last] = (await queryRollup(queryOf(context), { name: "Batches", request })).batches;
  return last !== undefined && equalBytes(last.root, saved.root) ? saved : undefined;
}
