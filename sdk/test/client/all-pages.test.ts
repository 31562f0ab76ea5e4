import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { base64FromBytes, bytesFromHex, bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { bankQueryWires } from "@pyralog/chain/codec";
import { ClientError, fetchBalances, fetchValidatorAddresses, type Rpc } from "#client";

const { AllBalances } = bankQueryWires;

/** Gives 1,000 coins at once, as nodes do; the page's key is where the next one begins. */
function holding(count: number): Rpc {
  return {
    url: "http://node",
    call(_method, params = {}) {
      const { pagination } = AllBalances.request.decode(bytesFromHex(String(params["data"])));
      const from = Number(textFromBytes(pagination?.key ?? new Uint8Array(0)));
      const to = Math.min(from + 1000, count);
      const balances = Array.from({ length: to - from }, (_, index) => ({
        denom: `coin${from + index}`,
        amount: "1",
      }));
      const nextKey = to < count ? bytesFromText(String(to)) : new Uint8Array(0);
      const value = AllBalances.response.encode({ balances, pagination: { nextKey, total: 0n } });
      return Promise.resolve({ response: { code: 0, log: "", value: base64FromBytes(value) } });
    },
  };
}

describe("lists", () => {
  it("are read to their end, however many pages they have", async () => {
    for (const count of [0, 999, 1000, 1001, 2500]) {
      const balances = await fetchBalances(holding(count), "pyr1");
      assert.equal(new Set(balances.map(({ denom }) => denom)).size, count);
    }
  });

  it("ANSWER_MALFORMED: a list that does not end", async () => {
    const pagination = { nextKey: bytesFromText("0"), total: 0n };
    const value = base64FromBytes(AllBalances.response.encode({ balances: [], pagination }));
    const call = (): Promise<unknown> => Promise.resolve({ response: { code: 0, log: "", value } });
    await assert.rejects(
      fetchBalances({ url: "http://node", call }, "pyr1"),
      (error: unknown) => error instanceof ClientError && error.code === "ANSWER_MALFORMED",
    );
  });

  it("hold validators of all pages", async () => {
    const addresses = Array.from({ length: 230 }, (_, index) =>
      index.toString(16).padStart(40, "0"),
    );
    const call: Rpc["call"] = (_method, { page, per_page: size } = {}) => {
      const from = (Number(page) - 1) * Number(size);
      const validators = addresses.slice(from, from + Number(size)).map((address) => ({ address }));
      return Promise.resolve({ validators, total: "230" });
    };
    const found = await fetchValidatorAddresses({ url: "http://node", call });
    assert.deepEqual(found, addresses.map(bytesFromHex));
  });
});
