/** Table definitions and indexes for programs, as `pyralog table` and `pyralog index` have them. */
import { bytesFromText, ChainError, defined } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { awaitIndex, columnsFromText, tableMethods, type Method, type NearestNode } from "#data";

export interface Table {
  readonly name: string;
  readonly prefix: string;
  readonly columns: readonly {
    readonly name: string;
    readonly type: string;
    readonly isNotNull: boolean;
  }[];
  readonly isStrict: boolean;
  /** `state` is `building`, `ready`, or `unknown` while a shard does not answer. */
  readonly indexes: readonly {
    readonly column: string;
    readonly state: string;
    readonly keysDone: number;
    readonly keysTotal: number;
    readonly bytes: number;
  }[];
}

/** Columns are written as in `"customer text not null, total decimal(18,2)"`. */
export interface TableChanges {
  readonly add?: string;
  readonly change?: string;
  readonly drop?: readonly string[];
  readonly strict?: boolean;
}

/** With notices: where the definition does not hold, or not yet. */
type Described = Table & { readonly notices: readonly string[] };

/** A change is never sent twice: `ANSWER_LOST` means that it may have taken effect. */
export interface TableClient {
  /** Records that are already there stay, even if they do not fit. */
  create(
    name: string,
    definition: { readonly prefix: string; readonly columns: string; readonly strict?: boolean },
  ): Promise<Described>;
  alter(name: string, changes: TableChanges): Promise<Described>;
  /** The records stay. */
  drop(name: string): Promise<void>;
  /** The tables that the user may read. */
  list(): Promise<readonly Table[]>;
  show(name: string): Promise<Described>;
  /** Resolves when the index is ready. */
  createIndex(table: string, column: string): Promise<Described>;
  dropIndex(table: string, column: string): Promise<void>;
}

/** @internal Left out of the published types, which must not need Node's. */
export function tablesAt(nearest: NearestNode): TableClient {
  const change = <Request>(
    method: Method<Request, etcd.TablesResponse>,
    request: Request,
  ): Promise<etcd.TablesResponse> => nearest.call(method, { request, repeatable: false });
  const describe = (name: string): Promise<etcd.TablesResponse> =>
    nearest.call(tableMethods.list, { request: { name }, repeatable: true });
  return {
    async create(name, { prefix, columns, strict }) {
      const head = { name: textIn(name), prefix: bytesFromText(textIn(prefix)) };
      const rest = { columns: columnsFromText(columns), isStrict: strict === true, indexes: [] };
      return only(await change(tableMethods.create, { ...head, ...rest }));
    },
    async alter(name, { add, change: changed, drop = [], strict }) {
      const request = {
        name: textIn(name),
        add: add === undefined ? [] : columnsFromText(add),
        change: changed === undefined ? [] : columnsFromText(changed),
        drop: [drop].flat().map(textIn),
        strictness: strict === undefined ? undefined : { isStrict: strict },
      };
      return only(await change(tableMethods.alter, request));
    },
    drop: async (name) => void (await change(tableMethods.drop, { name: textIn(name) })),
    list: async () => (await describe("")).tables.map(tableFrom),
    show: async (name) => only(await describe(textIn(name))),
    async createIndex(table, column) {
      await change(tableMethods.createIndex, { table: textIn(table), column: textIn(column) });
      return only(await awaitIndex(() => describe(table), { column }));
    },
    async dropIndex(table, column) {
      await change(tableMethods.dropIndex, { table: textIn(table), column: textIn(column) });
    },
  };
}

function only({ tables, notices }: etcd.TablesResponse): Described {
  return { ...tableFrom(defined(tables[0], "the response has the table")), notices };
}

function tableFrom(table: etcd.Table): Table {
  return { ...table, prefix: new TextDecoder().decode(table.prefix) };
}

function textIn(given: unknown): string {
  if (typeof given === "string" && given !== "") return given;
  throw new ChainError({
    code: "USAGE",
    message: "a name or prefix is a string that is not empty",
  });
}
