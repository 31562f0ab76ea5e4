import type { VNode } from "preact";
import type { Said } from "../chain/describe.ts";
import { Words } from "./links.tsx";

export function Messages({ messages }: { messages: readonly Said[] }): VNode {
  return (
    <ul class="messages">
      {messages.map(({ words, json }, at) => (
        <li key={at}>
          <Words text={words} />
          {json !== "" && (
            <details>
              <summary>All fields</summary>
              <pre>{json}</pre>
            </details>
          )}
        </li>
      ))}
    </ul>
  );
}
