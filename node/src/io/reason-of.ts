/** Why a connection failed, in one line, with what the error wraps. */
export function reasonOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(reasonOf).join("; ");
  if (!(error instanceof Error)) return String(error);
  if (error.name === "AbortError" || error.name === "TimeoutError") return "no answer in time";
  return error.cause === undefined ? error.message : `${error.message}: ${reasonOf(error.cause)}`;
}
