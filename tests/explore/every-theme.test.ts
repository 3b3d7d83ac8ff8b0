/** The explorer's longer run. `explore.test.ts` has the short one. */

import { range } from 'es-toolkit'
import { expect, test } from 'vitest'
import { operations } from '../../protocol/operations/index.ts'
import { expectClean } from './expectations.ts'
import { runWalk } from './explore.ts'
import { bugStories } from './stories/bug-stories.ts'
import { Coverage, themeNames } from './stories/steering.ts'
import { formatReport, Theatre } from './stories/stories.ts'
import type { Report } from './stories/story.ts'
import { Tally } from './tally.ts'

const stories = themeNames.length
const pages = 5

test('stories of every theme break no law, with pages open', { timeout: 1_800_000 }, async () => {
  const coverage = new Coverage()
  const reports: Report[] = []
  await Theatre.use({}, coverage, async (theatre) => {
    for (const number of range(stories))
      reports.push(...(await theatre.improvise(1, number, { isRepeatable: true, pages })))
  })
  expect(
    reports.map(formatReport).join('\n'),
    `npm run explore -- --stories ${stories} --pages ${pages} --steps 0 --repeatable`,
  ).toBe('')
  expect(coverage.episodes, coverage.format()).toBeGreaterThan(15 * stories)
})

test('the stories of the injected bugs break no law without them', { timeout: 900_000 }, () =>
  Theatre.use({}, new Coverage(), async (theatre) => {
    for (const { bug, moves, refused = [], rule } of bugStories) {
      theatre.coverage = new Coverage()
      await expectClean(theatre, { title: bug, moves, refused, rules: [rule] })
    }
  }),
)

test('a longer walk is clean, and two thirds of the operations succeed', { timeout: 900_000 }, async () => {
  const tally = new Tally()
  const { finding } = await runWalk({ seed: 1, steps: 1_500 }, tally)
  expect(finding?.message, 'npm run explore -- --stories 0 --steps 1500').toBeUndefined()
  expect(tally.listFailing().length, tally.format()).toBeLessThan(Object.keys(operations).length / 3)
})
