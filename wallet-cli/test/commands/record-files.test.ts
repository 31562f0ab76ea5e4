import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import fc from "fast-check";
import { after, before, describe, it } from "mocha";
import { bytesFromText, hexFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { exitCodes, importRecords } from "@pyralog/wallet-cli/commands";
import { batchesOf, encodePuts } from "../../../sdk/src/data/batches.ts";
import { CsvRows } from "../../src/commands/data/csv-rows.ts";
import { csvFrom, csvHeader, readCsv } from "../../src/commands/data/csv.ts";
import type { FileRecord, Pair } from "@pyralog/sdk/data";
import { openInput, textOf } from "../../src/commands/data/input-file.ts";
import { jsonLinesFrom, readJsonLines } from "../../src/commands/data/json-lines.ts";
import { aWallet, type Wallet } from "./a-wallet.ts";

/** @yields pieces that end anywhere, also inside a line break */
async function* piecesOf(text: string): AsyncGenerator<string> {
  for (const [piece] of text.matchAll(/.{1,7}/gsu)) yield await Promise.resolve(piece);
}

async function allOf(groups: AsyncIterable<readonly FileRecord[]>): Promise<readonly Pair[]> {
  const all = [];
  for await (const records of groups)
    all.push(...etcd.bulkBatchWire.decode(encodePuts(records)).puts);
  return all;
}

const fromCsv = (text: string): Promise<readonly Pair[]> =>
  allOf(readCsv(piecesOf(text), { name: "file", start: text }));
const fromJsonLines = (text: string): Promise<readonly Pair[]> =>
  allOf(readJsonLines(piecesOf(text), "file"));
const inHex = (pairs: readonly Pair[]): unknown =>
  pairs.map(({ key, value }) => [key, value].map(hexFromBytes));
const aPair = (key: string, value = ""): Pair => ({
  key: bytesFromText(key),
  value: bytesFromText(value),
});

describe("the files of data import and export", () => {
  it("carry any bytes exactly, in both formats", async () => {
    const unit = fc.constantFrom(..."'\"=+-@1,;| \t\r\n\0\uFEFF\\aé".split(""), "😀", "sep=");
    const bytes = fc.oneof(fc.uint8Array(), fc.string({ unit }).map(bytesFromText));
    const pair = fc.record({ key: bytes.filter(({ length }) => length > 0), value: bytes });
    await fc.assert(
      fc.asyncProperty(fc.array(pair), async (pairs) => {
        assert.deepEqual(inHex(await fromCsv(csvHeader + csvFrom(pairs))), inHex(pairs));
        assert.deepEqual(inHex(await fromJsonLines(jsonLinesFrom(pairs))), inHex(pairs));
      }),
    );
  });

  it("keep a spreadsheet from taking a cell for a formula, a number or a date", () => {
    for (const value of ["=1+1", "@SUM(A1)", "-3", "007", "1e5", "TRUE", "SEPT2", "'=1"]) {
      assert.equal(csvFrom([aPair("k", value)]), `k,'${value},\n`);
    }
    assert.equal(csvFrom([aPair("/a/1", "'tis")]), "/a/1,'tis,\n");
  });

  it("read alike with any separator, line end, column order and empty rows", async () => {
    const wanted = inHex([aPair("a", "1,5"), aPair("b")]);
    const texts = [
      'key,value\na,"1,5"\nb,',
      "sep=;\r\nKey; Value;\r\na;1,5;\r\n;;\r\nb;;\r\n\r\n",
      'key, value\na, "1,5"\nb,',
      "\nvalue\tkey\r1,5\ta\r\tb\r",
    ];
    for (const text of texts) assert.deepEqual(inHex(await fromCsv(text)), wanted);
    const lines = '{"key":"a","value":"1,5"}\r\n\r\n{"keyBase64":"Yg==","value":""}\r';
    assert.deepEqual(inHex(await fromJsonLines(lines)), wanted);
  });
});

describe("pyralog data import of a bad file", () => {
  let wallet: Wallet;
  before(() => void (wallet = aWallet()));
  after(() => wallet.remove());

  it("names the line and the cause before it connects", async () => {
    const good = '{"key":"a","value":"b"}\r\n';
    const cases: readonly (readonly [string | Uint8Array, RegExp])[] = [
      [`${good}{"key":"a"`, /line 2 is no JSON/],
      [`\uFEFF${good}{"key":"a","val":"b"}`, /line 2: unknown field "val"/],
      [Buffer.from(`\uFEFF${good}{"key":"a"}`, "utf16le"), /line 2: write either value or/],
      ['{"key":"a","value":1}', /line 1: value must be a text/],
      ['{"key":"a","key":"b","value":""}', /line 1: the field "key" appears twice/],
      ['{"key":1,"key":"b","value":""}', /line 1: the field "key" appears twice/],
      ['{"key":"a\\\\","value":"\\"","k\\u0065y":"b"}', /line 1: the field "key" appears twice/],
      ['{"key":"a","keyBase64":null,"value":""}', /line 1: write either key or/],
      ["key,value,encoding\nYQ==,YQ,base64\n", /line 2: value is not base64/],
      [`key,value\na,"${"x".repeat(10_000_000)}`, /line 2: the row is longer than any record/],
      [Buffer.from(`key,value\na,${"x".repeat(61_427)}Ãx`, "latin1"), /line 2 is neither UTF-8/],
      ['{"key":"\\ud800","value":""}', /line 1: key has half of a surrogate pair/],
      ['{"key":"a","valueBase64":"a b"}', /line 1: valueBase64 is not base64/],
      [`{"key":"a","value":"${"x".repeat(1_572_864)}"}`, /line 1: the record has 1572865 bytes/],
      [`[${good}]`, /line 1: .* no array/],
      ["a,b\n", /line 1: unknown column "a"; the first row must name/],
      ['key,value\r\na,"1\r\n2"\r\n,x\r\n', /line 4: the key is empty/],
      ["key,value\na,1,5\n", /line 2: a cell has no column/],
      ["key,value\na;b\n", /line 2: the value is missing/],
      ['key,value\na,b\nc,"d\ne,f\n', /line 3: a quote is misplaced or left open/],
      [Buffer.from("key,value\na,b\nc,é\n", "latin1"), /line 3 is neither UTF-8 nor UTF-16/],
    ];
    const asked = { file: join(wallet.home, "records"), format: undefined, endpoint: "unused" };
    for (const [content, message] of cases) {
      writeFileSync(asked.file, content);
      const { exit, error } = await wallet.run((context) => importRecords(context, asked));
      assert.match(error, message);
      assert.equal(exit, exitCodes.usage);
    }
  });
});

describe("textOf", () => {
  it("keeps characters that straddle pieces, and removes only a leading byte-order mark", async () => {
    const wallet = aWallet();
    const piece = "x".repeat(60 * 1024);
    const text = `${piece}\uFEFF${piece.slice(4)}😀${piece}${piece}é`;
    for (const content of [text, `\uFEFF${text}`, Buffer.from(`\uFEFF${text}`, "utf16le")]) {
      writeFileSync(join(wallet.home, "text"), content);
      const handle = await openInput(join(wallet.home, "text"));
      let read = "";
      for await (const each of textOf(handle, "text")) read += each;
      await handle.close();
      assert.ok(read === text);
    }
    wallet.remove();
  });
});

describe("CsvRows", () => {
  it("splits and refuses any text as csv-parse does, wherever its pieces end", () => {
    const unit = fc.constantFrom(",", ", ", " ", '"', '""', '"a,\r\n"""', "\r", "\n", "a", "é");
    const pieces = fc.array(fc.string({ unit, maxLength: 3 }));
    const property = fc.property(pieces, fc.constantFrom(",", ", "), (texts, start) => {
      const ours = (): unknown => {
        const [rows, all] = [new CsvRows({ name: "file", start }), [] as unknown[]];
        for (const text of [...texts, "\n"]) rows.push(text, (cells) => all.push(cells));
        rows.end();
        return all;
      };
      let theirs;
      try {
        theirs = parse(`${texts.join("")}\n`, {
          delimiter: [start, ","],
          record_delimiter: ["\r\n", "\n", "\r"],
          relax_column_count: true,
        });
      } catch {
        return assert.throws(ours, /a quote is misplaced/);
      }
      return assert.deepEqual(ours(), theirs);
    });
    fc.assert(property, { numRuns: 2000 });
  });
});

describe("encodePuts", () => {
  it("writes what the codec does, at every size of a length", () => {
    for (const length of [0, 1, 122, 123, 127, 128, 16_377, 16_378, 16_383, 16_384, 1_500_000]) {
      const value = "x".repeat(length);
      const puts = [{ ...aPair("k", value), lease: 0n }];
      const wanted = etcd.bulkBatchWire.encode({ client: 0n, sequence: 0n, puts });
      assert.equal(Buffer.compare(encodePuts([{ key: "k", value, line: 1 }]), wanted), 0);
    }
  });
});

describe("batchesOf", () => {
  it("cuts at partitions and at the limit, and keeps the last value of a key", () => {
    const records = ["a", "m", "b", "a", "z", "c"].map((key, line) => ({ key, value: "", line }));
    const batches = batchesOf(records, { borders: [bytesFromText("m")], putsMax: 2 });
    const shown = batches.map((batch) => batch.map(({ key, line }) => key + line));
    assert.deepEqual(shown, [["a3", "b2"], ["m1", "z4"], ["c5"]]);
  });
});
