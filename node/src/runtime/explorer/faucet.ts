/** The faucet of a local network. The node has no funded key: the process that started it pays. */

const answerMsMax = 60_000;

/** Undefined without a message channel to a parent. One payment is made at a time. */
export function parentFaucet(): ((address: string) => Promise<void>) | undefined {
  if (process.send === undefined) return undefined;
  let settle: ((problem: unknown) => void) | undefined;
  process.on("message", (message: unknown) => {
    if (typeof message === "object" && message !== null && "faucetProblem" in message) {
      settle?.(message.faucetProblem);
    }
  });
  return async (address) => {
    if (settle !== undefined) throw new Error("The faucet is paying someone else. Try again.");
    const { promise, resolve } = Promise.withResolvers<unknown>();
    settle = resolve;
    const timer = setTimeout(resolve, answerMsMax, "The faucet did not answer.").unref();
    process.send?.({ faucet: address }, (error: Error | null) => {
      if (error !== null) resolve("The local network's supervisor has stopped.");
    });
    const problem = await promise;
    clearTimeout(timer);
    settle = undefined;
    if (typeof problem === "string") throw new Error(problem);
  };
}
