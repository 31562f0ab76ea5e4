import type { Command } from "commander";
import { atPlace, placeIn } from "./data-place.ts";
import { givenIn, run } from "./run.ts";

export function defineShard(group: Command): void {
  atPlace(group.command("add <cluster>"))
    .description("make an empty federated cluster a shard; name it by its data endpoint")
    .action(
      run(({ commands, context, args: [shard = ""], own }) =>
        commands.addShard(context, { shard, ...placeIn(own) }),
      ),
    );
  atPlace(group.command("list"))
    .description("show the shards, their keys and sizes, and a move's progress")
    .action(run(({ commands, context, own }) => commands.listShards(context, placeIn(own))));
  atPlace(group.command("move <prefix> [shard]"))
    .description("move a prefix or a key range to a shard, while clients go on")
    .option("--to <shard>", "the shard, in place of the argument")
    .option("--end <key>", "move the range from the first argument to before this key")
    .option("--from-key", "move the range from the first argument on")
    .action(
      run(({ commands, context, args: [prefix = "", shard = ""], own }) =>
        commands.moveShard(context, {
          prefix,
          shard: givenIn(own["to"]) ?? shard,
          end: givenIn(own["end"]),
          isFromKey: own["fromKey"] === true,
          ...placeIn(own),
        }),
      ),
    );
  atPlace(group.command("cancel"))
    .description("cancel the running move, unless its target already serves the keys")
    .action(run(({ commands, context, own }) => commands.cancelMove(context, placeIn(own))));
  atPlace(group.command("remove <shard>"))
    .description("take a shard that owns no keys out of the map")
    .option("--drain", "first move its keys to the other shards")
    .option("--force", "give up the keys of a shard that is lost and has no backup")
    .action(
      run(({ commands, context, args: [shard = ""], own }) =>
        commands.removeShard(context, {
          shard,
          force: own["force"] === true,
          drain: own["drain"] === true,
          ...placeIn(own),
        }),
      ),
    );
  atPlace(group.command("skip <shard>"))
    .description("after a restore, go on without a lost shard, or without its missing keys")
    .action(
      run(({ commands, context, args: [shard = ""], own }) =>
        commands.skipShard(context, { shard, ...placeIn(own) }),
      ),
    );
  defineBalance(group);
}

function defineBalance(group: Command): void {
  atPlace(group.command("balance"))
    .description("propose moves from size and write rate, and make them when confirmed")
    .option("--split", "also propose moves of key ranges that are not prefixes")
    .option("--auto <on|off>", "let the cluster split and move ranges by itself")
    .action(
      run(({ commands, context, own }) =>
        commands.balanceShards(context, {
          auto: givenIn(own["auto"]),
          splits: own["split"] === true,
          ...placeIn(own),
        }),
      ),
    );
}
