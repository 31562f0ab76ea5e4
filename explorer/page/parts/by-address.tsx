import type { VNode } from "preact";
import { parseAddress } from "../chain/address.ts";
import { messageOf } from "../site.ts";
import { Title } from "./layout.tsx";
import { Problem } from "./load.tsx";

/** The page of an address, or why the text is not one. */
export function ByAddress(props: {
  title: string;
  text: string;
  children: (bytes: Uint8Array) => VNode;
}): VNode {
  try {
    return props.children(parseAddress(props.text));
  } catch (error) {
    return (
      <>
        <Title text={props.title} />
        <Problem text={messageOf(error).replace(/; write .*$/, ".")} />
      </>
    );
  }
}
