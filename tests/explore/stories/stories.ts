/** Runs stories on one server, and shortens those that break a law. */

import { builtMain } from '../../support/processes.ts'
import { type Build, Deployment } from '../deployment.ts'
import { formatLaw, lawNumbers } from '../laws/observer.ts'
import { Browser } from '../pages/browser.ts'
import { Audience } from './audience.ts'
import type { BugStory } from './bug-stories.ts'
import type { Fault, Move } from './moves.ts'
import { allSales, findScenery, listNeededSales, type Scenery } from './opening.ts'
import { drawSetUp, type UpgradeChoice } from './set-ups.ts'
import { shortenStory } from './shorten-story.ts'
import { Coverage, findTheme, Steering, storyLength, type Theme } from './steering.ts'
import { type Report, Story } from './story.ts'

export interface Improvisation {
  /**
   * A repeatable story learns nothing from earlier ones, and takes no backup in mid-work, because the content of that
   * backup depends on the machine's speed.
   */
  readonly isRepeatable: boolean
  /** The number of the router's pages that stay open. */
  readonly pages: number
  /** Default: the story's number chooses it. */
  readonly theme?: Theme | undefined
  /** Default: `some`. */
  readonly upgrades?: UpgradeChoice
  readonly isTimeUp?: () => boolean
}

export class Theatre {
  coverage: Coverage
  readonly #build: Build
  readonly #shared: Deployment
  /** The deployment of the story that is being told. Pages connect to it. */
  #current: Deployment
  #browser: Browser | undefined
  #serial = 0

  private constructor(build: Build, deployment: Deployment, coverage: Coverage) {
    this.#build = build
    this.#shared = deployment
    this.#current = deployment
    this.coverage = coverage
  }

  static async open(given: Build, coverage = new Coverage()): Promise<Theatre> {
    const build = { ...given, isInstrumented: true }
    const theatre = new Theatre(build, await Deployment.start(build), coverage)
    const server = {
      get url() {
        return theatre.#current.pagesUrl
      },
    }
    try {
      theatre.#browser = await Browser.start(build.main ?? builtMain(), server)
      return theatre
    } catch (error) {
      await theatre.close()
      throw error
    }
  }

  static async use<Result>(
    build: Build,
    coverage: Coverage,
    work: (theatre: Theatre) => Promise<Result>,
  ): Promise<Result> {
    const theatre = await Theatre.open(build, coverage)
    return await work(theatre).finally(() => theatre.close())
  }

  async close(): Promise<void> {
    this.#browser?.stop()
    await this.#shared.stop()
  }

  /** Features never switch off again, so a story that starts before the upgrade gets a deployment of its own. */
  async #tell(
    scenery: Scenery,
    work: (story: Story) => Promise<void>,
    checkedLaws = lawNumbers,
  ): Promise<Report[]> {
    const tellOn = async (deployment: Deployment): Promise<Report[]> => {
      this.#current = deployment
      const story = await Story.begin({
        deployment,
        browser: this.#browser,
        serial: ++this.#serial,
        ...scenery,
        checkedLaws,
        counts: this.coverage.rules,
      })
      await work(story).finally(() => {
        story.cast.closeSockets()
        story.topics.close()
        story.pages?.close()
        this.coverage.pageComparisons += story.pages?.comparisons ?? 0
      })
      return story.reports
    }

    if (!scenery.setUp.startsBeforeUpgrade) return await tellOn(this.#shared)
    return await Deployment.use({ ...this.#build, startsBeforeUpgrade: true }, tellOn)
  }

  improvise(seed: number, number: number, options: Improvisation): Promise<Report[]> {
    const { isOfCheckout, orderMode } = this.#shared
    const { isRepeatable, isTimeUp = () => false, pages, upgrades = 'some' } = options
    const theme = options.theme ?? findTheme(seed, number, orderMode)
    // A backup over HTTP leaves out the services' databases.
    const faults: Fault['kind'][] =
      isRepeatable || orderMode ? ['exception', 'kill'] : ['exception', 'kill', 'backup']
    const showsAdvanceBids = number % 2 === 1
    // Only this checkout's build is known to follow the last release.
    const { changes, setUp } = drawSetUp(seed, number, storyLength, isOfCheckout ? upgrades : 'none')

    return this.#tell({ sales: allSales, showsAdvanceBids, setUp }, async (story) => {
      const learned = isRepeatable ? new Coverage() : this.coverage
      const steering = new Steering(seed, number, theme, story.cast, learned, orderMode)
      const play = async (move: Move): Promise<boolean> => {
        const played = story.isOver ? undefined : await story.play({ ...move, showsAdvanceBids, setUp })
        if (played === undefined) return false
        this.coverage.episodes++
        for (const { name } of played.acts) this.coverage.operations.add(name)
        steering.note(move, played.records, played.hasChanged, this.coverage)
        if (played.struck !== undefined) this.coverage.faults[played.struck]++
        return played.hasChanged
      }
      const changeSetUp = async (step: number): Promise<void> => {
        for (const { name } of changes.filter(({ at }) => at === step))
          await play({ ...steering.focus, name, sale: 'gala', seed: seed + number })
      }
      const audience = new Audience(seed, number, pages, steering.focus)

      for (const move of audience.drawBeforeBuying()) await play(move)
      for (const move of steering.drawBeginning()) await play(move)
      for (const move of audience.drawAfterBuying()) await play(move)
      await changeSetUp(0)

      for (
        let played = 0, tries = 0;
        played < storyLength && tries < 10 * storyLength && !story.isOver && !isTimeUp();
        tries++
      ) {
        if (!(await play(steering.drawNext(story.view, faults)))) continue
        played++
        for (const move of audience.drawBetweenMoves()) await play(move)
        await changeSetUp(played)
      }
      await play(audience.compare())
      await play({ ...steering.focus, name: 'openMailedLinks' })
    })
  }

  replay(moves: readonly Move[], sales = allSales, checkedLaws = lawNumbers): Promise<Report[]> {
    return this.#tell(findScenery(moves, sales), (story) => this.#playAll(story, moves), checkedLaws)
  }

  /** Checks only the story's own law. A bug may damage the server's data, so tell other stories first. */
  replayWithBug({ bug, law, moves }: BugStory): Promise<Report[]> {
    return this.#tell(
      findScenery(moves, listNeededSales(moves)),
      (story) => this.#current.withBug(bug, () => this.#playAll(story, moves)),
      [law],
    )
  }

  async #playAll(story: Story, moves: readonly Move[]): Promise<void> {
    for (const move of moves) {
      if (story.isOver) return
      if (await story.play(move)) this.coverage.episodes++
      else if (move.page === undefined) this.coverage.refused.push(move.name)
    }
  }

  /** Drops moves for as long as the same rule is broken. */
  shorten(report: Report, isTimeUp: () => boolean): Promise<Report> {
    const reproduce = async (moves: readonly Move[]): Promise<Report | undefined> =>
      (await this.replay(moves)).find(({ law, rule }) => law === report.law && rule === report.rule)
    return shortenStory(report, reproduce, isTimeUp)
  }
}

export function formatReport({ detail, law, lines, rule }: Report): string {
  return [`${formatLaw(law)}: ${rule}`, ...lines.map((line) => `    ${line}`), `  => ${detail}`].join('\n')
}
