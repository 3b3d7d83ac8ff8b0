/**
 * Replays logs of released versions: the same entries must give the same replies, events and state for ever (ENTRY4).
 * A line is an entry of the log; the last line has the hashes. To record
 * the history of a new version, add its name to `recorded` and run once with `MARTILLO_REWRITE=1`: files that
 * exist are never written again.
 */

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { Random } from '../../lib/runtime/random.ts'
import type { Plain } from '../../lib/wire/codec.ts'
import type { ServerId, SubjectId } from '../../protocol/ids.ts'
import { noCharges } from '../../protocol/sales/charges.ts'
import { decodeEntry, type EntryTuple, encodeEntry, type MachineEntry } from './commands.ts'
import type { Command } from './core/domain.ts'
import { decodeEvent, encodeEvent } from './core/events.ts'
import { featureNumbers } from './core/feature-numbers.ts'
import { hashPlain, hexOf } from './core/plain.ts'
import { bySchedule } from './engine/auctions/commands.ts'
import { refusalOf, refusalOfNewer } from './proposal-rules.ts'
import { domains } from './registry.ts'
import { buildStandIn } from './stand-in.ts'
import { stateHash } from './state.ts'
import { commandCodes, replyCodec } from './tables.ts'
import { playStaffJobs } from './testing/access.ts'
import {
  playCards,
  playHandovers,
  playHolds,
  playLastingHolds,
  playSimulationUndo,
  playTracedMoney,
} from './testing/cards.ts'
import { CatalogueStream } from './testing/catalogue-stream.ts'
import { recordChargeClasses } from './testing/charge-classes.ts'
import { playClosingNight } from './testing/closing-night.ts'
import { consignor, consignorCommands } from './testing/consignors.ts'
import { playCopies } from './testing/copies.ts'
import { playTransfers } from './testing/customers.ts'
import { playErasedRecipients } from './testing/erased-recipients.ts'
import { playGala } from './testing/gala.ts'
import { playGiving } from './testing/giving.ts'
import { playHeldLimits } from './testing/held-limits.ts'
import { recordHeldWins } from './testing/held-wins.ts'
import { playDeliveredNotices, playInterests, playRecordedMessages } from './testing/interests.ts'
import { playDepositRefunds, playInvoices, playMoneyCorrections } from './testing/invoices.ts'
import { playConsignorTexts, playKeptResults } from './testing/kept-results.ts'
import { recordLinks } from './testing/links.ts'
import { recordLiveSale } from './testing/live-stream.ts'
import { playLotTotals } from './testing/lot-totals.ts'
import { recordMultipliers } from './testing/multipliers.ts'
import { recordOwnRecords } from './testing/own-records.ts'
import { recordPaddleSwap } from './testing/paddle-swap.ts'
import { PeopleStream } from './testing/people.ts'
import { recordResale } from './testing/resale.ts'
import { Room, saleId as roomSaleId, saleId, standard } from './testing/room.ts'
import { Sale } from './testing/sale.ts'
import { recordSiteBackends, recordSiteUsers } from './testing/site-users.ts'
import { Stream } from './testing/streams.ts'
import { TestGroup } from './testing/test-group.ts'
import {
  playFairSamples,
  playReturningBidders,
  playUnreachable,
  playUnseenCloses,
} from './testing/unreachable-room.ts'
import { playMovedDate, playWholeSale } from './testing/whole-sale.ts'
import { playWrittenInFull } from './testing/written-in-full.ts'

interface Outcome {
  readonly state: string
  /** A hash of all replies and events in order. */
  readonly outputs: string
  readonly events: number
}

const folder = new URL('testdata/histories/', import.meta.url)
const pathOf = (name: string): string => fileURLToPath(new URL(`${name}.jsonl`, folder))

function replay(entries: readonly EntryTuple[], restartEvery = Number.POSITIVE_INFINITY): Outcome {
  const group = new TestGroup(undefined, [])
  let outputs = ''
  let count = 0
  for (const [index, tuple] of entries.entries()) {
    const { replies, events } = group.apply(decodeEntry(tuple))
    count += events.length
    const tuples: Plain[] = [
      outputs,
      replies.map((reply) => replyCodec.encode(reply)),
      events.map(encodeEvent),
    ]
    outputs = hexOf(hashPlain(0, tuples))
    if (index % restartEvery === restartEvery - 1) group.restart()
  }
  return { state: stateHash(group.state), outputs, events: count }
}

function written(entries: readonly EntryTuple[]): string {
  return [...entries, replay(entries)].map((line) => `${JSON.stringify(line)}\n`).join('')
}

/** JSON has no NaN and no infinity, so entries with such amounts are left out. */
function isJson(entry: MachineEntry): boolean {
  const tuple = encodeEntry(entry)
  return hexOf(hashPlain(0, JSON.parse(JSON.stringify(tuple)))) === hexOf(hashPlain(0, tuple))
}

function randomEntries(seed: number, count: number): EntryTuple[] {
  const stream = new Stream(seed)
  return Array.from({ length: count }, () => stream.next())
    .filter(isJson)
    .map(encodeEntry)
}

/** A sale from its opening to its close, with a pause, a soft close, an outage and a buy-now. */
function sale(): EntryTuple[] {
  const one = new Sale()
  one.enlist()
  one.buyer('ann', ['clock'], 'https://ann.example/hook')
  one.auction('a1', {
    tags: ['clock'],
    reserve: 2_000,
    softClose: { windowMs: 5_000, extensionMs: 9_000, limit: 3 },
  })
  one.auction('a2', { buyNow: 9_000, item: '{"year":1890}' })
  one.auction('a3', { opensAtMs: one.atMs + 30_000 })
  one.accept('ann', 1_500)
  one.accept('bob', 1_500)
  one.accept('ann', 2_500)
  one.manage('pause_auction')
  one.pass(10_000).manage('resume_auction', 'root', 'a1', true)
  one.buyNow('bob', 'a2')
  one.runTo(one.atMs + 58_000)
  one.accept('bob', 3_000)
  one.extend(1_000)
  one.pass(20_000).conduct()
  one.accept('eve', 5_000, 'exact', 'a3')
  one.runTo(one.atMs + 40_000)
  one.manage('cancel_auction', 'sam', 'a3')
  const settings = { outageExtensionMinMs: 4_000, outageThresholdMs: 1_500 }
  one.ask({ type: 'configure_house', settings, features: [], by: { subject: 'root' as never } })
  one.buyer('zoe', ['clock'])
  one.ask({ type: 'note_bidder', buyerId: 'zoe' as never })
  for (const buyerId of ['zoe', 'ann']) one.ask({ type: 'remove_buyer', buyerId: buyerId as never })
  one.ask({ type: 'acknowledge_positions', serverId: 's1' as never, epoch: 1, positions: [1, 2, 4, 5] })
  return one.entries
}

/** Servers that enlist, die, enlist again and are released, under two monitors. */
function owners(): EntryTuple[] {
  const one = new Sale()
  const serverId = (name: string) => name as never
  for (const name of ['s1', 's2', 's3']) one.ask({ type: 'enlist_server', serverId: serverId(name) })
  one.ask({ type: 'acquire_monitor_lease', monitorId: 'm1', ttlMs: 30_000 })
  for (let at = 0; at < 12; at++) one.auction(`a${at}`, { durationMs: 4_000 + at * 900 }, `s${(at % 2) + 1}`)
  one.accept('bob', 700, 'max', 'a0')
  one.accept('ann', 900, 'max', 'a1')
  one.manage('pause_auction', 'sam', 'a2')
  one.pass(3_000).conduct('s1')
  one.conduct('s2')
  one.ask({ type: 'acknowledge_positions', serverId: serverId('s2'), epoch: 1, positions: [2, 4] })
  const found = { type: 'reassign', monitorId: 'm1', token: 1, serverId: serverId('s1'), epoch: 1 } as const
  one.pass(700).ask(found)
  one.ask({ ...found, token: 2 })
  one.ask({ type: 'enlist_server', serverId: serverId('s1') })
  one.auction('b1', {}, 's1')
  one.manage('resume_auction', 'sam', 'a2')
  one.pass(900).conduct('s2')
  one.conduct('s3')
  one.ask({ type: 'release_server', serverId: serverId('s2'), epoch: 1 })
  for (let pulse = 0; pulse < 60; pulse++) {
    one.pass(240).conduct('s3')
    one.conduct('s1', 3)
  }
  one.pass(30_000).ask({ type: 'acquire_monitor_lease', monitorId: 'm2', ttlMs: 1_000 })
  one.conduct('s3')
  return one.entries
}

/** Hand-overs to a server that was itself silent (OUTAGE9). */
function silentReceivers(): EntryTuple[] {
  const one = new Sale()
  const serverId = (name: string) => name as never
  one.ask({ type: 'acquire_monitor_lease', monitorId: 'm1', ttlMs: 60_000 })
  for (const round of [1, 2, 3]) {
    for (const name of ['s1', 's2']) one.ask({ type: 'enlist_server', serverId: serverId(name) })
    const epochs = one.state.servers.sorted().map((server) => server.epoch)
    const [first = 0, second = 0] = epochs
    for (let at = 0; at < 6; at++)
      one.auction(`r${round}.${at}`, { durationMs: 3_000 + at * 700 }, `s${(at % 2) + 1}`)
    one.accept('ann', 800, 'max', `r${round}.0`)
    one.conduct('s1', first)
    one.conduct('s2', second)
    one.pass(450).conduct('s1', first)
    one.pass(100)
    const found = { type: 'reassign', monitorId: 'm1', token: 1, serverId: serverId('s1') } as const
    one.ask({ ...found, epoch: first })
    for (let pulse = 0; pulse < 40; pulse++) one.pass(pulse === 9 ? 900 : 240).conduct('s2', second)
  }
  return one.entries
}

/** House time is shifted back from years ahead, and forwards. */
function shifted(): EntryTuple[] {
  const one = new Sale()
  const shift = (byMs: number): void => {
    const toMs = one.atMs + byMs
    one.ask({ type: 'shift_clock', toMs, by: { subject: 'root' as never } })
    one.atMs = toMs
    one.conduct()
  }
  const yearsMs = 73 * 365 * 24 * 3_600_000
  one.enlist()
  one.ask({ type: 'acquire_monitor_lease', monitorId: 'm1', ttlMs: 30_000 })
  one.auction('a1', { durationMs: 40_000 })
  one.auction('a2', { opensAtMs: one.atMs + 50_000 })
  one.accept('ann', 700)
  one.pass(yearsMs)
  one.auction('a3')
  one.pass(2_000)
  shift(10_000 - yearsMs)
  one.accept('bob', 900, 'max', 'a3')
  one.manage('pause_auction', 'sam', 'a3')
  for (let pulse = 0; pulse < 8; pulse++) one.pass(500).conduct()
  shift(45_000)
  one.manage('resume_auction', 'sam', 'a3')
  one.bid('ann', 5_000, 'max', 'a1')
  for (let pulse = 0; pulse < 20; pulse++) one.pass(5_000).conduct()
  return one.entries
}

/** Revoked and issued tokens beside a sale: they touch nothing but the house's facts. */
function revocations(): EntryTuple[] {
  const one = new Sale()
  one.enlist()
  one.auction('a1')
  const subject = (name: string) => name as never
  for (let at = 0; at < 12; at++) {
    one.pass(1_000).ask({ type: 'revoke_tokens', subject: subject(`s${at % 5}`) })
    one.ask({ type: 'revoke_tokens', subject: subject('past'), untilMs: one.atMs - 500 })
    one.accept('ann', 1_000 + at * 500)
  }
  one.pass(1_000).ask({ type: 'revoke_tokens', untilMs: one.atMs - 3_000 })
  one.pass(1_000).ask({ type: 'revoke_tokens', by: { subject: subject('root'), reason: 'lost' } })
  one.ask({ type: 'revoke_tokens', subject: subject('late') })
  one.ask({ type: 'note_act', act: 'issue_token', object: 'eve', role: 'operator', actor: subject('root') })
  return one.entries
}

/** A house that was restored, and restored again: servers, a monitor and open auctions of before go on in it. */
function timelines(): EntryTuple[] {
  const one = new Sale()
  one.enlist()
  one.ask({ type: 'acquire_monitor_lease', monitorId: 'm1', ttlMs: 30_000 })
  one.auction('ended', { durationMs: 2_000 })
  one.accept('ann', 700, 'max', 'ended')
  one.runTo(one.atMs + 3_000)
  one.auction('a1')
  one.auction('a2', { opensAtMs: one.atMs + 50_000 })
  one.accept('ann', 700)
  for (const timeline of ['b', 'b', 'c']) {
    one.pass(4_000).ask({ type: 'begin_timeline', timeline, isAct: true })
    one.conduct()
    const enlisted = one.enlist()
    one.ask({ type: 'acquire_monitor_lease', monitorId: 'm2', ttlMs: 1_000 })
    one.accept('bob', 900 + one.entries.length * 200)
    one.auction(`new-${one.entries.length}`)
    if (enlisted.ok && enlisted.type === 'server') one.pass(300).conduct('s1', enlisted.epoch)
    one.ask({ type: 'revoke_tokens', subject: 'eve' as never })
  }
  return one.entries
}

/** Auctions are archived, and asked for again: by bids, repeats, their seller and another one. */
function archived(): EntryTuple[] {
  const one = new Sale()
  one.enlist()
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000, archiveAfterMs: 60_000 }
  one.ask({ type: 'configure_house', settings, features: [] })
  for (let at = 0; at < 24; at++) {
    one.auction(`a${at}`, { durationMs: 5_000 + at * 1_000, tags: at % 2 === 0 ? ['clock'] : [] })
    one.bid('ann', 700 + at, 'max', `a${at}`, `ann-${at}`)
    one.bid('bob', 900 + at, 'exact', `a${at}`)
  }
  for (let pulse = 0; pulse < 30; pulse++) {
    one.pass(5_000).conduct()
    one.bid('ann', 700 + pulse, 'max', `a${pulse}`, `ann-${pulse}`)
    one.auction(`a${pulse}`, {}, 's1', pulse % 2 === 0 ? 'sam' : 'eve')
    if (pulse % 4 === 0) one.manage('close_auction', 'sam', `a${pulse}`)
  }
  return one.entries
}

/** Days of sales of which the older ones are removed, and asked for again; some notifications are never published. */
function removed(): EntryTuple[] {
  const one = new Sale()
  const dayMs = 86_400_000
  one.enlist()
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000, archiveAfterMs: dayMs }
  one.ask({ type: 'configure_house', settings: { ...settings, historyForMs: 2 * dayMs }, features: [] })
  for (let day = 0; day < 16; day++) {
    for (const id of [`a${day}`, `b${day}`]) {
      one.auction(id)
      one.bid('ann', 700, 'max', id, `ann-${id}`)
      one.bid('bob', 900, 'max', id)
      one.pass(1_000).manage('close_auction', 'sam', id)
    }
    const positions = one.outbox().map(({ position }) => position)
    if (day < 10) one.ask({ type: 'acknowledge_positions', serverId: 's1' as never, epoch: 1, positions })
    for (let hour = 0; hour < 4; hour++) one.pass(dayMs / 4).conduct()
    const old = `a${Math.max(0, day - 4)}`
    one.bid('ann', 700, 'max', old, `ann-${old}`)
    one.auction(old, {}, 's1', day % 2 === 0 ? 'sam' : 'eve')
    if (day === 12) one.ask({ type: 'shift_clock', toMs: one.atMs - dayMs })
    if (day === 12) one.atMs -= dayMs
  }
  return one.entries
}

/** A sale with an auctioneer: paddles, limits, lots in several formats, bids that are taken back. */
function lots(): EntryTuple[] {
  const one = new Sale()
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  one.ask({ type: 'configure_house', settings, features: [1, 2] })
  one.enlist()
  const by = (subject: string) => ({ subject: subject as never, requestId: one.nextRequest() })
  const saleId = 'spring' as never
  const charges = {
    premium: [
      { from: 0, basisPoints: 2_500 },
      { from: 5_000, basisPoints: 1_250 },
    ],
    taxBasisPoints: 2_000,
    taxOn: 'premium',
    feePerLot: 100,
  } as const
  const base = { title: 'Clocks', currency: 'USD', charges, needsApproval: true, limit: 9_000 }
  const terms = { ...base, closesEveryMs: 4_000 }
  one.ask({ type: 'create_sale', ...by('sam'), saleId, terms: { ...terms, auctioneers: ['abe' as never] } })
  const softClose = { windowMs: 5_000, extensionMs: 9_000 }
  for (const [number, change] of Object.entries({
    1: { softClose },
    2: { format: 'sealed' },
    3: { format: 'vickrey', reserve: 900 },
    '3A': { opensAtMs: one.atMs + 900_000 },
  }))
    one.auction(`spring:${number}`, change)
  for (const bidder of ['ann', 'bob', 'eve']) one.ask({ type: 'enter_sale', ...by(bidder), saleId })
  const decide = { type: 'admit_bidder', saleId, operator: false } as const
  one.ask({ ...decide, ...by('sam'), bidderId: 'ann' as never, status: 'approved', limit: 4_000 })
  one.ask({ ...decide, ...by('abe'), bidderId: 'bob' as never, status: 'approved' })
  one.ask({ ...decide, ...by('abe'), bidderId: 'eve' as never, status: 'refused', reason: 'unpaid' })
  for (const [bidder, amount] of Object.entries({ ann: 3_000, bob: 2_500, eve: 2_700 }))
    for (const number of [1, 2, 3]) one.bid(bidder, amount + 100 * number, 'max', `spring:${number}`)
  const lead = (number: string) => ({ ...by('abe'), operator: false, auctionId: `spring:${number}` as never })
  for (const amount of [520, 510]) one.bid('ann', amount, 'max', 'spring:3A')
  one.bid('bob', 515, 'max', 'spring:3A')
  one.withdraw('bob', 'spring:3A')
  one.ask({ type: 'open_lot', ...lead('3A') })
  one.ask({ type: 'set_asking_bid', ...lead('3A'), amount: 700 })
  for (const paddle of [1, 2, 3, 4])
    one.ask({ type: 'place_floor_bid', ...lead('3A'), paddle, amount: 600 + 200 * paddle })
  for (let time = 0; time < 2; time++) one.ask({ type: 'retract_bid', ...lead('3A'), reason: 'a slip' })
  one.ask({ type: 'announce', ...lead('3A'), kind: 'fair_warning', text: 'Going twice' })
  one.manage('close_auction', 'abe', 'spring:3A')
  one.ask({ type: 'reopen_lot', ...lead('3A'), reason: 'a bid was not seen' })
  one.ask({ type: 'place_floor_bid', ...lead('3A'), paddle: 1, amount: 2_000 })
  one.manage('close_auction', 'abe', 'spring:3A')
  one.ask({ type: 'remove_sale', ...by('sam'), operator: false, saleId })
  one.runTo(one.atMs + 80_000)
  one.ask({ type: 'remove_sale', ...by('sam'), operator: false, saleId })
  return one.entries
}

/** Who bids in sales: blocked by the house, let again, related to who consigned a lot, with deposits, and lots with fees of their own. */
function bidders(): EntryTuple[] {
  const one = new Sale()
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  one.ask({ type: 'configure_house', settings, features: [1, 2] })
  one.enlist()
  const by = (subject: string) => ({ subject: subject as SubjectId, requestId: one.nextRequest() })
  const saleId = 'autumn' as never
  const deposit = { least: 500, multiple: 5 }
  const terms = { title: 'Clocks', currency: 'USD', charges: noCharges, needsApproval: false, deposit }
  one.ask({ type: 'create_sale', ...by('sam'), saleId, terms: { ...terms, auctioneers: [] } })
  for (const number of [1, 2, 3])
    one.auction(`autumn:${number}`, {
      lotTerms: { related: number === 2 ? ['bob' as SubjectId] : [], fee: 100 * number },
    })
  const bidders = ['ann', 'bob', 'eve', 'zoe']
  for (const bidder of bidders) one.ask({ type: 'enter_sale', ...by(bidder), saleId })
  for (const [at, bidder] of bidders.entries())
    for (const [step, kind] of (['received', 'refunded', 'forfeited'] as const).entries())
      one.ask({
        type: 'record_deposit',
        ...by('sam'),
        operator: false,
        saleId,
        bidderId: bidder as SubjectId,
        kind,
        amount: 900 * (3 - step) - 100 * at,
        reference: `${bidder}-${step}`,
        reason: 'as agreed',
      })
  const block = (bidderId: string, isBlocked: boolean, reason = 'unpaid') =>
    one.ask({
      type: 'block_bidder',
      ...by('root'),
      bidderId: bidderId as SubjectId,
      isBlocked,
      isAct: true,
      reason,
    })
  for (const [round, blocked] of ['ann', 'bob', 'ann'].entries()) {
    block(blocked, true)
    for (const bidder of bidders)
      for (const number of [1, 2]) one.bid(bidder, 500 + 900 * round, 'max', `autumn:${number}`)
    block(blocked, round === 1, 'paid')
  }
  one.runTo(one.atMs + 61_000)
  return one.entries
}

/** A day of a market: accounts and money, every kind of order, auctions, sessions, and an outage. */
function exchange(): EntryTuple[] {
  const one = new Sale()
  const random = new Random(20_261_220)
  const marketId = 'm'
  const bookId = 'm:gold'
  const by = { subject: 'root' as SubjectId, reason: 'the first day' }
  const serverId = 's1' as ServerId
  const traders = ['ann', 'bob', 'eve', 'sam'] as SubjectId[]
  const terms = {
    base: 'GOLD',
    quote: 'USD',
    tick: 5,
    lotUnits: 10,
    makerPpm: 1_234,
    takerPpm: 25_678,
    staticBandPpm: 200_000,
    dynamicBandPpm: 30_000,
    volatilityMs: 900,
    protectionPpm: 50_000,
  }
  one.ask({ type: 'enlist_server', serverId })
  one.ask({ type: 'create_market', marketId, feesTo: 'house' as SubjectId, by })
  one.ask({ type: 'create_book', bookId, terms, by })
  for (const [at, subject] of traders.entries()) {
    one.ask({ type: 'configure_account', marketId, subject, group: at < 2 ? 0 : 7, isSuspended: false, by })
    for (const asset of ['GOLD', 'USD']) {
      const money = { marketId, subject, asset, amount: 1_000_000, isDeposit: true }
      one.ask({ type: 'move_funds', transferId: `${subject} ${asset}`, ...money, by })
    }
    const session = { marketId, subject, session: 0, gateway: { serverId, epoch: 1 } }
    one.ask({ type: 'open_session', ...session })
  }
  const plan = [
    { atMs: one.atMs + 1_000, phase: 'continuous' as const },
    { atMs: one.atMs + 60_000, phase: 'closing_auction' as const },
    { atMs: one.atMs + 64_000, phase: 'closed' as const },
  ]
  one.ask({ type: 'change_phase', bookId, phase: 'opening_auction', reference: 500, by })
  one.ask({ type: 'plan_phases', bookId, plan, by })
  for (let number = 1; number <= 500; number++) {
    one.pass(number === 300 ? 5_000 : random.below(300))
    const subject = random.pick(traders)
    const of = { subject, bookId, session: 0, number }
    const price = 5 * (95 + random.below(11))
    const quantity = 1 + random.below(30)
    const roll = random.below(20)
    if (roll < 2) one.ask({ type: 'cancel_order', ...of, number: Math.max(1, number - random.below(20)) })
    else if (roll < 5)
      one.ask({
        type: 'replace_order',
        ...of,
        order: Math.max(1, number - random.below(20)),
        price,
        quantity,
      })
    else {
      const force = random.pick(['gtc', 'gtc', 'gtc', 'day', 'gtd', 'ioc', 'fok'] as const)
      one.ask({
        type: 'place_order',
        ...of,
        isBuy: random.chance(0.5),
        price,
        quantity,
        force,
        selfTrade: random.pick(['cancel_newest', 'cancel_oldest', 'cancel_both', 'decrement'] as const),
        ...(force === 'gtd' && { untilMs: one.atMs + 2_000 }),
        ...(random.chance(0.1) && { stopPrice: 5 * (95 + random.below(11)) }),
        ...(random.chance(0.2) && { epoch: 1 }),
      })
    }
  }
  const [ann, bob, eve] = traders as [SubjectId, SubjectId, SubjectId]
  one.ask({ type: 'cancel_orders', marketId, subject: ann, session: 0, upTo: 500, isBuy: true })
  one.ask({ type: 'end_session', marketId, subject: bob, session: 0, epoch: 1 })
  one.ask({ type: 'enlist_server', serverId })
  one.ask({ type: 'configure_account', marketId, subject: eve, group: 7, isSuspended: true, by })
  const money = { marketId, subject: eve, asset: 'USD', amount: 100, isDeposit: false }
  for (let at = 0; at < 2; at++) one.ask({ type: 'move_funds', transferId: 'out', ...money })
  return one.entries
}

/** Requests that leaders refused, with copies that came before and after. */
function refused(): EntryTuple[] {
  const one = new Sale()
  one.enlist()
  one.auction()
  const bid = (requestId: string, amount: number) =>
    ({
      type: 'place_bid',
      subject: 'bob',
      requestId,
      auctionId: 'a1',
      amount,
      kind: 'max',
    }) as never as Command
  one.ask(refusalOf(bid('r1', 500)))
  one.ask(bid('r1', 500))
  one.ask(bid('r1', 700))
  one.ask(refusalOfNewer([9_999, 'bob', 'r2', 'what']))
  one.apply(bid('r2', 500), refusalOf(bid('r2', 600)), bid('r3', 800), refusalOfNewer([9_999, 'bob', 'r3']))
  one.ask(refusalOfNewer([9_999, 's1', 5]))
  one.runTo(one.atMs + 61_000)
  return one.entries
}

/** Bids that are commitments: raised, withdrawn, revealed, forgotten by their bidders; an outage while they are revealed. */
function committed(): EntryTuple[] {
  const one = new Sale()
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  one.ask({ type: 'configure_house', settings, features: [1] })
  one.enlist()
  for (const [id, change] of Object.entries({
    a1: { format: 'sealed', formatTerms: { revealForMs: 20_000, deposit: 500 } },
    a2: { format: 'vickrey', reserve: 2_000, formatTerms: { revealForMs: 30_000 } },
    a3: { format: 'vickrey', reserve: 9_000, formatTerms: { revealForMs: 30_000 } },
  })) {
    one.auction(id, change)
    for (const [at, bidder] of ['ann', 'bob', 'eve', 'zoe'].entries())
      one.commit(bidder, 2_000 + 700 * at, id)
    one.commit('ann', 9_000, id)
    one.withdraw('bob', id)
    one.reveal('ann', 9_000, id)
  }
  one.runTo(one.atMs + 61_000)
  for (const id of ['a1', 'a2', 'a3']) {
    for (const amount of [2_000, 9_000]) one.reveal('ann', amount, id)
    one.reveal('eve', 3_400, id)
  }
  one.manage('pause_auction', 'sam', 'a2')
  one.pass(17_500).conduct()
  one.manage('resume_auction', 'sam', 'a2')
  one.runTo(one.atMs + 90_000)
  one.reveal('zoe', 4_100)
  return one.entries
}

/** Webhooks of buyers beside those of their registration, whose secrets are replaced, and whose owners are notified of bids. */
function endpoints(): EntryTuple[] {
  const one = new Sale()
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  one.ask({ type: 'configure_house', settings, features: [4] })
  one.enlist()
  one.auction()
  const set = (buyerId: string, endpointId: string, more: object = {}): void => {
    const terms = { url: 'https://shop.example/hook', kinds: [], isPaused: false, secret: 1, formerForMs: 0 }
    one.ask({ type: 'set_endpoint', buyerId, endpointId, ...terms, ...more } as never as Command)
  }
  for (const buyer of ['ann', 'bob']) {
    set(buyer, 'too-early')
    one.buyer(buyer, ['clock'])
    for (let at = 0; at < 9; at++)
      set(buyer, `shop-${at}`, at % 2 === 0 ? {} : { kinds: ['OUTBID'], isPaused: true })
    set(buyer, 'shop-1', { secret: 2, formerForMs: 60_000 })
    set(buyer, 'shop-2', { secret: 3 })
    one.ask({ type: 'remove_endpoint', buyerId: buyer as never, endpointId: 'shop-3' })
  }
  one.accept('ann', 500)
  one.accept('bob', 900)
  one.ask({ type: 'remove_buyer', buyerId: 'bob' as never })
  one.runTo(one.atMs + 61_000)
  return one.entries
}

/** Bids whose clients follow them. */
function followed(): EntryTuple[] {
  const one = new Sale()
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  one.ask({ type: 'configure_house', settings, features: [5] })
  one.enlist()
  for (const buyer of ['ann', 'bob']) one.buyer(buyer, [], 'https://shop.example/hook')
  one.auction()
  for (let at = 1; at <= 20; at++) {
    const trace = `00-${String(at).padStart(32, '0')}-${String(at).padStart(16, '0')}-01`
    const subject = at % 2 === 0 ? 'ann' : 'bob'
    const bid = { subject, requestId: `followed-${at}`, auctionId: 'a1', amount: at * 1_000, kind: 'exact' }
    one.apply({ type: 'mark_trace', trace }, { type: 'place_bid', ...bid } as never as Command)
  }
  one.runTo(one.atMs + 61_000)
  return one.entries
}

/** Random commands in a house with a ledger. */
function proven(): EntryTuple[] {
  const one = new Sale()
  one.atMs = 1
  one.ask({ type: 'open_ledger', seed: 'seed' })
  return [...one.entries, ...randomEntries(20_261_225, 200)]
}

/** Consignors are entered, also with names that clash, and one of them is charged expenses, repays them and is settled. */
function consignors(): EntryTuple[] {
  const one = new Sale()
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  one.ask({ type: 'configure_house', settings, features: Array.from({ length: 14 }, (_, at) => at + 1) })
  one.enlist()
  one.ask({
    type: 'create_sale',
    subject: 'sam' as SubjectId,
    requestId: one.nextRequest(),
    saleId,
    terms: standard,
  })
  for (const [at, name] of ['José García', 'GARCIA, Jose', 'Ann Lee', '李明', 'ann-lee'].entries())
    one.ask({ type: 'set_consignor', consignor: consignor(`c${at}`, { names: [name] }) })
  for (const command of [...consignorCommands, ...consignorCommands]) one.ask(command)
  return one.entries
}

/** A history that first switches on the features up to `last`. */
function withFeatures(last: number, play: () => EntryTuple[]): EntryTuple[] {
  const one = new Sale()
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  one.ask({ type: 'configure_house', settings, features: Array.from({ length: last }, (_, at) => at + 1) })
  return [...one.entries, ...play()]
}

/** Random commands about contact details and codes, then a member of staff who is invited, signs in and is removed. */
function people(): EntryTuple[] {
  const one = new Sale()
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  one.ask({ type: 'configure_house', settings, features: [12] })
  one.enlist()
  const stream = new PeopleStream(12)
  for (let at = 0; at < 200; at++) one.pass(20_000).ask(stream.next(one.atMs))
  const id = 'clara' as SubjectId
  const issuer = 'root' as SubjectId
  one.ask({ type: 'add_staff', id, name: 'Clara', role: 'seller', by: { subject: issuer } })
  for (const hash of ['replaced', 'used']) {
    const times = { issuedAtMs: one.atMs, expiresAtMs: one.atMs + 60_000 }
    one.ask({
      type: 'add_sign_in_link',
      hash,
      holder: id,
      roles: ['seller'],
      issuer,
      issuerRole: 'operator',
      ...times,
    })
  }
  for (const hash of ['replaced', 'used', 'used']) one.ask({ type: 'use_sign_in_link', hash })
  one.ask({ type: 'remove_staff', id, by: { subject: issuer } })
  return one.entries
}

function textedPeople(): EntryTuple[] {
  const one = new Sale()
  one.ask({ type: 'configure_house', settings: one.state.house.settings, features: [12, 23, 37] })
  one.enlist()
  const stream = new PeopleStream(37)
  for (let at = 0; at < 300; at++) one.pass(20_000).ask(stream.nextWithTexts(one.atMs))
  return one.entries
}

function reportedTexts(): EntryTuple[] {
  const one = new Sale()
  one.ask({ type: 'configure_house', settings: one.state.house.settings, features: [12, 23, 37, 40] })
  one.enlist()
  const stream = new PeopleStream(40)
  for (let at = 0; at < 400; at++) one.pass(20_000).ask(stream.nextWithReports(one.atMs))
  return one.entries
}

function warnedPeople(): EntryTuple[] {
  const one = new Sale()
  one.ask({ type: 'configure_house', settings: one.state.house.settings, features: [12, 23, 37, 40, 54] })
  one.enlist()
  const stream = new PeopleStream(54)
  for (let at = 0; at < 300; at++) one.pass(20_000).ask(stream.nextWithWarnings(one.atMs))
  return one.entries
}

function mergedPeople(): EntryTuple[] {
  const one = new Sale()
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  one.ask({ type: 'configure_house', settings, features: [12, 23] })
  one.enlist()
  const stream = new PeopleStream(23)
  for (let at = 0; at < 200; at++) one.pass(20_000).ask(stream.nextWithMerges(one.atMs))
  return one.entries
}

/** Random commands on sales that are drafted, published, edited, bid on and removed, with a ledger. */
function catalogue(): EntryTuple[] {
  const one = new Sale()
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  const features = Array.from({ length: 13 }, (_, at) => at + 1)
  one.ask({ type: 'configure_house', settings, features })
  one.ask({ type: 'open_ledger', seed: 'seed' })
  for (const server of ['s1', 's2']) one.enlist(server)
  const stream = new CatalogueStream(13, one)
  for (let at = 0; at < 600; at++) stream.step()
  return one.entries.filter((tuple) => isJson(decodeEntry(tuple)))
}

/** Random commands on sales whose lots extend alone or in groups. */
function closingGroups(): EntryTuple[] {
  const one = new Sale()
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  const features = Array.from({ length: 41 }, (_, at) => at + 1)
  one.ask({ type: 'configure_house', settings, features })
  for (const server of ['s1', 's2']) one.enlist(server)

  const stream = new CatalogueStream(41, one)
  stream.hasGroups = true
  for (let at = 0; at < 400; at++) stream.step()
  return one.entries.filter((tuple) => isJson(decodeEntry(tuple)))
}

/** Random commands, of which every tenth is set aside. Most of the incidents are then resumed or closed. */
function incidents(): EntryTuple[] {
  const by = { subject: 'root' as SubjectId }
  return randomEntries(20_261_227, 300).map((tuple, index) => {
    const entry = decodeEntry(tuple)
    const commands = entry.commands.map((command, position) => {
      const failure = { incident: `c0-${index}-0`, command, error: new TypeError(), conducting: undefined }
      const standIn = index % 10 === 0 && position === 0 ? buildStandIn(failure) : undefined
      return standIn === undefined ? command : { ...standIn, original: null }
    })
    if (index % 10 === 7 && index % 50 !== 7)
      commands.push({
        type: 'resolve_incident',
        id: `c0-${index - 7}-0`,
        closes: index % 20 === 7,
        by,
        role: 'operator',
      })
    return encodeEntry({ ...entry, commands })
  })
}

/** A staggered sale loses its room again and again, in parts that two servers report. */
function lostRoom(): EntryTuple[] {
  const room = new Room({ closesAtMs: new Sale().atMs + 20_000, closesEveryMs: 5_000 })
  for (const number of ['1', '2', '3']) room.lot(number, { durationMs: bySchedule })
  for (let at = 0; at < 24; at++) {
    room.pass(at % 2 === 0 ? 15_000 : 500)
    const part = { serverId: `s${at % 2}` as ServerId, bidders: 8 + at, noticedMs: room.atMs }
    room.ask({ type: 'report_lost_bidders', saleId: roomSaleId, ...part })
  }
  return room.entries
}

/** Writes of the members' record, every third one from an old version. */
function sharedRecord(): EntryTuple[] {
  const scene = new Sale()
  scene.ask({ type: 'configure_house', settings: scene.state.house.settings, features: [33] })
  for (let at = 0; at < 24; at++) {
    const expected = scene.state.sharedRecord.version - Number(at % 3 === 2)
    scene.ask({ type: 'write_shared_record', expected, sealed: `record ${at}` })
  }
  return scene.entries
}

/** The switch to `own_sales`, and operators who become known afterwards, some of them twice. */
function ownSellers(): EntryTuple[] {
  const scene = new Sale()
  scene.ask({ type: 'configure_house', settings: scene.state.house.settings, features: [55] })
  for (let at = 0; at < 24; at++)
    scene.ask({ type: 'note_own_seller', operatorId: `boss-${at % 20}` as SubjectId })
  scene.ask({ type: 'note_own_seller', isProviderStaff: true })
  return scene.entries
}

const recorded: Readonly<Record<string, () => EntryTuple[]>> = {
  'v1-a-sale': sale,
  'v1-owners': owners,
  'v1-shifted': shifted,
  'v1-silent-receivers': silentReceivers,
  'v1-revocations': revocations,
  'v1-timelines': timelines,
  'v1-archived': archived,
  'v1-removed': removed,
  'v1-exchange': exchange,
  'v1-refused': refused,
  'v1-random': () => randomEntries(20_261_120, 400),
  'v1-lots': lots,
  'v1-bidders': bidders,
  'v1-commitments': committed,
  'v1-formats': () => randomEntries(20_261_220, 500),
  'v1-endpoints': endpoints,
  'v1-ranks': () => randomEntries(20_261_221, 500),
  'v1-traces': followed,
  'v1-ledger': proven,
  'v1-consignors': consignors,
  'v1-invoices': () => withFeatures(14, playInvoices),
  'v1-deposit-refunds': () => withFeatures(36, playDepositRefunds),
  'v1-money-corrections': () => withFeatures(22, playMoneyCorrections),
  'v1-transfers': () => withFeatures(25, playTransfers),
  'v1-cards': () => withFeatures(15, playCards),
  'v1-traced-money': () => withFeatures(28, playTracedMoney),
  'v1-giving': () => withFeatures(16, playGiving),
  'v1-whole-sale': () => withFeatures(22, playWholeSale),
  'v1-moved-date': () => withFeatures(31, playMovedDate),
  'v1-copies': () => withFeatures(25, playCopies),
  'v1-gala': () => withFeatures(25, playGala),
  'v1-links': () => withFeatures(25, recordLinks),
  'v1-people': people,
  'v1-merged-people': mergedPeople,
  'v1-texted-people': textedPeople,
  'v1-reported-texts': reportedTexts,
  'v1-warned-people': warnedPeople,
  'v1-catalogue': catalogue,
  'v1-resale': recordResale,
  'v1-charge-classes': recordChargeClasses,
  'v1-closing-groups': closingGroups,
  'v1-closing-night': () => withFeatures(41, playClosingNight),
  'v1-held-wins': recordHeldWins,
  'v1-own-records': recordOwnRecords,
  'v1-paddle-swap': recordPaddleSwap,
  'v1-working-lists': () => withFeatures(21, recordResale),
  'v1-live': recordLiveSale,
  'v1-bid-corrections': () => recordLiveSale(true),
  'v1-multipliers': recordMultipliers,
  'v1-written-in-full': () => withFeatures(featureNumbers.counted_book, playWrittenInFull),
  'v1-held-lots': playHolds,
  'v1-kept-results': playKeptResults,
  'v1-consignor-texts': playConsignorTexts,
  'v1-held-limits': () => withFeatures(featureNumbers.counted_book, playHeldLimits),
  'v1-lasting-holds': playLastingHolds,
  'v1-simulation-undo': playSimulationUndo,
  'v1-handovers': () => withFeatures(42, playHandovers),
  'v1-lot-totals': () => playLotTotals().entries,
  'v1-incidents': incidents,
  'v1-lost-room': () => withFeatures(44, lostRoom),
  'v1-unseen-closes': () => withFeatures(46, playUnseenCloses),
  'v1-unreachable': () => withFeatures(49, playUnreachable),
  'v1-returning-bidders': () => withFeatures(54, playReturningBidders),
  'v1-fair-samples': playFairSamples,
  'v1-shared-record': sharedRecord,
  'v1-own-sellers': ownSellers,
  'v1-interests': playInterests,
  'v1-delivered-notices': playDeliveredNotices,
  'v1-recorded-messages': playRecordedMessages,
  'v1-staff-jobs': playStaffJobs,
  'v1-erased-recipients': () => withFeatures(54, () => playErasedRecipients().entries),
  'v1-site-users': () => withFeatures(35, recordSiteUsers),
  'v1-site-backends': () => withFeatures(featureNumbers.site_backends, recordSiteBackends),
}

if (process.env['MARTILLO_REWRITE'] === '1')
  for (const [name, make] of Object.entries(recorded))
    if (!existsSync(pathOf(name))) writeFileSync(pathOf(name), written(make()))

const names = readdirSync(folder).map((name) => name.replace('.jsonl', ''))

describe('histories', () => {
  for (const name of names) {
    const lines = readFileSync(pathOf(name), 'utf8').trim().split('\n')
    const entries = lines.slice(0, -1).map((line) => JSON.parse(line) as EntryTuple)
    const outcome = JSON.parse(lines.at(-1) ?? '') as Outcome

    it(`ENTRY4: ${name} gives the state, replies and events that were recorded`, () => {
      expect(entries.length).toBeGreaterThan(20)
      expect(replay(entries)).toEqual(outcome)
    })

    it(`ENTRY4, HASH1: ${name} does so with a restart after every seventh entry`, () => {
      expect(replay(entries, 7)).toEqual(outcome)
    })
  }

  it('ENTRY4: every command of every released version is in them', () => {
    const seen = new Set<unknown>()
    for (const name of names)
      for (const line of readFileSync(pathOf(name), 'utf8').trim().split('\n').slice(0, -1))
        for (const command of (JSON.parse(line) as EntryTuple)[2]) seen.add((command as readonly Plain[])[0])
    expect([...seen].sort((x, y) => Number(x) - Number(y))).toEqual(
      Object.values(commandCodes).sort((x, y) => x - y),
    )
  })

  it('ENTRY1, ENTRY4: new replies and events are in them, and decode to equal ones', () => {
    const seen = new Set<string>()
    for (const name of names) {
      const group = new TestGroup(undefined, [])
      for (const line of readFileSync(pathOf(name), 'utf8').trim().split('\n').slice(0, -1)) {
        const { events, replies } = group.apply(decodeEntry(JSON.parse(line)))
        expect(events.map((event) => decodeEvent(encodeEvent(event)))).toEqual(events)
        expect(replies.map((reply) => replyCodec.decode(replyCodec.encode(reply)))).toEqual(replies)
        for (const { type } of [...events, ...replies.filter((reply) => reply.ok)]) seen.add(type)
      }
    }
    const all = domains.flatMap(({ events = {}, replies = [] }) => [
      ...replies,
      ...Object.values(events).flat(),
    ])
    // No history has these yet. Record a new reply or event instead of adding it here.
    expect(all.map(({ type }) => type).filter((type) => !seen.has(type))).toEqual([
      'auction_removed',
      'order_known',
      'maximum_withdrawn',
      'consignors_partly_linked',
    ])
  })

  it('ENTRY4: exist for every recorded version', () => {
    expect(names.sort()).toEqual(Object.keys(recorded).sort())
  })
})
