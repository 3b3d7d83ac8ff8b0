/** On release 0.13.0, an edit empties the book unasked. Finding that shows that the rule which guards against it looks. */
import { expect, onTestFinished, test } from 'vitest'
import { removeFolder, temporaryFolder } from '../support/processes.ts'
import { lastRelease, unpackRelease } from '../support/releases.ts'
import { bookEntryRules } from './laws/book-entries.ts'
import { listNeededSales } from './stories/opening.ts'
import { feeOverBook } from './stories/saved-stories.ts'
import { Theatre } from './stories/stories.ts'

test('on release 0.13.0, a lot fee takes an entry off the book', { timeout: 900_000 }, async () => {
  const folder = temporaryFolder()
  const theatre = await Theatre.open({ main: unpackRelease(lastRelease('0.14.0'), folder) })
  onTestFinished(async () => {
    await theatre.close()
    removeFolder(folder)
  })

  const reports = await theatre.replay(feeOverBook, listNeededSales(feeOverBook), [4])
  expect(reports.map(({ rule }) => rule)).toContain(bookEntryRules.named)
})
