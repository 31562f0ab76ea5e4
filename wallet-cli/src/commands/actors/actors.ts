/** `pyralog actors`: runs a module's actors, and sends messages to them. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { Json } from "@pyralog/chain/types";
import { ActorClient, ActorWorker, Layout, Store, type DeadLetter } from "@pyralog/sdk/actors";
import { plain } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import { CommandError, durations, quantityFrom, timeoutMsFrom, usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { accessOf, explained, type DataPlace } from "@pyralog/sdk/data";
import { isDryRun } from "../data/on-node.ts";

export interface ActorPlace extends DataPlace {
  readonly prefix: string | undefined;
}

export interface RunWords extends ActorPlace {
  readonly file: string;
  readonly lease: string | undefined;
  readonly attempts: string | undefined;
  readonly timeout: string | undefined;
  readonly methodWait: string | undefined;
  readonly retention: string | undefined;
}

export interface MessageWords extends ActorPlace {
  /** Type, id, method and payload. */
  readonly args: readonly string[];
  readonly id: string | undefined;
  readonly timeout: string | undefined;
}

interface Opened {
  readonly store: Store;
  readonly layout: Layout;
  readonly client: ActorClient;
}

async function onActors(
  context: Context,
  { place, work }: { readonly place: ActorPlace; readonly work: (on: Opened) => Promise<void> },
): Promise<void> {
  const layout = new Layout(place.prefix);
  const store = new Store(await accessOf(context, place));
  const client = new ActorClient(store, layout);
  try {
    await work({ store, layout, client });
  } catch (error) {
    throw explained(error, `readwrite on ${plain(layout.prefix)}`);
  } finally {
    client.close();
    store.close();
  }
}

const timeoutIn = ({ timeout }: Pick<RunWords, "timeout">): number | undefined =>
  timeout === undefined ? undefined : timeoutMsFrom(timeout);
const secondsIn = (text: string | undefined): number | undefined =>
  text === undefined ? undefined : Math.ceil(quantityFrom(text, durations) / 1000);
const jsonFrom = (value: unknown): Json => JSON.parse(JSON.stringify(value ?? null));

/** Runs until SIGINT or SIGTERM, or until its node's shard is removed. */
export async function runActors(context: Context, words: RunWords): Promise<void> {
  const { output } = context;
  const types = await load(words.file);
  const options = {
    leaseSeconds: secondsIn(words.lease),
    attempts: words.attempts === undefined ? undefined : Number(words.attempts),
    timeoutMs: timeoutIn(words),
    methodWaitSeconds: secondsIn(words.methodWait),
    retentionSeconds: secondsIn(words.retention),
    log: (line: string) => output.say(`${new Date().toISOString()} ${plain(line)}`),
  };
  const work = async ({ store, layout }: Opened): Promise<void> => {
    const worker = new ActorWorker({ store, layout, types, options });
    const hosted = `${worker.types.join(", ")} under ${layout.prefix}`;
    if (isDryRun(context, `host ${hosted}`)) return;
    const stopped = new Promise((end) => {
      process.once("SIGINT", end).once("SIGTERM", end);
    });
    await worker.start();
    const json = { event: "ready", types: worker.types, prefix: layout.prefix };
    output.answer({ json, text: `Hosting ${hosted} until Ctrl-C.` });
    await Promise.race([stopped, worker.ended]);
    await worker.stop();
  };
  try {
    await onActors(context, { place: words, work });
  } finally {
    // The module may have left timers or sockets open.
    setTimeout(() => process.exit(), 0).unref();
  }
}

/** Each export is an actor type, as is each property of the default export. */
async function load(file: string): Promise<Readonly<Record<string, unknown>>> {
  if (!existsSync(file)) throw usage(`there is no file ${file}; name a JavaScript module`);
  try {
    const loaded: Record<string, unknown> = await import(pathToFileURL(resolve(file)).href);
    const { default: all, "module.exports": _, ...named } = loaded;
    return { ...(typeof all === "object" ? all : {}), ...named };
  } catch (error) {
    throw usage(`${file} cannot be loaded: ${String(error)}`);
  }
}

function payloadFrom(text: string | undefined): unknown {
  try {
    return text === undefined ? undefined : JSON.parse(text);
  } catch {
    throw usage(`the payload is not JSON; write one such as '{"amount":5}' or '"text"'`);
  }
}

export function sendToActor(context: Context, words: MessageWords): Promise<void> {
  const [type = "", id = "", method = "", text] = words.args;
  const options = { payload: payloadFrom(text), id: words.id };
  const work = async ({ client }: Opened): Promise<void> => {
    if (isDryRun(context, `send ${method} to ${type} ${id}`)) return;
    const sent = await client.get(type, id).send(method, options);
    const known = `${type} ${id} has had the message ${sent.id} already`;
    context.output.answer({ json: sent, text: sent.isNew ? `sent as ${sent.id}` : known });
  };
  return onActors(context, { place: words, work });
}

export function callActor(context: Context, words: MessageWords): Promise<void> {
  const [type = "", id = "", method = "", text] = words.args;
  const options = { payload: payloadFrom(text), id: words.id, timeoutMs: timeoutIn(words) };
  const work = async ({ client }: Opened): Promise<void> => {
    if (isDryRun(context, `call ${method} of ${type} ${id}`)) return;
    const reply = jsonFrom(await client.get(type, id).call(method, options));
    context.output.answer({ json: { reply }, text: JSON.stringify(reply) });
  };
  return onActors(context, { place: words, work });
}

export function showActor(
  context: Context,
  words: Omit<MessageWords, "id" | "timeout">,
): Promise<void> {
  const [type = "", id = ""] = words.args;
  const work = async ({ client }: Opened): Promise<void> => {
    const found = await client.get(type, id).state();
    if (found === undefined) {
      throw new CommandError({ code: "KEY_UNKNOWN", message: `${type} ${id} has no state yet` });
    }
    context.output.answer({ json: { state: jsonFrom(found) }, text: JSON.stringify(found) });
  };
  return onActors(context, { place: words, work });
}

export function listDeadLetters(
  context: Context,
  words: ActorPlace & { readonly retries: boolean },
): Promise<void> {
  const work = async ({ client }: Opened): Promise<void> => {
    const letters: DeadLetter[] = [];
    for await (const letter of client.deadLetters()) letters.push(letter);
    if (!words.retries) {
      const rows = letters.map(({ type, id, method, messageId, error }) =>
        [type, id, method, messageId, error].map((cell) => plain(cell)),
      );
      const table = tableFromRows(["type", "id", "method", "message", "error"], rows);
      const text = rows.length === 0 ? "There are no dead letters." : table;
      return context.output.answer({ json: { deadLetters: jsonFrom(letters) }, text });
    }
    if (isDryRun(context, `send ${letters.length} dead letters again`)) return undefined;
    let retried = 0;
    for (const letter of letters) retried += Number(await client.retry(letter));
    return context.output.answer({ json: { retried }, text: `${retried} sent again` });
  };
  return onActors(context, { place: words, work });
}
