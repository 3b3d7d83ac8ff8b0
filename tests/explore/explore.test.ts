import { range } from 'es-toolkit'
import { expect, test } from 'vitest'
import { operations } from '../../protocol/operations/index.ts'
import { type Outcome, runWalk } from './explore.ts'
import { shorten } from './shorten.ts'
import { Finding, type Step } from './steps.ts'
import type { Move } from './stories/moves.ts'
import { Coverage } from './stories/steering.ts'
import { formatReport, Theatre } from './stories/stories.ts'
import type { Report } from './stories/story.ts'
import { Tally } from './tally.ts'

/** One for each theme. */
const stories = 11

/** Ann's two records share a bill, which the second one holds. Her payment must get one receipt, not one for each. */
const paymentAfterMerges = ['win', 'mergePaddles', 'mergePeople', 'payOwnBill'].map(
  (name, at): Move => ({
    name,
    staff: 'olga',
    colleague: 'vera',
    guest: 'ann',
    other: 'cy',
    sale: 'gala',
    seed: 10 ** 9 + at,
    fixed: {},
  }),
)

test('stories break no law', { timeout: 900_000 }, async () => {
  const coverage = new Coverage()
  const reports: Report[] = []
  await Theatre.use({}, coverage, async (theatre) => {
    for (const number of range(stories)) reports.push(...(await theatre.improvise(1, number, true)))
    reports.push(...(await theatre.replay(paymentAfterMerges)))
  })
  expect(
    reports.map(formatReport).join('\n'),
    `npm run explore -- --stories ${stories} --steps 0 --repeatable`,
  ).toBe('')
  expect(coverage.episodes, coverage.format()).toBeGreaterThan(15 * stories)
})

test('a short walk is clean, and most operations succeed', { timeout: 900_000 }, async () => {
  const tally = new Tally()
  const { finding, steps } = await runWalk({ seed: 1, steps: 1_500 }, tally)
  expect(finding?.message, 'npm run explore -- --stories 0 --steps 1500').toBeUndefined()
  expect(steps).toEqual(expect.arrayContaining(['archive', 'restart', 'crash', 'restore']))
  expect(tally.listFailing().length, tally.format()).toBeLessThan(Object.keys(operations).length / 3)
})

test('a failed walk is shortened to the steps that cause the same finding', async () => {
  const all = range(200).map((at) => ({
    method: 'POST',
    path: `/sales/${'abc'.charAt(at % 3).repeat(20)}/${at}`,
  }))
  const needed = all.filter((_, at) => [7, 90, 199].includes(at))
  const replay = async (steps: readonly Step[]): Promise<Outcome> => ({
    steps,
    idle: new Set(),
    finding: new Finding(needed.every((step) => steps.includes(step)) ? 'exit' : 'incident', ''),
  })
  expect((await shorten(await replay(all), replay, () => false)).steps).toEqual(needed)
})
