/** A home's chain data belongs to the engine that wrote it, and so does its sign state. */
import { CommandError, type Config } from "#config";
import type { Table } from "#ports";
import { hasRunOnCometbft } from "#validator/cometbft";
import { openHistory } from "#validator/drivers";

/** @throws CommandError `ENGINE_OUTSIDE` */
export async function refuseEmbeddedData(chainTable: Table, config: Config): Promise<void> {
  if ((await openHistory(chainTable)).height > 0n) throw differs(config, "embedded");
}

/** @throws CommandError `ENGINE_OUTSIDE` */
export function refuseCometbftData(applicationTable: Table, config: Config): void {
  if (hasRunOnCometbft(applicationTable)) throw differs(config, "cometbft");
}

function differs({ chain, paths }: Config, engine: Config["chain"]["engine"]): CommandError {
  return new CommandError({
    code: "ENGINE_OUTSIDE",
    message:
      `${paths.configToml}: chain.engine = "${chain.engine}": ${paths.data} holds a chain of ` +
      `the other engine; write "${engine}", or start a new chain in another --home`,
  });
}
