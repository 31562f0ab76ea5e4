import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { sized } from "../../../../chain/test/sized.ts";
import { Network } from "./a-network.ts";

describe("a node that replays the chain", () => {
  it("syncs once a block, and loses no announced height to a power cut at any write", async () => {
    const network = new Network({ validators: 1 });
    const { world } = network;
    network.boot(0);
    await network.until(() => network.heightOf(0) >= 90n);
    const points: string[] = [];
    const replay = async (index: number, catches: (point: string) => boolean): Promise<bigint> => {
      let announced = 0n;
      world.resume("n0");
      network.boot(index);
      world.setTrap(`n${index}`, {
        catches: (point) => network.heightOf(index) >= 70n && catches(point),
        crash: () => {
          announced = network.heightOf(index);
          network.crash(index, "power");
        },
      });
      await network.until(() => announced > 0n || network.heightOf(index) >= 80n);
      return announced;
    };
    await replay(1, (point) => points.push(point) < 0);
    network.crash(1);
    // Before and after each of ten blocks, and of one batch for each of the three tables.
    assert.ok(points.length <= 2 * (10 + 3 + 1), points.join("\n"));
    const flush = points.findIndex((point) => point.includes("application"));
    assert.ok(flush > 2, points.join("\n"));
    const offsets = sized({ short: [1], long: [-3, -2, -1, 0, 1, 2, 3, 4] });
    for (const point of offsets.map((offset) => flush + offset)) {
      let left = point;
      const announced = await replay(2 + point, () => left-- === 0);
      assert.ok(announced >= 70n);
      world.pause("n0");
      network.boot(2 + point);
      await network.until(() => network.heightOf(2 + point) > 0n);
      const { index, executor } = network.node(2 + point);
      assert.ok(executor.state.lastBlockHeight >= announced);
      assert.equal(index.height, executor.state.lastBlockHeight);
      network.crash(2 + point);
    }
  });
});
