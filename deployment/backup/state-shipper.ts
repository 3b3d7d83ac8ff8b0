/**
 * Ships one node's snapshots and log to a continuous backup, for as long as the node leads the first group.
 *
 * It reads entries after they were applied, so nothing waits for it. The log stays on disk until it has been shipped, up to
 * the node's limit. Beyond that limit the backup has a gap, and a new snapshot is taken.
 *
 * `shipSegment` and `shipSnapshot` run concurrently, so that a long snapshot does not hold up the log.
 *
 * The status is the writer's claim to the prefix. If it is not the one that this shipper last saw, the disk was swapped or
 * another process wrote, and the shipper starts over as a new process would.
 */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { isDeepStrictEqual } from 'node:util'
import pLimit from 'p-limit'
import { DeadlineError, withDeadline } from '../../lib/runtime/services.ts'
import type { WalPiece, WalReader } from '../../services/after-sale/index.ts'
import { areHeartbeats, type BackupSource, encodeLogBatches } from '../../state-cluster/index.ts'
import { readVersion } from '../process/installation.ts'
import { type ArchiveEntry, fileEntry, jsonEntry, writeArchive } from './archive.ts'
import { BackupError } from './backup-error.ts'
import { findBreak, ObjectDigest } from './chain.ts'
import type { Destination } from './destination.ts'
import { openLocalState } from './downloads.ts'
import { identifyFolder } from './drill-record.ts'
import {
  type Chain,
  createObjectName,
  listComplete,
  probeName,
  prune,
  readStatus,
  type SegmentHead,
  type Status,
  segmentEntryNames,
  statusName,
} from './layout.ts'
import { claimPrefix } from './ownership.ts'
import { readMark } from './replacement.ts'
import { type Deployment, isKeyFile, listPictures, readDataFiles, snapshotEntries } from './snapshot.ts'
import { type Bytes, streamOf } from './streams.ts'

const segmentBytesMax = 4 * 2 ** 20
const statusEveryMs = 5_000
/** How long a segment waits for PostgreSQL before it leaves without the WAL. */
const walWaitMs = 1_000
/** How long heartbeats alone stay unshipped. A restore counts that time as an outage, which matters only to open auctions. */
const quietMsMax = { withDeadlines: 60_000, without: 3_600_000 }

const createId = (): string => randomBytes(8).toString('hex')

export interface StateShipperOptions {
  readonly source: BackupSource
  readonly destination: Destination
  readonly deployment: Deployment
  readonly snapshotEveryMs: number
  readonly keepMs: number
}

/** An unbroken run of log or WAL. It can be restored once a snapshot was taken during it. */
interface LogChain {
  readonly prefix: string
  /** The last log index that was shipped, for each Raft group. */
  indexes: readonly number[]
  digests: readonly string[]
  /** The id of the last segment. */
  head: string
  snapshot: Omit<Chain, 'head'> | undefined
  /** The status at the destination, as last read or written. */
  seen: Status | undefined
  /** Only heartbeats have followed the last segment, up to these indexes. */
  quiet?: { readonly indexes: readonly number[]; readonly events: number; readonly sinceMs: number }
}

interface WalChain {
  readonly reader: WalReader
  hasSnapshot: boolean
  /** A read that PostgreSQL has not finished yet. */
  reading?: Promise<WalPiece | undefined> | undefined
}

export class StateShipper {
  readonly source: BackupSource
  /** Set while the embedded PostgreSQL should be running. Resolves with `undefined` if it is down. */
  #openWal: (() => Promise<WalReader | undefined>) | undefined
  readonly #options: StateShipperOptions
  /** Runs everything that reads or writes the status or the log's head, one at a time. */
  readonly #inTurn = pLimit(1)
  readonly #version = readVersion()
  readonly #verified = new Set<string>()
  #problem: string | undefined
  #log: LogChain | undefined
  #wal: WalChain | undefined
  #keys: ReadonlyMap<string, Buffer> = new Map()
  /** The time in the last object's name. It never goes back, even if the clock does. */
  #lastNameMs = 0
  #snapshotAtMs: number | undefined
  #statusDueMs = 0
  #isStatusStale = false
  #isPuttingSnapshot = false
  #coveredAtMs: number
  #isClosed = false

  constructor(options: StateShipperOptions) {
    this.source = options.source
    this.#options = options
    this.#coveredAtMs = options.destination.clock.monotonicMs()
  }

  /** How far the backup is behind: the time since it last held everything that this node had applied. */
  get lagMs(): number {
    return this.#options.destination.clock.monotonicMs() - this.#coveredAtMs
  }

  /** Wall-clock time of the latest snapshot. */
  get snapshotAtMs(): number | undefined {
    return this.#snapshotAtMs
  }

  /** What the last check found, until a new snapshot has replaced the chain. */
  get problem(): string | undefined {
    return this.#problem
  }

  get isRestorable(): boolean {
    return (
      this.#log?.snapshot !== undefined && (this.#openWal === undefined || this.#wal?.hasSnapshot === true)
    )
  }

  followPostgres(openWal: (() => Promise<WalReader | undefined>) | undefined): void {
    this.#openWal = openWal
    if (openWal === undefined) this.#dropWal()
  }

  close(): void {
    this.#isClosed = true
    this.source.retainLog(undefined)
    this.followPostgres(undefined)
  }

  /** Resolves with whether more is waiting. */
  shipSegment(isLast = false): Promise<boolean> {
    return this.#inTurn(() => this.#shipSegment(isLast))
  }

  async #shipSegment(isLast: boolean): Promise<boolean> {
    const { deployment, destination } = this.#options
    this.#log ??= await this.#resume()
    const log = this.#log
    const startedAtMs = destination.clock.monotonicMs()
    const keys = await readDataFiles(deployment.dataDir, isKeyFile)
    // The WAL is read before the log, so that a restore never has an order without its sale.
    const walChain = this.#wal
    const wal = walChain && (await this.#readWal(walChain))
    const changed = [...keys].filter(([name, bytes]) => this.#keys.get(name)?.equals(bytes) !== true)
    const hasWal = wal !== undefined && wal !== 'unavailable'
    const { events } = this.source.readActivity()
    const isQuiet = !isLast && !hasWal && changed.length === 0 && this.#staysQuiet(log, startedAtMs)
    const read = isQuiet
      ? { batches: [], indexes: log.indexes, isComplete: true, isCut: true }
      : await this.#readLog(log)
    if (read === undefined) {
      destination.logger.warn('backup_log_gap', {
        effect: 'the backup fell too far behind, so a new snapshot is taken',
      })
      this.#log = this.#startChain(log.prefix, log.seen)
      return true
    }
    const { batches, indexes, isComplete, isCut } = read
    const piece = isComplete && wal !== 'unavailable' ? wal : undefined
    if (batches.length > 0 || changed.length > 0 || piece !== undefined) {
      const head: SegmentHead = {
        isComplete,
        isCut,
        version: this.#version,
        previous: log.head,
        wal: piece && { chain: piece.chain, lsn: piece.lsn },
      }
      const digests = this.source.digestLog(indexes)
      await this.#putSegment(log, [
        jsonEntry(segmentEntryNames.head, head),
        fileEntry(segmentEntryNames.log, encodeLogBatches(batches)),
        ...(piece === undefined ? [] : [fileEntry(segmentEntryNames.wal, piece.bytes)]),
        ...changed.map(([name, bytes]) => fileEntry(`data/${name}`, bytes)),
      ])
      Object.assign(log, {
        indexes,
        digests,
        quiet: { indexes, events: isComplete ? events : -1, sinceMs: startedAtMs },
      })
      this.#keys = keys
      this.#isStatusStale = true
      if (!this.#isClosed) this.source.retainLog(indexes)
      if (piece !== undefined) walChain?.reader.confirm(piece)
    }
    const hasMore = !isComplete || piece?.hasMore === true
    if (!hasMore && wal !== 'unavailable' && this.isRestorable) this.#coveredAtMs = startedAtMs
    if (this.#isStatusStale && startedAtMs >= this.#statusDueMs) await this.#writeStatus(log)
    return hasMore
  }

  async #readLog({ indexes }: LogChain) {
    const isCut = await this.source.beginCut()
    const read = this.source.readLog(indexes, segmentBytesMax)
    return read && { ...read, isCut: read.isComplete && (await isCut()) }
  }

  /** Whether the entries since the last segment changed nothing that a restore needs. */
  #staysQuiet(log: LogChain, monotonicMs: number): boolean {
    const { events, hasDeadlines } = this.source.readActivity()
    const { quiet } = log
    const limitMs = hasDeadlines ? quietMsMax.withDeadlines : quietMsMax.without
    if (quiet?.events !== events || monotonicMs - quiet.sinceMs >= limitMs) return false
    const read = this.source.readLog(quiet.indexes, segmentBytesMax)
    if (read?.isComplete !== true || !areHeartbeats(read.batches)) return false
    log.quiet = { ...quiet, indexes: read.indexes }
    return true
  }

  /** The id of the last segment. */
  get head(): string | undefined {
    return this.#log?.head
  }

  /** Responds to a probe, and notices a status that is not this shipper's. Resolves with whether the prefix has a mark. */
  watch(): Promise<boolean> {
    return this.#inTurn(async () => {
      const { signal, store } = this.#options.destination
      const log = this.#log
      if (log === undefined) return false
      const names = await store.list(log.prefix, signal)
      // In a bucket, the next write of the status notices that.
      const isOwn = store.isMetered || (await this.#holdsClaim(log))
      if (isOwn && names.includes(probeName)) {
        await this.#writeStatus(log)
        await store.remove(`${log.prefix}/${probeName}`, signal)
      }
      return names.some((name) => readMark(name) !== undefined)
    })
  }

  /** Resolves with whether the chain is whole. If it is not, the next snapshot starts a new one. */
  async check(): Promise<boolean> {
    const { destination } = this.#options
    const log = this.#log
    const snapshot = log?.snapshot
    if (log === undefined || snapshot === undefined) return false
    if (!destination.store.isMetered) this.#verified.clear()
    const problem = await findBreak(destination, log.prefix, { ...snapshot, head: log.head }, this.#verified)
    // A snapshot can be listed a moment before it is part of the chain.
    if (problem !== undefined && log.snapshot === snapshot && !this.#isPuttingSnapshot) {
      log.snapshot = undefined
      this.#report(problem)
    }
    return problem === undefined
  }

  /** Writes the last status of a process that is exiting. */
  signOff(): Promise<void> {
    return this.#inTurn(async () => this.#log && (await this.#writeStatus(this.#log, true)))
  }

  #report(problem: string): void {
    this.#problem = problem
    this.#options.destination.logger.error('backup_broken', { problem, effect: 'a new chain is started' })
  }

  async #holdsClaim(log: LogChain): Promise<boolean> {
    const { signal, store } = this.#options.destination
    const status = await readStatus(store, log.prefix, signal)
    if (isDeepStrictEqual(status, log.seen)) return true
    if (status === undefined) this.#report('the destination was emptied or replaced')
    this.#log = undefined
    this.#keys = new Map()
    this.#verified.clear()
    this.#dropWal()
    return false
  }

  async #writeStatus(log: LogChain, isStopped = false): Promise<void> {
    const { clock, pace, signal, store } = this.#options.destination
    const { digests, head, indexes, snapshot } = log
    const reached = snapshot
      ? { indexes, digests, chain: { ...snapshot, head }, atMs: this.#lastNameMs, ...this.source.counts() }
      : log.seen
    if (reached === undefined || !(await this.#holdsClaim(log))) return
    const writer = await identifyFolder(this.#options.deployment.dataDir)
    const status: Status = {
      ...reached,
      revision: createId(),
      writer,
      ...(pace && { lookMs: pace.lookMs }),
      isStopped,
    }
    await store.put(`${log.prefix}/${statusName}`, streamOf(Buffer.from(JSON.stringify(status))), signal)
    log.seen = status
    this.#isStatusStale = false
    this.#statusDueMs = clock.monotonicMs() + statusEveryMs
  }

  /** Takes a snapshot if one is due, then deletes what has expired. */
  async shipSnapshot(): Promise<void> {
    const { deployment, destination, keepMs, snapshotEveryMs } = this.#options
    const { clock, keyId, logger, signal, store } = destination
    const log = this.#log
    if (log === undefined) return
    const wal = this.#wal ?? (await this.#startWal())
    const nowMs = clock.nowMs()
    const isFresh = this.#snapshotAtMs !== undefined && Math.abs(nowMs - this.#snapshotAtMs) < snapshotEveryMs
    if (isFresh && log.snapshot !== undefined && wal?.hasSnapshot !== false) return
    const pictures = deployment.picturesDir === undefined ? [] : await listPictures(deployment.picturesDir)
    const continuous = { walChain: wal?.reader.chain, pictureCount: pictures.length }
    const anchor = log.head
    const state = await openLocalState(this.source)
    async function* entries(): AsyncGenerator<ArchiveEntry> {
      yield* snapshotEntries({ ...deployment, state, nowMs, continuous })
      // The open store can still be read after its folder was deleted, but the keys cannot.
      if (!existsSync(join(deployment.dataDir, 'state')))
        throw new BackupError(`${deployment.dataDir} is gone`)
    }
    const name = this.#nameObject(randomBytes(2).toString('hex'))
    const key = `${log.prefix}/snapshots/${name}`
    const digest = new ObjectDigest()
    this.#isPuttingSnapshot = true
    try {
      await store.put(key, digest.pass(this.#pack(entries())), signal)
    } finally {
      this.#isPuttingSnapshot = false
    }
    logger.info('backup_snapshot_shipped', { key, tookMs: Math.round(clock.nowMs() - nowMs) })
    log.snapshot = { snapshot: name, snapshotDigest: digest.finish(), keyId, anchor }
    this.#problem = undefined
    this.#verified.clear()
    if (wal !== undefined) wal.hasSnapshot = true
    this.#snapshotAtMs = nowMs
    this.#isStatusStale = true
    await this.#inTurn(async () => this.#log === log && (await this.#writeStatus(log)))
    // A bucket with Object Lock may refuse to delete, which does not harm the backup.
    await prune(store, log.prefix, nowMs - keepMs, signal).catch((error: unknown) =>
      logger.warn('backup_not_pruned', { error, effect: 'expired objects stay until the next snapshot' }),
    )
  }

  /** Continues where the last process or leader stopped, if this node has the same history and key, and the log from there. */
  async #resume(): Promise<LogChain> {
    const { destination } = this.#options
    const { canContinue, prefix, status } = await claimPrefix(this.source, destination)
    const snapshots = await listComplete(destination.store, `${prefix}/snapshots`, destination.signal)
    this.#snapshotAtMs = snapshots.at(-1)?.atMs
    this.#lastNameMs = Math.max(this.#lastNameMs, status?.atMs ?? 0, this.#snapshotAtMs ?? 0)
    if (!canContinue || status?.chain === undefined) return this.#startChain(prefix, status)
    const { head, ...snapshot } = status.chain
    const { digests = [], indexes } = status
    const log: LogChain = { prefix, indexes, digests, head, snapshot, seen: status }
    if (!this.#isClosed) this.source.retainLog(indexes)
    this.#isStatusStale = true
    this.#statusDueMs = 0
    const isUsable = snapshot.keyId === destination.keyId && snapshots.at(-1)?.key.endsWith(snapshot.snapshot)
    return isUsable === true ? log : { ...log, snapshot: undefined }
  }

  #startChain(prefix: string, seen: Status | undefined): LogChain {
    const indexes = this.source.appliedIndexes()
    if (!this.#isClosed) this.source.retainLog(indexes)
    return {
      prefix,
      indexes,
      digests: this.source.digestLog(indexes),
      head: createId(),
      snapshot: undefined,
      seen,
    }
  }

  async #putSegment(log: LogChain, entries: readonly ArchiveEntry[]): Promise<void> {
    const { signal, store } = this.#options.destination
    const digest = new ObjectDigest()
    const bytes = await buffer(digest.pass(this.#pack(entries)))
    const id = digest.finish()
    await store.put(`${log.prefix}/log/${this.#nameObject(`${id}_${log.head}`)}`, streamOf(bytes), signal)
    log.head = id
  }

  #nameObject(id: string): string {
    const { clock, encrypt } = this.#options.destination
    this.#lastNameMs = Math.max(this.#lastNameMs + 1, Math.floor(clock.nowMs()))
    return createObjectName(this.#lastNameMs, id, encrypt !== undefined)
  }

  #pack(entries: Parameters<typeof writeArchive>[0]): Bytes {
    const archive = writeArchive(entries)
    return this.#options.destination.encrypt?.(archive) ?? archive
  }

  async #startWal(): Promise<WalChain | undefined> {
    const reader = await this.#openWal?.()
    if (reader !== undefined) this.#wal = { reader, hasSnapshot: false }
    if (this.#openWal === undefined) this.#dropWal()
    return this.#wal
  }

  /** Trouble in PostgreSQL must not keep bids from being shipped. */
  async #readWal(chain: WalChain): Promise<WalPiece | undefined | 'unavailable'> {
    const { clock, logger } = this.#options.destination
    chain.reading ??= chain.reader.read()
    try {
      const piece = await withDeadline({
        work: chain.reading,
        deadlineMs: walWaitMs,
        what: 'reading WAL',
        clock,
      })
      chain.reading = undefined
      return piece
    } catch (error) {
      if (!(error instanceof DeadlineError) && this.#wal === chain) {
        logger.warn('backup_wal_gap', { error, effect: 'a new snapshot is taken when PostgreSQL is back' })
        this.#dropWal()
      }
      return 'unavailable'
    }
  }

  #dropWal(): void {
    void this.#wal?.reader.close().catch(() => undefined)
    this.#wal = undefined
  }
}
