import { h, type ComponentChildren } from "preact";

/**
 * A link that somebody else wrote. Only `http` and `https` are followed, and the host is shown
 * unless `text`, the label's source, is the address itself.
 */
export function outsideLink(
  address: string,
  { label, text }: { label: ComponentChildren; text: string } = { label: address, text: address },
): ComponentChildren {
  const url = URL.parse(address);
  if (url === null || !/^https?:$/.test(url.protocol)) return label;
  const attributes = { href: url.href, target: "_blank", rel: "noopener noreferrer nofollow ugc" };
  const isPlain = text === address && address.startsWith(url.origin) && url.username === "";
  return [h("a", attributes, label), !isPlain && h("span", { class: "muted" }, ` (${url.host})`)];
}
