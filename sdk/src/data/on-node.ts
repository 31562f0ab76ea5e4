import { readFileSync } from "node:fs";
import { createSecureContext, type SecureContextOptions } from "node:tls";
import { usage, type CallContext } from "#context";
import { newPasswordFromFile } from "#files";
import { DataNode } from "./grpc.ts";
import { explained } from "./remedies.ts";

/** Endpoint, TLS and login options of a cluster's data port, as in `etcdctl`. */
export interface DataPlace {
  /** One or more, comma-separated. */
  readonly endpoint: string | undefined;
  readonly caFile?: string | undefined;
  readonly certFile?: string | undefined;
  readonly keyFile?: string | undefined;
  readonly user?: string | undefined;
  /** Overrides `--password-file`. */
  readonly passwordFile?: string | undefined;
  /** The password of `user`; by default read from `--password-file` or a prompt. */
  readonly password?: string | undefined;
}

/** For work that outlives one connection. */
export interface Connection {
  readonly node: DataNode;
  /** Replaces `node` by the first endpoint that answers, and signs in there. */
  reconnect(): Promise<void>;
  /** Tells the user why the work is waiting. */
  readonly say?: (text: string) => void;
}

const endpointDefault = "127.0.0.1:2379";

/** `--endpoint`, else the local network of the home, else etcd's usual port on this machine. */
export async function onNode<Value>(
  context: CallContext,
  options: {
    readonly place: DataPlace;
    /** The permissions to name if one is denied. */
    readonly needs?: string;
    readonly work: (node: DataNode, connection: Connection) => Promise<Value>;
  },
): Promise<Value> {
  const { place, work } = options;
  const { endpoints: addresses, user, tls } = await accessOf(context, place);
  const connection = {
    node: await connect(addresses, tls),
    say: (text: string): void => context.output.say(text),
    async reconnect(): Promise<void> {
      this.node.close();
      // The endpoint that failed may still accept connections, so it is tried last.
      const next = addresses.indexOf(this.node.address) + 1;
      this.node = await connect([...addresses.slice(next), ...addresses.slice(0, next)], tls);
      if (user !== undefined) await this.node.signIn(user);
    },
  };
  try {
    if (user !== undefined) await connection.node.signIn(user);
    return await work(connection.node, connection);
  } catch (error) {
    throw explained(error, options.needs);
  } finally {
    connection.node.close();
  }
}

interface Access {
  readonly endpoints: readonly string[];
  readonly user: { readonly name: string; readonly password: string } | undefined;
  readonly tls: SecureContextOptions;
}

/** Reads the TLS files and prompts for the password, without connecting. */
export async function accessOf(context: CallContext, place: DataPlace): Promise<Access> {
  const written = place.endpoint ?? context.localEndpoint ?? endpointDefault;
  const addresses = written.split(",").map((text) => addressFrom(text, place));
  const { user: name } = place;
  // Asked for first: a server closes a connection that stays idle while the user types.
  const user =
    name === undefined
      ? undefined
      : { name, password: place.password ?? (await passwordOf(context, place)) };
  const tls = {
    ca: contentOf("--cacert", place.caFile),
    cert: contentOf("--cert", place.certFile),
    key: contentOf("--key", place.keyFile),
  };
  try {
    createSecureContext(tls);
  } catch (error) {
    throw usage(`--cert and --key must be a certificate and its key in PEM (${String(error)})`);
  }
  return { endpoints: addresses, user, tls };
}

/** As with `etcdctl`, a TLS flag turns TLS on for an address without a scheme. */
function addressFrom(text: string, { caFile, certFile, keyFile }: DataPlace): string {
  const [, scheme, address] = /^(https?:\/\/)?([^/@\s]+:\d{1,5})\/?$/.exec(text.trim()) ?? [];
  if (address === undefined || !URL.canParse(`http://${address}`)) {
    throw usage(`"${text}" is no address of a cluster; write one such as ${endpointDefault}`);
  }
  if ((certFile === undefined) !== (keyFile === undefined)) {
    throw usage("--cert and --key go together; give both or neither");
  }
  if ((caFile ?? certFile) === undefined) return `${scheme ?? ""}${address}`;
  if (scheme !== "http://") return `https://${address}`;
  throw usage(`--cacert, --cert and --key need TLS; write https://${address}`);
}

/** Connects to the first endpoint that listens. No request is sent, so none can be repeated. */
async function connect(addresses: readonly string[], tls: Access["tls"]): Promise<DataNode> {
  for (const address of addresses.slice(0, -1)) {
    const node = new DataNode(address, tls);
    if (await node.isThere()) return node;
    node.close();
  }
  return new DataNode(addresses.at(-1) ?? endpointDefault, tls);
}

function contentOf(option: string, path: string | undefined): Buffer | undefined {
  if (path === undefined) return undefined;
  try {
    return readFileSync(path);
  } catch {
    throw usage(`the file of ${option}, ${path}, cannot be read; check its path and its mode`);
  }
}

function passwordOf({ options, prompter }: CallContext, place: DataPlace): Promise<string> {
  const { user, passwordFile = options.passwordFile } = place;
  if (passwordFile !== undefined) return Promise.resolve(newPasswordFromFile(passwordFile));
  return prompter.secret(`Password of ${user}`);
}
