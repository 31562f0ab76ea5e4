/**
 * Saves a scan, so that the next one resumes from it. It reveals payments, so it is encrypted with
 * a key derived from the viewing key. If the file is lost, the pool is scanned again.
 */
import { bytesFromText, concatBytes, hexFromBytes, textFromBytes } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import { randomBytes, readCached, writeCached } from "#platform";
import { emptyScan, scanFromText, textFromScan, type Reader, type Scan } from "./scan.ts";

/** A file of any other version is ignored. */
const version = "pyralog shielded scan 2";
const saltBytes = 32;

export class ScanFile {
  readonly #path: string;
  readonly #reader: Reader;

  constructor(place: { readonly home: string; readonly chainId: string; readonly reader: Reader }) {
    const { key } = place.reader;
    const name = sha256(bytesFromText(`${place.chainId} ${key.owner}`)).subarray(0, 16);
    this.#path = `${place.home}/shield/${hexFromBytes(name)}.scan`;
    this.#reader = place.reader;
  }

  /** Returns an empty scan if the file is missing or this key cannot decrypt it. */
  async load(): Promise<Scan> {
    const bytes = await readCached(this.#path);
    if (bytes === undefined) return emptyScan;
    const key = this.#keyFor(bytes.subarray(0, saltBytes));
    const text = this.#reader.cipher.open(key, bytes.subarray(saltBytes));
    return text === undefined ? emptyScan : scanFromText(textFromBytes(text));
  }

  save(scan: Scan): Promise<void> {
    const salt = randomBytes(saltBytes);
    const sealed = this.#reader.cipher.seal(this.#keyFor(salt), bytesFromText(textFromScan(scan)));
    return writeCached(this.#path, concatBytes([salt, sealed]));
  }

  #keyFor(salt: Uint8Array): Uint8Array {
    return sha256(concatBytes([bytesFromText(version), this.#reader.key.outgoingKey, salt]));
  }
}
