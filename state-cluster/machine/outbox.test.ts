import { describe, expect, it } from 'vitest'
import type { ServerId } from '../../protocol/ids.ts'
import { limits } from './core/limits.ts'
import { stateHash } from './state.ts'
import { stats } from './stats.ts'
import { Sale, startMs } from './testing/sale.ts'

function sale(few = limits): Sale {
  const one = new Sale(few)
  one.enlist()
  return one
}

/** The positions that wait for the server, up to one of them. */
function acknowledge(one: Sale, upTo: number, server = 's1') {
  const waiting = one.outbox(server, 0, 100_000).map(({ position }) => position)
  const positions = waiting.filter((position) => position <= upTo)
  return one.ask({ type: 'acknowledge_positions', serverId: server as ServerId, epoch: 1, positions })
}

describe('outbox', () => {
  it('OUTBOX1: each kind of happening makes its entry, in order of position', () => {
    const one = sale()
    one.buyer('ann', ['clock'])
    one.buyer('mute')
    one.auction('a1', { tags: ['clock'] })
    one.auction('a2', { opensAtMs: startMs + 90_000 })
    one.accept('ann', 500)
    one.accept('bob', 700)
    one.accept('ann', 600)
    one.manage('close_auction')
    one.manage('cancel_auction', 'sam', 'a2')
    one.auction('a3')
    one.manage('close_auction', 'sam', 'a3')
    expect(one.outbox()).toEqual([
      { position: 1, kind: 'MATCHING_AUCTIONS', atMs: startMs, recipient: 'ann' },
      { position: 2, kind: 'NEW_AUCTION', atMs: startMs, auctionId: 'a1', seq: 1 },
      { position: 3, kind: 'NEW_AUCTION', atMs: startMs, auctionId: 'a2', seq: 0 },
      { position: 5, kind: 'NEW_BID', atMs: startMs, auctionId: 'a1', seq: 3, recipient: 'bob', price: 550 },
      { position: 7, kind: 'NEW_BID', atMs: startMs, auctionId: 'a1', seq: 4, recipient: 'ann', price: 650 },
      { position: 8, kind: 'OUTBID', atMs: startMs, auctionId: 'a1', seq: 4, recipient: 'ann', price: 650 },
      {
        position: 9,
        kind: 'WON_AUCTION',
        atMs: startMs,
        auctionId: 'a1',
        seq: 5,
        recipient: 'bob',
        price: 650,
      },
      { position: 10, kind: 'END_OF_AUCTION', atMs: startMs, auctionId: 'a1', seq: 5, price: 650 },
      { position: 11, kind: 'CANCELED_AUCTION', atMs: startMs, auctionId: 'a2', seq: 1 },
      { position: 12, kind: 'NEW_AUCTION', atMs: startMs, auctionId: 'a3', seq: 1 },
      { position: 13, kind: 'END_OF_AUCTION', atMs: startMs, auctionId: 'a3', seq: 2 },
    ])
  })

  it('OUTBOX1: the result of an entry has the number of its outbox entries', () => {
    const one = sale()
    one.auction()
    one.accept('ann', 500)
    const { outboxCount } = one.apply({
      type: 'place_bid',
      subject: 'bob' as never,
      requestId: 'r' as never,
      auctionId: 'a1' as never,
      amount: 900,
      kind: 'max',
    })
    expect(outboxCount).toBe(2)
    expect(one.conduct().outboxCount).toBe(0)
  })

  it('OUTBOX2: each server reads its own, in pages', () => {
    const one = sale()
    one.enlist('s2')
    for (let i = 1; i <= 6; i++) one.auction(`a${i}`, {}, i % 2 === 0 ? 's2' : 's1')
    const positions = (server: string, after: number, limit: number) =>
      one.outbox(server, after, limit).map((outboxEntry) => outboxEntry.position)
    expect(positions('s1', 0, 10)).toEqual([1, 3, 5])
    expect(positions('s2', 0, 10)).toEqual([2, 4, 6])
    expect(positions('s1', 1, 1)).toEqual([3])
    expect(positions('s1', 2, 10)).toEqual([3, 5])
    expect(positions('s1', 5, 10)).toEqual([])
    expect(positions('s3', 0, 10)).toEqual([])
    one.restart()
    expect(positions('s2', 2, 10)).toEqual([4, 6])
  })

  it('OUTBOX3: an outbox entry stays until its owner acknowledges its position', () => {
    const one = sale()
    one.enlist('s2')
    for (let i = 1; i <= 6; i++) one.auction(`a${i}`, {}, i % 2 === 0 ? 's2' : 's1')
    const left = () => [...one.outbox('s1'), ...one.outbox('s2')].map((outboxEntry) => outboxEntry.position)
    expect(acknowledge(one, 3)).toEqual({ ok: true, type: 'done' })
    expect(left()).toEqual([5, 2, 4, 6])
    expect(acknowledge(one, 3)).toEqual({ ok: true, type: 'done' })
    acknowledge(one, 99, 's2')
    expect(left()).toEqual([5])
    one.restart()
    expect(left()).toEqual([5])
    acknowledge(one, 5)
    expect(left()).toEqual([])
    one.auction('a7')
    expect(left()).toEqual([7])
    expect(stateHash(one.state)).toBe(stateHash(one.restart().state))
  })

  it('OUTBOX3: thousands are acknowledged in parts', () => {
    const one = sale()
    one.auction()
    for (let i = 0; i < 3_000; i++) one.accept(`bidder-${i}`, 1_000 + i * 10_000)
    const count = one.outbox('s1', 0, 100_000).length
    expect(count).toBe(1 + 3_000 + 2_999)
    for (let upTo = 500; upTo < count + 500; upTo += 500) {
      acknowledge(one, upTo)
      expect(stats(one.state).outboxLength).toBe(Math.max(0, count - upTo))
      expect(one.outbox('s1', 0, 1)[0]?.position).toBe(upTo < count ? upTo + 1 : undefined)
    }
  })

  it('OUTBOX7: of what repeats for a recipient and auction the latest alone waits, under a position of its own', () => {
    const one = sale()
    one.enlist('s2')
    one.auction('a1')
    one.auction('a2', {}, 's2')
    for (let round = 0; round < 2_000; round++) {
      one.buyer('ann', [`tag-${round % 3}`])
      one.accept(round % 2 === 0 ? 'ann' : 'bob', 10_000 * (round + 1))
    }
    one.accept('ann', 500, 'max', 'a2')
    const waiting = () =>
      one.outbox().map(({ kind, recipient, price, position }) => `${kind} ${recipient} ${price} ${position}`)
    const made = one.state.group.outboxEntriesMade
    expect(made).toBe(2 + 2_000 + 2_000 + 1_999 + 1)
    expect(waiting().map((line) => line.replace(/ \d+ \d+$| undefined \d+$/, ''))).toEqual([
      'NEW_AUCTION undefined',
      'NEW_BID ann',
      'OUTBID bob',
      'MATCHING_AUCTIONS ann',
      'NEW_BID bob',
      'OUTBID ann',
    ])
    expect(one.outbox().map(({ position }) => made - position)).toEqual([made - 1, 5, 4, 3, 2, 1])
    expect(waiting()).toHaveLength(6)
    expect(one.outbox('s2').map(({ kind }) => kind)).toEqual(['NEW_AUCTION', 'NEW_BID'])
    expect(stateHash(one.state)).toBe(stateHash(one.restart().state))
    // What was replaced is acknowledged without effect; what moved is replaced where it is now.
    acknowledge(one, made - 3)
    one.ask({ type: 'release_server', serverId: 's1' as ServerId, epoch: 1 })
    one.accept('bob', 30_000_000)
    expect(one.outbox('s1')).toEqual([])
    expect(stats(one.state).outboxLength).toBe(one.outbox('s2').length)
    expect(stateHash(one.state)).toBe(stateHash(one.restart().state))
  })

  it('OUTBOX7: so many wait for a recipient; one more displaces the oldest, and that is counted', () => {
    const one = sale({ ...limits, outboxPerSubjectMax: 3 })
    for (let i = 1; i <= 5; i++) {
      one.auction(`a${i}`)
      one.accept('ann', 500, 'max', `a${i}`)
    }
    one.buyer('ann', ['clock'])
    const own = () => one.outbox().filter(({ recipient }) => recipient === 'ann')
    expect(own().map(({ kind, auctionId }) => `${kind} ${auctionId}`)).toEqual([
      'NEW_BID a4',
      'NEW_BID a5',
      'MATCHING_AUCTIONS undefined',
    ])
    expect(stats(one.state)).toMatchObject({ outboxLength: 5 + 3, outboxEntriesDropped: 3 })
    one.manage('close_auction', 'sam', 'a1')
    expect(own().map(({ kind }) => kind)).toContain('WON_AUCTION')
    expect(own()).toHaveLength(4)
    expect(stateHash(one.state)).toBe(stateHash(one.restart().state))
  })

  it('OUTBOX8: without a queue, who has no webhook gets no entry that repeats', () => {
    const one = new Sale()
    one.enlist('s1', { webhooksOnly: true })
    one.enlist('s2')
    one.buyer('ann', ['clock'])
    one.buyer('eve', ['clock'], 'https://eve.example/hook')
    one.auction('a1')
    one.auction('a2', {}, 's2')
    const bids = (auctionId: string) => {
      for (const [at, bidder] of ['ann', 'eve', 'bob', 'ann', 'eve'].entries())
        one.accept(bidder, 1_000 * (at + 1), 'max', auctionId)
    }
    bids('a1')
    bids('a2')
    const kinds = (server: string) =>
      one.outbox(server).map(({ kind, recipient = '' }) => `${kind} ${recipient}`)
    const made = () => one.state.group.outboxEntriesMade
    expect(kinds('s1')).toEqual(['MATCHING_AUCTIONS eve', 'NEW_AUCTION ', 'OUTBID eve', 'NEW_BID eve'])
    expect(kinds('s2').sort()).toEqual([
      'NEW_AUCTION ',
      ...['ann', 'bob', 'eve'].map((bidder) => `NEW_BID ${bidder}`),
      ...['ann', 'bob', 'eve'].map((bidder) => `OUTBID ${bidder}`),
    ])
    expect(made()).toBe(2 + 1 + 3 + 5 + 4)
    one.restart()
    one.accept('ann', 10_000)
    expect(kinds('s1').at(-1)).toBe('OUTBID eve')
    one.manage('close_auction')
    expect(kinds('s1').slice(-2)).toEqual(['WON_AUCTION ann', 'END_OF_AUCTION '])
    // The webhook was given up, and later the server got a queue.
    one.buyer('eve')
    const before = made()
    one.auction('a3')
    one.accept('eve', 500, 'max', 'a3')
    expect(made()).toBe(before + 1)
    one.enlist('s1')
    one.accept('ann', 5_000, 'max', 'a3')
    expect(kinds('s1').slice(-2)).toEqual(['NEW_BID ann', 'OUTBID eve'])
    expect(stateHash(one.state)).toBe(stateHash(one.restart().state))
  })

  it('OUTBOX4: when the outbox is full, bids are counted and the rest is queued', () => {
    const one = sale({ ...limits, outboxMax: 3 })
    one.auction('a1')
    one.accept('ann', 500)
    one.accept('bob', 400)
    expect(stats(one.state)).toMatchObject({ outboxLength: 3, outboxEntriesDropped: 1 })
    one.accept('eve', 900)
    expect(stats(one.state)).toMatchObject({ outboxLength: 3, outboxEntriesDropped: 3 })
    one.auction('a2')
    one.manage('close_auction')
    const kinds = ['NEW_AUCTION', 'NEW_BID', 'NEW_BID', 'NEW_AUCTION', 'WON_AUCTION', 'END_OF_AUCTION']
    expect(one.outbox().map((outboxEntry) => outboxEntry.kind)).toEqual(kinds)
    acknowledge(one, 99)
    one.auction('a3')
    one.accept('ann', 500, 'max', 'a3')
    expect(one.outbox().map((outboxEntry) => outboxEntry.position)).toEqual([7, 8])
    expect(stateHash(one.state)).toBe(stateHash(one.restart().state))
  })
})
