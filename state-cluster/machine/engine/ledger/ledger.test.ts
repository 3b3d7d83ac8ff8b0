import { describe, expect, it } from 'vitest'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import type { StreamEvent } from '../../core/domain.ts'
import { limits } from '../../core/limits.ts'
import { reads } from '../../reads.ts'
import { Sale } from '../../testing/sale.ts'
import { Stream } from '../../testing/streams.ts'
import { TestGroup } from '../../testing/test-group.ts'
import type { AuctionTerms } from '../auctions/commands.ts'
import type { TermsRecorded } from './events.ts'
import { replayAuction } from './replay.ts'

function opened(terms: Partial<AuctionTerms> = {}): Sale {
  const sale = new Sale()
  sale.ask({ type: 'open_ledger', seed: 'first' })
  sale.auction('a1', terms)
  return sale
}

const dossierOf = ({ state }: Sale) => state.past.eventsOf('dossier', 'a1')

it('LEDGER1: a ledger begins with the entry that opens it, once; before it nothing is recorded', () => {
  const sale = new Sale()
  sale.auction()
  sale.ask({ type: 'open_ledger', seed: 'first' })
  sale.accept('ann', 200)
  sale.ask({ type: 'open_ledger', seed: 'second' })
  sale.group.restart()
  expect(sale.state.ledger).toMatchObject({ isOpen: true, seed: 'first', base: 1 })
  expect(dossierOf(sale)).toEqual([])
})

it('LEDGER4: an auction that is archived by the entry that closes it has its bids and that act recorded', () => {
  const sale = new Sale({ ...limits, endedAuctionsMax: 0 })
  sale.ask({ type: 'open_ledger', seed: 'first' })
  sale.auction('a1', { format: 'sealed' })
  sale.accept('ann', 300)
  sale.manage('close_auction')
  expect(sale.state.auctions.inMemory('a1' as AuctionId)).toBeUndefined()
  expect(dossierOf(sale).slice(2)).toMatchObject([
    { type: 'bid_unsealed', amount: 300 },
    { type: 'act_filed' },
  ])
})

it('LEDGER4: terms and creator are recorded at once, sealed bids only at the close', () => {
  const sale = opened({ format: 'vickrey', reserve: 150 })
  expect(sale.events[0]).toMatchObject({
    act: 'create_auction',
    actor: 'sam',
    role: 'seller',
    request: 'request-1',
  })
  const { eventsMade } = sale.state.group
  sale.accept('ann', 300)
  sale.accept('bob', 200)
  sale.withdraw('bob')
  expect(sale.state.group.eventsMade).toBe(eventsMade)
  sale.manage('close_auction')
  expect(dossierOf(sale).filter(({ type }) => type !== 'act_filed')).toMatchObject([
    { type: 'terms_recorded', reserve: 150 },
    { type: 'bid_unsealed', bidderId: 'ann', amount: 300 },
  ])
})

it('LEDGER8: each loser gets the rule, and the very bid that beat it', () => {
  const lost = (sale: Sale, bidder: string) => {
    const found = reads.outcome.run([sale.group.source], {
      auctionId: 'a1' as AuctionId,
      bidderId: bidder as SubjectId,
    })
    return found && `${found.rule} ${Object(found.decidedBy?.event).seq}`
  }
  const sale = opened({ reserve: 9_000 })
  const bids = [
    ['ann', 200],
    ['bob', 900],
    ['cy', 400],
    ['di', 900],
    ['bob', 2_000],
  ] as const
  for (const [bidder, amount] of bids) sale.accept(bidder, amount)
  sale.manage('close_auction')
  expect(['ann', 'cy', 'di', 'bob', 'ed'].map((bidder) => lost(sale, bidder))).toEqual([
    'BID5 3',
    'BID6 3',
    'BID7 3',
    'RESERVE2 7',
    undefined,
  ])
  const sealed = opened({ format: 'sealed' })
  for (const [bidder, amount] of bids) sealed.accept(bidder, amount)
  expect(lost(sealed, 'ann')).toBeUndefined()
  sealed.manage('close_auction')
  expect(lost(sealed, 'ann')).toBe('SEALED1 3')
})

describe('a replay', () => {
  it('LEDGER10: gives the result of the machine for random auctions of every format', () => {
    const soldFormats = new Set<string>()
    for (let seed = 1; seed <= 120; seed++) {
      const stream = new Stream(seed)
      const group = new TestGroup()
      group.apply({ version: 1, atMs: 1, commands: [{ type: 'open_ledger', seed: 's' }] })
      const all = Array.from({ length: 300 }, () => group.apply(stream.next()).events).flat()
      for (const terms of all
        .filter((event) => event.type === 'terms_recorded')
        .filter(({ version }) => !version)) {
        const auction = group.state.auctions.get(terms.auctionId)
        const own = all.filter(
          (event) => (Object(event).auctionId ?? Object(event).object) === terms.auctionId,
        )
        const { hammerPrice, status } = auction ?? {}
        expect(replayAuction(terms, own), `seed ${seed}, ${terms.auctionId}`).toMatchObject({
          ok: true,
          ...(status && { status }),
          ...(hammerPrice !== undefined && { hammerPrice }),
        })
        if (status === 'sold') soldFormats.add(terms.format)
      }
    }
    expect(soldFormats.size).toBe(6)
  })

  const changed = (type: string, change: object | undefined) => (event: StreamEvent) =>
    event.type !== type ? [event] : change === undefined ? [] : [{ ...event, ...change }]
  const softClose = { windowMs: 60_000, extensionMs: 90_000 }
  it.each([
    ['a price that was run up', {}, changed('bid_placed', { price: 300 }), 'by the rules bidder-1 at 100'],
    ['another winner', {}, changed('auction_sold', { winner: 'bidder-2' }), 'by the rules sold to bidder-1'],
    ['a late bid', {}, changed('auction_opened', { closesAt: 1 }), 'BID13'],
    ['bids left out', {}, changed('bid_placed', undefined), 'missing'],
    ['an early hammer by nobody', {}, changed('act_done', undefined), 'without an act'],
    ['a seller who bids', {}, changed('terms_recorded', { sellerId: 'bob' }), 'BID12'],
    ['no soft close', {}, changed('terms_recorded', { softClose }), 'SOFT1'],
    ['a sale below the reserve', {}, changed('terms_recorded', { reserve: 5_000 }), 'by the rules passed'],
    [
      'a second price that nobody bid',
      { format: 'vickrey' },
      changed('auction_sold', { hammerPrice: 299 }),
      'at 200',
    ],
    ['sealed bids left out', { format: 'sealed' }, changed('bid_unsealed', undefined), 'SEALED4'],
  ])('LEDGER10: finds %s', (_, terms, tamper, fault) => {
    const sale = opened(terms)
    sale.accept('ann', 300)
    sale.accept('bob', 200)
    sale.manage('close_auction')
    const events = [...dossierOf(sale), ...sale.events].flatMap(tamper)
    expect(replayAuction(events[0] as TermsRecorded, events)).toMatchObject({
      ok: false,
      fault: expect.stringContaining(fault),
    })
  })
})
