/** Hash routing: `#/blocks/7` is the page `blocks` with the argument `7`. */
import { signal } from "@preact/signals";

function read(): { readonly page: string; readonly argument: string } {
  const [page = "", ...rest] = location.hash.replace(/^#\/?/, "").split("/");
  try {
    return { page, argument: decodeURIComponent(rest.join("/")) };
  } catch {
    return { page, argument: rest.join("/") };
  }
}

export const route = signal(read());
addEventListener("hashchange", () => (route.value = read()));

export function href(page: string, argument: string | bigint = ""): string {
  return argument === "" ? `#/${page}` : `#/${page}/${encodeURIComponent(String(argument))}`;
}

/** Returns undefined unless the argument is a number, such as a proposal's. */
export function idIn(argument: string): bigint | undefined {
  return /^\d{1,18}$/.test(argument) ? BigInt(argument) : undefined;
}
