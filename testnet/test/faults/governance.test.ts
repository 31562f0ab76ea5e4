/**
 * Governance by wallet commands alone: a fifth cluster joins by vote, votes change parameters, and
 * a stopped validator is jailed. Each test builds on the previous one.
 */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { after, afterEach, before, describe, it } from "mocha";
import { parseGenesis } from "@pyralog/chain/types";
import { followMoney, supplyAtGenesis, type Money } from "@pyralog/testnet/scenarios";
import { createRpc, fetchProposal, fetchStatus } from "@pyralog/sdk/client";
import { aHome, removeHome, startLocalNetwork, type LocalNetwork } from "../e2e/a-local-network.ts";

const wallet = fileURLToPath(new URL("../../../wallet-cli/bin/pyralog.js", import.meta.url));
const run = promisify(execFile);

const votingSeconds = 40;
const genesisPatch = {
  app_state: {
    membership: { params: { admission: "admitted" } },
    gov: { params: { voting_period: `${votingSeconds}s`, expedited_voting_period: "10s" } },
    slashing: { params: { signed_blocks_window: "10", downtime_jail_duration: "2s" } },
  },
};
const newVotingSeconds = 45;
const passed = 3;

async function until(claim: string, isSo: () => Promise<boolean>): Promise<void> {
  const end = performance.now() + 90_000;
  while (!(await isSo())) {
    assert.ok(performance.now() < end, claim);
    await sleep(300);
  }
}

function coins(amount: bigint): object {
  return [{ denom: "apyr", amount: `${amount * 10n ** 18n}` }];
}

/** A proposal must set every parameter, including the unchanged ones. */
const rules = {
  min_deposit: coins(10n),
  expedited_min_deposit: coins(50n),
  max_deposit_period: "60s",
  voting_period: `${newVotingSeconds}s`,
  expedited_voting_period: "10s",
  quorum: "0.334",
  threshold: "0.5",
  expedited_threshold: "0.667",
  veto_threshold: "0.334",
  min_initial_deposit_ratio: "0",
  proposal_cancel_ratio: "0.5",
  min_deposit_ratio: "0.01",
  burn_vote_veto: true,
};

/** @throws the error, unless it only says that the transaction came too early. */
function mustBeEarly(error: unknown): void {
  assert.match(String(error), /still jailed|no block holds/);
}

describe("pyralog stake, validator, gov and cluster on a local network", () => {
  const home = aHome();
  let network: LocalNetwork;
  let money: Money;
  let upgradeHeight = 0n;

  before(async () => {
    const patch = join(home, "patch.json");
    writeFileSync(patch, JSON.stringify(genesisPatch));
    network = await startLocalNetwork({ home, args: ["--genesis", patch] });
    const genesis = parseGenesis(readFileSync(join(home, "c0n0/config/genesis.json"), "utf8"));
    assert.ok(genesis.kind === "ok");
    const denom = "apyr";
    money = { denom, height: 0n, supply: supplyAtGenesis(genesis.value, denom) };
  });

  after(async () => {
    await network.stop();
    removeHome(home);
  });

  /** After each test, check the money supply at every height. */
  afterEach(async () => {
    money = await followMoney({ name: "c0n0", rpc: createRpc(network.rpc(0)) }, money);
  });

  /** What a person types after `npx pyralog`; gives what it says to people and to programs. */
  const pyralog = async (...args: readonly string[]): Promise<string> => {
    const { stdout, stderr } = await run(process.execPath, [wallet, "--home", home, ...args]);
    return `${stderr}${stdout}`;
  };

  const height = async (): Promise<bigint> => (await fetchStatus(createRpc(network.rpc(0)))).height;

  /** Passes the proposal with half of the stake. */
  const decide = async (proposal: object): Promise<string> => {
    const path = join(home, "proposal.json");
    writeFileSync(path, JSON.stringify(proposal));
    const said = await pyralog("gov", "propose", path, "--from", "alice", "--yes");
    return agree(said);
  };

  const agree = async (said: string): Promise<string> => {
    const id = /It is proposal (\d+)/.exec(said)?.[1] ?? assert.fail(said);
    await Promise.all(
      ["op0", "op1"].map((from) => pyralog("gov", "vote", id, "yes", "--from", from, "--yes")),
    );
    return id;
  };

  const passes = (id: string): Promise<void> =>
    until(`proposal ${id} passes`, async () => {
      const { status } = await fetchProposal(createRpc(network.rpc(0)), BigInt(id));
      return status === passed;
    });

  const validator = async (): Promise<string> => pyralog("validator", "show", "c4");

  it("lets a fifth cluster in by a vote, which then validates and earns", async () => {
    const added = network.testnet("add-cluster");
    assert.equal(added.status, 0, added.stderr);
    const typed = added.stdout.match(/(?<=npx pyralog --home \S+ ).*$/gm) ?? [];
    assert.equal(typed.length, 4, added.stdout);
    const said = [];
    for (const line of typed) said.push(await pyralog(...line.split(" "), "--yes"));
    assert.match(await validator(), /status +unbonded/);
    await passes(await agree(said.join("")));
    assert.match(await pyralog("cluster", "list"), /^c4 +admitted/m);
    await until("it is bonded", async () => /status +bonded/.test(await validator()));
    await until("it earns", async () =>
      /"total":"[1-9]/.test(await pyralog("stake", "rewards", "op4", "--json")),
    );
  });

  it("changes a parameter, pays from the pool and carries out an upgrade as votes decide", async () => {
    const bob = /pyr1\w+/.exec(await pyralog("keys", "show", "bob"))?.[0] ?? "";
    const poor = await pyralog("account", "balance", "bob");
    upgradeHeight = (await height()) + BigInt(votingSeconds) + 15n;
    const ids = [
      await decide({
        title: "Upgrade",
        messages: [
          {
            "@type": "/cosmos.upgrade.v1beta1.MsgSoftwareUpgrade",
            plan: { name: "governance", height: upgradeHeight.toString() },
          },
        ],
      }),
      await decide({
        title: "Pay bob",
        messages: [
          {
            "@type": "/cosmos.distribution.v1beta1.MsgCommunityPoolSpend",
            recipient: bob,
            amount: [{ denom: "apyr", amount: "1000" }],
          },
        ],
      }),
      await decide({
        title: "Vote longer",
        messages: [{ "@type": "/cosmos.gov.v1.MsgUpdateParams", params: rules }],
      }),
    ];
    for (const id of ids) await passes(id);
    assert.notEqual(await pyralog("account", "balance", "bob"), poor);
    assert.match(await pyralog("gov", "params"), new RegExp(`^voting +${newVotingSeconds} s`, "m"));
    for (const index of [0, 1, 2, 3]) {
      await until(`node ${index} goes on after the upgrade`, async () => {
        const status = await fetchStatus(createRpc(network.rpc(index)));
        return status.height > upgradeHeight;
      });
    }
  });

  it("jails a validator that stands still, which comes back by the command that it is told", async () => {
    assert.equal(network.testnet("kill", "c4n0").status, 0);
    await until("it is jailed", async () => /status +jailed/.test(await validator()));
    const { stdout } = network.testnet("restart", "c4n0");
    const typed = /(?<=npx pyralog --home \S+ )[^`]+/.exec(stdout)?.[0] ?? assert.fail(stdout);
    assert.equal(typed, "validator unjail --from op4");
    await until("it is back", async () => {
      if (/status +bonded/.test(await validator())) return true;
      await pyralog(...typed.split(" "), "--yes").catch(mustBeEarly);
      return false;
    });
  });
});
