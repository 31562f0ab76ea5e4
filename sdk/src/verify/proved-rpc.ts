/** An RPC that answers from proved state at one verified height, and rejects all other calls. */
import { base64FromBytes, bytesFromHex, defined, finish, hexFromBytes } from "@pyralog/chain/base";
import {
  Addresses,
  GasMeter,
  Overlay,
  QueryError,
  refusals,
  Store,
  TxError,
  upgradeStatusPath,
  type ChainIdentity,
} from "@pyralog/chain/execution";
import type { LightBlock } from "@pyralog/chain/light";
import { identityKeeper, upgradeKeeper } from "@pyralog/chain/modules";
import { createHeight, JsonNode, timeToRfc3339, type JsonObject } from "@pyralog/chain/types";
import type { Rpc } from "#client";
import { listingOf } from "./listings.ts";
import { moduleOf, queryMethodOf } from "./local-queries.ts";
import { ProvedState } from "./proved-state.ts";
import { notProvable, VerifyError } from "./verify-error.ts";

/** The module versions of a first-release chain, which does not record them. */
const firstModules = new Map(["auth", "bank", "staking"].map((name) => [name, 1]));

/** Queries that users ask for, and that depend on a list being complete. */
const names: ReadonlyMap<string, string> = new Map([
  ["/cosmos.gov.v1.Query/TallyResult", "the tally of a proposal that is still being voted on"],
]);

export class ProvedRpc implements Rpc {
  readonly url: string;
  readonly state: ProvedState;
  readonly #head: LightBlock;

  constructor(rpc: Rpc, head: LightBlock) {
    const { header, validators } = head;
    this.url = rpc.url;
    this.#head = head;
    this.state = new ProvedState(rpc, {
      header,
      listingOf: (prefix, state) => listingOf(prefix, { state, validators }),
    });
  }

  /** @throws VerifyError */
  async call(method: string, params: Readonly<Record<string, unknown>> = {}): Promise<unknown> {
    if (method === "status") return this.#status();
    if (method !== "abci_query") throw notProvable(`the node's \`${method}\``);
    const request = new JsonNode(params);
    const path = request.get("path").text();
    if (!request.get("height").absent) throw notProvable(`${path} at an earlier height`);
    try {
      const value = await this.#query(path, bytesFromHex(request.get("data").text()));
      return { response: { code: 0, value: base64FromBytes(value) } };
    } catch (error) {
      const refusal = error instanceof QueryError ? error.toTxError() : error;
      if (!(refusal instanceof TxError)) throw error;
      const { number: code, message: log, codespace } = refusal;
      return { response: { code, log, codespace } };
    }
  }

  /** Reports only proved facts about the chain, and nothing about the node. */
  async #status(): Promise<JsonObject> {
    const { chainId, time, appHash } = this.#head.header;
    const { dev } = await this.#identity();
    return {
      node_info: { network: chainId, moniker: "", version: "", id: "", other: { dev: `${dev}` } },
      sync_info: {
        latest_block_height: this.state.height.toString(),
        latest_block_time: timeToRfc3339(time),
        latest_app_hash: hexFromBytes(appHash).toUpperCase(),
      },
      validator_info: { address: "", voting_power: "0" },
    };
  }

  #identity(): Promise<ChainIdentity> {
    if (this.state.height === 0n) {
      const message = "the chain has only its first block, which proves no state yet; try again";
      throw new VerifyError({ code: "PROOF_FAILED", message });
    }
    return this.state.run("the chain's identity", (state) =>
      defined(identityKeeper.read(state), "a chain has an identity"),
    );
  }

  async #query(path: string, data: Uint8Array): Promise<Uint8Array> {
    const what = names.get(path) ?? path;
    const name = moduleOf(path);
    // A release's upgrade list is not in the state. The wallet then warns that it cannot check.
    if (path === upgradeStatusPath) throw new TxError(refusals.UNKNOWN_REQUEST, "not provable");
    if (name === undefined) throw notProvable(what);
    const chain = await this.#identity();
    const versions = await this.state.run(what, (state) => upgradeKeeper.versions(state));
    const version = (versions ?? firstModules).get(name);
    const method = version === undefined ? undefined : await queryMethodOf(path, { name, version });
    if (method === undefined) throw new TxError(refusals.UNKNOWN_REQUEST, "unknown query path");
    const addresses = new Addresses(chain.bech32Prefix);
    const { time } = this.#head.header;
    const block = { chain, addresses, height: createHeight(this.state.height), time };
    return this.state.run(what, (state) => {
      const store = new Store(new Overlay(state), GasMeter.unlimited());
      return finish(method.answer({ store, block }, data));
    });
  }
}
