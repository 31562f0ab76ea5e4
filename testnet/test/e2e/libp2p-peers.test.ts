/** How peers are found by name, and what becomes of one that sends too fast. */
import assert from "node:assert/strict";
import dns from "node:dns";
import { once } from "node:events";
import { createServer } from "node:net";
import { mock } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, describe, it } from "mocha";
import { createLibp2pWire, wireLimitsDefault, type Libp2pWireOptions } from "@pyralog/node/io";
import type { Channel, ObservedWire } from "@pyralog/node/ports";

interface Peer {
  readonly wire: ObservedWire;
  readonly seen: { connected: number; disconnected: number; messages: number };
  readonly lines: string[];
}

type Found = (error: Error | null, addresses: dns.LookupAddress[]) => void;

const running: ObservedWire[] = [];

async function aPeer(options: Partial<Libp2pWireOptions>): Promise<Peer> {
  const lines: string[] = [];
  const wire = await createLibp2pWire({
    secretKey: new Uint8Array(32).fill(running.length + 1),
    chainId: "peers-test",
    listen: "127.0.0.1:0",
    peers: [],
    log: { write: (...line) => void lines.push(JSON.stringify(line)) },
    ...options,
  });
  running.push(wire);
  const seen = { connected: 0, disconnected: 0, messages: 0 };
  await wire.start({
    connected: () => void seen.connected++,
    disconnected: () => void seen.disconnected++,
    received: () => void seen.messages++,
  });
  return { wire, seen, lines };
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = server.address();
  await once(server.close(), "close");
  return typeof address === "object" && address !== null ? address.port : 0;
}

async function canListenOnIpv6(): Promise<boolean> {
  const server = createServer().listen(0, "::1");
  const [listening] = await Promise.allSettled([once(server, "listening")]);
  server.close();
  return listening.status === "fulfilled";
}

async function until(isSo: () => boolean): Promise<void> {
  while (!isSo()) await sleep(5);
}

const hasIpv6 = await canListenOnIpv6();
const missing = hasIpv6 ? "" : " (skipped: no IPv6)";
const warningsOf = ({ lines }: Peer): string[] => lines.filter((line) => line.startsWith('["warn'));

describe("peers over libp2p", () => {
  afterEach(async () => {
    mock.restoreAll();
    await Promise.all(running.splice(0).map((wire) => wire.stop()));
  });

  const floods: readonly (readonly [Channel, bytes: number, count: number])[] = [
    ["transactions", 65_536, 320],
    ["consensus", 8, 30_000],
    ["evidence", 8, 15_000],
  ];
  for (const [channel, size, count] of floods) {
    it(`are slowed down, and kept, when they send ${size}-byte ${channel} too fast`, async () => {
      const pace = { bytesPerSecond: 8 * 2 ** 20, messagesPerSecond: 10_000 };
      const { receive } = wireLimitsDefault;
      const limits = { receive: { ...receive, [channel]: { ...receive[channel], ...pace } } };
      const port = await freePort();
      const far = await aPeer({ listen: `127.0.0.1:${port}`, limits });
      const near = await aPeer({ peers: [`${far.wire.self}@127.0.0.1:${port}`], limits });
      await until(() => near.seen.connected > 0);
      const message = { peer: far.wire.self, channel, bytes: new Uint8Array(size) };
      for (let sent = 0; sent < count && near.seen.disconnected === 0; await sleep(1)) {
        while (sent < count && near.wire.send(message)) sent++;
      }
      await until(() => far.seen.messages === count || far.seen.disconnected > 0);
      assert.deepEqual(far.seen, { connected: 1, disconnected: 0, messages: count });
    });
  }

  it("are reached by a name that resolves slowly, at whichever address is theirs", async () => {
    const port = await freePort();
    const far = await aPeer({ listen: `127.0.0.1:${port}` });
    const dialMs = 1000;
    const addresses = [
      { address: "::1", family: 6 },
      { address: "127.0.0.1", family: 4 },
    ];
    const { lookup } = dns;
    mock.method(dns, "lookup", (...asked: [string, dns.LookupAllOptions, Found]) => {
      if (asked[0] === "peer_1.test.") setTimeout(() => asked[2](null, addresses), dialMs + 100);
      else lookup(...asked);
    });
    const peers = [`${far.wire.self}@peer_1.test.:${port}`];
    const near = await aPeer({ peers, limits: { dialMs } });
    await until(() => near.seen.connected > 0);
    assert.equal(near.wire.peers()[0]?.address, `127.0.0.1:${port}`);
  });

  it(`connect over both families to [::]${missing}`, async function () {
    if (!hasIpv6) this.skip();
    const port = await freePort();
    const far = await aPeer({ listen: `[::]:${port}` });
    await aPeer({ peers: [`${far.wire.self}@127.0.0.1:${port}`] });
    await aPeer({ peers: [`${far.wire.self}@[::1]:${port}`] });
    await until(() => far.seen.connected === 2);
    const hosts = far.wire.peers().map(({ address }) => address.replace(/:\d+$/, ""));
    assert.deepEqual(hosts.toSorted(), ["127.0.0.1", "[::1]"]);
  });

  it("are warned of once, with the reason, while they stay unreachable", async () => {
    const port = await freePort();
    const far = await aPeer({});
    const limits = { unreachableMs: 20, redialMsMin: 10, redialMsMax: 10 };
    const near = await aPeer({ peers: [`${far.wire.self}@127.0.0.1:${port}`], limits });
    await until(() => near.lines.length > 12);
    assert.equal(warningsOf(near).length, 1);
    assert.match(warningsOf(near).join(), /peer unreachable.*ECONNREFUSED/);
  });

  it("are warned of when they refuse this node", async () => {
    const port = await freePort();
    const far = await aPeer({ listen: `127.0.0.1:${port}`, accepts: () => false });
    const limits = { unreachableMs: 0 };
    const near = await aPeer({ peers: [`${far.wire.self}@127.0.0.1:${port}`], limits });
    await until(() => warningsOf(near).length > 0);
    assert.match(warningsOf(near).join(), /peer unreachable.*"reason":"\w/);
  });
});
