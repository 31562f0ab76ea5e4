import type { Command } from "commander";
import type { DataPlace } from "@pyralog/sdk/data";
import { atPlace, placeIn } from "./data-place.ts";
import { givenIn, run, type OwnOptions } from "./run.ts";

const atPrefix = (command: Command): Command =>
  atPlace(command).option("--prefix <prefix>", "of the actors' keys (default: /actors/)");

function actorsIn(own: OwnOptions): DataPlace & { readonly prefix: string | undefined } {
  return { ...placeIn(own), prefix: givenIn(own["prefix"]) };
}

export function defineActors(actors: Command): void {
  atPrefix(actors.command("run <module>"))
    .description("host the actor types that a JavaScript module exports, until Ctrl-C")
    .option("--lease <duration>", "a silent worker loses its actors after it (default: 10s)")
    .option("--attempts <n>", "failures until a message is a dead letter (default: 5)")
    .option("--timeout <duration>", "for a handler (default: 30s)")
    .option("--method-wait <duration>", "for a worker with a message's method (default: 15m)")
    .option("--retention <duration>", "of idempotency ids and replies (default: 1h)")
    .action(
      run(({ commands, context, args: [file = ""], own }) =>
        commands.runActors(context, {
          ...actorsIn(own),
          file,
          lease: givenIn(own["lease"]),
          attempts: givenIn(own["attempts"]),
          timeout: givenIn(own["timeout"]),
          methodWait: givenIn(own["methodWait"]),
          retention: givenIn(own["retention"]),
        }),
      ),
    );
  const message = (verb: string, action: "sendToActor" | "callActor"): Command =>
    atPrefix(actors.command(`${verb} <type> <id> <method> [json]`))
      .option("--id <id>", "the idempotency id: an actor takes it once (default: random)")
      .action(
        run(({ commands, context, args, own }) => {
          const [id, timeout] = [givenIn(own["id"]), givenIn(own["timeout"])];
          return commands[action](context, { ...actorsIn(own), args, id, timeout });
        }),
      );
  message("send", "sendToActor").description("put a message into an actor's mailbox");
  message("call", "callActor")
    .description("send a message, and print the reply")
    .option("--timeout <duration>", "for the reply (default: 30s)");
  atPrefix(actors.command("state <type> <id>"))
    .description("print an actor's state")
    .action(
      run(({ commands, context, args, own }) =>
        commands.showActor(context, { ...actorsIn(own), args }),
      ),
    );
  atPrefix(actors.command("dead-letters"))
    .description("list the messages that have failed too often")
    .option("--retry", "move them all back into their mailboxes")
    .action(
      run(({ commands, context, own }) =>
        commands.listDeadLetters(context, { ...actorsIn(own), retries: own["retry"] === true }),
      ),
    );
}
