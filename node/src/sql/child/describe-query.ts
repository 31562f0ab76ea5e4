/** The types of a query's parameters and columns, without executing it. */
import type { etcd } from "@pyralog/chain/codec";
import { columnsOf } from "./encode-result.ts";
import { bindAll, impliedType, sampleOf } from "./parameters.ts";
import type { Loading } from "./relations.ts";

interface Description {
  readonly columns: etcd.SqlResponse["columns"];
  readonly parameterTypes: readonly string[];
}

/** A parameter whose type is neither given nor implied is VARCHAR. @throws DuckDB's errors */
export async function describeQuery(loading: Loading): Promise<Description> {
  const { workspace, query, parameters, isDescribed } = loading;
  const { connection } = workspace;
  const implied = new Map<number, string>();
  const prepared = await connection.prepare(query);
  try {
    if (parameters.length === 0) return { columns: columnsOf(prepared), parameterTypes: [] };
    for (let index = 1; index <= prepared.parameterCount; index++) {
      implied.set(Number(prepared.parameterName(index)), impliedType(prepared, index));
    }
  } finally {
    prepared.destroySync();
  }
  const parameterTypes = parameters.map(({ type }, at) => type ?? implied.get(at + 1) ?? "VARCHAR");
  // DuckDB knows the columns of some queries only once their parameters have values.
  const described = await connection.prepare(`describe ${query}`);
  try {
    const values = isDescribed ? parameterTypes.map(sampleOf) : parameters;
    await bindAll(described, { workspace, parameters: values });
    const rows = (await described.runAndReadAll()).getRows();
    const columns = rows.map(([name, type]) => ({ name: String(name), type: String(type) }));
    return { columns, parameterTypes };
  } finally {
    described.destroySync();
  }
}
