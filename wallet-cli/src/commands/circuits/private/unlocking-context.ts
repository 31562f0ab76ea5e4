import type { SecretPart } from "@pyralog/sdk/files";
import { Context } from "../../context.ts";

/** Decrypting and signing both need the key; its password is asked for once. */
export class UnlockingContext extends Context {
  #secret: Promise<SecretPart> | undefined;

  constructor({ options, output, prompter, rpc }: Context) {
    super(options, { output, prompter, rpc });
  }

  override unlock(name: string): Promise<SecretPart> {
    return (this.#secret ??= super.unlock(name));
  }
}
