/**
 * Users and tokens in a unified cluster. The root applies changes of users, and copies them. Any
 * shard issues tokens, and another one takes a token into its own log once the issuer has vouched
 * for it. From then on a copied change ends it there too.
 */
import { emptyBytes } from "@pyralog/chain/base";
import { etcd, message, optional, repeated, string, strings } from "@pyralog/chain/codec";
import { issuedSecondOf, tokenLimits } from "#cluster/auth";
import { storedRules, type Outcome } from "#cluster/mvcc";
import { sharedLeaseLimits } from "#cluster/shards";
import { attempted } from "./commit/ask.ts";
import type { ShardLinks } from "./shard-links.ts";
import { tagOf } from "./shard-tag.ts";

type Request = Partial<etcd.InternalRaftRequest>;

const callWire = message("pyralog.shards.UsersCall", {
  /** To the root. */
  change: optional(1, etcd.internalRaftRequestWire),
  /** To their issuer, which renews them. */
  tokens: strings(2),
});

const vouchedWire = message("pyralog.shards.Vouched", {
  tokens: repeated(
    1,
    message("pyralog.shards.VouchedToken", { token: string(1), name: string(2), stamp: string(3) }),
  ),
});

/** The second of issue, 32 random characters, and the issuer's tag. */
const tagged = /^\d{10}\.[\w-]{32}(?<tag>[\da-f]{6})$/;

export class ShardUsers {
  readonly #links: ShardLinks;
  readonly #copyToAll: () => Promise<unknown>;
  readonly #learning = new Map<string, Promise<unknown>>();

  constructor(links: ShardLinks, copyToAll: () => Promise<unknown>) {
    this.#links = links;
    this.#copyToAll = copyToAll;
    links.handle("users", async (body) => {
      const { change, tokens } = callWire.decode(body, storedRules);
      if (change === undefined) return this.#vouch(tokens);
      await links.parts.member.readBarrier();
      const { revision: authRevision } = links.parts.member.machine.auth;
      await this.#changeHere({
        ...change,
        header: change.header && { ...change.header, authRevision },
      });
      return emptyBytes;
    });
  }

  /** What this shard appends to the tokens that it issues. */
  get tag(): string {
    const { self, isUnified } = this.#links.shards;
    return self === undefined || !isUnified ? "" : tagOf(self);
  }

  /** Resolves when the change holds on every shard that answers. @throws ClusterError */
  async change(request: Request): Promise<Outcome> {
    const { parts, shards } = this.#links;
    const [root] = shards.state.map.shards;
    if (root === undefined || shards.isRoot) await this.#changeHere(request);
    else {
      const change = { ...etcd.internalRaftRequestWire.empty(), ...request };
      const body = callWire.encode({ change, tokens: [] });
      await this.#links.routed((endMs) => this.#links.call(root, { topic: "users", body, endMs }));
      await parts.member.readBarrier();
    }
    return { kind: "auth", response: { header: undefined }, revision: parts.clock.floor };
  }

  /** Makes another shard's token valid here, if its issuer answers and knows it. */
  learn(token: string): Promise<unknown> {
    const issuers = this.#issuersOf(token);
    if (issuers.length === 0) return Promise.resolve();
    const learning =
      this.#learning.get(token) ??
      Promise.all(issuers.map((issuer) => attempted(this.#adopt(issuer, token)))).finally(() =>
        this.#learning.delete(token),
      );
    this.#learning.set(token, learning);
    return learning;
  }

  /** Tells their issuers that tokens are in use, so that a third shard can still learn them. */
  report(used: readonly string[]): void {
    const uses = used.flatMap((token) =>
      this.#issuersOf(token).map((issuer) => ({ issuer, token })),
    );
    for (const [issuer, own] of Map.groupBy(uses, (use) => use.issuer)) {
      this.#links.parts.spawn(
        this.#ask(
          issuer,
          own.map(({ token }) => token),
        ),
      );
    }
  }

  async #changeHere(request: Request): Promise<void> {
    const answer = await this.#links.parts.member.propose(request);
    if (answer.kind === "refused") throw answer.error;
    await this.#copyToAll();
  }

  /** Other shards only. A token without a tag is from before the root had shards. */
  #issuersOf(token: string): readonly etcd.Shard[] {
    const { isUnified, state } = this.#links.shards;
    if (!isUnified || issuedSecondOf(token) === undefined) return [];
    const tag = tagged.exec(token)?.groups?.["tag"];
    return state.map.shards.filter(
      (shard, at) =>
        shard.id !== state.self && (tag === undefined ? at === 0 : tagOf(shard) === tag),
    );
  }

  #ask(issuer: etcd.Shard, tokens: readonly string[]): Promise<Uint8Array> {
    const body = callWire.encode({ change: undefined, tokens });
    const endMs = this.#links.parts.monotonicMs + sharedLeaseLimits.askMsMax;
    return this.#links.call(issuer, { topic: "users", body, endMs, isRepeatable: true });
  }

  async #adopt(issuer: etcd.Shard, token: string): Promise<void> {
    const [vouched] = vouchedWire.decode(await this.#ask(issuer, [token])).tokens;
    if (vouched === undefined) return;
    const authenticate = { name: vouched.name, password: vouched.stamp, simpleToken: token };
    await this.#links.parts.member.propose({ authenticate, authTokensUsed: this.#usesOf([token]) });
  }

  async #vouch(asked: readonly string[]): Promise<Uint8Array> {
    const { member } = this.#links.parts;
    await member.readBarrier();
    const { auth } = member.machine;
    const nowSecond = this.#nowSecond;
    const valid = asked.flatMap((token) => {
      const known = auth.token(token);
      const isValid =
        known !== undefined && known.usedSecond + tokenLimits.ageSecondsMax >= nowSecond;
      return isValid
        ? [{ ...known, token, name: known.user, stamp: auth.stampOf(known.user) }]
        : [];
    });
    const stale = valid
      .filter(({ usedSecond }) => usedSecond < nowSecond)
      .map(({ token }) => token);
    if (stale.length > 0) await member.propose({ authTokensUsed: this.#usesOf(stale) });
    return vouchedWire.encode({ tokens: valid });
  }

  #usesOf(tokens: readonly string[]): etcd.TokensUsed {
    const second = this.#nowSecond + tokenLimits.renewalSeconds;
    return { uses: tokens.map((token) => ({ token, second })) };
  }

  get #nowSecond(): number {
    return Math.floor(this.#links.parts.wallMs / 1000);
  }
}
