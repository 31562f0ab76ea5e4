import type { VNode } from "preact";
import type { Verdict } from "../chain/verify.ts";
import { href } from "../route.ts";
import { Badge } from "./layout.tsx";

const looks = {
  verified: { tone: "good", text: "✓ Verified" },
  unverified: { tone: "warn", text: "Not verified" },
  failed: { tone: "bad", text: "Verification failed" },
} as const;

export function VerdictBadge({ verdict }: { verdict: Verdict | undefined }): VNode {
  if (verdict === undefined) return <Badge>Verifying…</Badge>;
  return <Badge tone={looks[verdict.kind].tone}>{looks[verdict.kind].text}</Badge>;
}

export function VerdictNote({ verdict }: { verdict: Verdict | undefined }): VNode | null {
  if (verdict === undefined) return null;
  const isFailed = verdict.kind === "failed";
  return (
    <p class={isFailed ? "notice bad" : "muted small note"} role={isFailed ? "alert" : undefined}>
      {isFailed && <strong>Do not trust this node. </strong>}
      {verdict.reason} <a href={href("verification")}>About verification</a>
    </p>
  );
}
