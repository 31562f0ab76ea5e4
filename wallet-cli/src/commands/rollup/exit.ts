/** `pyralog rollup exit [WHO]`: takes everything out by the due steps, with no sequencer. */
import { CommandError } from "@pyralog/sdk/context";
import { exitAll, textOf, Waiting } from "@pyralog/sdk/rollup";
import type { Context } from "../context.ts";
import { jsonOf } from "./coins.ts";
import { rollupPerson } from "./person.ts";

export async function exitRollup(context: Context, who?: string): Promise<void> {
  const person = await rollupPerson(context);
  const party = who === undefined ? person.key : context.party(who, person.chain.prefix);
  const name = party.name ?? context.spelled(party.address, person.chain.prefix).address;
  const { status, paid, steps } = await exitAll(context, { ...person, owner: party.address });
  const last = steps.at(-1);
  const again = who === undefined ? "pyralog rollup exit" : `pyralog rollup exit ${who}`;
  const texts = {
    final:
      paid === 0n
        ? `${name} has nothing in the rollup.`
        : `final: ${textOf(paid, person.chain)} left the rollup for ${name}.`,
    waiting: `The exit is not final yet; run \`${again}\` again to go on.`,
    "dry-run": "Nothing was signed or sent.",
  };
  context.output.answer({
    json: {
      hash: last?.hash ?? null,
      height: last?.height ?? null,
      code: 0,
      codespace: "",
      gasUsed: null,
      log: "",
      status,
      paid: [jsonOf(paid, person.chain)],
      steps: steps.map((step) => ({ ...step })),
      ...(status === "dry-run" && { dryRun: true }),
    },
    text: texts[status],
  });
  if (status !== "waiting" || !new Waiting(context).isWanted) return;
  const message = `the time is over, and the exit goes on; run \`${again}\` again later`;
  throw new CommandError({ code: "NOT_FINAL", message });
}
