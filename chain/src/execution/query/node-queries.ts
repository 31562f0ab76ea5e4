/** `cosmos.base.node.v1beta1.Service`: what this node, and no other, asks of transactions. */
import { nodeServiceWires } from "#codec";
import { gasPricesToText, type GasPrices } from "../tx/gas-price.ts";
import { defineQuery, type QueryMethod } from "../module/module.ts";

/** The prices are those that the node's pool goes by. Of the other fields this node has none. */
export function nodeQueries(prices: GasPrices): readonly QueryMethod[] {
  const minimumGasPrice = gasPricesToText(prices);
  return [
    defineQuery({
      path: "/cosmos.base.node.v1beta1.Service/Config",
      wires: nodeServiceWires.Config,
      answer: () => ({ minimumGasPrice }),
    }),
  ];
}
