/**
 * Decides which prefix a node may write to, and finds out whether another process is writing to a destination.
 *
 * Copies of a data folder share their cluster id. A node therefore continues a prefix only if its own log has the entries
 * that the prefix ends with. Any other node starts a fork, so two histories never meet in one prefix.
 */
import { randomBytes } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { BackupSource } from '../../state-cluster/index.ts'
import { BackupError } from './backup-error.ts'
import type { Destination } from './destination.ts'
import { isPrefix, probeName, readStatus, type Status } from './layout.ts'
import type { ObjectStore } from './object-store.ts'
import { streamOf } from './streams.ts'

/** Release 0.4.0 knows no probes, but rewrites its status within six seconds. Release 0.5.0 looks every two. */
const lookMsDefault = 2_000
const responseMs = 5_000

export const isFork = (prefix: string): boolean => /[.-]fork-[\da-f]+$/.test(prefix)

export interface Claim {
  readonly prefix: string
  readonly status: Status | undefined
  /** Whether this node has the log that follows `status`. */
  readonly canContinue: boolean
}

export async function claimPrefix(
  source: BackupSource,
  { logger, signal, store }: Destination,
): Promise<Claim> {
  const { clusterId } = source
  const forkStart = `${clusterId}${clusterId.includes('.') ? '-' : '.'}fork-`
  const forks = (await store.list('', signal)).filter((name) => isPrefix(name) && name.startsWith(forkStart))
  const found: { prefix: string; status: Status | undefined }[] = []
  for (const prefix of [clusterId, ...forks])
    found.push({ prefix, status: await readStatus(store, prefix, signal) })
  // A deposed leader, or a lagging replica of another group, must not take the cluster's own progress for another history.
  if (!(await source.catchUp())) throw new BackupError('this node has not caught up with a leader')
  const compared = found
    .map((one) => ({
      ...one,
      relation: one.status && source.compareLog(one.status.indexes, one.status.digests),
    }))
    .sort((a, b) => (b.status?.atMs ?? 0) - (a.status?.atMs ?? 0))
  const continued = compared.find(({ relation }) => relation === 'continues')
  if (continued !== undefined) return { ...continued, canContinue: true }
  const [only] = compared
  if (only !== undefined && forks.length === 0 && only.relation !== 'differs')
    return { ...only, canContinue: false }
  const prefix = forkStart + randomBytes(4).toString('hex')
  logger.warn('backup_forked', {
    prefix,
    effect:
      'the backup holds changes that this data folder lacks, so both histories are kept; a restore needs --prefix',
  })
  return { prefix, status: undefined, canContinue: false }
}

/** The status of each wanted prefix whose writer did not sign off. */
export async function listWriters(
  store: ObjectStore,
  isWanted: (prefix: string, writer: string | undefined) => boolean,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Status>> {
  const writers = new Map<string, Status>()
  for (const prefix of (await store.list('', signal)).filter(isPrefix)) {
    const status = await readStatus(store, prefix, signal)
    if (status !== undefined && status.isStopped !== true && isWanted(prefix, status.writer))
      writers.set(prefix, status)
  }
  return writers
}

export const measureProbeWait = (writers: ReadonlyMap<string, Status>): number =>
  Math.max(0, ...[...writers.values()].map(({ lookMs = lookMsDefault }) => lookMs + responseMs))

/** An idle writer writes nothing, so each is asked to rewrite its status. No clocks are compared. */
export async function isAnyRunning(
  store: ObjectStore,
  writers: ReadonlyMap<string, Status>,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<boolean> {
  const before = new Map(writers)
  const waitMs = measureProbeWait(writers)
  const probes = [...before.keys()].map((prefix) => `${prefix}/${probeName}`)
  try {
    for (const key of probes) await store.put(key, streamOf(Buffer.from('\n')), signal)
    for (const untilMs = clock.monotonicMs() + waitMs; before.size > 0 && clock.monotonicMs() < untilMs;) {
      await sleep(clock, waitMs / 30, signal)
      signal.throwIfAborted()
      for (const [prefix, seen] of before) {
        const status = await readStatus(store, prefix, signal)
        if (status === undefined || status.isStopped === true) before.delete(prefix)
        else if (!isDeepStrictEqual(status, seen)) return true
      }
    }
    return false
  } finally {
    await Promise.allSettled(probes.map((key) => store.remove(key, signal)))
  }
}
