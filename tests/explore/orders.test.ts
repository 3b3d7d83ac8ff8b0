/** Stories with providers, and with marks by staff. Each kind needs a server of its own, with PostgreSQL. */
import { describe, test } from 'vitest'
import { hasPostgres } from '../../services/after-sale/testing/postgres.ts'
import { expectCaught, expectClean } from './expectations.ts'
import { dayWithHolds, disputedLotLeaves } from './stories/hold-stories.ts'
import { bouncedLotLeaves, dayWithMarks, dayWithProviders, secondDelivery } from './stories/order-stories.ts'
import { Coverage } from './stories/steering.ts'
import { Theatre } from './stories/stories.ts'

describe.runIf(hasPostgres)('with the after-sale services on', { timeout: 900_000 }, () => {
  test(`${dayWithProviders.title} and ${dayWithHolds.title} break no law, and law 14 catches its bug`, () =>
    Theatre.use({ orderMode: 'stripe' }, new Coverage(), async (theatre) => {
      await expectClean(theatre, dayWithProviders)
      await expectClean(theatre, dayWithHolds)
      await expectCaught(theatre, disputedLotLeaves)
    }))

  test(`${dayWithMarks.title} and ${secondDelivery.title} break no law, and law 14 catches its bug`, () =>
    Theatre.use({ orderMode: 'staff' }, new Coverage(), async (theatre) => {
      await expectClean(theatre, secondDelivery)
      await expectClean(theatre, dayWithMarks)
      await expectCaught(theatre, bouncedLotLeaves)
    }))
})
