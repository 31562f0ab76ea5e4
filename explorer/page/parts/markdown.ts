/**
 * Renders untrusted Markdown. Only `marked`'s lexer is used: tokens become elements, HTML stays
 * text, and an image becomes a link, so that the text can make the browser load nothing.
 */
import { Lexer, type MarkedToken, type Token, type Tokens } from "marked";
import { h, type ComponentChildren } from "preact";
import { outsideLink } from "./outside-link.ts";

/** The lexer takes quadratic time on some inputs, so longer text is shown as it is. */
const lengthMax = 20_000;
const depthMax = 12;
/** Tokens that only wrap their content. */
const tags = new Map(
  Object.entries({
    paragraph: "p",
    list_item: "li",
    blockquote: "blockquote",
    strong: "strong",
    em: "em",
    del: "del",
    br: "br",
    hr: "hr",
  }),
);
const standard = /^(?:code|codespan|heading|list|checkbox|table|link|image|text|escape|html)$/;
const entities = new Map(Object.entries({ amp: "&", lt: "<", gt: ">", quot: '"', nbsp: "\u00a0" }));

export function renderMarkdown(text: string): ComponentChildren {
  const safe = text.replaceAll(/\p{Bidi_Control}/gu, "?");
  const tokens = safe.length > lengthMax ? undefined : lex(safe);
  return tokens === undefined ? h("p", { class: "text" }, safe) : renderAll(tokens, 0);
}

/** Returns undefined if the text is nested too deeply for the stack. */
function lex(text: string): readonly Token[] | undefined {
  try {
    return new Lexer({ gfm: true, breaks: true }).lex(text);
  } catch {
    return undefined;
  }
}

function renderAll(tokens: readonly Token[], depth: number): ComponentChildren[] {
  return tokens.map((token) => (depth < depthMax ? render(token, depth + 1) : token.raw));
}

/** The other tokens, blank lines and link definitions, show nothing. */
function isStandard(token: Token): token is MarkedToken {
  return standard.test(token.type);
}

function render(token: Token, depth: number): ComponentChildren {
  const inner =
    "tokens" in token && token.tokens !== undefined ? renderAll(token.tokens, depth) : undefined;
  const tag = tags.get(token.type);
  if (tag !== undefined) return h(tag, null, inner);
  if (!isStandard(token)) return null;
  return renderBlock(token, { inner, depth }) ?? renderInline(token, inner);
}

function renderBlock(
  token: MarkedToken,
  { inner, depth }: { readonly inner: ComponentChildren; readonly depth: number },
): ComponentChildren {
  // The page has its own h1 and h2.
  if (token.type === "heading") return h(token.depth <= 2 ? "h3" : "h4", null, inner);
  if (token.type === "code") return h("pre", null, token.text);
  if (token.type === "table") return table(token, depth);
  if (token.type === "html" && token.block) return h("p", { class: "text" }, token.raw.trim());
  if (token.type !== "list") return undefined;
  const items = renderAll(token.items, depth);
  return token.ordered ? h("ol", { start: Number(token.start) }, items) : h("ul", null, items);
}

function renderInline(token: MarkedToken, inner: ComponentChildren): ComponentChildren {
  if (token.type === "text") return inner ?? withoutEntities(token.text);
  if (token.type === "escape") return token.text;
  if (token.type === "codespan") return h("code", null, token.text);
  if (token.type === "checkbox") return token.checked ? "☑ " : "☐ ";
  if (token.type === "link") return outsideLink(token.href, { label: inner, text: token.text });
  if (token.type !== "image") return token.raw;
  return outsideLink(token.href, { label: `Image: ${token.text}`, text: "" });
}

function table({ header, rows }: Tokens.Table, depth: number): ComponentChildren {
  const row = (cells: readonly Tokens.TableCell[]): ComponentChildren =>
    h(
      "tr",
      null,
      cells.map(({ header: isHead, align, tokens }) =>
        h(isHead ? "th" : "td", { class: align === "right" ? "number" : "" }, [
          renderAll(tokens, depth),
        ]),
      ),
    );
  const whole = h("table", null, h("thead", null, row(header)), h("tbody", null, rows.map(row)));
  return h("div", { class: "scrolls", tabIndex: 0, role: "group", "aria-label": "Table" }, whole);
}

function withoutEntities(text: string): string {
  return text.replaceAll(/&(\w+);/g, (whole, name: string) => entities.get(name) ?? whole);
}
