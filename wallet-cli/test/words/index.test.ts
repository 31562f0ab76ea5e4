import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { knownMessage } from "#words";
import { createNetwork } from "../../../node/src/app/compose.ts";

/** The chain takes these from older clients; the wallet writes their successors. */
const legacy = [
  "/cosmos.gov.v1beta1.MsgSubmitProposal",
  "/cosmos.gov.v1beta1.MsgVote",
  "/cosmos.gov.v1beta1.MsgVoteWeighted",
  "/cosmos.gov.v1beta1.MsgDeposit",
  "/cosmos.gov.v1.MsgExecLegacyContent",
];

describe("the wallet's words", () => {
  it("know every message of every module but the legacy ones", () => {
    const network = createNetwork();
    const { modules } = network.compose(network.versionsNewest);
    const typeUrls = modules.flatMap(({ messages }) => messages.map(({ typeUrl }) => typeUrl));
    assert.ok(typeUrls.includes("/pyralog.shielded.v1.MsgUpdateParams"));
    const unknown = typeUrls.filter((typeUrl) => knownMessage(typeUrl) === undefined);
    assert.deepEqual(unknown, legacy);
  });
});
