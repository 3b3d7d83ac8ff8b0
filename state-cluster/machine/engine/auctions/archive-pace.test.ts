import { describe, expect, it, vi } from 'vitest'
import type { AuctionId } from '../../../../protocol/ids.ts'
import { featureNumbers } from '../../core/feature-numbers.ts'
import { limits } from '../../core/limits.ts'
import { stateHash } from '../../state.ts'
import { Sale } from '../../testing/sale.ts'
import { auctionPage } from './page.ts'

const closed = 'auction_closed'
const busy = 'busy'

/** `a1` to `a3` are archived, with ten rows each, which cost 10 ms. `open` is in memory. */
function archived(archiveBidBurstMs = 25): Sale {
  const ofArchive = { archiveRowsPerMs: 1, archiveBurstMs: 25, archiveBidBurstMs, archivedRowsPerPage: 11 }
  const sale = new Sale({ ...limits, ...ofArchive, endedAuctionsMax: 0 })
  sale.enlist()
  for (const id of ['a1', 'a2', 'a3']) {
    sale.auction(id)
    for (let at = 1; at <= 8; at++) sale.accept(`bidder-${at}`, 1_000 * at, 'max', id)
    sale.manage('close_auction', 'sam', id)
  }
  sale.auction('open')
  return sale
}

function late(sale: Sale, count: number, auctionId = 'a1'): readonly string[] {
  return Array.from({ length: count }, () => {
    const { code, isBusy } = sale.refuse('eve', 99_000, 'max', auctionId)
    return isBusy === true ? busy : code
  })
}

describe('ARCHIVE9 commands on archived auctions', () => {
  it('get a burst, then their share of the time, and save up no more than the burst', () => {
    const sale = archived()
    expect(late(sale, 4)).toEqual([closed, closed, closed, busy])
    expect(late(sale.pass(4), 1)).toEqual([busy])
    expect(late(sale.pass(1), 2)).toEqual([closed, busy])
    expect(late(sale.pass(10_000), 4)).toEqual([closed, closed, closed, busy])
  })

  it('give bids a smaller burst, which leaves the rest to staff', () => {
    const sale = archived(5)
    expect(late(sale, 2)).toEqual([closed, busy])
    expect(sale.manage('close_auction', 'sam', 'a2')).toMatchObject({ code: closed })
  })

  it('give bids the whole burst without the feature `indexed_past`', () => {
    const sale = archived(5)
    const { group } = sale.state
    group.features = group.features.filter((one) => one !== featureNumbers.indexed_past)
    expect(late(sale, 4)).toEqual([closed, closed, closed, busy])
  })

  it('leave alone auctions in memory, new ones, and requests that are remembered', () => {
    const sale = archived()
    sale.auction('a4')
    const first = sale.bid('ann', 500, 'max', 'a4', 'again')
    sale.manage('close_auction', 'sam', 'a4')
    expect(late(sale, 4).at(-1)).toBe(busy)
    expect(sale.bid('ann', 500, 'max', 'a4', 'again')).toEqual(first)
    expect([sale.bid('ann', 500, 'max', 'open').ok, sale.auction('new').ok]).toEqual([true, true])
  })

  it('an unknown auction costs nothing, but waits like an archived one while there is no time', () => {
    const sale = archived()
    expect(new Set(late(sale, 100, 'nothing'))).toEqual(new Set(['auction_not_found']))
    expect([...late(sale, 3), ...late(sale, 1, 'nothing')]).toEqual([closed, closed, closed, busy])
  })

  it('one that found no time is decided when it is sent again', () => {
    const sale = archived()
    late(sale, 3)
    const send = () => sale.bid('ann', 500, 'max', 'a2', 'again')
    expect(send()).toEqual({ ok: false, code: 'outcome_unknown', isBusy: true })
    sale.pass(10)
    expect(send()).toMatchObject({ code: closed })
  })

  it('a restart changes nothing of it, and a shift of the clock ends the wait', () => {
    const sale = archived()
    late(sale, 3)
    const hash = stateHash(sale.state)
    expect(stateHash(sale.restart().state)).toBe(hash)
    expect(late(sale, 1)).toEqual([busy])
    sale.atMs -= 3_600_000
    const commands = [{ type: 'shift_clock', toMs: sale.atMs }] as const
    sale.group.apply({ version: 1, atMs: sale.state.group.lastAtMs, commands })
    expect(late(sale, 1)).toEqual([closed])
  })

  it('without the feature all are decided, and the state has no trace of them', () => {
    const sale = archived()
    const { group } = sale.state
    group.features = group.features.filter((number) => number !== featureNumbers.paced_archive)
    expect(new Set(late(sale, 100))).toEqual(new Set([closed]))
    expect(group.archiveBusyUntilMs).toBe(0)
  })
})

it('ARCHIVE4 a page ends when its archived auctions have many rows, and the next one goes on there', () => {
  const { state } = archived()
  const pageAfter = (after: string) => {
    const { auctions, next } = auctionPage(state, { after, limit: 10 })
    return [auctions.map(({ id }) => id), next]
  }
  expect(pageAfter('0')).toEqual([['a1', 'a2'], '2'])
  expect(pageAfter('2')).toEqual([['a3', 'open'], undefined])
})

it('ARCHIVE3 a bid on a large archived auction decodes few bidders, and a retry gets its first reply', () => {
  const sale = new Sale({ ...limits, endedAuctionsMax: 0 })
  sale.enlist()
  sale.auction('a1')
  const first = sale.bid('ann', 500, 'max', 'a1', 'again')
  for (let at = 1; at <= 300; at++) sale.accept(`bidder-${at}`, 10_000 * at, 'max', 'a1')
  sale.manage('close_auction', 'sam', 'a1')
  // Each entry forgets some of the expired requests.
  for (let day = 0; day < 10; day++) sale.pass(86_400_000).auction(`later-${day}`)

  const { auctions, interned } = sale.restart().state
  const decodedTexts = vi.spyOn(interned, 'text')
  expect(late(sale, 1)).toEqual([closed])
  expect(sale.bid('ann', 500, 'max', 'a1', 'again')).toEqual(first)
  expect(decodedTexts.mock.calls.length).toBeLessThan(20)

  const auction = auctions.get('a1' as AuctionId)
  expect(auction?.bidders).toHaveLength(301)
  expect(auction?.winner).toBe(auction?.bidders.at(-1))
})
