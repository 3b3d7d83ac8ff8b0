/**
 * The state machine's state at the last applied log entry, together with its checkpoints and event history.
 *
 * `state` is the result of loading the checkpoint and applying every later entry up to `appliedIndex`, each
 * once and in order. Reads of views and history reflect exactly that index.
 */

import { CodecError } from '../../lib/wire/codec.ts'
import type { Timing } from '../../lib/wire/timing.ts'
import type { AuctionId, GroupId } from '../../protocol/ids.ts'
import { Ledger } from '../ledger/ledger.ts'
import {
  type Applied,
  apply,
  decodeEntry,
  decodeHistory,
  dirtyCount,
  emptyState,
  encodeHistory,
  type FailurePlace,
  FeatureUnknownError,
  keyOfEvent,
  type MachineEntry,
  type PlacedEvent,
  type PublicEvent,
  type Row,
  type RowChange,
  requireEvents,
  restoring,
  rulesOfStream,
  type State,
  type StreamEvent,
  type StreamId,
  stateHash,
  streamCodes,
  streamRulesOf,
  takeDirty,
  takeFinished,
} from '../machine/index.ts'
import type { ConfState, Entry } from '../raft/index.ts'
import {
  Checkpointer,
  loadRows,
  type Pace,
  pieceRowsDefault,
  writeOfCheckpoint,
} from '../storage/checkpoint.ts'
import type { LogPosition } from '../storage/disk-log.ts'
import { History, type HistoryCodec } from '../storage/history.ts'
import { corrupt, partsOfRowName } from '../storage/layout.ts'
import { packTogether, unpack, unpackTogether } from '../storage/pack.ts'
import { type Store, StoreError, type StoreWrite } from '../storage/store.ts'

/** Changed rows left ungathered, in chunks of `pieceRows`. Most rows of a busy auction soon change again. */
const piecesLeft = 256
/** Rows loaded between two calls of `onProgress`. */
const progressEvery = 10_000

/** The state machine of a replica. The simulator wraps the real one to observe it and to inject bugs. */
export interface Machine {
  /** `index` is the entry's index in the log; the machine itself does not know it. */
  apply(state: State, entry: MachineEntry, index: number): Applied
  /** Rebuilds the state from a checkpoint's rows, yielding between steps so that other work can run. */
  restoring(rows: Iterable<Row>): Generator<unknown, State>
  stateHash(state: State): string
}

export const auctionMachine: Machine = {
  apply,
  restoring: (rows) => restoring(rows),
  stateHash,
}

const historyCodec: HistoryCodec<StreamEvent> = {
  kindOf: (event) => streamRulesOf(event).code,
  keyOf: keyOfEvent,
  hasPlaces: (kind) => rulesOfStream(kind)?.audience === 'all',
  placeOf: (event) => (event as PublicEvent).seq,
  isLast: (event) => streamRulesOf(event).lastEvents?.includes(event.type) === true,
  encode: encodeHistory,
  decode: (tuple, stream) => decodeHistory(stream, tuple),
}

interface LoadedState {
  readonly store: Store
  readonly groupId: GroupId
  readonly machine: Machine
  readonly pieceRows: number
  readonly pause: () => Promise<void>
  readonly state: State
}

export interface LoadOptions {
  readonly store: Store
  readonly groupId: GroupId
  /** Default: the production state machine. */
  readonly machine?: Machine | undefined
  /** Rows written per commit of a checkpoint. */
  readonly pieceRows?: number | undefined
  /** Used to yield to the event loop between two steps of the load. */
  readonly afterTurn: Timing['afterTurn']
  /** Rows loaded so far. */
  readonly onProgress?: (rows: number) => void
}

/**
 * The first checkpoint of a new group. It is empty so that all members start alike, whatever their version.
 */
export function writeOfNewState(groupId: GroupId, position: LogPosition): StoreWrite {
  return writeOfCheckpoint(groupId, { ...position, stateHash: stateHash(emptyState()) })
}

/** The state machine could not apply a log entry. The state must not be used afterwards. */
export class EntryError extends Error {
  override readonly name = 'EntryError'
  /** `feature_unknown` where an upgrade helps, else `entry_not_applied`. */
  readonly code: 'feature_unknown' | 'entry_not_applied'
  readonly retryable = false
  readonly index: number
  readonly term: number
  /** `undefined` if the entry could not be decoded. */
  readonly place: FailurePlace | undefined

  constructor({ index, term }: Entry, cause: unknown, place?: FailurePlace) {
    const why = cause instanceof Error ? cause.message : String(cause)
    super(
      `entry ${index} of term ${term} cannot be applied: ${why} (if another version does not help, run ` +
        `martillo state set-aside)`,
      { cause },
    )
    this.code = cause instanceof FeatureUnknownError ? cause.code : 'entry_not_applied'
    this.index = index
    this.term = term
    this.place = place
  }
}

/** A state that was computed from rows or entries with good checksums differs from the state that their writer had. */
export class StateHashError extends StoreError {
  constructor(message: string) {
    super('corrupt', message)
  }
}

/**
 * Whether the disk has failed or is damaged. An event that matches its checksum but cannot be decoded is a bug instead, which
 * costs only the requests that need the event.
 */
export function isDiskFault(error: unknown): error is StoreError {
  return error instanceof StoreError && !(error.cause instanceof CodecError)
}

/**
 * One shared instance, because it can be thrown thousands of times per second and its stack is never read.
 */
export const archiveNeeded: Error = new Error('this read needs the archive')

export class AppliedState {
  #state: State
  readonly checkpointer: Checkpointer
  readonly history: History<StreamEvent>
  /** While this is false, a read that needs data evicted from memory throws `archiveNeeded`. */
  isArchiveOpen = true
  readonly #disk: { readonly reader: Store; readonly groupId: GroupId }
  #ledger: Ledger | undefined
  readonly #machine: Machine
  readonly #pieceRows: number
  #appliedIndex: number
  #appliedTerm: number
  #confState: ConfState
  #removableTo: number
  /** Bytes of log entries applied since the last checkpoint began. */
  #bytesSinceCheckpoint = 0
  /** Changed rows that remained after the previous `gatherAhead` call. */
  #gatherLeft: number | undefined
  /** The hash of the state at the time of `release`. */
  #lastHash: string | undefined

  private constructor({ store, groupId, machine, pieceRows, pause, state }: LoadedState) {
    this.#machine = machine
    this.#pieceRows = pieceRows
    this.checkpointer = new Checkpointer(store, groupId, pieceRows, pause)
    const position = this.checkpointer.position
    this.#state = state
    const hash = machine.stateHash(state)
    if (hash !== position.stateHash) {
      const { message } = corrupt(
        'checkpoint',
        `its state has the hash ${hash} instead of ${position.stateHash}`,
      )
      throw new StateHashError(message)
    }
    this.history = new History<StreamEvent>(store, groupId, historyCodec, (placed) =>
      this.#ledger?.holds(placed),
    )
    state.past.connect({
      eventsAfter: (stream, position, limit) => {
        if (this.isArchiveOpen) return this.eventsAfter(stream, position, limit)
        if (this.history.has(stream)) throw archiveNeeded
        return []
      },
      lastEvents: (stream, limit, upTo) =>
        this.history.last(stream, { upTo: Math.min(upTo, this.#state.group.eventsMade), limit }),
      keyFrom: (kind, from) => this.history.keyFrom(kind, from),
    })
    this.#disk = { reader: store, groupId }
    this.#ledger = this.#ledgerUpTo(state.group.eventsMade)
    this.#removableTo = state.retention.removed.position
    this.#appliedIndex = position.index
    this.#appliedTerm = position.term
    this.#confState = position.confState
  }

  /**
   * Loads the checkpoint, one step per event-loop iteration. Nothing else may write the group's rows
   * meanwhile. Rejects with StoreError `corrupt` if a row is damaged or the state hash does not match.
   */
  static async open(options: LoadOptions): Promise<AppliedState> {
    const { store, groupId, machine = auctionMachine, afterTurn, onProgress } = options
    const { pieceRows = pieceRowsDefault } = options
    const pause = () => new Promise<void>((resolve) => afterTurn(resolve))
    const steps = machine.restoring(machineRows(store, groupId, onProgress))
    for (;;) {
      const step = steps.next()
      if (step.done === true) {
        return new AppliedState({ store, groupId, machine, pieceRows, pause, state: step.value })
      }
      await pause()
    }
  }

  get state(): State {
    return this.#state
  }

  /** `undefined` until a log entry has opened the ledger. */
  get ledger(): Ledger | undefined {
    return this.#ledger
  }

  #ledgerUpTo(position: number): Ledger | undefined {
    const { base, isOpen, seed } = this.#state.ledger
    return isOpen ? new Ledger({ ...this.#disk, base, seed, size: position - base }) : undefined
  }

  /**
   * Frees the state before a snapshot replaces it, so that memory never holds both. The `group` and `house`
   * records and the hash stay available.
   */
  release(): void {
    this.#lastHash = this.hash()
    const { group, house, limits } = this.#state
    this.#state = { ...emptyState(limits), group, house }
  }

  /** Like `release`, for a state that threw. Such a state cannot be hashed, so the checkpoint's hash stands in. */
  abandon(): void {
    this.#lastHash = this.checkpointer.position.stateHash
    const { group, house, ledger, limits } = this.#state
    this.#state = { ...emptyState(limits), group, house, ledger }
  }

  /** History removed up to this position may be deleted from disk: a restart will not need it. */
  get removableTo(): number {
    return this.#removableTo
  }

  get appliedIndex(): number {
    return this.#appliedIndex
  }

  /** The position of a checkpoint of the state as it is now. */
  get position(): LogPosition {
    return { index: this.#appliedIndex, term: this.#appliedTerm, confState: this.#confState }
  }

  get bytesSinceCheckpoint(): number {
    return this.#bytesSinceCheckpoint
  }

  /** An upper estimate of the rows and events that the next checkpoint would write. */
  get unsavedCount(): number {
    return dirtyCount(this.state) + this.checkpointer.gatheredCount + this.history.freshCount
  }

  hash(): string {
    return this.#lastHash ?? this.#machine.stateHash(this.state)
  }

  /** Applies the next entry of the log that carries commands. Throws EntryError, or StoreError where the disk is damaged. */
  apply(entry: Entry): Applied {
    return this.#run(entry, entry.data)
  }

  /** Applies a membership change entry and the state machine entry (`beside`) that it carries. */
  applyBeside(entry: Entry, confState: ConfState, beside: Uint8Array): Applied {
    this.#confState = confState
    return this.#run(entry, beside)
  }

  #run(entry: Entry, data: Uint8Array): Applied {
    const applied = this.#compute(entry, data)
    let position = applied.firstPosition
    const removedTo = this.#state.retention.removed.position
    for (const event of applied.events) this.history.add(event, position++, removedTo)
    this.#ledger ??= this.#ledgerUpTo(applied.firstPosition - 1)
    this.#ledger?.add(applied.events)
    this.#moveTo(entry)
    return applied
  }

  #compute(entry: Entry, data: Uint8Array): Applied {
    let decoded: MachineEntry | undefined
    try {
      decoded = decodeEntry(unpack(data))
      return this.#machine.apply(this.state, decoded, entry.index)
    } catch (error) {
      // Some commands read history. A damaged disk is not the entry's fault, so setting it aside would not help.
      if (isDiskFault(error)) throw error
      throw new EntryError(entry, error, decoded && (this.#state.failedAt ?? {}))
    }
  }

  /** Advances past a log entry that has no commands. */
  pass(entry: Entry, confState?: ConfState): void {
    if (confState !== undefined) this.#confState = confState
    this.#moveTo(entry)
  }

  /**
   * Called after each iteration. Hands the checkpointer the rows that are unlikely to change again, which
   * frees their memory, and any changed rows beyond `piecesLeft`. This limits the work of later iterations.
   */
  gather(): void {
    this.#gather(takeFinished(this.state))
    const over = dirtyCount(this.state) - piecesLeft * this.#pieceRows
    if (over > 0) this.#gather(takeDirty(this.state, over))
  }

  /**
   * Hands some changed rows to the checkpointer ahead of a checkpoint, so that no single iteration has to
   * take them all. Each call takes one chunk plus twice the rows changed since the last call, so gathering
   * finishes under any load. A row that changes again is gathered again, so call this only when a checkpoint
   * is due. Returns true when the checkpoint may start.
   */
  gatherAhead(): boolean {
    const count = dirtyCount(this.state)
    const share = this.#pieceRows + 2 * Math.max(0, count - (this.#gatherLeft ?? count))
    if (count <= share) return true
    this.#gather(takeDirty(this.state, share))
    this.#gatherLeft = count - share
    return false
  }

  /** Begins a checkpoint of the state as it is now; see `Checkpointer.run`. */
  checkpoint(onHeld: (position: LogPosition) => void, pace?: Pace): Promise<void> {
    this.#gatherLeft = undefined
    this.#gather(takeDirty(this.state))
    const { position } = this
    const removedTo = this.#state.retention.removed.position
    const events = this.history.freeze()
    this.#bytesSinceCheckpoint = 0
    return this.checkpointer.run(
      { ...position, stateHash: this.#machine.stateHash(this.state) },
      this.#ledger?.freezeAfter(events) ?? events,
      () => {
        this.#ledger?.thaw()
        this.history.thaw()
        this.#removableTo = removedTo
        onHeld(position)
      },
      pace,
    )
  }

  /** Public events of an auction with from ≤ seq < to. Throws `ReadRefusedError` if one has not happened. */
  events(auctionId: AuctionId, from: number, to: number): readonly PublicEvent[] {
    return this.#readEvents(auctionId, from, to).map(({ event }) => event as PublicEvent)
  }

  /** The position of an event of an auction. Throws `ReadRefusedError` if it has not happened. */
  positionOf(auctionId: AuctionId, seq: number): number {
    return this.#readEvents(auctionId, seq, seq + 1)[0]?.position ?? 0
  }

  /** The state records which events exist. If the history lacks one of them, the disk is corrupt. */
  #readEvents(auctionId: AuctionId, from: number, to: number): readonly PlacedEvent[] {
    if (from >= to) return []
    requireEvents(auctionId, this.#state.auctions.get(auctionId)?.seq ?? 0, from, to)
    return this.history.read({ kind: streamCodes.auction, key: auctionId }, from, to)
  }

  /** Events of a stream after a position, in order, at most `limit`. */
  eventsAfter(stream: StreamId, position: number, limit: number): readonly PlacedEvent[] {
    return this.history.after(stream, { after: position, upTo: this.#state.group.eventsMade, limit })
  }

  #gather(changes: readonly RowChange[]): void {
    for (const { kind, key, value } of changes)
      this.checkpointer.gather(kind, key, value === undefined ? undefined : packTogether(value))
  }

  #moveTo({ index, term, data }: Entry): void {
    this.#appliedIndex = index
    this.#appliedTerm = term
    this.#bytesSinceCheckpoint += data.length
  }
}

function* machineRows(store: Store, groupId: GroupId, onProgress: LoadOptions['onProgress']): Generator<Row> {
  let count = 0
  for (const [name, bytes] of loadRows(store, groupId)) {
    const [kind, key] = partsOfRowName(name)
    yield { kind, key, value: unpackTogether(bytes) as Row['value'] }
    count += 1
    if (count % progressEvery === 0) onProgress?.(count)
  }
  onProgress?.(count)
}
