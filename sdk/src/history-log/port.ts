import { etcd, type Message } from "@pyralog/chain/codec";
import { ClientError } from "#client";

export interface HistoryMethod<Request, Response> {
  /** As in gRPC, without the first slash. */
  readonly path: string;
  readonly request: Message<Request>;
  readonly response: Message<Response>;
  /** Whether it may be sent again after its answer was lost. */
  readonly isRepeatable: boolean;
}

export interface HistoryPort {
  /** @throws ChainError, with gRPC's number in `facts.status` after a refusal */
  call<Request, Response>(
    method: HistoryMethod<Request, Response>,
    request: Request,
  ): Promise<Response>;
}

function method<Request>(
  name: string,
  request: Message<Request>,
): HistoryMethod<Request, etcd.HistoryResponse> {
  const path = `pyralog.cluster.v1.History/${name}`;
  return { path, request, response: etcd.historyResponseWire, isRepeatable: name !== "Erase" };
}

export const historyMethods = {
  enable: method("Enable", etcd.historyEnableRequestWire),
  list: method("List", etcd.historyListRequestWire),
  head: method("Head", etcd.historyKeyRequestWire),
  entries: method("Entries", etcd.historyEntriesRequestWire),
  changes: method("Changes", etcd.historyChangesRequestWire),
  inclusion: method("Inclusion", etcd.historyInclusionRequestWire),
  consistency: method("Consistency", etcd.historyConsistencyRequestWire),
  erase: method("Erase", etcd.historyKeyRequestWire),
  range: {
    path: "etcdserverpb.KV/Range",
    request: etcd.rangeRequestWire,
    response: etcd.rangeResponseWire,
    isRepeatable: true,
  },
  compact: {
    path: "etcdserverpb.KV/Compact",
    request: etcd.compactionRequestWire,
    response: etcd.compactionResponseWire,
    isRepeatable: true,
  },
};

/** The log of a prefix, or of any key under it, with its current head. */
export async function fetchLog(port: HistoryPort, key: Uint8Array): Promise<etcd.HistoryLog> {
  return logIn(await port.call(historyMethods.head, { key }));
}

export function logIn({ logs: [log] }: etcd.HistoryResponse): etcd.HistoryLog {
  if (log === undefined) throw malformed("the log");
  return log;
}

export function malformed(missing: string): ClientError {
  return new ClientError({ code: "ANSWER_MALFORMED", message: `the cluster left out ${missing}` });
}
