import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { isValidElement } from "preact";
import { renderMarkdown } from "../page/parts/markdown.ts";

/** Elements as `name[href](children)`. */
function outline(node: unknown, seen: { tags: string[]; links: string[] }): string {
  if (Array.isArray(node)) return node.map((child) => outline(child, seen)).join("");
  if (!isValidElement(node)) return typeof node === "string" ? node : "";
  const { children, href, ...others }: Record<string, unknown> = { ...node.props };
  assert.ok(!("src" in others) && !("dangerouslySetInnerHTML" in others));
  seen.tags.push(String(node.type));
  if (typeof href === "string") seen.links.push(href);
  return `${String(node.type)}${typeof href === "string" ? `[${href}]` : ""}(${outline(children, seen)})`;
}

const shown = (text: string) => outline(renderMarkdown(text), { tags: [], links: [] });

describe("a proposal's Markdown", () => {
  it("becomes headings, lists, emphasis, code and tables", () => {
    assert.equal(
      shown("# Why\r\n\r\n- **a** &amp; `b<c`\r\n- _d_\r\n\r\n| x |\n| - |\n| 1 |"),
      "h3(Why)ul(li(strong(a) & code(b<c))li(em(d)))div(table(thead(tr(th(x)))tbody(tr(td(1)))))",
    );
  });

  it("keeps HTML as text, loads no image, and names the host behind a link", () => {
    assert.equal(shown("<img src=x onerror=alert(1)>"), "p(<img src=x onerror=alert(1)>)");
    assert.equal(shown("[run](javascript:alert(1))"), "p(run)");
    assert.equal(
      shown("![logo](https://b.example/i)"),
      "p(a[https://b.example/i](Image: logo)span( (b.example)))",
    );
    assert.equal(
      shown("[https://a.example](https://b.example)"),
      "p(a[https://b.example/](https://a.example)span( (b.example)))",
    );
    assert.equal(shown("https://a.example/x"), "p(a[https://a.example/x](https://a.example/x))");
  });

  it("shows text that is too long or nested too deeply as it is", () => {
    assert.match(shown(`${">".repeat(300)} deep`), /> deep/);
    assert.match(shown("*a* ".repeat(6_000)), /^p\(\*a\* /);
  });

  it("makes only harmless elements and web links from any text", () => {
    const pieces = ["[a](", "![a](", "javascript:x", "data:x", "//h", "https://h", ")", "<", ">"];
    const more = ["<script>", "<a href=x>", "\n", "\n\n", "# ", "- ", "1. ", "`", "*", "[a]: "];
    const harmless = /^(?:p|h[34]|[uo]l|li|a|span|em|strong|code|pre|blockquote|[bh]r)$/;
    fc.assert(
      fc.property(fc.array(fc.constantFrom(...pieces, ...more), { size: "medium" }), (parts) => {
        const seen = { tags: [] as string[], links: [] as string[] };
        outline(renderMarkdown(parts.join("")), seen);
        for (const tag of seen.tags) assert.match(tag, harmless);
        for (const link of seen.links) assert.match(link, /^https?:\/\//);
      }),
    );
  });
});
