import { base64FromBytes, type Work } from "@pyralog/chain/base";
import {
  exportList,
  type Context,
  type GenesisNode,
  type QueryContext,
} from "@pyralog/chain/execution";
import type { JsonObject } from "@pyralog/chain/types";
import { blaming } from "#compute";
import { publishedWire, type Published } from "#totals-wires";
import { addCommitment, checkCommitment } from "./handler.ts";
import { commitmentsPrefix } from "./state-keys.ts";

export function initGenesis(context: Context, genesis: GenesisNode): void {
  for (const node of genesis.at("commitments").items()) {
    blaming(node, () => addCommitment(context, publishedFrom(node)));
  }
}

function publishedFrom(node: GenesisNode): Published {
  const commitment = checkCommitment({
    owner: node.at("owner").text(),
    root: node.at("root").bytes(),
    count: node.at("count").whole(0n),
    prefix: node.at("prefix").text(""),
    revision: node.at("revision").whole(0n),
    field: node.at("field").text(),
    decimals: Number(node.at("decimals").whole(0n)),
    signed: node.at("signed").flag(false),
    missing: node.at("missing").whole(0n),
  });
  return { commitment, height: node.at("height").whole(0n), time: node.at("time").whole(0n) };
}

/** @yields a pause */
export function* exportGenesis({ store }: QueryContext): Work<JsonObject> {
  return {
    commitments: yield* exportList(store, {
      prefix: commitmentsPrefix,
      take: (_, value) => publishedToJson(publishedWire.decode(value)),
    }),
  };
}

function publishedToJson({ commitment, height, time }: Published): JsonObject {
  const { root, count, revision, decimals, missing } = commitment;
  return {
    ...commitment,
    root: base64FromBytes(root),
    count: String(count),
    revision: String(revision),
    decimals: String(decimals),
    missing: String(missing),
    height: String(height),
    time: String(time),
  };
}
