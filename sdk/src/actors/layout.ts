/** The keys and values under the actors' prefix. Names are percent-encoded, values are JSON. */
import { crc32 } from "node:zlib";
import { invalid, textOf } from "./errors.ts";
import { actorLimits } from "./limits.ts";
import type { ActorAddress, ActorMessage } from "./types.ts";

/** A message or a timer as it is stored. */
export interface Mail extends ActorMessage {
  /** From a client: its id is remembered, with the reply. */
  readonly isRemembered?: boolean;
  /** The key that a caller watches for `order`, a space and the reply. Calls share it. */
  readonly replyTo?: string;
  /** The message's order within one revision; see `nextOrder`. */
  readonly order?: number;
  /** In milliseconds since the epoch. */
  readonly dueAt?: number;
  /** Unique for each timer set, whereas a timer's name is reused. */
  readonly timerId?: string;
  readonly attempts?: number;
  readonly error?: string;
}

export interface Reply {
  readonly value?: unknown;
  readonly error?: string;
}

export const notAMessage = "(not a message)";

export type MailKind = "messages" | "timers";

export class Layout {
  readonly prefix: string;

  constructor(prefix = "/actors/") {
    if (typeof prefix !== "string" || !prefix.endsWith("/")) {
      throw invalid("the actors' prefix ends with a slash, such as /actors/");
    }
    this.prefix = prefix;
  }

  readonly workers = (): string => `${this.prefix}workers/`;
  readonly owners = (): string => `${this.prefix}owners/`;
  /** Per bucket: a method that a waiting message needs its owner to have. */
  readonly wanted = (): string => `${this.prefix}wanted/`;
  readonly deadLetters = (): string => `${this.prefix}dead/`;
  readonly replies = (client: string): string => `${this.prefix}replies/${client}/`;
  readonly state = (actor: ActorAddress): string => `${this.prefix}state/${pathOf(actor)}`;
  readonly bucket = (name: string): string => `${this.prefix}mail/${name}/`;

  mail(actor: ActorAddress, kind: MailKind): string {
    const id = encoded(actor.id);
    return `${this.bucket(bucketName(actor.type, crc32(id)))}${id}/${kind}/`;
  }

  /** Remembers that the actor has handled a message. */
  done(actor: ActorAddress, messageId: string): string {
    return `${this.prefix}done/${pathOf(actor)}/${encoded(messageId)}`;
  }

  deadLetter(actor: ActorAddress, messageId: string): string {
    return `${this.deadLetters()}${pathOf(actor)}/${encoded(messageId)}`;
  }
}

export function bucketName(type: string, number: number): string {
  return `${encoded(type)}/${number % actorLimits.buckets}`;
}

const pathOf = ({ type, id }: ActorAddress): string => `${encoded(type)}/${encoded(id)}`;

/** @throws ActorError `USAGE` */
export function encoded(name: unknown): string {
  const { nameLengthMax } = actorLimits;
  if (typeof name === "string" && name !== "" && name.length <= nameLengthMax) {
    if (name.isWellFormed()) return encodeURIComponent(name);
  }
  throw invalid(
    `a type, an id, a method or a timer's name is text of 1 to ${nameLengthMax} characters`,
  );
}

/** The last names of a key; undefined if this library has not written it. */
export function namesIn(key: string, count: number): readonly string[] | undefined {
  const parts = key.split("/").slice(-count);
  try {
    const names = parts.map((part) => decodeURIComponent(part));
    return names.every((name, at) => encoded(name) === parts[at]) ? names : undefined;
  } catch {
    return undefined;
  }
}

/** Rejects values that JSON would silently change. @throws ActorError `USAGE` */
export function jsonOf(value: unknown, limit: { what: string; bytesMax: number }): string {
  const { what, bytesMax } = limit;
  let text: string;
  try {
    text = JSON.stringify(value, (_, item: unknown) => exact(item)) ?? "null";
  } catch (error) {
    throw invalid(`${what} is not JSON: ${textOf(error)}`);
  }
  const bytes = Buffer.byteLength(text);
  if (bytes <= bytesMax) return text;
  throw invalid(`${what} has ${bytes} bytes as JSON, and the limit is ${bytesMax}`);
}

function exact(item: unknown): unknown {
  if (typeof item === "number" && !Number.isFinite(item)) throw new Error(`it holds ${item}`);
  if (item instanceof Map || item instanceof Set) throw new Error("it holds a Map or a Set");
  if (typeof item === "function" || item instanceof Promise) {
    throw new TypeError("it holds a function or a promise");
  }
  return item;
}

let lastOrder = 0;

/** A microsecond timestamp that is strictly increasing within a process. */
export function nextOrder(): number {
  lastOrder = Math.max(lastOrder + 1, 1000 * Date.now());
  return lastOrder;
}

export function textOfMail(mail: Mail): string {
  encoded(mail.method);
  jsonOf(mail.payload, { what: "the payload", bytesMax: actorLimits.valueBytesMax });
  return JSON.stringify(mail);
}

/** The prefix may hold arbitrary text; anything that is not a message becomes a dead letter. */
export function mailFrom(text: string): Mail {
  try {
    const mail: Mail = JSON.parse(text);
    const counts = [mail.order, mail.dueAt, mail.attempts];
    const isMail =
      typeof mail.method === "string" &&
      mail.method !== "" &&
      counts.every((n) => Number.isFinite(n ?? 0));
    if (isMail && typeof (mail.replyTo ?? "") === "string") return mail;
  } catch {
    // Fall through: invalid JSON is not a message either.
  }
  return { method: notAMessage, payload: text.slice(0, 1000) };
}
