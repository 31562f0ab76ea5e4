import type { Call, Reply } from "../../messages.ts";

/** The node, as a query sees it. `onPage` gets encoded RangeResponses before the reply. */
export type Store = (call: Call, onPage?: (page: Uint8Array) => void) => Promise<Reply>;
