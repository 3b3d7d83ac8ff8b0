import { describe, expect, it } from 'vitest'
import { readFairValue } from '../../../../protocol/auctions/lot-value.ts'
import { BillingRoom } from '../../testing/billing.ts'
import { lot, saleId } from '../../testing/room.ts'
import { findFeedStart, readBooksOf, readFeed } from './feed.ts'
import { bookIdOfRecord } from './ids.ts'

const charges = {
  premium: [{ from: 0, basisPoints: 2_500 }],
  taxBasisPoints: 2_000,
  taxOn: 'both',
  feePerLot: 30,
} as const

const salesOf = (room: BillingRoom) => room.state.past.eventsOf('sales', '')

describe('purchases', () => {
  it('PURCHASE1: the hammer writes the payer, the payee and the charges', () => {
    const room = new BillingRoom({ charges })
    const purchase = room.sell('1', 'ann', 1_000, { item: '{"value":"$4.50"}' })
    expect(purchase).toMatchObject({ lot: '1', via: 'hammer', payerId: 'ann', payeeId: 'sam', paddle: 1 })
    expect(purchase).toMatchObject({
      price: 1_000,
      premium: 250,
      tax: 250,
      fee: 30,
      total: 1_530,
      value: 450,
    })
    room.check()
    expect(room.live()).toEqual([purchase])
  })

  it('PURCHASE1: buy-now, reverse and multi-unit auctions have books of their own', () => {
    const room = new BillingRoom()
    room.auction('now', { buyNow: 900 })
    room.buyNow('ann', 'now')
    expect(room.live('now')).toMatchObject([{ via: 'buy_now', payerId: 'ann', total: 900, lot: undefined }])
    room.auction('tender', { format: 'reverse', openingBid: 5_000 })
    room.accept('bob', 4_000, 'exact', 'tender')
    room.manage('close_auction', 'sam', 'tender')
    expect(room.live('tender')).toMatchObject([{ bidderId: 'bob', payerId: 'sam', payeeId: 'bob' }])
    room.auction('units', { format: 'multi_unit', formatTerms: { quantity: 2 } })
    for (const bidder of ['ann', 'bob']) room.bid(bidder, 100, 'exact', 'units')
    room.manage('close_auction', 'sam', 'units')
    expect(room.live('units').map(({ payerId, quantity, total }) => [payerId, quantity, total])).toEqual([
      ['ann', 1, 100],
      ['bob', 1, 100],
    ])
  })

  it.each([
    ['250', 'USD', 25_000],
    [250, 'USD', 25_000],
    ['$1,200.5', 'USD', 120_050],
    ['1.200,50 EUR', 'EUR', 120_050],
    ['1.200', 'EUR', 120_000],
    ['¥1,200.00', 'JPY', 1_200],
    ['1.250', 'KWD', 1_250],
    ['1,250', 'KWD', undefined],
    ['C$100', 'CAD', 10_000],
    ['CHF 1’200.-', 'CHF', 120_000],
    ['S/. 80', 'PEN', 8_000],
    ['€100', 'USD', undefined],
    ['Priceless', 'USD', undefined],
    ['100-200', 'USD', undefined],
    ['100 EUR', 'USD', undefined],
  ])('PURCHASE1: the fair market value %s in %s is %s', (value, currency, amount) => {
    expect(readFairValue(JSON.stringify({ value }), currency)).toBe(amount)
  })

  it.each([
    ['english', {}],
    ['dutch', { formatTerms: { floor: 50, fallBy: 10, fallEveryMs: 1_000 } }],
    ['sealed', {}],
  ])(
    'PURCHASE2: in a %s lot, a floor bid has consent only if the bidder asked for the paddle',
    (format, more) => {
      const room = new BillingRoom()
      room.admit('ann', 'approved')
      room.enter('bob')
      for (const number of ['1', '2', '3']) expect(room.lot(number, { format, ...more }).ok).toBe(true)
      room.clerk('place_floor_bid', '1', { paddle: 1, amount: 100 })
      room.clerk('place_floor_bid', '2', { paddle: 2, amount: 100 })
      room.bid('ann', 100, 'exact', lot('3'))
      for (const number of ['1', '2', '3']) room.manage('close_auction', 'sam', lot(number))
      expect(room.live().map(({ hasConsent }) => hasConsent)).toEqual([false, true, true])
    },
  )

  it('PURCHASE3, PURCHASE4: reopening voids the purchase, and the next hammer writes another', () => {
    const room = new BillingRoom()
    const first = room.sell('1', 'ann')
    expect(room.paddle('ann')?.won).toBe(1_000)
    room.clerk('reopen_lot', '1')
    expect([room.live(), room.paddle('ann')?.won, first.voided?.by]).toEqual([[], 0, 'abe'])
    room.restart().manage('close_auction', 'sam', lot('1'))
    const [second] = room.live()
    expect(room.paddle('ann')?.won).toBe(1_000)
    const seqs = room.events.flatMap((one) =>
      one.type === 'auction_sold' || one.type === 'lot_reopened' ? [one.seq] : [],
    )
    expect(salesOf(room)).toMatchObject([
      { type: 'sale_made', purchaseId: first.id, payerId: 'ann', payeeId: 'sam', seq: seqs[0] },
      { type: 'sale_undone', purchaseId: first.id, seq: seqs[1] },
      { type: 'sale_made', purchaseId: second?.id, hasConsent: true, seq: seqs[2] },
    ])
  })

  it('PURCHASE5: a book outlives its sale, and a new timeline has new ids', () => {
    const room = new BillingRoom({ charges })
    const first = room.sell('1', 'ann')
    room.ask({ type: 'begin_timeline', timeline: 'restored' })
    room.enlist()
    const second = room.sell('2', 'bob')
    expect([first.id, second.id]).toEqual(['spring:p1', expect.stringMatching(/^spring:p2-\w+$/)])
    expect(bookIdOfRecord(second.id)).toBe(saleId)
    expect(room.ask({ type: 'remove_sale', ...room.by('sam'), operator: false, saleId }).ok).toBe(true)
    room.check()
    expect(room.book().header).toMatchObject({ title: 'Spring sale', auctioneers: ['abe'], charges })
    expect(room.live()).toHaveLength(2)
  })

  it('PURCHASE5: a book outlives the history of its auction, and its id is not given to a new sale', () => {
    const room = new BillingRoom()
    const dayMs = 86_400_000
    const settings = { ...room.state.house.settings, archiveAfterMs: dayMs, historyForMs: dayMs }
    room.ask({ type: 'configure_house', settings, features: [] })
    room.auction('a1', { buyNow: 900 })
    room.buyNow('ann')
    room.sell('1', 'ann')
    room.ask({ type: 'remove_sale', ...room.by('sam'), operator: false, saleId })
    for (let day = 0; day < 12; day++) room.pass(dayMs).conduct()
    room.restart()
    expect(room.state.auctions.get('a1' as never)).toBeUndefined()
    expect(room.live('a1')).toMatchObject([{ title: 'A thing', payerId: 'ann', total: 900 }])
    expect(room.make({}, saleId, 'eve')).toMatchObject({ code: 'sale_exists' })
  })

  it('PURCHASE5: a book that has left the cache is read again, with nothing lost or repeated', () => {
    const room = new BillingRoom()
    const first = room.sell('1', 'ann')
    const cached = room.book()
    for (let at = 0; at < 13_000; at++) room.state.books.get(`unknown-${at}`)
    const second = room.sell('2', 'ann')
    expect(room.book()).not.toBe(cached)
    expect(room.live()).toEqual([first, second])
    expect(readBooksOf(room.state, 'ann' as never, 0, 100).bookIds).toEqual([saleId])
  })

  it('PURCHASE5: the feed has every event once, at any page size, and starts at a time', () => {
    const room = new BillingRoom()
    room.sell('1', 'ann')
    const ids = Array.from({ length: 70 }, (_, at) => `a${at}`)
    for (const id of ids) room.auction(id, { buyNow: 900 })
    room.pass(5)
    room.apply(...ids.map((id) => ({ type: 'buy_now', ...room.by('ann'), auctionId: id }) as never))
    room.pass(5).sell('2', 'ann')
    const all = readFeed(room.state, 0, 1_000).events
    expect(all).toHaveLength(143)
    for (const limit of [1, 3, 128]) {
      const seen = []
      for (let page = readFeed(room.state, 0, limit); ; page = readFeed(room.state, page.next, limit)) {
        seen.push(...page.events)
        if (page.isEnd) break
      }
      expect(seen).toEqual(all)
    }
    expect(readFeed(room.state, findFeedStart(room.state, room.atMs - 5), 1_000).events).toEqual(all.slice(2))
    expect(readFeed(room.state, findFeedStart(room.state, room.atMs + 1), 1_000).events).toEqual([])
    expect(readBooksOf(room.state, 'ann' as never, 0, 100).bookIds).toEqual([saleId, ...ids])
  })
})
