/**
 * The chain of a continuous backup. A segment's name holds a digest of its stored bytes and the id of the segment before it,
 * so a server can check the chain without being able to decrypt it.
 */
import { createHash } from 'node:crypto'
import { type Destination, freePace } from './destination.ts'
import { type Chain, listComplete, overlapMs, type TimedObject } from './layout.ts'
import type { Bytes } from './streams.ts'

/** A digest that serves as an object's id. */
export class ObjectDigest {
  readonly #hash = createHash('sha256')

  async *pass(bytes: Bytes): Bytes {
    for await (const chunk of bytes) {
      this.#hash.update(chunk)
      yield chunk
    }
  }

  finish(): string {
    return this.#hash.digest('hex').slice(0, 16)
  }
}

/** The segments from `head` backwards, as far as they are there. */
function* walkBack(
  segments: readonly TimedObject[],
  head: string | undefined,
): Generator<Required<TimedObject>> {
  const byId = new Map(segments.map((one) => [one.link?.id, one]))
  for (let one = head === undefined ? undefined : byId.get(head); one?.link !== undefined;) {
    byId.delete(one.link.id)
    yield { ...one, link: one.link }
    one = byId.get(one.link.previous)
  }
}

/**
 * The keys of the segments that a later writer replaced: it continued from the status, and shipped the log again from there.
 * Of two segments with one predecessor, the one that leads to `head` counts, or else the newer one.
 */
export function findReplaced(
  segments: readonly TimedObject[],
  head: string | undefined,
): ReadonlySet<string> {
  const successors = new Map<string, string>()
  for (const { link } of [...segments, ...walkBack(segments, head)])
    if (link !== undefined) successors.set(link.previous, link.id)
  const replaced = new Map<string, string>()
  for (const { key, link } of segments)
    if (link !== undefined && (successors.get(link.previous) !== link.id || replaced.has(link.previous)))
      replaced.set(link.id, key)
  return new Set(replaced.values())
}

/**
 * Describes the first thing that would keep a restore from reaching the chain's head. Resolves with `undefined` if there is
 * none. Objects whose keys are in `verified` are not read again, and the others are added.
 */
export async function findBreak(
  { signal, store }: Destination,
  prefix: string,
  { anchor, head, snapshot, snapshotDigest }: Chain,
  verified: Set<string>,
): Promise<string | undefined> {
  const snapshots = await listComplete(store, `${prefix}/snapshots`, signal)
  const own = snapshots.find(({ key }) => key === `${prefix}/snapshots/${snapshot}`)
  if (own === undefined) return `the snapshot ${snapshot} is missing`
  if (own !== snapshots.at(-1)) return 'the newest snapshot is not part of the chain'
  const objects = new Map([[own.key, snapshotDigest]])
  let reached = head
  for (const { key, link } of walkBack(
    await listComplete(store, `${prefix}/log`, signal, own.atMs - overlapMs),
    head,
  )) {
    if (reached === anchor) break
    objects.set(key, link.id)
    reached = link.previous
  }
  if (reached !== anchor) return `the log segment ${reached} is missing`
  for (const [key, expected] of objects) {
    if (verified.has(key)) continue
    const body = await store.get(key, signal)
    const digest = new ObjectDigest()
    if (body !== undefined) for await (const _ of digest.pass(body));
    if (digest.finish() !== expected) return `${key} is damaged`
    verified.add(key)
  }
  return undefined
}

/** The pause after a check that took `tookMs`. A small backup is checked often, and no check takes a noticeable share of the time. */
export const pauseAfterCheck = ({ pace = freePace }: Destination, tookMs: number): number =>
  Math.min(Math.max(pace.checkMs, 200 * tookMs), 3_600_000)
