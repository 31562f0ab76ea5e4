/** Provides the sources and packages of another version. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { ownRoot } from "../network/local.ts";

export interface Release {
  readonly root: string;
  close(): void;
}

const lastRelease = "e2861080";
const releaseFlag = "--release=";

/** The version that `--release` names, or else the last release. */
export function openNamedRelease(): Release {
  const given = process.argv.find((word) => word.startsWith(releaseFlag));
  return openRelease(given?.slice(releaseFlag.length) ?? lastRelease);
}

/** Takes a clone with its packages installed, or a commit, which is installed temporarily. */
function openRelease(name: string): Release {
  if (existsSync(join(name, "testnet/src/main.ts"))) {
    return { root: resolve(name), close: () => undefined };
  }
  const lookUp = ["rev-parse", "--verify", "--end-of-options", `${name}^{commit}`];
  const found = spawnSync("git", lookUp, { cwd: ownRoot, encoding: "utf8" });
  if (found.status !== 0) {
    throw new Error(
      `"${name}" is neither a clone nor a commit of this one: ` +
        "run `git fetch --unshallow`, or pass --release=FOLDER",
    );
  }
  const root = mkdtempSync(join(tmpdir(), "pyralog-release-"));
  const close = (): void => rmSync(root, { recursive: true, force: true });
  try {
    const archive = join(root, "release.tar");
    execFileSync("git", ["archive", "--output", archive, found.stdout.trim()], { cwd: ownRoot });
    execFileSync("tar", ["xf", archive], { cwd: root });
    // Standard output is for the figures.
    execFileSync(process.execPath, ["bin/install.js"], { cwd: root, stdio: ["ignore", 2, 2] });
    return { root, close };
  } catch (error) {
    close();
    throw error;
  }
}
