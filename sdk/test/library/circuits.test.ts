/** Bounties and private contracts, with a prover that computes the outputs and proves nothing. */
import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import { textFromBytes } from "@pyralog/chain/base";
import { encryptState } from "@pyralog/circuits/private-state";
import { aCircuit } from "../../../circuits/test/compute/a-market.ts";
import type { Bounties } from "../../src/library/types.ts";
import { aHolder, type Holder } from "./a-holder.ts";

type Input = Readonly<Record<string, readonly bigint[]>>;

const proof = {
  pi_a: ["1", "2", "1"],
  pi_b: [
    ["1", "2"],
    ["3", "4"],
    ["1", "0"],
  ],
  pi_c: ["1", "2", "1"],
};
const at = (input: Input, name: string) => input[name]?.[0] ?? assert.fail(name);

const prove = (input: Input) => {
  const [n, prover] = [at(input, "n"), at(input, "prover")];
  return Promise.resolve({ proof, publicSignals: [2n * n, n, prover].map(String) });
};

describe("the circuits of pyralog-network/client", () => {
  let holder: Holder;
  let bounties: Bounties;

  before(async () => {
    holder = await aHolder();
    holder.chain.isValid = () => true;
    bounties = await holder.client.bounties();
  });

  async function register(signals: { outputs: string[]; inputs: string[] }) {
    const verificationKey = JSON.parse(textFromBytes(aCircuit(signals).verificationKey));
    const request = { from: holder.alice, name: "example", ...signals, verificationKey };
    return (await bounties.register(request)).id;
  }

  it("offer a bounty in parts, and pay each prover once", async () => {
    const { alice, bob: from } = holder;
    const circuitId = await register({ outputs: ["twice"], inputs: ["n", "prover"] });
    const terms = { circuitId, parts: [{ n: 3n }, { n: 4 }], bounty: 101n, seconds: 600 };
    const { id } = await bounties.offer({ from: alice, ...terms });
    const { part, earned, outputs } = await bounties.fulfil({
      from,
      id,
      circuit: { prove },
      input: { n: 4 },
    });
    assert.deepEqual([part, earned, outputs], [1, 50n, { twice: "8" }]);
    const foreign = await prove({ n: [3n], prover: [1n] });
    await assert.rejects(bounties.fulfil({ from, id, ...foreign }), { code: "PROOF_FALSE" });
    await assert.rejects(bounties.fulfil({ from, id, part: 1, ...foreign }), {
      code: "REQUEST_CLOSED",
    });
    const { parts, escrow } = await bounties.request(id);
    assert.deepEqual(
      [escrow, ...parts.map(({ prover }) => prover)],
      [51n, undefined, from.address],
    );
    assert.equal((await bounties.requests()).length, (await bounties.circuits()).length);
  });

  it("keep a private contract's state among its parties", async () => {
    const { alice, bob, op, client } = holder;
    const inputs = ["oldCommitment", "caller", "context"];
    const circuitId = await register({
      outputs: ["newCommitment", "ciphertext[0]", "ciphertext[1]"],
      inputs,
    });
    const circuit = {
      privateInputs: ["total", "key", "oldNonce", "newNonce", "added"],
      prove(input: Input) {
        const fields = [at(input, "total") + at(input, "added")];
        const next = encryptState({ key: at(input, "key"), nonce: at(input, "newNonce"), fields });
        const rest = inputs.map((name) => String(at(input, name)));
        return Promise.resolve({
          proof,
          publicSignals: [next.commitment, ...next.ciphertext, ...rest],
        });
      },
    };
    const contracts = await client.privateContracts();
    const creation = {
      from: alice,
      circuitId,
      circuit,
      parties: [bob.address],
      state: { total: 5 },
    };
    await assert.rejects(contracts.create(creation), /has no encryption key/);
    await contracts.publishKey({ from: bob });
    const { id } = await contracts.create(creation);
    await contracts.call({ from: bob, id, circuit, args: { added: 2n } });
    assert.deepEqual(await contracts.state({ from: alice, id, circuit }), { total: "7" });
    assert.equal((await contracts.instancesOf(bob.address))[0]?.sequence, 1n);
    await assert.rejects(contracts.state({ from: op, id, circuit }), { code: "STATE_UNREADABLE" });
    await assert.rejects(
      contracts.publishKey({ from: op, onBehalfOf: alice.address }),
      /own secret key/,
    );
  });
});
