import type { Vote } from "@pyralog/sdk/governance";
import type { VNode } from "preact";
import { capitalised, percent } from "../format.ts";
import { Badge } from "./layout.tsx";

const tones = { yes: "good", no: "bad", veto: "bad", abstain: "plain", split: "info" } as const;

export function VoteBadge({ vote: { option, weights } }: { vote: Vote }): VNode {
  if (option !== "split") return <Badge tone={tones[option]}>{capitalised(option)}</Badge>;
  const parts = Object.entries(weights).map(([name, weight]) => `${percent(weight)} ${name}`);
  return (
    <ul class="small">
      {parts.map((part) => (
        <li key={part}>{part}</li>
      ))}
    </ul>
  );
}
