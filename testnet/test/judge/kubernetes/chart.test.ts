/** Helm lints the chart, renders it as the Dockerfile's image needs it, and refuses bad values. */
import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { chart, needs, root, run, tool } from "./programs.ts";

const validator = "mode=network,chain.keysSecret=keys,chain.genesis.configMap.name=genesis";
const refusals = {
  "members=2": /members/,
  "replicas=3": /replicas/,
  "tls.enabled=false": /enabled/,
  "foundUntil=tomorrow": /foundUntil/,
  "members=5,retiring=2": /more than 5 pods/,
  "stopped={3}": /pod 3, which does not exist/,
  "mode=network": /needs chain.genesis and chain.keysSecret/,
  "chain.signFromHeight=1": /chain needs mode=network/,
  "tls.requireClientCertificate=true,tls.existingSecret=": /needs tls.existingSecret/,
  "tls.extraNames={db.example.com}": /put the names into your own/,
  "settings.cluster.cert_file=": /the chart sets cluster.cert_file itself/,
};

describe("the Helm chart", () => {
  let home: string;
  const helm = (...args: string[]) => run([tool("helm"), ...args], { env: { HOME: home } });
  // A given certificate spares each call two RSA keys.
  const render = (values: string, ...more: string[]) =>
    helm("template", "db", chart, "--set=tls.existingSecret=tls", `--set=${values}`, ...more);

  before(function () {
    home = mkdtempSync(join(tmpdir(), "pyralog-helm-"));
    needs(this, "helm");
  });
  after(() => rmSync(home, { recursive: true }));

  it("passes helm lint as a database and as a validator", async () => {
    for (const values of ["members=1", `members=5,${validator},monitoring.prometheusRule=true`]) {
      assert.match(await helm("lint", "--strict", chart, `--set=${values}`), /0 chart\(s\) failed/);
    }
  });

  it("uses the release's version, and the image's user, home and ports", async () => {
    const text = await render(validator);
    const dockerfile = readFileSync(`${root}deploy/docker/Dockerfile`, "utf8");
    const { version } = JSON.parse(readFileSync(`${root}package.json`, "utf8"));
    assert.ok(text.includes(`image: "pyralog:${version}"`));
    assert.ok(dockerfile.includes(`\nUSER ${/runAsUser: (\d+)/.exec(text)?.[1]}:`));
    assert.ok(dockerfile.includes(`\nVOLUME ${/name: home, mountPath: (\S+)/.exec(text)?.[1]}\n`));
    const ports = text.match(/(?<=containerPort: )\d+/g) ?? assert.fail("no ports");
    for (const port of ports) assert.match(dockerfile, new RegExp(`^EXPOSE.* ${port}\\b`, "m"));
  });

  it("opens PostgreSQL's port only on request", async () => {
    assert.doesNotMatch(await render("members=1"), /5432|PYRALOG_SQL/);
    const text = await render("postgres=true");
    assert.match(text, /PYRALOG_SQL_ACCESS\s+value: "on"/);
    assert.match(text, /PYRALOG_SQL_POSTGRES_LADDR\s+value: "tcp:\/\/0.0.0.0:5432"/);
    assert.match(text, /name: postgres, port: 5432[^]*name: postgres, containerPort: 5432/);
  });

  it("passes on settings by section or by dotted key, and the environment", async () => {
    const settings = {
      cluster: { quota_bytes: 2 ** 33 },
      "rpc.allowed_hosts": ["a", "b"],
      p2p: { pex: false },
    };
    const text = await render(
      "envFrom[0].secretRef.name=bucket",
      `--set-json=settings=${JSON.stringify(settings)}`,
    );
    assert.match(text, /PYRALOG_CLUSTER_QUOTA_BYTES\s+value: "8589934592"/);
    assert.match(text, /PYRALOG_RPC_ALLOWED_HOSTS\s+value: "a,b"/);
    assert.match(text, /PYRALOG_P2P_PEX\s+value: "false"/);
    assert.match(text, /envFrom:\s+- secretRef:\s+name: bucket/);
  });

  it("allows founding after an installation, and not after an upgrade", async () => {
    assert.match(await render("members=3"), /found_until = "\d{4}-/);
    assert.match(await render("members=3", "--is-upgrade"), /found_until = ""/);
  });

  it("changes no pod when members are added or stopped", async () => {
    const texts = [await render("members=3"), await render("members=5,stopped={1}")];
    const [one, other] = texts.map((text) => text.slice(text.indexOf("\n  template:")));
    assert.match(one ?? "", /containers:/);
    assert.equal(one, other);
  });

  it("finds the alert rules in the npm package, which has no links", async () => {
    const copy = join(home, "packed");
    cpSync(chart, copy, { recursive: true, dereference: true });
    renameSync(join(copy, "files/alerts.yml"), join(copy, "files/alerts.packed.yml"));
    const values = "--set=monitoring.prometheusRule=true,tls.existingSecret=tls";
    assert.match(await helm("template", "db", copy, values), /alert: PyralogNodeDown/);
  });

  for (const [values, message] of Object.entries(refusals)) {
    it(`refuses ${values}`, async () => {
      // The first line repeats the command.
      await assert.rejects(render(values), (error: Error) =>
        message.test(error.message.replace(/.*/, "")),
      );
    });
  }
});
