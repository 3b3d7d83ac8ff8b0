/**
 * A test driver for the state machine, with a manual clock and shorthand commands.
 *
 * Each command is its own log entry and goes through the codec. `entries` is the whole log, so a test can
 * replay it.
 */
import { commitmentOf } from '../../../protocol/auctions/commitments.ts'
import type { AuctionId, RequestId, ServerId, SubjectId } from '../../../protocol/ids.ts'
import { defaultIncrements } from '../../../protocol/money.ts'
import { type Applied, entryVersion } from '../apply.ts'
import { decodeEntry, type EntryTuple, encodeEntry } from '../commands.ts'
import type { Command, Rejected, Reply, StreamEvent } from '../core/domain.ts'
import { fedPartOf } from '../core/events.ts'
import type { Limits } from '../core/limits.ts'
import type { AuctionTerms, BidKind } from '../engine/auctions/commands.ts'
import type { Standing } from '../engine/auctions/events.ts'
import type { BidAccepted } from '../engine/auctions/replies.ts'
import type { AuctionView } from '../engine/auctions/view.ts'
import { auctionView, standingOf } from '../engine/auctions/views.ts'
import { type OutboxEntry, outboxPage } from '../outbox.ts'
import type { State } from '../state.ts'
import { TestGroup } from './test-group.ts'

export const terms: AuctionTerms = {
  title: 'A thing',
  tags: [],
  format: 'english',
  currency: 'USD',
  openingBid: 100,
  durationMs: 60_000,
  increments: defaultIncrements('USD'),
}

/** The arbitrary time at which the test clock starts (epoch ms). */
export const startMs = 1_700_000_000_000

/** The conductor's heartbeat interval while a close is near. */
const pulseMs = 250

const nonce = '0123456789abcdef'.repeat(2)

type Managing = 'close_auction' | 'cancel_auction' | 'pause_auction' | 'resume_auction'

export class Sale {
  readonly group: TestGroup
  atMs = startMs
  readonly entries: EntryTuple[] = []
  /** All events so far that the feed carries to servers, in order. */
  readonly events: StreamEvent[] = []
  private requests = 0

  constructor(limits?: Limits) {
    this.group = new TestGroup(limits)
  }

  get state(): State {
    return this.group.state
  }

  /** Applies commands as one entry, with the current time as its timestamp. */
  apply(...commands: Command[]): Applied {
    const tuple = encodeEntry({ version: entryVersion, atMs: this.atMs, commands })
    this.entries.push(tuple)
    const applied = this.group.apply(decodeEntry(tuple))
    this.events.push(...fedPartOf(applied.events))
    return applied
  }

  ask(command: Command): Reply {
    return this.apply(command).replies[0] as Reply
  }

  /** Moves the clock forward. */
  pass(ms: number): this {
    this.atMs += ms
    return this
  }

  nextRequest(): RequestId {
    return `request-${++this.requests}` as RequestId
  }

  /** Creates an auction, by default for the seller `sam` on server `s1`. */
  auction(id = 'a1', change: Partial<AuctionTerms> = {}, server = 's1', seller = 'sam'): Reply {
    return this.ask({
      type: 'create_auction',
      subject: seller as SubjectId,
      requestId: this.nextRequest(),
      auctionId: id as AuctionId,
      serverId: server as ServerId,
      terms: { ...terms, ...change },
    })
  }

  bid(bidder: string, amount: number, kind: BidKind = 'max', auctionId = 'a1', requestId?: string): Reply {
    return this.ask({
      type: 'place_bid',
      subject: bidder as SubjectId,
      requestId: (requestId as RequestId | undefined) ?? this.nextRequest(),
      auctionId: auctionId as AuctionId,
      amount,
      kind,
    })
  }

  /** A bid that the test expects to be accepted. */
  accept(bidder: string, amount: number, kind: BidKind = 'max', auctionId = 'a1'): BidAccepted {
    const reply = this.bid(bidder, amount, kind, auctionId)
    if (!reply.ok || reply.type !== 'bid') throw new Error(`refused: ${JSON.stringify(reply)}`)
    return reply
  }

  /** A bid that the test expects to be refused. */
  refuse(bidder: string, amount: number, kind: BidKind = 'max', auctionId = 'a1'): Rejected {
    const reply = this.bid(bidder, amount, kind, auctionId)
    if (reply.ok) throw new Error(`accepted: ${JSON.stringify(reply)}`)
    return reply
  }

  /** Commits to a sealed bid. The nonce is always the same. */
  commit(bidder: string, amount: number, auctionId = 'a1'): Reply {
    const bid = { auctionId: auctionId as AuctionId, bidder: bidder as SubjectId, amount, nonce }
    return this.ask({
      type: 'commit_bid',
      subject: bid.bidder,
      requestId: this.nextRequest(),
      auctionId: bid.auctionId,
      commitment: commitmentOf(bid),
    })
  }

  reveal(bidder: string, amount: number, auctionId = 'a1'): Reply {
    return this.ask({
      type: 'reveal_bid',
      subject: bidder as SubjectId,
      requestId: this.nextRequest(),
      auctionId: auctionId as AuctionId,
      amount,
      nonce,
    })
  }

  withdraw(bidder: string, auctionId = 'a1'): Reply {
    return this.ask({
      type: 'withdraw_bid',
      subject: bidder as SubjectId,
      requestId: this.nextRequest(),
      auctionId: auctionId as AuctionId,
    })
  }

  buyNow(buyer: string, auctionId = 'a1'): Reply {
    return this.ask({
      type: 'buy_now',
      subject: buyer as SubjectId,
      requestId: this.nextRequest(),
      auctionId: auctionId as AuctionId,
    })
  }

  manage(type: Managing, by = 'sam', auctionId = 'a1', operator = false): Reply {
    return this.ask({
      type,
      subject: by as SubjectId,
      requestId: this.nextRequest(),
      operator,
      auctionId: auctionId as AuctionId,
    })
  }

  extend(byMs: number, by = 'sam', auctionId = 'a1'): Reply {
    return this.ask({
      type: 'extend_auction',
      subject: by as SubjectId,
      requestId: this.nextRequest(),
      operator: false,
      auctionId: auctionId as AuctionId,
      byMs,
    })
  }

  enlist(server = 's1', more: { readonly webhooksOnly?: true } = {}): Reply {
    return this.ask({ type: 'enlist_server', serverId: server as ServerId, ...more })
  }

  buyer(id: string, interests: readonly string[] = [], endpoint?: string): Reply {
    return this.ask({
      type: 'register_buyer',
      subject: id as SubjectId,
      requestId: this.nextRequest(),
      buyerId: id as SubjectId,
      serverId: 's1' as ServerId,
      name: `Buyer ${id}`,
      interests,
      ...(endpoint === undefined ? {} : { endpoint }),
    })
  }

  conduct(server = 's1', epoch = 1): Applied {
    return this.apply({ type: 'conduct', serverId: server as ServerId, epoch })
  }

  /**
   * Advances the clock to `atMs` with regular owner heartbeats, so that the state machine detects no outage.
   */
  runTo(atMs: number, server = 's1'): void {
    while (this.atMs + pulseMs < atMs) this.pass(pulseMs).conduct(server)
    this.atMs = atMs
    this.conduct(server)
  }

  view(id = 'a1'): AuctionView {
    const view = auctionView(this.state, id as AuctionId)
    if (view === undefined) throw new Error(`no auction ${id}`)
    return view
  }

  standing(bidder: string, id = 'a1'): Standing {
    return standingOf(this.state, id as AuctionId, bidder as SubjectId)
  }

  outbox(server = 's1', after = 0, limit = 1_000): readonly OutboxEntry[] {
    return outboxPage(this.state, server as ServerId, after, limit)
  }

  /** Continues from a checkpoint of all rows, as after a restart. */
  restart(): this {
    this.group.restart()
    return this
  }

  /** The types of the events from index `mark` of `events` onwards. */
  typesSince(mark: number): string[] {
    return this.events.slice(mark).map((event) => event.type)
  }
}
