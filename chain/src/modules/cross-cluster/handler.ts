import { defineMessage, defineUpdateParams, type MessageType } from "#execution";
import { takeAnswers } from "./answer.ts";
import { bindingOf } from "./binding.ts";
import { parseAnswers, parseSubmit } from "./messages.ts";
import { checkParams, writeParams } from "./params.ts";
import type { PoolKeeper, VersionedServices } from "./services.ts";
import { submit } from "./submit.ts";
import {
  answersResponseWire,
  answersWire,
  submitResponseWire,
  submitShieldedResponseWire,
  submitShieldedWire,
  submitWire,
  updateParamsWire,
} from "./wire.ts";

export function acrossMessages(services: VersionedServices): readonly MessageType[] {
  return [
    defineMessage({
      module: "across",
      wire: submitWire,
      response: submitResponseWire,
      parse: parseSubmit,
      signers: ({ sender }) => [sender],
      execute: (context, submission) => ({ id: submit(context, { submission, services }) }),
    }),
    defineMessage({
      module: "across",
      wire: answersWire,
      response: answersResponseWire,
      parse: parseAnswers,
      signers: ({ agent }) => [agent],
      execute(context, message) {
        takeAnswers(context, { message, services });
        return {};
      },
    }),
    updateParams,
    ...(services.pool === undefined ? [] : [submitShielded(services, services.pool)]),
  ];
}

function submitShielded(services: VersionedServices, pool: PoolKeeper): MessageType {
  return defineMessage({
    module: "across",
    wire: submitShieldedWire,
    response: submitShieldedResponseWire,
    parse(message, addresses) {
      const { shieldedPayment: payment } = message;
      pool.check(payment);
      return { ...parseSubmit(message, addresses), payment, binding: bindingOf(message) };
    },
    signers: ({ sender }) => [sender],
    owed: (context, { parsed }) => [pool.proofOf(context, parsed)],
    execute(context, { payment, ...rest }) {
      const id = submit(context, { submission: { ...rest, hasShieldedPayment: true }, services });
      pool.reserve(context, { id, payment });
      return { id };
    },
  });
}

const updateParams: MessageType = defineUpdateParams({
  module: "across",
  wire: updateParamsWire,
  parse: checkParams,
  apply: ({ store }, params) => writeParams(store, params),
});
