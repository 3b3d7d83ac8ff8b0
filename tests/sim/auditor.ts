/**
 * Compares the state machine with a simple reference model, which is in model/.
 *
 * Every committed entry is also applied to the model, and both must give the same replies and events. The model
 * shares no code with the machine and uses plain lists, because clarity matters more than speed.
 *
 * Source: docs/internals/design.md, "What must never happen"; the state machine rules in
 * docs/internals/spec.md.
 */

import type { Command, MachineEntry, Reply, StreamEvent } from '../../state-cluster/machine/index.ts'
import { isOfArchive } from './archive-rule.ts'
import { isSame } from './checks.ts'
import { summariseEdit } from './edit-rule.ts'
import { isOfExchange } from './exchange-rule.ts'
import { alignGroup, endSilence, extendLot, freezePrice } from './model/deadlines.ts'
import { countPasses } from './model/house.ts'
import { restoreCutMaximums } from './model/limit-cuts.ts'
import { findLeastLoaded } from './model/live-servers.ts'
import { LongInterruptions } from './model/long-interruption.ts'
import { LostRooms } from './model/lost-room.ts'
import { Model, type ReportedEvent } from './model/model.ts'
import { notify } from './model/outbox.ts'
import { dropIdle } from './model/owners.ts'
import { predictReply } from './model/requests.ts'
import { isOfProof } from './proof-rule.ts'
import { isOfBooks, withoutPurchase } from './purchase-rule.ts'
import { RecoveryRule } from './recovery-rule.ts'
import { isOfRemoval } from './removal-rule.ts'

export class Auditor extends Model {
  readonly recovery: RecoveryRule = new RecoveryRule({
    servers: this.servers,
    lots: this.lots,
    sales: this.sales,
    nowMs: () => this.atMs,
    settings: () => this.settings,
    endSilence: (owner) => endSilence(this, owner),
    extend: (lot, closesAt) => extendLot(this, lot, closesAt, 'outage'),
    freezePrice: (lot, holdMs) => freezePrice(this, lot, this.atMs - this.readClock(lot), holdMs),
    loseBidders: (bidders) => this.lostRooms.lose(bidders, this.atMs),
  })
  readonly longInterruptions = new LongInterruptions()
  readonly lostRooms = new LostRooms()

  /** Applies one committed entry; returns the replies that it expects. */
  apply(
    index: number,
    { atMs, commands, proposed = commands }: MachineEntry & { readonly proposed?: readonly Command[] },
    replies: readonly Reply[],
    { events, firstPosition }: { readonly events: readonly StreamEvent[]; readonly firstPosition: number },
    outbox: { readonly count: number; readonly size: number },
  ): readonly Reply[] {
    this.checks.hold(atMs >= this.atMs, 'late is late', () => `entry ${index} is stamped before the last one`)
    const silentMs = atMs - this.atMs
    this.atMs = atMs
    this.passesBeforeEntry = countPasses(this)
    this.events = []
    this.outboxCount = 0
    this.exchange.see(commands, events)
    this.longInterruptions.beginEntry(this, proposed)
    this.recovery.beginEntry(silentMs, proposed)
    const expected = commands.map((command, at) =>
      isOfExchange(command) ? (replies[at] as Reply) : predictReply(this, command, replies[at]),
    )
    this.recovery.endEntry(this.events.map(({ type }) => type))
    for (const { auctionId, closesAt, reason, type } of [...this.events])
      if (closesAt !== undefined)
        alignGroup(
          this,
          this.lots.get(String(auctionId)),
          type === 'auction_extended' ? String(reason) : 'operator',
        )
    restoreCutMaximums(this)
    commands.forEach((command, at) => {
      this.checks.hold(isSame(replies[at], expected[at]), 'the auditor agrees', () => {
        const facts = `entry ${index}, ${JSON.stringify(command)}`
        return `${facts}: the machine replied ${JSON.stringify(replies[at])}, the auditor ${JSON.stringify(expected[at])}`
      })
    })
    this.#compareEvents(
      index,
      events.filter(
        (event) => !isOfArchive(event) && !isOfRemoval(event) && !isOfExchange(event) && !isOfProof(event),
      ),
    )
    this.purchases.see(index, events)
    const summaries = this.purchases.countSummaries(index, events)
    const sender = summaries > 0 && findLeastLoaded(this)
    if (sender) notify(this, sender, undefined, summaries)
    this.#seeRemoval(index, events, firstPosition)
    const { archiveAfterMs } = this.settings
    this.archive.see({ index, atMs, archiveAfterMs }, events.filter(isOfArchive))
    dropIdle(this)
    this.checks.hold(
      outbox.count === this.outboxCount,
      'the auditor agrees',
      () => `entry ${index} brought ${outbox.count} outbox entries, the auditor counts ${this.outboxCount}`,
    )
    this.checks.hold(
      outbox.size === this.outbox.length,
      'bounded',
      () => `after entry ${index} ${outbox.size} outbox entries wait, the auditor has ${this.outbox.length}`,
    )
    const [overdrawn] = this.sales.overdrawn()
    this.checks.hold(
      overdrawn === undefined,
      'nobody owes more than its limit',
      () => `after entry ${index} ${overdrawn}`,
    )
    return expected
  }

  #seeRemoval(index: number, events: readonly StreamEvent[], firstPosition: number): void {
    const endings: string[] = []
    for (const { type, ...event } of events) {
      const id = 'auctionId' in event ? (event.auctionId as string) : ''
      if (type === 'auction_sold' || type === 'auction_passed' || type === 'auction_cancelled')
        endings.push(id)
      if (type === 'lot_reopened' && endings.includes(id)) endings.splice(endings.indexOf(id), 1)
    }
    const moment = {
      index,
      atMs: this.atMs,
      firstPosition,
      historyForMs: this.settings.historyForMs,
      oldestOutboxMs: Math.min(Number.POSITIVE_INFINITY, ...this.outbox.map(({ atMs }) => atMs)),
      isInMemory: (id: string) => this.archive.isKept(id),
    }
    const gone = this.removal.see(moment, endings, events.filter(isOfRemoval))
    if (gone.length === 0) return
    // RemovalRule has checked that these notifications waited too long. They are dropped with their auction.
    const dropped = gone.filter((id) => this.outbox.some(({ lot }) => lot?.id === id))
    this.outboxEntries = this.outboxEntries.filter((entry) => !dropped.includes(entry.split(' ')[1] ?? ''))
  }

  #compareEvents(index: number, events: readonly StreamEvent[]): void {
    const real = events
      .filter((event) => !isOfBooks(event))
      .map(withoutPurchase)
      .map(canonical)
      .sort(byPlace)
    const model = this.events.sort(byPlace)
    this.checks.hold(isSame(real, model), 'the auditor agrees', () => {
      return `entry ${index} emitted ${JSON.stringify(real)}, the auditor expects ${JSON.stringify(model)}`
    })
  }

  /** The open lots whose result is overdue by more than heartbeats can explain. */
  listOverdue(): string[] {
    const owned = [...this.servers.values()].flatMap(({ lots }) => [...lots])
    return owned
      .filter(({ closesAt, status }) => status === 'open' && closesAt < this.atMs - 2_000)
      .map(({ id }) => id)
  }

  holdsLease(monitorId: string): boolean {
    return this.lease.monitorId === monitorId
  }
}

/**
 * Normalizes an event for comparison. The epoch is dropped, because it only identifies the history that the
 * event belongs to.
 */
function canonical(event: StreamEvent): ReportedEvent {
  if (event.type === 'auction_edited') return summariseEdit(event)
  const { epoch: _, ...rest } = event as unknown as ReportedEvent
  return rest
}

function byPlace(a: ReportedEvent, b: ReportedEvent): number {
  const placeOf = ({ act, auctionId, bidderId, number, object, request, seq, status, type }: ReportedEvent) =>
    JSON.stringify([type, auctionId, seq, bidderId, act, object, request, number, status])
  const one = placeOf(a)
  const other = placeOf(b)
  return one === other ? 0 : one < other ? -1 : 1
}
