/** Histories of notices of matching auctions. */
import type { AuctionId, SaleId, ServerId, SubjectId } from '../../../protocol/ids.ts'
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

/** Uses every command of the feature `delivered_notices`, with a correction, a stop, a shifted clock and a restore. */
export function playDeliveredNotices(): EntryTuple[] {
  const house = new Sale()
  const features = Array.from({ length: featureNumbers.delivered_notices }, (_, at) => at + 1)
  house.ask({ type: 'configure_house', settings: house.state.house.settings, features })
  house.enlist()

  const buyerIds = ['ann', 'bob', 'cy', 'dee'] as SubjectId[]
  for (const buyerId of buyerIds) {
    house.buyer(buyerId, ['clocks'])
    house.ask({ type: 'change_buyer', buyerId, email: `${buyerId}@example.org` })
    house.ask({ type: 'set_interest_notices', buyerId, isOn: true })
  }

  const buyerId = 'ann' as SubjectId
  const saleId = 'spring' as SaleId
  const itemId = 'regulator' as AuctionId
  const news = { type: 'note_news', buyerIds, channels: ['mail', 'push'], fromMs: house.atMs } as const
  const queue = () => house.pass(5_000).ask({ type: 'queue_matches', serverId: 's1' as ServerId })

  house.ask({ ...news, saleId })
  house.ask({ ...news, editedId: itemId })
  queue()
  house.ask({
    type: 'note_told',
    buyerId,
    channel: 'mail',
    saleId,
    facts: { closesAtMs: house.atMs, placeHash: 7 },
  })
  house.ask({ type: 'note_told', buyerId, channel: 'push', items: { seen: [1], named: [itemId] }, toldBy: 2 })
  house.ask({ type: 'note_sale_change', buyerIds, saleId })
  queue()

  house.ask({ type: 'set_interest_notices', buyerId: 'bob' as SubjectId, isOn: false })
  house.ask({ type: 'shift_clock', toMs: house.atMs + 60_000 })
  house.pass(60_000).ask({ type: 'begin_timeline', timeline: 'restored' })
  return house.entries
}

/** Uses the feature `recorded_messages`: the fates of an operator's mail, and a correction that passes a waiting notice. */
export function playRecordedMessages(): EntryTuple[] {
  const house = new Sale()
  const features = Array.from({ length: featureNumbers.recorded_messages }, (_, at) => at + 1)
  house.ask({ type: 'configure_house', settings: house.state.house.settings, features })
  house.enlist()

  const serverId = 's1' as ServerId
  const buyerIds = ['ann', 'bob', 'cy'] as SubjectId[]
  for (const buyerId of buyerIds) {
    house.buyer(buyerId, ['clocks'])
    house.ask({ type: 'change_buyer', buyerId, email: `${buyerId}@example.org` })
    house.ask({ type: 'set_interest_notices', buyerId, isOn: true })
    house.ask({ type: 'queue_mail', kind: 'INVITATION', serverId, buyerId, isByOperator: true })
  }

  const buyerId = 'ann' as SubjectId
  const invitation = { kind: 'INVITATION', atMs: house.atMs }
  for (const fate of ['queued', 'failed', 'unverified'] as const) {
    const notes = [{ buyerId, message: { ...invitation, fate } }]
    house.ask({ type: 'note_messages', notes, replaces: fate === 'failed' })
  }

  const saleId = 'spring' as SaleId
  house.ask({ type: 'note_told', buyerId, channel: 'mail', saleId, facts: { hasEarlierLot: true } })
  house.ask({ type: 'note_news', buyerIds, channels: ['mail'], fromMs: house.atMs, saleId })
  house.ask({ type: 'note_sale_change', buyerIds, saleId })
  house.pass(5_000).ask({ type: 'queue_matches', serverId })
  return house.entries
}
