/** Finds the bids that a `bid_retracted` event strikes out. Source: docs/internals/spec.md UNDO1. */

/** On an auction with more public events than this, only the very last bid can be retracted. */
export const correctedEventsMax = 10_000

/**
 * Removes the retracted bids from `standing`, and returns them. `standing` holds the bids that counted until the
 * event, oldest first. It may start anywhere in the history.
 */
export function dropRetracted<Bid extends { readonly seq: number }>(
  standing: Bid[],
  { seqs }: { readonly seqs?: readonly number[] },
): Bid[] {
  if (seqs === undefined) return standing.splice(-1)
  const struck = new Set(seqs)
  const dropped: Bid[] = []
  for (const bid of standing.splice(0)) (struck.has(bid.seq) ? dropped : standing).push(bid)
  return dropped
}

/** Why the price of the last bid that still stands may no longer hold. Only a link or a merge strikes no bid out. */
export const explainRepricing = ({ seqs }: { readonly seqs?: readonly number[] }): 'removal' | 'link' =>
  seqs?.length === 0 ? 'link' : 'removal'
