/** `npm run compare`: tells the explorer's stories to two builds, and prints where they differ. See docs/internals/explore.md. */
import { existsSync, mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { Command, Option } from 'commander'
import { Comparison, formatDifference, type Topic } from '../../tests/explore/compare/comparison.ts'
import type { Difference } from '../../tests/explore/compare/duet.ts'
import { allSales } from '../../tests/explore/stories/opening.ts'
import { themeNames } from '../../tests/explore/stories/steering.ts'
import { builtMain } from '../../tests/support/processes.ts'
import { keptBuilds, lastRelease, unpackRelease } from '../../tests/support/releases.ts'
import { decimal, integer, startTimer } from './explore-options.ts'

/** The stories of a round share their servers, which get slower as they fill. */
const storiesPerRound = 70

const program = new Command('npm run compare --')
  .description('Plays the same stories on two builds, and exits with 1 if they differ.')
  .option('--before <build>', 'a stored release, or the main.js of a build', lastRelease().version)
  .option('--after <build>', "the same for the later build (default: this checkout's)")
  .option('--seed <number>', 'the seed of the first round; each further round takes the next', integer, 1)
  .option('--minutes <number>', 'the time for telling stories', decimal, 5)
  .option('--shorten-minutes <number>', 'the time for shortening what was found', decimal, 2)
  .addOption(new Option('--theme <name>', 'give every story this theme').choices(themeNames))
  .addOption(
    new Option('--sale <name>', 'play every story in the timed, the live or the independent sale').choices(
      allSales,
    ),
  )
  .parse()
const options = program.opts<
  Topic & {
    before: string
    after?: string
    seed: number
    minutes: number
    shortenMinutes: number
  }
>()

function findMain(build: string, folder: string): string {
  const release = keptBuilds().find(({ version }) => version === build)
  if (release !== undefined) return unpackRelease(release, folder)
  if (!existsSync(build))
    program.error(`error: ${build} is neither a stored build nor a file`, { exitCode: 2 })
  return resolve(build)
}

/** Resolves with the first difference of each kind. */
async function tellStories(mains: readonly [string, string]): Promise<Difference[]> {
  const isTimeUp = startTimer(options.minutes)
  const found = new Map<string, Difference>()
  for (let { seed } = options; !isTimeUp(); seed++)
    await Comparison.use(mains, found, async (comparison) => {
      let told = 0
      while (told < storiesPerRound && !isTimeUp()) await comparison.improvise(seed, told++, options)
      const { episodes } = comparison.coverage
      console.log(
        `seed ${seed}: ${told} stories, ${episodes} moves, ${found.size} kinds of difference so far`,
      )
    })
  return [...found.values()]
}

async function printDifferences(comparison: Comparison, found: readonly Difference[]): Promise<void> {
  for (const [operation, differences] of Map.groupBy(found, (difference) => difference.operation)) {
    console.log(`\n${operation}`)
    for (const difference of differences) {
      const short = await comparison.shorten(difference, startTimer(options.shortenMinutes / found.length))
      if (short === undefined) console.log('  This did not happen again, so timing may have caused it:')
      else process.exitCode = 1
      console.log(formatDifference(short ?? difference))
    }
  }
}

using folder = mkdtempDisposableSync(join(tmpdir(), 'martillo-compare-'))
const mains = [
  findMain(options.before, join(folder.path, 'before')),
  findMain(options.after ?? builtMain(), join(folder.path, 'after')),
] as const

const found = await tellStories(mains)
if (found.length > 0)
  await Comparison.use(mains, new Map(), (comparison) => printDifferences(comparison, found))
