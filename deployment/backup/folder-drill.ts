/**
 * Decides whether a data folder is the real deployment, a copy beside it, or one that a copy has replaced.
 *
 *   restored ──no running source──► real ──a mark is found──► replaced
 *       │                                                        │ an operator overrules
 *       └──► source_running, source_unknown ──an operator──► ended
 *
 * A folder that becomes real or ended marks what it replaces. Source: docs/internals/spec.md BACKUP10, BACKUP11.
 */
import { randomBytes } from 'node:crypto'
import pLimit from 'p-limit'
import { sleep } from '../../lib/runtime/clock.ts'
import { Drill, type DrillReason, drillReasons } from '../../lib/runtime/drill.ts'
import { withDeadline } from '../../lib/runtime/services.ts'
import { nameIdOf } from '../../lib/wire/cluster-id.ts'
import { announceDrill, type DrillParts } from './drill-mode.ts'
import { type DrillRecord, identifyFolder, readDrillRecord, writeDrillRecord } from './drill-record.ts'
import type { ObjectStore } from './object-store.ts'
import { openObjectStore } from './open-store.ts'
import { isAnyRunning, listWriters, measureProbeWait } from './ownership.ts'
import { findMarks, markReplaced } from './replacement.ts'
import type { BackupConfig } from './settings.ts'

/** A destination that is down must not keep the real server from starting. */
const firstLookMs = 3_000
const searchMs = 20_000
/** If a source may take longer than this to respond, the folder starts in drill mode meanwhile. */
const startWaitMs = 15_000
const markRetryMs = 10_000

interface FolderOptions extends DrillParts {
  readonly config: BackupConfig
  readonly dataDir: string
  readonly clusterId: string
  /** False for a member of a cluster, whose backup the other members write too. */
  readonly isOnlyNode: boolean
}

const isReal = ({ state }: DrillRecord): boolean => state === 'real' || state === 'ended'

export class FolderDrill {
  readonly drill: Drill
  readonly #options: FolderOptions
  readonly #stopping = new AbortController()
  readonly #inTurn = pLimit(1)
  #record: DrillRecord
  #wasOn = false

  static async open(options: FolderOptions): Promise<FolderDrill> {
    const folder = new FolderDrill(options, await readDrillRecord(options.dataDir))
    if (!options.config.drill) await folder.#decide()
    announceDrill(folder.drill, options)
    return folder
  }

  private constructor(options: FolderOptions, record: DrillRecord) {
    this.#options = options
    this.#record = record
    const reason = options.config.drill ? 'setting' : drillReasons.find((one) => one === record.state)
    this.drill = new Drill(reason, () => this.#overrule())
  }

  /** For the other processes of a cluster. `undefined` if this folder has never been in drill mode. */
  readState(): DrillReason | 'ended' | undefined {
    return this.drill.reason ?? (this.#record.state === 'ended' || this.#wasOn ? 'ended' : undefined)
  }

  stop(): void {
    this.#stopping.abort()
  }

  /** Falls silent if the destination has a mark that nobody has overruled. Rejects if it cannot be read. */
  async lookForMark(store: ObjectStore): Promise<void> {
    const found = await findMarks(store, this.#options.clusterId, this.#stopping.signal)
    const { marks = [], state } = this.#record
    // An operator has overruled the mark on another node.
    if (state === 'replaced' && found.length === 0 && !this.#options.isOnlyNode)
      await this.#save({ state: 'ended' })
    if (!isReal(this.#record) || found.every(({ key }) => marks.some((one) => one.key === key))) return
    await this.#save({ state: 'replaced', marks: found, replaces: undefined }).catch((error: unknown) => {
      // A full disk is no reason to go on.
      this.drill.follow('replaced')
      throw error
    })
  }

  /** `lookForMark` for a process that does not have the destination open. */
  async lookAtDestination(): Promise<void> {
    const { backupTo } = this.#options.config
    if (backupTo !== undefined) await this.#limit(this.lookForMark(await this.#open(backupTo)), searchMs)
  }

  async #decide(): Promise<void> {
    const { config, logger } = this.#options
    const { backupTo } = config
    if (backupTo !== undefined && this.#record.state !== 'restored')
      await this.#limit(
        this.#open(backupTo).then((store) => this.lookForMark(store)),
        firstLookMs,
      ).catch((error: unknown) => logger.warn('backup_failed', { part: 'mark', error }))
    await new Promise<void>((start, fail) => {
      const startInDrill = (): void => {
        this.#wasOn = true
        this.drill.follow('checking')
        start()
      }
      const before = this.#record
      this.#search(startInDrill)
        .then(async (state) => {
          if (this.#stopping.signal.aborted || this.#record !== before) return
          if (state === before.state) this.drill.follow(drillReasons.find((one) => one === state))
          else await this.#save({ state })
          void this.#mark()
        })
        .then(start, fail)
    })
  }

  async #search(onSlow: () => void): Promise<DrillRecord['state']> {
    const { clusterId, config, dataDir, isOnlyNode, logger } = this.#options
    const { state } = this.#record
    if (state === 'restored')
      try {
        const isOther = (prefix: string): boolean => nameIdOf(prefix) !== nameIdOf(clusterId)
        for (const location of this.#listLocations())
          if (await this.#findWriter(location, isOther, searchMs, onSlow)) return 'source_running'
        return 'real'
      } catch (error) {
        logger.warn('backup_failed', { part: 'source', error })
        return 'source_unknown'
      }
    if (!isOnlyNode || !isReal(this.#record) || config.backupTo === undefined) return state
    // Another copy of this data folder may be writing to the backup.
    const own = await identifyFolder(dataDir)
    const isOriginal = (prefix: string, writer = own): boolean =>
      prefix.startsWith(clusterId) && writer !== own
    const isRunning = await this.#findWriter(config.backupTo, isOriginal, firstLookMs, onSlow).catch(
      () => false,
    )
    return isRunning ? 'source_running' : state
  }

  async #findWriter(
    location: string,
    isWanted: Parameters<typeof listWriters>[1],
    listMs: number,
    onSlow: () => void,
  ): Promise<boolean> {
    const { clock } = this.#options
    const { signal } = this.#stopping
    const store = await this.#open(location)
    const writers = await this.#limit(listWriters(store, isWanted, signal), listMs)
    const waitMs = measureProbeWait(writers)
    if (waitMs > startWaitMs) onSlow()
    return await this.#limit(isAnyRunning(store, writers, { clock, signal }), waitMs + searchMs)
  }

  async #overrule(): Promise<void> {
    const { marks = [], state } = this.#record
    const replaces = { ids: marks.map(({ by }) => by), tag: randomBytes(4).toString('hex') }
    await this.#save({ state: 'ended', ...(state === 'replaced' && { replaces }) })
    void this.#mark()
  }

  /** Keeps trying until what this deployment replaces is marked, and the marks that were overruled are gone. */
  async #mark(): Promise<void> {
    const { clock, clusterId, config, logger } = this.#options
    const { signal } = this.#stopping
    for (let failures = 0; !signal.aborted; failures++) {
      const { marks = [], replaces } = this.#record
      if (!isReal(this.#record) || replaces === undefined) return
      try {
        for (const location of this.#listLocations()) {
          const store = await this.#open(location)
          // A bucket with Object Lock may refuse to delete. The record says that these marks no longer count.
          if (location === config.backupTo)
            await Promise.allSettled(marks.map(({ key }) => store.remove(key, signal)))
          await markReplaced(store, { ...replaces, by: clusterId }, signal)
        }
        if (this.#record.replaces === replaces) await this.#save({ replaces: undefined, source: undefined })
      } catch (error) {
        if (failures === 0)
          logger.warn('backup_failed', {
            part: 'mark',
            error,
            effect: 'the original is not told yet that it was replaced',
          })
        await sleep(clock, markRetryMs, signal)
      }
    }
  }

  #save(changes: Partial<DrillRecord>): Promise<void> {
    return this.#inTurn(async () => {
      const record = { ...this.#record, ...changes }
      await writeDrillRecord(this.#options.dataDir, record)
      this.#record = record
      this.drill.follow(drillReasons.find((one) => one === record.state))
    })
  }

  #listLocations(): string[] {
    return [...new Set([this.#record.source, this.#options.config.backupTo])].filter(
      (one) => one !== undefined,
    )
  }

  #open(location: string): Promise<ObjectStore> {
    const { backupS3Endpoint, s3Access } = this.#options.config
    return openObjectStore(location, backupS3Endpoint, s3Access)
  }

  #limit<Value>(work: Promise<Value>, deadlineMs: number): Promise<Value> {
    return withDeadline({
      work,
      deadlineMs,
      what: 'reading the continuous backup',
      clock: this.#options.clock,
    })
  }
}
