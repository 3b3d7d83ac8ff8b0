/**
 * An independent linearizability checker for history files.
 *
 * It checks that the responses that clients received are consistent with the log's order and with real time.
 * It knows only the format described in tests/sim/history.ts, and imports nothing from the product or the
 * simulator.
 */
import { isDeepStrictEqual } from 'node:util'

type Line = Record<string, unknown> & { readonly type: string }
type Answer = Record<string, unknown> & { readonly ok: boolean }

/** One request of a client, over all of its attempts. */
interface Operation {
  readonly op: number
  readonly key: string
  readonly fromMs: number
  /** The time of the first response. Infinite if the outcome is unknown. */
  untilMs: number
  readonly replies: Answer[]
  readonly refusals: Set<number>
  attempts: number
}

/** A request's place in the log: where it was accepted, or else where it first appears. */
interface Place {
  readonly group: number
  readonly index: number
  /** Counts commands across all logs, so that commands within one entry are ordered too. */
  readonly position: number
  readonly command: Line
  readonly reply: Answer
  /** The replies to all copies of the request. */
  readonly replies: readonly Answer[]
}

interface Event {
  readonly seq: number
  readonly type: string
  readonly requestId: string | undefined
  /** Set for a bid or a sale, and for an edit of an auction that has a price. */
  readonly price: number | undefined
  /** Set for `bids_opened`. */
  readonly bidCount: number | undefined
  /** Set for a removal of bids. */
  readonly seqs: readonly number[] | undefined
}

class Checker {
  readonly found: string[] = []
  readonly #operations = new Map<number, Operation>()
  readonly #places = new Map<string, Place>()
  readonly #events = new Map<string, Event[]>()
  readonly #reads: Line[] = []
  /** Accepted bids as the log has them, by auction: request and seq. */
  readonly #bids = new Map<string, Map<string, number>>()
  /** By lot, the bidders who left an absentee bid. */
  readonly #left = new Map<string, Set<string>>()
  #position = 0
  /** The newest entry of each group. */
  readonly #last = new Map<number, { readonly index: number; readonly atMs: number }>()

  take(line: Line): void {
    if (line.type === 'invoke') this.#invoke(line)
    else if (line.type === 'response') this.#response(line)
    else if (line.type === 'refused') this.#operation(line).refusals.add(line['attempt'] as number)
    else if (line.type === 'read') this.#reads.push(line)
    else if (line.type === 'entry') this.#entry(line)
  }

  judge(): void {
    this.#judgeOperations()
    this.#judgeRealTime()
    this.#judgeAuctions()
    this.#judgeReads()
  }

  #invoke({ op, attempt, atMs, command }: Line): void {
    const known = this.#operations.get(op as number)
    if (known !== undefined) {
      known.attempts = attempt as number
      return
    }
    this.#operations.set(op as number, {
      op: op as number,
      key: keyOf(command as Line),
      fromMs: atMs as number,
      untilMs: Number.POSITIVE_INFINITY,
      replies: [],
      refusals: new Set(),
      attempts: attempt as number,
    })
  }

  #response(line: Line): void {
    const operation = this.#operation(line)
    const reply = line['reply'] as Answer
    // After `outcome_unknown`, a copy that is still in flight may yet take effect.
    if (reply['code'] !== 'outcome_unknown')
      operation.untilMs = Math.min(operation.untilMs, line['atMs'] as number)
    operation.replies.push(reply)
  }

  #operation({ op }: Line): Operation {
    const operation = this.#operations.get(op as number)
    if (operation === undefined) throw new Error(`operation ${op} has no invocation`)
    return operation
  }

  #entry(line: Line): void {
    const { commands, replies, events } = line
    const { group, index, atMs } = line as Line & { group: number; index: number; atMs: number }
    const last = this.#last.get(group) ?? { index: 0, atMs: 0 }
    if (index <= last.index) this.found.push(`entry ${index} is out of order`)
    if (atMs < last.atMs) this.found.push(`entry ${index} is stamped before the last one`)
    this.#last.set(group, { index, atMs })
    for (const [at, given] of (commands as Line[]).entries()) {
      // The leader replaced the request with its refusal.
      const refused = given.type === 'refuse_command' ? ((given['request'] ?? {}) as Line) : given
      const command: Line =
        given.type === 'set_aside'
          ? { ...given, subject: given['sender'], requestId: given['request'] }
          : refused
      const reply = (replies as Answer[])[at] as Answer
      this.#position += 1
      if (command['requestId'] === undefined) continue
      const key = keyOf(command)
      const first = this.#places.get(key)
      const all = [...(first?.replies ?? []), reply]
      if (first !== undefined && (first.reply.ok || !reply.ok)) {
        if (first.reply.ok && !isLawfulRepeat(command, reply, first.reply))
          this.found.push(`${key} got another answer in entry ${index} than in entry ${first.index}`)
        this.#places.set(key, { ...first, replies: all })
        continue
      }
      this.#places.set(key, { group, index, position: this.#position, command, reply, replies: all })
      // An auctioneer bids for somebody else, and the event names that bidder.
      const requestId = String(command['requestId'])
      if (isOpenBid(command, reply)) this.#bidsOf(command['auctionId']).set(requestId, reply['seq'] as number)
      if (isLeftBid(command, reply)) {
        const auctionId = command['auctionId'] as string
        this.#left.getOrInsertComputed(auctionId, () => new Set()).add(String(command['subject']))
      }
    }
    this.#takeLeftBids(events as Line[])
    for (const event of events as Line[]) {
      const { seq, type, price, hammerPrice, bidCount, auction, secret } = event as Line & {
        auction?: { price?: number }
        secret?: { requestId: string }
      }
      const own = this.#events.getOrInsert(event['auctionId'] as string, [])
      own.push({
        seq: seq as number,
        type,
        requestId: secret?.requestId,
        seqs: event['seqs'] as number[] | undefined,
        price: (price ?? hammerPrice ?? auction?.price) as number | undefined,
        bidCount: type === 'bids_opened' ? (bidCount as number) : undefined,
      })
    }
  }

  /** Absentee bids are placed when the lot opens, and at no other time. */
  #takeLeftBids(events: readonly Line[]): void {
    const opens = (type: string): boolean => type === 'auction_opened' || type === 'lot_reopened'
    const opened = new Set(events.filter(({ type }) => opens(type)).map((event) => event['auctionId']))
    const made = new Map<unknown, number>()
    for (const event of events) {
      const { auctionId, secret, seq } = event as Line & { secret?: { requestId?: string } }
      const requestId = secret?.requestId ?? ''
      if (event.type !== 'bid_placed' || !requestId.startsWith('absentee-') || !opened.has(auctionId))
        continue
      const count = (made.get(auctionId) ?? 0) + 1
      made.set(auctionId, count)
      if (count <= (this.#left.get(auctionId as string)?.size ?? 0))
        this.#bidsOf(auctionId).set(requestId, seq as number)
    }
  }

  #bidsOf(auctionId: unknown): Map<string, number> {
    return this.#bids.getOrInsertComputed(auctionId as string, () => new Map())
  }

  /** Checks that an answered request is in the log with that reply, and that a refused one is not. */
  #judgeOperations(): void {
    for (const { op, key, replies, refusals, attempts } of this.#operations.values()) {
      const place = this.#places.get(key)
      for (const reply of replies) {
        if (place === undefined) this.found.push(`operation ${op} was answered and is not in the log`)
        else if (!isAnswerOf(place, reply))
          this.found.push(
            `operation ${op} was answered ${JSON.stringify(reply)}, not ${JSON.stringify(place.reply)}`,
          )
      }
      if (refusals.size === attempts && place !== undefined)
        this.found.push(`operation ${op} was refused ${attempts} times and is in the log`)
    }
  }

  /** Checks that a request comes later in the log than every request of its group that was answered before it started. */
  #judgeRealTime(): void {
    for (const group of this.#last.keys())
      this.#judgeOrder(this.#placed().filter(({ place }) => place.group === group))
  }

  #judgeOrder(placed: { readonly operation: Operation; readonly place: Place }[]): void {
    const ends = placed.filter(({ operation }) => operation.untilMs < Number.POSITIVE_INFINITY)
    ends.sort((a, b) => a.operation.untilMs - b.operation.untilMs)
    const begins = placed.sort((a, b) => a.operation.fromMs - b.operation.fromMs)
    let newest = 0
    let at = 0
    for (const { operation, place } of begins) {
      for (; at < ends.length; at++) {
        const end = ends[at] as (typeof ends)[number]
        if (end.operation.untilMs >= operation.fromMs) break
        newest = Math.max(newest, end.place.position)
      }
      if (place.position <= newest)
        this.found.push(
          `operation ${operation.op} is in the log before one that was answered before it was requested`,
        )
    }
  }

  #placed(): { operation: Operation; place: Place }[] {
    return [...this.#operations.values()].flatMap((operation) => {
      const place = this.#places.get(operation.key)
      return place === undefined ? [] : [{ operation, place }]
    })
  }

  /** Events have no gaps, and each accepted bid is exactly one of them, at the `seq` of its answer. */
  #judgeAuctions(): void {
    for (const [auctionId, events] of this.#events) {
      events.forEach(({ seq }, at) => {
        if (seq !== at + 1) this.found.push(`event ${at + 1} of ${auctionId} has seq ${seq}`)
      })
      const placed = events.filter(({ type }) => type === 'bid_placed')
      const bids = this.#bidsOf(auctionId)
      for (const { seq, requestId } of placed) {
        if (bids.get(requestId ?? '') !== seq)
          this.found.push(`seq ${seq} of ${auctionId} belongs to no accepted bid`)
      }
      if (new Set(placed.map(({ requestId }) => requestId)).size !== placed.length)
        this.found.push(`a bid of ${auctionId} counts twice`)
      for (const [key, seq] of bids) {
        if (!placed.some((event) => event.requestId === key && event.seq === seq))
          this.found.push(`the bid ${key} of ${auctionId} was accepted and is no event`)
      }
    }
  }

  /** Checks that a read reflects every request answered before it began, none made after it ended, and the state at its `seq`. */
  #judgeReads(): void {
    const seen = new Map<string, { untilMs: number; seq: number }[]>()
    const add = (auctionId: unknown, untilMs: number, seq: unknown): void => {
      if (typeof seq !== 'number' || untilMs === Number.POSITIVE_INFINITY) return
      const own = seen.getOrInsert(auctionId as string, [])
      own.push({ untilMs, seq })
    }
    const later: { auctionId: unknown; fromMs: number; seq: number }[] = []
    for (const { operation, place } of this.#placed()) {
      const { auctionId, seq } = place.reply as { auctionId?: string; seq?: number }
      add(auctionId, operation.untilMs, seq)
      if (isOpenBid(place.command, place.reply))
        later.push({ auctionId, fromMs: operation.fromMs, seq: seq as number })
    }
    for (const { auctionId, atMs, seq } of this.#reads) add(auctionId, atMs as number, seq)
    for (const read of this.#reads) {
      const { auctionId, fromMs, atMs } = read
      const seq = read['seq'] as number
      const floor = (seen.get(auctionId as string) ?? [])
        .filter(({ untilMs }) => untilMs < (fromMs as number))
        .reduce((most, one) => Math.max(most, one.seq), 0)
      if (seq < floor)
        this.found.push(`a read of ${auctionId} at ${atMs} shows seq ${seq}, ${floor} was known`)
      if (later.some((bid) => bid.auctionId === auctionId && bid.fromMs > (atMs as number) && bid.seq <= seq))
        this.found.push(`a read of ${auctionId} at ${atMs} shows a bid that was only requested later`)
      this.#judgeView(read, seq)
    }
  }

  #judgeView({ auctionId, view }: Line, seq: number): void {
    const events = (this.#events.get(auctionId as string) ?? []).slice(0, seq)
    const bids = events.filter(({ type }) => type === 'bid_placed' || type === 'bid_retracted')
    const standing = bids.reduce(
      (sum, { seqs, type }) => sum + (type === 'bid_placed' ? 1 : -(seqs?.length ?? 1)),
      0,
    )
    const { bidCount, price } = (view ?? { bidCount: 0 }) as { bidCount: number; price?: number }
    // Sealed bids produce no events. Only their number is published, at the close.
    const opened = events.find((event) => event.bidCount !== undefined)
    // A lower reserve can raise the price, because the leader's maximum then meets it.
    const setsPrice = (event: Event): boolean =>
      bids.includes(event) || (event.type === 'auction_edited' && event.price !== undefined)
    const last = events.findLast(setsPrice) ?? events.find(({ type }) => type === 'auction_sold')
    if (events.length < seq || (opened?.bidCount ?? standing) !== bidCount || last?.price !== price)
      this.found.push(`a read of ${auctionId} shows ${bidCount} bids and ${price} at seq ${seq}`)
  }
}

/**
 * Whether this is a valid reply to a retry. A retried creation returns the current auction or paddle. A late
 * copy of the first attempt may be refused.
 */
function isLawfulRepeat(command: Line, reply: Answer, first: Answer): boolean {
  const namesWhatIs = ['create_auction', 'enter_sale'].includes(command['type'] as string)
  if (reply.ok) return namesWhatIs || isDeepStrictEqual(reply, first)
  return command['ageMs'] === undefined || reply['code'] === 'outcome_unknown'
}

/**
 * Whether a response matches a reply in the log. For an accepted request it must be the acceptance or
 * `outcome_unknown`.
 */
function isAnswerOf({ reply: decided, replies }: Place, reply: Answer): boolean {
  if (!replies.some((one) => isDeepStrictEqual(one, reply))) return false
  return !decided.ok || reply.ok || reply['code'] === 'outcome_unknown'
}

/**
 * Whether the reply accepts a public bid. After a sealed bid, nobody leads and nobody is outbid. Withdrawing a
 * maximum gets the same kind of reply as a bid, but has no public event.
 */
function isOpenBid({ type }: Line, reply: Answer): boolean {
  if (type === 'withdraw_bid' || type === 'lower_maximum') return false
  return reply.ok && reply['type'] === 'bid' && (reply['you'] as Line)['status'] !== 'none'
}

/** Whether the reply accepts an absentee bid. */
function isLeftBid({ type }: Line, reply: Answer): boolean {
  return reply.ok && type === 'place_bid' && reply['seq'] === 0
}

function keyOf({ subject, requestId }: Record<string, unknown>): string {
  return `${subject} ${requestId}`
}

/** Returns the problems found in a history's lines. An empty result means that it is linearizable. */
export function judge(lines: Iterable<string>): readonly string[] {
  const checker = new Checker()
  for (const line of lines) if (line !== '') checker.take(JSON.parse(line) as Line)
  checker.judge()
  return checker.found
}
