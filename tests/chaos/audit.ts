/**
 * Audits a chaos test from outside. It is a pure function that knows only the public protocol.
 *
 * What bidders, watchers and webhooks received is compared with the history and views that the API returns
 * afterwards. Every finding names its rule, its auction and the facts.
 *
 * Source: docs/internals/design.md, "What must never happen"; docs/internals/spec.md BID, CLOSE, OUTAGE,
 * OUTBOX.
 */
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import type { PublicEventFrame } from '../../protocol/socket/server-frames.ts'
import { auditNotifications } from './audit-notifications.ts'
import { auditSale } from './audit-sale.ts'
import type {
  AuditedAuction,
  AuditedSale,
  BidRecord,
  Find,
  Finding,
  HistoryRow,
  Outage,
  Post,
  PrivateMessage,
  Rule,
  Watched,
} from './record.ts'

export interface AuditInput {
  readonly auctions: readonly AuditedAuction[]
  readonly bids: readonly BidRecord[]
  readonly watched: readonly Watched[]
  readonly privately: readonly PrivateMessage[]
  readonly outages: readonly Outage[]
  /** Absent: notifications are not part of this drill. */
  readonly posts?: readonly Post[]
  /** Absent: no sale is part of this drill. */
  readonly sale?: AuditedSale
  /** The server's minimum extension after an outage. Default: 5,000. */
  readonly extensionMinMs?: number
  /** Whether any server's failure extends every lot, by a recovery time that equals that minimum (FAIR1). */
  readonly hasRecovery?: boolean
}

export interface Verdict {
  readonly findings: readonly Finding[]
  readonly counts: Readonly<Record<string, number>>
}

/** The status that each closing event leads to. */
const ends: Readonly<Record<string, AuctionView['status']>> = {
  auction_sold: 'sold',
  auction_passed: 'passed',
  auction_cancelled: 'cancelled',
}

/** A close that was in flight when the fault began may still get a timestamp this much later. */
const underWayMs = 150
/** The server's default outage threshold. A longer gap in an owner's heartbeats is always an outage. */
const outageThresholdMs = 2_000

/** After this many extensions, a lot may have reached the limit of FAIR7. */
const certainExtensionsMax = 4

export function audit(input: AuditInput): Verdict {
  const findings: Finding[] = []
  const find = (rule: Rule, auctionId: string, facts: string): void => {
    findings.push({ rule, auctionId, facts })
  }
  const bidsByAuction = Map.groupBy(input.bids, ({ auctionId }) => auctionId)
  const watched = Map.groupBy(input.watched, ({ auctionId }) => auctionId)
  const privately = Map.groupBy(input.privately, ({ auctionId }) => auctionId)
  const stamps = [
    ...input.watched.flatMap(({ events }) => events.map(({ serverTime }) => serverTime)),
    ...input.auctions.flatMap(({ history }) => history.map(({ serverTime }) => serverTime)),
  ]
  const outages = input.outages.map((outage) => certainPart(outage, stamps))
  let extendedCount = 0
  const aliasesOf = new Map<string, ReadonlyMap<string, string>>()
  for (const auction of input.auctions) {
    const events = oneOrder(auction, watched.get(auction.id) ?? [], find)
    const aliases = whoIsWho(auction, find)
    aliasesOf.set(auction.id, aliases)
    bidsOf(auction, bidsByAuction.get(auction.id) ?? [], aliases, find)
    leadersOf(auction, find)
    outcomeOf(auction, events, aliases, find)
    const seenFrom = seenClosesAt(auction, watched.get(auction.id) ?? [])
    extendedCount += deadlinesOf(auction, events, seenFrom, { ...input, outages }, find)
    privatesOf(auction, privately.get(auction.id) ?? [], aliases, find)
  }
  if (input.posts !== undefined) auditNotifications(input.auctions, input.posts, find)
  const ofSale = input.sale === undefined ? {} : auditSale(input.sale, input.auctions, aliasesOf, find)
  const count = (answer: BidRecord['answer']): number =>
    input.bids.reduce((sum, bid) => sum + +(bid.answer === answer), 0)
  const named = (rule: Rule): number => findings.filter((finding) => finding.rule === rule).length
  return {
    findings,
    counts: {
      auctions: input.auctions.length,
      bidsAcknowledged: count('accepted'),
      bidsRefused: count('rejected'),
      bidsUnknown: count('unknown'),
      bidsInHistory: input.auctions.reduce((sum, { history }) => sum + history.length, 0),
      lost: named('acknowledged bid lost'),
      twice: named('bid counted twice'),
      late: named('late'),
      misattributed: named('misattributed'),
      eventsSeen: input.watched.reduce((sum, { events }) => sum + events.length, 0),
      eventsMissed: named('event missed'),
      outageExtensions: extendedCount,
      webhooks: input.posts?.length ?? 0,
      ...ofSale,
      findings: findings.length,
    },
  }
}

/**
 * Trims a group's outage to the part that is certain. It ends at the next timestamp, which a bidder on a busy
 * machine may see much later, and counts only if it exceeds the outage threshold (OUTAGE1).
 */
function certainPart(outage: Outage, stamps: readonly number[]): Outage {
  const { fromMs, toMs, isOfGroup = false } = outage
  if (!isOfGroup) return outage
  const backMs = stamps.reduce((first, ms) => (ms > fromMs + underWayMs ? Math.min(first, ms) : first), toMs)
  return { ...outage, toMs: backMs - fromMs > outageThresholdMs ? backMs : fromMs }
}

/** Checks that all watchers saw the same events with the same `seq` and no gaps. Returns the events by `seq`. */
function oneOrder(
  { id, view }: AuditedAuction,
  watched: readonly Watched[],
  find: Find,
): ReadonlyMap<number, PublicEventFrame> {
  const events = new Map<number, PublicEventFrame>()
  const texts = new Map<number, string>()
  for (const { watcher, firstSeq, events: seen, missed } of watched) {
    if (missed > 0) find('event missed', id, `${watcher} got ${missed} snapshots in place of events`)
    let last = firstSeq
    for (const event of seen) {
      if (event.seq !== last + 1) find('event missed', id, `${watcher} saw ${event.seq} after ${last}`)
      last = event.seq
      const text = JSON.stringify(Object.entries(event).sort(([a], [b]) => (a < b ? -1 : 1)))
      const known = texts.get(event.seq)
      if (known === undefined) {
        texts.set(event.seq, text)
        events.set(event.seq, event)
      } else if (known !== text)
        find('watchers differ', id, `${watcher} at ${event.seq}: ${text}, not ${known}`)
    }
    if (last !== view.seq) find('event missed', id, `${watcher} saw up to ${last} of ${view.seq}`)
  }
  return events
}

/** Maps aliases to bidders, using the history rows that each bidder sees as their own. */
function whoIsWho({ id, history }: AuditedAuction, find: Find): ReadonlyMap<string, string> {
  const aliases = new Map<string, string>()
  const seen = new Map<string, string>()
  for (const { seq, bidder: alias, own } of history) {
    for (const { bidder } of own) {
      if ((aliases.get(alias) ?? bidder) !== bidder || (seen.get(bidder) ?? alias) !== alias)
        find('misattributed', id, `${seq}: ${alias} is ${bidder}, and was ${aliases.get(alias)}`)
      aliases.set(alias, bidder)
      seen.set(bidder, alias)
    }
    if (own.length > 1) find('misattributed', id, `${seq} is shown as their own to ${own.length} bidders`)
  }
  return aliases
}

function bidsOf(
  { id, history }: AuditedAuction,
  bids: readonly BidRecord[],
  aliases: ReadonlyMap<string, string>,
  find: Find,
): void {
  const rows = new Map<string, HistoryRow[]>()
  const bySeq = new Map<number, HistoryRow>()
  let last = 0
  for (const row of history) {
    if (row.seq <= last) find('history out of order', id, `${row.seq} after ${last}`)
    last = row.seq
    bySeq.set(row.seq, row)
    for (const { requestId } of row.own) rows.getOrInsert(requestId, []).push(row)
  }
  for (const [requestId, same] of rows)
    if (same.length > 1)
      find('bid counted twice', id, `${requestId} at ${same.map(({ seq }) => seq).join(' and ')}`)
  for (const bid of bids) {
    const what = `${bid.requestId} of ${bid.bidder} for ${bid.amount}`
    const row = rows.get(bid.requestId)?.[0]
    if (bid.answer === 'rejected' && row !== undefined)
      find('refused bid counted', id, `${what} is at ${row.seq}`)
    if (bid.answer !== 'accepted') continue
    const there = bid.seq === undefined ? undefined : bySeq.get(bid.seq)
    const owner = row?.own.find(({ requestId }) => requestId === bid.requestId)
    if (row === undefined) {
      const holder = there && (there.own[0]?.bidder ?? aliases.get(there.bidder))
      if (there !== undefined && holder !== undefined && holder !== bid.bidder)
        find('misattributed', id, `${what}, acknowledged as ${bid.seq}, is there as a bid of ${holder}`)
      else find('acknowledged bid lost', id, `${what}, acknowledged as ${bid.seq}, is not in the history`)
    } else if (owner?.bidder !== bid.bidder)
      find('misattributed', id, `${what} is there as a bid of ${owner?.bidder}`)
    else if (row.seq !== bid.seq || owner.amount !== bid.amount)
      find(
        'acknowledged bid changed',
        id,
        `${what}, acknowledged as ${bid.seq}: ${row.seq} for ${owner.amount}`,
      )
  }
}

/** Checks the leader after each bid: the highest amount so far, with ties going to the earlier bid. */
function leadersOf({ id, history }: AuditedAuction, find: Find): void {
  let price = 0
  let lead: { readonly alias: string; readonly amount: number } | undefined
  for (const row of history) {
    if (row.price < price) find('price fell', id, `from ${price} to ${row.price} at ${row.seq}`)
    price = row.price
    const amount = row.own[0]?.amount
    if (amount === undefined) return
    if (lead === undefined || amount > lead.amount) lead = { alias: row.bidder, amount }
    if (row.highBidder !== lead.alias)
      find('wrong high bidder', id, `${row.highBidder} at ${row.seq}, not ${lead.alias} with ${lead.amount}`)
    if (row.price > lead.amount)
      find('wrong high bidder', id, `price ${row.price} above ${lead.amount} at ${row.seq}`)
  }
}

function outcomeOf(
  { id, view, history }: AuditedAuction,
  events: ReadonlyMap<number, PublicEventFrame>,
  aliases: ReadonlyMap<string, string>,
  find: Find,
): void {
  const ended = [...events.values()].filter(({ type }) => type in ends)
  if (ended.length > 1)
    find('more than one outcome', id, ended.map(({ type, seq }) => `${type} ${seq}`).join())
  const end = ended[0]
  if (!['sold', 'passed', 'cancelled'].includes(view.status)) {
    find('not closed', id, `${view.status}, closes at ${view.closesAt}`)
    return
  }
  if (end !== undefined) {
    if (ends[end.type] !== view.status)
      find('view differs from events', id, `${view.status}, not ${end.type}`)
    const after = [...events.keys()].filter((seq) => seq > end.seq)
    if (after.length > 0) find('more than one outcome', id, `events ${after} after the end at ${end.seq}`)
    const late = history.filter(({ seq }) => seq > end.seq)
    if (late.length > 0) find('late', id, `bids ${late.map(({ seq }) => seq)} after the end at ${end.seq}`)
  }
  for (const row of history) {
    const event = events.get(row.seq)
    if (event === undefined) continue
    const isSame =
      event.type === 'bid_placed' &&
      event.price === row.price &&
      event.bidder === row.bidder &&
      event.highBidder === row.highBidder
    if (!isSame) find('view differs from events', id, `${row.seq} is ${event.type} to watchers`)
  }
  const last = history.at(-1)
  if (view.status === 'passed' && last !== undefined && view.reserve !== 'not_met')
    find('wrong outcome', id, `passed with ${history.length} bids`)
  if (view.status !== 'sold') return
  if (last === undefined) find('wrong outcome', id, 'sold without a bid')
  else if (view.hammerPrice !== last.price || view.winner !== last.highBidder)
    find(
      'wrong outcome',
      id,
      `sold to ${view.winner} (${aliases.get(view.winner ?? '')}) for ${view.hammerPrice}, not to ${last.highBidder} for ${last.price}`,
    )
}

/** Returns the deadline when the first watcher subscribed, which may already have been extended. */
function seenClosesAt({ firstClosesAt }: AuditedAuction, watched: readonly Watched[]): number {
  const [first] = [...watched].sort((a, b) => a.firstSeq - b.firstSeq)
  return Math.max(firstClosesAt, first?.firstClosesAt ?? 0)
}

/**
 * Checks that no bid was accepted late, no auction closed early, and each outage was compensated once.
 * Returns the number of extensions.
 */
function deadlinesOf(
  { id, history, view, isClosedByOperator = false }: AuditedAuction,
  events: ReadonlyMap<number, PublicEventFrame>,
  seenFrom: number,
  input: AuditInput,
  find: Find,
): number {
  const { outages, extensionMinMs = 5_000, hasRecovery = false } = input
  const rows = new Map(history.map((row) => [row.seq, row]))
  const seqs = [...new Set([...events.keys(), ...rows.keys()])].sort((a, b) => a - b)
  /** The successive deadlines, each with the time from which it applied. */
  const deadlines = [{ fromMs: 0, closesAt: seenFrom }]
  let closesAt = seenFrom
  let extensions = 0
  let extendedMs = Number.NEGATIVE_INFINITY
  for (const seq of seqs) {
    const row = rows.get(seq)
    if (row !== undefined && row.serverTime >= closesAt)
      find('late', id, `bid ${seq} at ${row.serverTime}, ${row.serverTime - closesAt} ms after the close`)
    const event = events.get(seq)
    if (event?.type === 'auction_opened') {
      closesAt = event.closesAt
      deadlines.splice(0, 1, { fromMs: event.serverTime, closesAt })
    }
    if (event?.type === 'auction_extended') {
      if (event.reason === 'outage') {
        const fault = judgeExtension(event, { closesAt, extendedMs, extensions }, input)
        if (fault !== undefined) find('outage extension wrong', id, `${seq}: ${fault}`)
        extensions++
        extendedMs = event.serverTime
      }
      closesAt = event.closesAt
      deadlines.push({ fromMs: event.serverTime, closesAt })
    }
    if (event !== undefined && (event.type === 'auction_sold' || event.type === 'auction_passed'))
      if (event.serverTime < closesAt && !isClosedByOperator)
        find('closed early', id, `${closesAt - event.serverTime} ms before the close`)
  }
  if (view.closesAt !== closesAt && events.size > 0)
    find('view differs from events', id, `closes at ${view.closesAt}, not ${closesAt}`)
  for (const { fromMs, toMs, name, auctionIds, isOwnerDead } of outages) {
    const inForce = deadlines.findLast((deadline) => deadline.fromMs <= fromMs)
    if (inForce === undefined) continue
    const endedBy = [...events.values()].find(({ type }) => type in ends)
    const isOpenThen = endedBy === undefined || endedBy.serverTime > fromMs + underWayMs
    const owedUntilMs = isOwnerDead === true ? fromMs + extensionMinMs : toMs
    const isAffected = inForce.closesAt > fromMs && inForce.closesAt < owedUntilMs && isOpenThen
    if (!isAffected || auctionIds?.has(id) === false) continue
    const extended = [...events.values()].filter(
      (event) => event.type === 'auction_extended' && event.reason === 'outage' && event.serverTime > fromMs,
    )
    if (extended.length === 0 && !(hasRecovery && extensions >= certainExtensionsMax))
      find('outage extension missing', id, `closes at ${inForce.closesAt}, ${name} from ${fromMs} to ${toMs}`)
  }
  return extensions
}

/** Returns what is wrong with an extension for an outage. `before` describes the auction until then. */
function judgeExtension(
  { auctionId, closesAt, serverTime }: Extract<PublicEventFrame, { type: 'auction_extended' }>,
  before: { readonly closesAt: number; readonly extendedMs: number; readonly extensions: number },
  { extensionMinMs = 5_000, hasRecovery = false }: AuditInput,
): string | undefined {
  const leftMs = before.closesAt - serverTime
  const times = `${leftMs} ms were left, ${closesAt - serverTime} ms are`
  const mayBeLimited = hasRecovery && before.extensions >= certainExtensionsMax
  if (closesAt < serverTime + extensionMinMs && !mayBeLimited) return times

  // The later lots of a sale move too, to keep its stagger.
  if (hasRecovery && auctionId.includes(':')) return undefined
  if (leftMs > extensionMinMs) return times

  // The previous extension already compensated for all time lost before it.
  const movedMs = closesAt - before.closesAt
  const sinceMs = serverTime - before.extendedMs
  // A recovery or a wait may extend a lot while its owner's silence is still too short to count as an outage.
  if (movedMs <= sinceMs + (hasRecovery ? outageThresholdMs : 0)) return undefined
  return `by ${movedMs} ms, ${sinceMs} ms after the last one`
}

function privatesOf(
  { id, view, history }: AuditedAuction,
  bids: readonly PrivateMessage[],
  aliases: ReadonlyMap<string, string>,
  find: Find,
): void {
  const bidders = new Set(history.flatMap(({ own }) => own.map(({ bidder }) => bidder)))
  const winner = aliases.get(view.winner ?? '')
  for (const { bidder, type, seq } of bids) {
    if (type === 'won' && (view.status !== 'sold' || bidder !== winner))
      find('private frame wrong', id, `${bidder} received that it won at ${seq}; ${winner} did`)
    if (type === 'lost' && (bidder === winner || !bidders.has(bidder)))
      find('private frame wrong', id, `${bidder} received that it lost at ${seq}`)
  }
}
