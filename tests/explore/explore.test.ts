import { range } from 'es-toolkit'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { operations } from '../../protocol/operations/index.ts'
import { expectCaught, expectClean } from './expectations.ts'
import { type Outcome, runWalk } from './explore.ts'
import { lawNumbers } from './laws/observer.ts'
import { addresses } from './pages/addresses.ts'
import { shorten } from './shorten.ts'
import { Finding, type Step } from './steps.ts'
import { closeUndoneLate, termsChangedInMidSale } from './stories/afterthought-stories.ts'
import { bugStories } from './stories/bug-stories.ts'
import { bouncedLotLeaves } from './stories/order-stories.ts'
import { eveningWithEveryPage, savedStories } from './stories/saved-stories.ts'
import { dayAfterDeparture, dayOfUpgrade, dayWithPlainTokens } from './stories/set-up-stories.ts'
import { Coverage } from './stories/steering.ts'
import { formatReport, Theatre } from './stories/stories.ts'
import type { Report } from './stories/story.ts'
import { Tally } from './tally.ts'

/** The first themes are about money. `every-theme.test.ts` has them all. */
const stories = 3

const writtenStories = [
  ...savedStories,
  closeUndoneLate,
  termsChangedInMidSale,
  dayWithPlainTokens,
  dayAfterDeparture,
  dayOfUpgrade,
]

describe('on one stage', { timeout: 900_000 }, () => {
  let theatre: Theatre
  beforeAll(async () => {
    theatre = await Theatre.open({ hasOtherServer: true })
  })
  beforeEach(() => {
    theatre.coverage = new Coverage()
  })
  afterAll(() => theatre.close())

  // It comes first, because the office's lists grow with each story.
  test('every page that stays open on another server equals a fresh one', async () => {
    const reports = await theatre.replay(eveningWithEveryPage)
    expect(reports.map(({ detail }) => detail).join('\n')).toBe('')
    expect(addresses).toEqual(expect.arrayContaining(['#/bids', '#/desk/ID', '#/manage/ID/guests/PERSON']))
    expect(theatre.coverage.pageComparisons).toBeGreaterThan(addresses.length)
  })

  test('improvised stories break no law', async () => {
    const reports: Report[] = []
    for (const number of range(stories))
      reports.push(...(await theatre.improvise(1, number, { isRepeatable: true, pages: 0 })))
    expect(
      reports.map(formatReport).join('\n'),
      `npm run explore -- --stories ${stories} --pages 0 --steps 0 --repeatable`,
    ).toBe('')
    expect(theatre.coverage.episodes, theatre.coverage.format()).toBeGreaterThan(15 * stories)
  })

  for (const story of writtenStories) test(`${story.title} breaks no law`, () => expectClean(theatre, story))
  for (const story of bugStories)
    test(`law ${story.law} catches the bug ${story.bug}`, () => expectCaught(theatre, story))
})

test('each law has an injected bug', () => {
  expect(new Set([...bugStories, bouncedLotLeaves].map(({ law }) => law))).toEqual(new Set(lawNumbers))
})

test('a short walk is clean, and most operations succeed', { timeout: 900_000 }, async () => {
  const tally = new Tally()
  const { finding, steps } = await runWalk({ seed: 1, steps: 600 }, tally)
  expect(finding?.message, 'npm run explore -- --stories 0 --steps 600').toBeUndefined()
  expect(steps).toEqual(expect.arrayContaining(['archive', 'restart', 'crash', 'restore']))
  expect(tally.listFailing().length, tally.format()).toBeLessThan(Object.keys(operations).length / 2)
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
