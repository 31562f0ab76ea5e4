/** Which web pages may use a JSON-RPC port. Browsers apply no CORS to WebSockets. */
import { ok, refused } from "@pyralog/chain/base";
import { texts, type Place, type ReadSetting } from "./setting.ts";

export function originSettings(
  read: ReadSetting,
  { place, cors }: { readonly place: Place; readonly cors: readonly string[] },
): {
  readonly corsAllowedOrigins: readonly string[];
  readonly websocketAllowedOrigins: readonly string[];
} {
  const origins = (name: string, own: { initial: readonly string[]; about: string }) =>
    read(
      place,
      texts(name, {
        ...own,
        wanted: 'write a list such as ["https://wallet.example"]',
        parse: (written) => (written === "" ? refused("holds an empty origin") : ok(written)),
      }),
    );
  return {
    corsAllowedOrigins: origins("cors_allowed_origins", {
      initial: cors,
      about:
        'Origins of web pages that may read HTTP responses; ["*"] is any. ' +
        "It does not cover WebSockets: see websocket_allowed_origins.",
    }),
    websocketAllowedOrigins: origins("websocket_allowed_origins", {
      initial: ["*"],
      about:
        'Origins of web pages that may open a WebSocket; ["*"] is any, [] is none. ' +
        "Programs that send no Origin always may.",
    }),
  };
}
