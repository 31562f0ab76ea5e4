/** Reads a compiled contract: Hardhat's JSON, or plain bytecode. */
import { existsSync, statSync } from "node:fs";
import { basename } from "node:path";
import type { Interface } from "ethers";
import { usage } from "@pyralog/sdk/context";
import { bytecodeFrom, interfaceFrom } from "@pyralog/sdk/contracts";
import { readTextFile } from "@pyralog/sdk/files";

export interface Artifact {
  readonly name: string;
  readonly bytecode: Uint8Array;
  /** Undefined if the file is plain bytecode. */
  readonly abi: Interface | undefined;
}

/** Far larger than any compiler's output for one contract. */
const fileBytesMax = 32 * 1024 * 1024;

/** @throws CommandError `USAGE` */
export async function artifactFromFile(path: string): Promise<Artifact> {
  const text = textIn(path);
  if (!/^\s*[[{]/.test(text)) {
    return { name: basename(path), bytecode: bytecodeFrom(text, path), abi: undefined };
  }
  const json = jsonFrom(text, path);
  const code = at(json, "bytecode");
  // Foundry nests the hex string in an object.
  const hex = typeof code === "string" ? code : at(code, "object");
  if (typeof hex !== "string") throw usage(`${path} has no "bytecode": name a compiled contract`);
  const name = at(json, "contractName");
  return {
    name: typeof name === "string" ? name : basename(path, ".json"),
    bytecode: bytecodeFrom(hex, path),
    abi: await interfaceFrom(at(json, "abi"), path),
  };
}

/** Reads the ABI from an artifact or a bare JSON array. @throws CommandError `USAGE` */
export async function abiFromFile(path: string): Promise<Interface> {
  const json = jsonFrom(textIn(path), path);
  return interfaceFrom(Array.isArray(json) ? json : at(json, "abi"), path);
}

function textIn(path: string): string {
  try {
    if (statSync(path).size <= fileBytesMax) return readTextFile(path);
  } catch (cause) {
    if (!existsSync(path)) throw usage(`there is no file ${path}`);
    throw usage(`${path} cannot be read: ${cause instanceof Error ? cause.message : ""}`);
  }
  throw usage(`${path} is larger than a compiled contract can be`);
}

function jsonFrom(text: string, path: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw usage(`${path} is no JSON`);
  }
}

function at(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
}
