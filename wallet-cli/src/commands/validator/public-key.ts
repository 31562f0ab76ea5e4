import { bytesFromBase64, ChainError } from "@pyralog/chain/base";
import { usage } from "@pyralog/sdk/context";
import { fieldsOf, isObject, parseJson, readInputFile } from "@pyralog/sdk/files";

const types = new Set<unknown>(["/cosmos.crypto.ed25519.PubKey", "tendermint/PubKeyEd25519"]);

/** JSON as the SDK or CometBFT writes a key, the base64 alone, or a file with either. */
export function publicKeyFrom(argument: string): Uint8Array {
  const isInline = argument.includes("{") || argument.endsWith("=");
  const text = (isInline ? argument : readInputFile(argument)).trim();
  const place = isInline ? "--pubkey" : argument;
  const key = text.startsWith("{") ? keyIn(parseJson(text, place), place) : text;
  try {
    const bytes = bytesFromBase64(key);
    if (bytes.length === 32) return bytes;
  } catch (error) {
    if (!(error instanceof ChainError)) throw error;
  }
  throw usage(
    "--pubkey is no validator's key: give what `pyralogd show-validator --home DIR` prints, " +
      "or a file that holds it",
  );
}

function keyIn(json: unknown, place: string): string {
  // priv_validator_key.json and a genesis validator hold the key under this name.
  const inner = isObject(json) && "pub_key" in json ? json["pub_key"] : json;
  const isAmino = isObject(inner) && "value" in inner;
  const [typeName, keyName] = isAmino ? ["type", "value"] : ["@type", "key"];
  const fields = fieldsOf(inner, { place, names: [typeName, keyName] });
  if (typeName in fields && !types.has(fields[typeName])) {
    throw usage(`${place}: ${typeName} must be ${[...types].join(" or ")}`);
  }
  const key = fields[keyName];
  if (typeof key === "string") return key;
  throw usage(`${place}: ${keyName} must be the key in base64`);
}
