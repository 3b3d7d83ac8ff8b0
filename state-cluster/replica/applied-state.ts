/**
 * The machine's state as far as the log is applied, with its checkpoints and history.
 *
 * Invariant: `state` is the outcome of the checkpoint's rows and every entry after it up to `appliedIndex`, each
 * once and in order; what is read (views, history) is exactly as of that index. Raft decides order and commitment of
 * entries, the replica when a checkpoint begins.
 */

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
import { packTogether, unpack } from '../storage/pack.ts'
import { type Store, StoreError, type StoreWrite } from '../storage/store.ts'

/** So many pieces of changed rows stay with the machine: most rows of a busy auction change again soon. */
const piecesLeft = 256
/** How often `onProgress` is called while rows load. */
const progressEvery = 10_000

/** The state machine of a replica. The simulator wraps the real one, to watch it and to plant faults. */
export interface Machine {
  /** `index` is the entry's index in the log; the machine itself does not know it. */
  apply(state: State, entry: MachineEntry, index: number): Applied
  /** The state of a checkpoint's rows, in steps between which others have their turns. */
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
  /** Default the real one. */
  readonly machine?: Machine | undefined
  /** Rows with one commit of a checkpoint. */
  readonly pieceRows?: number | undefined
  /** Between two steps of the load, others have their turns. */
  readonly afterTurn: Timing['afterTurn']
  /** Rows loaded so far. */
  readonly onProgress?: (rows: number) => void
}

/** The first checkpoint of a new group: empty, so that all its members begin alike, whatever their builds. */
export function writeOfNewState(groupId: GroupId, position: LogPosition): StoreWrite {
  return writeOfCheckpoint(groupId, { ...position, stateHash: stateHash(emptyState()) })
}

/** An entry of the log that the machine cannot apply: the state is not to be used any more. */
export class EntryError extends Error {
  override readonly name = 'EntryError'
  /** `feature_unknown` where an upgrade helps, else `entry_not_applied`. */
  readonly code: 'feature_unknown' | 'entry_not_applied'
  readonly retryable = false
  readonly index: number
  readonly term: number

  constructor({ index, term }: Entry, cause: unknown) {
    const why = cause instanceof Error ? cause.message : String(cause)
    super(
      `entry ${index} of term ${term} cannot be applied: ${why} (if an upgrade does not help, and every node stops ` +
        `here: martillo state drop-entry, on each of them)`,
      { cause },
    )
    this.code = cause instanceof FeatureUnknownError ? cause.code : 'entry_not_applied'
    this.index = index
    this.term = term
  }
}

/** One for all: a crowd causes it thousands of times a second, and nobody reads its stack. */
export const archiveNeeded: Error = new Error('this read needs the archive')

export class AppliedState {
  #state: State
  readonly checkpointer: Checkpointer
  readonly history: History<StreamEvent>
  /** While this is false, a read that needs what has left memory throws `archiveNeeded`. */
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
  /** Changed rows that the last turn left, once rows are taken ahead of a checkpoint. */
  #gatherLeft: number | undefined
  /** Of the state that was released. */
  #lastHash: string | undefined

  private constructor({ store, groupId, machine, pieceRows, pause, state }: LoadedState) {
    this.#machine = machine
    this.#pieceRows = pieceRows
    this.checkpointer = new Checkpointer(store, groupId, pieceRows, pause)
    const position = this.checkpointer.position
    this.#state = state
    const hash = machine.stateHash(state)
    if (hash !== position.stateHash) {
      throw corrupt('checkpoint', `its state has the hash ${hash} instead of ${position.stateHash}`)
    }
    this.history = new History<StreamEvent>(store, groupId, historyCodec)
    state.past.connect({
      eventsAfter: (stream, position, limit) => {
        if (this.isArchiveOpen) return this.eventsAfter(stream, position, limit)
        if (this.history.has(stream)) throw archiveNeeded
        return []
      },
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
   * Loads the checkpoint, in steps that each have a turn of their own; nobody else may write rows of the group
   * meanwhile. Rejects with StoreError `corrupt` where a row is damaged or the state has another hash.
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

  /** `undefined` until an entry has opened it. */
  get ledger(): Ledger | undefined {
    return this.#ledger
  }

  #ledgerUpTo(position: number): Ledger | undefined {
    const { base, isOpen, seed } = this.#state.ledger
    return isOpen ? new Ledger({ ...this.#disk, base, seed, size: position - base }) : undefined
  }

  /**
   * Another state is about to take the place of this one: memory must not hold both. The facts of group and house
   * stay, and the hash.
   */
  release(): void {
    this.#lastHash = this.hash()
    const { group, house, limits } = this.#state
    this.#state = { ...emptyState(limits), group, house }
  }

  /** Up to here all that is removed may leave the disk: no start from the last checkpoint needs it. */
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

  /** Rows and events that the next checkpoint would write, or a few more. */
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

  /** Moves past the next entry of the log, a change of the members, and applies what the machine has to know of it. */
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
    try {
      return this.#machine.apply(this.state, decodeEntry(unpack(data)), entry.index)
    } catch (error) {
      // Some commands look at history: a disk that is damaged there is no fault of the entry, and dropping that would not help.
      if (error instanceof StoreError) throw error
      throw new EntryError(entry, error)
    }
  }

  /** Moves past the next entry of the log, one without commands. */
  pass(entry: Entry, confState?: ConfState): void {
    if (confState !== undefined) this.#confState = confState
    this.#moveTo(entry)
  }

  /**
   * After each turn: takes over what will hardly change again, and costs memory until then, and what has changed beyond
   * `piecesLeft`. So no turn has to take more than a few turns have changed.
   */
  gather(): void {
    this.#gather(takeFinished(this.state))
    const over = dirtyCount(this.state) - piecesLeft * this.#pieceRows
    if (over > 0) this.#gather(takeDirty(this.state, over))
  }

  /**
   * Takes some changed rows over from the machine, ahead of a checkpoint, so that no single turn has to take all: a piece,
   * and twice as many as have changed since the last call, so it ends under any load. A row that changes again is taken
   * again, so it is not done before a checkpoint is due. Gives whether that may begin.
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

  /** The state says which events exist. If the history lacks one of those, the disk is corrupt. */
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
    yield { kind, key, value: unpack(bytes) as Row['value'] }
    count += 1
    if (count % progressEvery === 0) onProgress?.(count)
  }
  onProgress?.(count)
}
