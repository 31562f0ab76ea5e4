import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { latin1FromBytes } from "@pyralog/chain/base";
import { Notes } from "#cluster/mvcc";
import { noteKey } from "../../../src/cluster/mvcc/table-keys.ts";

const keyOf = (name) => latin1FromBytes(noteKey(name));

describe("a machine's notes", () => {
  it("write nothing for a note that comes and goes between two saves", () => {
    const notes = new Notes();
    notes.set("brief", Uint8Array.of(1));
    notes.delete("brief");
    assert.deepEqual(notes.takeWrites(), []);
  });

  it("leave the table equal to memory after each save", () => {
    const step = fc.tuple(fc.constantFrom("set", "delete", "save"), fc.constantFrom("a", "b"));
    const property = fc.property(fc.array(step, { size: "medium" }), (steps) => {
      const notes = new Notes();
      notes.load("a", Uint8Array.of(255));
      const table = new Map([[keyOf("a"), Uint8Array.of(255)]]);
      for (const [at, [action, name]] of [...steps, ["save"]].entries()) {
        if (action === "set") notes.set(name, Uint8Array.of(at));
        if (action === "delete") notes.delete(name);
        if (action !== "save") continue;
        for (const { key, value } of notes.takeWrites()) {
          if (value === undefined) table.delete(latin1FromBytes(key));
          else table.set(latin1FromBytes(key), value);
        }
        assert.deepEqual(table, new Map(notes.scan("").map(([one, value]) => [keyOf(one), value])));
      }
    });
    fc.assert(property);
  });
});
