import { parseAmount } from "../../src/library/amounts.ts";
import { connect } from "../../src/library/client.ts";
import { accountFromPhrase } from "../../src/library/keys.ts";

globalThis.pay = async ({ url, phrase, to }) => {
  const client = await connect(url);
  return client.pay({ from: await accountFromPhrase(phrase), to, amount: parseAmount("1pyr") });
};
