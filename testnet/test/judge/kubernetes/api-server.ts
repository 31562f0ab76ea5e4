/** A kube-apiserver on loopback, whose etcd is a Pyralog node. */
import { spawn, type ChildProcess } from "node:child_process";
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { openSync, readFileSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { join } from "node:path";
import { portOf } from "../../e2e/port-of.ts";
import { eventually, pyralogd, run, tool } from "./programs.ts";

export const namespace = "shop";

export class ApiServer {
  readonly etcd = `http://127.0.0.1:${portOf(0)}`;
  readonly directory: string;
  readonly #token = randomUUID();
  readonly #children: ChildProcess[] = [];

  constructor(directory: string) {
    this.directory = directory;
  }

  async start(): Promise<void> {
    const home = ["--home", this.#path("etcd")];
    const settings = [
      `--cluster.laddr=tcp://127.0.0.1:${portOf(0)}`,
      `--cluster.peer_laddr=tcp://127.0.0.1:${portOf(1)}`,
      "--instrumentation.prometheus=false",
      "--explorer.laddr=",
      "--federation.laddr=",
    ];
    await run([process.execPath, pyralogd, "init", "--mode=single", ...home, ...settings]);
    this.#spawn("etcd", [process.execPath, pyralogd, "start", ...home]);
    await eventually(() => run([tool("etcdctl"), "--endpoints", this.etcd, "get", "k"]));
    await this.serve({ etcd: this.etcd });
  }

  /** Starts only the API server. */
  async serve({ etcd, flags = [] }: { etcd: string; flags?: readonly string[] }): Promise<void> {
    this.#writeCredentials();
    this.#spawn("apiserver", [
      tool("kube-apiserver"),
      `--etcd-servers=${etcd}`,
      "--etcd-compaction-interval=5s",
      "--bind-address=127.0.0.1",
      "--advertise-address=127.0.0.1",
      "--endpoint-reconciler-type=none",
      `--secure-port=${portOf(2)}`,
      `--cert-dir=${this.directory}`,
      `--token-auth-file=${this.#path("tokens.csv")}`,
      "--service-account-issuer=pyralog-test",
      `--service-account-key-file=${this.#path("accounts.key")}`,
      `--service-account-signing-key-file=${this.#path("accounts.key")}`,
      "--service-cluster-ip-range=10.96.0.0/24",
      // No controller runs to create the default account.
      "--disable-admission-plugins=ServiceAccount",
      ...flags,
    ]);
    await eventually(() => this.kubectl(["get", "--raw=/readyz"]));
  }

  async stop(): Promise<void> {
    for (const child of this.#children.toReversed()) {
      // The API server would take a minute to drain; Pyralog's launcher must stop its child.
      const signal = child.spawnfile === process.execPath ? "SIGTERM" : "SIGKILL";
      if (child.exitCode === null && child.kill(signal)) await once(child, "exit");
    }
  }

  kubectl(args: readonly string[], input = ""): Promise<string> {
    return run([tool("kubectl"), ...args], { env: this.#environment, input });
  }

  /** Much cheaper than `kubectl`. A patch is a JSON merge patch. */
  request(
    path: string,
    { method = "GET", body }: { method?: string; body?: object } = {},
  ): Promise<IncomingMessage> {
    const headers = {
      authorization: `Bearer ${this.#token}`,
      "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json",
    };
    const options = { method, headers, ca: readFileSync(this.#path("apiserver.crt")) };
    return new Promise((resolve, reject) => {
      request(`https://127.0.0.1:${portOf(2)}${path}`, options, resolve)
        .on("error", reject)
        .end(JSON.stringify(body));
    });
  }

  helm(args: readonly string[]): Promise<string> {
    return run([tool("helm"), ...args], { env: this.#environment });
  }

  async get(...args: string[]) {
    return JSON.parse(await this.kubectl(["get", ...args, "--output=json"]));
  }

  get #environment(): NodeJS.ProcessEnv {
    return { HOME: this.directory, KUBECONFIG: this.#path("kubeconfig") };
  }

  #writeCredentials(): void {
    const token = this.#token;
    const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    writeFileSync(this.#path("accounts.key"), privateKey.export({ type: "sec1", format: "pem" }));
    writeFileSync(this.#path("tokens.csv"), `${token},admin,admin,system:masters\n`);
    const cluster = {
      server: `https://127.0.0.1:${portOf(2)}`,
      "certificate-authority": this.#path("apiserver.crt"),
    };
    const kubeconfig = {
      clusters: [{ name: "test", cluster }],
      users: [{ name: "test", user: { token } }],
      contexts: [{ name: "test", context: { cluster: "test", user: "test", namespace } }],
      "current-context": "test",
    };
    writeFileSync(this.#path("kubeconfig"), JSON.stringify(kubeconfig), { mode: 0o600 });
  }

  #spawn(name: string, [program = "", ...args]: readonly string[]): void {
    const log = openSync(this.#path(`${name}.log`), "a");
    this.#children.push(spawn(program, args, { env: {}, stdio: ["ignore", log, log] }));
  }

  #path(name: string): string {
    return join(this.directory, name);
  }
}
