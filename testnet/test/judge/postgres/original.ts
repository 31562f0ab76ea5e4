/** A real PostgreSQL on a socket in a temporary folder. It refuses to run as root. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually, run, tool } from "../kubernetes/programs.ts";

const nobody = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};

export async function startOriginal() {
  const folder = mkdtempSync(join(tmpdir(), "judge-postgres-"));
  chmodSync(folder, 0o777);
  const start = (name: string, ...args: string[]) =>
    spawn(realpathSync(tool(name)), ["-D", join(folder, "data"), ...args], {
      ...nobody,
      cwd: folder,
      stdio: ["ignore", "ignore", name === "initdb" ? "inherit" : "ignore"],
    });
  const options = [
    "--username=judge",
    "--auth=trust",
    "--encoding=UTF8",
    "--locale=C",
    "--no-sync",
  ];
  const [status] = await once(start("initdb", ...options), "exit");
  if (status !== 0) throw new Error("initdb has failed");
  const server = start("postgres", "-F", "-k", folder, "--listen_addresses=", "--timezone=UTC");
  const ended = once(server, "exit");
  const address = `host=${folder} user=judge dbname=postgres`;
  const psql = (input: string) =>
    run([tool("psql"), "-X", "-v", "ON_ERROR_STOP=1", address], { input });
  await eventually(() => psql("select 1"));
  const stop = async () => {
    server.kill("SIGQUIT");
    await ended;
    rmSync(folder, { recursive: true, force: true });
  };
  return { address, psql, stop };
}
