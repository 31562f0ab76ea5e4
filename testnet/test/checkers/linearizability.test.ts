import assert from "node:assert/strict";
import { describe, it } from "mocha";
import {
  checkLinearizable,
  checkParts,
  type Model,
  type Operation,
} from "@pyralog/testnet/checkers";
import { describeWithVectors, listVectors, readVectorText } from "../../../chain/test/vectors.ts";

interface Call {
  readonly process: string;
  readonly type: string;
  readonly name: string;
  readonly key: string;
  readonly value: string;
}
type AnOperation = Operation<Call, Call>;

/** A call and the next line of its process are one operation. */
function operationsFrom(lines: readonly Call[]): readonly AnOperation[] {
  const open = new Map<string, { readonly input: Call; readonly call: number }>();
  const operations: AnOperation[] = [];
  for (const [place, line] of lines.entries()) {
    const begun = open.get(line.process);
    if (line.type === "invoke") open.set(line.process, { input: line, call: place });
    else if (begun !== undefined && line.type !== "info" && line.value !== ":timed-out") {
      open.delete(line.process);
      operations.push({ ...begun, output: line, end: place });
    } else if (begun !== undefined) {
      open.delete(line.process);
      operations.push({ ...begun, output: undefined, end: place });
    }
  }
  for (const begun of open.values()) operations.push({ ...begun, output: undefined, end: 0 });
  return operations;
}

function linesOf(file: string, pattern: RegExp): readonly Call[] {
  const lines = readVectorText(`porcupine/${file}`).trim().split("\n");
  return lines.map((line) => {
    const { groups } = pattern.exec(line) ?? {};
    assert.ok(groups !== undefined, `${file} holds a line of another form: ${line}`);
    const { process = "", type = "", name = "", key = "", value = "" } = groups;
    return { process, type, name, key, value };
  });
}

const jepsenLine =
  /^INFO {2}jepsen\.util - (?<process>\d+)\s+:(?<type>\w+)\s+:(?<name>\w+)\s+(?<value>.*)$/;
const kvLine =
  /^\{:process (?<process>\d+), :type :(?<type>\w+), :f :(?<name>\w+), :key "(?<key>.*)", :value (?:nil|"(?<value>.*)")\}$/;

const register: Model<string, Call, Call> = {
  initial: "nil",
  step: (state, { input, output }) => {
    if (input.name === "read")
      return output === undefined || output.value === state ? state : undefined;
    if (input.name === "write") return input.value;
    const [, before = "", after = ""] = /^\[(\d+) (\d+)\]$/.exec(input.value) ?? [];
    const isSwapped = before === state;
    if (output !== undefined && (output.type === "ok") !== isSwapped) return undefined;
    return isSwapped ? after : state;
  },
  nameOf: (state) => state,
};

const text: Model<string, Call, Call> = {
  initial: "",
  step: (state, { input, output }) => {
    if (input.name === "put") return input.value;
    if (input.name === "append") return state + input.value;
    return output === undefined || output.value === state ? state : undefined;
  },
  nameOf: (state) => state,
};

describeWithVectors("the linearizability checker", () => {
  const expected: Readonly<Record<string, boolean>> = JSON.parse(
    readVectorText("porcupine/expected.json"),
  );

  for (const file of listVectors("porcupine/jepsen")) {
    it(`gives porcupine's verdict on jepsen/${file}`, () => {
      const history = operationsFrom(linesOf(`jepsen/${file}`, jepsenLine));
      const { verdict } = checkLinearizable(register, { history });
      assert.equal(verdict, expected[file] === true ? "linearizable" : "broken");
    });
  }

  for (const file of listVectors("porcupine/kv")) {
    it(`gives porcupine's verdict on kv/${file}`, () => {
      const history = operationsFrom(linesOf(`kv/${file}`, kvLine));
      const { verdict } = checkParts(
        text,
        Map.groupBy(history, ({ input }) => input.key),
      );
      assert.equal(verdict, expected[file] === true ? "linearizable" : "broken");
    });
  }

  it("has seen every published verdict", () => {
    const files = ["jepsen", "kv"].flatMap((folder) => listVectors(`porcupine/${folder}`));
    assert.deepEqual(files.toSorted(), Object.keys(expected).toSorted());
  });

  it("says so where it gives up", () => {
    const history = operationsFrom(linesOf("jepsen/etcd_000.log", jepsenLine));
    assert.equal(checkLinearizable(register, { history, limit: 3 }).verdict, "undecided");
  });
});

describe("the linearizability checker", () => {
  it("lets a call without an answer take effect late, or never", () => {
    const lost = { ...aCall("write", "1"), output: undefined, call: 0, end: 0 };
    for (const seen of [
      ["nil", "nil"],
      ["nil", "1"],
      ["1", "1"],
    ]) {
      const reads = seen.map((value, index) => aRead(value, index));
      assert.equal(
        checkLinearizable(register, { history: [lost, ...reads] }).verdict,
        "linearizable",
      );
    }
    const reads = ["1", "nil"].map((value, index) => aRead(value, index));
    assert.equal(checkLinearizable(register, { history: [lost, ...reads] }).verdict, "broken");
  });
});

function aCall(name: string, value: string): { readonly input: Call } {
  return { input: { process: "0", type: "invoke", name, key: "", value } };
}

function aRead(value: string, index: number): AnOperation {
  const { input } = aCall("read", "nil");
  return {
    input,
    output: { ...input, type: "ok", value },
    call: 2 * index + 1,
    end: 2 * index + 2,
  };
}
