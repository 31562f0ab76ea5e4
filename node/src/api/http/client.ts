/** One connection that events can be sent on. */
export interface Client {
  readonly remote: string;
  /** False if it has too much waiting already: the text was not taken. */
  deliver(text: string): boolean;
  /** Ends the connection. */
  cutOff(reason: string): void;
}
