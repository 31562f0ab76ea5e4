import type { LinkConditions, LinkControl } from "#io";

/** The process that started this one may make its links bad: for chains for development only. */
export function acceptParentControl(links: LinkControl): void {
  process.on("message", (order: unknown) => {
    if (isLinkOrder(order)) links.set(order.links);
  });
}

/** Who starts a process could do anything with it: only other kinds of messages are told apart. */
function isLinkOrder(order: unknown): order is { readonly links: LinkConditions } {
  return typeof order === "object" && order !== null && "links" in order;
}
