/** The rollup's messages. */
import { emptyResponseWire } from "@pyralog/chain/codec";
import { defineMessage, requireAuthority, type MessageType } from "@pyralog/chain/execution";
import {
  depositWire,
  exitWire,
  firstOpenRollupWire,
  forceExitWire,
  freezeWire,
  openRollupWire,
  submitBatchesWire,
  updateParamsWire,
} from "#rollup-wires";
import type { RollupServices } from "./escrow.ts";
import { exitAccount, freezeOverdue, openRollup } from "./lifecycle.ts";
import { parseDeposit, parseExit, parseQueueRequest, parseSubmission } from "./messages.ts";
import { checkParams, writeParams } from "./params.ts";
import { queueDeposit, queueForcedExit } from "./queue.ts";
import { proofsOwed, settle } from "./settle.ts";

export function rollupMessages(services: RollupServices, version: number): readonly MessageType[] {
  return [
    deposit(services),
    forceExit(services),
    submit(services, version),
    exit(services, version),
    freeze,
    version === 1 ? firstOpen : open,
    updateParams,
  ];
}

function named<Wire extends { readonly name: string }>(wire: Wire) {
  return { module: "rollup", wire, response: emptyResponseWire(`${wire.name}Response`) };
}

function deposit(services: RollupServices): MessageType {
  return defineMessage({
    ...named(depositWire),
    parse: parseDeposit,
    signers: ({ owner }) => [owner],
    execute(context, message) {
      queueDeposit(context, { ...message, services });
      return {};
    },
  });
}

function forceExit(services: RollupServices): MessageType {
  return defineMessage({
    ...named(forceExitWire),
    parse: parseQueueRequest,
    signers: ({ owner }) => [owner],
    execute(context, message) {
      queueForcedExit(context, { ...message, services });
      return {};
    },
  });
}

function submit(services: RollupServices, version: number): MessageType {
  return defineMessage({
    ...named(submitBatchesWire),
    parse: (message, addresses) => parseSubmission(message, { addresses, version }),
    signers: ({ submitter }) => [submitter],
    owed: (context, { parsed: submission }) => proofsOwed(context, { submission, services }),
    execute(context, submission) {
      settle(context, { submission, services });
      return {};
    },
  });
}

function exit(services: RollupServices, version: number): MessageType {
  return defineMessage({
    ...named(exitWire),
    parse: (message, addresses) => parseExit(message, { addresses, version }),
    signers: ({ sender }) => [sender],
    execute(context, message) {
      exitAccount(context, { ...message, services });
      return {};
    },
  });
}

const freeze = defineMessage({
  ...named(freezeWire),
  parse: ({ sender, rollupId }, addresses) => ({
    sender: addresses.require(sender, "sender"),
    rollupId,
  }),
  signers: ({ sender }) => [sender],
  execute(context, { rollupId }) {
    freezeOverdue(context, rollupId);
    return {};
  },
});

const open = defineMessage({
  ...named(openRollupWire),
  parse: ({ authority, ...opening }, addresses) => ({
    authority: addresses.require(authority, "authority"),
    ...opening,
  }),
  signers: ({ authority }) => [authority],
  execute(context, { authority, ...opening }) {
    requireAuthority(context, authority);
    openRollup(context, { ...opening, version: 2 });
    return {};
  },
});

const firstOpen = defineMessage({
  ...named(firstOpenRollupWire),
  parse: ({ authority, batchSize }, addresses) => ({
    authority: addresses.require(authority, "authority"),
    batchSize,
  }),
  signers: ({ authority }) => [authority],
  execute(context, { authority, batchSize }) {
    requireAuthority(context, authority);
    openRollup(context, { batchSize, proofSystem: "", version: 1 });
    return {};
  },
});

/** A running deadline keeps what it has left. */
const updateParams = defineMessage({
  ...named(updateParamsWire),
  parse: ({ authority, params }, addresses) => ({
    authority: addresses.require(authority, "authority"),
    params,
  }),
  signers: ({ authority }) => [authority],
  execute(context, { authority, params }) {
    requireAuthority(context, authority);
    writeParams(context.store, checkParams(params, context.block.chain));
    return {};
  },
});
