/** Drafts, edits, the schedule and bidding in one random stream. `MARTILLO_FUZZ_SEEDS=FIRST-LAST` runs other seeds. */

import { expect, it } from 'vitest'
import type { AuctionId, SubjectId } from '../../protocol/ids.ts'
import { decodeEntry, type EntryTuple } from './commands.ts'
import type { Command, StreamEvent } from './core/domain.ts'
import { limits } from './core/limits.ts'
import { followsSchedule } from './engine/auctions/sales/schedule.ts'
import { termsOfSection } from './engine/auctions/sales/sections/terms.ts'
import { findTurn } from './engine/auctions/sales/turns.ts'
import { termsFault } from './engine/auctions/terms.ts'
import { replayAuction } from './engine/ledger/replay.ts'
import { stateHash } from './state.ts'
import { CatalogueStream } from './testing/catalogue-stream.ts'
import { Sale } from './testing/sale.ts'
import { TestGroup } from './testing/test-group.ts'
import { violationsOf } from './violations.ts'

const [first = 1, last = first] = (process.env['MARTILLO_FUZZ_SEEDS'] ?? '1-9').split('-').map(Number)

/** Publishing and moving lots take several entries, and ended lots are archived early. */
const low = {
  ...limits,
  publishedLotsPerStep: 1,
  movedLotsMax: 4,
  endedAuctionsMax: 1,
  correctionsMax: 2,
  distinctTagsMax: 3,
  tagsReserved: 1,
  historyForMsMin: 1_000,
  historyStepMs: 500,
  historyHeldMsMax: 2_000,
}

/** The lots that would close before an earlier lot of their schedule, or too soon after it. */
function findMisplaced({ atMs, state }: Sale) {
  return state.sales.after(undefined, state.sales.size).flatMap((sale) => {
    if (sale.isBusy || sale.arrangement?.work !== undefined) return []
    const lots = sale
      .lotsAfter(undefined, sale.lots.size)
      .flatMap((id) => state.auctions.inMemory(id) ?? [])
      .filter((lot) => followsSchedule(lot) && !lot.hasEnded && lot.closesAtMs > atMs)
    return lots
      .filter((one, at) => {
        const { section } = one.terms
        const { closesEveryMs = -Infinity } = termsOfSection(sale.terms, section)
        const previous = lots.slice(0, at).findLast((lot) => lot.terms.section === section)
        return findTurn(one) < (previous ? findTurn(previous) : 0) + closesEveryMs
      })
      .map(({ id }) => id)
  })
}

/** The closing groups whose running lots have different closes. */
function findSplitGroups({ atMs, state }: Sale) {
  return state.sales
    .after(undefined, state.sales.size)
    .filter((sale) => !sale.isBusy && sale.stage === undefined && sale.arrangement?.work === undefined)
    .flatMap(({ id }) => state.auctions.byClosingGroup.listGroups(id))
    .map((lots) => lots.filter((lot) => lot.status === 'open' && !lot.terms.isLive && lot.closesAtMs > atMs))
    .filter((lots) => new Set(lots.map((lot) => lot.closesAtMs)).size > 1)
    .map((lots) => lots.map(({ id }) => id))
}

function findInvalidTerms({ state }: Sale) {
  return [...state.auctions.all()].flatMap((lot) => termsFault(lot.terms.asRequested()) ?? [])
}

function expectReplaysAgree({ state }: Sale, events: readonly StreamEvent[]) {
  for (const terms of events) {
    if (terms.type !== 'terms_recorded' || terms.version !== undefined) continue
    const { auctionId } = terms
    const { hammerPrice, status } = state.auctions.get(auctionId) ?? {}
    const own = events.filter((event) => (Object(event).auctionId ?? Object(event).object) === auctionId)
    const replayed = replayAuction(terms, own)
    expect(replayed, `${auctionId}: ${JSON.stringify(replayed)}`).toMatchObject({
      ok: true,
      ...(status && { status }),
      ...(hammerPrice !== undefined && { hammerPrice }),
    })
  }
}

function play(seed: number, seen: Set<string>) {
  const bounds = seed % 2 === 0 ? low : limits
  const scene = new Sale(bounds)
  const restarted = new TestGroup(bounds)
  const retention = seed % 4 === 0 && { archiveAfterMs: 2_000, historyForMs: 15_000 }
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000, ...retention }
  scene.apply(
    { type: 'configure_house', settings, features: [] },
    { type: 'open_ledger', seed: 'seed' },
    ...['s1', 's2'].map((serverId) => ({ type: 'enlist_server', serverId }) as Command),
  )
  restarted.apply(decodeEntry(scene.entries[0] as EntryTuple))
  const asSeller = (auctionId: AuctionId) => ({
    subject: 'sam' as SubjectId,
    requestId: scene.nextRequest(),
    operator: false,
    auctionId,
  })
  const stream = new CatalogueStream(seed, scene)
  stream.hasSections = seed % 3 === 0
  stream.movesDates = seed > 4
  stream.hasGroups = seed > 6
  const events: StreamEvent[] = []
  for (let at = 0; at < 400; at++) {
    const applied = stream.step()
    const entry = decodeEntry(scene.entries.at(-1) as EntryTuple)
    const again = restarted.apply(entry)
    expect(JSON.stringify([again.replies, again.events])).toBe(
      JSON.stringify([applied.replies, applied.events]),
    )
    if (at % 5 === 0)
      expect([...violationsOf(scene.state), ...findInvalidTerms(scene)], `entry ${at}`).toEqual([])
    expect(findMisplaced(scene), `misplaced, entry ${at}`).toEqual([])
    expect(findSplitGroups(scene), `split groups, entry ${at}`).toEqual([])
    if ((at + seed) % 23 === 0) {
      expect(stateHash(restarted.state), `hash, entry ${at}`).toBe(stateHash(scene.state))
      restarted.restart()
    }
    events.push(...applied.events)
    for (const [index, { type }] of entry.commands.entries()) if (applied.replies[index]?.ok) seen.add(type)
  }
  // Only an auction that is over can be replayed, because its withdrawn maxima are secret until then.
  for (const { id } of [...scene.state.auctions.all()])
    events.push(
      ...scene.apply({ type: 'close_auction', ...asSeller(id) }, { type: 'cancel_auction', ...asSeller(id) })
        .events,
    )
  expectReplaysAgree(scene, events)
  for (const { auction, correction, reason, type } of events.map(Object)) {
    seen.add(type === 'auction_extended' ? reason : type)
    if (correction?.voidsBids) seen.add('void bids')
    if (auction?.relistedSeq) seen.add('reused number')
  }
}

it('ENTRY3, HASH1, SCHEDULE5, TURN3, PROOF1: no mix of catalogue commands and bids breaks a rule', () => {
  const seen = new Set<string>()
  const failures = []
  for (let seed = first; seed <= last; seed++)
    try {
      play(seed, seen)
    } catch (error) {
      failures.push(`seed ${seed}: ${(error as Error).stack}`)
    }
  expect(failures.slice(0, 30).join('\n')).toBe('')
  const wanted = [
    ...[
      'publish_sale',
      'control_sale',
      'delete_lot',
      'edit_sale',
      'edit_auction',
      'remove_sale',
      'place_floor_bid',
    ],
    ...['bid_retracted', 'lot_reopened', 'auction_resumed', 'bid_unsealed', 'maximum_withdrawn'],
    ...['soft_close', 'outage', 'void bids', 'reused number', 'auction_archived'],
  ]
  expect(wanted.filter((name) => !seen.has(name))).toEqual([])
}, 3_600_000)
