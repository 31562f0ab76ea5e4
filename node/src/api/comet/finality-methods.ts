/** `finality_certificate`, beside CometBFT's methods. */
import { absenceFromLog, certificateToJson, checkpointWires } from "@pyralog/chain/finality";
import type { JsonObject } from "@pyralog/chain/types";
import { refusal } from "#api/http";
import { invalid, optionalHeight } from "./argument.ts";
import type { ChainAccess } from "#validator/engine";
import { queryApplication } from "./query-application.ts";
import type { Route } from "./route.ts";

export function finalityMethods(backend: ChainAccess): Readonly<Record<string, Route>> {
  async function certificateAt(height: bigint): Promise<JsonObject> {
    const answer = await queryApplication(backend, {
      path: "/pyralog.checkpoints.v1.Query/Certificate",
      wires: checkpointWires.queryWires.Certificate,
      request: { height },
    });
    if (answer.kind === "ok") return certificateToJson(answer.value.certificate);
    throw refusal(absenceFromLog(answer.error));
  }
  return {
    finality_certificate: {
      names: ["height"],
      bind(take) {
        const height = take("height", optionalHeight) ?? 0n;
        if (height < 0n) throw invalid("height must not be negative");
        return { cacheable: false, run: () => certificateAt(height) };
      },
    },
  };
}
