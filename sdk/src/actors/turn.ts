/** Runs a handler on a copy of the state, and collects its effects. Nothing is written here. */
import { randomUUID } from "node:crypto";
import { invalid } from "./errors.ts";
import { encoded, jsonOf, nextOrder, textOfMail, type Mail } from "./layout.ts";
import { actorLimits } from "./limits.ts";
import type { Actor, ActorAddress, ActorType } from "./types.ts";
import { within } from "./within.ts";

export interface Turn {
  readonly definition: ActorType;
  readonly actor: ActorAddress;
  /** As JSON; undefined if there is none. */
  readonly state: string | undefined;
  readonly mail: Mail;
  readonly messageId: string;
  readonly timeoutMs: number;
}

/** Values are JSON. */
export interface Effects {
  readonly state: string | undefined;
  readonly reply: string;
  readonly sent: readonly (ActorAddress & { readonly value: string })[];
  /** By name; undefined cancels. */
  readonly timers: ReadonlyMap<string, string | undefined>;
}

/** @throws whatever the handler throws, or ActorError beyond a limit */
export async function runTurn(turn: Turn): Promise<Effects> {
  const { definition, actor, mail, messageId, timeoutMs } = turn;
  const handler = Object.hasOwn(definition.on, mail.method)
    ? definition.on[mail.method]
    : undefined;
  if (handler === undefined) throw invalid(`${actor.type} has no method ${mail.method}`);
  const sent: Effects["sent"][number][] = [];
  const timers = new Map<string, string | undefined>();
  let [bytes, isOver] = [0, false];
  const counted = (value: string): string => {
    const { effectsMax, effectsBytesMax } = actorLimits;
    bytes += Buffer.byteLength(value);
    if (isOver) throw invalid("the handler has ended: await everything that sends or sets timers");
    if (sent.length + timers.size < effectsMax && bytes <= effectsBytesMax) return value;
    throw invalid(
      `a turn has at most ${effectsMax} messages and timers, of ${effectsBytesMax} bytes`,
    );
  };
  const own: Actor<unknown> = {
    ...actor,
    messageId,
    state: JSON.parse(turn.state ?? JSON.stringify(definition.initial ?? {})),
    send({ type, id, method, payload }) {
      for (const name of [type, id]) encoded(name);
      sent.push({ type, id, value: counted(textOfMail({ method, payload, order: nextOrder() })) });
    },
    setTimer(name, { afterMs, method, payload }) {
      encoded(name);
      if (!Number.isFinite(afterMs) || afterMs < 0) throw invalid("afterMs is a number, 0 or more");
      const timer = { method, payload, dueAt: Date.now() + afterMs, timerId: randomUUID() };
      timers.set(name, counted(textOfMail(timer)));
    },
    cancelTimer(name) {
      counted(encoded(name));
      timers.set(name, undefined);
    },
  };
  const run = async () => ({ value: await handler(own, structuredClone(mail.payload)) });
  const result = await within(timeoutMs, run()).finally(() => (isOver = true));
  if (result === undefined) throw new Error(`the handler took more than ${timeoutMs} ms`);
  const { stateBytesMax, valueBytesMax } = actorLimits;
  const reply = jsonOf(result, { what: "the reply", bytesMax: valueBytesMax });
  if (own.state === undefined) return { state: undefined, reply, sent, timers };
  const state = jsonOf(own.state, { what: "the state", bytesMax: stateBytesMax });
  return { state, reply, sent, timers };
}
