/** Restores a continuous backup: a snapshot, the segments after it, and the pictures. */
import { setMaxListeners } from 'node:events'
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { fileNamed, matchesName } from '../../server/index.ts'
import type { WalWriter } from '../../services/after-sale/index.ts'
import { decodeLogBatches, type LogBatch, type Restored, StoreError } from '../../state-cluster/index.ts'
import { fileEntry, readArchive, readEntry } from './archive.ts'
import { BackupError, describeError } from './backup-error.ts'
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
import { choosePrefix, listPrefixes, type Prefix } from './prefixes.ts'
import {
  blaming,
  loadState,
  type RestoreContext,
  type RestoreSummary,
  summarize,
  unpackSnapshot,
  writeDataEntry,
} from './restore.ts'
import type { Bytes } from './streams.ts'

/** Objects are small and many, so the time goes into round trips. */
const concurrentDownloads = 16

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
  for (const snapshot of prefix.snapshots.filter((one) => one.atMs <= atMs).reverse()) {
    const { head } = await blaming(`${location}/${snapshot.key}`, async () =>
      unpackSnapshot(await download(store, snapshot.key, signal), context),
    )
    const replay = new SegmentReplay(source, context, head?.walChain)
    const restored = await blaming(location, () => replay.run(prefix, snapshot))
    // A snapshot is named after its start, and may have read the state after the chosen time.
    if (restored.takenAtMs <= atMs) {
      const pictures = await restorePictures(source, context)
      const missing = (head?.pictureCount ?? 0) - pictures
      const warnings = [
        ...replay.warnings(),
        ...(missing > 0 ? [`at least ${missing} pictures are not in the backup`] : []),
      ]
      return {
        ...(await summarize(context, { head, pictures }, restored, warnings)),
        prefix: prefix.name,
      }
    }
    for (const name of await readdir(folder)) await rm(join(folder, name), { recursive: true })
  }
  throw new BackupError(`cannot use ${location}: its first snapshot was not complete at that time`)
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

  constructor(source: ContinuousSource, context: RestoreContext, walChain: string | undefined) {
    this.#source = source
    this.#context = context
    this.#walChain = walChain
  }

  async run({ name, status }: Prefix, snapshot: TimedObject): Promise<Restored> {
    const { atMs, store } = this.#source
    const segments = await listComplete(store, `${name}/log`, this.#context.signal, snapshot.atMs - overlapMs)
    try {
      const restored = await loadState(this.#context, {
        log: this.#batches(segments, snapshot),
        untilMs: atMs,
      })
      const isShort = restored.groups.some(({ groupId, index }) => index < (status?.indexes[groupId] ?? 0))
      if (isShort && (this.#intactUntilMs ?? snapshot.atMs) < atMs && (status?.atMs ?? 0) <= atMs)
        throw new BackupError('its last log segments are missing')
      return restored
    } catch (cause) {
      const isDamage =
        cause instanceof BackupError || (cause instanceof StoreError && cause.code === 'corrupt')
      if (!isDamage || this.#intactUntilMs === undefined) throw cause
      const advice = `to restore up to that point, add --at ${new Date(this.#intactUntilMs).toISOString()}`
      throw new BackupError(`${describeError(cause)}; ${advice}`, { cause })
    }
  }

  warnings(): readonly string[] {
    if (this.#walEndedAtMs === undefined) return []
    const time = new Date(this.#walEndedAtMs).toISOString()
    return [`orders are restored as they were before ${time}; check later payments with the payment provider`]
  }

  async *#batches(segments: readonly TimedObject[], snapshot: TimedObject): AsyncGenerator<LogBatch> {
    const { atMs } = this.#source
    for await (const [segment, files] of prefetch(segments, (one) => this.#read(one))) {
      const head = segmentHead.parse(JSON.parse(String(files.get(segmentEntryNames.head))))
      yield* decodeLogBatches(files.get(segmentEntryNames.log) as Buffer)
      if (segment.atMs < snapshot.atMs) continue
      if (segment.atMs <= atMs) {
        if (head.wal !== undefined)
          await this.#appendWal(head.wal, files.get(segmentEntryNames.wal) as Buffer, segment)
        for (const [name, bytes] of files)
          if (name.startsWith('data/')) await writeDataEntry(fileEntry(name, bytes), this.#context)
      }
      if (!head.isComplete) continue
      this.#intactUntilMs = segment.atMs
      if (segment.atMs >= atMs) return
    }
  }

  #read({ key }: TimedObject): Promise<ReadonlyMap<string, Buffer>> {
    const { decrypter, signal } = this.#context
    return blaming(key, async () => {
      const files = new Map<string, Buffer>()
      await readArchive(
        decrypt(await download(this.#source.store, key, signal), decrypter),
        async (entry) => {
          files.set(entry.name, await readEntry(entry))
        },
      )
      if (!files.has(segmentEntryNames.head) || !files.has(segmentEntryNames.log))
        throw new BackupError('it is not a log segment')
      return files
    })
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

async function restorePictures(
  { location, store }: ContinuousSource,
  context: RestoreContext,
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
      if (!matchesName(name, bytes))
        throw new BackupError('the picture is damaged; delete it there to restore without it')
      return bytes
    })
  for await (const [[name], bytes] of prefetch(pictures, read))
    if (keepsPictures) await writeFile(join(folder, 'pictures', name), bytes)
  return pictures.length
}

async function download(store: ObjectStore, key: string, signal: AbortSignal): Promise<Bytes> {
  const body = await store.get(key, signal)
  if (body === undefined) throw new BackupError('it was deleted during the restore')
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
