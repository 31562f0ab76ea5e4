/** The start of a connection: TLS, a cancel request, or a login. */
import { assert } from "@pyralog/chain/base";
import type { FieldReader } from "../fields.ts";
import { postgresLimits as limits } from "../limits.ts";
import { fatal, PostgresError } from "../postgres-error.ts";
import type { Channel } from "./channel.ts";
import type { Login, Steps } from "./effects.ts";
import * as replies from "./replies.ts";
import { initialSettings, withSetting, type Settings } from "./settings.ts";

export interface Started {
  readonly login: Login;
  readonly settings: Settings;
}

const version = 3 << 16;
const [cancelCode, tlsCode, gssCode] = [80_877_102, 80_877_103, 80_877_104];

// Undefined after a cancel request.
export function* startUp(channel: Channel, hasTls: boolean): Steps<Started | undefined> {
  const offered = new Set([tlsCode, gssCode]);
  for (;;) {
    const body = yield* channel.body(limits.loginBytesMax);
    const code = body.int32();
    if (code === cancelCode) {
      yield { kind: "cancel", key: body.bytes() };
      return undefined;
    }
    if (!offered.delete(code))
      return yield* logIn(channel, parametersFrom(channel, { code, body }));
    // Bytes sent before the handshake must not pass for encrypted ones.
    if (channel.hasInput)
      throw fatal("protocolViolation", "unencrypted data follows a TLS request");
    const isAccepted = hasTls && code === tlsCode;
    channel.send(Buffer.from(isAccepted ? "S" : "N"));
    yield* channel.flush();
    if (isAccepted) yield { kind: "startTls" };
  }
}

function parametersFrom(
  channel: Channel,
  { code, body }: { readonly code: number; readonly body: FieldReader },
): Map<string, string> {
  if (code >> 16 !== version >> 16) {
    const asked = `${code >>> 16}.${code & 0xff_ff}`;
    throw fatal("featureNotSupported", `unsupported frontend protocol ${asked}: use 3.0`);
  }
  const parameters = new Map<string, string>();
  for (let name = body.string(); name !== ""; name = body.string()) {
    parameters.set(name, body.string());
  }
  const options = [...parameters.keys()].filter((name) => name.startsWith("_pq_."));
  for (const name of options) parameters.delete(name);
  if (code > version || options.length > 0)
    channel.send(replies.negotiateVersion(version, options));
  return body.end(parameters);
}

function* logIn(channel: Channel, parameters: ReadonlyMap<string, string>): Steps<Started> {
  const user = parameters.get("user") ?? "";
  if (user === "") throw fatal("invalidAuthorizationSpecification", "no user name was given");
  const database = parameters.get("database") ?? "";
  const login = { user, database: database === "" ? user : database };
  let answer = yield { kind: "logIn", login };
  if (answer.kind === "needsPassword") {
    channel.send(replies.passwordRequest);
    if ((yield* channel.type()) !== "p") throw fatal("protocolViolation", "expected a password");
    const body = yield* channel.body(limits.loginBytesMax);
    answer = yield { kind: "logIn", login, password: body.end(body.string()) };
  }
  assert(answer.kind === "loggedIn", "a login with a password succeeds or fails");
  channel.send(replies.authenticationOk);
  const settings = settingsFrom(channel, { user, parameters });
  channel.send(replies.backendKey(answer.key));
  return { login, settings };
}

function settingsFrom(
  channel: Channel,
  { user, parameters }: { readonly user: string; readonly parameters: ReadonlyMap<string, string> },
): Settings {
  let settings = initialSettings(user);
  for (const [name, value] of [...optionsFrom(parameters.get("options") ?? ""), ...parameters]) {
    const key = name.toLowerCase();
    if (["user", "database", "options"].includes(key)) continue;
    try {
      settings = withSetting(settings, [key, value]);
    } catch (error) {
      // JDBC always sends its machine's zone, and converts times itself.
      if (key !== "timezone" || !(error instanceof PostgresError)) throw error;
      channel.send(replies.warning("warning", `the session's time zone is UTC, not ${value}`));
    }
  }
  return settings;
}

/** `-c name=value` or `--name=value`, with a backslash before a space in the value. */
function optionsFrom(options: string): readonly (readonly [string, string])[] {
  const words = options.match(/(?:\\[^]|[^\s\\])+/g) ?? [];
  return words
    .filter((word) => word !== "-c")
    .map((word) => {
      const [, name, value] = /^(?:-c|--)?([^=]+)=([^]*)$/.exec(word) ?? [];
      if (name === undefined || value === undefined) {
        throw fatal("syntaxError", `invalid option "${word}": write -c name=value`);
      }
      return [name.replaceAll("-", "_"), value.replaceAll(/\\([^])/g, "$1")];
    });
}
