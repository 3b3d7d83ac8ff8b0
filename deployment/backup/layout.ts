/**
 * The objects of a continuous backup:
 *
 *   pictures/NAME[.age]                   shared by all prefixes, because a picture's name is a hash of its bytes
 *   pictures/key-id                       identifies the key of the encrypted pictures
 *   PREFIX/snapshots/TIME-ID.tar.gz[.age] a full backup without pictures
 *   PREFIX/log/TIME-ID_PREVIOUS.tar.gz[.age]  a segment: new log entries, changed keys, and PostgreSQL's new WAL (chain.ts)
 *   PREFIX/status.json                    how far the log had been shipped a few seconds ago; never encrypted
 *   PREFIX/probe                          asks the writer to show that it is running (ownership.ts)
 *   PREFIX/replaced-by-ID-TAG             a restored copy has taken this deployment's place (replacement.ts)
 *
 * PREFIX is the cluster's id, which every restore changes, so a restored deployment never writes into its own source.
 * Release 0.4.0 named segments without PREVIOUS, and wrote only the status fields that are required.
 */
import { z } from 'zod'
import { boundedBytes } from '../../lib/runtime/bounded-text.ts'
import { jsonOf } from '../../lib/runtime/log-search.ts'
import type { ObjectStore } from './object-store.ts'

export const picturesFolder = 'pictures'
export const picturesKeyName = 'key-id'
export const statusName = 'status.json'
export const probeName = 'probe'
export const segmentEntryNames = { head: 'segment.json', log: 'log.bin', wal: 'wal.bin' } as const
/** A snapshot needs the segments from this long before its own time on, because a new leader's clock may differ. */
export const overlapMs = 60_000
const statusBytesMax = 2 ** 20

export const isPrefix = (name: string): boolean => /^[\da-f]{32}(\.[\w-]+)?$/.test(name)

export const segmentHead = z.object({
  /** True if this segment and the earlier ones hold every entry that had been applied at the segment's time. */
  isComplete: z.boolean(),
  /** Whether the groups have reached a safe cut. Absent: as `isComplete`, which holds for a single node. */
  isCut: z.boolean().optional(),
  /** The version of Martillo that applied the entries. */
  version: z.string().optional(),
  /** The previous segment's id, which makes this one's digest unique. */
  previous: z.string().optional(),
  wal: z.object({ chain: z.string(), lsn: z.number() }).optional(),
})
export type SegmentHead = z.infer<typeof segmentHead>

const chain = z.object({
  /** The name of the latest snapshot. */
  snapshot: z.string(),
  snapshotDigest: z.string(),
  /** Identifies the key that the snapshot and the segments after it are encrypted with. */
  keyId: z.string().optional(),
  /** The id of the last segment that the snapshot makes unnecessary. */
  anchor: z.string(),
  /** The id of the latest segment. */
  head: z.string(),
})
export type Chain = z.infer<typeof chain>

const status = z.object({
  /** For each Raft group, the log index that a snapshot and its later segments reach without a gap. */
  indexes: z.array(z.number()).readonly(),
  /** The time in the name of the latest object. */
  atMs: z.number(),
  auctions: z.number(),
  buyers: z.number(),
  /** Digests of the entries at `indexes`, by which a node recognises its own history. */
  digests: z.array(z.string()).readonly().optional(),
  chain: chain.optional(),
  /** Random, and new at every write. */
  revision: z.string().optional(),
  /** Identifies the writer's data folder. */
  writer: z.string().optional(),
  /** How long the writer may take to notice a probe or a mark. */
  lookMs: z.number().optional(),
  /** Set by a writer that is exiting. */
  isStopped: z.boolean().optional(),
})
export type Status = z.infer<typeof status>

/** The status is only a hint, so one that cannot be parsed counts as absent. */
export async function readStatus(
  store: ObjectStore,
  prefix: string,
  signal: AbortSignal,
): Promise<Status | undefined> {
  const body = await store.get(`${prefix}/${statusName}`, signal)
  return (
    body &&
    status.safeParse(jsonOf(String(await boundedBytes(body, statusBytesMax).catch(unlessTooLarge)))).data
  )
}

function unlessTooLarge(error: unknown): string {
  if (error instanceof RangeError) return ''
  throw error
}

/** Names sort by time. */
export const formatTime = (atMs: number): string => new Date(atMs).toISOString().replaceAll(':', '-')

export const createObjectName = (atMs: number, id: string, isEncrypted: boolean): string =>
  `${formatTime(atMs)}-${id}.tar.gz${isEncrypted ? '.age' : ''}`

export interface TimedObject {
  readonly key: string
  readonly atMs: number
  /** True for an incomplete file, left in a directory by a writer that was killed. */
  readonly isPartial: boolean
  /** A segment's place in its chain. */
  readonly link?: { readonly id: string; readonly previous: string }
}

/** The snapshots or segments in a folder, oldest first, including partial ones. */
export async function listTimed(
  store: ObjectStore,
  folder: string,
  signal: AbortSignal,
  fromMs = 0,
): Promise<readonly TimedObject[]> {
  return (await store.list(folder, signal, formatTime(fromMs))).flatMap((name) => {
    const [, hour, minute, second, id = '', previous, partial] =
      /^([\d-]{10}T\d\d)-(\d\d)-(\d\d\.\d{3}Z)-([\da-f]+)(?:_([\da-f]+))?\.tar\.gz(?:\.age)?(\.\w+\.part)?$/.exec(
        name,
      ) ?? []
    const atMs = Date.parse(`${hour}:${minute}:${second}`)
    const link = previous === undefined ? {} : { link: { id, previous } }
    return Number.isNaN(atMs) || hour === undefined
      ? []
      : [{ key: `${folder}/${name}`, atMs, isPartial: partial !== undefined, ...link }]
  })
}

export const listComplete = async (...args: Parameters<typeof listTimed>): Promise<readonly TimedObject[]> =>
  (await listTimed(...args)).filter(({ isPartial }) => !isPartial)

/** Deletes what is not needed to restore to `fromMs` or any later time. The newest snapshot is always kept. */
export async function prune(
  store: ObjectStore,
  prefix: string,
  fromMs: number,
  signal: AbortSignal,
): Promise<void> {
  const snapshots = await listTimed(store, `${prefix}/snapshots`, signal)
  const oldest = snapshots.findLast(({ atMs, isPartial }) => atMs <= fromMs && !isPartial)
  if (oldest === undefined) return
  const segments = await listTimed(store, `${prefix}/log`, signal)
  const expired = [
    ...snapshots.filter(({ atMs }) => atMs < oldest.atMs),
    ...segments.filter(({ atMs }) => atMs < oldest.atMs - overlapMs),
  ]
  for (const { key } of expired) {
    signal.throwIfAborted()
    await store.remove(key, signal)
  }
}
