/** Learns what each operation does to each kind of lot, so that a walk needs no model of the auction rules. */
import { sum } from 'es-toolkit'

type Effect = 'refused' | 'continued' | 'ended'

export class Experience {
  readonly #counts = new Map<string, Record<Effect, number>>()

  record(situation: string, effect: Effect): void {
    const counts = this.#counts.getOrInsert(situation, { refused: 0, continued: 0, ended: 0 })
    counts[effect] += 1
  }

  /** The chance that the operation ends the lot unless it is refused. One that is always refused is slowly given up. */
  estimateEnding(situation: string): number {
    const { continued = 0, ended = 0, refused = 0 } = this.#counts.get(situation) ?? {}
    return ended + continued === 0 ? 1 / (1 + refused) : ended / (ended + continued)
  }

  /** The chance that the operation succeeds and the lot goes on. It is 1 in a new situation and never 0, so everything gets tried. */
  estimateProgress(situation: string): number {
    const counts = this.#counts.get(situation)
    if (counts === undefined) return 1
    const tries = sum(Object.values(counts))
    return Math.max(counts.continued / tries, 1 / (1 + tries + 10 * counts.ended) ** 1.5)
  }
}
