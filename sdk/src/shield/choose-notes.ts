/**
 * Note selection. A transfer spends two notes. If two are not enough, the largest are merged first,
 * each merge for a fee. If one is enough, the smallest is spent too, to reduce the note count.
 */
interface Worth {
  readonly amount: bigint;
}

/** Returns undefined if all notes together do not cover the amount and the fees. */
export function chooseNotes<Note extends Worth>(
  notes: readonly Note[],
  { amount, fee }: { readonly amount: bigint; readonly fee: bigint },
): readonly Note[] | undefined {
  const falling = notes.toSorted((a, b) =>
    a.amount < b.amount ? 1 : a.amount > b.amount ? -1 : 0,
  );
  const enough = falling.findLast((note) => note.amount >= amount + fee);
  if (enough !== undefined) {
    const smallest = falling.findLast((note) => note !== enough);
    return smallest === undefined ? [enough] : [enough, smallest];
  }
  const chosen: Note[] = [];
  let sum = 0n;
  for (const note of falling) {
    chosen.push(note);
    sum += note.amount;
    if (chosen.length > 1 && sum >= amount + fee * BigInt(stepsOf(chosen))) return chosen;
  }
  return undefined;
}

/** Transactions needed to spend all the notes: each turns two notes into one. */
export function stepsOf(notes: readonly unknown[]): number {
  return Math.max(1, notes.length - 1);
}

/** The largest amount that the notes pay. A note worth no more than a fee adds nothing. */
export function amountMaxOf(notes: readonly Worth[], fee: bigint): bigint {
  const falling = notes.toSorted((a, b) => Number(b.amount - a.amount));
  const useful = falling.filter(({ amount }, index) => index < 2 || amount > fee);
  const left = useful.reduce((sum, { amount }) => sum + amount, -fee * BigInt(stepsOf(useful)));
  return left > 0n ? left : 0n;
}
