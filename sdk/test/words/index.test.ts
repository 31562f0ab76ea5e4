import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { knownMessage } from "#words";
import { createNetwork } from "../../../node/src/validator/app/compose.ts";

describe("the wallet's message descriptions", () => {
  it("cover every message of every module", () => {
    const network = createNetwork();
    const { modules } = network.compose(network.versionsNewest);
    const typeUrls = modules.flatMap(({ messages }) => messages.map(({ typeUrl }) => typeUrl));
    assert.ok(typeUrls.includes("/pyralog.shielded.v1.MsgUpdateParams"));
    const unknown = typeUrls.filter((typeUrl) => knownMessage(typeUrl) === undefined);
    assert.deepEqual(unknown, []);
  });
});
