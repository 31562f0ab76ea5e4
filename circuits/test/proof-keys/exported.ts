import { finish, hexFromBytes, bytesFromText } from "@pyralog/chain/base";
import { createTime, type GenesisDocument } from "@pyralog/chain/types";
import { exportGenesis } from "@pyralog/node/validator/app";
import type { Chain } from "@pyralog/testnet/kit";

export function exported(chain: Chain): GenesisDocument {
  const time = createTime(1_000_000_000n * (chain.height + 1n + chain.lateSeconds));
  return finish(exportGenesis({ state: chain.state.latest(), time, validators: [] }));
}

/** The committed pairs of a module, in hex. */
export function stateOf(chain: Chain, module: string): readonly string[] {
  const pairs = chain.state.latest().scan({ prefix: bytesFromText(`${module}/`) });
  return Array.from(pairs, ([key, value]) => `${hexFromBytes(key)} ${hexFromBytes(value)}`);
}
