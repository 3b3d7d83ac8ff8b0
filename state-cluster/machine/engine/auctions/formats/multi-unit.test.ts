import { describe, expect, it } from 'vitest'
import { Random } from '../../../../../lib/runtime/random.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Reply } from '../../../core/domain.ts'
import { Sale } from '../../../testing/sale.ts'
import { violationsOf } from '../../../violations.ts'
import type { AuctionFacts, BidderFacts, Offer } from './format.ts'
import { multiUnit } from './multi-unit.ts'

/** How many random cases are compared with a naive solver. CONTRIBUTING.md shows how to run more. */
const randomCases = Number(process.env['MARTILLO_CASES'] ?? 5_000)

class Units extends Sale {
  constructor(
    formatTerms: Readonly<Record<string, number | string>>,
    change: Parameters<Sale['auction']>[1] = {},
  ) {
    super()
    this.enlist()
    const made = this.auction('a1', { format: 'multi_unit', openingBid: 100, formatTerms, ...change })
    if (!made.ok) throw new Error(made.code)
  }

  offer(bidder: string, amount: number, quantity?: number): Reply {
    return this.ask({
      type: 'place_bid',
      subject: bidder as SubjectId,
      requestId: this.nextRequest(),
      auctionId: 'a1' as never,
      amount,
      kind: 'max',
      ...(quantity !== undefined && { quantity }),
    })
  }

  takeBack(bidder: string, amount?: number): Reply {
    return this.ask({
      type: 'withdraw_bid',
      subject: bidder as SubjectId,
      requestId: this.nextRequest(),
      auctionId: 'a1' as never,
      ...(amount !== undefined && { amount }),
    })
  }

  /** Offers as `name price quantity`, then the close. */
  closed(...offers: readonly (readonly [string, number, number])[]) {
    for (const [bidder, price, quantity] of offers)
      if (!this.offer(bidder, price, quantity).ok) throw new Error(`refused: ${bidder} ${price}`)
    this.restart().manage('close_auction')
    expect(violationsOf(this.state)).toEqual([])
    const { allocations, bidCount, hammerPrice, status, winner } = this.restart().view()
    return { allocations, bidCount, hammerPrice, status, winner }
  }
}

const got = (bidder: number, quantity: number, total: number) => ({
  bidder: `bidder-${bidder}`,
  quantity,
  total,
})

describe('many units', () => {
  it('UNITS1 and (EU) 1031/2010 art. 7(2) to (4): all pay the price at which the sum reaches the supply', () => {
    const one = new Units({ quantity: 1_000 })
    expect(one.closed(['ann', 900, 400], ['bob', 700, 500], ['eve', 800, 300], ['zoe', 650, 100])).toEqual({
      status: 'sold',
      bidCount: 4,
      hammerPrice: 700,
      winner: 'bidder-1',
      // The last bid that counts asked for 500 and gets what is left.
      allocations: [got(1, 400, 280_000), got(3, 300, 210_000), got(2, 300, 210_000)],
    })
    expect(one.standing('zoe').status).toBe('lost')
    const sent = one.events.filter((event) => event.type === 'won' || event.type === 'lost')
    expect(sent).toMatchObject([
      { type: 'won', bidderId: 'ann', price: 700, quantity: 400, total: 280_000 },
      { type: 'won', bidderId: 'eve', quantity: 300 },
      { type: 'won', bidderId: 'bob', quantity: 300 },
      { type: 'lost', bidderId: 'zoe' },
    ])
    const sales = one.events.filter(({ type }) => type === 'sale_made')
    expect(sales).toMatchObject([
      { winnerId: 'ann', hammerPrice: 280_000, quantity: 400 },
      { winnerId: 'eve', hammerPrice: 210_000 },
      { winnerId: 'bob', hammerPrice: 210_000 },
    ])
    expect(one.outbox().filter(({ kind }) => kind === 'WON_AUCTION')).toHaveLength(3)
  })

  it('UNITS1: where the sum matches the supply exactly, the bid that completes it sets the price', () => {
    const one = new Units({ quantity: 700 })
    expect(one.closed(['ann', 900, 400], ['bob', 800, 300], ['eve', 700, 100])).toMatchObject({
      hammerPrice: 800,
      allocations: [got(1, 400, 320_000), got(2, 300, 240_000)],
    })
  })

  it('UNITS3 and (EU) 1031/2010 art. 7(5): bids for less than the supply end it without a sale', () => {
    const one = new Units({ quantity: 1_000 })
    expect(one.closed(['ann', 900, 400], ['bob', 800, 599])).toMatchObject({ status: 'passed', bidCount: 2 })
  })

  it('UNITS3 and UK SI 2021/484 reg. 6 and 7: or all bids are filled at the lowest of them, none below the reserve', () => {
    const one = new Units({ quantity: 1_000, whenShort: 'sell' }, { reserve: 500 })
    expect(one.closed(['ann', 900, 400], ['bob', 499, 900], ['eve', 550, 100])).toMatchObject({
      status: 'sold',
      hammerPrice: 550,
      allocations: [got(1, 400, 220_000), got(3, 100, 55_000)],
    })
    const none = new Units({ quantity: 1_000, whenShort: 'sell' }, { reserve: 500 })
    expect(none.closed(['ann', 499, 2])).toMatchObject({ status: 'passed' })
  })

  it('UNITS2: each pays its own bids, or all pay the best price that gets less than it asked for', () => {
    const offers = [
      ['ann', 900, 400],
      ['ann', 750, 200],
      ['bob', 800, 300],
      ['eve', 700, 300],
    ] as const
    expect(new Units({ quantity: 800, pricing: 'pay_as_bid' }).closed(...offers)).toMatchObject({
      hammerPrice: 750,
      allocations: [got(1, 500, 900 * 400 + 750 * 100), got(2, 300, 240_000)],
    })
    expect(new Units({ quantity: 800, pricing: 'highest_losing' }).closed(...offers).hammerPrice).toBe(750)
    expect(new Units({ quantity: 900, pricing: 'highest_losing' }).closed(...offers).hammerPrice).toBe(700)
    const short = new Units({ quantity: 2_000, pricing: 'highest_losing', whenShort: 'sell' })
    expect(short.closed(...offers).hammerPrice).toBe(100)
  })

  it('UNITS4: of equal prices the earlier comes first, or the one that is drawn', () => {
    const one = new Units({ quantity: 10 })
    expect(one.closed(['ann', 900, 10], ['bob', 900, 10]).allocations).toEqual([got(1, 10, 9_000)])
    const first = new Map<string, number>()
    for (let round = 0; round < 400; round++) {
      const drawn = new Units({ quantity: 10, ties: 'drawn' })
      const { winner = '' } = drawn.closed(['ann', 900, 10], ['bob', 900, 10], ['eve', 101 + round, 1])
      first.set(winner, (first.get(winner) ?? 0) + 1)
    }
    expect([...first.keys()].sort()).toEqual(['bidder-1', 'bidder-2'])
    for (const count of first.values()) expect(count).toBeGreaterThan(140)
  })

  it('UNITS5: a bidder has bids at several prices; each can grow or be withdrawn', () => {
    const one = new Units({ quantity: 100 })
    expect(one.offer('ann', 500, 50)).toMatchObject({ ok: true, seq: 1, price: 100, you: { status: 'none' } })
    expect(one.offer('ann', 400, 60)).toMatchObject({ ok: true })
    expect(one.standing('ann').offers).toMatchObject([
      { price: 500, quantity: 50 },
      { price: 400, quantity: 60 },
    ])
    expect(one.offer('ann', 500, 50)).toMatchObject({ code: 'quantity_invalid' })
    expect(one.offer('ann', 500, 70)).toMatchObject({ ok: true })
    for (const quantity of [0, 101, 1.5])
      expect(one.offer('bob', 500, quantity)).toMatchObject({ code: 'quantity_invalid' })
    expect(one.offer('bob', 99, 5)).toMatchObject({ code: 'bid_too_low' })
    expect(one.offer('bob', Number.MAX_SAFE_INTEGER, 5)).toMatchObject({ code: 'amount_invalid' })
    expect(one.takeBack('ann', 450)).toMatchObject({ code: 'no_bid' })
    expect(one.restart().takeBack('ann', 500)).toMatchObject({ ok: true, you: { maxBid: 400 } })
    expect(one.takeBack('ann')).toMatchObject({ ok: true, you: { status: 'none' } })
    expect(one.standing('ann')).toEqual({ status: 'none' })
    expect(one.takeBack('ann')).toMatchObject({ code: 'no_bid' })
    for (let price = 200; price < 232; price++) one.offer('eve', price, 1)
    expect(one.offer('eve', 300, 1)).toMatchObject({ code: 'limit_exceeded' })
    expect(one.typesSince(0)).toEqual(['auction_opened'])
  })

  it('UNITS5: a quantity means nothing where one thing is sold', () => {
    const one = new Sale()
    one.enlist()
    one.auction()
    const bid = { type: 'place_bid', subject: 'ann', auctionId: 'a1', amount: 500, kind: 'max' } as never
    const ask = (quantity: number): Reply =>
      one.ask({ ...(bid as object), requestId: one.nextRequest(), quantity } as never)
    expect(ask(2)).toMatchObject({ code: 'quantity_invalid' })
    expect(ask(1)).toMatchObject({ ok: true })
  })

  it('UNITS6: the supply is given, and has a price as a whole', () => {
    for (const change of [
      {},
      { formatTerms: { quantity: 0 } },
      { formatTerms: { quantity: 5, pricing: 'free' } },
      { formatTerms: { quantity: 1_000_000_000 }, openingBid: 10_000_000 },
    ]) {
      const one = new Sale()
      one.enlist()
      const reply = one.auction('a1', { format: 'multi_unit', openingBid: 100, ...change })
      expect(reply, JSON.stringify(change)).toMatchObject({ code: 'terms_invalid' })
    }
  })

  it('UNITS1 to UNITS3: random cases equal a sale of one unit after the other', () => {
    const random = new Random(1031)
    for (let round = 0; round < randomCases; round++) {
      const quantity = 1 + random.below(9)
      const pricing = random.pick(['uniform', 'pay_as_bid', 'highest_losing'])
      const whenShort = random.pick(['pass', 'sell'])
      const openingBid = 1 + random.below(3)
      const reserve = random.chance(0.4) ? openingBid + random.below(4) : undefined
      let order = 0
      const bidders: BidderFacts[] = Array.from({ length: random.below(5) }, (_, at) => {
        const prices = new Set(Array.from({ length: random.below(4) }, () => openingBid + random.below(8)))
        const offers: Offer[] = [...prices].map((price) => ({
          price,
          quantity: 1 + random.below(quantity),
          order: ++order,
        }))
        return { id: `b${at}` as SubjectId, maxBid: 0, order: offers.length, offers }
      })
      const own = { quantity, pricing, whenShort, ties: 'earlier' }
      const auction: AuctionFacts = {
        terms: { openingBid, reserve, increments: [], bidsOnLadder: false, own },
        bidders,
        clock: undefined,
        price: undefined,
        highBidder: undefined,
      }
      expect(multiUnit.hammer(auction), `round ${round}`).toEqual(
        unitByUnit(bidders, { least: reserve ?? openingBid, quantity, pricing, whenShort }),
      )
    }
  })
})

interface Naive {
  readonly least: number
  readonly quantity: number
  readonly pricing: string
  readonly whenShort: string
}

/** A naive solver that treats each requested unit as a separate bid, and fills the best bids first. */
function unitByUnit(bidders: readonly BidderFacts[], { least, pricing, quantity, whenShort }: Naive) {
  const wanted: { bidder: BidderFacts; price: number; order: number }[] = []
  for (const bidder of bidders)
    for (const { order, price, quantity: units } of bidder.offers)
      for (let unit = 0; unit < units; unit++) if (price >= least) wanted.push({ bidder, price, order })
  wanted.sort((one, other) => other.price - one.price || one.order - other.order)
  const served = wanted.slice(0, quantity)
  const [first] = served
  if (first === undefined || (served.length < quantity && whenShort === 'pass')) return undefined
  const lowest = Math.min(...served.map(({ price }) => price))
  const price = pricing === 'highest_losing' ? (wanted[quantity]?.price ?? least) : lowest
  const winners = [...new Set(served.map(({ bidder }) => bidder))]
  return {
    winner: first.bidder,
    price,
    allocations: winners.map((bidder) => {
      const own = served.filter((unit) => unit.bidder === bidder)
      const total = own.reduce((sum, unit) => sum + (pricing === 'pay_as_bid' ? unit.price : price), 0)
      return { bidder, quantity: own.length, total }
    }),
  }
}
