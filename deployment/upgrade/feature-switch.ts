/**
 * Finishes an upgrade: switches the newest features on, unless something holds that back.
 *
 *   held ─► outdated ─► settling ─► backup ─► every group, one after the other ─► the job ends
 *
 * Every server runs this job. The switch is idempotent, so they need no agreement, and any of them completes a switch
 * that a kill has interrupted.
 *
 * Source: docs/internals/spec.md COMPAT15, COMPAT16.
 */
import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Backoff } from '../../lib/runtime/backoff.ts'
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { Drill } from '../../lib/runtime/drill.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { Service } from '../../lib/runtime/services.ts'
import { oldestPeer } from '../../lib/wire/oldest-peer.ts'
import { nameOutdatedProcesses, type UpgradeWait } from '../../server/index.ts'
import { type Cluster, ClusterError } from '../../state-cluster/index.ts'
import { deadlines } from '../process/settings.ts'
import { readSwitchState, type SwitchState, switchFeaturesOn } from './features.ts'
import { isHoldInForce } from './settings.ts'

const timing = {
  /** Orchestrators roll a failed deployment back by themselves, and the previous release cannot start after the switch. */
  clusterSettleMs: 600_000,
  pollMs: 1_000,
  overdueMs: 86_400_000,
  /** Each attempt may write until the disk is nearly full. */
  backupRetry: { baseMs: 2_000, maxMs: 600_000 },
}

export interface FeatureSwitchOptions {
  readonly cluster: Pick<Cluster, 'groups' | 'processes' | 'propose' | 'read'>
  /** Whether the deployment has other processes, which must first run this release for a while. */
  readonly isShared: boolean
  /** This process's value of `HOLD_MARTILLO_UPGRADE`. The cluster has those of the others. */
  readonly hold: string | undefined
  readonly dataDir: string
  readonly drill: Pick<Drill, 'isInDoubt' | 'reason'>
  /** Runs before the switch. If it rejects, the features stay off, and the operator sees its message. */
  readonly backUp?: () => Promise<void>
  readonly clock: Clock
  readonly logger: Logger
}

export class FeatureSwitch {
  readonly #options: FeatureSwitchOptions
  readonly #stopping = new AbortController()
  readonly #backoff = new Backoff(timing.backupRetry, Math.random)
  /** Keeps the start of the wait across restarts. */
  readonly #sincePath: string
  #sinceMs: number | undefined
  #wait: Omit<UpgradeWait, 'isOverdue'> | undefined
  /** When the switch is due, on the monotonic clock and as a date. Absent unless every process runs this release. */
  #due: { readonly monotonicMs: number; readonly date: string } | undefined
  #nextBackupMs = 0
  /** When no group had switched yet, as last seen. A backup of that moment still suits the previous release. */
  #lastOffMs: number | undefined

  constructor(options: FeatureSwitchOptions) {
    this.#options = options
    this.#sincePath = join(options.dataDir, 'upgrade-waits-since')
  }

  /** What holds the switch back, if anything does. */
  readonly readWait = (): UpgradeWait | undefined => {
    const nowMs = this.#options.clock.nowMs()
    return this.#wait && { ...this.#wait, isOverdue: nowMs - (this.#sinceMs ?? nowMs) >= timing.overdueMs }
  }

  /** Start this last, so that a start that fails can be undone. With `awaitsFirstTry`, the start includes the first attempt. */
  service(awaitsFirstTry: boolean): Service<{ readonly ended: Promise<void> }> {
    return {
      ...deadlines,
      name: 'feature switch',
      start: async () => {
        const firstTry = this.#try()
        if (awaitsFirstTry) await firstTry
        return { ended: this.#repeat(firstTry) }
      },
      stop: async ({ ended }) => {
        this.#stopping.abort()
        await ended
      },
    }
  }

  async #repeat(firstTry: Promise<boolean>): Promise<void> {
    const { signal } = this.#stopping
    for (let isDone = await firstTry; !isDone; isDone = await this.#try()) {
      await sleep(this.#options.clock, timing.pollMs, signal)
      if (signal.aborted) return
    }
  }

  /** Resolves with whether every group has every feature. It never rejects. */
  async #try(): Promise<boolean> {
    try {
      return await this.#advance()
    } catch (error) {
      this.#due = undefined
      if (!(error instanceof ClusterError)) this.#options.logger.error('feature_switch_failed', { error })
      return false
    }
  }

  async #advance(): Promise<boolean> {
    const { cluster, drill } = this.#options
    const state = await this.#readState()
    if (state === 'on') return await this.#finish()
    if (drill.reason === 'replaced' || drill.isInDoubt()) return false

    // Once one group has switched, there is no way back left to keep.
    if (state === 'off') {
      this.#sinceMs ??= await this.#keepSince()
      const mayGoOn = (await this.#isDue()) && (await this.#backUp()) && (await this.#isDue())
      if (!mayGoOn || this.#stopping.signal.aborted) return false
    }

    // The backup takes a while, and another server may have switched meanwhile.
    if ((await this.#readState()) !== 'on') await switchFeaturesOn(cluster)
    return (await this.#readState()) === 'on' && (await this.#finish())
  }

  async #readState(): Promise<SwitchState> {
    const askedMs = this.#options.clock.nowMs()
    const state = await readSwitchState(this.#options.cluster)
    if (state === 'off') this.#lastOffMs = askedMs
    return state
  }

  async #isDue(): Promise<boolean> {
    const { clock, cluster, hold, isShared } = this.#options
    if (isHoldInForce(hold)) return this.#waitFor('held', hold)
    if (!isShared) return true

    const processes = await cluster.processes()
    const otherHold = processes.map((one) => one.hold).find(isHoldInForce)
    if (otherHold !== undefined) {
      // The ten minutes then also bridge a restart of the process that has the hold.
      this.#due = undefined
      return this.#waitFor('held', otherHold)
    }

    const outdated = nameOutdatedProcesses(processes)
    if (outdated !== undefined) {
      this.#due = undefined
      return this.#waitFor('outdated', outdated)
    }

    this.#due ??= {
      monotonicMs: clock.monotonicMs() + timing.clusterSettleMs,
      date: new Date(clock.nowMs() + timing.clusterSettleMs).toISOString(),
    }
    return clock.monotonicMs() >= this.#due.monotonicMs || this.#waitFor('settling', this.#due.date)
  }

  async #backUp(): Promise<boolean> {
    const { backUp, clock } = this.#options
    if (clock.monotonicMs() < this.#nextBackupMs) return false
    try {
      await backUp?.()
      return true
    } catch (error) {
      this.#nextBackupMs = clock.monotonicMs() + this.#backoff.nextMs()
      return this.#waitFor('backup_failing', (error as Error).message)
    }
  }

  #waitFor(cause: UpgradeWait['cause'], detail: string): false {
    if (cause !== this.#wait?.cause) this.#options.logger.warn('features_off', { cause, detail })
    this.#wait = { cause, detail }
    return false
  }

  /** A folder that cannot be written must not stop the job. The wait then counts from this start. */
  async #keepSince(): Promise<number> {
    const keptMs = Date.parse(await readFile(this.#sincePath, 'utf8').catch(() => ''))
    if (!Number.isNaN(keptMs)) return keptMs

    const nowMs = this.#options.clock.nowMs()
    await writeFile(this.#sincePath, new Date(nowMs).toISOString(), { mode: 0o600 }).catch(() => undefined)
    return nowMs
  }

  async #finish(): Promise<true> {
    const { logger } = this.#options
    if (this.#lastOffMs !== undefined) {
      const before = new Date(this.#lastOffMs).toISOString()
      const effect = `release ${oldestPeer.release} can no longer open this data. It can restore a backup from before ${before}`
      logger.warn('features_switched_on', { before, effect })
    }

    this.#wait = undefined
    await rm(this.#sincePath, { force: true }).catch(() => undefined)
    return true
  }
}
