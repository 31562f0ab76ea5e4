/** Names of filters and subscriptions. Nobody guesses another's, and so nobody ends it. */
import { randomBytes } from "node:crypto";

/** A quantity: its first digit is no zero. */
export function createId(): string {
  return `0x1${randomBytes(15).toString("hex")}`;
}
