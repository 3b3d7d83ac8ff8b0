/**
 * Sorts rows in the store's byte order, without blocking the event loop.
 *
 * A checkpoint under full load has several hundred thousand rows. Sorting them synchronously would block a
 * leader's heartbeats for seconds and trigger an election.
 *
 * Source: docs/internals/spec.md SNAP9.
 */
import type { NamedRow } from './layout.ts'

/** Rows sorted or merged between two pauses, which takes a few milliseconds. */
const rowsAtOnce = 4_096

/** A value under its sort key, which is text because strings compare faster than bytes. */
type Keyed<T> = readonly [key: string, value: T]

const byKey = (a: Keyed<unknown>, b: Keyed<unknown>): number => (a[0] < b[0] ? -1 : 1)

export function inOrder(rows: readonly NamedRow[]): readonly NamedRow[] {
  return [...keyRows([rows])].sort(byKey).map(([, row]) => row)
}

export async function inOrderByTurns(
  pieces: Iterable<readonly NamedRow[]>,
  pause: () => Promise<void>,
): Promise<readonly NamedRow[]> {
  return (await sortByTurns(keyRows(pieces), pause)).map(([, row]) => row)
}

/** A merge sort that pauses after every `rowsAtOnce` entries. The keys must be distinct. */
export async function sortByTurns<T>(
  entries: Iterable<Keyed<T>>,
  pause: () => Promise<void>,
): Promise<readonly Keyed<T>[]> {
  let runs: (readonly Keyed<T>[])[] = []
  let run: Keyed<T>[] = []
  for (const entry of entries) {
    if (run.push(entry) < rowsAtOnce) continue
    runs.push(run.sort(byKey))
    run = []
    await pause()
  }
  runs.push(run.sort(byKey))
  while (runs.length > 1) {
    const merged: (readonly Keyed<T>[])[] = []
    for (let at = 0; at < runs.length; at += 2)
      merged.push(await merge(runs[at] ?? [], runs[at + 1] ?? [], pause))
    runs = merged
  }
  return runs[0] ?? []
}

async function merge<T>(
  a: readonly Keyed<T>[],
  b: readonly Keyed<T>[],
  pause: () => Promise<void>,
): Promise<readonly Keyed<T>[]> {
  const merged: Keyed<T>[] = []
  let atA = 0
  let atB = 0
  while (atA < a.length || atB < b.length) {
    const isA = atB === b.length || (atA < a.length && byKey(a[atA] as Keyed<T>, b[atB] as Keyed<T>) < 0)
    merged.push((isA ? a[atA++] : b[atB++]) as Keyed<T>)
    if (merged.length % rowsAtOnce === 0) await pause()
  }
  return merged
}

/** Keys each row by its name as a Latin-1 string, which sorts like the bytes. */
function* keyRows(pieces: Iterable<readonly NamedRow[]>): Generator<Keyed<NamedRow>> {
  for (const piece of pieces)
    for (const row of piece) {
      const { buffer, byteOffset, length } = row[0]
      yield [Buffer.from(buffer, byteOffset, length).toString('latin1'), row]
    }
}
