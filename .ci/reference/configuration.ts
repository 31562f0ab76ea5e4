/** Generates docs/reference/configuration.md from the definitions of the node's settings. */
import { settingKey, settingVariable } from "../../node/src/config/setting.ts";
import {
  sectionAbout,
  settingsListed,
  type SettingListed,
} from "../../node/src/config/settings.ts";
import type { SettingName } from "../../wallet-cli/src/commands/settings.ts";
import { code, generatedBy, prose, table } from "./markdown.ts";

const introduction = `A node reads \`config/config.toml\` and \`config/app.toml\` in its home: \`--home\`, else \`PYRALOG_HOME\`, else \`./.pyralog\` or \`~/.pyralog\`. A flag of \`pyralogd start\` (\`--p2p.laddr VALUE\`) overrides the environment variable, which overrides the file. \`pyralogd config validate\` reports every mistake.

Durations are a whole number with \`ms\`, \`s\`, \`m\` or \`h\`. In flags and variables, lists are separated by commas. Parameters that all nodes must agree on are in genesis, not here.`;

/** The wallet's settings have no descriptions in the source. The type demands one for each. */
const walletSettings: Readonly<Record<SettingName, string>> = {
  node: "Default for `--node`. Without it: the local network's node, else `http://127.0.0.1:26657`.",
  from: "Default for `--from`.",
  "gas-price": "Price per unit of gas, unless `--fees` is given. Without it: `1000000000apyr`.",
  prefix: "Bech32 prefix of addresses. Without it: the local network's, else `pyr`.",
  sequencer: "Default for `rollup --sequencer`. Without it: the node.",
};

export function configurationPage(): string {
  const sections = new Map<string, SettingListed[]>();
  for (const listed of settingsListed()) {
    const { file, section } = listed.place;
    const title = section === "" ? file : `${file}: ${section}`;
    sections.set(title, [...(sections.get(title) ?? []), listed]);
  }
  return [
    "# Configuration reference",
    introduction,
    generatedBy(".ci/reference/configuration.ts"),
    ...[...sections].flatMap(([title, listed]) => [
      `## ${title}`,
      prose(sectionAbout[listed[0]?.place.section ?? ""] ?? ""),
      table(["setting", "default", "environment variable", "meaning"], listed.map(rowOf)),
    ]),
    "## wallet.json",
    "The wallet keeps these in its home. Change them with `pyralog config set NAME VALUE`.",
    table(
      ["setting", "meaning"],
      Object.entries(walletSettings).map(([name, about]) => [code(name), about]),
    ),
  ].join("\n\n");
}

function rowOf({ place, setting }: SettingListed): readonly string[] {
  return [
    code(settingKey(place, setting.name)),
    code(JSON.stringify(setting.initial)),
    code(settingVariable(place, setting.name)),
    prose(setting.about) + rangeOf(setting.wanted),
  ];
}

/** The bounds of a number, as its error message states them. */
function rangeOf(wanted: string): string {
  const [, min, max] = /whole number from (\d+) to (\d+)/.exec(wanted) ?? [];
  if (min === undefined || max === undefined) return "";
  if (Number(max) < Number.MAX_SAFE_INTEGER) return ` From ${min} to ${max}.`;
  return min === "0" ? "" : ` At least ${min}.`;
}
