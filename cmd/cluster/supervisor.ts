/**
 * Restarts the processes of a local cluster, and reports each death: what died, and who took over.
 *
 * A death is handled alike whether `--chaos`, a person or a bug caused it.
 */
import { sleep, systemClock } from '../../lib/runtime/clock.ts'
import type { ClusterView, Failover } from '../../protocol/cluster-view.ts'
import { type Deployment, describeFailedStart } from './deployment.ts'
import type { ManagedProcess } from './managed-process.ts'

const lookEveryMs = 250
/** A dead process stays down this long, so that the others must carry on without it, and people can see that. */
const downMs = 4_000
/** Without a majority or a standby, nobody takes over. The restart then waits no longer than this. */
const takeoverMsMax = 15_000
const restartDelayMsMax = 30_000

export interface Death {
  readonly name: string
  /** Its part just before it died, such as `leader` or `standby`. */
  readonly role: string | undefined
  readonly cause: string
  /** Absent if it had nothing to hand over. Otherwise resolves with its failover, or `undefined` if none came. */
  readonly takeover: Promise<Failover | undefined> | undefined
}

interface SupervisorEvents {
  /** Resolves when the death has been reported. The restart does not wait for that. */
  died(death: Death): Promise<void>
  restarted(process: ManagedProcess): void
  failedToStart(reason: string): void
}

/** The id of a process in the view: a node's number, and any other's name. */
const findId = ({ name }: ManagedProcess): string => name.replace(/^node-/, '')

export class Supervisor {
  readonly #deployment: Deployment
  readonly #events: SupervisorEvents
  readonly #stopping = new AbortController()
  /** Deaths that are not yet reported or made good. */
  #openDeaths = 0
  #view: ClusterView | undefined

  constructor(deployment: Deployment, events: SupervisorEvents) {
    this.#deployment = deployment
    this.#events = events
    void this.#keepLooking()
    for (const one of deployment.all) void this.#keepRunning(one)
  }

  get view(): ClusterView | undefined {
    return this.#view
  }

  /** Whether every process is up and has its part. */
  get isWhole(): boolean {
    const view = this.#view
    const { all, monitors, servers } = this.#deployment
    if (view === undefined || this.#openDeaths > 0 || !all.every(({ isRunning }) => isRunning)) return false
    const isComplete = view.servers.length >= servers.length && view.monitors.length >= monitors.length
    return isComplete && view.status === 'healthy' && view.monitors.some(({ status }) => status === 'active')
  }

  /** Resolves with false if the signal came first. */
  async untilWhole(signal: AbortSignal): Promise<boolean> {
    while (!this.isWhole && !signal.aborted) await sleep(systemClock, 50, signal)
    return this.isWhole
  }

  /** The Raft leader, the server with the most auctions, or the active monitor. */
  find(kind: Failover['kind']): ManagedProcess | undefined {
    const { monitors = [], nodes = [], servers = [] } = this.#view ?? {}
    const member = {
      leader: nodes.find(({ status }) => status === 'leader'),
      server: servers.toSorted((a, b) => b.auctions - a.auctions)[0],
      monitor: monitors.find(({ status }) => status === 'active'),
    }[kind]
    return this.#deployment.all.find((one) => findId(one) === String(member?.id))
  }

  /** Ends the restarts. The processes keep running. */
  stop(): void {
    this.#stopping.abort()
  }

  async #keepLooking(): Promise<void> {
    const { signal } = this.#stopping
    while (!signal.aborted) {
      this.#view = await this.#deployment.readView()
      await sleep(systemClock, lookEveryMs, signal)
    }
  }

  async #keepRunning(one: ManagedProcess): Promise<void> {
    const { signal } = this.#stopping
    for (;;) {
      const end = await one.ended()
      if (signal.aborted) return
      this.#openDeaths++
      const death = this.#describe(one, end.signal ?? `exit code ${end.code}`)
      const reported = this.#events.died(death)
      await Promise.all([death.takeover, sleep(systemClock, downMs, signal)])
      await this.#restart(one)
      void reported.then(() => this.#openDeaths--)
    }
  }

  #describe(one: ManagedProcess, cause: string): Death {
    const { failovers = [], monitors = [], nodes = [], servers = [] } = this.#view ?? {}
    const id = findId(one)
    const role = [...nodes, ...monitors].find((member) => String(member.id) === id)?.status
    const isServer = servers.some((server) => server.id === id)
    const hasDuty = role === 'leader' || role === 'active' || isServer
    const earlierMs = failovers.find(({ from }) => from === id)?.at ?? 0
    return { name: one.name, role, cause, takeover: hasDuty ? this.#awaitTakeover(id, earlierMs) : undefined }
  }

  async #awaitTakeover(id: string, earlierMs: number): Promise<Failover | undefined> {
    const { signal } = this.#stopping
    const untilMs = systemClock.monotonicMs() + takeoverMsMax
    while (!signal.aborted && systemClock.monotonicMs() < untilMs) {
      const found = this.#view?.failovers.find(({ at, from }) => from === id && at > earlierMs)
      if (found !== undefined) return found
      await sleep(systemClock, 50, signal)
    }
    return undefined
  }

  async #restart(one: ManagedProcess): Promise<void> {
    const { signal } = this.#stopping
    for (let delayMs = 1_000; !signal.aborted; delayMs = Math.min(2 * delayMs, restartDelayMsMax)) {
      const hasStarted = await one.start().then(
        () => true,
        () => false,
      )
      if (signal.aborted) return
      if (hasStarted) return this.#events.restarted(one)
      this.#events.failedToStart(await describeFailedStart(one))
      await sleep(systemClock, delayMs, signal)
    }
  }
}
