import type { InitChainRequest } from "@pyralog/chain/abci";
import { hexFromBytes, textFromBytes } from "@pyralog/chain/base";
import { encodeConsensusParams, type GenesisDocument } from "@pyralog/chain/types";

/** The first field of the genesis file in which CometBFT's request differs, if any. */
export function genesisDifference(
  request: InitChainRequest,
  genesis: GenesisDocument,
): string | undefined {
  const appState = textFromBytes(request.appStateBytes);
  const theirs = fieldsOf({ ...request, genesisTime: request.time, appState });
  return Object.entries(fieldsOf(genesis)).find(([name, value]) => theirs[name] !== value)?.[0];
}

function fieldsOf(
  genesis: Omit<GenesisDocument, "appHash" | "validators"> & Pick<InitChainRequest, "validators">,
): Readonly<Record<string, string | bigint>> {
  const { validators, appState } = genesis;
  return {
    chain_id: genesis.chainId,
    genesis_time: genesis.genesisTime,
    initial_height: genesis.initialHeight,
    consensus_params: hexFromBytes(encodeConsensusParams(genesis.consensusParams)),
    validators: validators
      .map(({ publicKey, power }) => `${hexFromBytes(publicKey.bytes)}:${power}`)
      .toSorted()
      .join(","),
    // CometBFT stores the document, and changes its spacing and escapes when it does.
    app_state: appState === "" ? "" : JSON.stringify(JSON.parse(appState)),
  };
}
