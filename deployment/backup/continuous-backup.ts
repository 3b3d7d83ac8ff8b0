/**
 * Runs the continuous backup of one process: loops that ship the log, snapshots and pictures, loops that check the result, and their metrics.
 */
import { setMaxListeners } from 'node:events'
import { join } from 'node:path'
import { Backoff } from '../../lib/runtime/backoff.ts'
import { sleep } from '../../lib/runtime/clock.ts'
import { Loop } from '../../lib/runtime/loop.ts'
import type { Metrics } from '../../lib/runtime/metrics.ts'
import { withDeadline } from '../../lib/runtime/services.ts'
import type { BackupHealth } from '../../protocol/operating/backup.ts'
import type { BackupSource } from '../../state-cluster/index.ts'
import { describeError } from './backup-error.ts'
import { pauseAfterCheck } from './chain.ts'
import { chooseMeteredPace, type Destination, freePace } from './destination.ts'
import { identifyKey, loadEncryption } from './encryption.ts'
import type { FolderDrill } from './folder-drill.ts'
import { openObjectStore } from './open-store.ts'
import { PictureShipper } from './picture-shipper.ts'
import type { BackupConfig } from './settings.ts'
import type { Deployment } from './snapshot.ts'
import { StateShipper } from './state-shipper.ts'
import { WakeWatch } from './wake-watch.ts'

/** How long a process that stops keeps trying to ship its last entries. */
const flushMs = 10_000
/** A snapshot is expensive, so one that fails is retried more and more rarely. */
const snapshotRetries = { baseMs: 1_000, maxMs: 5 * 60_000 }
const lastWalMs = 2_000
/** A backup that is this much further behind than its interval counts as failing. */
const lateMs = 60_000
const tickMs = 1_000
/** While changes are shipped, a mark is looked for this often. */
const busyLookMs = 5_000
const hourMs = 60 * 60_000

export interface ContinuousBackupOptions extends Pick<Destination, 'clock' | 'logger'> {
  readonly config: BackupConfig
  readonly deployment: Deployment
  readonly metrics: Metrics
  /** `lookForMark` is absent in a process without a node. */
  readonly folder: Pick<FolderDrill, 'drill'> & Partial<Pick<FolderDrill, 'lookForMark'>>
  /** Default: `measureBackup`. */
  readonly measure?: typeof measureBackup
  /** Set if every node has all pictures. Then only the node that ships the state ships them. */
  readonly sharesPictures?: boolean
  /** The node of this process, if it has one and it is open. */
  readonly source: () => BackupSource | undefined
}

export class ContinuousBackup {
  readonly #options: ContinuousBackupOptions
  readonly #destination: Destination
  readonly #abort: AbortController
  #pictures: PictureShipper | undefined
  readonly #countFailure: () => void
  readonly #snapshotBackoff = new Backoff(snapshotRetries, Math.random)
  #snapshotRetryAtMs = 0
  #checkDueMs = 0
  #wakeWatch: WakeWatch | undefined
  #lastLook: { readonly atMs: number; readonly head: string | undefined } | undefined
  #checkedAtMs: number | undefined
  /** The last error of each loop that is failing. */
  readonly #failures = new Map<string, string>()
  #checkLoop: Loop | undefined
  #state: StateShipper | undefined
  #openWal: Parameters<StateShipper['followPostgres']>[0]
  #loops: readonly Loop[] = []
  #snapshotLoop: Loop | undefined

  /** Does not contact the destination, so that a bucket that is down cannot keep a sale from starting. */
  static async open(location: string, options: ContinuousBackupOptions): Promise<ContinuousBackup> {
    const { clock, config, logger } = options
    const abort = new AbortController()
    setMaxListeners(0, abort.signal)
    const store = await openObjectStore(location, config.backupS3Endpoint, config.s3Access)
    const encrypt = await loadEncryption({ recipient: config.backupRecipient })
    const keyId = identifyKey(config.backupRecipient)
    const pace = store.isMetered && { pace: chooseMeteredPace(config.backupIntervalMs) }
    return new ContinuousBackup(
      options,
      { store, encrypt, keyId, signal: abort.signal, clock, logger, ...pace },
      abort,
    )
  }

  constructor(options: ContinuousBackupOptions, destination: Destination, abort: AbortController) {
    const { clock, measure = measureBackup, metrics, sharesPictures = false } = options
    this.#options = options
    this.#destination = destination
    this.#abort = abort
    if (!sharesPictures) this.#pictures = this.#createPictureShipper()
    this.#countFailure = measure(metrics, {
      lagMs: () => Math.max(this.#state?.lagMs ?? 0, this.#pictures?.lagMs ?? 0),
      isRestorable: () => this.#state?.isRestorable ?? false,
      snapshotAgeMs: () => Math.max(0, clock.nowMs() - (this.#state?.snapshotAtMs ?? Infinity)),
      checkedAtMs: () => this.#checkedAtMs ?? 0,
    })
  }

  #createPictureShipper(): PictureShipper | undefined {
    const { picturesDir } = this.#options.deployment
    return picturesDir === undefined ? undefined : new PictureShipper(picturesDir, this.#destination)
  }

  /** Only the node that ships the state reports a lag. */
  readHealth(): BackupHealth {
    const state = this.#state
    if (state === undefined) return { state: 'starting' }
    const lagMs = Math.round(Math.max(state.lagMs, this.#pictures?.lagMs ?? 0))
    const isLate = lagMs > this.#options.config.backupIntervalMs + lateMs
    const problem =
      [...this.#failures.values()][0] ??
      state.problem ??
      (isLate ? `it is ${Math.round(lagMs / 1_000)} s behind` : undefined)
    const checkedAt = this.#checkedAtMs
    const isGood = state.isRestorable && checkedAt !== undefined
    return {
      ...(problem === undefined ? { state: isGood ? 'good' : 'starting' } : { state: 'failing', problem }),
      lagMs,
      ...(checkedAt !== undefined && { checkedAt }),
    }
  }

  /** `hasAfterSale`: this process runs the after-sale services. If they use the embedded PostgreSQL, its WAL is shipped. */
  async start(hasAfterSale = false): Promise<void> {
    if (hasAfterSale) {
      const { findEmbeddedUrl, WalReader } = await import('../../services/after-sale/index.ts')
      const folder = join(this.#options.deployment.dataDir, 'after-sale')
      if ((await findEmbeddedUrl(folder)) !== undefined) this.#openWal = () => WalReader.open(folder)
    }
    this.#snapshotLoop = this.#repeat('snapshot', () => this.#shipSnapshot())
    const { clock, folder } = this.#options
    const watchLoop = this.#repeat('watch', () => this.#watch(), tickMs)
    this.#loops = [
      this.#repeat('log', () => this.#shipSegment()),
      this.#repeat('pictures', async () => (await this.#pictures?.ship()) ?? false),
      watchLoop,
    ]
    if (folder.lookForMark !== undefined) {
      const wakeWatch = new WakeWatch(clock, () => {
        this.#lastLook = undefined
        watchLoop.wake()
      })
      this.#wakeWatch = wakeWatch
      async function noteTime(): Promise<boolean> {
        wakeWatch.isInDoubt()
        return false
      }
      folder.drill.isInDoubt = () => wakeWatch.isInDoubt()
      this.#loops = [...this.#loops, this.#repeat('wake', noteTime, tickMs)]
    }
    this.#checkLoop = this.#repeat('check', () => this.#check(), 2 * tickMs)
  }

  /** Call it before PostgreSQL stops. It waits a moment for the last WAL to be shipped. */
  async releasePostgres(): Promise<void> {
    const { clock } = this.#options
    const sinceMs = clock.monotonicMs()
    while (this.#openWal !== undefined && this.#state?.isRestorable === true) {
      const waitedMs = clock.monotonicMs() - sinceMs
      if (this.#state.lagMs < waitedMs || waitedMs > lastWalMs) break
      this.#loops[0]?.wake()
      await sleep(clock, 20)
    }
    this.#openWal = undefined
    this.#state?.followPostgres(undefined)
  }

  /** Ships what is left, for a few seconds at most. */
  async stop(): Promise<void> {
    const { clock, logger } = this.#options
    const snapshots = this.#snapshotLoop?.stop()
    this.#options.folder.drill.isInDoubt = () => false
    void this.#checkLoop?.stop()
    try {
      if (snapshots !== undefined && !this.#options.folder.drill.isOn)
        await withDeadline({
          work: this.#flush(snapshots),
          deadlineMs: flushMs,
          what: 'shipping the last changes',
          clock,
        })
    } catch (error) {
      logger.error('backup_incomplete', {
        error,
        effect: 'the last changes are shipped after the next start',
      })
    }
    for (const loop of this.#loops) void loop.stop()
    this.#abort.abort()
    this.#state?.close()
    // A snapshot reads the store, which is closed next.
    await withDeadline({
      work: Promise.resolve(snapshots),
      deadlineMs: flushMs,
      what: 'a snapshot',
      clock,
    }).catch(() => undefined)
  }

  async #flush(snapshots: Promise<void>): Promise<void> {
    await Promise.all(this.#loops.map((loop) => loop.stop()))
    while (await this.#shipSegment(true));
    if (this.#state?.isRestorable === false) {
      await snapshots
      await this.#shipSegment(true)
      await this.#state?.shipSnapshot()
    }
    await this.#state?.signOff()
    while (await this.#pictures?.ship());
  }

  #repeat(part: string, work: () => Promise<boolean>, idleMs = this.#options.config.backupIntervalMs): Loop {
    const { clock, config, logger } = this.#options
    return new Loop({
      clock,
      random: Math.random,
      idleMs,
      turn: async () => {
        if (part !== 'wake' && this.#options.folder.drill.isOn) return false
        try {
          const hasMore = await work()
          if (part !== 'snapshot' || clock.monotonicMs() >= this.#snapshotRetryAtMs)
            this.#failures.delete(part)
          return hasMore
        } catch (error) {
          this.#countFailure()
          this.#failures.set(part, describeError(error))
          throw error
        }
      },
      onFault: (error) => logger.error('backup_failed', { part, destination: config.backupTo, error }),
    })
  }

  async #watch(): Promise<boolean> {
    const { clock, pace = freePace, store } = this.#destination
    const state = this.#state
    const last = this.#lastLook
    const pauseMs = last?.head === state?.head ? pace.lookMs : Math.min(pace.lookMs, busyLookMs)
    if (state === undefined || (last !== undefined && clock.monotonicMs() - last.atMs < pauseMs - tickMs))
      return false
    // The first look covers all prefixes, because this node may have started a fork.
    const look = async (): Promise<void> => await this.#options.folder.lookForMark?.(store)
    if (last === undefined) await this.#wakeWatch?.during(look)
    else if (await state.watch()) await look()
    if (this.#lastLook === last)
      this.#lastLook = {
        atMs: last === undefined ? Number.NEGATIVE_INFINITY : clock.monotonicMs(),
        head: state.head,
      }
    if (state.problem !== undefined) this.#loops[0]?.wake()
    return false
  }

  async #check(): Promise<boolean> {
    const { clock } = this.#options
    const startedAtMs = clock.monotonicMs()
    if (startedAtMs < this.#checkDueMs || this.#state?.isRestorable !== true) return false
    if (await this.#state.check()) this.#checkedAtMs = Math.floor(clock.nowMs())
    else this.#snapshotLoop?.wake()
    this.#checkDueMs =
      clock.monotonicMs() + pauseAfterCheck(this.#destination, clock.monotonicMs() - startedAtMs)
    return false
  }

  async #shipSegment(isLast = false): Promise<boolean> {
    const { config, deployment, source: currentSource } = this.#options
    const current = currentSource()
    const source = current?.leadsFirstGroup === true ? current : undefined
    if (source !== this.#state?.source) {
      this.#state?.close()
      this.#state =
        source &&
        new StateShipper({
          source,
          deployment,
          destination: this.#destination,
          snapshotEveryMs: config.backupSnapshotHours * hourMs,
          keepMs: config.backupKeepDays * 24 * hourMs,
        })
      this.#state?.followPostgres(this.#openWal)
      if (this.#options.sharesPictures) this.#pictures = source && this.#createPictureShipper()
      this.#checkDueMs = 0
    }
    const hasMore = (await this.#state?.shipSegment(isLast)) ?? false
    if (this.#state?.isRestorable === false) {
      this.#snapshotLoop?.wake()
      this.#checkDueMs = 0
    }
    return hasMore
  }

  async #shipSnapshot(): Promise<boolean> {
    const { clock } = this.#options
    if (clock.monotonicMs() < this.#snapshotRetryAtMs) return false
    try {
      await this.#state?.shipSnapshot()
      this.#snapshotBackoff.reset()
      return false
    } catch (error) {
      this.#snapshotRetryAtMs = clock.monotonicMs() + this.#snapshotBackoff.nextMs()
      throw error
    }
  }
}

export interface BackupReadings {
  lagMs(): number
  isRestorable(): boolean
  snapshotAgeMs(): number
  checkedAtMs(): number
}

/** Declares the backup's metrics. Returns the function that counts a failure. */
export function measureBackup(metrics: Metrics, read: BackupReadings): () => void {
  metrics.gauge({
    name: 'martillo_backup_lag_seconds',
    help: 'How much a restore would lose now of what this process ships; 0 on a node that does not ship.',
    read: () => read.lagMs() / 1_000,
  })
  metrics.gauge({
    name: 'martillo_backup_shipping_ratio',
    help: '1 on the node that ships the log, once the continuous backup has a snapshot to restore from.',
    read: () => +read.isRestorable(),
  })
  metrics.gauge({
    name: 'martillo_backup_snapshot_age_seconds',
    help: 'Age of the latest snapshot in the continuous backup; 0 if this process knows of none.',
    read: () => read.snapshotAgeMs() / 1_000,
  })
  metrics.gauge({
    name: 'martillo_backup_last_good_check_seconds',
    help: 'Unix time at which this process last found the continuous backup whole; 0 if it never has.',
    read: () => read.checkedAtMs() / 1_000,
  })
  const failures = metrics.counter({
    name: 'martillo_backup_failures_total',
    help: 'Failed attempts to write or check the continuous backup.',
  })
  return () => failures.add(1)
}
