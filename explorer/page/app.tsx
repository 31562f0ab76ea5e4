/** The frame around every view: navigation, search, wallet and connection state. */
import { signal } from "@preact/signals";
import type { FunctionComponent, VNode } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { advancedMs, described, height, isCatchingUp } from "./chain/head.ts";
import { count, duration } from "./format.ts";
import logo from "./logo.svg";
import { Card, Empty, Form, nowMs, Title } from "./parts/layout.tsx";
import { Await, Loading, useLoad } from "./parts/load.tsx";
import { href, route } from "./route.ts";
import { connectionProblem, isConnected, site } from "./site.ts";
import { switchTheme, theme } from "./theme.ts";
import { Overview } from "./views/overview.tsx";
import { WalletButton } from "./wallet/dialog.tsx";

interface Page {
  readonly name?: string;
  /** The pages of a section share one entry of the navigation, and have tabs of their own. */
  readonly section?: "Services" | "Data";
  readonly needs?: "chain" | "node";
  readonly load: () => Promise<{ View: FunctionComponent<{ argument: string }> }>;
}

export const isStarted = signal(false);
const stalledSeconds = 30;

const pages = new Map<string, Page>([
  ["", { name: "Overview", load: () => Promise.resolve({ View: Overview }) }],
  ["blocks", { name: "Blocks", needs: "chain", load: () => import("./views/blocks.tsx") }],
  ["txs", { name: "Transactions", needs: "chain", load: () => import("./views/txs.tsx") }],
  [
    "validators",
    { name: "Validators", needs: "chain", load: () => import("./views/validators.tsx") },
  ],
  [
    "governance",
    { name: "Governance", needs: "chain", load: () => import("./views/governance.tsx") },
  ],
  ["contracts", { name: "Contracts", needs: "chain", load: () => import("./views/contracts.tsx") }],
  [
    "rollup",
    {
      name: "Rollup and pool",
      section: "Services",
      needs: "chain",
      load: () => import("./views/rollup.tsx"),
    },
  ],
  [
    "storage",
    {
      name: "Storage deals",
      section: "Services",
      needs: "chain",
      load: () => import("./views/storage.tsx"),
    },
  ],
  [
    "bounties",
    {
      name: "Bounties",
      section: "Services",
      needs: "chain",
      load: () => import("./views/bounties.tsx"),
    },
  ],
  [
    "totals",
    {
      name: "Totals",
      section: "Services",
      needs: "chain",
      load: () => import("./views/totals.tsx"),
    },
  ],
  ["data", { name: "Keys", section: "Data", needs: "node", load: () => import("./data/view.tsx") }],
  [
    "history",
    { name: "History", section: "Data", needs: "node", load: () => import("./data/history.tsx") },
  ],
  ["sql", { name: "SQL", section: "Data", needs: "node", load: () => import("./data/sql.tsx") }],
  [
    "shards",
    { name: "Shards", section: "Data", needs: "node", load: () => import("./data/shards.tsx") },
  ],
  [
    "verification",
    { name: "Verification", needs: "chain", load: () => import("./views/verification.tsx") },
  ],
  ["accounts", { needs: "chain", load: () => import("./views/account.tsx") }],
  ["search", { needs: "chain", load: () => import("./views/search.tsx") }],
]);

function isOffered({ needs }: Page): boolean {
  return needs === undefined || site.value[needs === "chain" ? "rpc" : "node"] !== undefined;
}

export function App(): VNode {
  const main = useRef<HTMLElement>(null);
  const { page, argument } = route.value;
  const first = useRef(route.value);
  useEffect(() => {
    if (route.value === first.current) return;
    main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [page, argument]);
  return (
    <>
      <header>
        <button class="skip" onClick={() => main.current?.focus()}>
          Skip to content
        </button>
        <TopBar />
        <Navigation />
      </header>
      <main ref={main} tabIndex={-1}>
        {!isConnected.value && (
          <p class="notice bad" role="alert">
            <strong>Disconnected.</strong> {connectionProblem.value} What you see may be out of
            date. Trying again…
          </p>
        )}
        {isConnected.value && <Progress />}
        <SectionTabs />
        {isStarted.value ? <Content key={`${page}/${argument}`} /> : <Loading />}
      </main>
      {site.value.node && <footer class="muted">Pyralog {site.value.node.release}</footer>}
    </>
  );
}

function listed(): readonly (readonly [string, Page])[] {
  return [...pages].filter(([, each]) => each.name !== undefined && isOffered(each));
}

function Navigation(): VNode {
  const current = pages.get(route.value.page);
  const entries = Map.groupBy(listed(), ([, { section, name }]) => section ?? name);
  return (
    <nav aria-label="Pages">
      {[...entries].map(([label, [[path] = [""]]]) => (
        <a
          key={label}
          href={href(path)}
          aria-current={label === (current?.section ?? current?.name) ? "page" : undefined}
        >
          {label}
        </a>
      ))}
    </nav>
  );
}

function SectionTabs(): VNode | null {
  const { page } = route.value;
  const section = pages.get(page)?.section;
  if (section === undefined) return null;
  return (
    <nav class="section" aria-label={section}>
      {listed()
        .filter(([, each]) => each.section === section)
        .map(([path, { name }]) => (
          <a key={path} href={href(path)} aria-current={path === page ? "page" : undefined}>
            {name}
          </a>
        ))}
    </nav>
  );
}

function Progress(): VNode | null {
  if (isCatchingUp.value) {
    return <p class="notice warn">This node is still catching up with the chain.</p>;
  }
  const seconds = (nowMs.value - advancedMs.value) / 1_000;
  if (height.value === 0n || seconds < stalledSeconds) return null;
  return (
    <p class="notice warn">
      <strong>No new block for {duration(seconds)}.</strong> The chain needs more than 2/3 of its
      voting power online, and this node needs its peers.
    </p>
  );
}

function TopBar(): VNode {
  const hasChain = described.value !== undefined;
  const other = theme.value === "dark" ? "light" : "dark";
  return (
    <div class="top">
      <a class="brand" href={href("")}>
        <img src={logo} alt="" width={26} height={26} />
        Pyralog
      </a>
      <span class={`chip member ${isConnected.value ? "up" : "down"}`}>
        <i class="dot" />
        {described.value?.chainId ?? site.value.node?.name ?? "Connecting"}
        {hasChain && <span class="muted">#{count(height.value)}</span>}
      </span>
      {hasChain && (
        <Form
          class="search"
          submit={(field) => {
            if (field("query").trim() !== "") location.hash = href("search", field("query").trim());
          }}
        >
          <input
            key={`${route.value.page}/${route.value.argument}`}
            type="search"
            name="query"
            aria-label="Search by height, hash or address"
            placeholder="Search by height, hash or address"
            autocomplete="off"
            spellcheck={false}
          />
        </Form>
      )}
      <button class="theme" onClick={switchTheme} aria-label={`Switch to the ${other} theme`}>
        <svg viewBox="0 0 16 16" width={16} height={16} aria-hidden="true">
          <circle cx={8} cy={8} r={6.5} fill="none" stroke="currentColor" stroke-width={1.5} />
          <path d="M8 1.5a6.5 6.5 0 0 1 0 13z" fill="currentColor" />
        </svg>
      </button>
      {hasChain && <WalletButton />}
    </div>
  );
}

function Content(): VNode {
  const page = pages.get(route.value.page);
  if (page !== undefined && isOffered(page)) return <Lazy page={page} />;
  return (
    <>
      <Title text="Not found" />
      <Card>
        <Empty>
          This node has no such page. <a href={href("")}>Go to the overview</a>
        </Empty>
      </Card>
    </>
  );
}

function Lazy({ page }: { page: Page }): VNode {
  const loaded = useLoad(page.load);
  if (page.needs === "chain" && described.value === undefined) return <Loading />;
  return <Await of={loaded}>{({ View }) => <View argument={route.value.argument} />}</Await>;
}
