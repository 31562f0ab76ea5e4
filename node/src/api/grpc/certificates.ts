/**
 * A listener's TLS. Like etcd, it rereads its certificate for each new connection, so renewal needs
 * no restart. Half-written or mismatched files leave the last good ones in use.
 */
import { createPrivateKey, X509Certificate } from "node:crypto";
import type { Socket } from "node:net";
import {
  createSecureContext,
  createServer,
  type SecureContextOptions,
  type Server,
  type TLSSocket,
} from "node:tls";
import type { Log } from "#ports";
import { grpcLimits as limits } from "./limits.ts";

export interface TlsFiles {
  readonly certificate: string;
  readonly key: string;
  /** Clients must show a certificate that one of these has signed. */
  readonly clientAuthorities?: string;
}

export interface TlsSettings extends TlsFiles {
  /** The files to use now: the same object until they are renewed. */
  readonly current?: () => TlsFiles;
}

/** @param read reads the files as they are now, and throws if it cannot */
export function renewableTls(read: () => TlsFiles, log: Log): TlsSettings {
  let used = read();
  /** The files as last read, valid or not. */
  let seen = used;
  let problem = "";
  const reload = (): void => {
    const files = read();
    if (isSame(files, seen)) return;
    seen = files;
    assertComplete(files);
    [used, problem] = [files, ""];
    log.write("info", "The data port uses its new certificate files.");
  };
  const current = (): TlsFiles => {
    try {
      reload();
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      if (reason !== problem) {
        log.write("warn", "The data port keeps its previous certificate.", { reason });
      }
      problem = reason;
    }
    return used;
  };
  return { ...used, current };
}

export class TlsAcceptor {
  readonly #server: Server;
  readonly #tls: TlsSettings;
  #used: TlsFiles;

  constructor(options: {
    readonly tls: TlsSettings;
    readonly secured: (socket: TLSSocket) => void;
    /** For ALPN; HTTP's unless given. */
    readonly protocols?: readonly string[];
  }) {
    const { tls, secured, protocols = ["h2", "http/1.1", "http/1.0"] } = options;
    this.#tls = tls;
    this.#used = tls.current?.() ?? tls;
    this.#server = createServer({
      ...contextOf(this.#used),
      ALPNProtocols: protocols,
      handshakeTimeout: limits.handshakeMsMax,
      requestCert: tls.clientAuthorities !== undefined,
      rejectUnauthorized: true,
    });
    this.#server.on("secureConnection", secured);
    this.#server.on("tlsClientError", (_error, socket) => socket.destroy());
  }

  accept(socket: Socket): void {
    const files = this.#tls.current?.() ?? this.#used;
    if (files !== this.#used) this.#server.setSecureContext(contextOf(files));
    this.#used = files;
    this.#server.emit("connection", socket);
  }
}

function contextOf({ certificate, key, clientAuthorities }: TlsFiles): SecureContextOptions {
  const context = { cert: certificate, key, minVersion: "TLSv1.2" } as const;
  return clientAuthorities === undefined ? context : { ...context, ca: clientAuthorities };
}

function isSame(one: TlsFiles, other: TlsFiles): boolean {
  const isSamePair = one.certificate === other.certificate && one.key === other.key;
  return isSamePair && one.clientAuthorities === other.clientAuthorities;
}

/**
 * Node.js accepts more than is safe: a key of another type than the certificate's, and an empty
 * list of authorities, for which it trusts the public ones.
 */
function assertComplete(files: TlsFiles): void {
  for (const pem of [files.certificate, files.clientAuthorities ?? files.certificate]) {
    const [begun, ended] = [pem.match(/-----BEGIN /g), pem.match(/-----END [^-]+-----/g)];
    if (begun === null || begun.length !== ended?.length) {
      throw new Error("a certificate file is empty or incomplete");
    }
  }
  if (!new X509Certificate(files.certificate).checkPrivateKey(createPrivateKey(files.key))) {
    throw new Error("the key does not belong to the certificate");
  }
  createSecureContext(contextOf(files));
}
