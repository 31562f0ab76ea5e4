/** From sending a put to its event, for a watch over three shards of which two are idle. */
import { setTimeout as sleep } from "node:timers/promises";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { framed } from "@pyralog/grpc";
import { messagesOf } from "../cluster/client.ts";
import { median, type Figure } from "../measure.ts";
import { isSmall, paths, putFrame, startSharded, timeCall } from "./sharded.ts";

const [warmCount, count] = isSmall ? [50, 200] : [300, 2_000];
const gapMs = 5;

export async function measureWatch(report: (figure: Figure) => void): Promise<void> {
  const network = await startSharded({ basePort: 35_656, shards: 3 });
  try {
    await network.move("/w/busy/", "s1");
    await network.move("/w/idle/", "s2");
    const [writer, stream] = [
      network.clientOf(1),
      network.clientOf(0).open("/etcdserverpb.Watch/Watch"),
    ];
    const watched = { key: bytesFromText("/w/"), rangeEnd: bytesFromText("/w0") };
    const createRequest = { ...etcd.watchCreateRequestWire.empty(), ...watched };
    stream.write(
      framed(etcd.watchRequestWire.encode({ ...etcd.watchRequestWire.empty(), createRequest })),
    );
    const responses = messagesOf(stream);
    await responses.next();
    const delays: number[] = [];
    for (let index = 0; index < warmCount + count; index++) {
      const startMs = performance.now();
      const put = timeCall(writer, { path: paths.put, frame: putFrame(`/w/busy/${index}`) });
      const { value = new Uint8Array() } = await responses.next();
      if (index >= warmCount) delays.push(performance.now() - startMs);
      if (etcd.watchResponseWire.decode(value).events.length !== 1)
        throw new Error("an event is missing");
      await Promise.all([put, sleep(gapMs)]);
    }
    stream.close();
    report({
      figure: "shards: watch delay with idle shards, p99",
      value: delays.toSorted((one, other) => one - other)[Math.floor(0.99 * count)] ?? Number.NaN,
      unit: "ms",
      compared: `median ${median(delays).toFixed(1)}; at most 100`,
    });
  } finally {
    await network.stop();
  }
}
