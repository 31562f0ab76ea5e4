/**
 * pyralog.cluster.v1.History. Reading a key's entries, or a head or a proof by that key, needs read
 * permission for it. Enabling and erasing need the root role.
 */
import { emptyBytes, latin1FromBytes } from "@pyralog/chain/base";
import { etcd, type Message } from "@pyralog/chain/codec";
import { unary, type Caller, type Methods } from "#api/grpc";
import { answerHistory } from "#cluster/drivers";
import type { HistoryCall } from "#cluster/history";
import { ClusterError, keyRange, keysOfRange } from "#cluster/mvcc";
import { rangeOfPrefix } from "#cluster/replicas";
import { refuse, type ClusterHandler } from "../cluster-handler.ts";
import { inTime } from "../request-timeout.ts";

export const historyService = "/pyralog.cluster.v1.History/";

type Keys = Pick<etcd.RangeRequest, "key" | "rangeEnd">;

export function historyMethods(handler: ClusterHandler): Methods {
  const method = <Request>(
    request: Message<Request>,
    serve: (request: Request, asking: Asking) => Promise<etcd.HistoryResponse>,
  ): Methods[string] =>
    unary({ request, response: etcd.historyResponseWire }, async (asked, caller) => {
      await handler.catchUp(caller);
      handler.assertKnown(caller);
      const response = await serve(asked, new Asking(handler, caller));
      return { ...response, header: handler.header() };
    });
  return {
    [`${historyService}Enable`]: method(etcd.historyEnableRequestWire, (enable, asking) =>
      asking.change({ enable }),
    ),
    [`${historyService}Erase`]: method(etcd.historyKeyRequestWire, (erase, asking) =>
      asking.change({ erase }),
    ),
    [`${historyService}List`]: method(etcd.historyListRequestWire, (_, asking) => asking.list()),
    [`${historyService}Head`]: method(etcd.historyKeyRequestWire, (head, asking) =>
      asking.read({ head }, head),
    ),
    [`${historyService}Entries`]: method(etcd.historyEntriesRequestWire, (entries, asking) =>
      asking.entries(entries),
    ),
    [`${historyService}Changes`]: method(etcd.historyChangesRequestWire, (changes, asking) =>
      asking.changes(changes),
    ),
    [`${historyService}Inclusion`]: method(etcd.historyInclusionRequestWire, (inclusion, asking) =>
      asking.read({ inclusion }, inclusion),
    ),
    [`${historyService}Consistency`]: method(
      etcd.historyConsistencyRequestWire,
      (consistency, asking) => asking.read({ consistency }, consistency),
    ),
  };
}

class Asking {
  readonly #handler: ClusterHandler;
  readonly #caller: Caller;

  constructor(handler: ClusterHandler, caller: Caller) {
    this.#handler = handler;
    this.#caller = caller;
  }

  change(call: HistoryCall): Promise<etcd.HistoryResponse> {
    this.#handler.assertAdministrator(this.#caller);
    return this.#call({ ...call, user: this.#handler.identityOf(this.#caller).username });
  }

  read(call: HistoryCall, keys: Partial<Keys>): Promise<etcd.HistoryResponse> {
    refuse(this.#refusalOf({ key: emptyBytes, rangeEnd: emptyBytes, ...keys }));
    return this.#call(call);
  }

  async list(): Promise<etcd.HistoryResponse> {
    const response = await this.#call({});
    const logs = response.logs.filter((log) => this.#refusalOf(keysOf(log)) === undefined);
    const hidden = response.logs.filter((log) => !logs.includes(log)).map(({ id }) => id);
    const ids = new Set(hidden.map((id) => latin1FromBytes(id)));
    const anchoring = response.anchoring.filter(({ id }) => !ids.has(latin1FromBytes(id)));
    return { ...response, logs, anchoring, hidden: [...response.hidden, ...hidden] };
  }

  async entries(entries: etcd.HistoryEntriesRequest): Promise<etcd.HistoryResponse> {
    const response = await this.read({ entries }, entries);
    for (const log of response.logs) refuse(this.#refusalOf(keysOf(log)));
    return response;
  }

  async changes(changes: etcd.HistoryChangesRequest): Promise<etcd.HistoryResponse> {
    const response = await this.read({ changes }, changes);
    const { to } = keyRange(changes.key, changes.rangeEnd);
    if (response.logs.every(({ prefix }) => to <= rangeOfPrefix(latin1FromBytes(prefix)).to)) {
      return response;
    }
    throw new ClusterError("HISTORY_INVALID", "the range goes beyond the logged prefix");
  }

  #refusalOf(keys: Keys): ClusterError | undefined {
    const { access } = this.#handler.backend.machine.auth;
    return access.read(this.#handler.identityOf(this.#caller), keys);
  }

  #call(call: HistoryCall): Promise<etcd.HistoryResponse> {
    const { replicator, backend } = this.#handler;
    return inTime(replicator?.sharding.history.call(call) ?? answerHistory(backend, call));
  }
}

function keysOf({ prefix }: etcd.HistoryLog): Keys {
  return keysOfRange(rangeOfPrefix(latin1FromBytes(prefix)));
}
