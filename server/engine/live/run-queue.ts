/**
 * The one queue in which live reads wait to run. It works in the time that the scheduler has left after bids.
 *
 *   job ─► a lane for its urgency ─► a line for its client ─► a few jobs in each of the client's turns
 *
 * Lanes share the time equally, but the others get very little while an urgent one has work. None ever stops.
 * Source: docs/internals/load.md, "Live reads"; docs/internals/spec.md FRESH9, FRESH10, LOAD7.
 */
import { mapValues } from 'es-toolkit'
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Scheduler, WorkQueue } from '../../../lib/runtime/scheduler.ts'

const priorities = {
  staff: 'urgent',
  public: 'urgent',
  account: 'normal',
  staffLists: 'bulk',
  lists: 'bulk',
  /** These may wait long for other services, and must not fill the places of the rest. */
  polled: 'bulk',
  /** A returning page has its earlier responses, and marks them as out of date until they are confirmed. */
  restored: 'last',
} as const

export type LaneName = keyof typeof priorities

const hasOwnQueue = (name: LaneName): boolean =>
  Object.values(priorities).filter((priority) => priority === priorities[name]).length === 1

/** Clients of one lane whose jobs are in flight together. */
const concurrentTurns = 12
/** About one page's reads, so that their responses share a write. */
const jobsPerTurn = 8

interface Job {
  readonly addedMs: number
  readonly run: () => Promise<void>
}

interface Line {
  /** Since when the client has waited for its next turn. */
  readonly sinceMs: number
  readonly jobs: Job[]
}

class Lane {
  readonly #name: LaneName
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #work: WorkQueue
  /** In the order of their next turns. */
  readonly #lines = new Map<string, Line>()
  /** By client: when the oldest job of a turn in flight, or the oldest that a turn has left over, was added. */
  readonly #unfinished = new Map<string, number>()
  #workerCount = 0

  constructor(name: LaneName, clock: Pick<Clock, 'monotonicMs'>, work: WorkQueue) {
    this.#name = name
    this.#clock = clock
    this.#work = work
  }

  get hasWork(): boolean {
    return this.#lines.size > 0
  }

  add(client: string, run: Job['run']): void {
    const addedMs = this.#clock.monotonicMs()
    const line = this.#lines.getOrInsertComputed(client, () => ({ sinceMs: addedMs, jobs: [] }))
    line.jobs.push({ addedMs, run })
    if (this.#workerCount < Math.min(concurrentTurns, this.#lines.size + this.#unfinished.size))
      void this.#serve()
  }

  isWaitingSince(ms: number): boolean {
    const [next] = this.#lines.values()
    return next !== undefined && next.sinceMs <= ms
  }

  listUnfinishedSince(ms: number): string[] {
    return [...this.#unfinished].flatMap(([client, addedMs]) => (addedMs <= ms ? client : []))
  }

  async #serve(): Promise<void> {
    this.#workerCount += 1
    // The scheduler groups the turns of different clients. In a shared queue, more names would take time from other lanes.
    const worker = hasOwnQueue(this.#name) ? `${this.#name} ${this.#workerCount}` : this.#name
    while (this.hasWork) {
      // Through `add`, a group's turns stay in step. Each job checks the time itself.
      await new Promise<void>((resolve) => this.#work.add(worker, resolve))
      const [next] = this.#lines
      if (next !== undefined) await this.#runTurn(...next)
    }
    this.#workerCount -= 1
  }

  async #runTurn(client: string, { jobs }: Line): Promise<void> {
    const taken = jobs.splice(0, jobsPerTurn)
    this.#lines.delete(client)
    if (jobs.length > 0) this.#lines.set(client, { sinceMs: this.#clock.monotonicMs(), jobs })

    for (const { addedMs, run } of taken) {
      this.#unfinished.set(client, addedMs)
      if (!this.#work.mayContinue()) await this.#work.waitForTurn(this.#name)
      await run()
    }

    const [oldest] = this.#lines.get(client)?.jobs ?? []
    if (oldest === undefined) this.#unfinished.delete(client)
    else this.#unfinished.set(client, oldest.addedMs)
  }
}

/** One client's backlog makes only that client late, because the others pass it. */
export interface Lateness {
  readonly lanes: ReadonlySet<LaneName>
  readonly clients: ReadonlySet<string>
}

export class RunQueue {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #lanes: Readonly<Record<LaneName, Lane>>

  constructor(clock: Pick<Clock, 'monotonicMs'>, scheduler: Pick<Scheduler, 'openQueue'>) {
    const hasUrgentWork = (): boolean => this.#lanes.staff.hasWork || this.#lanes.public.hasWork
    const queues = {
      urgent: scheduler.openQueue(),
      normal: scheduler.openQueue(hasUrgentWork),
      // Apart from `normal`, so that a guest's bill does not pay for the time that a long list took.
      bulk: scheduler.openQueue(hasUrgentWork),
      last: scheduler.openQueue(() => true),
    }
    this.#clock = clock
    this.#lanes = mapValues(priorities, (priority, name) => new Lane(name, clock, queues[priority]))
  }

  /** `run` must never reject. */
  add(lane: LaneName, client: string, run: () => Promise<void>): void {
    this.#lanes[lane].add(client, run)
  }

  /** Finds where changes have waited for `ms` or longer. */
  findLateness(ms: number): Lateness {
    const sinceMs = this.#clock.monotonicMs() - ms
    const names = (Object.keys(priorities) as LaneName[]).filter(
      (name) => name !== 'polled' && name !== 'restored',
    )
    return {
      lanes: new Set(names.filter((name) => this.#lanes[name].isWaitingSince(sinceMs))),
      clients: new Set(names.flatMap((name) => this.#lanes[name].listUnfinishedSince(sinceMs))),
    }
  }
}
