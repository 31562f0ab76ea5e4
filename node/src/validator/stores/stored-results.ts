/** The events of a block in its encoded results, found without decoding what lies beside them. */
import { eventWire, Reader } from "@pyralog/chain/codec";
import type { ChainEvent } from "@pyralog/chain/types";

/** Field number of tendermint.abci.ResponseFinalizeBlock, and its wire type. */
const eventsField = 1;
const lengthDelimited = 2;

export function blockEventsIn(encodedResults: Uint8Array): readonly ChainEvent[] {
  const reader = new Reader(encodedResults);
  const found: ChainEvent[] = [];
  while (!reader.atEnd) {
    const tag = reader.tag();
    if (tag === eventsField * 8 + lengthDelimited) found.push(eventWire.decode(reader.bytes()));
    else reader.skip(tag % 8);
  }
  return found;
}
