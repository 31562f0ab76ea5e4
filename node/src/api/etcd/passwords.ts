/** Salted scrypt password hashing. It is slow by design, so it has a bounded thread queue. */
import { randomBytes, scrypt, timingSafeEqual } from "node:crypto";
import { ClusterError } from "#cluster/mvcc";
import { etcdLimits as limits } from "./limits.ts";

const cost = { N: 16_384, r: 8, p: 1 } as const;
const [saltBytes, hashBytes] = [16, 32];

export class Passwords {
  #waiting = 0;
  /** The last job of each thread that hashing may use. */
  readonly #lanes: Promise<unknown>[] = [];

  async hash(password: string): Promise<string> {
    const salt = randomBytes(saltBytes);
    const hash = await this.#derive(password, salt);
    return `scrypt:${salt.toString("base64")}:${hash.toString("base64")}`;
  }

  /** Takes as long for an unknown user, so that timing does not reveal which users exist. */
  async isRight(password: string, hashed: string | undefined): Promise<boolean> {
    const [, salt = "", hash = ""] = (hashed ?? "").split(":");
    const expected = Buffer.from(hash, "base64");
    const derived = await this.#derive(password, Buffer.from(salt, "base64"));
    return expected.length === derived.length && timingSafeEqual(expected, derived);
  }

  async #derive(password: string, salt: Buffer): Promise<Buffer> {
    if (this.#waiting >= limits.passwordsWaitingMax) throw new ClusterError("REQUESTS_TOO_MANY");
    this.#waiting++;
    const before = this.#lanes.length < limits.passwordThreadsMax ? undefined : this.#lanes.shift();
    const start = (): Promise<Buffer> => derive(password, salt);
    const job = before === undefined ? start() : before.then(start, start);
    this.#lanes.push(job);
    try {
      return await job;
    } finally {
      this.#waiting--;
    }
  }
}

/** All ports share one queue, as they share the process's threads. */
export const sharedPasswords: Passwords = new Passwords();

function derive(password: string, salt: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    scrypt(password, salt, hashBytes, cost, (error, derived) => {
      if (error === null) resolve(derived);
      else reject(error);
    });
  });
}
