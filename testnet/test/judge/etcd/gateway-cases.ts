/** Requests to the HTTP side of the client port, in order: later ones build on earlier ones. */

export interface HttpStep {
  readonly path: string;
  /** Without one it is a GET. */
  readonly body?: object | string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Of a stream that does not end: how many lines are read. */
  readonly lines?: number;
  /** Only the status and the gRPC code are compared: the text is that of Go's JSON parser. */
  readonly isMalformed?: boolean;
  /** Sends the token of the last authentication. */
  readonly isSignedIn?: boolean;
}

const base64 = (text: string): string => Buffer.from(text).toString("base64");
const [a, b, z] = [base64("a"), base64("b"), base64("z")];
const all = { key: a, range_end: z };
const lease = "9223372036854775807";

const post = (path: string, body: object | string = {}): HttpStep => ({
  path: `/v3/${path}`,
  body,
});
const malformed = (path: string, body: string): HttpStep => ({
  ...post(path, body),
  isMalformed: true,
});
const signedIn = (step: HttpStep): HttpStep => ({ ...step, isSignedIn: true });
const get = (path: string): HttpStep => ({ path });
const leader = { name: b, key: base64("b/7"), rev: "2", lease: "7" };

export const gatewayCases: Readonly<Record<string, readonly HttpStep[]>> = {
  "an election and a lock": [
    post("lease/grant", { ID: 7, TTL: 600 }),
    post("election/leader", { name: b }),
    post("election/campaign", { name: b, lease: 7, value: a }),
    post("election/proclaim", { leader, value: z }),
    post("election/proclaim", { value: z }),
    post("election/leader", { name: b }),
    { ...post("election/observe", { name: b }), lines: 1 },
    post("election/resign", { leader }),
    post("lock/lock", { name: a, lease: "7" }),
    post("lock/unlock", { key: base64("a/7") }),
    post("kv/lease/revoke", { ID: 7 }),
  ],
  "version and probes": [
    ...["/version", "/health", "/health?serializable=true", "/nothing"].map(get),
    ...["/livez", "/livez?verbose", "/readyz", "/readyz/non_learner?verbose"].map(get),
    ...["/readyz/data_corruption", "/readyz/nothing"].map(get),
    ...["/version", "/health", "/readyz"].map((path) => ({ path, body: "" })),
  ],
  keys: [
    post("kv/put", { key: a, value: b }),
    post("kv/put", { key: a, value: z, prevKv: true, retry: null, unknown: { x: [1] } }),
    post("kv/put", { key: b }),
    post("kv/put", { key: "-_8", value: "+/8=" }),
    { path: "/v3beta/kv/range", body: all },
    post("kv/range", { ...all, limit: "1", sort_order: "DESCEND", sort_target: 3 }),
    post("kv/range", '{"key":"YQ==","rangeEnd":"eg==","limit":1e0,"keys_only":true} rest'),
    post("kv/range", { ...all, count_only: true, sort_order: "sideways", limit: null }),
    post("kv/txn", {
      compare: [
        { key: a, target: "VALUE", result: "NOT_EQUAL", value: b },
        { key: z, target: "CREATE", create_revision: 0 },
      ],
      success: [
        { request_range: all },
        { request_put: { key: z, value: a } },
        { request_delete_range: { key: b, prev_kv: true } },
        { request_txn: { success: [{ request_range: { key: z } }] } },
      ],
    }),
    post("kv/txn", { compare: [{ key: a, version: 9 }], failure: [{ request_range: { key: b } }] }),
    post("kv/deleterange", { ...all, prev_kv: true }),
  ],
  watches: [
    {
      ...post("watch", { create_request: { key: a, start_revision: 1, prev_kv: true } }),
      lines: 2,
    },
    {
      ...post("watch", { create_request: { ...all, start_revision: "1", filters: ["NOPUT"] } }),
      lines: 2,
    },
    {
      ...post(
        "watch",
        `{"create_request":{"key":"${a}","watch_id":5}}{"cancel_request":{"watch_id":5}}`,
      ),
      lines: 2,
    },
    post("kv/compaction", { revision: 5, physical: true }),
    { ...post("watch", { create_request: { key: a, start_revision: 2 } }), lines: 2 },
  ],
  refusals: [
    post("kv/range", ""),
    post("kv/range", { key: a, revision: 2 }),
    post("kv/range", { key: a, revision: 999 }),
    post("kv/put", { key: a, lease: 5 }),
    post("kv/put", { key: a, value: "A".repeat(2_200_000) }),
    post("kv/put", { key: a, value: "A".repeat(3_000_000) }),
    post("kv/nothing"),
    get("/v3/kv/range"),
    { ...post("kv/range", { key: a }), headers: { "grpc-timeout": "soon" } },
    { ...post("kv/range", { key: a }), headers: { "grpc-timeout": "9999H" } },
    ...["{", "[]", "null", '{"key":"a"}', '{"key":1}', '{"limit":1.5}', '{"limit":"x"}'].map(
      (body) => malformed("kv/range", body),
    ),
    malformed("kv/range", '{"key":"YQ==","serializable":"true"}'),
    malformed("kv/txn", '{"compare":[{"key":"YQ==","version":1,"lease":1}]}'),
  ],
  leases: [
    post("lease/grant", `{"ID":${lease},"TTL":"600"}`),
    post("lease/grant", { ID: lease, TTL: 600 }),
    post("kv/put", { key: a, lease }),
    post("lease/keepalive", { ID: lease }),
    post("lease/keepalive", { ID: 3 }),
    post("lease/timetolive", { ID: lease, keys: true }),
    post("kv/lease/timetolive", { ID: 3 }),
    post("lease/leases"),
    post("lease/revoke", { ID: lease }),
    post("lease/revoke", { ID: lease }),
    post("kv/lease/leases"),
  ],
  "members and maintenance": [
    post("cluster/member/list", { linearizable: true }),
    post("cluster/member/add", { peerURLs: ["nonsense"], isLearner: true }),
    post("cluster/member/remove", { ID: "1" }),
    post("cluster/member/promote", { ID: "1" }),
    post("cluster/member/update", { ID: "1", peerURLs: ["http://127.0.0.1:1"] }),
    post("maintenance/status"),
    post("maintenance/hash"),
    post("maintenance/hashkv"),
    post("maintenance/defragment"),
    post("maintenance/transfer-leadership", { targetID: "1" }),
    post("maintenance/alarm", { action: "ACTIVATE", memberID: "1", alarm: "NOSPACE" }),
    ...["/health", "/health?exclude=NOSPACE", "/readyz"].map(get),
    post("kv/put", { key: a }),
    post("maintenance/alarm"),
    post("maintenance/alarm", { action: "DEACTIVATE", memberID: "1", alarm: "NOSPACE" }),
  ],
  users: [
    post("auth/authenticate", { name: "root", password: "secret" }),
    post("auth/user/add", { name: "root", password: "secret" }),
    post("auth/user/add", { name: "mia", options: { no_password: true } }),
    post("auth/role/add", { name: "root" }),
    post("auth/role/add", { name: "writer" }),
    post("auth/role/grant", { name: "writer", perm: { permType: "READWRITE", ...all } }),
    post("auth/user/grant", { user: "root", role: "root" }),
    post("auth/user/grant", { user: "mia", role: "writer" }),
    post("auth/enable"),
    post("kv/range", all),
    post("lease/keepalive", { ID: 3 }),
    { ...post("kv/range", all), headers: { authorization: "wrong" } },
    post("auth/authenticate", { name: "root", password: "wrong" }),
    post("auth/authenticate", { name: "root", password: "secret" }),
    get("/health"),
    ...[
      post("kv/range", all),
      { ...post("watch", { create_request: { key: a } }), lines: 1 },
      post("auth/status"),
      post("auth/user/list"),
      post("auth/user/get", { name: "mia" }),
      post("auth/role/list"),
      post("auth/role/get", { role: "writer" }),
      post("auth/role/revoke", { role: "writer", ...all }),
      post("auth/user/revoke", { name: "mia", role: "writer" }),
      post("auth/role/delete", { role: "writer" }),
      post("auth/user/delete", { name: "mia" }),
      post("auth/disable"),
    ].map(signedIn),
    post("auth/user/changepw", { name: "root", password: "other" }),
  ],
};
