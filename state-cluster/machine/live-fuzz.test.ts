/** The desk's commands and online bids in one random stream. `MARTILLO_FUZZ_SEEDS=FIRST-LAST` runs other seeds. Seeds above 8 also make corrections. */
import { expect, it } from 'vitest'
import { decodeEntry, type EntryTuple } from './commands.ts'
import type { StreamEvent } from './core/domain.ts'
import { limits } from './core/limits.ts'
import { replayAuction } from './engine/ledger/replay.ts'
import { isLive } from './office/billing/book.ts'
import { stateHash } from './state.ts'
import { LiveStream } from './testing/live-stream.ts'
import { saleId } from './testing/room.ts'
import { Sale } from './testing/sale.ts'
import { TestGroup } from './testing/test-group.ts'
import { violationsOf } from './violations.ts'

const [first = 1, last = first] = (process.env['MARTILLO_FUZZ_SEEDS'] ?? '1-14').split('-').map(Number)

function play(seed: number, seen: Set<string>) {
  const bounds = seed % 2 === 0 ? { ...limits, endedAuctionsMax: 1 } : limits
  const scene = new Sale(bounds)
  const restarted = new TestGroup(bounds)
  const stream = new LiveStream(seed, scene, seed > 8)
  const events: StreamEvent[] = []
  for (let at = 0; at < 400; at++) {
    const applied = scene
      .pass(at % 50 === 49 ? 86_400_000 : 100)
      .apply(...(at === 0 ? stream.begin() : [stream.next()]))
    const entry = decodeEntry(scene.entries.at(-1) as EntryTuple)
    const again = restarted.apply(entry)
    expect(JSON.stringify([again.replies, again.events])).toBe(
      JSON.stringify([applied.replies, applied.events]),
    )
    expect(violationsOf(scene.state), `seed ${seed}, entry ${at}`).toEqual([])
    if ((at + seed) % 11 === 0) {
      expect(stateHash(restarted.state), `seed ${seed}, entry ${at}`).toBe(stateHash(scene.state))
      restarted.restart()
    }
    if (entry.commands[0]?.type === 'conduct')
      expect(applied.events.filter((one) => 'seq' in one)).toEqual([])
    events.push(...applied.events)
    for (const [index, reply] of applied.replies.entries())
      seen.add(reply.ok ? (entry.commands[index]?.type ?? '') : reply.code)
  }
  const purchases = scene.state.books.get(saleId)?.purchases.filter(isLive) ?? []
  for (const { bidderId, won } of scene.state.sales.get(saleId)?.paddles ?? [])
    expect(purchases.reduce((sum, one) => sum + (one.bidderId === bidderId ? one.price : 0), 0)).toBe(won)
  expect(purchases.filter(({ paddle }) => paddle === undefined)).toEqual([])
  for (const terms of events) {
    if (terms.type !== 'terms_recorded' || terms.version !== undefined) continue
    const { auctionId } = terms
    const { hammerPrice, status } = scene.state.auctions.get(auctionId) ?? {}
    const own = events.filter((event) => (Object(event).auctionId ?? Object(event).object) === auctionId)
    const replayed = replayAuction(terms, own)
    expect(replayed, `seed ${seed}, ${auctionId}: ${JSON.stringify(replayed)}`).toMatchObject({
      ok: true,
      status,
      ...(hammerPrice !== undefined && { hammerPrice }),
    })
    const bought = purchases.filter((one) => one.auctionId === auctionId).map(({ price }) => price)
    expect(bought).toEqual([scene.view(auctionId).hammerPrice].filter((price) => price !== undefined))
  }
  for (const { act, restored } of events.map(Object)) seen.add(restored ? 'restored' : act)
}

it("ENTRY3, HASH1, LEDGER10: no mix of the desk's commands and online bids breaks a rule", () => {
  const seen = new Set<string>()
  for (let seed = first; seed <= last; seed++) play(seed, seen)
  const wanted = [
    ...[
      'hammer_lot',
      'pass_lot',
      'enter_written_bid',
      'withdraw_written_bid',
      'enter_paper_result',
      'retract_bid',
      'remove_bids',
      'remove_sale_bids',
      'restart_lot',
      'execute_written_bid',
    ],
    ...['paddle_needed', 'reserve_not_met', 'would_lower', 'over_limit', 'sell_below_reserve', 'restored'],
  ]
  expect(wanted.filter((name) => !seen.has(name))).toEqual([])
}, 3_600_000)
