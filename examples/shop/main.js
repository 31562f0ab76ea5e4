// Buys one record with a private payment. The mnemonic and the notes stay in this page, and a Web
// Worker makes the proof.
import { formatAmount, parseAmount } from "pyralog-network/amounts";
import { connect, explainError } from "pyralog-network/client";
import { accountFromPhrase } from "pyralog-network/keys";

const element = (id) => document.querySelector(`#${id}`);
let client, offer, account, shielded;

onUse(element("sign-in"), {
  event: "submit",
  async work() {
    const mnemonic = element("sign-in").elements.mnemonic.value;
    offer = await (await fetch("/offer.json")).json();
    client = await connect(`${location.origin}/rpc`);
    account = await accountFromPhrase(mnemonic);
    shielded = await client.shielded(account, { onProgress });
    element("sign-in").reset();
    element("sign-in").hidden = true;
    element("wallet").hidden = false;
    element("buy").textContent = `Buy for ${offer.price}`;
    return "The wallet is open.";
  },
});

onUse(element("shield"), {
  event: "click",
  async work() {
    // A deposit is public, so its amount should not be the price.
    const { height } = await shielded.deposit(parseAmount("10pyr"));
    return `Shielded in block ${height}.`;
  },
});

onUse(element("buy"), {
  event: "click",
  async work() {
    const { outcome, refusals, reads, height } = await shielded.sendAcross({
      parts: [{ cluster: offer.cluster, steps: `get ${offer.key}` }],
      to: offer.payTo,
      amount: parseAmount(offer.price),
    });
    if (outcome === "aborted") return `Nothing was paid: ${refusals[0]?.reason ?? "no answer"}.`;
    element("record").textContent = reads[0]?.value ?? "(The record is gone.)";
    return `Bought in block ${height}.`;
  },
});

function onProgress({ stage, done }) {
  element("status").textContent = stage;
  element("progress").value = done;
}

/** Runs one piece of work at a time, and shows its result or its error. */
function onUse(target, { event: name, work }) {
  target.addEventListener(name, async (event) => {
    event.preventDefault();
    setBusy(true);
    const result = await work().catch(explainError);
    try {
      await showBalances();
    } catch (error) {
      element("balances").textContent = explainError(error);
    }
    element("status").textContent = result;
    setBusy(false);
  });
}

/** @param {boolean} isBusy */
function setBusy(isBusy) {
  element("controls").disabled = isBusy;
  element("progress").hidden = !isBusy;
}

async function showBalances() {
  if (shielded === undefined) return;
  const [open, hidden] = [await client.balance(account.address), await shielded.balance()];
  element("balances").textContent =
    `Public: ${formatAmount(open)}. Private: ${formatAmount(hidden)}.`;
}
