import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { OutputBuffer } from "../../src/log/output-buffer.ts";

function aBuffer(bytesMax: number): { buffer: OutputBuffer; read: (bytes?: number) => string } {
  const buffer = new OutputBuffer({ bytesMax, notice: (lines) => `gap ${lines}\n` });
  const read = (bytes = Infinity): string => {
    const taken = buffer.peek().subarray(0, bytes);
    buffer.consume(taken.length);
    return new TextDecoder().decode(taken);
  };
  return { buffer, read };
}

describe("the buffer of an output", () => {
  it("drops the oldest lines past its bound, and reports the gap in their place", () => {
    const { buffer, read } = aBuffer(4);
    for (const line of ["a\n", "b\n", "c\n", "d\n", "e\n"]) buffer.push(line);
    assert.equal(read(), "gap 3\nd\ne\n");
    assert.equal(buffer.droppedLines, 3);
  });

  it("counts lines that could not be written, until a notice gets through", () => {
    const { buffer, read } = aBuffer(100);
    buffer.push("first\n");
    assert.equal(read(2), "fi");
    buffer.discard();
    buffer.push("second\n");
    buffer.peek();
    buffer.discard();
    buffer.push("third\n");
    assert.equal(read(), "\ngap 2\nthird\n");
    assert.equal(buffer.droppedLines, 2);
  });

  it("delivers or counts every line, whole and in order, at any pace of the reader", () => {
    fc.assert(
      fc.property(fc.array(fc.nat(6), { minLength: 1, size: "medium" }), (paces) => {
        const { buffer, read } = aBuffer(12);
        let text = "";
        for (const [index, pace] of paces.entries()) {
          buffer.push(`${index}\n`);
          text += read(pace);
        }
        let [next, dropped] = [0, 0];
        for (const line of (text + read() + read()).trimEnd().split("\n")) {
          if (!line.startsWith("gap ")) assert.equal(line, String(next++));
          else [next, dropped] = [next + Number(line.slice(4)), dropped + Number(line.slice(4))];
        }
        assert.deepEqual([next, dropped], [paces.length, buffer.droppedLines]);
      }),
    );
  });
});
