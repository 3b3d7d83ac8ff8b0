/** Shortens a story by delta debugging. */
import { chunk } from 'es-toolkit'
import type { Move } from './moves.ts'

/** Drops moves for as long as `reproduce` finds the same thing in the rest. */
export async function shortenStory<Found extends { readonly moves: readonly Move[] }>(
  found: Found,
  reproduce: (moves: readonly Move[]) => Promise<Found | undefined>,
  isTimeUp: () => boolean,
): Promise<Found> {
  let best = found
  async function tryWithout(isDropped: (move: Move) => boolean): Promise<void> {
    const moves = best.moves.filter((move) => move === best.moves.at(-1) || !isDropped(move))
    if (moves.length === best.moves.length || isTimeUp()) return
    best = (await reproduce(moves)) ?? best
  }

  const last = found.moves.at(-1)
  await tryWithout(({ sale }) => sale !== last?.sale)
  for (let size = Math.ceil(best.moves.length / 3); size > 0; size = Math.floor(size / 2))
    for (const dropped of chunk(best.moves.toReversed(), size))
      await tryWithout((move) => dropped.includes(move))
  return best
}
