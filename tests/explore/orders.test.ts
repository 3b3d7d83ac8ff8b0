/** One story with providers and one with marks by staff. Each needs a server of its own, with PostgreSQL. */
import { describe, test } from 'vitest'
import { hasPostgres } from '../../services/after-sale/testing/postgres.ts'
import { expectCaught, expectClean } from './expectations.ts'
import { bouncedLotLeaves, dayWithMarks, dayWithProviders } from './stories/order-stories.ts'
import { Coverage } from './stories/steering.ts'
import { Theatre } from './stories/stories.ts'

describe.runIf(hasPostgres)('with the after-sale services on', { timeout: 900_000 }, () => {
  test(`${dayWithProviders.title} breaks no law`, () =>
    Theatre.use({ orderMode: 'stripe' }, new Coverage(), (theatre) => expectClean(theatre, dayWithProviders)))

  test(`${dayWithMarks.title} breaks no law, and law 14 catches its bug`, () =>
    Theatre.use({ orderMode: 'staff' }, new Coverage(), async (theatre) => {
      await expectClean(theatre, dayWithMarks)
      await expectCaught(theatre, bouncedLotLeaves)
    }))
})
