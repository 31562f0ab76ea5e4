/** A module's current parameters, as the proposal message that would set them. */
import {
  createParamsQueryWires,
  createUpdateParamsWire,
  stakingParamsWire,
  type Message,
} from "@pyralog/chain/codec";
import { distributionWires } from "@pyralog/governance/distribution";
import { govWires } from "@pyralog/governance/gov";
import { mintWires } from "@pyralog/governance/mint";
import { slashingWires } from "@pyralog/governance/slashing";
import { anyOf } from "#actions";
import { queryApp, type Rpc } from "#client";
import { usage } from "#context";
import { jsonFromAny, knownType } from "#words";

export type ParameterModule = "distribution" | "gov" | "mint" | "slashing" | "staking";

export interface ParametersMessage {
  readonly "@type": string;
  /** In protobuf's JSON form. */
  readonly params: Readonly<Record<string, unknown>>;
}

const wires = new Map<ParameterModule, Message<object>>([
  ["distribution", distributionWires.paramsWire],
  ["gov", govWires.paramsWire],
  ["mint", mintWires.paramsWire],
  ["slashing", slashingWires.paramsWire],
  ["staking", stakingParamsWire],
]);

export async function fetchParameters(
  rpc: Rpc,
  module: ParameterModule,
): Promise<ParametersMessage> {
  const wire = wires.get(module);
  if (wire === undefined) throw usage(`the module is one of ${[...wires.keys()].join(", ")}`);
  const path = `/${wire.name.replace(/Params$/, "Query/Params")}`;
  const { params } =
    module === "gov"
      ? await queryApp(rpc, {
          path,
          method: govWires.queryWires.Params,
          request: { paramsType: "" },
        })
      : await queryApp(rpc, { path, method: createParamsQueryWires(wire), request: {} });
  const message = anyOf(createUpdateParamsWire(wire), { authority: "", params });
  const json: unknown = Reflect.get(Object(jsonFromAny(message, knownType)), "params");
  return { "@type": message.typeUrl, params: { ...Object(json) } };
}
