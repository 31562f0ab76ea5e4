import { hasSigned, powerOf, type Certificate } from "@pyralog/chain/finality";
import { hexToJson } from "@pyralog/chain/types";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { checkCertificate, fetchCertificate } from "../chain/finality.ts";
import { slowHeight } from "../chain/head.ts";
import { percent, share } from "../format.ts";
import { Card, Empty, Facts, Form } from "../parts/layout.tsx";
import { BlockLink } from "../parts/links.tsx";
import { Loading, useLoad } from "../parts/load.tsx";
import { VerdictBadge, VerdictNote } from "../parts/verdict.tsx";

export function CertificateCard(): VNode {
  const [wanted, setWanted] = useState("");
  const { value, error } = useLoad(() => fetchCertificate(BigInt(wanted)), {
    key: wanted,
    version: slowHeight.value,
  });
  // Key the verification result by the certificate, so that a stale result is never shown.
  const key = JSON.stringify(value, (_, field) => (typeof field === "bigint" ? `${field}` : field));
  const { value: verdict } = useLoad(async () => value && checkCertificate(value), { key });
  return (
    <Card title="Finality certificate" aside={value && <VerdictBadge verdict={verdict} />}>
      {value === undefined && error === undefined && <Loading />}
      {value === undefined && error !== undefined && (
        <Empty>
          {error.includes("has no checkpoints")
            ? "This chain has no checkpoints yet. They begin with an upgrade."
            : `No certificate: ${error}.`}
        </Empty>
      )}
      {value !== undefined && <Summary certificate={value} />}
      <VerdictNote verdict={verdict} />
      <Form class="form inline" submit={(field) => setWanted(field("height"))}>
        <label>
          Checkpoint height
          <input
            name="height"
            inputMode="numeric"
            pattern="\d{0,18}"
            placeholder="The newest"
            autocomplete="off"
          />
        </label>
        <button>Verify</button>
      </Form>
    </Card>
  );
}

function Summary({ certificate }: { certificate: Certificate }): VNode {
  const { height, headerHash, signers, bitmap, signature } = certificate;
  const signed = signers.filter((_, at) => hasSigned(bitmap, at));
  const stake = percent(share(powerOf(signed), powerOf(signers)));
  return (
    <Facts
      of={{
        Block: <BlockLink height={height} />,
        "Header hash": <code>{hexToJson(headerHash)}</code>,
        "Signed by": `${signed.length} of ${signers.length} validators, with ${stake} of the stake`,
        "BLS signature": <code>{hexToJson(signature)}</code>,
      }}
    />
  );
}
