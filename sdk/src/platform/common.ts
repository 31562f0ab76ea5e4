import { ChainError } from "@pyralog/chain/base";

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms);
  });
}

export function randomBytes(length: number): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(length));
}

/** The browser's form of a call that needs files or sockets. It rejects with `NODE_ONLY`. */
export function nodeOnly(message: string): () => Promise<never> {
  return () => Promise.reject(new ChainError({ code: "NODE_ONLY", message }));
}
