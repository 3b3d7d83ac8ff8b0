/**
 * The auditor's model of request de-duplication.
 *
 * It tracks the requests that the state machine must still remember, and also every request ever accepted, so
 * that a wrong reply to a retry is detected however late it comes. It uses plain lists and shares no code
 * with the machine.
 *
 * Source: docs/internals/spec.md REQUEST1 to REQUEST9.
 */

import { type Command, type Limits, limits, type Reply } from '../../state-cluster/machine/index.ts'

/**
 * Limits so low that requests are forgotten while clients still retry them, and auctions are archived while
 * bids still arrive. More refusals are kept, because their copies keep arriving for longer.
 */
export const simLimits: Limits = {
  ...limits,
  workPerEntryMax: 6,
  requestWindowMs: 45_000,
  requestsPerSubjectMax: 24,
  // Enough other requests to reach the low per-subject limit can pass while a server is paused.
  requestOwnTransitMs: limits.requestTransitMs,
  requestsMax: 120,
  refusalsPerSubjectMax: 128,
  serversMax: 8,
  endedAuctionsMax: 8,
  archivedRowsPerEntry: 4,
  archiveRowsPerMs: 1 / 64,
  archiveBurstMs: 200,
  archiveBidBurstMs: 150,
  outboxPerSubjectMax: 4,
  historyForMsMin: 1_000,
  historyStepMs: 1_000,
  historyHeldMsMax: 6_000,
}

/**
 * A retry of these commands always returns the current state of what they created (AUCTION6, SALE1, PADDLE2,
 * PADDLE8).
 */
const makers: readonly string[] = ['create_auction', 'create_sale', 'enter_sale', 'record_deposit']

export const namesWhatItMade = ({ type }: Pick<Command, 'type'>): boolean => makers.includes(type)

export interface RequestOf {
  readonly subject: string
  readonly requestId: string
  /** The request as text. Undefined if the leader refused it because not every replica could apply it. */
  readonly content: string | undefined
}

interface Entry extends RequestOf {
  readonly reply: Reply
  readonly atMs: number
}

/** Refusals that must be remembered, because a late copy of the request might otherwise be accepted. */
const remembered: readonly string[] = [
  'already_leading',
  'auction_closed',
  'auction_not_open',
  'set_aside',
  'bid_too_low',
  'bid_too_high',
  'no_bid',
  'quantity_invalid',
  'limit_exceeded',
  'not_paused',
  'state_changed',
  'sale_not_found',
  'sale_not_over',
  'not_admitted',
  'over_limit',
  'bidder_blocked',
  'deposit_short',
  'no_last_bid',
  'sale_moved_on',
  'reveal_early',
  'reveal_late',
]

/** Also remembered once the feature `lasting_refusals` is on. */
const rememberedLater: readonly string[] = ['buy_now_gone', 'amount_invalid']

export class RememberedRequests {
  hasLastingRefusals = false
  /** With corrections, a request refused as `bid_binding` could be accepted later. */
  hasCorrections = false
  hasFinalRefusals = false
  readonly #accepted = new Map<string, Entry>()
  #recent: Entry[] = []
  #refused: Entry[] = []
  /** The last accepted request in each row: a bidder in an auction, a managed auction, or a buyer. */
  readonly #last = new Map<string, Entry>()
  #forgottenMs = 0
  #refusalForgottenMs = 0

  /** Finds a remembered request, with the reply that a retry must get. */
  find({ subject, requestId }: RequestOf, atMs: number): Entry | undefined {
    const isFresh = (one: Entry): boolean => one.atMs >= atMs - simLimits.requestWindowMs
    this.#recent = this.#recent.filter(isFresh)
    this.#refused = this.#refused.filter(isFresh)
    const isIt = (one: Entry): boolean => one.subject === subject && one.requestId === requestId
    return this.#recent.find(isIt) ?? this.#refused.find(isIt)
  }

  /** Returns the request's reply if it is the last one accepted in this row. */
  lastAt(place: string, request: RequestOf): Reply | undefined {
    const last = this.#last.get(place)
    return last !== undefined && keyOf(last) === keyOf(request) && last.content === request.content
      ? last.reply
      : undefined
  }

  /** Forgets the last accepted request of a row. */
  leave(place: string): void {
    this.#last.delete(place)
  }

  /** Returns the request's first reply, if it was ever accepted. */
  everAccepted(request: RequestOf): Reply | undefined {
    return this.#accepted.get(keyOf(request))?.reply
  }

  /** Whether the reply to a request that was first sent `ageMs` ago may be forgotten by now. */
  mayBeForgotten(subject: string, ageMs: number, atMs: number): boolean {
    const isLost = (entries: readonly Entry[], perSubjectMax: number, forgottenMs: number): boolean => {
      const own = entries.filter((one) => one.subject === subject)
      const oldestMs = own.length >= perSubjectMax ? (own[0] as Entry).atMs : 0
      const untilMs = Math.max(forgottenMs, atMs - simLimits.requestWindowMs - 1)
      const sentMs = atMs - ageMs
      return (
        sentMs - simLimits.requestTransitMs <= untilMs || sentMs - simLimits.requestOwnTransitMs <= oldestMs
      )
    }
    return (
      isLost(this.#recent, simLimits.requestsPerSubjectMax, this.#forgottenMs) ||
      (this.hasFinalRefusals &&
        isLost(this.#refused, simLimits.refusalsPerSubjectMax, this.#refusalForgottenMs))
    )
  }

  note(request: RequestOf, reply: Reply, atMs: number, place: string | undefined): void {
    const entry = { ...request, reply, atMs }
    if (!reply.ok) {
      const later = [
        ...(this.hasLastingRefusals ? rememberedLater : []),
        ...(this.hasCorrections ? ['bid_binding'] : []),
      ]
      const codes = [...remembered, ...later]
      const isOfBid = this.hasFinalRefusals && place?.startsWith('bidder ') && reply.code !== 'terms_invalid'
      const mayTurn = codes.includes(reply.code) || reply.field !== undefined || isOfBid
      if (request.content !== undefined && !mayTurn) return
      if (this.hasFinalRefusals && this.#refused.length >= simLimits.refusalsMax)
        this.#refusalForgottenMs = (this.#refused[0] as Entry).atMs
      this.#refused = withinBounds([...this.#refused, entry], simLimits.refusalsPerSubjectMax)
      this.#refused = this.#refused.slice(-simLimits.refusalsMax)
      return
    }
    if (!this.#accepted.has(keyOf(request))) this.#accepted.set(keyOf(request), entry)
    if (place !== undefined) this.#last.set(place, entry)
    if (this.#recent.length >= simLimits.requestsMax) {
      this.#forgottenMs = (this.#recent[0] as Entry).atMs
      this.#recent = this.#recent.slice(1)
    }
    this.#recent = withinBounds([...this.#recent, entry], simLimits.requestsPerSubjectMax)
  }
}

function keyOf({ subject, requestId }: RequestOf): string {
  return `${subject} ${requestId}`
}

/** Drops the oldest entry of the newest entry's subject, if that subject has too many. */
function withinBounds(entries: Entry[], perSubject: number): Entry[] {
  const { subject } = entries.at(-1) as Entry
  const own = entries.filter((one) => one.subject === subject)
  return own.length > perSubject ? entries.filter((one) => one !== own[0]) : entries
}
