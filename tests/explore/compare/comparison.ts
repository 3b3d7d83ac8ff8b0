/** Tells the same stories to two builds, and collects the first difference of each kind. See docs/internals/explore.md. */
import { Deployment } from '../deployment.ts'
import type { Move } from '../stories/moves.ts'
import { allSales, findScenery, listNeededSales, type Scenery } from '../stories/opening.ts'
import { drawSetUp } from '../stories/set-ups.ts'
import { shortenStory } from '../stories/shorten-story.ts'
import { Coverage, findTheme, Steering, storyLength, type Theme } from '../stories/steering.ts'
import { type Difference, Duet, type Pair } from './duet.ts'

const detailsMax = 8

const nameKind = ({ kind, operation }: Difference): string => `${operation}: ${kind}`

/** Narrows the stories to what a change touches. By default, each story draws both. */
export interface Topic {
  readonly theme?: Theme
  /** The name of a sale of the scene. */
  readonly sale?: string
}

export class Comparison {
  readonly coverage = new Coverage()
  readonly #deployments: Pair<Deployment>
  readonly #found: Map<string, Difference>
  #serial = 0

  private constructor(deployments: Pair<Deployment>, found: Map<string, Difference>) {
    this.#found = found
    this.#deployments = deployments
  }

  /** Starts a server of each `main.js` for as long as `work` runs. Improvised stories add the first difference of each kind to `found`. */
  static use<Result>(
    [before, after]: Pair<string>,
    found: Map<string, Difference>,
    work: (comparison: Comparison) => Promise<Result>,
  ): Promise<Result> {
    const build = { isInstrumented: true }
    return Deployment.use({ ...build, main: before }, (first) =>
      Deployment.use({ ...build, main: after }, (second) => work(new Comparison([first, second], found))),
    )
  }

  /** A story ends at a difference of a new kind. It goes on past a known one, which would otherwise hide all that can follow it. */
  async improvise(seed: number, number: number, { sale, theme }: Topic): Promise<void> {
    const { changes, setUp } = drawSetUp(seed, number, storyLength, 'none')
    const showsAdvanceBids = number % 2 === 1
    const scenery = { sales: allSales, showsAdvanceBids, setUp }

    await this.#tell(scenery, async (duet, ofOpening) => {
      if (ofOpening !== undefined) this.#found.getOrInsert(nameKind(ofOpening), ofOpening)

      const [, side] = duet.sides
      const { coverage } = this
      const chosen = theme ?? findTheme(seed, number, undefined)
      const steering = new Steering(seed, number, chosen, side.cast, coverage, undefined)
      if (sale !== undefined) steering.focusOn(sale)
      let changeCount = 0

      function* drawMoves(): Generator<Move> {
        const { focus } = steering
        // A live sale has written bids for weeks, and few stories would enter them by chance.
        if (focus.sale === 'spring')
          yield { ...focus, name: 'leaveWrittenBids', other: 'cy', seed: seed + number }
        yield* steering.drawBeginning()
        for (const { name } of changes) yield { ...focus, name, sale: 'gala', seed: seed + number }

        const endCount = changeCount + storyLength
        for (let tries = 0; changeCount < endCount && tries < 10 * storyLength; tries++)
          yield steering.drawNext(side.view, [])
      }

      for (const move of drawMoves()) {
        const { difference, hasChanged } = await duet.play({ ...move, showsAdvanceBids, setUp })
        coverage.episodes++
        steering.note(move, [side.cast.findId(move.guest)], hasChanged, coverage)
        if (hasChanged) changeCount++
        if (difference === undefined || this.#found.has(nameKind(difference))) continue

        this.#found.set(nameKind(difference), difference)
        return
      }
    })
  }

  /** Resolves with every difference that these moves lead to. */
  replay(moves: readonly Move[], sales: readonly string[] = listNeededSales(moves)): Promise<Difference[]> {
    return this.#tell(findScenery(moves, sales), async (duet, ofOpening) => {
      const differences = [ofOpening]
      for (const move of moves) differences.push((await duet.play(move)).difference)
      return differences.filter((difference) => difference !== undefined)
    })
  }

  /** Resolves with `undefined` if the story does not show the difference again, because chance or timing caused it. */
  async shorten(difference: Difference, isTimeUp: () => boolean): Promise<Difference | undefined> {
    const reproduce = async (moves: readonly Move[]): Promise<Difference | undefined> =>
      (await this.replay(moves, allSales)).find((other) => nameKind(other) === nameKind(difference))
    const confirmed = await reproduce(difference.moves)
    return confirmed && (await shortenStory(confirmed, reproduce, isTimeUp))
  }

  async #tell<Result>(
    scenery: Scenery,
    work: (duet: Duet, ofOpening: Difference | undefined) => Promise<Result>,
  ): Promise<Result> {
    const { difference, duet } = await Duet.begin(this.#deployments, ++this.#serial, scenery)
    return await work(duet, difference).finally(() => duet.close())
  }
}

export function formatDifference({ details, kind, lines }: Difference): string {
  const omitted = details.length - detailsMax
  const shown = [...details.slice(0, detailsMax), ...(omitted > 0 ? [`and ${omitted} more`] : [])]
  return [`  ${kind}`, ...lines.map((line) => `      ${line}`), ...shown.map((one) => `    => ${one}`)].join(
    '\n',
  )
}
