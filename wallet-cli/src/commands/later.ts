type Verb<Values extends readonly unknown[]> = (...values: Values) => Promise<void>;

/** A command whose module is loaded only when the command is called. */
export function later<Values extends readonly unknown[]>(
  load: () => Promise<Verb<Values>>,
): Verb<Values> {
  return async (...values) => (await load())(...values);
}
