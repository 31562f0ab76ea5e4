export interface HttpReply {
  readonly status: number;
  readonly type?: string;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly cacheable?: boolean;
  /** The rest of the request was not read. */
  readonly close?: boolean;
}
