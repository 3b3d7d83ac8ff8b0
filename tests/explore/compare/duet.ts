/** One story that two builds play move by move. */
import { setTimeout } from 'node:timers/promises'
import { isEqual, partition, range } from 'es-toolkit'
import type { Deployment } from '../deployment.ts'
import type { Move } from '../stories/moves.ts'
import type { Scenery } from '../stories/opening.ts'
import { formatSetUp } from '../stories/set-ups.ts'
import { compareFacts, type Facts } from './facts.ts'
import { type Attempt, Side } from './side.ts'

/** The earlier build's, and the later build's. */
export type Pair<Value> = readonly [before: Value, after: Value]

const mapBoth = <Value, Result>(
  [before, after]: Pair<Value>,
  work: (value: Value) => Promise<Result>,
): Promise<Pair<Result>> => Promise.all([work(before), work(after)])

export interface Difference {
  /** The operation or the deed after which the builds differ. */
  readonly operation: string
  /** What differs, such as `terms_locked, and now accepted`, or `written-bids`. */
  readonly kind: string
  readonly details: readonly string[]
  readonly moves: readonly Move[]
  /** The writes that the later build was sent. */
  readonly lines: readonly string[]
}

/** Background work, such as charging a card, can end later on one side. Facts that differ are read again this often. */
const rereads = 4
const rereadMs = 250

function compareAttempts([before, after]: Pair<Attempt[]>): { operation: string; kind: string } | undefined {
  // Refusals come first, because a move repairs a refused request and sends it again.
  const listOutcomes = (attempts: Attempt[], operation: string): string[] => {
    const outcomes = attempts.filter((one) => one.operation === operation).map(({ outcome }) => outcome)
    return partition(outcomes, (outcome) => outcome !== 'accepted').flat()
  }

  // A deed stops at a refusal, so an operation that only one side sent is a consequence.
  const compared = [...new Set([...before, ...after].map(({ operation }) => operation))]
    .map((operation) => ({
      operation,
      was: listOutcomes(before, operation),
      is: listOutcomes(after, operation),
    }))
    .filter(({ is, was }) => !isEqual(was, is))
  const first = compared.find(({ is, was }) => was.length > 0 && is.length > 0) ?? compared[0]
  if (first === undefined) return undefined

  const { is, operation, was } = first
  const at = range(was.length + 1).find((index) => was[index] !== is[index]) ?? 0
  return { operation, kind: `${was[at] ?? 'not sent'}, and now ${is[at] ?? 'not sent'}` }
}

export class Duet {
  readonly sides: Pair<Side>
  readonly #moves: Move[] = []
  readonly #lines: string[]
  #facts: Facts = new Map()
  /** The places that already differed before the present move. */
  #differing: ReadonlySet<string> = new Set()

  private constructor(sides: Pair<Side>, { setUp }: Scenery) {
    this.sides = sides
    this.#lines = [`(set-up: ${formatSetUp(setUp)})`]
  }

  /** Sets the scene on both builds. The difference is that of the scene itself. */
  static async begin(
    deployments: Pair<Deployment>,
    serial: number,
    scenery: Scenery,
  ): Promise<{ duet: Duet; difference: Difference | undefined }> {
    const duet = new Duet(await mapBoth(deployments, (one) => Side.begin(one, serial, scenery)), scenery)
    return { duet, difference: await duet.#judge('the opening', undefined) }
  }

  /** `hasChanged` says whether the move changed a fact on the later build. */
  async play(move: Move): Promise<{ difference: Difference | undefined; hasChanged: boolean }> {
    const attempts = await mapBoth(this.sides, (side) => side.play(move))
    const inOutcome = compareAttempts(attempts)
    const [, sent] = attempts
    if (inOutcome === undefined && sent.length === 0) return { difference: undefined, hasChanged: false }

    const earlier = this.#facts
    this.#moves.push(move)
    this.#lines.push(
      ...sent.map(({ line, outcome }) => (outcome === 'accepted' ? line : `${line} (${outcome})`)),
    )
    const difference = await this.#judge(inOutcome?.operation ?? move.name, inOutcome?.kind)
    return { difference, hasChanged: !isEqual(earlier, this.#facts) }
  }

  close(): void {
    for (const { cast } of this.sides) cast.closeSockets()
  }

  async #judge(operation: string, outcome: string | undefined): Promise<Difference | undefined> {
    const fresh = await this.#readNewDifferences(outcome === undefined ? rereads : 0)
    const [[place] = []] = fresh
    // A place begins with the sale and the list.
    const kind = outcome ?? place?.split(' ')[1]
    if (kind === undefined) return undefined

    const details = fresh.map(([, detail]) => detail)
    return { operation, kind, details, moves: [...this.#moves], lines: [...this.#lines] }
  }

  async #readNewDifferences(rereadsLeft: number): Promise<[place: string, detail: string][]> {
    const [before, after] = await mapBoth(this.sides, (side) => side.readFacts())
    const differences = compareFacts(before, after)
    const fresh = [...differences].filter(([place]) => !this.#differing.has(place))
    if (fresh.length > 0 && rereadsLeft > 0) {
      await setTimeout(rereadMs)
      return await this.#readNewDifferences(rereadsLeft - 1)
    }

    this.#facts = after
    this.#differing = new Set(differences.keys())
    return fresh
  }
}
