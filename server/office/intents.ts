/**
 * Carries out work that spans several sales or Raft groups, which no single command can do.
 *
 * The intent is recorded first, and its state after each step. The server that took the request runs the steps. Any server
 * takes over an intent that has stopped moving, so the work also finishes after a crash. Staff can abandon work that cannot finish.
 * Source: docs/internals/spec.md INTENT1 to INTENT3.
 */
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { Metrics } from '../../lib/runtime/metrics.ts'
import type { GroupId, RequestId, SaleId, SubjectId } from '../../protocol/ids.ts'
import { type Cluster, ClusterError, type Rejected, reads } from '../../state-cluster/index.ts'
import { derive } from '../engine/http/derived-ids.ts'

const checkEveryMs = 3_000
/** A step that failed because of a bug is tried less often, so that it does not fill the log. */
const faultDelayMs = 60_000

interface Progress<State> {
  /** Must survive `JSON.stringify`, and hold no personal data. */
  readonly state: State
  readonly isDone: boolean
}

/**
 * Does a limited amount of work. It must be idempotent, because it can run again, also on two servers concurrently. A step
 * that throws is retried later. To give up, record why in the state and return `isDone`.
 */
type Step<State> = (state: State, id: string) => Promise<Progress<State>>

/**
 * Gives the work up. The result is saved as the next step, and later steps may take back what would otherwise stay half done.
 * The step that was due may have run in part. For work that is already being taken back, returns the state unchanged.
 */
type Abandon<State> = (state: State, by: SubjectId) => Progress<State>

/** The person or sale under which staff know the work. */
export type WorkSubject = { readonly personId: SubjectId } | { readonly saleId: SaleId }

export interface IntentKind<State> {
  readonly step: Step<State>
  readonly abandon: Abandon<State>
  readonly concerns: (state: State) => WorkSubject
}

export interface UnfinishedWork {
  readonly id: string
  readonly kind: string
  readonly startedAtMs: number
  /** Absent for a kind of a newer release. */
  readonly subject: WorkSubject | undefined
}

/** Every method rejects with `ClusterError`. A known `id` joins the existing intent, and `state` is then ignored. */
export interface IntentJob<State> {
  /** Resolves with the last state. If it rejects after the intent was recorded, the work continues in the background. */
  run(id: string, state: State): Promise<State>
  /** Resolves once the intent is recorded. */
  start(id: string, state: State): Promise<void>
  /** `undefined` if the intent is unknown, or finished long ago. */
  read(id: string): Promise<Progress<State> | undefined>
  /** See `Intents.abandon`. */
  abandon(id: string, how: (state: State) => Progress<State>): Promise<void>
  /** The unfinished intents of this kind. */
  list(): Promise<{ readonly id: string; readonly state: State }[]>
}

/** The same for every retry of a request. */
export const deriveIntentId = (kind: string, subject: SubjectId, requestId: RequestId): string =>
  derive('intent', kind, subject, requestId)

/** A request id that is the same whenever a step runs. */
export const deriveStepRequest = (intentId: string, label: string): RequestId =>
  derive('step', intentId, label) as RequestId

/** Throws if an incident has held the command back. Nothing was decided then, so the step must be retried rather than skipped. */
export function retryAfterIncident(reply: { readonly ok: true } | Rejected): void {
  if (!reply.ok && reply.code === 'set_aside')
    throw new ClusterError('unknown', 'an incident holds this work back')
}

interface IntentContext {
  readonly cluster: Cluster
  readonly clock: Clock
  readonly registry: Metrics
  readonly readAuctionTime: () => number
  readonly fault: (error: unknown, where: string) => void
}

type Saved = Progress<string> & { readonly id: string; readonly kind: string; readonly step: number }

export function measureIntents(metrics: Metrics, readOldestAgeMs: () => number): void {
  metrics.gauge({
    name: 'martillo_server_unfinished_work_age_seconds',
    help: 'Age of the oldest unfinished work across sales, such as a set-off; 0 if there is none',
    read: () => readOldestAgeMs() / 1_000,
  })
}

export class Intents {
  readonly #context: IntentContext
  readonly #kinds = new Map<string, IntentKind<unknown>>()
  /** When each open intent began, or was first seen here if it does not record that. As of the last look. */
  #startedAtMs: ReadonlyMap<string, number> = new Map()
  readonly #running = new Map<string, Promise<string>>()
  /** By id: the monotonic time before which an intent is left alone. */
  readonly #delayed = new Map<string, number>()
  readonly #stop = new AbortController()

  constructor(context: IntentContext) {
    this.#context = context
    measureIntents(context.registry, () => {
      const nowMs = context.readAuctionTime()
      return nowMs - Math.min(nowMs, ...this.#startedAtMs.values())
    })
  }

  /** Call before `start`. A released `kind` must keep reading the states that it has saved. */
  define<State>(kind: string, rules: IntentKind<State>): IntentJob<State> {
    const { cluster } = this.#context
    this.#kinds.set(kind, rules as IntentKind<unknown>)
    const begin = (id: string, state: State): Promise<Saved> =>
      this.#save({ id, kind, step: 0, state: JSON.stringify(state), isDone: false })
    const read: IntentJob<State>['read'] = async (id) => {
      const saved = await cluster.read(reads.intent, { id })
      return saved?.kind === kind ? { state: JSON.parse(saved.state), isDone: saved.isDone } : undefined
    }
    return {
      read,
      run: async (id, state) => JSON.parse(await this.#finish(await begin(id, state))),
      start: async (id, state) => this.#finishInBackground(await begin(id, state)),
      abandon: (id, how) => this.#abandon(id, how as (state: unknown) => Progress<unknown>),
      async list() {
        const found = []
        for (const open of await cluster.read(reads.openIntents, {})) {
          const progress = open.kind === kind ? await read(open.id) : undefined
          if (progress?.isDone === false) found.push({ id: open.id, state: progress.state })
        }
        return found
      },
    }
  }

  /** The open intents of every kind that are at least this old, oldest first. Rejects with `ClusterError`. */
  async listUnfinished(ageMsMin: number): Promise<UnfinishedWork[]> {
    const { cluster, readAuctionTime } = this.#context
    const found: UnfinishedWork[] = []
    for (const { id, kind, startedAtMs } of await this.#readOpen()) {
      const saved =
        readAuctionTime() - startedAtMs < ageMsMin ? undefined : await cluster.read(reads.intent, { id })
      if (saved?.isDone === false)
        found.push({
          id,
          kind,
          startedAtMs,
          subject: this.#kinds.get(kind)?.concerns(JSON.parse(saved.state)),
        })
    }
    return found.sort((one, other) => one.startedAtMs - other.startedAtMs)
  }

  /**
   * Gives up an intent of any kind, and resolves with true once nothing of it is half done. False: this server does not know
   * the intent or its kind. If it rejects with `ClusterError`, the taking back may continue in the background.
   */
  async abandon(id: string, by: SubjectId): Promise<boolean> {
    const saved = await this.#context.cluster.read(reads.intent, { id })
    const kind = saved && this.#kinds.get(saved.kind)
    if (kind !== undefined) await this.#abandon(id, (state) => kind.abandon(state, by))
    return kind !== undefined
  }

  async #abandon(id: string, how: (state: unknown) => Progress<unknown>): Promise<void> {
    let saved: Saved | undefined = await this.#context.cluster.read(reads.intent, { id })
    // A server that runs the intent may record its step first.
    while (saved?.isDone === false) {
      const { isDone, state } = how(JSON.parse(saved.state))
      const wanted: Saved = {
        id,
        kind: saved.kind,
        step: saved.step + 1,
        state: JSON.stringify(state),
        isDone,
      }
      saved = await this.#save(wanted)
      if (saved !== wanted) continue
      // A run from before would go on with the step that fails.
      await this.#running.get(id)?.catch(() => undefined)
      this.#delayed.delete(id)
      await this.#finish(saved)
      return
    }
  }

  async #readOpen() {
    const { cluster, readAuctionTime } = this.#context
    const open = (await cluster.read(reads.openIntents, {})).map((one) => ({
      ...one,
      startedAtMs: one.startedAtMs ?? this.#startedAtMs.get(one.id) ?? Math.round(readAuctionTime()),
    }))
    this.#startedAtMs = new Map(open.map(({ id, startedAtMs }) => [id, startedAtMs]))
    return open
  }

  start(): void {
    void this.#watch()
  }

  stop(): void {
    this.#stop.abort()
  }

  async #watch(): Promise<void> {
    const { clock, cluster, fault } = this.#context
    const { signal } = this.#stop
    // The first pass takes over everything, because this server may have left it unfinished.
    let seen: ReadonlySet<number> | undefined
    while (!signal.aborted) {
      try {
        const open = await this.#readOpen()
        for (const [id, untilMs] of this.#delayed)
          if (untilMs <= clock.monotonicMs()) this.#delayed.delete(id)
        for (const { id, kind, order } of open) {
          const isBusy = seen?.has(order) === false || this.#running.has(id) || this.#delayed.has(id)
          const saved =
            isBusy || !this.#kinds.has(kind) ? undefined : await cluster.read(reads.intent, { id })
          if (saved !== undefined) this.#finishInBackground(saved)
        }
        seen = new Set(open.map(({ order }) => order))
      } catch (error) {
        if (!(error instanceof ClusterError)) fault(error, 'intent')
      }
      await sleep(clock, checkEveryMs, signal)
    }
  }

  #finishInBackground(saved: Saved): void {
    this.#finish(saved).catch((error: unknown) => {
      if (error instanceof ClusterError) return
      this.#delayed.set(saved.id, this.#context.clock.monotonicMs() + faultDelayMs)
      this.#context.fault(error, 'intent')
    })
  }

  #finish(saved: Saved): Promise<string> {
    const { id } = saved
    return this.#running.getOrInsertComputed(id, () =>
      this.#runSteps(saved).finally(() => this.#running.delete(id)),
    )
  }

  async #runSteps(from: Saved): Promise<string> {
    const { id, kind } = from
    const { step } = this.#kinds.get(kind) as IntentKind<unknown>
    let saved = from
    while (!saved.isDone) {
      if (this.#stop.signal.aborted) throw new ClusterError('stopped', 'the server is closing')
      const { isDone, state } = await step(JSON.parse(saved.state), id)
      saved = await this.#save({ id, kind, step: saved.step + 1, state: JSON.stringify(state), isDone })
    }
    return saved.state
  }

  /** Returns what is recorded, which differs from `wanted` if another server was faster. */
  async #save(wanted: Saved): Promise<Saved> {
    const { cluster } = this.#context
    const reply = await cluster.propose(cluster.groups[0] as GroupId, { type: 'save_intent', ...wanted })
    if (reply.ok) return wanted
    const saved =
      reply.code === 'state_changed' ? await cluster.read(reads.intent, { id: wanted.id }) : undefined
    if (saved === undefined)
      throw new ClusterError('overloaded', `the intent was not recorded: ${reply.code}`)
    return saved
  }
}
