/** One contract: its token if it is one, and its calls and events. */
import { equalBytes, hexFromBytes } from "@pyralog/chain/base";
import { ethereumResultWire } from "@pyralog/contracts/wires";
import { fetchBalances, fetchContract, searchTxs } from "@pyralog/sdk/client";
import { fetchToken, fetchTokenBalance, type Token } from "@pyralog/sdk/contracts";
import { bech32FromAddress, hexFromAddress } from "@pyralog/sdk/text";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { parseAddress } from "../chain/address.ts";
import { abiOf, keepAbi, tokenText } from "../chain/contracts.ts";
import { chain, denom, rpc, txHeight } from "../chain/head.ts";
import { byteSize, counted, named, tokens } from "../format.ts";
import { Fields, Name, showLog, type Shown } from "../parts/contract-events.tsx";
import {
  Badge,
  Card,
  Empty,
  Form,
  Pager,
  Stat,
  Table,
  Tabs,
  Title,
  type Column,
} from "../parts/layout.tsx";
import { BlockLink, TxLink } from "../parts/links.tsx";
import { Await, Problem, useLoad, useTask } from "../parts/load.tsx";
import { TxList } from "../parts/tx-list.tsx";
import { href } from "../route.ts";
import { wallet } from "../wallet/state.ts";

type EventRow = Shown & { readonly hash: string; readonly height: bigint; readonly at: number };

/** By address in lower case. */
export const systemContracts: ReadonlyMap<string, string> = new Map([
  ["0x0000f90827f1c53a10cb7a02335b175320002935", "Block hashes (EIP-2935)"],
  ["0x000f3df6d732807ef1319fb7b8bb8522d0beac02", "Beacon roots (EIP-4788)"],
  ["0x4e59b44847b379578588920ca78fbf26c0b4956c", "CREATE2 deployer"],
]);
const [txsPerPage, logsPerTxMax] = [10, 10];

const eventColumns: readonly Column<EventRow>[] = [
  { name: "Event", cell: (row) => <Name of={row} /> },
  { name: "Arguments", look: "wide", cell: (row) => <Fields of={row} /> },
  { name: "Transaction", cell: ({ hash }) => <TxLink hash={hash} /> },
  { name: "Block", look: "number", cell: ({ height }) => <BlockLink height={height} /> },
];

export function Contract({ bytes }: { bytes: Uint8Array }): VNode {
  const address = hexFromAddress(bytes);
  const loaded = useLoad(
    async () => {
      const [{ code }, coins, token] = await Promise.all([
        fetchContract(rpc(), bytes),
        fetchBalances(rpc(), bech32FromAddress(bytes, chain().prefix)),
        fetchToken(rpc(), bytes),
      ]);
      return { code, token, balance: coins.find((coin) => coin.denom === denom())?.amount ?? 0n };
    },
    { version: txHeight.value },
  );
  const name = loaded.value?.token?.name ?? systemContracts.get(address.toLowerCase()) ?? "";
  const account = <a href={href("accounts", address)}>Account and history</a>;
  return (
    <>
      <Title text={named(name.slice(0, 60), "Contract")} about={<code>{address}</code>}>
        {loaded.value?.token && <Badge tone="info">ERC-20 token</Badge>}
      </Title>
      <Await of={loaded}>
        {({ code, token, balance }) =>
          code.length === 0 ? (
            <Card>
              <Empty>There is no contract at this address. {account}</Empty>
            </Card>
          ) : (
            <>
              <div class="stats">
                {token && (
                  <Stat label="Total supply" note={counted(token.decimals, "decimal")}>
                    <bdi>{tokenText(token.supply, token)}</bdi>
                  </Stat>
                )}
                <Stat label="Balance" note={account}>
                  {tokens(balance)}
                </Stat>
                <Stat label="Code" note="Its source is not verified">
                  {byteSize(code.length)}
                </Stat>
              </div>
              <div class={token ? "pair" : ""}>
                {token && <Holder contract={bytes} token={token} />}
                <Abi address={address} code={code} />
              </div>
              <Activity key={abiOf(address)} bytes={bytes} />
            </>
          )
        }
      </Await>
    </>
  );
}

function Holder({ contract, token }: { contract: Uint8Array; token: Token }): VNode {
  const [typed, setTyped] = useState<string | undefined>(undefined);
  const owner = typed ?? wallet.value?.address ?? "";
  const { value, error } = useLoad(
    async () => owner !== "" && fetchTokenBalance(rpc(), { contract, owner: parseAddress(owner) }),
    { key: owner, version: txHeight.value },
  );
  return (
    <Card title="Token balance">
      <Form class="form inline" submit={(field) => setTyped(field("holder").trim())}>
        <label>
          Holder
          <input
            key={wallet.value?.address}
            class="mono"
            name="holder"
            defaultValue={owner}
            placeholder={`${chain().prefix}1… or 0x…`}
            autocomplete="off"
          />
        </label>
        <button>Look up</button>
      </Form>
      <p class="balance" role="status">
        {typeof value === "bigint" && <bdi>{tokenText(value, token)}</bdi>}
      </p>
      <Problem text={error} />
    </Card>
  );
}

function Abi({ address, code }: { address: string; code: Uint8Array }): VNode {
  const task = useTask();
  const keep = (file?: File): void => task.run(() => keepAbi(address, file));
  const isKept = abiOf(address) !== undefined;
  return (
    <Card title="ABI" aside={isKept && <button onClick={() => keep()}>Forget the ABI</button>}>
      <div class="form">
        <p class="muted">
          {isKept
            ? "Calls and events are decoded with the ABI that you loaded."
            : "Token standards are decoded. For other calls and events, load the compiler's JSON " +
              "file; it stays in this browser."}
        </p>
        {!isKept && (
          <input
            type="file"
            accept=".json,.abi"
            aria-label="ABI file"
            onChange={({ currentTarget: { files } }) => files?.[0] && keep(files[0])}
          />
        )}
        <Problem text={task.error} />
        <details>
          <summary>Bytecode</summary>
          <pre>0x{hexFromBytes(code)}</pre>
        </details>
      </div>
    </Card>
  );
}

function Activity({ bytes }: { bytes: Uint8Array }): VNode {
  const [tab, setTab] = useState("Calls");
  const query = `ethereum_call.contract='0x${hexFromBytes(bytes)}'`;
  return (
    <Card
      title="Activity"
      aside={<Tabs names={["Calls", "Events"]} chosen={tab} choose={setTab} />}
    >
      {tab === "Calls" ? (
        <TxList query={query} empty="No transaction calls this contract directly." />
      ) : (
        <Events bytes={bytes} />
      )}
    </Card>
  );
}

function Events({ bytes }: { bytes: Uint8Array }): VNode {
  const [page, setPage] = useState(1);
  const loaded = useLoad(
    async () => {
      const query = `ethereum_log.address='0x${hexFromBytes(bytes)}'`;
      const { total, txs } = await searchTxs(rpc(), { query, page, size: txsPerPage });
      const all = txs.map(({ hash, height, data }) => {
        const { logs } = ethereumResultWire.decode(data);
        return { hash, height, own: logs.filter(({ address }) => equalBytes(address, bytes)) };
      });
      const rows = all.flatMap(({ own, ...tx }) =>
        own.slice(0, logsPerTxMax).map(async (log, at) => ({ ...(await showLog(log)), ...tx, at })),
      );
      const isCut = all.some(({ own }) => own.length > logsPerTxMax);
      return { total, isCut, rows: await Promise.all(rows) };
    },
    { key: String(page), version: page === 1 && txHeight.value },
  );
  return (
    <Await of={loaded}>
      {({ total, isCut, rows }) => (
        <div class="stacked top-aligned">
          <Table
            rows={rows}
            columns={eventColumns}
            keyOf={({ hash, at }) => `${hash} ${at}`}
            empty="This contract has logged nothing."
          />
          {isCut && (
            <p class="muted small note">
              Open a transaction to see more than {logsPerTxMax} events.
            </p>
          )}
          <Pager
            back={page > 1 && (() => setPage(page - 1))}
            next={page * txsPerPage < total && (() => setPage(page + 1))}
          >
            Page {page} · {counted(total, "transaction")}
          </Pager>
        </div>
      )}
    </Await>
  );
}
