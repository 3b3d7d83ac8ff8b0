import { describe, expect, it } from 'vitest'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import { amountMax } from '../../../../../protocol/money.ts'
import { laterWorkKinds } from '../../../../../protocol/sales/later-work.ts'
import type { AuctionTerms } from '../../../engine/auctions/commands.ts'
import type { TermsRecorded } from '../../../engine/ledger/events.ts'
import { replayAuction } from '../../../engine/ledger/replay.ts'
import { BillingRoom } from '../../../testing/billing.ts'
import { lot, saleId } from '../../../testing/room.ts'
import { resaleReads } from './reads.ts'

const charges = {
  premium: [{ from: 0, basisPoints: 2_500 }],
  taxBasisPoints: 2_000,
  taxOn: 'premium',
  feePerLot: 0,
} as const
const one = lot('1') as AuctionId
const reason = 'A slip'
const byTens = { increments: [{ from: 0, step: 10 }] }
type Bid = readonly [bidder: string, amount: number, more?: object]

class ResaleRoom extends BillingRoom {
  constructor(change = {}) {
    super({ charges, ...change })
  }

  /** Runs an auction to its close, and returns the id of its first purchase. */
  run(id: string, terms: Partial<AuctionTerms>, ...bids: readonly Bid[]): string {
    expect(this.auction(id, { ...byTens, ...terms }).ok).toBe(true)
    for (const [bidder, amount, more] of bids) {
      if (id.includes(':')) this.enter(bidder)
      const bid = {
        type: 'place_bid',
        ...this.by(bidder),
        auctionId: id as AuctionId,
        amount,
        kind: 'max',
      } as const
      expect(this.ask({ ...bid, ...more })).toMatchObject({ ok: true })
    }
    this.pass(10).manage('close_auction', 'sam', id)
    this.pass(10)
    return this.book(id.split(':')[0]).purchasesOfLot(id as AuctionId)[0]?.id ?? ''
  }

  second(purchaseId: string) {
    const found = resaleReads.secondChance.run([this.group.source], {
      bookId: purchaseId.split(':')[0] ?? '',
      purchaseId,
    })
    return found?.winner ?? found?.none
  }

  offer(bidderId: string, price: number, more: object = {}, auctionId: string = one): string {
    const fields = { auctionId, bidderId, price, expiresInMs: 1_000, ...more }
    const reply = this.onBook('offer_lot', fields, 'sam', auctionId.split(':')[0])
    return reply.ok ? Object(reply).offerId : (reply.field ?? reply.code)
  }

  answer(offerId: string, by: string, accept = true): string {
    const reply = this.onBook('answer_offer', { offerId, accept }, by, offerId.split(':')[0])
    return reply.ok ? 'ok' : (reply.field ?? reply.code)
  }

  correct(purchaseId: string, change: object): string {
    const reply = this.onBook('correct_purchase', { purchaseId, reason, ...change })
    return reply.ok ? Object(reply).created[0] : (reply.field ?? reply.code)
  }

  relist(more: object = {}, auctionId: string = one): string {
    const fields = { auctionId, newId: 'again', serverId: 's1', ...more }
    const reply = this.onBook('relist_auction', fields, 'sam', auctionId.split(':')[0])
    return reply.ok ? Object(reply).auctionId : (reply.field ?? reply.code)
  }

  block(bidderId: string): void {
    this.ask({
      type: 'block_bidder',
      ...this.by('op'),
      bidderId: bidderId as SubjectId,
      isBlocked: true,
      isAct: true,
    })
  }

  archive(): void {
    this.pass(this.state.house.archiveAfterMs + 1).enlist()
    expect(this.state.auctions.inMemory(one)).toBeUndefined()
  }

  buyers(bookId?: string): string[] {
    return this.live(bookId).map(({ bidderId, price }) => `${bidderId} ${price}`)
  }
}

describe('corrections', () => {
  it('RESALE1: the buyer and the price change after the lot is archived and the sale removed', () => {
    const room = new ResaleRoom()
    const first = room.run(one, {}, ['ann', 1_000, { kind: 'exact' }])
    room.enter('bob')
    room.archive()
    const second = room.correct(first, { paddle: 2, price: 800 })
    expect(room.live()).toMatchObject([
      { id: second, payerId: 'bob', premium: 200, tax: 40, total: 1_040, replaces: first },
    ])
    expect([room.paddle('ann')?.won, room.paddle('bob')?.won]).toEqual([0, 800])
    expect(room.correct(first, { price: 1 })).toBe('void')
    expect(room.correct(second, { price: 800 })).toBe('unchanged')
    expect(room.correct(second, { charges: { premium: 0, tax: 0, fee: 0 } })).toBe('charges')
    expect(room.correct(second, { price: Number.MAX_SAFE_INTEGER })).toBe('amount_invalid')
    expect(room.onBook('cancel_purchase', { purchaseId: second, reason }, 'bob')).toMatchObject({
      code: 'sale_not_found',
    })
    room.ask({ type: 'remove_sale', ...room.by('sam'), operator: false, saleId })
    room.check()
    room.correct(second, { paddle: 1 })
    expect(room.live()).toMatchObject([{ payerId: 'ann', total: 1_040 }])
  })

  it('RESALE2: a correction, an offer and its acceptance pass the checks of a bid', () => {
    const room = new ResaleRoom()
    const sold = room.run(one, { lotTerms: { related: ['kin' as SubjectId] } }, [
      'ann',
      1_000,
      { kind: 'exact' },
    ])
    room.enter('kin', 'bad', 'late')
    room.block('bad')
    room.admit('wait', 'waiting')
    room.admit('poor', 'approved', 999)
    const refusals = { sam: 'own_auction', kin: 'related_account', bad: 'bidder_blocked', poor: 'over_limit' }
    for (const [bidderId, code] of Object.entries({
      ...refusals,
      wait: 'not_admitted',
      nobody: 'not_admitted',
    })) {
      expect(room.correct(sold, { bidderId })).toBe(code)
      expect(room.offer(bidderId, 1_000, { replaces: sold })).toBe(code)
    }
    const offerId = room.offer('late', 500, { replaces: sold })
    room.admit('late', 'approved', 499)
    expect(room.answer(offerId, 'late')).toBe('over_limit')
    room.block('late')
    expect(room.answer(offerId, 'late')).toBe('bidder_blocked')
    expect(room.buyers()).toEqual(['ann 1000'])

    const withDeposits = new ResaleRoom({ deposit: { least: 100, multiple: 10 } })
    withDeposits.run(one, {})
    withDeposits.enter('ann')
    expect(withDeposits.offer('ann', 50)).toBe('over_limit')
  })

  it('RESALE2: a refusal to the staff does not depend on a hidden maximum', () => {
    const room = new ResaleRoom({ limit: 1_000 })
    room.run(one, {})
    room.lot('2')
    room.enter('ann')
    room.accept('ann', 990, 'max', lot('2'))
    const offerId = room.offer('ann', 500)
    expect(room.answer(offerId, 'ann')).toBe('over_limit')
  })

  it('RESALE2: a lot whose buyer was corrected is not reopened beyond the limit of its first winner', () => {
    const room = new ResaleRoom()
    const sold = room.run(one, {}, ['ann', 1_000, { kind: 'exact' }])
    room.enter('bob')
    room.correct(sold, { bidderId: 'bob' })
    room.admit('ann', 'approved', 999)
    const reopen = () => room.clerk('reopen_lot', '1', { override: ['corrected'] })
    expect(reopen()).toMatchObject({ code: 'over_limit' })
    room.admit('ann', 'approved', 1_000)
    reopen()
    expect(room.events.findLast(({ type }) => type === 'lost')).toMatchObject({ bidderId: 'bob' })
    expect(room.live()).toEqual([])
  })

  it('RESALE8: an exemption corrects earlier purchases and applies to later ones, and a merge moves them', () => {
    const room = new ResaleRoom()
    room.sell('1', 'ann')
    room.onBook('set_tax_exempt', { bidderId: 'ann', isExempt: true })
    room.sell('2', 'ann')
    room.sell('3', 'ann2')
    const taxes = () => room.live().map(({ bidderId, tax }) => `${bidderId} ${tax}`)
    expect(taxes()).toEqual(['ann 0', 'ann 0', 'ann2 50'])
    expect(room.onBook('merge_paddles', { from: 2, into: 2, reason })).toMatchObject({ field: 'into' })
    room.onBook('merge_paddles', { from: 2, into: 1, reason })
    expect(taxes()).toEqual(['ann 0', 'ann 0', 'ann 50'])
    expect([room.paddle('ann'), room.paddle('ann2')]).toMatchObject([
      { won: 3_000 },
      { won: 0, status: 'refused' },
    ])
    const mark = room.events.length
    room.onBook('set_tax_exempt', { bidderId: 'ann', isExempt: false })
    expect(taxes()).toEqual(['ann 50', 'ann 50', 'ann 50'])
    expect(room.typesSince(mark).filter((type) => type === 'won' || type === 'lost')).toEqual([])
    room.check()
  })

  it('RESALE6: the purchase of a copy says that it was relisted, in a sale and outside one', () => {
    const room = new ResaleRoom()
    room.enter('ann')
    for (const [bookId, auctionId, copy] of [
      [saleId, one, lot('1A')],
      ['single', 'single', 'again'],
    ] as const) {
      room.run(auctionId, {})
      room.onBook('relist_auction', { auctionId, newId: 'again', serverId: 's1' }, 'sam', bookId)
      room.restart().accept('ann', 500, 'max', copy)
      room.manage('close_auction', 'sam', copy)
      expect(room.live(copy.split(':')[0])).toMatchObject([{ via: 'relisting', seq: room.view(copy).seq }])
    }
  })

  it('RESALE9: only a buyer who bid, asked for the paddle or accepted has consented', () => {
    const room = new ResaleRoom()
    const sold = room.run(one, {}, ['ann', 1_000])
    room.admit('guest', 'approved')
    const corrected = room.correct(sold, { bidderId: 'guest' })
    const consent = (bookId?: string) => room.live(bookId).map(({ hasConsent }) => hasConsent)
    expect(consent()).toEqual([false])
    room.offer('guest', 90, { replaces: corrected, isAccepted: true })
    expect(consent()).toEqual([false])
    room.answer(room.offer('guest', 80, { replaces: room.live()[0]?.id }), 'guest')
    expect(consent()).toEqual([true])
    room.correct(room.live()[0]?.id ?? '', { price: 5_000_000 })
    expect(consent()).toEqual([false])

    const alone = room.run('a1', {}, ['ann', 500])
    room.onBook('correct_purchase', { purchaseId: alone, price: 501, reason }, 'sam', 'a1')
    expect(consent('a1')).toEqual([false])
  })
})

describe('a second chance', () => {
  const exact = { kind: 'exact' }
  const cases: readonly (readonly [string, Partial<AuctionTerms>, readonly Bid[], string])[] = [
    [
      'a lone underbidder',
      {},
      [
        ['ann', 1_500],
        ['broke', 100_000, exact],
      ],
      'ann 100',
    ],
    [
      'a third bidder',
      {},
      [
        ['cy', 400],
        ['ann', 1_500],
        ['broke', 9_000],
      ],
      'ann 410',
    ],
    [
      'a plain bid',
      {},
      [
        ['ann', 700, exact],
        ['broke', 9_000],
      ],
      'ann 700',
    ],
    [
      'a raised maximum',
      {},
      [
        ['cy', 400],
        ['ann', 415],
        ['ann', 900],
        ['broke', 9_000],
      ],
      'ann 410',
    ],
    [
      'a reserve that the maximum meets',
      { reserve: 1_200 },
      [
        ['ann', 1_500],
        ['broke', 9_000],
      ],
      'ann 1200',
    ],
    [
      'a reserve that it misses',
      { reserve: 2_000 },
      [
        ['ann', 1_500],
        ['broke', 9_000],
      ],
      'reserve_not_met',
    ],
    ['no other bid', {}, [['broke', 9_000]], 'no_other_bids'],
    [
      'sealed',
      { format: 'sealed' },
      [
        ['cy', 400],
        ['ann', 1_500],
        ['broke', 9_000],
      ],
      'ann 1500',
    ],
    [
      'vickrey',
      { format: 'vickrey' },
      [
        ['cy', 400],
        ['ann', 1_500],
        ['broke', 9_000],
      ],
      'ann 400',
    ],
    [
      'reverse',
      { format: 'reverse', openingBid: 1_000 },
      [
        ['cy', 900],
        ['ann', 500],
        ['broke', 100],
      ],
      'ann 890',
    ],
    [
      'ranked',
      { format: 'reverse', openingBid: 1_000, formatTerms: { visibility: 'rank' } },
      [
        ['cy', 900],
        ['ann', 500],
        ['broke', 100],
      ],
      'ann 500',
    ],
    [
      'dutch',
      { format: 'dutch', formatTerms: { floor: 10, fallBy: 10, fallEveryMs: 1_000 } },
      [['broke', 100]],
      'no_other_bids',
    ],
  ]
  it.each(cases)('RESALE4: the replay with %s', (_, terms, bids, expected) => {
    const room = new ResaleRoom()
    const found = room.second(room.run('a1', terms, ...bids))
    expect(typeof found === 'object' ? `${found.bidderId} ${found.price}` : found).toBe(expected)
  })

  it('RESALE4: the replay leaves out retracted bids, and bidders who may not buy or have had their chance', () => {
    const room = new ResaleRoom()
    room.lot('1', byTens)
    const bidders = ['fay', 'eve', 'dan', 'cy', 'bob', 'ann', 'broke']
    room.enter(...bidders, 'slip')
    for (const [at, bidder] of bidders.entries()) room.accept(bidder, 200 + 100 * at, 'exact', one)
    room.accept('slip', 5_000, 'exact', one)
    room.clerk('retract_bid', '1')
    room.manage('close_auction', 'sam', one)
    const sold = room.live()[0]?.id ?? ''
    room.archive()
    expect(room.second(sold)).toMatchObject({ bidderId: 'ann', paddle: 6, price: 700, total: 910 })
    room.block('ann')
    room.admit('bob', 'approved', 599)
    expect(room.second(sold)).toMatchObject({ bidderId: 'cy', price: 500 })
    room.answer(room.offer('cy', 500, { replaces: sold }), 'cy', false)
    expect(room.second(sold)).toMatchObject({ bidderId: 'dan' })
    room.answer(room.offer('dan', 400, { replaces: sold }), 'dan')
    expect(room.second(sold)).toBe('sold_again')
    expect(room.second(room.live()[0]?.id ?? '')).toMatchObject({ bidderId: 'eve', price: 300 })
  })

  it.each([
    ['uniform', 2 * 150],
    ['pay_as_bid', 2 * 200],
  ])('RESALE4: %s units go to the bids that were next, until none are free', (pricing, price) => {
    const room = new ResaleRoom()
    const bids: Bid[] = [
      ['broke', 900, { quantity: 3 }],
      ['ann', 200, { quantity: 4 }],
      ['bob', 150, { quantity: 4 }],
    ]
    const sold = room.run('a1', { format: 'multi_unit', formatTerms: { quantity: 5, pricing } }, ...bids)
    expect(room.second(sold)).toMatchObject({ bidderId: 'ann', quantity: 2, price })
    room.answer(room.offer('ann', price, { replaces: sold, quantity: 2 }, 'a1'), 'ann')
    expect(room.second(sold)).toMatchObject({ bidderId: 'bob', quantity: 1, price: 150 })
    expect(room.offer('bob', 300, { quantity: 2 }, 'a1')).toBe('quantity_invalid')
    expect(room.view('a1').allocations).toEqual([{ bidder: 'bidder-2', quantity: 4, total: 400 + price }])
    expect(room.relist({}, 'a1')).toBe('again')
    expect(room.view('again').formatTerms).toMatchObject({ quantity: 1 })
    expect(room.second(sold)).toBe('sold_again')
  })

  it("RESALE7: the total of a buyer's purchases of one lot stops at the largest amount", () => {
    const room = new ResaleRoom()
    const formatTerms = { quantity: 5, pricing: 'pay_as_bid' }
    const bids: Bid[] = [
      ['broke', 900, { quantity: 3 }],
      ['ann', 200, { quantity: 2 }],
    ]
    const sold = room.run('a1', { format: 'multi_unit', formatTerms }, ...bids)

    room.answer(room.offer('ann', amountMax, { replaces: sold, quantity: 2 }, 'a1'), 'ann')

    expect(room.view('a1').allocations).toEqual([{ bidder: 'bidder-2', quantity: 4, total: amountMax }])
  })
})

describe('offers and relisting', () => {
  it('RESALE5: an offer ends once, and the first acceptance gets the lot', () => {
    const room = new ResaleRoom()
    room.run(one, { reserve: 900 }, ['ann', 500])
    room.enter('bob', 'cy')
    const late = room.offer('cy', 600)
    room.pass(1_000)
    expect(room.answer(late, 'cy')).toBe('expired')
    const toAnn = room.offer('ann', 600)
    const toBob = room.offer('bob', 600)
    expect(room.offer('ann', 600)).toBe(toAnn)
    expect(room.outbox().filter(({ kind }) => kind === 'OFFER')).toMatchObject(
      [late, toAnn, toBob].map((auctionId) => ({ auctionId })),
    )
    expect(room.answer(toAnn, 'bob')).toBe('sale_not_found')
    expect([room.answer(toBob, 'bob'), room.answer(toBob, 'bob'), room.answer(toBob, 'bob', false)]).toEqual([
      'ok',
      'ok',
      'accepted',
    ])
    expect(room.live()).toMatchObject([{ bidderId: 'bob', via: 'after_sale', total: 780, hasConsent: true }])
    expect(room.offer('ann', 700)).toBe('sold')
    room.onBook('cancel_purchase', { purchaseId: room.live()[0]?.id, reason })
    room.check()
    expect(room.answer(toAnn, 'ann')).toBe('withdrawn')
  })

  it('RESALE5: paying the replaced purchase withdraws the offer', () => {
    const room = new ResaleRoom()
    const sold = room.run(one, {}, ['ann', 300], ['slow', 500])
    const offerId = room.offer('ann', 100, { replaces: sold })
    const { invoices } = Object(
      room.onBook('issue_invoices', { groupId: 0, keepMs: 1, payers: [{ payerId: 'slow' }] }),
    )
    const payment = {
      invoiceId: invoices[0].id,
      kind: 'payment',
      amount: room.live()[0]?.total,
      method: 'cash',
    }
    expect(room.onBook('record_payment', payment).ok).toBe(true)
    expect([room.answer(offerId, 'ann'), room.relist({ replaces: sold })]).toEqual(['withdrawn', 'paid'])
  })

  it('RESALE6: a relisted lot stays in its sale with its private fields, and a repeat creates nothing', () => {
    const room = new ResaleRoom()
    const sold = room.run(one, { reserve: 150 }, ['broke', 500])
    room.ask({
      type: 'edit_auction',
      ...room.by('sam'),
      operator: false,
      auctionId: one,
      patch: {},
      private: [['consignor', 'Cora']],
    })
    room.lot('1A')
    expect(room.relist()).toBe('sold')
    expect(room.relist({ replaces: sold, lot: '1A' })).toBe('auction_exists')
    expect(room.buyers()).toEqual(['broke 150'])
    expect([room.relist({ replaces: sold }), room.relist({ replaces: sold })]).toEqual([lot('1B'), lot('1B')])
    expect(room.state.privates.get(lot('1B') as AuctionId)).toEqual([['consignor', 'Cora']])
    expect(room.view(one)).toMatchObject({ status: 'passed', relistedAs: lot('1B') })
    expect(room.view(lot('1B'))).toMatchObject({ status: 'open', reserve: 'not_met', bidCount: 0 })
    expect([room.relist(), room.offer('broke', 1)]).toEqual(['relisted', 'relisted'])
    room.check()
  })

  it('RESALE3: in every order of acceptance, correction, relisting and reopening, the item is sold at most once', () => {
    const steps: Record<string, (room: ResaleRoom, sold: string, offerId: string) => unknown> = {
      accept: (room, _, offerId) => room.answer(offerId, 'ann'),
      correct: (room, sold) => room.correct(sold, { price: 77 }),
      relist(room, sold) {
        const id = room.relist({ replaces: sold })
        room.bid('ann', 100, 'max', id)
        room.manage('close_auction', 'sam', id)
      },
      reopen: (room) => room.clerk('reopen_lot', '1', { override: laterWorkKinds }),
      close: (room) => room.manage('close_auction', 'sam', one),
    }
    const orders = (names: string[]): string[][] =>
      names.length === 0
        ? [[]]
        : names.flatMap((name) =>
            orders(names.filter((other) => other !== name)).map((rest) => [name, ...rest]),
          )
    for (const order of orders(Object.keys(steps))) {
      const room = new ResaleRoom()
      const sold = room.run(one, {}, ['ann', 300], ['broke', 500])
      const offerId = room.offer('ann', 100, { replaces: sold })
      for (const name of order) {
        steps[name]?.(room, sold, offerId)
        const onOffer = room.view(one).status === 'open' ? 1 : 0
        expect(room.live().length + onOffer, order.join()).toBe(1)
        const [{ price = 0 } = {}] = room.live()
        expect((room.paddle('ann')?.won ?? 0) + (room.paddle('broke')?.won ?? 0), order.join()).toBe(price)
      }
    }
  })
})

it('RESALE7: views, standings and notices follow the purchase, and the audit still replays the bidding', () => {
  const room = new ResaleRoom()
  room.ask({ type: 'open_ledger', seed: 'seed' })
  const sold = room.run(one, {}, ['ann', 300], ['broke', 500])
  room.enter('cy')
  const mark = room.events.length
  const corrected = room.correct(sold, { bidderId: 'cy', price: 250 })
  const statuses = () => ['ann', 'broke', 'cy'].map((bidder) => room.standing(bidder, one).status)
  const atClose = { winner: 'bidder-2', hammerPrice: 310 }
  expect(room.view(one)).toMatchObject({
    status: 'sold',
    winner: 'bidder-3',
    price: 250,
    hammerPrice: 250,
    atClose,
  })
  expect(statuses()).toEqual(['lost', 'lost', 'won'])
  expect(room.events.slice(mark).filter(({ type }) => type === 'won' || type === 'lost')).toMatchObject([
    { type: 'lost', bidderId: 'broke' },
    { type: 'won', bidderId: 'cy', price: 250 },
  ])
  expect(room.outbox().at(-1)).toMatchObject({ kind: 'WON_AUCTION', recipient: 'cy', price: 250 })
  room.onBook('cancel_purchase', { purchaseId: corrected, reason })
  expect(room.view(one)).toMatchObject({ status: 'passed', atClose })
  expect(room.view(one).hammerPrice).toBeUndefined()
  expect(statuses()).toEqual(['lost', 'lost', 'none'])

  const dossier = room.state.past.eventsOf('dossier', one)
  const own = room.events.filter((event) => (Object(event).auctionId ?? Object(event).object) === one)
  expect(replayAuction(dossier[0] as TermsRecorded, [...dossier, ...own])).toMatchObject({
    ok: true,
    ...atClose,
  })
})

it('UNDO6: a buyer who loses one of two purchases of a lot is told what remains', () => {
  const room = new BillingRoom()
  const { auctionId } = room.sell('1', 'ann', 1_000)
  room.enter('bob')
  room.onBook('offer_second', { auctionId, paddle: 2, price: 700, expiresInMs: 1_000, isAccepted: true })
  room.onBook('correct_purchase', { purchaseId: room.live()[1]?.id, paddle: 1, reason: 'Misread' })

  room.onBook('cancel_purchase', { purchaseId: room.live()[0]?.id, reason: 'Returned' })
  expect(room.outbox().at(-1)).toMatchObject({ kind: 'WIN_REPRICED', recipient: 'ann', price: 700 })
})
