import type { Message } from "@pyralog/chain/codec";
import { queryWires } from "#rollup-wires";

/** One query of the chain's latest state. It throws if the node refuses. */
export type QueryChain = <Request, Response>(query: {
  readonly path: string;
  readonly method: { readonly request: Message<Request>; readonly response: Message<Response> };
  readonly request: Request;
}) => Promise<Response>;

type Wires = typeof queryWires;
type ValueOf<Wire> = Wire extends Message<infer Value> ? Value : never;
type RequestOf<Name extends keyof Wires> = ValueOf<Wires[Name]["request"]>;
type ResponseOf<Name extends keyof Wires> = ValueOf<Wires[Name]["response"]>;

const methods: {
  readonly [Name in keyof Wires]: {
    readonly request: Message<RequestOf<Name>>;
    readonly response: Message<ResponseOf<Name>>;
  };
} = queryWires;

export function queryRollup<Name extends keyof Wires>(
  query: QueryChain,
  { name, request }: { readonly name: Name; readonly request: RequestOf<Name> },
): Promise<ResponseOf<Name>> {
  return query({ path: `/pyralog.rollup.v1.Query/${name}`, method: methods[name], request });
}
