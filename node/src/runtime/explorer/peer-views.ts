/** Asks the explorers in `explorer.peers` for their view of their own cluster. */
import type { MapLink, MapMember, NodeView } from "@pyralog/explorer/api";
import { JsonNode } from "@pyralog/chain/types";
import type { MapSources } from "./merge-map.ts";

const timeoutMs = 2_000;
const bytesMax = 1024 * 1024;

export class PeerViews {
  readonly #urls: readonly string[];
  readonly #last = new Map<string, NodeView>();

  constructor(urls: readonly string[]) {
    this.#urls = urls;
  }

  async ask(): Promise<MapSources["peers"]> {
    const asked = this.#urls.map(async (url) => {
      const fresh = await fetchView(url).catch(() => undefined);
      if (fresh !== undefined) this.#last.set(url, fresh);
      const view = this.#last.get(url);
      return view === undefined ? [] : [{ view, isLive: fresh !== undefined }];
    });
    return (await Promise.all(asked)).flat();
  }
}

async function fetchView(url: string): Promise<NodeView> {
  const signal = AbortSignal.timeout(timeoutMs);
  const { body } = await fetch(`${url}/api/node`, { signal, redirect: "error" });
  const pieces: Uint8Array[] = [];
  let bytes = 0;
  for await (const piece of body ?? []) {
    bytes += Buffer.byteLength(piece);
    if (bytes > bytesMax) throw new RangeError("the view is too large");
    pieces.push(piece);
  }
  const json = new JsonNode(JSON.parse(Buffer.concat(pieces).toString()));
  const cluster = json.get("cluster");
  return {
    node: json.get("node").text(),
    cluster: {
      id: cluster.get("id").text(),
      name: cluster.get("name").text(),
      region: cluster.get("region").text(),
      isSelf: false,
      hasDetails: true,
      members: cluster.get("members").list().map(memberFrom),
      links: cluster.get("links").list().map(linkFrom),
    },
  };
}

function memberFrom(json: JsonNode): MapMember {
  return {
    id: json.get("id").text(),
    name: json.get("name").text(),
    isReachable: null,
    isLeader: json.get("isLeader").value === true,
    isLearner: json.get("isLearner").value === true,
    isSigner: json.get("isSigner").value === true,
  };
}

function linkFrom(json: JsonNode): MapLink {
  const prefix = json.get("prefix").value;
  return {
    peerId: json.get("peerId").text(),
    peerName: json.get("peerName").text(),
    prefix: typeof prefix === "string" ? prefix : null,
    role: json.get("role").text(),
    state: json.get("state").text(),
    lagMs: Number(json.get("lagMs").value),
    backlog: Number(json.get("backlog").value),
  };
}
