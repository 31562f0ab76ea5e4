/**
 * Describes messages in plain words, from a table that each module's file here adds to. Unknown
 * messages are shown field by field, so that nobody signs something unreadable.
 */
import { authz, feegrant, keyWire, type Any, type Message } from "@pyralog/chain/codec";
import { govWires } from "@pyralog/governance/gov";
import { acrossSentences } from "./across.ts";
import { bankSentences } from "./bank.ts";
import { computeSentences } from "./compute.ts";
import { checkpointSentences } from "./checkpoints.ts";
import { contractSentences } from "./contracts.ts";
import { govSentences } from "./gov.ts";
import { grantSentences } from "./grants.ts";
import { proofKeySentences } from "./proof-keys.ts";
import { rollupSentences } from "./rollup.ts";
import { fieldsText } from "./unknown.ts";
import type { Sentence, Speaker } from "./sentence.ts";
import { shieldedSentences } from "./shielded.ts";
import { stakingSentences } from "./staking.ts";
import { anchorSentences } from "./anchors.ts";
import { storageSentences } from "./storage.ts";
import { totalsSentences } from "./totals.ts";

export {
  anyFromJson,
  jsonFromAny,
  JsonMappingError,
  withoutPoint,
  withPoint,
} from "@pyralog/chain/proto-json";
export { allowanceWords, authorizationWords, unpack } from "./grants.ts";
export { optionNames } from "./gov.ts";
export type { Speaker } from "./sentence.ts";
export { fieldsText } from "./unknown.ts";

const table: ReadonlyMap<string, Sentence> = new Map(
  [
    ...bankSentences,
    ...stakingSentences,
    ...govSentences,
    ...grantSentences({ wordsOf, typeOf: knownMessage }),
    ...acrossSentences,
    ...contractSentences,
    ...shieldedSentences,
    ...proofKeySentences,
    ...rollupSentences,
    ...storageSentences,
    ...anchorSentences,
    ...checkpointSentences,
    ...computeSentences,
    ...totalsSentences,
  ].map((each) => [each.typeUrl, each]),
);

export function knownMessage(typeUrl: string): Message<object> | undefined {
  return table.get(typeUrl)?.type;
}

/** Non-message types that appear in `Any` fields. */
const nested: ReadonlyMap<string, Message<object>> = new Map<string, Message<object>>([
  ["/cosmos.crypto.ed25519.PubKey", keyWire],
  [`/${govWires.textProposalWire.name}`, govWires.textProposalWire],
  ...[...authz.authorizationWires, ...feegrant.allowanceWires].map(
    (type) => [`/${type.name}`, type] as const,
  ),
]);

export function knownType(typeUrl: string): Message<object> | undefined {
  return knownMessage(typeUrl) ?? nested.get(typeUrl);
}

/** Describes what the message's signer does. */
export function wordsOf({ typeUrl, value }: Any, speaker: Speaker): string {
  const known = table.get(typeUrl);
  return known === undefined ? `${typeUrl} ${fieldsText(value)}` : known.say(value, speaker);
}
