import type { SignerStatus } from "#config";

export function textFromStatus(status: SignerStatus, json = false): string {
  if (json) return JSON.stringify(status, undefined, 2);
  const { validator, failover, state, reason, signer, lastSignedHeight, members } = status;
  return [
    `validator     ${validator}`,
    `failover      ${failover ? "on" : "off"}`,
    `state         ${state}${reason === null ? "" : `: ${reason}`}`,
    ...(signer === null ? [] : [`signer        ${signer}`]),
    `last signed   ${lastSignedHeight === "0" ? "nothing" : `height ${lastSignedHeight}`}`,
    ...members.map(({ node, role, height }) => {
      const reach = height === null ? "unreachable" : `height ${height}`;
      return `member        ${node}  ${role.padEnd(7)}  ${reach}`;
    }),
  ].join("\n");
}
