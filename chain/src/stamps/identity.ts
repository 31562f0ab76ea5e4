/** One-time work for an identity. It is worthless for another key, role or chain. */

export const identityBitsMax = 32;

export function identitySubject(identity: {
  readonly role: "operator" | "node";
  /** The operator's address or the node's id; both are derived from a public key. */
  readonly name: string;
  readonly chainId: string;
}): string {
  return `pyralog.identity.v1 ${identity.role} ${identity.name} ${identity.chainId}`;
}
