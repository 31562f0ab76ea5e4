import assert from "node:assert/strict";
import { join } from "node:path";
import { before, describe, it } from "mocha";
import { bigEndian, hexFromBytes } from "@pyralog/chain/base";
import { bytesFromBech32 } from "@pyralog/chain/crypto";
import type { LocalNetwork } from "../e2e/a-local-network.ts";
import { sharedNetwork } from "./shared-network.ts";

const pyr = 10n ** 18n;
const memo = "for the cake";

function found(text: string, pattern: RegExp): string {
  return pattern.exec(text)?.[1] ?? assert.fail(`${String(pattern)} is not in ${text}`);
}

describe("private payments on a local network", function () {
  this.timeout(900_000);
  let network: LocalNetwork;
  let home = "";

  before(async () => {
    network = await sharedNetwork();
    home = network.home;
  });

  /** What the wallet prints for programs. */
  function told(...args: readonly string[]): string {
    const { status, stdout, stderr } = network.pyralog(...args, "--yes", "--json");
    assert.equal(status, 0, stderr);
    return stdout;
  }

  const worth = (...args: readonly string[]): bigint =>
    BigInt(found(told(...args), /"amount":"(\d+)"/));

  const notesOf = (who: string): bigint => worth("shield", "balance", "--from", who);

  it("show neither who, whom nor how much, and end at an address that held nothing", async () => {
    told("shield", "deposit", "5pyr", "--from", "alice");
    assert.equal(notesOf("alice"), 5n * pyr);
    const address = found(told("shield", "address", "--from", "bob"), /"address":"(\w+)"/);
    const payment = ["shield", "send", address, "2pyr", "--from", "alice", "--memo", memo];
    const hash = found(told(...payment), /"hash":"(\w+)"/);
    assert.equal(notesOf("bob"), 2n * pyr);
    assert.match(told("shield", "notes", "--from", "bob"), new RegExp(`"memo":"${memo}"`));
    const fee = 3n * pyr - notesOf("alice");
    assert.ok(fee > 0n && fee < pyr / 100n, `a fee of ${fee}apyr`);
    await seesNothing(hash, address);

    const password = ["--password-file", join(home, "dev-password")];
    told("keys", "new", "erin", ...password);
    told("shield", "withdraw", "1pyr", "--to", "erin", "--from", "bob");
    assert.equal(worth("account", "balance", "erin"), pyr);
    assert.equal(notesOf("bob"), pyr - fee);
  });

  /** Every byte that the chain shows of the payment: the transaction, its result and its events. */
  async function seesNothing(hash: string, shielded: string): Promise<void> {
    const answer = await fetch(`${network.rpc(0)}/tx?hash=0x${hash}`);
    const text = await answer.text();
    const tx = hexFromBytes(Buffer.from(found(text, /"tx":\s*"([^"]+)"/), "base64"));
    const people = network.ready.accounts.filter(({ name }) => name === "alice" || name === "bob");
    assert.equal(people.length, 2);
    const secrets = [...people.map((person) => person.address), shielded, memo, `${2n * pyr}`];
    const amounts = [2n * pyr, 5n * pyr].map((amount) => hexFromBytes(bigEndian(amount, 8)));
    const bytes = people.map((person) => hexFromBytes(bytesFromBech32(person.address).bytes));
    for (const secret of secrets) {
      assert.ok(!text.includes(secret), `${secret} is in the answer`);
      assert.ok(!tx.includes(Buffer.from(secret).toString("hex")), `${secret} is in the bytes`);
    }
    for (const secret of [...amounts, ...bytes]) {
      assert.ok(!tx.includes(secret), `${secret} is in the bytes`);
      assert.ok(!text.toLowerCase().includes(secret), `${secret} is in the answer`);
    }
  }
});
