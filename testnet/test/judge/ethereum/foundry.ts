/** Anvil and Forge, which `testnet/tools/install-programs.sh` installs. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import type { Wallet } from "ethers";

const pathOf = (name: string): string =>
  fileURLToPath(new URL(`../../../tools/.bin/${name}`, import.meta.url));

export const hasFoundry = ["anvil", "forge", "solc"].every((name) => existsSync(pathOf(name)));

export interface Anvil {
  readonly url: string;
  stop(): Promise<void>;
}

/** With the same chain id, rules and block gas limit as ours, so that both take the same bytes. */
export async function startAnvil(chainId: bigint): Promise<Anvil> {
  const args = ["--port=0", "--hardfork=osaka", `--chain-id=${chainId}`, "--gas-limit=10000000"];
  const child = spawn(pathOf("anvil"), args, { stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(child, "exit");
  for await (const line of createInterface({ input: child.stdout })) {
    const address = /^Listening on (\S+)/.exec(line)?.[1];
    if (address === undefined) continue;
    child.stdout.resume();
    return {
      url: `http://${address}`,
      async stop() {
        child.kill();
        await exited;
      },
    };
  }
  throw new Error("Anvil ended before it listened");
}

/** A copy of `project`, compiled once for all its runs. */
export class ForgeProject {
  readonly #root = mkdtempSync(join(tmpdir(), "judge-forge-"));

  constructor() {
    cpSync(new URL("project", import.meta.url), join(this.#root, "script"), { recursive: true });
    const settings = ["[profile.default]", `solc = "${pathOf("solc")}"`, "offline = true"];
    writeFileSync(join(this.#root, "foundry.toml"), settings.join("\n"));
  }

  /** Runs `forge script --broadcast`, and returns the receipts that Forge recorded. */
  async broadcast(to: {
    readonly url: string;
    readonly chainId: bigint;
    readonly sender: Wallet;
  }): Promise<readonly unknown[]> {
    const { url, chainId, sender } = to;
    const args = ["script", "script/Deploy.s.sol:Deploy", "--broadcast", `--rpc-url=${url}`];
    const PATH = [dirname(process.execPath), process.env["PATH"]].join(delimiter);
    const options = { cwd: this.#root, env: { PATH, HOME: this.#root } };
    await promisify(execFile)(
      pathOf("forge"),
      [...args, `--private-key=${sender.privateKey}`],
      options,
    );
    const record = join(this.#root, `broadcast/Deploy.s.sol/${chainId}/run-latest.json`);
    return JSON.parse(readFileSync(record, "utf8")).receipts;
  }

  remove(): void {
    rmSync(this.#root, { recursive: true, force: true });
  }
}
