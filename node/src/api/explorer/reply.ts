import type { ServerResponse } from "node:http";

/** Ends a request with this status, and `{"message": …}`. */
export class Refusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export const jsonHeaders = { "Content-Type": "application/json", "Cache-Control": "no-store" };

export function sendJson(response: ServerResponse, value: unknown): void {
  response.writeHead(response.statusCode, jsonHeaders).end(JSON.stringify(value));
}
