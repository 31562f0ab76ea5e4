import { emptyBytes, type Work } from "@pyralog/chain/base";
import { runExport, type StateLeft } from "@pyralog/chain/execution";
import { startableParams } from "@pyralog/chain/modules";
import { createHeight, type GenesisDocument } from "@pyralog/chain/types";
import { createNetwork } from "./compose.ts";

/**
 * The document with which a new network goes on where the state stands: heights and times follow on
 * those of the old one, so that whatever waits for either does so as before. The engine knows the
 * validators of the next block but one, the application only those with stake.
 *
 * @yields a pause
 */
export function* exportGenesis(
  left: StateLeft & Pick<GenesisDocument, "validators">,
): Work<GenesisDocument> {
  const { chain, consensusParams, appState } = yield* runExport(left, createNetwork());
  return {
    genesisTime: left.time,
    chainId: chain.chainId,
    initialHeight: createHeight(left.state.version + 1n),
    consensusParams: startableParams(
      consensusParams,
      left.validators.map(({ publicKey }) => publicKey.type),
    ),
    validators: left.validators,
    appHash: emptyBytes,
    // It stands one step to the right in the document.
    appState: JSON.stringify(appState, undefined, 2).replaceAll("\n", "\n  "),
  };
}
