import { CommandError } from "#context";

export function notFinal(hash: string, what: string): CommandError {
  const message = `${what}; before you send again, look with \`pyralog tx wait ${hash}\``;
  return new CommandError({ code: "NOT_FINAL", message, facts: { hash } });
}
