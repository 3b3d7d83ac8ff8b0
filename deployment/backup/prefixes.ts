/**
 * Chooses which prefix of a continuous backup to restore.
 *
 * The newest prefix is not always the right one. A service that restarts on a lost disk begins an empty deployment, and a
 * trial restore may have run beside production. A fork may be the real server or a stale copy. So the choice is made only if it is clear, and is left to the operator
 * otherwise.
 */
import { nameIdOf, timelineIn } from '../../lib/wire/cluster-id.ts'
import { BackupError } from './backup-error.ts'
import { isPrefix, listComplete, readStatus, type Status, type TimedObject } from './layout.ts'
import type { ObjectStore } from './object-store.ts'
import { isFork } from './ownership.ts'
import { readMark } from './replacement.ts'

export interface Prefix {
  readonly name: string
  /** Oldest first; never empty. */
  readonly snapshots: readonly TimedObject[]
  readonly status: Status | undefined
  /** The name ids of the deployments that have taken its place. */
  readonly replacedBy?: readonly string[]
  readonly fromMs: number
  /** Up to a few seconds before the last segment. */
  readonly toMs: number
}

/** Oldest first. */
export async function listPrefixes(store: ObjectStore, signal: AbortSignal): Promise<readonly Prefix[]> {
  const prefixes: Prefix[] = []
  for (const name of (await store.list('', signal)).filter(isPrefix)) {
    const snapshots = await listComplete(store, `${name}/snapshots`, signal)
    const [first] = snapshots
    if (first === undefined) continue
    const status = await readStatus(store, name, signal)
    const replacedBy = (await store.list(name, signal)).flatMap((one) => readMark(one) ?? [])
    prefixes.push({
      name,
      snapshots,
      status,
      replacedBy,
      fromMs: first.atMs,
      toMs: status?.atMs ?? first.atMs,
    })
  }
  return prefixes.sort((a, b) => a.fromMs - b.fromMs)
}

export function choosePrefix(all: readonly Prefix[], wanted: string | undefined, atMs: number): Prefix {
  const choices = all.map(describePrefix).join('; ')
  if (all.length === 0)
    throw new BackupError(
      'it holds no snapshot of a continuous backup. Name the folder that the server wrote to, not one above or inside it',
    )
  const named = all.filter(({ name }) => wanted === undefined || name === wanted)
  if (named.length === 0) throw new BackupError(`it has no prefix ${wanted}. It has: ${choices}`)
  const withData = named.filter(hasData)
  const candidates = (withData.length > 0 ? withData : named).filter(({ fromMs }) => fromMs <= atMs)
  const newest = candidates.at(-1)
  if (newest === undefined) throw new BackupError(`it does not reach back to that time. It has: ${choices}`)
  const [current, ...rivals] = candidates.filter(({ replacedBy = [] }) => replacedBy.length === 0)
  const hasTakenOver =
    current && candidates.some(({ replacedBy }) => replacedBy?.includes(nameIdOf(current.name)))
  if (hasTakenOver && rivals.length === 0) return current
  const isOneHistory = candidates.every(({ fromMs, name }, at) => {
    const previous = candidates[at - 1]
    return (
      previous === undefined || (timelineIn(name) !== undefined && !isFork(name) && previous.toMs <= fromMs)
    )
  })
  if (!isOneHistory)
    throw new BackupError(
      `it holds several deployments or histories, so choose one with --prefix: ${choices}`,
    )
  return newest
}

/** Warns that an older prefix exists. If the chosen one began with `restore --at`, only the older one has the later changes. */
export function describePassedOver(all: readonly Prefix[], chosen: Prefix): readonly string[] {
  const earlier = all.findLast((one) => one.fromMs < chosen.fromMs && hasData(one))
  if (earlier === undefined) return []
  return [
    `this deployment was itself restored. If that restore stopped early, the later changes are only in the prefix ${describePrefix(earlier)}, which --prefix selects`,
  ]
}

const hasData = ({ status }: Prefix): boolean => status === undefined || status.auctions + status.buyers > 0

function describePrefix({ fromMs, name, replacedBy, status, toMs }: Prefix): string {
  const counts = status === undefined ? '' : `, ${status.auctions} auctions, ${status.buyers} buyers`
  return `${name} (${new Date(fromMs).toISOString()} to ${new Date(toMs).toISOString()}${counts}${replacedBy?.length ? ', replaced' : ''})`
}
