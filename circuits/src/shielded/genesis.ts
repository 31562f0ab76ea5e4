/** The pool in the genesis document: notes made on the old chain can be spent on the new one. */
import { base64FromBytes, type Work } from "@pyralog/chain/base";
import {
  exportList,
  type CoinKeeper,
  type GenesisContext,
  type GenesisNode,
  type QueryContext,
  type Store,
} from "@pyralog/chain/execution";
import type { JsonObject } from "@pyralog/chain/types";
import {
  bytesFromField,
  ciphertextBytes,
  decodeFrontier,
  emptyFrontier,
  encodeFrontier,
  fieldFromBytes,
  rootOf,
  shieldedWires,
  type Frontier,
} from "#notes";
import {
  readAccounting,
  writeAccounting,
  writeTransfer,
  type StoredTransfer,
} from "./accounting.ts";
import { poolAccount, type ShieldedServices } from "./handler.ts";
import { paramsFromGenesis, paramsToJson, readParams, writeParams } from "./params.ts";
import { initProofKey, type KeyReader } from "./proof-key.ts";
import { addReservation, faultOfReservations, reservationWire } from "./reservations.ts";
import {
  expiryFromKey,
  expiryPrefix,
  nullifierKey,
  reservationKey,
  reservationsPrefix,
  transfersPrefix,
} from "./state-keys.ts";
import {
  readFrontier,
  transfersUnder,
  writeAnchor,
  writeExpiry,
  writeFrontier,
  writeNewest,
} from "./tree.ts";

export function initGenesis(
  context: GenesisContext,
  from: {
    readonly genesis: GenesisNode;
    readonly services: ShieldedServices;
    readonly version: number;
  },
): void {
  const { store } = context;
  const { genesis, services, version } = from;
  const { coins } = services;
  writeParams(store, paramsFromGenesis(genesis.at("params")));
  initProofKey(context, { node: genesis.at("verification_key"), version });
  const entered = genesis.at("entered").amount(0n);
  const left = genesis.at("left").amount(0n);
  if (left > entered) genesis.at("left").refuse("write no more than what has entered");
  // An upgrade adds the pool without a genesis section, and its account may already hold coins.
  if (!genesis.isAbsent) {
    const owed = entered - left + genesis.at("unowned").amount(0n);
    checkBalance(context, { genesis, owed, coins });
  }
  let transfers = 0n;
  for (const node of genesis.at("transfers").items()) {
    const height = node.at("height").whole(0n);
    writeTransfer(store, { index: transfers, height, ...notesFrom(store, node) });
    transfers++;
  }
  writeAccounting(store, { entered, left, transfers, reservations: 0n });
  addReservations(store, { list: genesis.at("reservations"), services });
  const frontier = frontierFrom(genesis.at("tree"));
  if (frontier.size !== 2n * transfers) {
    genesis.at("tree").refuse("write the tree of exactly these transfers");
  }
  writeFrontier(store, frontier);
  writeNewest(store, { root: bytesFromField(rootOf(frontier)), transfers });
  for (const node of genesis.at("anchors").items()) addAnchor(context, node);
}

/** The account must back all notes, or the last users to withdraw would lose their coins. */
function checkBalance(
  { store, block }: GenesisContext,
  accounting: { readonly genesis: GenesisNode; readonly owed: bigint; readonly coins: CoinKeeper },
): void {
  const { genesis, owed, coins } = accounting;
  const held = heldBy(store, { coins, denom: block.chain.denom });
  if (held === owed) return;
  genesis
    .at("entered")
    .refuse(`write what entered - left + unowned = ${held}, the balance of the pool's account`);
}

function heldBy(
  store: Store,
  { coins, denom }: { readonly coins: CoinKeeper; readonly denom: string },
): bigint {
  return coins.balance(store, { address: poolAccount, denom });
}

/** A missing reservation would commit without paying, and a stray one lock its notes for ever. */
function addReservations(
  store: Store,
  { list, services }: { readonly list: GenesisNode; readonly services: ShieldedServices },
): void {
  for (const node of list.items()) {
    const id = node.at("id").whole(0n);
    if (store.has(reservationKey(id))) node.at("id").refuse("write each reservation once");
    addReservation(store, { id, ...notesFrom(store, node) });
  }
  const fault = faultOfReservations(store, services.idsPayingShielded(store));
  if (fault !== undefined) list.refuse(`write those of app_state.across, as exported: ${fault}`);
}

type Notes = Pick<StoredTransfer, "nullifiers" | "outputs">;

function notesFrom(store: Store, node: GenesisNode): Notes {
  const nullifiers = Array.from(node.at("nullifiers").items(), numberFrom);
  const outputs = Array.from(node.at("outputs").items(), (output) => {
    const ciphertext = output.at("ciphertext").bytes();
    if (ciphertext.length !== ciphertextBytes) {
      output.at("ciphertext").refuse(`write ${ciphertextBytes} bytes`);
    }
    return { commitment: numberFrom(output.at("commitment")), ciphertext };
  });
  if (nullifiers.length !== 2 || outputs.length !== 2) {
    node.refuse("write two nullifiers and two outputs");
  }
  for (const nullifier of nullifiers) {
    if (store.has(nullifierKey(nullifier))) node.at("nullifiers").refuse("write each of them once");
  }
  return { nullifiers, outputs };
}

function addAnchor({ store }: GenesisContext, node: GenesisNode): void {
  const root = numberFrom(node.at("root"));
  writeAnchor(store, { root, transfers: node.at("transfers").whole(0n) });
  writeExpiry(store, { time: node.at("expires").whole(0n), root });
}

function numberFrom(node: GenesisNode): Uint8Array {
  const bytes = node.bytes();
  return fieldFromBytes(bytes) === undefined
    ? node.refuse("write 32 bytes below the field's order")
    : bytes;
}

function frontierFrom(node: GenesisNode): Frontier {
  if (node.isAbsent) return emptyFrontier;
  return decodeFrontier(node.bytes()) ?? node.refuse("write the tree as it was exported");
}

/** @yields a pause */
export function* exportGenesis(
  { store, block }: QueryContext,
  { coins, readKey }: { readonly coins: CoinKeeper; readonly readKey: KeyReader },
): Work<JsonObject> {
  const { entered, left } = readAccounting(store);
  const held = heldBy(store, { coins, denom: block.chain.denom });
  const reservations = yield* exportList(store, {
    prefix: reservationsPrefix,
    take(_, value) {
      const { id, ...notes } = reservationWire.decode(value);
      return { id: id.toString(), ...notesToJson(notes) };
    },
  });
  return {
    params: paramsToJson(readParams(store)),
    verification_key: readKey(store)?.id ?? "",
    entered: entered.toString(),
    left: left.toString(),
    // Coins sent to the account before the pool existed, which back no note.
    unowned: (held - (entered - left)).toString(),
    tree: base64FromBytes(encodeFrontier(readFrontier(store))),
    anchors: yield* exportList(store, {
      prefix: expiryPrefix,
      take(key) {
        const { time, root } = expiryFromKey(key);
        const transfers = transfersUnder(store, root).toString();
        return { root: base64FromBytes(root), transfers, expires: time.toString() };
      },
    }),
    transfers: yield* exportList(store, {
      prefix: transfersPrefix,
      take: (_, value) => transferToJson(value),
    }),
    ...(reservations.length === 0 ? {} : { reservations }),
  };
}

function transferToJson(value: Uint8Array): JsonObject {
  const { height, ...notes } = shieldedWires.storedTransferWire.decode(value);
  return { height: height.toString(), ...notesToJson(notes) };
}

function notesToJson({ nullifiers, outputs }: Notes): JsonObject {
  return {
    nullifiers: nullifiers.map(base64FromBytes),
    outputs: outputs.map(({ commitment, ciphertext }) => ({
      commitment: base64FromBytes(commitment),
      ciphertext: base64FromBytes(ciphertext),
    })),
  };
}
