/**
 * Where Raft tells what it does. A level that is left out costs nothing: its texts are not even
 * put together.
 */
export interface Logger {
  debug?(text: string): void;
  info?(text: string): void;
  warn?(text: string): void;
  error?(text: string): void;
}
