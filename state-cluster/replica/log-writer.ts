/**
 * Persists Raft's entries, hard state and snapshots in the order in which Raft emits them.
 *
 *   MsgStorageAppend ─► store ─► its responses
 *        └─ with a snapshot ─► one commit: log replaced ─► rows to their places ─► the new state ─► its responses
 *
 * The responses of an append are released only when it and every earlier append are durable. A snapshot
 * replaces both the log and the state, and later appends wait until it is installed. Appends are also delayed
 * while checkpoints are falling behind.
 *
 * A bid's entry comes from leading.ts, through Raft, and becomes durable here. Once a majority has it,
 * replica.ts applies it.
 *
 * Source: docs/internals/raft.md, the caller's duties 1 to 4; docs/internals/spec.md STORE1, STORE5, STORE23,
 * SNAP2.
 */
import type { HardState, Message, Snapshot } from '../raft/index.ts'
import type { DiskLog, LogAppend, LogPosition } from '../storage/disk-log.ts'
import type { Store, StoreWrite } from '../storage/store.ts'

/** How far the commit index in the hard state row may lag behind the one stored with the entries. */
export const rowLagMax = 64

/** Installs the state of a snapshot whose rows have already been received. */
export interface SnapshotInstaller<Installed> {
  /** Returns the writes to commit together with the new log. Throws if the rows have not arrived. */
  begin(snapshot: Snapshot): { readonly position: LogPosition; readonly writes: readonly StoreWrite[] }
  /** Moves the rows to their places and loads the state, once that commit is durable. */
  finish(): Promise<Installed>
}

export interface LogWriterOptions<Installed> {
  readonly store: Store
  readonly log: DiskLog
  readonly installer: SnapshotInstaller<Installed>
  /** Called with the responses that may now be sent. */
  readonly written: (responses: readonly Message[]) => void
  /** A snapshot has replaced log and state. */
  readonly installed: (installed: Installed) => void
  /** How long to delay new entries before writing them. 0 means no delay. */
  readonly slowdownMs: () => number
  /** Called when a delay starts. */
  readonly slowed: (ms: number) => void
  readonly monotonicMs: () => number
  /** Calls `run` once, after `ms` milliseconds. */
  readonly after: (ms: number, run: () => void) => void
  /** Runs the work that follows a write. An exception stops the replica. */
  readonly run: (work: () => void) => void
  readonly failed: (error: unknown) => void
}

export class LogWriter<Installed> {
  readonly #options: LogWriterOptions<Installed>
  /** The latest hard state emitted by Raft. */
  #known: HardState
  /** The hard state that was last given to the store. */
  #given: HardState
  #isInstalling = false
  /** Appends that are waiting for a snapshot installation or a backpressure delay. */
  #held: Message[] = []
  /** When each write in flight began, oldest first. */
  readonly #writingSinceMs: number[] = []
  #lastWriteMs = 0

  constructor(options: LogWriterOptions<Installed>) {
    this.#options = options
    this.#known = options.log.initialState().hardState
    this.#given = this.#known
  }

  /** True while a snapshot is being installed, when neither the old nor the new state is usable. */
  get isInstalling(): boolean {
    return this.#isInstalling
  }

  /** How long the last write took, or how long the oldest one in flight has taken if that is longer. */
  get writeMs(): number {
    const nowMs = this.#options.monotonicMs()
    return Math.round(Math.max(this.#lastWriteMs, nowMs - (this.#writingSinceMs[0] ?? nowMs)))
  }

  /** Takes a MsgStorageAppend. */
  append(message: Message): void {
    if (this.#isInstalling) {
      this.#held.push(message)
      return
    }

    const { snapshot, term, vote } = message
    // A vote is never delayed, and it also releases the delayed appends before it.
    const isVote = term > 0 && (term !== this.#known.term || vote !== this.#known.vote)
    const isUrgent = snapshot !== null || isVote
    const waitMs = isUrgent || message.entries.length === 0 ? 0 : this.#options.slowdownMs()

    // The first delayed append starts the one timer that releases them all.
    if (waitMs > 0 && this.#held.length === 0) {
      this.#options.slowed(waitMs)
      this.#options.after(waitMs, () => this.#options.run(() => this.#release()))
    }

    // An append never overtakes one that is held.
    if (waitMs > 0 || this.#held.length > 0) this.#held.push(message)
    else this.#take(message)
    if (isUrgent) this.#release()
  }

  #take(message: Message): void {
    if (message.snapshot !== null) void this.#install(message)
    else this.#write(message)
  }

  /** Writes the held appends in order. */
  #release(): void {
    const held = this.#held
    this.#held = []
    for (const message of held) {
      if (this.#isInstalling) this.#held.push(message)
      else this.#take(message)
    }
  }

  #write({ entries, term, vote, commit, responses }: Message): void {
    const { store, log, written, run, failed, monotonicMs } = this.#options

    // Raft leaves term, vote and commit at 0 when none of them has changed.
    if (term > 0) this.#known = { term, vote, commit }
    const isDue = this.#isDue(entries.length > 0)
    if (entries.length === 0 && !isDue && responses.length === 0) return

    const known = this.#known
    const append: LogAppend = { entries, commit: known.commit, hardState: isDue ? known : undefined }
    if (isDue) this.#given = known

    const sinceMs = monotonicMs()
    this.#writingSinceMs.push(sinceMs)

    // The log settles before the responses leave, because Raft then reads these entries from the log.
    store.commit(log.writesOf(append)).then(
      () =>
        run(() => {
          this.#writingSinceMs.shift()
          // An append without data reaches no disk.
          if (entries.length > 0) this.#lastWriteMs = monotonicMs() - sinceMs
          log.settle(append)
          written(responses)
        }),
      failed,
    )
  }

  /**
   * Whether the hard state row must be written now. A changed term or vote always must.
   *
   * The commit index is stored with the next entries instead. A node with membership change k + 1 in its log
   * must know after a crash that change k is committed, or it would campaign with a configuration that is two
   * changes old. The commit index alone is not worth an fsync, because a restarted node learns it from the
   * leader. The row is still updated occasionally, so that a log that has lost its tail is detected.
   */
  #isDue(hasEntries: boolean): boolean {
    const { term, vote, commit } = this.#known
    if (term !== this.#given.term || vote !== this.#given.vote) return true
    return hasEntries && commit >= this.#given.commit + rowLagMax
  }

  /** Installs a snapshot, then writes its append and the appends that arrived meanwhile. */
  async #install(message: Message): Promise<void> {
    const { installed, run, failed } = this.#options
    this.#isInstalling = true
    try {
      const state = await this.#replaceState(message)
      this.#isInstalling = false
      run(() => {
        installed(state)
        this.#take({ ...message, snapshot: null })
        this.#release()
      })
    } catch (error) {
      this.#isInstalling = false
      failed(error)
    }
  }

  async #replaceState({ snapshot, term, vote, commit }: Message): Promise<Installed> {
    const { store, log, installer } = this.#options
    const { position, writes } = installer.begin(snapshot as Snapshot)

    const latest = term > 0 ? { term, vote, commit } : this.#known
    const hardState = { ...latest, commit: Math.max(latest.commit, position.index) }
    this.#known = hardState
    this.#given = hardState

    // One commit replaces the log and adopts the snapshot, so that a crash cannot separate them.
    await store.commit([...log.writesOfReplacement(position, hardState), ...writes])
    log.replaced(position, hardState)
    return await installer.finish()
  }
}
