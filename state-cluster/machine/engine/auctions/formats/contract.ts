/**
 * Test cases for the rules that every auction format must follow.
 *
 * A test runs them on each format in the registry, and a case throws if the format breaks its rule. A case
 * may use only `apply`, with terms that any format accepts, and must not expect format-specific behaviour.
 *
 * Source: the rules of docs/internals/spec.md that the titles name.
 */
import type { OwnTerms } from '../../../../../protocol/auctions/formats.ts'
import { isPublic } from '../../../core/streams.ts'
import { Sale } from '../../../testing/sale.ts'
import { violationsOf } from '../../../violations.ts'
import type { AuctionTerms, BidKind } from '../commands.ts'
import type { BidPlaced } from '../events.ts'
import type { Format } from './format.ts'

export interface FormatCase {
  readonly title: string
  run(): void
}

function hold(condition: boolean, what: string): void {
  if (!condition) throw new Error(what)
}

function sound(sale: Sale): void {
  const violations = violationsOf(sale.state)
  hold(violations.length === 0, violations.join('; '))
}

/** Extra terms for the formats that require them. */
const ownTerms: Readonly<Record<string, Partial<AuctionTerms>>> = {
  multi_unit: { formatTerms: { quantity: 1 } },
  dutch: { formatTerms: { floor: 20, fallBy: 10, fallEveryMs: 1_000 } },
}

/** Whether the format supports a reserve. */
const hasReserve = ({ name }: Format): boolean => name !== 'dutch'

interface Rules {
  readonly format: Format
  /** Overrides `ownTerms`. */
  readonly own: OwnTerms | undefined
}

/** A sale with one auction of the format and no bid yet. */
function fresh({ format, own }: Rules, reserve?: number): Sale {
  const sale = new Sale()
  sale.enlist()
  sale.auction('a1', {
    format: format.name,
    openingBid: format.direction === 'rising' ? 100 : 3_000,
    durationMs: 10_000,
    ...(own === undefined ? ownTerms[format.name] : { formatTerms: own }),
    ...(reserve === undefined || !hasReserve(format) ? {} : { reserve }),
  })
  return sale
}

/** Like `fresh`, after sixty bids that the format may accept or reject. */
function walked(rules: Rules, reserve?: number): Sale {
  const sale = fresh(rules, reserve)
  const bidders = ['ann', 'bob', 'eve']
  const kinds: readonly BidKind[] = ['max', 'max', 'exact']
  for (let step = 0; step < 60; step++) {
    const amount = 50 + ((step * 7_919) % 3_000)
    sale.pass(10).bid(bidders[step % 3] as string, amount, kinds[step % 7 === 0 ? 2 : 0] as BidKind)
    sound(sale)
  }
  return sale
}

/** Returns the cases for one format, optionally with format-specific terms that change its rules. */
export function formatCases(format: Format, own?: OwnTerms): readonly FormatCase[] {
  const rules: Rules = { format, own }
  return [
    {
      title: 'BID2: a bid is accepted with one bid_placed, or refused with none and no change',
      run() {
        const sale = walked(rules)
        for (const amount of [1, 100, 5_000, 100_000, 100_001]) {
          const before = sale.view()
          const mark = sale.events.length
          const reply = sale.bid('zoe', amount)
          const placed = sale.typesSince(mark).filter((type) => type === 'bid_placed').length
          hold(
            placed === (reply.ok && !format.isSealed ? 1 : 0),
            `${placed} bid_placed for a bid of ${amount}`,
          )
          const count = sale.view().bidCount - before.bidCount
          hold(count === placed, 'bidCount counts accepted bids')
          if (!reply.ok) hold(sale.view().seq === before.seq, 'a refusal takes no seq')
        }
        sound(sale)
      },
    },
    {
      title: 'BID3: a new bidder is accepted at the asking bid, and refused below it',
      run() {
        const shortCode = format.direction === 'rising' ? 'bid_too_low' : 'bid_too_high'
        for (const sale of [fresh(rules), walked(rules)]) {
          if (sale.view().status !== 'open') continue
          const { askingBid } = sale.view()
          const short = sale.bid('zoe', format.direction === 'rising' ? askingBid - 1 : askingBid + 1)
          hold(!short.ok && short.code === shortCode, 'below the asking bid is refused')
          hold(!short.ok && short.askingBid === askingBid, 'the refusal has the asking bid')
          hold(sale.bid('zoe', askingBid).ok, 'the asking bid is accepted')
          sound(sale)
        }
      },
    },
    {
      title: 'AUCTION3: seq has no gap and the view has the last',
      run() {
        const sale = walked(rules)
        sale.pass(20_000).manage('close_auction')
        const open = sale.events.filter(isPublic)
        open.forEach((event, index) => {
          hold(event.seq === index + 1, `seq ${event.seq} as event ${index + 1}`)
        })
        hold(sale.view().seq === open.length, 'the view has the last seq')
      },
    },
    {
      title: 'AUCTION4: no maximum, reserve or bidder id stands in a public field',
      run() {
        const sale = walked(rules, 2_345)
        for (const event of sale.events) {
          if (event.type !== 'bid_placed') continue
          const { secret, ...shown } = event as BidPlaced
          const text = JSON.stringify(shown)
          hold(!text.includes(`"${secret.bidderId}"`), 'the bidder is an alias')
          const isPrice = [shown.price, shown.askingBid].includes(2_345)
          hold(isPrice || !text.includes('2345'), 'the reserve is a status')
        }
        const seen = JSON.stringify(sale.view())
        for (const name of ['ann', 'bob', 'eve']) hold(!seen.includes(`"${name}"`), 'the view shows aliases')
      },
    },
    {
      title: 'CLOSE2: it ends once, and its result stays',
      run() {
        const unreachable = format.direction === 'rising' ? 1_000_000 : 1
        for (const reserve of [undefined, 500, unreachable]) {
          const sale = walked(rules, reserve)
          sale.pass(20_000).manage('close_auction')
          const ended = JSON.stringify(sale.view())
          hold(/"status":"(sold|passed)"/.test(ended), 'a close ends it')
          sale.bid('zoe', 9_999)
          sale.buyNow('zoe')
          for (const act of ['close_auction', 'cancel_auction', 'pause_auction', 'resume_auction'] as const)
            sale.manage(act)
          sale.extend(1_000)
          sale.pass(1_000).conduct()
          sale.pass(60_000).conduct()
          hold(JSON.stringify(sale.view()) === ended, 'nothing changes after the end')
          const ends = sale.events.filter((event) => /sold|passed|cancelled/.test(event.type))
          hold(ends.length === 1, 'one end')
          sound(sale)
        }
      },
    },
    {
      title: 'CLOSE1: a pulse after the deadline ends it, and none before',
      run() {
        for (const sale of [fresh(rules), walked(rules)]) {
          if (sale.view().status !== 'open') continue
          const { closesAt } = sale.view()
          sale.runTo(closesAt - 1)
          hold(sale.view().status === 'open', 'open until its deadline')
          sale.pass(1).conduct()
          hold(sale.view().status !== 'open', 'ended at its deadline')
          sound(sale)
        }
      },
    },
    {
      title: 'CLOSE3: the winner gets won, every other bidder lost, and nobody else anything',
      run() {
        const sale = walked(rules)
        sale.manage('close_auction')
        const sent = sale.events.flatMap((event) =>
          event.type === 'won' || event.type === 'lost' ? [`${event.type} ${event.bidderId}`] : [],
        )
        const names = ['ann', 'bob', 'eve'].filter((name) => sale.standing(name).maxBid !== undefined)
        const expected = names.map((name) => `${sale.standing(name).status} ${name}`)
        hold(JSON.stringify(sent.sort()) === JSON.stringify(expected.sort()), `sent: ${sent.join(', ')}`)
        hold(sent.filter((one) => one.startsWith('won')).length === 1, 'one winner')
      },
    },
    {
      title: 'HASH1: restored at any point, it behaves the same',
      run() {
        const one = walked(rules, 700)
        const other = walked(rules, 700).restart()
        for (const sale of [one, other]) {
          sale.bid('zoe', 4_000)
          sale.bid('ann', 4_500, 'exact')
          sale.pass(20_000).manage('close_auction')
        }
        hold(JSON.stringify(one.view()) === JSON.stringify(other.view()), 'the same view')
        hold(one.state.changes.hash() === other.state.changes.hash(), 'the same hash')
      },
    },
  ]
}
