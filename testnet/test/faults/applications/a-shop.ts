/** `examples/shop` in Chromium, and a dApp's types, against the installed package. */
import assert from "node:assert/strict";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { after, before, describe, it } from "mocha";
import { build, preview } from "vite";
import { bigEndian } from "@pyralog/chain/base";
import { addressFromText, bytesFromAddress } from "@pyralog/circuits/notes";
import { chromiumPath, launchBrowser, Visitor } from "../../judge/explorer/a-visitor.ts";

const modules = fileURLToPath(new URL("../../../../node_modules/", import.meta.url));
const price = 2_345_678_000_000_000_000n;
const record = "Rain until Thursday, then frost.";

const program = `
import { parseAmount } from "pyralog-network/amounts";
import { connect, connectData } from "pyralog-network/client";
import { accountFromPhrase } from "pyralog-network/keys";
const from = await accountFromPhrase("");
const { height } = await (await connect("")).pay({ from, to: "", amount: parseAmount("1pyr") });
export const used: [number, unknown] = [height, connectData];
// @ts-expect-error: an amount is a bigint
export const wrong: number = parseAmount("1pyr");
`;

/** `installed` gives the project's folder, its running network's RPC, and a way to run in it. */
export function describeDapp(installed): void {
  it("has types that compile without skipLibCheck, for Node and for a page", () => {
    const { folder, run } = installed();
    writeFileSync(join(folder, "main.ts"), program);
    const targets = [
      { module: "nodenext", lib: ["es2023"], types: ["node"], typeRoots: [`${modules}@types`] },
      { module: "preserve", lib: ["es2023", "dom"], types: [] },
    ];
    for (const target of targets) {
      const compilerOptions = { ...target, target: "es2023", strict: true, noEmit: true };
      writeFileSync(
        join(folder, "tsconfig.json"),
        JSON.stringify({ compilerOptions, files: ["main.ts"] }),
      );
      run(process.execPath, `${modules}typescript/bin/tsc`, "-p", ".");
    }
  });

  describe("the shop", () => describeShop(installed));
}

function describeShop(installed): void {
  let server, browser, visitor;
  /** Of each request that the page has made. */
  const requests: { url: string; body: string }[] = [];

  before(async function () {
    if (chromiumPath === undefined) {
      assert.notEqual(process.env["CI"], "true", "run testnet/tools/install-programs.sh");
      // There is no browser.
      this.skip();
    }
    server = await serveShop(installed());
    browser = await launchBrowser();
    visitor = await Visitor.of(browser, new URL(server.resolvedUrls.local[0]).origin);
    visitor.page.setDefaultTimeout(240_000);
    visitor.page.on("request", (sent) =>
      requests.push({ url: sent.url(), body: sent.postData() ?? "" }),
    );
  });

  after(async () => {
    await browser?.close();
    await server?.close();
  });

  it("sells a record for a private payment, and no block has the payee or the amount", async () => {
    const { folder, rpc } = installed();
    const [{ mnemonic }] = JSON.parse(readFileSync(join(folder, ".pyralog/accounts.json"), "utf8"));
    await signIn(visitor, mnemonic);
    await visitor.page.route("**/*.zkey", (route) => route.fulfill({ body: "zkey" }), { times: 1 });
    assert.match(await press(visitor, "#shield"), /has another SHA-256/);
    assert.match(await press(visitor, "#shield"), /^Shielded in block/);
    requests.length = 0;
    await signIn(visitor, mnemonic);
    assert.match(await press(visitor, "#buy"), /^Bought in block/);
    assert.equal(await visitor.page.textContent("#record"), record);
    assert.deepEqual(
      requests.filter(({ url }) => url.includes("/proving/")),
      [],
      "it is cached",
    );
    assert.ok(requests.some(({ url }) => /worker/.test(url)));
    assert.deepEqual(visitor.faults, []);

    const { payTo } = JSON.parse(readFileSync(join(folder, "shop/public/offer.json"), "utf8"));
    const earned = installed().run("npx", "--no", "pyralog", "shield", "balance", "--from=op0");
    assert.match(earned, new RegExp(`\\(${price}apyr\\)`));
    const chain = await allBlocks(rpc);
    assert.ok(chain.includes("MsgSubmitShielded") && chain.includes(`1${"0".repeat(19)}`));
    const sent = Buffer.from(requests.map(({ body }) => body).join());
    for (const secret of [...secretsOf(payTo), mnemonic]) {
      assert.ok(!chain.includes(secret) && !sent.includes(secret), String(secret));
    }
  });
}

async function serveShop({ folder, run }) {
  const root = join(folder, "shop");
  cpSync(join(folder, "node_modules/pyralog-network/examples/shop"), root, { recursive: true });
  run("sh", "shop/stock.sh");
  process.env["PYRALOG_HOME"] = join(folder, ".pyralog");
  try {
    const warnings: string[] = [];
    const onwarn = ({ message }) => void warnings.push(message);
    await build({ root, logLevel: "silent", build: { rolldownOptions: { onwarn } } });
    assert.deepEqual(
      warnings.filter((text) => text.includes("externalized")),
      [],
    );
    return await preview({ root, logLevel: "silent", preview: { host: "127.0.0.1", port: 0 } });
  } finally {
    delete process.env["PYRALOG_HOME"];
  }
}

async function signIn(visitor, mnemonic): Promise<void> {
  await visitor.page.goto("about:blank");
  await visitor.open("");
  await visitor.page.fill("input", mnemonic);
  assert.equal(await press(visitor, "form button"), "The wallet is open.");
}

/** Returns what the page says when the work is done. */
async function press({ page }, button): Promise<string> {
  await page.click(button);
  await page.waitForSelector("#controls:enabled", { state: "attached" });
  return page.textContent("#status");
}

/** The payee, the amount and the record, in each form that a transaction might give them. */
function secretsOf(payTo: string) {
  const payee = bytesFromAddress(addressFromText(payTo, "pyr"));
  const amount = bigEndian(price, 8);
  const bytes = [payee.subarray(0, 32), payee.subarray(32), amount, amount.toReversed()];
  return [payTo, String(price), record, ...bytes.map((each) => Buffer.from(each))];
}

/** The bytes of every transaction so far, and the events of their blocks. */
async function allBlocks(rpc: string): Promise<Buffer> {
  const ask = async (path) => (await (await fetch(`${rpc}/${path}`)).json()).result;
  const parts: Buffer[] = [];
  const last = Number((await ask("status")).sync_info.latest_block_height);
  for (let height = 1; height <= last; height++) {
    const { txs } = (await ask(`block?height=${height}`)).block.data;
    parts.push(...txs.map((tx) => Buffer.from(tx, "base64")));
    parts.push(Buffer.from(JSON.stringify((await ask(`block_results?height=${height}`)) ?? "")));
  }
  return Buffer.concat(parts);
}
