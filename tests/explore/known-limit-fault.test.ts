/** On release 0.13.0, a paddle can win beyond its limit. Finding that there shows that the rule which guards against it looks. */
import { afterAll, expect, test } from 'vitest'
import { removeFolder, temporaryFolder } from '../support/processes.ts'
import { lastRelease, unpackRelease } from '../support/releases.ts'
import { limitRules } from './laws/limits.ts'
import { listNeededSales } from './stories/opening.ts'
import { limitOverSections } from './stories/saved-stories.ts'
import { Theatre } from './stories/stories.ts'

const folder = temporaryFolder()
let theatre: Theatre | undefined

afterAll(async () => {
  await theatre?.close()
  removeFolder(folder)
})

test(`on release 0.13.0, ${limitOverSections.title} breaks its rule`, { timeout: 900_000 }, async () => {
  theatre = await Theatre.open({ main: unpackRelease(lastRelease('0.14.0'), folder) })

  const { moves } = limitOverSections
  const reports = await theatre.replay(moves, listNeededSales(moves), [6])
  expect(reports.map(({ rule }) => rule)).toContain(limitRules.total)
})
