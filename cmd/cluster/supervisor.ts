/**
 * Restarts the processes of a local cluster, and reports each death: what died, and who took over.
 *
 * A death is handled alike whether `--chaos`, a person or a bug caused it.
 */
import { sleep, systemClock } from '../../lib/runtime/clock.ts'
import type { ClusterView, Failover } from '../../protocol/operating/cluster-view.ts'
import { describeFailedStart, type LocalCluster } from './local-cluster.ts'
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

/** Whether an id in the view belongs to a process. A replica's id is the number in its name, and any other's is the name. */
const hasId = ({ name }: ManagedProcess, id: string | number | undefined): boolean =>
  [id, `node-${id}`, `member-${id}`].includes(name)

/** A member is a node, a monitor and a server, and the view may show one of them down before the others. */
const isUp = (one: ManagedProcess, { monitors, nodes, servers }: ClusterView): boolean =>
  [...nodes, ...monitors, ...servers].every(({ id, status }) => status !== 'down' || !hasId(one, id))

export class Supervisor {
  readonly #deployment: LocalCluster
  readonly #events: SupervisorEvents
  readonly #stopping = new AbortController()
  /** Deaths that are not yet reported or made good. */
  #openDeaths = 0
  #view: ClusterView | undefined
  /** The last view in which each process was up. The cluster can notice a death before the supervisor does. */
  readonly #lastSeen = new Map<ManagedProcess, ClusterView>()

  constructor(deployment: LocalCluster, events: SupervisorEvents) {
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

    // A warning, such as of little disk space, does not go away by waiting.
    const hasOnlyWarnings =
      view.status === 'degraded' &&
      view.spare.nodes > 0 &&
      view.members?.some(({ health }) => health === 'warning') === true
    return (
      isComplete &&
      (view.status === 'healthy' || hasOnlyWarnings) &&
      view.monitors.some(({ status }) => status === 'active')
    )
  }

  /** Resolves with false if the signal came first. */
  async untilWhole(signal: AbortSignal): Promise<boolean> {
    while (!this.isWhole && !signal.aborted) await sleep(systemClock, 50, signal)
    return this.isWhole
  }

  /** The Raft leader or the active monitor. */
  find(kind: 'leader' | 'monitor'): ManagedProcess | undefined {
    const { monitors = [], nodes = [] } = this.#view ?? {}
    const member = {
      leader: nodes.find(({ status }) => status === 'leader'),
      monitor: monitors.find(({ status }) => status === 'active'),
    }[kind]
    return this.#deployment.all.find((one) => hasId(one, member?.id))
  }

  /** Ends the restarts. The processes keep running. */
  stop(): void {
    this.#stopping.abort()
  }

  async #keepLooking(): Promise<void> {
    const { signal } = this.#stopping
    while (!signal.aborted) {
      const view = await this.#deployment.readView()
      this.#view = view
      for (const one of this.#deployment.all)
        if (view !== undefined && one.isRunning && isUp(one, view)) this.#lastSeen.set(one, view)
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
    const { failovers = [], monitors = [], nodes = [], servers = [] } = this.#lastSeen.get(one) ?? {}
    this.#lastSeen.delete(one)
    const role = [...nodes, ...monitors].find((member) => hasId(one, member.id))?.status
    const isServer = servers.some((server) => hasId(one, server.id))
    const hasDuty = role === 'leader' || role === 'active' || isServer

    // A member has several duties, of which the report follows the most important.
    const kind = role === 'leader' ? 'leader' : isServer ? 'server' : 'monitor'
    const isOwn = (failover: Failover): boolean => failover.kind === kind && hasId(one, failover.from)
    const earlierMs = failovers.find(isOwn)?.at ?? 0
    const isTakeover = (failover: Failover): boolean => isOwn(failover) && failover.at > earlierMs
    return { name: one.name, role, cause, takeover: hasDuty ? this.#awaitTakeover(isTakeover) : undefined }
  }

  async #awaitTakeover(isTakeover: (failover: Failover) => boolean): Promise<Failover | undefined> {
    const { signal } = this.#stopping
    const untilMs = systemClock.monotonicMs() + takeoverMsMax
    while (!signal.aborted && systemClock.monotonicMs() < untilMs) {
      const found = this.#view?.failovers.find(isTakeover)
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
