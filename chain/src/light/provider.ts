/** Requests to a CometBFT RPC server, and the parsing of its answers. Nothing here is verified. */
import { defined, type Result } from "#base";
import {
  attempt,
  commitFromJson,
  createHeight,
  headerFromJson,
  JsonNode,
  restoreValidatorSet,
  validatorFromJson,
  validatorsMax,
  type Header,
  type Height,
  type Validator,
  type ValidatorSet,
} from "#types";
import { LightError } from "./light-error.ts";
import type { SignedHeader } from "./verify-header.ts";

export interface LightBlock extends SignedHeader {
  readonly validators: ValidatorSet;
}

export interface RpcCall {
  readonly method: string;
  readonly params: Readonly<Record<string, string | boolean>>;
}

export type LightRequest =
  | ({ readonly kind: "call"; readonly server: string } & RpcCall)
  | { readonly kind: "wait"; readonly ms: number };

/** The `result` of a call, or why there is none. A wait is answered with undefined. */
export type LightAnswer = Result<unknown, string> | undefined;

/** Yields requests to a driver, which resumes it with each answer. Throws `LightError`. */
export type LightWork<Value> = Generator<LightRequest, Value, LightAnswer>;

const validatorsPerPage = 100;

/**
 * Makes one call and parses its result.
 * @yields the call
 */
export function* fetchFrom<Value>(
  server: string,
  call: RpcCall & { readonly parse: (result: JsonNode) => Value },
): LightWork<Value> {
  const { method, params, parse } = call;
  const answer = defined(yield { kind: "call", server, method, params }, "a call is answered");
  if (answer.kind === "refused") {
    const message = `${server} does not answer \`${method}\`: ${answer.error}`;
    throw new LightError({ code: "SERVER_UNAVAILABLE", message, facts: { server, method } });
  }
  const parsed = attempt(() => parse(new JsonNode(answer.value)));
  if (parsed.kind === "ok") return parsed.value;
  throw invalidAnswer(server, `a malformed \`${method}\` (${parsed.error.message})`);
}

function invalidAnswer(server: string, what: string): LightError {
  const message = `${server} answers with ${what}; use another server`;
  return new LightError({ code: "ANSWER_INVALID", message, facts: { server } });
}

export function* fetchSignedHeader(
  server: string,
  height: Height | "latest",
): LightWork<SignedHeader> {
  const signed = yield* fetchFrom(server, {
    method: "commit",
    params: height === "latest" ? {} : { height: String(height) },
    parse: (result) => ({
      header: headerFromJson(result.get("signed_header").get("header").value),
      commit: commitFromJson(result.get("signed_header").get("commit").value),
    }),
  });
  if (height === "latest" || signed.header.height === height) return signed;
  throw invalidAnswer(server, `header ${signed.header.height} instead of ${height}`);
}

/**
 * The name of the consensus engine, for a message; undefined if the server gives none.
 * @yields the call
 */
export function* fetchEngineName(server: string): LightWork<string | undefined> {
  const answer = yield { kind: "call", server, method: "status", params: {} };
  if (answer?.kind !== "ok") return undefined;
  const status = new JsonNode(answer.value);
  const name = attempt(() => status.get("node_info").get("other").get("consensus").text());
  return name.kind === "ok" && /^[a-z-]{1,32}$/.test(name.value) ? name.value : undefined;
}

export function* fetchLightBlock(server: string, height: Height | "latest"): LightWork<LightBlock> {
  const signed = yield* fetchSignedHeader(server, height);
  return { ...signed, validators: yield* fetchValidators(server, signed.header.height) };
}

/**
 * The validators with their proposer priorities, which no header commits to.
 * @yields a call for each page
 */
export function* fetchValidators(server: string, height: Height): LightWork<ValidatorSet> {
  const all: Validator[] = [];
  for (let page = 1; page * validatorsPerPage <= validatorsMax; page++) {
    const set = yield* fetchFrom(server, {
      method: "validators",
      params: { height: String(height), page: String(page), per_page: String(validatorsPerPage) },
      parse(result) {
        const listed = result.get("validators").list().slice(0, validatorsPerPage);
        all.push(...listed.map(({ value }) => validatorFromJson(value)));
        return all.length >= result.get("total").int64() ? restoreValidatorSet(all) : undefined;
      },
    });
    if (set !== undefined) return set;
  }
  throw invalidAnswer(server, "a list of validators that does not end");
}

/**
 * At least one header of the range, the highest first. Servers return at most 20.
 * @yields the call
 */
export function* fetchHeaders(
  server: string,
  range: { readonly from: bigint; readonly to: bigint },
): LightWork<readonly Header[]> {
  const headers = yield* fetchFrom(server, {
    method: "blockchain",
    params: { minHeight: String(createHeight(range.from)), maxHeight: String(range.to) },
    parse: (result) =>
      result
        .get("block_metas")
        .list()
        .map((meta) => headerFromJson(meta.get("header").value)),
  });
  const wanted = headers.filter(({ height }) => height >= range.from);
  if (wanted.length > 0) return wanted;
  throw invalidAnswer(server, `no header ${range.to}`);
}
