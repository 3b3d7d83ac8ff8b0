import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Codec, ValueOf } from '../../lib/wire/codec.ts'
import { TransportError } from '../../lib/wire/errors.ts'
import { packTuple, understood, unpackTuple } from '../../lib/wire/tuples.ts'
import type { AuctionId, RequestId, SaleId, SubjectId } from '../../protocol/ids.ts'
import type { FeedBatch } from '../cluster.ts'
import type { AuctionPage, AuctionView, BuyerView, OutboxEntry, Standing } from '../machine/index.ts'
import { type Reply, readOfCode, reads, rejectionCodes } from '../machine/index.ts'
import { consignor } from '../machine/testing/consignors.ts'
import { group } from '../peers/testing/fixtures.ts'
import { batchBytes, createAuction, enlistServer, placeBid, registerBuyer } from './testing/fake-cluster.ts'
import {
  decodeFeed,
  decodeGap,
  decodeLeader,
  decodeReplyBody,
  decodeRequest,
  decodeWelcome,
  encodeDone,
  encodeFailure,
  encodeFeed,
  encodeGap,
  encodeLeader,
  encodeProposeDone,
  encodeRequest,
  encodeWelcome,
  proposeAnswer,
  type Request,
  readAnswer,
  statusAnswer,
} from './wire.ts'

const count = fc.maxSafeNat()
const id = fc.stringMatching(/^[A-Za-z0-9._:@-]{1,40}$/)
const text = fc.string({ maxLength: 60 })
const optional = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined })

/** Objects whose undefined fields are absent, as `exactOptionalPropertyTypes` has them. */
function shape<T>(fields: Record<string, fc.Arbitrary<unknown>>): fc.Arbitrary<T> {
  return fc
    .record(fields)
    .map(
      (record) => Object.fromEntries(Object.entries(record).filter(([, value]) => value !== undefined)) as T,
    )
}

const view = shape<AuctionView>({
  id,
  title: text,
  tags: fc.array(text, { maxLength: 4 }),
  item: optional(text),
  format: id,
  currency: fc.constant('EUR'),
  status: fc.constantFrom('scheduled', 'open', 'paused', 'sold', 'passed', 'cancelled'),
  openingBid: count,
  price: optional(count),
  askingBid: count,
  bidCount: count,
  highBidder: optional(id),
  reserve: fc.constantFrom('none', 'not_met', 'met'),
  buyNow: optional(count),
  increments: fc.array(fc.record({ from: count, step: count }), { maxLength: 5 }),
  softClose: optional(
    shape({
      windowMs: count,
      extensionMs: count,
      limit: optional(count),
      anyBid: optional(fc.constant(true as const)),
    }),
  ),
  opensAt: count,
  closesAt: count,
  extensions: count,
  seq: count,
  epoch: count,
  owner: id,
  sellerId: id,
  hammerPrice: optional(count),
  winner: optional(id),
})

const standing = shape<Standing>({
  status: fc.constantFrom('none', 'winning', 'outbid', 'won', 'lost'),
  maxBid: optional(count),
})
const buyer = shape<BuyerView>({
  id,
  name: text,
  interests: fc.array(text, { maxLength: 4 }),
  endpoint: optional(text),
})
const outboxEntry = shape<OutboxEntry>({
  position: count,
  kind: fc.constantFrom(
    'NEW_AUCTION',
    'MATCHING_AUCTIONS',
    'NEW_BID',
    'CANCELED_AUCTION',
    'END_OF_AUCTION',
    'WON_AUCTION',
    'OUTBID',
    'REVEAL_BID',
  ),
  atMs: count,
  auctionId: optional(id),
  seq: optional(count),
  recipient: optional(id),
  price: optional(count),
})
const page = shape<AuctionPage>({
  auctions: fc.array(view, { maxLength: 3 }),
  next: optional(text),
})
const groupStatus = fc.record({
  groupId: fc.nat(65_535).map(group),
  ready: fc.boolean(),
  term: count,
  commitIndex: count,
  appliedIndex: count,
  firstIndex: count,
  checkpointIndex: count,
  stateHash: id,
  openAuctions: count,
  auctions: count,
  buyers: count,
  outboxLength: count,
})
const status = fc.record({ ready: fc.boolean(), groups: fc.array(groupStatus, { maxLength: 3 }) })

/** Through MessagePack, as on the wire. */
function travel(value: unknown): unknown {
  return unpackTuple(packTuple([value]))[0]
}

function answerOf<T>(body: Uint8Array, codec: Codec<T>): T {
  const reply = decodeReplyBody(body)
  if (reply.type === 'failed') throw new Error('a failure')
  return codec.decode(reply.answer)
}

const batch: FeedBatch = {
  groupId: group(3),
  index: 17,
  atMs: 1_700_000_000_000,
  firstPosition: 1,
  hasOutboxEntries: true,
  keys: [],
  events: [
    {
      type: 'bid_placed',
      auctionId: 'a1' as AuctionId,
      seq: 2,
      epoch: 1,
      atMs: 1_700_000_000_000,
      price: 500,
      askingBid: 550,
      bidCount: 1,
      highBidder: 'bidder-1',
      bidder: 'bidder-1',
      reserve: 'none',
      secret: { bidderId: 'bob' as SubjectId, amount: 500, kind: 'max', requestId: 'r1' as RequestId },
    },
    {
      type: 'outbid',
      auctionId: 'a1' as AuctionId,
      seq: 2,
      epoch: 1,
      atMs: 1_700_000_000_000,
      bidderId: 'eve' as SubjectId,
      price: 500,
      askingBid: 550,
    },
  ],
}

describe('the link on the wire', () => {
  it('LINK2: views, buyers, outbox entries, standings and status come back equal', async () => {
    await fc.assert(
      fc.property(view, page, standing, buyer, outboxEntry, status, (a, b, c, d, e, f) => {
        for (const [read, answer] of [
          [reads.auction, a],
          [reads.auctions, b],
          [reads.standing, c],
          [reads.buyer, d],
          [reads.outbox, [e]],
        ] as const)
          expect(read.answer.decode(travel(read.answer.encode(answer as never)))).toEqual(answer)
        const done = { status: f, members: [] }
        expect(answerOf(encodeDone(1, statusAnswer, done), statusAnswer)).toEqual(done)
      }),
    )
  })

  it('LINK2: owners, with and without a lease, and feeds that move auctions come back equal', () => {
    const standings = ['live', 'dead', 'left'] as const
    const servers = standings.map((standing, at) => ({
      serverId: `s${at}` as never,
      epoch: at,
      standing,
      lastConductedMs: 1_700_000_000_000 + at,
      auctions: at * 3,
      outboxEntries: at * 5,
    }))
    const bare = { atMs: 1_700_000_000_009, servers }
    expect(reads.owners.answer.decode(travel(reads.owners.answer.encode(bare)))).toEqual(bare)
    const held = { ...bare, lease: { monitorId: 'm1', token: 4, untilMs: 1_700_000_001_000 } }
    expect(reads.owners.answer.decode(travel(reads.owners.answer.encode(held)))).toEqual(held)
    const moved = {
      groupId: group(1),
      index: 9,
      atMs: 1,
      events: [],
      firstPosition: 1,
      hasOutboxEntries: false,
      keys: [],
      gained: ['s2' as never],
    }
    expect(decodeFeed(encodeFeed(moved))).toEqual(moved)
    const { gained: _, ...rest } = moved
    const due = { ...rest, deadlines: [{ serverId: 's1' as never, atMs: 1_700_000_000_000 }] }
    expect(decodeFeed(encodeFeed(due))).toEqual(due)
    expect(decodeFeed(encodeFeed({ ...due, ...moved }))).toEqual({ ...due, ...moved })
  })

  it('LINK2: requests come back equal', () => {
    const add = { type: 'add', nodeId: 4, host: 'node-4', port: 7_400 } as const
    const minIndexes = [{ groupId: group(1), index: 5 }]
    const requests: Request[] = [
      { type: 'subscribe', id: 8, groupId: group(1) },
      { type: 'subscribe', id: 8, groupId: group(1), after: 99 },
      { type: 'unsubscribe', id: 9, groupId: group(4) },
      { type: 'readIndex', id: 9, groupId: group(4) },
      { type: 'members', id: 9, groupId: group(4) },
      { type: 'change', id: 9, groupId: group(4), change: add },
      { type: 'status', id: 10 },
      { type: 'read', id: 11, minIndexes, code: 1, args: ['a1'] },
    ]
    for (const request of requests) expect(decodeRequest(encodeRequest(request))).toEqual(request)
    const batches = [
      { ageMs: 0, bytes: batchBytes(createAuction('a1'), placeBid('a1', 'bob', 500), registerBuyer('eve')) },
      { ageMs: 70, bytes: batchBytes(enlistServer) },
    ]
    const propose = { type: 'propose', id: 7, groupId: group(2), batches } as const
    const frame = encodeRequest(propose)
    const received = decodeRequest(frame)
    // It waits for the log, and the frame is gone by then.
    frame.fill(0)
    expect(received).toEqual(propose)
  })

  it('LINK2: the arguments of every read come back equal, and codes are unique', () => {
    const args = {
      auction: { auctionId: 'a1' as AuctionId },
      auctions: { status: 'open' as const, tag: 'clocks', after: '17', limit: 20 },
      exportPage: { groupId: group(2), table: 'bids' as const, fromMs: 1, toMs: 2, limit: 3 },
      closing: { tag: 'clocks', after: '1700000000000.0.7', limit: 20 },
      ownResults: { personIds: ['bob' as SubjectId], fromMs: 0, before: [17], limit: 20 },
      ownBids: { bidderId: 'bob' as SubjectId, after: '17', limit: 20 },
      standing: { auctionId: 'a1' as AuctionId, bidderId: 'bob' as SubjectId },
      events: { auctionId: 'a1' as AuctionId, afterSeq: 4, limit: 100 },
      eventsSince: { auctionId: 'a1' as AuctionId, since: { epoch: 2, seq: 9 }, limit: 100 },
      bidders: { auctionId: 'a1' as AuctionId, after: 3, limit: 10 },
      interestedBuyers: { tags: ['a', 'b'], after: 'bob' as SubjectId, limit: 10 },
      buyer: { buyerId: 'bob' as SubjectId },
      person: { buyerId: 'bob' as SubjectId },
      people: { ids: ['bob' as SubjectId], withRetained: true },
      peopleByEmail: { email: 'bob@example.com' },
      searchPeople: { query: 'bob', addedBy: 'sam' as SubjectId, after: 'ann' as SubjectId, limit: 10 },
      retainedBuyers: { limit: 10 },
      tokensValidAfter: { buyerId: 'bob' as SubjectId },
      watchList: { buyerId: 'bob' as SubjectId },
      watchers: { auctionId: 'a1' as AuctionId, limit: 10 },
      watchedLots: { after: 'a1' as AuctionId, limit: 10 },
      outbox: { groupId: group(2), serverId: 'server-1' as never, after: 5, limit: 10 },
      owners: { groupId: group(2) },
      house: { groupId: group(2) },
      sharedRecord: { known: 3 },
      hiddenBidders: { auctionId: 'a1' as AuctionId, after: 3, limit: 10 },
      ranking: { auctionId: 'a1' as AuctionId, subject: 'sam' as SubjectId, operator: false },
      removedAuction: { auctionId: 'a1' as AuctionId },
      stream: { groupId: group(2), kind: 'account' as const, key: 'bob', after: 9, limit: 100 },
      family: { buyerId: 'bob' as SubjectId },
      merges: { skip: 3 },
      messageRecords: { buyerId: 'ann' as SubjectId },
      warnings: { buyerId: 'ann' as SubjectId },
      isErased: { groupId: group(2), buyerId: 'bob' as SubjectId },
      textHistory: { buyerId: 'bob' as SubjectId },
      textLog: {},
      openTexts: { after: 'bob' as SubjectId },
      numberCandidates: { number: '+12025550143' },
      announcedWins: { bookId: 'gala', buyerId: 'bob' as SubjectId },
      mailHistory: { buyerId: 'bob' as SubjectId },
      doorChange: { buyerId: 'bob' as SubjectId, saleId: 'spring' as SaleId },
      remindedWatchers: { lots: [{ id: 'a1' as AuctionId, closesAt: 5 }], limit: 10 },
      interestedWebhooks: { tags: ['clocks'], after: 'bob' as SubjectId, limit: 10 },
      subscribersToTell: { tags: ['clocks'], saleId: 'spring' as SaleId, fromMs: 5, untilMs: 7 },
      auctionsOfInterest: { interest: 'clocks', limit: 10 },
      publicTags: { limit: 10 },
      unfinishedSales: {},
      matchedInterests: { auctionIds: ['a1' as AuctionId] },
      subscribersWithNews: { interests: ['clocks'], channels: ['mail', 'push'], fromMs: 5 },
      readersToCorrect: { saleId: 'spring' as SaleId, cause: 'lot_ended' },
      matchNotice: { buyerId: 'bob' as SubjectId, channel: 'push', saleId: 'spring' as SaleId, limit: 10 },
      dueMatches: { nowMs: 5 },
      matches: { buyerId: 'bob' as SubjectId, purpose: 'mail', saleId: 'spring' as SaleId, limit: 10 },
      restoredOutboxPosition: { groupId: group(2) },
      watchersToRemind: { auctionIds: ['a1' as AuctionId], limit: 10 },
      deposits: { saleId: 'spring' as SaleId, after: 7, limit: 10 },
      block: { groupId: group(2), bidderId: 'bob' as SubjectId },
      blockedBidders: { after: 'bob' as SubjectId, limit: 10 },
      sale: { saleId: 'spring' as SaleId },
      sales: { groupId: group(2), after: '0000001700000000spring', limit: 10 },
      lots: { saleId: 'spring' as SaleId, after: '12A', limit: 100 },
      paddle: { saleId: 'spring' as SaleId, bidderId: 'bob' as SubjectId },
      paddles: { saleId: 'spring' as SaleId, after: 7, limit: 10 },
      joinedBidders: { groupId: group(2), staffId: 'sam' as SubjectId, bidderIds: ['bob' as SubjectId] },
      joinedPeople: { groupId: group(2), staffId: 'sam' as SubjectId, paddle: 7, limit: 10 },
      paddlesOfBidder: { groupId: group(2), bidderId: 'bob' as SubjectId, limit: 10 },
      endedTokens: { fromMs: 5, after: 'key' },
      invitedStaff: {},
      formerStaff: {},
      unusedLink: { hash: 'hash' },
      endedLinks: { afterMs: 5 },
      namedConsignors: { bookId: 'spring', after: '12' },
      owedChanges: { bookId: 'spring', since: 3, actor: 'sam' as SubjectId, object: 'spring:1' },
      bookFigures: { bookId: 'spring', id: 'spring:p1' },
      isInOtherSales: { personId: 'bob' as SubjectId, sellerId: 'sam' as SubjectId },
      desk: { auctionId: 'spring:12A' as AuctionId },
      liveLotBidders: { saleId: 'spring' as SaleId, after: '12A' },
      resultWeight: { saleId: 'spring' as SaleId, auctionId: 'spring:12A' as AuctionId, price: 100 },
      resultRefusal: { saleId: 'spring' as SaleId, auctionId: 'spring:12A' as AuctionId, price: 100 },
      writtenBids: { saleId: 'spring' as SaleId, after: '12A', limit: 100 },
      lotPaddles: { auctionId: 'spring:12A' as AuctionId, after: 7, limit: 10 },
      purchases: { saleId: 'spring' as SaleId, paddle: 2, after: '12', limit: 5 },
      ownSince: { auctionId: 'a1' as AuctionId, bidderId: 'bob' as SubjectId, fromSeq: 4, limit: 100 },
      ownSinceEach: {
        groupId: 2,
        bidderId: 'bob' as SubjectId,
        lots: [{ auctionId: 'a1' as AuctionId, fromSeq: 4 }],
      },
      markets: { groupId: group(2) },
      book: { bookId: 'm:gold', depth: 10 },
      orders: { bookId: 'm:gold', after: { side: 'sell' as const, price: 105, orderId: 9 }, limit: 100 },
      account: { marketId: 'm', subject: 'bob' as SubjectId, after: 9, limit: 100 },
      ledger: { groupId: group(1) },
      inclusionProofs: {
        groupId: group(1),
        size: 9,
        events: batch.events.slice(0, 2).map((event) => ({ position: 3, event })),
      },
      consistencyProof: { groupId: group(1), from: 3, to: 9 },
      tile: { groupId: group(1), level: 1, index: 2, width: 256 },
      staffTerms: { auctionId: 'a1' as AuctionId },
      preview: { auctionId: 'spring:1' as AuctionId },
      draftsHash: { saleId: 'spring' as SaleId },
      previews: { saleId: 'spring' as SaleId, after: '12A', limit: 100 },
      lotNumbers: { saleId: 'spring' as SaleId, lots: ['1', '12A'], atMs: 5 },
      editChecks: {
        saleId: 'spring' as SaleId,
        edits: [{ auctionId: 'spring:1' as AuctionId, patch: { title: 'Vase', reserve: null }, version: 2 }],
        atMs: 5,
      },
      catalogue: { saleId: 'spring' as SaleId, limit: 100 },
      eventAt: { auctionId: 'a1' as AuctionId, seq: 4 },
      versions: { id: 'a1' as AuctionId, isSale: false, after: 1, span: 4 },
      earlierBidders: { id: 'a1' as AuctionId, isSale: true, after: 0, limit: 9 },
      concernedBidders: { id: 'a1' as AuctionId, isSale: false, after: 0, limit: 9 },
      outcome: { auctionId: 'a1' as AuctionId, bidderId: 'bob' as SubjectId },
      consignorAccounts: { bookId: 'spring', consignorId: 'cleo' as SubjectId, after: 0 },
      consignorChange: { groupId: group(1), changed: consignor('cleo'), after: 100 },
      consignorPage: { groupId: group(1), after: 'cleo' as SubjectId, limit: 9 },
      consignors: { ids: ['cleo' as SubjectId] },
      statementEvents: { bookId: 'spring', consignorId: 'cleo' as SubjectId, after: 7 },
      enteredBySeller: { bookId: 'spring', payerId: 'bob' as SubjectId },
      unlinkedPurchases: { bookId: 'spring', after: 0 },
      unsoldLots: { bookId: 'spring', after: '12A' },
      billingBook: { bookId: 'spring' },
      bookOffers: { bookId: 'spring', bidderId: 'bob' as SubjectId, nowMs: 5 },
      secondChance: { bookId: 'spring', purchaseId: 'spring:p1' },
      leftLots: { saleId: 'spring' as SaleId, after: '12A' },
      belowReserve: { saleId: 'spring' as SaleId },
      underbids: { saleId: 'spring' as SaleId },
      deletedReceipts: { saleId: 'spring' as SaleId },
      paddlesToCopy: { saleId: 'spring' as SaleId, after: 7 },
      standingExemptions: { personId: 'bob' as SubjectId },
      presentIds: { ids: ['bob' as SubjectId] },
      practiceCopies: { personId: 'bob' as SubjectId },
      hiddenSales: { saleIds: ['spring' as SaleId] },
      relistedLots: { bookId: 'spring' },
      billingFeed: { groupId: group(1), fromMs: 5, types: ['purchase_recorded'], limit: 9 },
      incidents: { groupId: group(0) },
      intent: { id: 'a' },
      openIntents: {},
      openPositions: { groupId: group(1), personIds: ['bob' as SubjectId], except: 'spring', after: '' },
      accountHistory: { bookId: 'spring', personId: 'bob' as SubjectId },
      clearing: { groupId: group(0), from: 'spring' },
      cashPayouts: { bookId: 'spring', fromMs: 1, toMs: 2 },
      mergedCustomers: { personIds: ['bob' as SubjectId] },
      bookEvents: { bookId: 'spring', after: 7, limit: 9 },
      bookPurchases: { bookId: 'spring', personId: 'bob' as SubjectId, after: 0, limit: 9 },
      booksOfPerson: { groupId: group(1), personId: 'bob' as SubjectId, after: 0, limit: 9 },
      purchase: { purchaseId: 'spring:p1' },
      invoice: { bookId: 'spring', invoiceId: 'spring:i2', upTo: 'spring:m3' },
      invoices: { bookId: 'spring', party: 'bob' as SubjectId, status: 'open', after: 7, limit: 9 },
      invoicesPaidBy: { bookId: 'spring', personIds: ['bob' as SubjectId] },
      waitingPayers: { bookId: 'spring', withOpen: true, after: 7, limit: 9 },
      payerAccounts: { bookId: 'spring', payerIds: ['bob' as SubjectId] },
      recipientKeptUntil: { groupId: group(0), personIds: ['ann'] },
      waitingSuppliers: { bookId: 'spring' },
      linkPreview: { bookId: 'spring', bidderId: 'ann' as SubjectId, intoId: 'bob' as SubjectId },
      actPreview: { bookId: 'spring', act: 'block' as const, bidderId: 'bob' as SubjectId },
      swapPreview: { bookId: 'spring', paddle: 1, withPaddle: 2 },
      siteWebhooks: {},
      groupSellers: { groupId: group(1) },
      unfinishedLots: { groupId: group(1), sellerId: 'sam' as SubjectId },
      lotFeed: { groupId: group(1), after: 5 },
      arrivals: { bookId: 'spring' },
      waitingPledges: { bookId: 'spring' },
      ownBill: { bookId: 'spring', guestId: 'bob' as SubjectId },
      openInvoicesTotal: { bookId: 'spring', payerId: 'bob' as SubjectId },
      paddleHolder: { bookId: 'spring', number: 1 },
      linkStakes: { bookId: 'spring', personIds: [] },
      billedPayers: { bookId: 'spring', personIds: [] },
      bookPayers: { bookId: 'spring', after: 7 },
      cardsOn: { groupId: group(0) },
      cardsNotLive: { groupId: group(0), after: '' },
      cardsOfPerson: { groupId: group(0), personId: 'bob' as SubjectId },
      soldLot: { bookId: 'spring', purchaseId: 'spring:p1', withPosition: true },
      releasePlan: { bookId: 'spring', purchaseId: 'spring:p1', isForAllLots: true },
      fundDisputes: { bookId: 'spring', payerId: 'ann' as SubjectId, paymentId: 'spring:m1' },
      undoneSetOff: { bookId: 'spring', payerId: 'ann' as SubjectId, transferId: 't1' },
      changedLots: { groupId: group(0), after: 0 },
      purchaseStanding: { bookId: 'spring', purchaseId: 'spring:p1' },
      undecidedPayments: { groupId: group(0), after: '' },
      paymentProblems: { groupId: group(0), bookId: 'spring', after: 'spring/bob' },
      savedCards: { bookId: 'spring', payerIds: ['bob' as SubjectId] },
      giving: { bookId: 'spring' },
      letter: { bookId: 'spring', kind: 'buyers' },
      closingBidders: { bookId: 'spring', auctionIds: ['spring:1' as AuctionId] },
      isWinSummarised: {
        bookId: 'spring',
        auctionId: 'spring:1' as AuctionId,
        buyerId: 'ann' as SubjectId,
        atMs: 1,
      },
      toldCloses: { saleId: 'spring' as SaleId, buyerIds: ['ann' as SubjectId] },
      bookMessages: { bookId: 'spring', personId: 'ann' as SubjectId },
      letterCause: { bookId: 'spring', seq: 3, recipient: 'ann' as SubjectId },
      supporters: { bookId: 'spring', after: 0 },
      lotProgress: { bookId: 'spring', after: '12A' },
      lotShares: { bookId: 'spring', after: '12A' },
      pledgeShares: { bookId: 'spring', after: 500 },
      lotHistories: { bookId: 'spring', lots: [{ id: 'spring:12A' as AuctionId, afterSeq: 3 }] },
      orderOutcomes: { bookId: 'nyx:gold', subject: 'ann' as SubjectId, session: 1, numbers: [7, 9] },
      ownTrades: { bookId: 'nyx:gold', subject: 'ann' as SubjectId, after: 7, upTo: 90, limit: 50 },
      streamTail: { groupId: group(1), kind: 'house', key: '', upTo: 900, limit: 50 },
      accountTail: { groupId: group(1), key: 'ann', limit: 64 },
      archivedTexts: { saleId: 'spring' as never, after: '12A' },
      closingRooms: { groupId: group(1), withinMs: 120_000 },
      roomRecovery: { saleId: 'spring' as never },
      viableBids: {
        groupId: group(1),
        bids: [
          { type: 'place_bid', subject: 'bob' as SubjectId, auctionId: 'spring:1' as AuctionId, amount: 1 },
        ],
      },
      isSaleArchived: { saleId: 'spring' as never },
      newestAuctions: { status: 'sold', after: '300', limit: 5 },
      bookSummaries: { groupId: group(1), personId: 'bob' as SubjectId, after: 7 },
      uninvoicedItems: { groupId: group(1), sellerId: 'sam' as SubjectId },
      offeredBooks: { groupId: group(1), personId: 'bob' as SubjectId },
      salesOfBidder: { groupId: group(1), bidderId: 'bob' as SubjectId },
      salesOfSeller: { groupId: group(1), sellerId: 'sam' as SubjectId },
      operatorIds: {},
      roleHolders: {},
      singleItems: { groupId: 0 as never, hasEnded: true, before: 300, limit: 50 },
      pledge: { bookId: 'spring', id: 'spring:l4' },
      pledges: { bookId: 'spring', kind: 'item', payerId: 'bob' as SubjectId, after: 7 },
      dueDeposits: { bookId: 'spring' },
      drawnFunds: { bookId: 'spring', id: 'spring:m4' },
      invoiceLine: { bookId: 'spring', lineId: 'spring:l4' },
      takings: { bookId: 'spring', fromMs: 1, toMs: 2, after: 0 },
      billingReadiness: { groupId: group(1) },
      debtsOfPerson: { groupId: group(1), personId: 'bob' as SubjectId, after: 0 },
      personPurchases: { groupId: group(1), personId: 'bob' as SubjectId, after: 7, skip: 2, limit: 9 },
      salePurchases: { bookId: 'spring', paddle: 3, withVoid: true, after: '12A', limit: 9 },
    } satisfies { [Name in keyof typeof reads]: ValueOf<(typeof reads)[Name]['args']> }
    for (const [name, read] of Object.entries(reads)) {
      const given = args[name as keyof typeof args]
      expect(read.args.decode(travel(read.args.encode(given as never)))).toEqual(given)
      expect(readOfCode(read.code)).toBe(read)
    }
    expect(reads.auctions.args.decode([null, null, null, 5])).toEqual({ limit: 5 })
    expect(new Set(Object.values(reads).map((read) => read.code)).size).toBe(Object.keys(reads).length)
  })

  it('LINK2: replies come back equal, each with its batch', () => {
    const replies: Reply[] = [
      { ok: true, type: 'server', epoch: 4 },
      ...rejectionCodes.map((code): Reply => ({ ok: false, code })),
      {
        ok: true,
        type: 'bid',
        auctionId: 'a1' as AuctionId,
        seq: 3,
        price: 5,
        askingBid: 6,
        you: { status: 'winning', maxBid: 9 },
      },
    ]
    const outcomes = [
      replies,
      'overloaded',
      replies.slice(0, 1),
      'unknown',
      'unavailable',
      'stopped',
    ] as const
    const done = encodeProposeDone(3, { kind: 'done', index: 12, outcomes })
    expect(answerOf(done, proposeAnswer)).toEqual({ index: 12, outcomes })
    expect(decodeReplyBody(encodeFailure(4, 'not_leader', { leaderId: 2, term: 9 }))).toEqual({
      type: 'failed',
      id: 4,
      failure: 'not_leader',
      leader: { leaderId: 2, term: 9 },
    })
    expect(decodeReplyBody(encodeFailure(4, 'stale'))).toMatchObject({ failure: 'stale' })
    const read = { applied: [{ groupId: group(1), index: 7 }], answer: ['x'] }
    expect(answerOf(encodeDone(5, readAnswer, read), readAnswer)).toEqual(read)
  })

  it('LINK2: pushed frames come back equal, secrets of the audit included', () => {
    expect(decodeFeed(encodeFeed(batch))).toEqual(batch)
    expect(decodeGap(encodeGap(group(1), 8))).toEqual({ groupId: 1, index: 8 })
    expect(decodeLeader(encodeLeader(group(1), { leaderId: 2, term: 3 }))).toEqual({
      groupId: 1,
      view: { leaderId: 2, term: 3 },
    })
    const members = [{ nodeId: 2, address: { host: 'state-2.example', port: 4100 } }]
    const welcome = { groups: [group(0), group(1)], members }
    expect(decodeWelcome(encodeWelcome(welcome))).toEqual(welcome)
    const known = { status: { ready: false, groups: [] }, members }
    expect(answerOf(encodeDone(1, statusAnswer, known), statusAnswer)).toEqual(known)
  })

  it('LINK2: damaged frames give a typed error or a whole value, never anything else', async () => {
    const frames: [Uint8Array, (body: Uint8Array) => unknown][] = [
      [
        encodeRequest({
          type: 'propose',
          id: 7,
          groupId: group(2),
          batches: [{ ageMs: 5, bytes: batchBytes(createAuction('a1'), placeBid('a1', 'bob', 5)) }],
        }),
        decodeRequest,
      ],
      [encodeRequest({ type: 'subscribe', id: 8, groupId: group(1), after: 99 }), decodeRequest],
      [encodeFeed(batch), decodeFeed],
      [
        encodeWelcome({ groups: [group(0)], members: [{ nodeId: 1, address: { host: 'h', port: 1 } }] }),
        decodeWelcome,
      ],
      [encodeLeader(group(1), { leaderId: 2, term: 3 }), decodeLeader],
      [
        encodeProposeDone(3, { kind: 'done', index: 1, outcomes: [[{ ok: true, type: 'done' }]] }),
        (body) => {
          const reply = decodeReplyBody(body)
          return reply.type === 'done' ? understood(() => proposeAnswer.decode(reply.answer)) : reply
        },
      ],
      [
        encodeRequest({
          type: 'read',
          id: 1,
          minIndexes: [],
          code: reads.auctions.code,
          args: reads.auctions.args.encode({ limit: 4 }),
        }),
        (body) => {
          const request = decodeRequest(body)
          return request.type === 'read'
            ? understood(() => readOfCode(request.code)?.args.decode(request.args))
            : request
        },
      ],
    ]
    const damage = fc.record({
      which: fc.nat(frames.length - 1),
      at: fc.nat(),
      byte: fc.nat(255),
      cut: fc.nat(),
    })
    await fc.assert(
      fc.property(damage, ({ which, at, byte, cut }) => {
        const [good, decode] = frames[which] as (typeof frames)[number]
        const bytes = Buffer.from(good)
        bytes[at % bytes.length] = byte
        try {
          decode(cut % 3 === 0 ? bytes.subarray(0, cut % bytes.length) : bytes)
        } catch (thrown) {
          expect(thrown).toBeInstanceOf(TransportError)
          expect((thrown as TransportError).code).toBe('malformed')
        }
      }),
      { numRuns: 5_000 },
    )
  })
})
