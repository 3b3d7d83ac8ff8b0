/**
 * Restores a continuous backup: a snapshot, the segments after it, and the pictures.
 *
 * A damaged snapshot is passed over for the one before it, and the log is restored as far as it is whole. The summary says
 * what was damaged and what is missing. A failure of this version on intact data is not damage, and ends the restore.
 */

import { setMaxListeners } from 'node:events'
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { fileNamed, matchesName } from '../../server/index.ts'
import type { WalWriter } from '../../services/after-sale/index.ts'
import {
  decodeLogBatches,
  endInCut,
  type LogBatch,
  type Restored,
  StateHashError,
  StoreError,
} from '../../state-cluster/index.ts'
import { fileEntry, readArchive, readEntry } from './archive.ts'
import { BackupError, describeError, StoreUnavailableError, VersionError } from './backup-error.ts'
import { findReplaced } from './chain.ts'
import { decrypt } from './encryption.ts'
import {
  listComplete,
  overlapMs,
  picturesFolder,
  segmentEntryNames,
  segmentHead,
  type TimedObject,
} from './layout.ts'
import type { ObjectStore } from './object-store.ts'
import { choosePrefix, describePassedOver, listPrefixes, type Prefix } from './prefixes.ts'
import {
  blaming,
  loadState,
  type RestoreContext,
  type RestoreSummary,
  summarize,
  unpackSnapshot,
  writeDataEntry,
} from './restore.ts'
import { cutLog, findRestorePoint, hasNamesAhead } from './restore-point.ts'
import type { Bytes } from './streams.ts'

/** Objects are small and many, so the time goes into round trips. */
const concurrentDownloads = 16
const clockWarning =
  "the server's clock was ahead for a while, and changes made then carry its wrong time: if some are missing, restore to a time after the clock was corrected, or without --at"

export interface ContinuousSource {
  readonly location: string
  readonly store: ObjectStore
  readonly prefix: string | undefined
  /** Infinity restores to the latest entry. */
  readonly atMs: number
}

export async function restoreContinuous(
  source: ContinuousSource,
  context: RestoreContext,
): Promise<RestoreSummary> {
  const { atMs, location, store } = source
  const { folder, signal } = context
  // Every concurrent download listens to the signal.
  setMaxListeners(0, signal)
  const prefixes = await listPrefixes(store, signal)
  const prefix = await blaming(location, async () => choosePrefix(prefixes, source.prefix, atMs))
  const damage: string[] = []
  for (const snapshot of prefix.snapshots.filter((one) => one.atMs <= atMs).reverse()) {
    const result = await restoreChain(source, context, prefix, snapshot).catch((error: unknown) => {
      if (!isDamage(error)) throw error
      damage.push(describeError(error))
    })
    // A snapshot is named after its start, and may have read the state after the chosen time.
    if (result !== undefined && result.restored.takenAtMs <= atMs) {
      const { head, point, replay, restored } = result
      const pictures = await restorePictures(source, context, damage)
      const missing = (head?.pictureCount ?? 0) - pictures
      damage.push(...replay.describeLoss(prefix, restored))
      const warnings = [
        ...damage,
        ...replay.warnings(),
        ...(source.prefix === undefined ? describePassedOver(prefixes, prefix) : []),
        ...(point ? [clockWarning] : []),
        ...describeCut(restored),
        ...(missing > 0 ? [`at least ${missing} pictures are not in the backup`] : []),
      ]
      return {
        ...(await summarize(context, { head, pictures }, restored, warnings)),
        prefix: prefix.name,
        ...(damage.length > 0 && { damage }),
      }
    }
    await emptyFolder(folder)
  }
  if (damage.length > 0) throw new BackupError(damage.join('; '))
  throw new BackupError(`cannot use ${location}: its first snapshot was not complete at that time`)
}

const describeCut = ({ cutAtMs }: Restored): string[] =>
  cutAtMs === undefined
    ? []
    : [
        `the last changes are left out, from ${new Date(cutAtMs).toISOString()} at the earliest, because a payment or other work across sales was under way`,
      ]

/** Whether an object's contents are at fault. A store that cannot be reached is no reason to restore less. */
function isDamage(error: unknown): boolean {
  if (error instanceof StoreUnavailableError || error instanceof VersionError || !(error instanceof Error))
    return false
  if (error instanceof StoreError) return error.code === 'corrupt'
  const { cause } = error
  const isOutside = cause instanceof BackupError || cause instanceof StoreError
  return error instanceof BackupError && (!isOutside || isDamage(cause))
}

async function emptyFolder(folder: string): Promise<void> {
  for (const name of await readdir(folder)) await rm(join(folder, name), { recursive: true })
}

/** A segment that does not fit may have been applied in part, so the restore is then repeated without it. */
async function restoreChain(
  source: ContinuousSource,
  context: RestoreContext,
  prefix: Prefix,
  snapshot: TimedObject,
) {
  const { atMs, location, store } = source
  const all = await listComplete(store, `${prefix.name}/log`, context.signal, snapshot.atMs - overlapMs)
  const replaced = findReplaced(all, prefix.status?.chain?.head)
  const kept = all.filter(({ key }) => !replaced.has(key))
  const point = hasNamesAhead([...prefix.snapshots, ...all], atMs, Date.now())
    ? await findRestorePoint(
        prefetch(kept, (one) => readBatches(store, one, context)),
        atMs,
      )
    : undefined
  const chain = prefix.status?.chain
  const anchor = chain !== undefined && snapshot.key.endsWith(chain.snapshot) ? chain.anchor : undefined
  let segments = all
  let breakReason: string | undefined
  for (;;) {
    const { head } = await blaming(`${location}/${snapshot.key}`, async () =>
      unpackSnapshot(await download(store, snapshot.key, context.signal), context),
    )
    const replay = new SegmentReplay(
      { ...source, atMs: point?.nameMs ?? atMs },
      context,
      head?.walChain,
      breakReason,
    )
    try {
      const log = replay.read(segments, snapshot, replaced, anchor)
      const range = point ? { log: cutLog(log, point), untilMs: Infinity } : { log, untilMs: atMs }
      const writtenBy = (): string | undefined => (replay.current ? replay.writtenBy : head?.version)
      const restored = await blaming(location, () =>
        loadState(context, writtenBy, range).catch((error: unknown) => {
          // A segment of another chain may continue another history, which explains a different hash.
          const cause = error instanceof VersionError ? error.cause : undefined
          throw cause instanceof StateHashError && replay.isOfOtherChain ? cause : error
        }),
      )
      return { head, replay, point, restored }
    } catch (error) {
      if (!isDamage(error) || replay.current === undefined) throw error
      breakReason = describeError((error as Error).cause ?? error)
      segments = segments.slice(0, segments.indexOf(replay.current))
      await emptyFolder(context.folder)
    }
  }
}

class SegmentReplay {
  readonly #source: ContinuousSource
  readonly #context: RestoreContext
  readonly #walChain: string | undefined
  #wal: WalWriter | undefined
  /** The time up to which the backup is known to be intact. */
  #intactUntilMs: number | undefined
  /** Set if PostgreSQL was restarted, and the backup ended before its next snapshot. */
  #walEndedAtMs: number | undefined
  /** Why the log ends early. */
  #breakReason: string | undefined
  /** The segment that is being applied. */
  current: TimedObject | undefined
  /** The version that wrote `current`. */
  writtenBy: string | undefined
  /** Whether nothing links `current` to the snapshot or to a segment that was applied to it. */
  isOfOtherChain = false

  constructor(
    source: ContinuousSource,
    context: RestoreContext,
    walChain: string | undefined,
    breakReason: string | undefined,
  ) {
    this.#source = source
    this.#context = context
    this.#walChain = walChain
    this.#breakReason = breakReason
  }

  describeLoss({ status, toMs }: Prefix, { cutAtMs, groups, takenAtMs }: Restored): readonly string[] {
    const { atMs } = this.#source
    const untilMs = this.#intactUntilMs ?? takenAtMs
    const isShort =
      cutAtMs === undefined && groups.some(({ groupId, index }) => index < (status?.indexes[groupId] ?? 0))
    const reason =
      this.#breakReason ?? (isShort && toMs <= atMs ? 'its last log segments are missing' : undefined)
    if (reason === undefined || untilMs >= atMs) return []
    const end = toMs > untilMs ? `; the backup went on until at least ${new Date(toMs).toISOString()}` : ''
    return [`${reason}, so changes after ${new Date(untilMs).toISOString()} are missing${end}`]
  }

  warnings(): readonly string[] {
    if (this.#walEndedAtMs === undefined) return []
    const time = new Date(this.#walEndedAtMs).toISOString()
    return [`orders are restored as they were before ${time}; check later payments with the payment provider`]
  }

  async *read(
    segments: readonly TimedObject[],
    snapshot: TimedObject,
    replaced: ReadonlySet<string>,
    anchor: string | undefined,
  ): AsyncGenerator<LogBatch> {
    const linked = new Set(anchor === undefined ? [] : [anchor])
    const { atMs, store } = this.#source
    const read = (one: TimedObject) => readSegment(store, one, this.#context).catch(returnDamage)
    for await (const [segment, files] of prefetch(segments, read)) {
      // A replaced segment counts only for its WAL, which its successor cannot ship again.
      const isReplaced = replaced.has(segment.key)
      if (files instanceof Error) {
        if (isReplaced || segment.atMs < snapshot.atMs) continue
        this.#breakReason = files.message
        return
      }
      this.current = segment
      const head = segmentHead.parse(JSON.parse(String(files.get(segmentEntryNames.head))))
      const { link } = segment
      this.writtenBy = head.version
      this.isOfOtherChain = link === undefined || !linked.has(link.previous)
      const batches = isReplaced ? [] : decodeLogBatches(files.get(segmentEntryNames.log) as Buffer)
      yield* (head.isCut ?? head.isComplete) ? endInCut(batches) : batches
      if (link !== undefined && (!this.isOfOtherChain || segment.atMs >= snapshot.atMs)) linked.add(link.id)
      if (segment.atMs < snapshot.atMs) continue
      if (segment.atMs <= atMs) {
        if (head.wal !== undefined)
          await this.#appendWal(head.wal, files.get(segmentEntryNames.wal) as Buffer, segment)
        for (const [name, bytes] of files)
          if (name.startsWith('data/') && !isReplaced)
            await writeDataEntry(fileEntry(name, bytes), this.#context)
      }
      if (!head.isComplete || isReplaced) continue
      this.#intactUntilMs = segment.atMs
      if (segment.atMs >= atMs) return
    }
  }

  async #appendWal(
    piece: { readonly chain: string; readonly lsn: number },
    bytes: Buffer,
    { atMs }: TimedObject,
  ): Promise<void> {
    if (piece.chain !== this.#walChain) {
      this.#walEndedAtMs ??= atMs
      return
    }
    this.#walEndedAtMs = undefined
    this.#wal ??= await (await import('../../services/after-sale/index.ts')).WalWriter.open(
      join(this.#context.folder, 'after-sale'),
    )
    if (!(await this.#wal.append(piece.lsn, bytes)))
      throw new BackupError("a segment with PostgreSQL's WAL is missing")
  }
}

function readSegment(
  store: ObjectStore,
  { key }: TimedObject,
  { decrypter, signal }: RestoreContext,
): Promise<ReadonlyMap<string, Buffer>> {
  return blaming(key, async () => {
    const files = new Map<string, Buffer>()
    await readArchive(decrypt(await download(store, key, signal), decrypter), async (entry) => {
      files.set(entry.name, await readEntry(entry))
    })
    if (!files.has(segmentEntryNames.head) || !files.has(segmentEntryNames.log))
      throw new BackupError('it is not a log segment')
    return files
  })
}

/** A damaged segment counts as empty here. The restore reports it if it gets that far. */
async function readBatches(
  store: ObjectStore,
  segment: TimedObject,
  context: RestoreContext,
): Promise<readonly LogBatch[]> {
  const files = await readSegment(store, segment, context).catch(returnDamage)
  return files instanceof Error ? [] : decodeLogBatches(files.get(segmentEntryNames.log) as Buffer)
}

function returnDamage(error: unknown): Error {
  if (!isDamage(error)) throw error
  return error as Error
}

/** Resolves with the number of whole pictures, and adds the others to `damage`. */
async function restorePictures(
  { location, store }: ContinuousSource,
  context: RestoreContext,
  damage: string[],
): Promise<number> {
  const { decrypter, folder, keepsPictures, signal } = context
  const objects = new Map(
    (await store.list(picturesFolder, signal)).map((key) => [key.replace(/\.age$/, ''), key]),
  )
  const pictures = [...objects].filter(([name]) => fileNamed(name) !== undefined)
  if (keepsPictures && pictures.length > 0) await mkdir(join(folder, 'pictures'), { mode: 0o700 })
  const read = ([name, key]: readonly [string, string]): Promise<Buffer> =>
    blaming(`${location}/${picturesFolder}/${key}`, async () => {
      const bytes = await buffer(
        decrypt(await download(store, `${picturesFolder}/${key}`, signal), decrypter),
      )
      if (!matchesName(name, bytes)) throw new BackupError('the picture is damaged')
      return bytes
    })
  let count = 0
  for await (const [[name], bytes] of prefetch(pictures, (one) => read(one).catch(returnDamage))) {
    if (bytes instanceof Error) damage.push(bytes.message)
    else {
      count += 1
      if (keepsPictures) await writeFile(join(folder, 'pictures', name), bytes)
    }
  }
  return count
}

async function download(store: ObjectStore, key: string, signal: AbortSignal): Promise<Bytes> {
  const body = await store.get(key, signal)
  if (body === undefined) throw new StoreUnavailableError('it was deleted during the restore')
  return body
}

/** Yields each item with its result, in order, while the next few are already loading. */
async function* prefetch<Item, Result>(
  items: readonly Item[],
  load: (item: Item) => Promise<Result>,
): AsyncGenerator<readonly [Item, Result]> {
  const loading: Promise<Result>[] = []
  for (const [at, item] of items.entries()) {
    for (const next of items.slice(at + loading.length, at + concurrentDownloads)) {
      const result = load(next)
      // A failure is reported when its turn comes, or never if the reader stops before it.
      result.catch(() => undefined)
      loading.push(result)
    }
    yield [item, await (loading.shift() as Promise<Result>)]
  }
}
