import assert from "node:assert/strict";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd, type Message } from "@pyralog/chain/codec";
import fc from "fast-check";
import { describe, it } from "mocha";
import { JsonDecoder } from "../../../../src/api/etcd/gateway/json-decoder.ts";
import { jsonFromMessage } from "../../../../src/api/etcd/gateway/json-from-message.ts";

function take(decoder: JsonDecoder): Uint8Array | undefined {
  const message = decoder.takeDeferred();
  return message instanceof Uint8Array ? message : message?.open();
}

function decoded<Value>(wire: Message<Value>, json: string): Value {
  const decoder = new JsonDecoder(wire, { isStream: false });
  decoder.push(bytesFromText(json));
  return wire.decode(take(decoder) ?? decoder.end() ?? assert.fail("no message"));
}

function jsonOf<Value>(wire: Message<Value>, value: Partial<Value>): string {
  return [...jsonFromMessage(wire, wire.encode({ ...wire.empty(), ...value }))].join("");
}

const compare = (fields: string): string => `{"compare":[{${fields}}]}`;

describe("etcd's messages as JSON", () => {
  it("have the names, enumerations and numbers of etcd's gateway", () => {
    const member = { id: 2n ** 64n - 1n, peerUrls: ["a", "b"], isLearner: true };
    assert.equal(
      jsonOf(etcd.memberWire, member),
      '{"ID":"18446744073709551615","peerURLs":["a","b"],"isLearner":true}',
    );
    assert.equal(
      jsonOf(etcd.alarmMemberWire, { memberId: 1n, alarm: 1 }),
      '{"memberID":"1","alarm":"NOSPACE"}',
    );
    assert.equal(jsonOf(etcd.hashResponseWire, { hash: 7 }), '{"hash":7}');
  });

  it("may have a byte-order mark and Windows line ends", () => {
    const request = decoded(etcd.tableRequestWire, '\uFEFF{\r\n"name": "a"\r\n}\r\n');
    assert.deepEqual(request, { name: "a" });
  });

  it("are read back as they were written, however the bytes are cut", () => {
    const wire = etcd.authRoleGetResponseWire;
    const perm = fc.record({
      permType: fc.integer({ min: 0, max: 4 }),
      key: fc.uint8Array(),
      rangeEnd: fc.uint8Array(),
    });
    const roles = fc.array(fc.array(perm, { maxLength: 3 }), { maxLength: 3 });
    fc.assert(
      fc.property(roles, fc.json({ maxDepth: 3 }), fc.integer({ min: 1, max: 40 }), (...drawn) => {
        const [perms, unknown, step] = drawn;
        const values = perms.map((list) => ({ header: undefined, perm: list }));
        const texts = values.map((value) =>
          jsonOf(wire, value).replace(/^\{(?=(.))/, (...[, next]) =>
            next === "}" ? `{"x":${unknown}` : `{"x":${unknown},`,
          ),
        );
        const bytes = bytesFromText(texts.join("\n "));
        const decoder = new JsonDecoder(wire, { isStream: true });
        const taken: Uint8Array[] = [];
        for (let start = 0; start < bytes.length; start += step) {
          decoder.push(bytes.subarray(start, start + step));
          for (let next = take(decoder); next !== undefined; next = take(decoder)) taken.push(next);
        }
        assert.equal(decoder.end(), undefined);
        assert.deepEqual(
          taken,
          values.map((value) => wire.encode(value)),
        );
      }),
    );
  });

  it("are read in every form that protobuf's JSON mapping allows", () => {
    const expected = { key: Uint8Array.of(0xfb), limit: 10n, sortOrder: 2 };
    for (const json of [
      '{"key":"+w==","limit":"10","sort_order":"DESCEND"}',
      '{"key":"-w","limit":1.0e1,"sortOrder":2,"revision":null,"retry":{}}',
    ]) {
      const request = decoded(etcd.rangeRequestWire, json);
      assert.deepEqual(request, { ...etcd.rangeRequestWire.empty(), ...expected });
    }
    assert.deepEqual(decoded(etcd.rangeRequestWire, " "), etcd.rangeRequestWire.empty());
  });

  it("REFUSED: say what is wrong with a request", () => {
    const refusals = [
      [compare('"key":"a"'), /key: expected base64/],
      [compare('"key":"a b="'), /key: expected base64/],
      [compare('"version":1.5'), /version: expected an integer/],
      [compare('"version":9223372036854775808'), /version: expected an integer/],
      [compare('"version":""'), /version: expected an integer/],
      [compare('"version":1,"lease":1'), /only one of version and lease/],
      [compare('"range_end":"","rangeEnd":""'), /duplicate field range_end/],
      ['{"compare":{}}', /compare: expected an array/],
      ['{"compare":[null]}', /expected an object/],
      ['{"success":[{"request_put":{"prev_kv":1}}]}', /prev_kv: expected true or false/],
      ["[]", /a request is an object/],
      ["{,}", /invalid JSON/],
      ['{"compare":', /unexpected EOF/],
      [`{"x":${"[".repeat(100)}`, /nested deeper/],
      [`{"x":[${"1,".repeat(70_000)}`, /more than 65536 values/],
    ] as const;
    for (const [json, message] of refusals) {
      assert.throws(() => decoded(etcd.txnRequestWire, json), { status: 3, message });
    }
  });
});
