/**
 * Who may log in. A stored scrypt hash cannot serve SCRAM, so a password comes as it is, and only
 * over TLS or a loopback connection.
 */
import { sharedPasswords, type SqlAccess, type SqlQueries } from "#api/etcd";
import type { ClusterBackend } from "#cluster/machine";
import { ClusterError } from "#cluster/mvcc";
import { isLoopback } from "#config";
import { SqlError } from "#sql";
import type { Attempt } from "./connection.ts";
import { fatal } from "./postgres-error.ts";

export interface Rules {
  readonly backend: ClusterBackend;
  readonly queries: SqlQueries;
  /** Where the server listens. */
  readonly host: string;
  readonly hasTls: boolean;
}

const refusal = "invalidAuthorizationSpecification";
const none = (): undefined => undefined;
const never = new AbortController().signal;

/**
 * Returns a function that throws once the login no longer holds; undefined if the attempt needs a
 * password. A client certificate stands for the user of its common name, as on the data port.
 * @throws PostgresError, ClusterError
 */
export async function logIn(attempt: Attempt, rules: Rules): Promise<(() => void) | undefined> {
  const { user, password, commonName } = attempt;
  assertProtected(attempt, rules);
  await rules.queries.catchUp();
  assertAdmitted(user, rules);
  const before = rules.backend.machine.auth;
  const [hash, wasEnabled] = [before.hashedPasswordOf(user), before.isEnabled];
  if (wasEnabled && commonName !== user) {
    if (password === undefined) return undefined;
    if (!(await sharedPasswords.isRight(password, hash))) {
      throw fatal("invalidPassword", `password authentication failed for user "${user}"`);
    }
  }
  const verify = (): void => {
    assertAdmitted(user, rules);
    // A state transfer replaces the machine.
    const { auth } = rules.backend.machine;
    if (!auth.isEnabled || (wasEnabled && auth.hashedPasswordOf(user) === hash)) return;
    const change = wasEnabled ? "the user or its password has changed" : "authentication is now on";
    throw fatal(refusal, `terminating connection because ${change}`).with({
      hint: "Log in again.",
    });
  };
  verify();
  return verify;
}

export function accessOf(
  user: string,
  { host, signal }: { readonly host: string; readonly signal: AbortSignal },
): SqlAccess {
  const caller = { commonName: user, header: none, setHeader: none, requestBytes: 0, signal };
  return { caller, host };
}

function assertProtected({ isTls, remoteAddress }: Attempt, { hasTls }: Rules): void {
  if (isTls) return;
  if (hasTls)
    throw fatal(refusal, "this node requires TLS").with({ hint: "Use sslmode=verify-full." });
  if (isLoopback({ host: remoteAddress.replace(/^::ffff:/, ""), port: 0 })) return;
  const hint = "Set cert_file and key_file under [cluster] in config.toml.";
  throw fatal(refusal, "a client on another machine needs TLS, which this node lacks").with({
    hint,
  });
}

/** The errors are fatal, so that a pool connects again, perhaps to another member. */
function assertAdmitted(user: string, { queries, host }: Rules): void {
  try {
    queries.admit(accessOf(user, { host, signal: never }));
  } catch (error) {
    if (error instanceof SqlError) throw fatal(refusal, `SQL is not enabled: ${error.detail}`);
    throw error instanceof ClusterError ? fatal("cannotConnectNow", error.message) : error;
  }
}
