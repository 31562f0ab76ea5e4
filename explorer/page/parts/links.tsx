import type { VNode } from "preact";
import { findValidator } from "../chain/validators.ts";
import { count, short } from "../format.ts";
import { href } from "../route.ts";

const addressPattern = /\b([a-z]{2,20}1[02-9ac-hj-np-z]{38}|0x[\da-fA-F]{40})\b/;

export function BlockLink({ height }: { height: bigint }): VNode {
  return <a href={href("blocks", height)}>{count(height)}</a>;
}

export function TxLink({ hash }: { hash: string }): VNode {
  return (
    <a class="mono" href={href("txs", hash)} title={hash}>
      {hash.slice(0, 10)}…
    </a>
  );
}

export function AccountLink({ address }: { address: string }): VNode {
  const { name, operator = address } = findValidator(address) ?? {};
  return (
    <a
      class={name === undefined ? "mono" : ""}
      href={href(name === undefined ? "accounts" : "validators", operator)}
      title={address}
    >
      <bdi>{name ?? short(address)}</bdi>
    </a>
  );
}

/** A sentence whose addresses are links. */
export function Words({ text }: { text: string }): VNode {
  const pieces = text.split(addressPattern);
  return (
    <span class="words">
      {pieces.map((piece, at) => (at % 2 === 0 ? piece : <AccountLink key={at} address={piece} />))}
    </span>
  );
}
