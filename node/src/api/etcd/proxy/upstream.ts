/** Passes calls to the external etcd as their caller, whom etcd alone authenticates. */
import { emptyBytes } from "@pyralog/chain/base";
import { etcd, type Message } from "@pyralog/chain/codec";
import { answersIn, GrpcError, statusCode, type GrpcMethod } from "@pyralog/grpc";
import type { Caller, Frames, GrpcCall, Method } from "#api/grpc";
import {
  chunksOf,
  deleteOf,
  dryRunOf,
  operationOf,
  rangeMethod,
  rangeOf,
  singleKey,
  txnMethod,
  type EtcdMember,
  type Write,
} from "#cluster/external-etcd";
import { endless, writtenRanges, type KeyRange } from "#cluster/mvcc";
import { comparesOf, operationsOf, rangeOfPrefix } from "#cluster/replicas";

const forwardedHeaders = ["token", "authorization", "hasleader", "client-api-version"];

/** Messages are passed on as they are, with fields that this node does not know. */
const opaque: Message<Uint8Array> = {
  name: "opaque",
  fields: {},
  empty: () => emptyBytes,
  encode: (bytes) => bytes,
  decode: (bytes) => bytes,
  write: () => unreachable(),
  read: () => unreachable(),
};

function unreachable(): never {
  throw new TypeError("an opaque message is never a field of another");
}

const roleList = {
  path: "/etcdserverpb.Auth/RoleList",
  request: etcd.authRoleListRequestWire,
  response: etcd.authRoleListResponseWire,
};

export class Upstream {
  readonly #member: EtcdMember;

  constructor(member: EtcdMember) {
    this.#member = member;
  }

  /** Forwards the method to etcd. */
  relayed(path: string, method: Method): Method {
    const raw = { path, request: opaque };
    if (method.kind === "unary") {
      const answer = (request: Uint8Array, caller: Caller): Promise<Frames> =>
        Promise.resolve(this.#relay(raw, { requests: [request], caller }));
      return { kind: "unary", wires: method.wires, answer };
    }
    const serve = (call: GrpcCall): Promise<void> =>
      call.relay(this.#relay(raw, { requests: requestsOf(call), caller: call }));
    return { kind: "stream", wires: method.wires, serve };
  }

  /** etcd lists its roles only for a user with the role `root`, or if authentication is off. */
  async assertAdministrator(caller: Caller): Promise<void> {
    await this.#call(roleList, { request: {}, caller });
  }

  async assertKnown(caller: Caller): Promise<void> {
    await this.assertReads(singleKey(this.#member.layout.head), caller).catch(unlessDenied);
  }

  async assertReads(range: KeyRange, caller: Caller): Promise<void> {
    const request = rangeOf(range, { serializable: true, keysOnly: true, limit: 1n });
    await this.#call(rangeMethod, { request, caller });
  }

  /**
   * The node makes this write as its own user. The caller must be able to read what it reads, and
   * to write its keys, either under the `writers/` prefix or directly.
   */
  async assertWrites(write: Write, caller: Caller): Promise<void> {
    const { head, writers } = this.#member.layout;
    // Without a token any read succeeds only if authentication is off, and needs no Raft round.
    if (!hasToken(caller)) return this.assertReads(singleKey(head), caller);
    const written = [...writtenRanges(write)];
    const mapped = written.map((range) => {
      if (!this.#member.isShared(range)) return range;
      const to = range.to === endless ? rangeOfPrefix(writers).to : writers + range.to;
      return { from: writers + range.from, to };
    });
    const check = async (ranges: readonly KeyRange[]): Promise<void> => {
      const operations = [...readsOf(write), ...ranges.map((range) => deleteOf(range))];
      for (const chunk of chunksOf(operations, this.#member.layout.operationsMax)) {
        await this.#call(txnMethod, { request: dryRunOf(chunk), caller });
      }
    };
    return check(mapped).catch((error: unknown) => {
      unlessDenied(error);
      return check(written);
    });
  }

  async #call<Request, Response>(
    method: GrpcMethod<Request, Response>,
    { request, caller }: { readonly request: Request; readonly caller: Caller },
  ): Promise<Response> {
    let answer: Response | undefined;
    const frames = this.#relay(method, { requests: [request], caller });
    for await (const one of answersIn(frames, method)) answer ??= one;
    if (answer !== undefined) return answer;
    throw new GrpcError({ code: "MESSAGE_INVALID", message: "etcd's answer is empty" });
  }

  #relay<Request>(
    method: Pick<GrpcMethod<Request, never>, "path" | "request">,
    call: { readonly requests: AsyncIterable<Request> | Request[]; readonly caller: Caller },
  ): AsyncGenerator<Uint8Array> {
    const { requests, caller } = call;
    const metadata: Record<string, string> = {};
    for (const name of forwardedHeaders) {
      const value = caller.header(name);
      if (value !== undefined) metadata[name] = value;
    }
    return this.#member.client.relayBytes(method, { requests, metadata, signal: caller.signal });
  }
}

function hasToken(caller: Caller): boolean {
  return (caller.header("token") ?? caller.header("authorization")) !== undefined;
}

function unlessDenied(error: unknown): void {
  if (!(error instanceof GrpcError) || error.status !== statusCode.permissionDenied) throw error;
}

async function* requestsOf(call: GrpcCall): AsyncGenerator<Uint8Array> {
  for (let request; (request = await call.receive()) !== undefined;) yield request;
}

/** A read of each range whose contents the write's conditions or its response reveal. */
function readsOf({ put, deleteRange, txn }: Write): readonly etcd.RequestOp[] {
  const own = operationOf({ requestPut: put, requestDeleteRange: deleteRange });
  const revealed = [own, ...operationsOf(txn)].flatMap((operation) => {
    const { requestRange, requestPut, requestDeleteRange } = operation;
    if (requestPut?.prevKv === true) return [{ key: requestPut.key, rangeEnd: emptyBytes }];
    return (requestDeleteRange?.prevKv === true ? requestDeleteRange : requestRange) ?? [];
  });
  return [...comparesOf(txn), ...revealed].map(({ key, rangeEnd }) =>
    operationOf({ requestRange: { ...etcd.rangeRequestWire.empty(), key, rangeEnd } }),
  );
}
