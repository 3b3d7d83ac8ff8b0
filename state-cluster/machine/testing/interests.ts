/** A history of notices of matching auctions. */
import type { SaleId, ServerId, SubjectId } from '../../../protocol/ids.ts'
import type { EntryTuple } from '../commands.ts'
import { featureNumbers } from '../core/feature-numbers.ts'
import { Sale } from './sale.ts'

/** Uses every command of the feature `interest_notices`, over three days with a stop, a shifted clock and a restore. */
export function playInterests(): EntryTuple[] {
  const house = new Sale()
  const features = Array.from({ length: featureNumbers.interest_notices }, (_, at) => at + 1)
  house.ask({ type: 'configure_house', settings: house.state.house.settings, features })
  house.enlist()

  const ann = 'ann' as SubjectId
  const bob = 'bob' as SubjectId
  for (const buyerId of [ann, bob]) {
    house.buyer(buyerId, ['clocks'])
    house.ask({ type: 'set_interest_notices', buyerId, isOn: true })
  }

  function noteMatches(saleId?: SaleId): void {
    const { atMs } = house.pass(1)
    const newLots = { ...(saleId && { saleId }), fromMs: atMs, untilMs: atMs }
    house.ask({ type: 'note_matches', buyerIds: [ann, bob], ...newLots })
  }

  for (const saleId of ['spring', 'spring', 'autumn'] as SaleId[]) {
    noteMatches(saleId)
    noteMatches()
    house.pass(50_000_000).ask({ type: 'queue_matches', serverId: 's1' as ServerId })
    house.ask({ type: 'note_items_mailed', buyerId: ann })
  }

  noteMatches('winter' as SaleId)
  house.ask({ type: 'set_interest_notices', buyerId: bob, isOn: false })
  house.ask({ type: 'shift_clock', toMs: house.atMs + 60_000 })
  house.pass(60_000).ask({ type: 'begin_timeline', timeline: 'restored' })
  return house.entries
}
