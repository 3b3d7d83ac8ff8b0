/** Chooses the pages that stay open during a story, and the trouble that their networks have. */
import { range } from 'es-toolkit'
import { Random } from '../../../lib/runtime/random.ts'
import { pickWeighted } from '../choices.ts'
import { addresses, findRecordKind, isForStaff } from '../pages/addresses.ts'
import type { Move, PageMove, Reader } from './moves.ts'

const jobHolders: readonly Reader[] = ['vera', 'carl', 'sol', 'manager']

/** Guests spend their evening on these pages. */
const weigh = (address: string): number => (/^#\/(auction|bids|invoice|sale)\b/.test(address) ? 6 : 1)

export class Audience {
  /** Separate from the steering's, so that a story has the same moves with and without pages. */
  readonly #random: Random
  /** Names the story's guests and its sale. */
  readonly #focus: Move
  readonly #readers: readonly Reader[]
  readonly #early: Move[] = []
  readonly #late: Move[] = []

  /** Successive stories take the router's pages in turn, `count` each. Every other role opens one more, at random. */
  constructor(seed: number, number: number, count: number, focus: Move) {
    this.#random = new Random(seed, 1_000_000 + number)
    this.#focus = focus
    this.#readers = [focus.guest, focus.other, 'visitor', ...jobHolders]
    if (count === 0) return

    for (const at of range(Math.min(count, addresses.length))) {
      const address = addresses[(seed + number * count + at) % addresses.length] as string
      this.#plan(address, isForStaff(address) ? 'olga' : focus.guest, focus.sale)
    }
    for (const reader of this.#readers) {
      const hasJob = jobHolders.includes(reader)
      const own = addresses.filter((address) => isForStaff(address) === hasJob)
      const workplace = reader === 'sol' ? 'market' : 'gala'
      this.#plan(pickWeighted(this.#random, own, weigh), reader, hasJob ? workplace : focus.sale)
    }
  }

  #plan(address: string, reader: Reader, sale: string): void {
    const mishap = this.#random.pick([undefined, 'fail', 'delay'] as const)
    const isEarly = !['invoice', 'order'].includes(findRecordKind(address)) && this.#random.chance(0.6)
    const moves = isEarly ? this.#early : this.#late
    moves.push({ ...this.#toMove({ act: 'open', address, reader, mishap }), sale })
  }

  #toMove(page: PageMove): Move {
    return { ...this.#focus, page, seed: this.#random.bits() }
  }

  drawBeforeBuying(): Move[] {
    return this.#early
  }

  drawAfterBuying(): Move[] {
    return [this.compare(), ...this.#late]
  }

  drawBetweenMoves(): Move[] {
    if (this.#random.chance(0.1)) return [this.compare()]
    if (this.#random.chance(0.8)) return []
    return [this.#toMove({ act: 'disconnect', reader: this.#random.pick(['olga', ...this.#readers]) })]
  }

  compare(): Move {
    return this.#toMove({ act: 'compare' })
  }
}
