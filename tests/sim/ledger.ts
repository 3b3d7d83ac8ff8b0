/**
 * The committed log, recorded from the first replica that applies each entry.
 *
 * It feeds the auditor and remembers each request's index. It reports a violation if another replica applies
 * a different entry at the same index, or reaches a different state.
 */
import {
  type Applied,
  decodeCommand,
  isPublic,
  keyOfEvent,
  type MachineEntry,
  type PlacedEvent,
  type PublicEvent,
  type Reply,
  type StreamId,
  streamRulesOf,
} from '../../state-cluster/machine/index.ts'
import type { Auditor } from './auditor.ts'
import type { Checks } from './checks.ts'
import { EventRules } from './event-rules.ts'

export interface LedgerEntry {
  readonly index: number
  readonly atMs: number
  readonly commandCount: number
  readonly hash: string
  readonly entry: MachineEntry
  readonly replies: readonly Reply[]
  /** Public events only. */
  readonly events: readonly PublicEvent[]
}

/**
 * The index and reply where a request was accepted, or else where it first appeared, and all replies that it
 * got.
 */
export interface Answered {
  readonly index: number
  readonly reply: Reply
  readonly replies: readonly Reply[]
}

interface Observed {
  readonly outboxSize: number
  /** All commands of the entry, also those that did not run because it was cut short. */
  readonly proposed?: MachineEntry['commands']
}

export class Ledger {
  readonly entries: LedgerEntry[] = []
  readonly answered = new Map<string, Answered>()
  /** Public events of each auction, by seq − 1. */
  readonly events = new Map<string, PublicEvent[]>()
  /** All other streams, by kind and key. */
  readonly streams = new Map<string, { readonly stream: StreamId; readonly events: PlacedEvent[] }>()
  /** All events, in order. */
  readonly journal: PlacedEvent[] = []
  readonly rules: EventRules
  readonly #byIndex = new Map<number, LedgerEntry>()
  readonly #checks: Checks
  readonly #auditor: Auditor

  constructor(checks: Checks, auditor: Auditor) {
    this.#checks = checks
    this.#auditor = auditor
    this.rules = new EventRules(checks)
  }

  get lastIndex(): number {
    return this.entries.at(-1)?.index ?? 0
  }

  get lastHash(): string {
    return this.entries.at(-1)?.hash ?? ''
  }

  hashAt(index: number): string | undefined {
    return this.#byIndex.get(index)?.hash
  }

  /** Called whenever a replica applies an entry. */
  applied(
    who: string,
    index: number,
    entry: MachineEntry,
    { replies, events, firstPosition, outboxCount, outboxSize, proposed }: Applied & Observed,
    hash: string,
  ): void {
    const known = this.#byIndex.get(index)
    if (known !== undefined) {
      this.#checks.hold(
        known.atMs === entry.atMs && known.commandCount === entry.commands.length,
        'one order',
        () =>
          `${who} applies another entry at ${index} (stamp ${entry.atMs}, ${entry.commands.length} commands; first seen: ${known.atMs}, ${known.commandCount})`,
      )
      this.#checks.hold(
        known.hash === hash,
        'same index, same hash',
        () => `${who} has ${hash} at ${index}, first seen: ${known.hash}`,
      )
      return
    }
    this.#checks.hold(
      index > this.lastIndex,
      'one order',
      () => `${who} applies an entry at ${index}, where there was none, after ${this.lastIndex}`,
    )
    const publicEvents = events.filter(isPublic)
    const line = {
      index,
      atMs: entry.atMs,
      commandCount: entry.commands.length,
      hash,
      entry,
      replies,
      events: publicEvents,
    }
    this.entries.push(line)
    this.#byIndex.set(index, line)
    for (const [at, event] of events.entries()) this.journal.push({ event, position: firstPosition + at })
    this.#noteAnswers(index, entry, replies)
    for (const [at, event] of events.entries()) {
      this.rules.see(event)
      if (!isPublic(event)) this.#keep({ position: firstPosition + at, event })
    }
    for (const event of publicEvents) {
      this.events.getOrInsert(event.auctionId, []).push(event)
    }
    this.#auditor.apply(
      index,
      { ...entry, proposed: proposed ?? entry.commands },
      replies,
      { events, firstPosition },
      { count: outboxCount, size: outboxSize },
    )
  }

  /** Returns the events of a stream other than an auction's, in order. */
  eventsOf(stream: StreamId): readonly PlacedEvent[] {
    return this.streams.get(nameOf(stream))?.events ?? []
  }

  #keep(placed: PlacedEvent): void {
    const stream = { kind: streamRulesOf(placed.event).code, key: keyOfEvent(placed.event) }
    const name = nameOf(stream)
    const own = this.streams.get(name)
    if (own === undefined) this.streams.set(name, { stream, events: [placed] })
    else own.events.push(placed)
  }

  #noteAnswers(index: number, { commands }: MachineEntry, replies: readonly Reply[]): void {
    commands.forEach((command, at) => {
      // A request that the leader refused is recorded too.
      const sent = command.type === 'set_aside' ? decodeCommand(command.original) : command
      const request = sent.type === 'refuse_command' ? sent.request : sent
      if (request === undefined || !('requestId' in request)) return
      if (command.type === 'create_auction' && replies[at]?.ok) this.rules.noteTerms(command)
      if (command.type === 'edit_auction' && replies[at]?.ok && command.patch.reserve !== undefined)
        this.rules.noteReserve(command.auctionId, command.patch.reserve)
      const key = requestKey(request)
      const reply = replies[at] as Reply
      const known = this.answered.get(key)
      const all = [...(known?.replies ?? []), reply]
      const isFirst = known === undefined || (!known.reply.ok && reply.ok)
      this.answered.set(key, isFirst ? { index, reply, replies: all } : { ...known, replies: all })
    })
  }
}

function nameOf({ key, kind }: StreamId): string {
  return `${kind} ${key}`
}

export function requestKey(of: { readonly subject: string; readonly requestId: string }): string {
  return `${of.subject} ${of.requestId}`
}
