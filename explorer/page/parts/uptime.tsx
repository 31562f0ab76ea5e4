import type { VNode } from "preact";
import { height } from "../chain/head.ts";
import { fetchSigned, uptimeBlocks, type Signed, type Validator } from "../chain/validators.ts";
import { percent } from "../format.ts";
import { Badge } from "./layout.tsx";
import { useLoad } from "./load.tsx";

export function useSigned(): readonly Signed[] {
  return useLoad(() => fetchSigned(uptimeBlocks), { version: height.value }).value ?? [];
}

export function Uptime({
  validator,
  signed,
}: {
  validator: Validator;
  signed: readonly Signed[];
}): VNode {
  const has = ({ signers }: Signed): boolean => signers.has(validator.consensusAddress);
  const present = signed.filter(has).length;
  if (signed.length === 0 || (present === 0 && validator.status !== "bonded"))
    return <span class="muted">–</span>;
  return (
    <span class="gauge">
      <span class="uptime" role="img" aria-label={`Signed ${present} of ${signed.length} blocks`}>
        {signed.map((block) => (
          <i
            key={String(block.height)}
            class={has(block) ? "" : "missed"}
            title={`Block ${block.height}`}
          />
        ))}
      </span>
      {percent(present / signed.length)}
    </span>
  );
}

export function StatusBadge({ validator: { status } }: { validator: Validator }): VNode {
  if (status === "bonded") return <Badge tone="good">Active</Badge>;
  return status === "jailed" ? <Badge tone="bad">Jailed</Badge> : <Badge>Inactive</Badge>;
}
