/**
 * Spreads the fan-out to a large audience across event-loop iterations.
 *
 * Writing one event to 10,000 sockets takes about 70 ms, and bids must not wait for that. So sessions are
 * split into shards ("sections"), each with its own transport topics, and one iteration publishes to about
 * one full section. A section gets everything that has accumulated, in one write per socket.
 *
 * Invariant: sharding does not reorder a socket's frames, because its section is flushed ("released") before
 * anything else is sent to it, unless the socket is being closed.
 * Source: docs/internals/spec.md FLOW13.
 */
import type { AuctionId } from '../../../protocol/ids.ts'

/** Sockets per section and per iteration, which is about a millisecond of writing. */
export const sectionSockets = 128
/** A section with this many messages is flushed immediately, so bids slow down if fan-out cannot keep up. */
export const waitingMessages = 32

/** Identifies a published message by its event, or by the first event that a `resync` replaces. */
export interface Published {
  readonly auctionId: AuctionId
  readonly seq: number
}

interface Publication extends Published {
  readonly topic: string
  readonly message: string | Uint8Array
}

export interface SectionsContext {
  readonly sectionSockets: number
  readonly publish: (topic: string, message: string | Uint8Array) => void
  /** Calls `work` in the next turn of the event loop, or at the end of this one. */
  readonly afterTurn: (work: () => void) => void
  /** Calls `work` once everything published so far has been handed to the sockets. */
  readonly afterSweep: (work: () => void) => void
  /** Unsubscribes the sockets for which the transport has dropped a message. */
  readonly settleDropped: () => void
}

export interface Section {
  /** The prefix of the section's topic names. */
  readonly number: number
  /** Publishes the section's waiting messages. */
  readonly release: () => void
  size: number
  waiting: Publication[]
  /** The sum of the subscriber counts of all waiting messages. */
  deliveries: number
  /** Messages that the transport may still hold, oldest first: from before its last flush, and since. */
  leaving: Published[]
  published: Published[]
}

export class Sections {
  readonly #context: SectionsContext
  readonly #withRoom = new Set<Section>()
  /** The sections with waiting messages, longest-waiting first. */
  readonly #due = new Set<Section>()
  readonly #overdue = new Set<Section>()
  /** The sections whose messages the transport may still hold. */
  readonly #unswept = new Set<Section>()
  #count = 0
  #isTurnDue = false
  #isSweepAwaited = false

  constructor(context: SectionsContext) {
    this.#context = context
  }

  /** Assigns a session to a section. Sections are reused, so their number follows the peak session count. */
  seat(): Section {
    const [section = this.#open()] = this.#withRoom
    section.size += 1
    if (section.size === this.#context.sectionSockets) this.#withRoom.delete(section)
    return section
  }

  vacate(section: Section): void {
    section.size -= 1
    this.#withRoom.add(section)
  }

  /** Queues a message for `subscribers` sockets. Call `sweep` in the same event-loop iteration. */
  add(section: Section, publication: Publication, subscribers: number): void {
    section.waiting.push(publication)
    section.deliveries += subscribers
    this.#due.add(section)
    if (section.waiting.length === waitingMessages) this.#overdue.add(section)
  }

  /** Flushes the overdue sections immediately, and the others spread over event-loop iterations. */
  sweep(): void {
    for (const section of this.#overdue) this.#release(section)
    if (this.#isTurnDue) return
    let sockets = 0
    for (const section of this.#due) {
      if (sockets >= this.#context.sectionSockets) break
      sockets += Math.min(section.size, section.deliveries)
      this.#release(section)
    }
    if (this.#due.size === 0) return
    this.#isTurnDue = true
    this.#context.afterTurn(() => {
      this.#isTurnDue = false
      this.sweep()
    })
  }

  /** Lists the messages that a socket missed: `first`, which the transport dropped, and all later ones. */
  missedFrom({ leaving, published, waiting }: Section, first: Published): readonly Published[] {
    const all = [...leaving, ...published, ...waiting]
    const at = all.findIndex(({ auctionId, seq }) => auctionId === first.auctionId && seq === first.seq)
    return all.slice(Math.max(0, at))
  }

  #open(): Section {
    const section: Section = {
      number: this.#count++,
      release: () => this.#release(section),
      size: 0,
      waiting: [],
      deliveries: 0,
      leaving: [],
      published: [],
    }
    this.#withRoom.add(section)
    return section
  }

  #release(section: Section): void {
    const { waiting } = section
    if (waiting.length === 0) return
    section.waiting = []
    section.deliveries = 0
    section.published = section.published.concat(waiting)
    this.#due.delete(section)
    this.#overdue.delete(section)
    this.#unswept.add(section)
    for (const { message, topic } of waiting) {
      this.#context.settleDropped()
      this.#context.publish(topic, message)
    }
    if (!this.#isSweepAwaited) this.#forgetAfterSweep()
  }

  #forgetAfterSweep(): void {
    this.#isSweepAwaited = true
    this.#context.afterSweep(() => {
      this.#context.settleDropped()
      this.#isSweepAwaited = false
      for (const section of this.#unswept) {
        section.leaving = section.published
        section.published = []
        if (section.leaving.length === 0) this.#unswept.delete(section)
      }
      if (this.#unswept.size > 0) this.#forgetAfterSweep()
    })
  }
}
