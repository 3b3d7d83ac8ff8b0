/** `npm run explore`: stories that check the laws, and random walks over every operation. See docs/internals/explore.md. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { Command, Option } from 'commander'
import { sortBy, uniq, uniqBy } from 'es-toolkit'
import { type Outcome, replay, runWalk } from '../../tests/explore/explore.ts'
import { type OrderMode, orderModes } from '../../tests/explore/order-providers.ts'
import { shorten } from '../../tests/explore/shorten.ts'
import { formatStep, type Step } from '../../tests/explore/steps.ts'
import { type UpgradeChoice, upgradeChoices } from '../../tests/explore/stories/set-ups.ts'
import { Coverage, type Theme, themeNames } from '../../tests/explore/stories/steering.ts'
import { formatReport, Theatre } from '../../tests/explore/stories/stories.ts'
import type { Report } from '../../tests/explore/stories/story.ts'
import { Tally } from '../../tests/explore/tally.ts'
import { episodeKinds, type Plan } from '../../tests/explore/walk.ts'
import { builtMain, temporaryFolder } from '../../tests/support/processes.ts'
import { decimal, integer, startTimer } from './explore-options.ts'

const printedStepsMax = 40
const weekMs = 7 * 86_400_000

const program = new Command('npm run explore --')
  .description('Mixes operations at random, and exits with 1 if a law is broken or the server fails.')
  .option('--seed <number>', 'the seed of the first round; each further round takes the next', integer, 1)
  .option('--minutes <number>', 'keep going for this long (default: one round)', decimal)
  .option('--stories <number>', 'the stories of each round', integer, 70)
  .option(
    '--pages <number>',
    'the pages that stay open in a story, besides one for each role; 0 opens none',
    integer,
    8,
  )
  .addOption(new Option('--theme <name>', 'give every story this theme').choices(themeNames))
  .addOption(
    new Option('--upgrades <stories>', "the stories that start with the last release's features")
      .choices(upgradeChoices)
      .default('some'),
  )
  .option('--steps <number>', "the length of each round's walk", integer, 6_000)
  .addOption(new Option('--focus <kind>', 'prefer one kind of episode in the walk').choices(episodeKinds))
  .option(
    '--repeatable',
    'tell each story independently of the others, and take no backup in mid-work',
    false,
  )
  .option('--other-server', 'open the pages on a second server, which handles none of the writes', false)
  .addOption(
    new Option(
      '--orders <payments>',
      'turn the after-sale services on in the stories, and say who takes payments',
    ).choices(orderModes),
  )
  .option('--shorten-minutes <number>', 'the time for shortening what was found', decimal, 2)
  .option('--replay <file>', 'run the steps that a finding saved')
  .option('--main <file>', "the main.js of another build (default: this checkout's)", (file) => resolve(file))
  .parse()
const options = program.opts<
  Plan & {
    stories: number
    pages: number
    theme?: Theme
    upgrades: UpgradeChoice
    repeatable: boolean
    otherServer: boolean
    orders?: OrderMode
    minutes?: number
    shortenMinutes: number
    replay?: string
    main?: string
  }
>()
const build = { main: options.main, hasOtherServer: options.otherServer }

const coverage = new Coverage()

interface Saved {
  readonly steps?: readonly Step[]
  readonly moves?: Report['moves']
  readonly orderMode?: OrderMode | undefined
  readonly evidence?: Report['evidence']
}

function save(saved: Saved): void {
  process.exitCode = 1
  const file = join(temporaryFolder(), 'steps.json')
  writeFileSync(file, JSON.stringify({ savedMs: Date.now(), ...saved }, undefined, 1))
  console.log(`To run them again: npm run explore -- --replay ${file}`)
}

/** Moves the times in a walk's steps on by the age of the file, so that they still lie ahead. */
function load(file: string): Saved {
  const text = readFileSync(file, 'utf8')
  const { savedMs } = JSON.parse(text)
  const ageMs = Date.now() - savedMs
  const saved = JSON.parse(text, (_, value) =>
    typeof value === 'number' && Math.abs(value - savedMs) < weekMs ? value + ageMs : value,
  )
  if (!Array.isArray(saved.steps ?? saved.moves)) throw new Error(`${file} is not a saved walk or story`)
  return saved
}

async function concludeWalk(name: string, outcome: Outcome): Promise<void> {
  console.log(`${name}, ${outcome.steps.length} steps: ${outcome.finding?.message ?? 'clean'}`)
  if (outcome.finding === undefined) return
  const { steps } = await shorten(
    outcome,
    (fewer) => replay(fewer, build),
    startTimer(options.shortenMinutes),
  )
  console.log(`${steps.length} steps lead to it${steps.length > printedStepsMax ? `, ending with` : ''}:`)
  for (const step of steps.slice(-printedStepsMax)) console.log(`  ${formatStep(step).slice(0, 600)}`)
  save({ steps })
}

/** Prints the shortest story that breaks each rule. */
async function concludeStories(theatre: Theatre, name: string, reports: readonly Report[]): Promise<void> {
  const distinct = uniqBy(sortBy(reports, ['law', ({ moves }) => moves.length]), ({ rule }) => rule)
  const broken = uniq(distinct.map(({ law }) => law || 'the server failed')).join(', ')
  console.log(`${name}: ${broken === '' ? 'clean' : `broken laws: ${broken}`}`)
  for (const report of distinct) {
    const short = await theatre.shorten(report, startTimer(options.shortenMinutes / distinct.length))
    console.log(formatReport(short))
    save({ moves: short.moves, evidence: short.evidence, orderMode })
  }
}

async function tellStories(theatre: Theatre, seed: number, isTimeUp: () => boolean): Promise<void> {
  const { pages, repeatable: isRepeatable, theme, upgrades } = options
  const reports: Report[] = []
  let told = 0
  while (told < options.stories && !isTimeUp()) {
    const found = await theatre.improvise(seed, told++, { isRepeatable, pages, theme, upgrades, isTimeUp })
    for (const report of found) console.log(`seed ${seed}, story ${told} breaks ${formatReport(report)}`)
    reports.push(...found)
  }
  await concludeStories(theatre, `seed ${seed}, ${told} stories`, reports)
}

let saved: Saved = {}
try {
  if (!existsSync(options.main ?? builtMain())) throw new Error(`${options.main} does not exist`)
  if (options.replay !== undefined) saved = load(options.replay)
} catch (error) {
  program.error(`error: ${(error as Error).message}`, { exitCode: 2 })
}

const { moves, orderMode = options.orders, steps } = saved
if (steps !== undefined) await concludeWalk('replay', await replay(steps, build))
else if (moves !== undefined)
  await Theatre.use({ ...build, orderMode }, coverage, async (theatre) =>
    concludeStories(theatre, 'replay', await theatre.replay(moves)),
  )
else {
  const tally = new Tally()
  const isTimeUp = startTimer(options.minutes ?? Number.POSITIVE_INFINITY)
  for (let { seed } = options; ; seed++) {
    if (options.stories > 0)
      await Theatre.use({ ...build, orderMode }, coverage, (theatre) => tellStories(theatre, seed, isTimeUp))
    if (options.steps > 0 && !isTimeUp())
      await concludeWalk(`seed ${seed}`, await runWalk({ ...options, seed, isTimeUp }, tally, build))
    if (process.exitCode === 1 || options.minutes === undefined || isTimeUp()) break
  }
  if (options.stories > 0) console.log(coverage.format())
  if (options.steps > 0) console.log(tally.format())
}
