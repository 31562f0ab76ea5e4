/** A session's bytes in both directions. A length is checked before its body is awaited. */
import { assert } from "@pyralog/chain/base";
import { bufferOf, FieldReader } from "../fields.ts";
import { postgresLimits as limits } from "../limits.ts";
import { fatal } from "../postgres-error.ts";
import type { Steps } from "./effects.ts";

export class Channel {
  #input: Buffer = Buffer.alloc(0);
  #output: Uint8Array[] = [];
  #outputBytes = 0;

  get hasInput(): boolean {
    return this.#input.length > 0;
  }

  *type(): Steps<string> {
    return (yield* this.#take(1)).toString("latin1");
  }

  *body(bytesMax: number): Steps<FieldReader> {
    const length = (yield* this.#take(4)).readUInt32BE();
    if (length < 4 || length > bytesMax) {
      throw fatal("protocolViolation", `a message has 4 to ${bytesMax} bytes, not ${length}`);
    }
    return new FieldReader(yield* this.#take(length - 4));
  }

  send(bytes: Uint8Array): void {
    this.#output.push(bytes);
    this.#outputBytes += bytes.length;
  }

  *flushIfFull(): Steps {
    if (this.#outputBytes >= limits.outputBytes) yield* this.flush();
  }

  *flush(): Steps {
    if (this.#outputBytes === 0) return;
    const bytes = Buffer.concat(this.#output);
    [this.#output, this.#outputBytes] = [[], 0];
    yield { kind: "write", bytes };
  }

  // A copy, so that a portal's parameters do not keep a larger chunk alive.
  *#take(count: number): Steps<Buffer> {
    const taken = Buffer.allocUnsafe(count);
    for (let filled = 0; filled < count;) {
      if (!this.hasInput) {
        yield* this.flush();
        const input = yield { kind: "read" };
        assert(input.kind === "bytes", "a read is answered with bytes");
        this.#input = bufferOf(input.bytes);
      }
      const copied = this.#input.copy(taken, filled);
      this.#input = this.#input.subarray(copied);
      filled += copied;
    }
    return taken;
  }
}
