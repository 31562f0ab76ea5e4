/** What a new genesis adds to `app_state`: under an engine that mines, one token per block. */
export function rewardSections(engine: string): {
  readonly mint?: { readonly block_reward: string };
} {
  const mines = ["pow", "pow-pos", "pos-pow"].includes(engine);
  return mines ? { mint: { block_reward: (10n ** 18n).toString() } } : {};
}
