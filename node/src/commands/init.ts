/** Makes the home of a node: of a new chain with this one validator, or of a chain to join. */
import { dirname, join } from "node:path";
import { base64FromBytes, hexFromBytes } from "@pyralog/chain/base";
import { genesisAppState, genesisConsensusParams } from "#validator/app";
import {
  CommandError,
  ConfigError,
  createHome,
  createNodeKey,
  createValidatorKey,
  jsonFromUpgrades,
  loadUpgrades,
  type ValidatorKey,
} from "#config";
import { problemInGenesis, readGenesisFile } from "./genesis-file.ts";

export interface InitOptions {
  readonly home: string;
  readonly moniker: string;
  /** The id of a new chain. */
  readonly chainId?: string;
  /** The path of a genesis file to take over, with the upgrades.json beside it. */
  readonly genesis?: string;
}

const chainIdDefault = "pyralog-1";
const power = "100";
const decimals = 18;
const gasPriceMin = 1_000_000_000n;

/** @throws ConfigError `HOME_TAKEN`, CommandError; nothing is written then. */
export async function init(options: InitOptions): Promise<string> {
  const { home, moniker } = options;
  const nodeKey = createNodeKey();
  const validatorKey = createValidatorKey();
  const genesis = genesisOf(options, validatorKey);
  const upgrades = upgradesBeside(options.genesis);
  await createHome({ home, nodeKey, validatorKey, genesis, upgrades, settings: { moniker } });
  return [
    `home        ${home}`,
    `node id     ${nodeKey.peerId}`,
    `validator   ${hexFromBytes(validatorKey.address).toUpperCase()}`,
    `start it:   pyralogd start --home ${home}`,
  ].join("\n");
}

function genesisOf(options: InitOptions, key: ValidatorKey): string {
  const { genesis, chainId = chainIdDefault } = options;
  const text =
    genesis === undefined
      ? newGenesis(chainId, key)
      : readGenesisFile(genesis, `--genesis ${genesis}`);
  const problem = problemInGenesis(text);
  if (problem === undefined) return text;
  const where = genesis === undefined ? "--chain-id" : `--genesis ${genesis}`;
  throw new CommandError({ code: "GENESIS_UNUSABLE", message: `${where}: ${problem}` });
}

/** Nothing where the chain has none. @throws ConfigError */
function upgradesBeside(genesis: string | undefined): string | undefined {
  if (genesis === undefined) return undefined;
  const upgrades = loadUpgrades(join(dirname(genesis), "upgrades.json"));
  if (upgrades.kind === "refused") throw new ConfigError([upgrades.error]);
  return upgrades.value.length === 0 ? undefined : jsonFromUpgrades(upgrades.value);
}

/** Without accounts: they are added to the file before the chain begins. */
function newGenesis(chainId: string, key: ValidatorKey): string {
  const document = {
    genesis_time: new Date().toISOString(),
    chain_id: chainId,
    initial_height: "1",
    consensus_params: genesisConsensusParams(),
    validators: [
      {
        address: hexFromBytes(key.address).toUpperCase(),
        pub_key: { type: "tendermint/PubKeyEd25519", value: base64FromBytes(key.publicKey) },
        power,
        name: "",
      },
    ],
    app_hash: "",
    app_state: genesisAppState({
      prefix: "pyr",
      denom: "apyr",
      decimals,
      dev: false,
      gasPriceMin,
      powerReduction: 10n ** BigInt(decimals),
      accounts: [],
      validators: [],
    }),
  };
  return `${JSON.stringify(document, undefined, 2)}\n`;
}
