/** Runs stories on one server, and shortens those that break a law. */
import { chunk } from 'es-toolkit'
import { builtMain } from '../../support/processes.ts'
import { type Build, Deployment } from '../deployment.ts'
import { formatLaw } from '../laws/observer.ts'
import { Browser } from '../pages/browser.ts'
import { Audience } from './audience.ts'
import type { Fault, Move } from './moves.ts'
import { Coverage, Steering } from './steering.ts'
import { type Report, Story } from './story.ts'

/** The moves of a story that change money, people or access, after its beginning. */
const storyLength = 14

export class Theatre {
  readonly coverage: Coverage
  readonly #deployment: Deployment
  readonly #browser: Browser | undefined
  #serial = 0

  private constructor(deployment: Deployment, browser: Browser | undefined, coverage: Coverage) {
    this.#browser = browser
    this.#deployment = deployment
    this.coverage = coverage
  }

  static async use<Result>(
    build: Build,
    coverage: Coverage,
    work: (theatre: Theatre) => Promise<Result>,
  ): Promise<Result> {
    return await Deployment.use({ ...build, isInstrumented: true }, async (deployment) => {
      const browser = await Browser.start(build.main ?? builtMain(), {
        get url() {
          return deployment.pagesUrl
        },
      })
      return await work(new Theatre(deployment, browser, coverage)).finally(() => browser?.stop())
    })
  }

  async #tell(work: (story: Story) => Promise<void>): Promise<Report[]> {
    const story = await Story.begin(this.#deployment, this.#browser, ++this.#serial)
    await work(story).finally(() => {
      story.cast.closeSockets()
      story.topics.close()
      story.pages?.close()
      this.coverage.pageComparisons += story.pages?.comparisons ?? 0
    })
    return story.reports
  }

  /**
   * The story's `number` chooses its theme. A repeatable story learns nothing from earlier ones, and takes no backup in
   * mid-work, because the content of that backup depends on the machine's speed. `pages` is the number of the
   * router's pages that stay open.
   */
  improvise(seed: number, number: number, isRepeatable: boolean, pages: number): Promise<Report[]> {
    const faults: Fault['kind'][] = isRepeatable ? ['exception', 'kill'] : ['exception', 'kill', 'backup']
    return this.#tell(async (story) => {
      const steering = new Steering(seed, number, story.cast, isRepeatable ? new Coverage() : this.coverage)
      const play = async (move: Move): Promise<boolean> => {
        const played = story.isOver ? undefined : await story.play(move)
        if (played === undefined) return false
        this.coverage.episodes++
        for (const { name } of played.acts) this.coverage.operations.add(name)
        steering.note(move, played.records, played.hasChanged, this.coverage)
        if (played.struck !== undefined) this.coverage.faults[played.struck]++
        return played.hasChanged
      }
      const audience = new Audience(seed, number, pages, steering.focus)

      for (const move of audience.drawBeforeBuying()) await play(move)
      for (const move of steering.drawBeginning()) await play(move)
      for (const move of audience.drawAfterBuying()) await play(move)

      for (
        let played = 0, tries = 0;
        played < storyLength && tries < 10 * storyLength && !story.isOver;
        tries++
      ) {
        if (!(await play(steering.drawNext(story.view, faults)))) continue
        played++
        for (const move of audience.drawBetweenMoves()) await play(move)
      }
      await play(audience.compare())
      await play({ ...steering.focus, name: 'openMailedLinks' })
    })
  }

  replay(moves: readonly Move[]): Promise<Report[]> {
    return this.#tell(async (story) => {
      for (const move of moves) if (!story.isOver && (await story.play(move))) this.coverage.episodes++
    })
  }

  /** Drops moves for as long as the same rule is broken. */
  async shorten(report: Report, isTimeUp: () => boolean): Promise<Report> {
    let best = report
    const tryWithout = async (isDropped: (move: Move) => boolean): Promise<void> => {
      const moves = best.moves.filter((move) => move === best.moves.at(-1) || !isDropped(move))
      if (moves.length === best.moves.length || isTimeUp()) return
      const found = await this.replay(moves)
      best = found.find(({ law, rule }) => law === report.law && rule === report.rule) ?? best
    }
    const last = report.moves.at(-1)
    await tryWithout(({ sale }) => sale !== last?.sale)
    for (let size = Math.ceil(best.moves.length / 3); size > 0; size = Math.floor(size / 2))
      for (const dropped of chunk(best.moves.toReversed(), size))
        await tryWithout((move) => dropped.includes(move))
    return best
  }
}

export function formatReport({ detail, law, lines, rule }: Report): string {
  return [`${formatLaw(law)}: ${rule}`, ...lines.map((line) => `    ${line}`), `  => ${detail}`].join('\n')
}
