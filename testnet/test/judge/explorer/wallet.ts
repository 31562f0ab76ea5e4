/** A first visitor uses the wallet without a terminal. The tests are one visit. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { parseAmount } from "../../../../sdk/src/library/amounts.ts";
import { connect } from "../../../../sdk/src/library/client.ts";
import { accountFromPhrase, createPhrase } from "../../../../sdk/src/library/keys.ts";
import { Visitor } from "./a-visitor.ts";
import { installKeplr, installMetaMask } from "./stand-ins.ts";
import { connects, signs } from "./steps.ts";

/** The long form also spends private coins, and pays in the rollup: minutes of proving. */
const isLong = process.env["EXPLORER_PROOFS"] === "1";
let visitor: Visitor;
let network, client, markup;
let [mnemonic, friend, proposal] = ["", "", ""];

const named = (name: string) => network.ready.accounts.find((each) => each.name === name);
const dialog = () => visitor.page.locator("dialog");
const button = (name: string) => dialog().getByRole("button", { name, exact: true }).first();
const presses = (name: string) => button(name).press("Enter");
const refused = (text: string | RegExp) => visitor.sees(text, "dialog [role=alert]");
const chooses = (label: string, value) =>
  dialog().getByLabel(label, { exact: true }).selectOption(value);

export function describeWallet(given): void {
  before(async () => {
    ({ network, markup } = given());
    const [node] = network.ready.clusters[0].nodes;
    visitor = await Visitor.of(given().browser, node.explorer);
    client = await connect(node.rpc);
    friend = (await accountFromPhrase(createPhrase())).address;
  });

  after(() => visitor?.page.context().close());

  describe("public coins", sending);
  describe("stake and proposals", governing);
  describe("private coins", shielding);
  describe("the rollup", rolling);
  describe("extensions", extensions);
}

/** Opens the wallet, and presses these buttons in it. */
async function opens(...names: string[]): Promise<void> {
  await visitor.page.evaluate("document.querySelector('dialog')?.close()");
  await dialog().waitFor({ state: "detached" });
  await visitor.page.locator(".top > button.mono").press("Enter");
  for (const name of names) await presses(name);
}

async function fills(fields: Record<string, string>): Promise<void> {
  for (const [label, text] of Object.entries(fields)) await visitor.types(label, text);
}

async function reviews(fields: Record<string, string> = {}): Promise<void> {
  await fills(fields);
  await presses("Review");
  await visitor.sees("Fee, at most", "dialog");
}

async function takesMax(): Promise<string> {
  await visitor.page.fill("[name=amount]", "");
  await presses("Max");
  await visitor.finds("[name=amount]:valid");
  return visitor.page.inputValue("[name=amount]");
}

/** Cuts the connection of the next broadcast, before or after the node has it. */
async function losesBroadcast({ arrives }: { arrives: boolean }): Promise<void> {
  let isArmed = true;
  await visitor.page.route("**/rpc", async (route) => {
    const body = route.request().postData() ?? "";
    if (!isArmed || !body.includes("broadcast_tx")) return route.fallback();
    isArmed = false;
    if (arrives) await route.fetch();
    return route.abort();
  });
}

function sending(): void {
  it("refuses bad input in sentences, and lets it be corrected in the same dialog", async () => {
    await visitor.open("governance");
    await visitor.presses("Connect wallet");
    await presses("Use a throwaway key");
    await presses("Get test tokens");
    await visitor.sees("1,000 PYR", "dialog");
    await presses("Send");
    for (const [to, amount, sentence] of [
      [friend, "1,5", "without commas"],
      [markup, "1", "is no address"],
      [friend, "1000", "The account cannot pay 1,000 PYR and the fee; choose a smaller amount."],
    ] as const) {
      await fills({ Recipient: to, "Amount in PYR": amount });
      await presses("Review");
      await refused(sentence);
    }
    await visitor.audit("send");
    assert.match(await takesMax(), /^999\.99\d+$/);
    await reviews();
    await presses("Back");
  });

  it("pays once after a double click and a lost answer", async () => {
    await reviews({ "Amount in PYR": "5", "Public memo (optional)": markup });
    await visitor.audit("send-review", "dark");
    await losesBroadcast({ arrives: true });
    await button("Sign and send").dblclick();
    await visitor.sees("Done.", "dialog");
    await visitor.audit("done");
    assert.equal(await client.balance(friend), parseAmount("5pyr"));
  });

  it("remembers a payment of unknown outcome over a reload, and sends the same one", async () => {
    await opens("Send");
    await reviews({ Recipient: friend, "Amount in PYR": "2" });
    await losesBroadcast({ arrives: false });
    await presses("Sign and send");
    await visitor.sees("The connection was lost.");
    await visitor.page.unrouteAll({ behavior: "ignoreErrors" });
    await visitor.page.reload();
    await opens();
    await visitor.sees("Its outcome is not known yet.");
    assert.equal(await button("Send").count(), 0);
    await visitor.audit("unknown");
    await presses("Send the same again");
    await visitor.sees("Done.", "dialog");
    await presses("Back to the wallet");
    assert.equal(await client.balance(friend), parseAmount("7pyr"));
  });
}

function governing(): void {
  it("stakes, with a maximum that leaves later fees", async () => {
    await presses("Delegate");
    await chooses("Validator", { index: 1 });
    assert.match(await takesMax(), /^992\.99\d+$/);
    await visitor.audit("delegate", "dark");
    await reviews({ "Amount in PYR": "100" });
    await signs(visitor);
  });

  it("shows each kind of proposal in words, and refuses one that would fail", async () => {
    await visitor.presses("New proposal");
    await fills({ Title: markup, "Summary, in Markdown": `**Why** ${markup}` });
    const shows = async (fields, text): Promise<void> => {
      await reviews(fields);
      await visitor.sees(text, "dialog .facts");
      await presses("Back");
    };
    await shows({}, "The chain changes nothing.");
    await chooses("If it passes", "spend");
    await fills({ Recipient: friend, "Payment in PYR": "1000000000" });
    await presses("Review");
    await refused("The chain would refuse this change");
    await visitor.audit("propose-spend", "dark");
    await chooses("If it passes", "cluster");
    await chooses("Cluster", { index: 1 });
    await chooses("Decision", "Suspend");
    await visitor.audit("propose-cluster");
    await shows({}, /suspended/i);
    await chooses("If it passes", "upgrade");
    await visitor.audit("propose-upgrade");
    await shows({ "Upgrade's name": "next", Height: "900000" }, "900,000");
    await chooses("If it passes", "parameter");
    await shows({ "New value, such as 90 s, 30 min, 12 h or 7 days": "3 days" }, "→ 3 days");
    await chooses("Parameter", "inflation_max");
    await shows({ "New value in %": "12.5" }, "→ 12.5%");
  });

  it("proposes a change, completes the deposit, and votes", async () => {
    await chooses("Parameter", "max_validators");
    await fills({ "New value": "30" });
    const half = String(Number(await visitor.page.inputValue("[name=amount]")) / 2);
    await visitor.audit("propose");
    await reviews({ "Deposit in PYR": half });
    await visitor.sees("Staking: max validators: 16 → 30");
    await visitor.audit("propose-review");
    await presses("Sign and send");
    await dialog().getByRole("link", { name: "Open proposal" }).press("Enter");
    await visitor.presses("Add to the deposit");
    proposal = visitor.page.url().split("/").at(-1) ?? "";
    assert.equal(await takesMax(), half);
    await visitor.audit("deposit");
    await reviews();
    await signs(visitor);
    await visitor.presses("Vote yes");
    await signs(visitor);
    await visitor.sees("You voted yes.");
    const tally = await (await client.governance()).tally(BigInt(proposal));
    assert.equal(tally.yes, parseAmount("100pyr"));
  });

  it("moves part of the stake, and unstakes the rest", async () => {
    await opens("Redelegate");
    await chooses("New validator", { index: 1 });
    await fills({ "Amount in PYR": "101" });
    await presses("Review");
    await refused("That is more than is staked.");
    await visitor.audit("redelegate");
    await reviews({ "Amount in PYR": "40" });
    await signs(visitor);
    await opens();
    await visitor.sees("60 PYR", "dialog");
    await dialog().getByText("Back up this key").press("Enter");
    mnemonic = await dialog().locator(".secret").innerText();
    await visitor.audit("home");
    await dialog().locator("tr:has-text('60 PYR')").getByText("Undelegate").press("Enter");
    assert.equal(await takesMax(), "60");
    await visitor.audit("undelegate", "dark");
    await reviews();
    await signs(visitor);
    const { address } = await accountFromPhrase(mnemonic);
    const { delegations, unbondings } = await (await client.staking()).stakes(address);
    assert.deepEqual(
      [...delegations, ...unbondings].map(({ amount }) => amount),
      [parseAmount("40pyr"), parseAmount("60pyr")],
    );
  });
}

function shielding(this: Mocha.Suite): void {
  this.timeout(900_000);

  it("shows no shielded address until the holder has a copy of the key", async () => {
    await opens("Private");
    await visitor.sees(mnemonic, "dialog");
    await presses("Continue");
    await visitor.audit("backup");
    assert.doesNotMatch(await dialog().innerText(), /shield1/);
    await dialog().getByLabel("I have written it down").check();
    await presses("Continue");
    await visitor.sees("Private balance");
  });

  it("shields with progress, and the mnemonic alone finds the note elsewhere", async () => {
    visitor.page.setDefaultTimeout(600_000);
    await presses("Shield");
    const most = await takesMax();
    await visitor.audit("shield");
    await presses("Review");
    await visitor.finds("dialog progress[value]");
    await visitor.audit("proving", "dark");
    await signs(visitor);
    visitor.page.setDefaultTimeout(60_000);
    await opens();
    await visitor.sees(`${most} PYR`, "dialog .sum");
    await visitor.audit("private", "dark");
    const options = { cacheDirectory: network.home };
    const elsewhere = await client.shielded(await accountFromPhrase(mnemonic), options);
    assert.equal(await elsewhere.balance(), parseAmount(`${most}pyr`));
  });

  it("prices a private payment and a withdrawal, and in the long form sends them", async () => {
    const to = network.pyralog("shield", "address", "--from=bob").stdout.trim();
    await presses("Send privately");
    await fills({ Recipient: to, "Amount in PYR": "2000", "Private memo (optional)": markup });
    await presses("Review");
    await refused(/^The private balance is [\d.]+ PYR, /);
    await visitor.audit("send-privately");
    await reviews({ "Amount in PYR": "3" });
    await visitor.audit("private-review");
    if (isLong) await signs(visitor);
    if (isLong) assert.match(network.pyralog("shield", "balance", "--from=bob").stdout, /\b3 PYR/);
    await opens("Withdraw");
    await takesMax();
    await visitor.audit("unshield");
    await reviews();
    if (!isLong) return;
    await signs(visitor);
    await opens();
    await visitor.sees(/^0 PYR$/, "dialog .sum");
  });
}

function rolling(this: Mocha.Suite): void {
  this.timeout(900_000);

  it("opens a typed mnemonic, which it does not store", async () => {
    await opens("Disconnect", "Use a mnemonic", "Create a new one");
    await visitor.audit("new-mnemonic", "dark");
    await presses("Back");
    await presses("Use a mnemonic");
    await fills({ Mnemonic: "no such words" });
    await presses("Open");
    await refused("These words are no BIP-39 phrase");
    await visitor.audit("mnemonic");
    await fills({ Mnemonic: named("carol").mnemonic });
    await presses("Open");
    await visitor.sees("Disconnect");
    const kept = await visitor.page.evaluate("JSON.stringify([localStorage, sessionStorage])");
    assert.ok(!String(kept).includes(named("carol").mnemonic));
  });

  it("shows the balance and prices a deposit, and in the long form pays too", async () => {
    await presses("Rollup");
    await visitor.sees(/^0 PYR$/, "dialog .sum");
    await visitor.audit("rollup-home");
    await presses("Pay");
    await fills({ Recipient: friend, "Amount in PYR": "1" });
    await presses("Review");
    await refused(/^The account has 0 PYR in the rollup[^`]*$/);
    await visitor.audit("rollup-pay");
    await opens("Withdraw");
    await visitor.audit("rollup-withdraw", "dark");
    await opens("Deposit");
    await takesMax();
    await visitor.audit("rollup-deposit");
    await reviews();
    await presses("Back");
    if (!isLong) return;
    await reviews({ "Amount in PYR": "10" });
    await signs(visitor);
    for (const [name, fields] of [
      ["Pay", { Recipient: friend }],
      ["Withdraw", {}],
    ] as const) {
      await opens(name);
      await visitor.sees(/After the fee, [1-9]/);
      await reviews({ ...fields, "Amount in PYR": "2" });
      await presses("Sign and send");
      await visitor.sees("Accepted, not final yet.");
    }
    await visitor.audit("rollup-accepted");
    await opens();
    visitor.page.setDefaultTimeout(600_000);
    await visitor.sees(/^6 PYR$/, "dialog .sum");
    assert.equal((await client.rollupBalances(friend))[0].balance, parseAmount("2pyr"));
  });
}

function extensions(): void {
  it("sends with Keplr, which opens private coins with a separate mnemonic", async () => {
    await presses("Close");
    await installKeplr(visitor.page, named("bob"));
    await connects(visitor, "Keplr");
    await opens("Rollup");
    await visitor.sees("which Keplr does not reveal");
    await presses("Private");
    await visitor.audit("keplr-private");
    await fills({ Mnemonic: mnemonic });
    await presses("Open");
    await visitor.sees("Private balance");
    if (isLong) {
      await presses("Shield");
      await reviews({ "Amount in PYR": "4" });
      await signs(visitor);
      await opens();
      await visitor.sees(/^4 PYR$/, "dialog .sum");
    }
    await opens("Public", "Send");
    await reviews({ Recipient: friend, "Amount in PYR": "1" });
    await signs(visitor);
    assert.equal(await client.balance(friend), parseAmount("8pyr"));
  });

  it("sends with MetaMask, and says what it cannot sign", async () => {
    const disconnect = await installMetaMask(visitor.page, named("carol"));
    try {
      await connects(visitor, "MetaMask");
      await opens("Propose");
      await visitor.sees("cannot propose or add to a deposit");
      await visitor.audit("unable");
      await opens("Send");
      await fills({ Recipient: friend });
      await takesMax();
      await reviews({ "Amount in PYR": "1" });
      await signs(visitor);
      assert.equal(await client.balance(friend), parseAmount("9pyr"));
    } finally {
      disconnect();
    }
  });
}
