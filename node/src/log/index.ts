/**
 * How a line of the log reads, and how it reaches standard output without blocking. The lines are
 * made by `#io`; the commands of a local network need nothing but this.
 */
export { escapeControls, textFromLine } from "./text-from-line.ts";
export { receiveThreadLines, sendThreadLines } from "./thread-lines.ts";
export { unblockStdio } from "./unblock-stdio.ts";
