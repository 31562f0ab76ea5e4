/** noble throws a plain `Error` for an invalid point or tag, where libsodium returns a status. */
export function unlessInvalid<Value>(work: () => Value): Value | undefined {
  try {
    return work();
  } catch (error) {
    if (error instanceof Error) return undefined;
    throw error;
  }
}
