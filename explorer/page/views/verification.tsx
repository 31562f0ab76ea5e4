import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { slowHeight } from "../chain/head.ts";
import { checkHead, currentPin, setPin } from "../chain/verify.ts";
import { Card, Facts, Form, Title } from "../parts/layout.tsx";
import { Problem, useLoad, useTask } from "../parts/load.tsx";
import { VerdictBadge } from "../parts/verdict.tsx";
import { CertificateCard } from "./certificate.tsx";

const sources = {
  visitor: "You",
  site: "This site's explorer.json",
  node: "This node, when you first came. Compare it with a source that you trust.",
};

export function View(): VNode {
  const [changes, setChanges] = useState(0);
  const task = useTask();
  const { value } = useLoad(async () => ({ verdict: await checkHead(), pin: currentPin() }), {
    key: String(changes),
    version: slowHeight.value,
  });
  const change = (trust?: string): void =>
    task.run(async () => {
      setPin(trust);
      setChanges(changes + 1);
    });
  return (
    <>
      <Title text="Verification" about="This page runs a light client in your browser." />
      <p class="notice warn">
        <strong>A page from an untrusted node can itself lie.</strong> The node that sent you this
        code could have changed it to call anything verified. To check a node that you do not trust,
        host the explorer's static build yourself, or use the wallet with{" "}
        <code>--verify --trust</code>.
      </p>
      <Card title="Pinned header" aside={<VerdictBadge verdict={value?.verdict} />}>
        <Facts
          of={{
            Pin: value && <code>{value.pin.trust}</code>,
            "Chosen by": value && sources[value.pin.source],
            Result: value?.verdict.reason,
          }}
        />
        <Form class="form inline" submit={(field) => change(field("trust").trim())}>
          <label>
            Pin another header
            <input
              name="trust"
              placeholder="HEIGHT:HASH"
              required
              autocomplete="off"
              spellcheck={false}
            />
          </label>
          <button class="primary">Pin</button>
          <button type="button" onClick={() => change()}>
            Forget pin
          </button>
        </Form>
        <Problem text={task.error} />
      </Card>
      <CertificateCard key={changes} />
      <WhatIsChecked />
    </>
  );
}

function WhatIsChecked(): VNode {
  return (
    <Card title="What is checked">
      <Facts
        of={{
          Headers:
            "More than 2/3 of the voting power signed them, in a line from the pinned header.",
          Balances: "A Merkle proof leads from each amount to the app hash of a verified header.",
          Certificates:
            "One BLS signature shows that more than 2/3 of the stake signed a header. The signers' keys and powers are proved like a balance.",
          "Everything else":
            "Transactions, stake, proposals and the map are as the node states them.",
        }}
      />
    </Card>
  );
}
