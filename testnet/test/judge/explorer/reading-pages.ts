/** The pages that only read, as part of the one visit of `explorer.test.ts`. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { it } from "mocha";
import type { LocalNetwork } from "../../e2e/a-local-network.ts";
import type { Visitor } from "./a-visitor.ts";
import { aBounty, aToken, proposalText } from "./exhibits.ts";

type Ready = LocalNetwork["ready"];

export interface Visit {
  readonly visitor: () => Visitor;
  readonly node: () => Ready["clusters"][number]["nodes"][number];
  readonly account: (name: string) => Ready["accounts"][number];
  readonly pyralog: (...args: readonly string[]) => string;
  readonly aFile: (name: string, content: object) => string;
}

export function readingPages({ visitor: current, node, account, pyralog, aFile }: Visit): void {
  it("shows a proposal's Markdown, who voted how, and the voter's profile", async () => {
    const visitor = current();
    const proposal = { title: "Longer votes", summary: proposalText, metadata: "none" };
    pyralog("gov", "propose", aFile("text.json", proposal), "--from=alice", "--yes");
    await visitor.open("governance");
    await visitor.presses(proposal.title);
    await visitor.page.waitForURL(/governance\/\d+$/);
    const id = visitor.page.url().split("/").at(-1) ?? "";
    pyralog("gov", "vote", id, "yes=0.7,no=0.3", "--from=op0", "--yes");
    await visitor.finds(".markdown h3:text('Why') ~ ul code");
    await visitor.sees("(forum.example)");
    await visitor.finds("tr:has-text('c0'):has-text('70% yes'):has-text('30% no')");
    await visitor.audit("markdown");
    await visitor.presses("c0");
    await visitor.finds("tr:has-text('Longer votes'):has-text('70% yes')");
    await visitor.sees(/^[1-9][\d,.]*%$/, ".stat:has-text('Yield')");
    await visitor.audit("validator", "dark");
  });

  it("decodes a token's calls and events, and others with the visitor's ABI", async () => {
    const visitor = current();
    const token = await aToken(node().ethereum, { from: account("alice"), to: account("bob") });
    await visitor.open("contracts");
    await visitor.finds("tr:has-text('Harbour Credit'):has-text('1,000,000 HBR')");
    await visitor.audit("contracts");
    await visitor.presses(token.address);
    await visitor.sees("Sends 12.5 HBR to");
    await visitor.types("Holder", account("bob").address);
    await visitor.presses("Look up");
    await visitor.sees("12.5 HBR", ".balance");
    const file = visitor.page.getByLabel("ABI file");
    await file.setInputFiles(aFile("other.json", { name: "no ABI" }));
    await visitor.sees("other.json has no ABI.");
    const inputs = [{ name: "reason", type: "string" }];
    const abi = `\ufeff${JSON.stringify({ abi: [{ type: "function", name: "pause", inputs }] })}\r\n`;
    await file.setInputFiles({ name: "a.json", mimeType: "text/plain", buffer: Buffer.from(abi) });
    await visitor.sees('Calls pause("audit") on');
    await visitor.presses("Events");
    await visitor.finds("tr:has-text('Transfer'):has-text('12.5 HBR')");
    await visitor.audit("contract", "dark");
    await visitor.searches(token.hash);
    await visitor.finds("tr:has-text('Event'):has-text('Transfer'):has-text('12.5 HBR')");
    await visitor.audit("call");
  });

  it("lists an account's dated history and its tokens, and exports it as the CLI does", async () => {
    const visitor = current();
    await visitor.open(`accounts/${account("bob").hex}`);
    await visitor.sees("12.5 HBR", ".holdings");
    await visitor.presses("Received");
    await visitor.finds("tr:has(time):has-text('Receives tokens from'):has-text('+12.5 HBR')");
    await visitor.finds("tr:has(time):has-text('Receives a payment from'):has-text('+1.5 PYR')");
    await visitor.presses("All");
    await visitor.audit("history");
    const saving = visitor.page.waitForEvent("download");
    await visitor.presses("Export CSV");
    const saved = readFileSync(await (await saving).path(), "utf8");
    assert.match(saved, /,payment,1\.5,PYR,/);
    assert.equal(saved, pyralog("account", "history", "bob", "--csv"));
  });

  it("shows a bounty with its inputs, outputs and prover", async () => {
    const visitor = current();
    await aBounty(node().rpc, account("carol"));
    await visitor.open("bounties");
    await visitor.finds("tr:has-text('factor'):has-text('1 of 2'):has-text('5 PYR')");
    await visitor.audit("bounties");
    await visitor.presses("Request 1");
    await visitor.finds("tr:has-text('n = 35'):has-text('composite = 1'):has(a)");
    await visitor.audit("bounty", "dark");
  });

  it("shows a storage deal, and keeps its keys out of the way of the owner's", async () => {
    const visitor = current();
    pyralog("data", "put", "colour", "red");
    pyralog(
      "storage",
      "deal",
      "/shop/",
      "--with=c1",
      "--pay=10pyr",
      "--for=1h",
      "--from=alice",
      "--yes",
    );
    await visitor.open("storage");
    await visitor.finds("tr:has-text('Offered'):has-text('0 of 10'):has-text('10 PYR')");
    await visitor.audit("deals", "dark");
    await visitor.presses("Deal 1");
    await visitor.sees("Offer expires");
    await visitor.audit("deal");
    await visitor.presses("Data");
    await visitor.finds("tr:has-text('/pyralog-storage/'):has-text('Internal')");
    await visitor.finds("tr:has-text('colour'):has-text('red')");
    await visitor.presses("SQL");
    await visitor.presses("Run");
    await visitor.sees("colour", ".sql-result");
    assert.doesNotMatch(await visitor.page.locator(".sql-result").innerText(), /pyralog-storage/);
    await visitor.presses("Shards");
    await visitor.sees("This cluster holds all its keys itself.");
  });
}
