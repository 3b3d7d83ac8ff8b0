/**
 * Puts rows in the order of their names, in many turns where others wait.
 *
 * A checkpoint under full load stages some hundred thousand rows. Sorted in one go, they would keep a leader from its
 * heartbeats for seconds while it begins to send a snapshot, and another would be elected.
 * Invariant: the order is that of the bytes, as in the store. Source: docs/reference/spec.md SNAP9.
 */
import type { NamedRow } from './layout.ts'

/** Rows that are sorted, or merged, between two pauses: some milliseconds. */
const rowsAtOnce = 4_096

/** Strings compare faster than bytes. */
interface TextRow {
  readonly text: string
  readonly row: NamedRow
}

export function inOrder(rows: readonly NamedRow[]): readonly NamedRow[] {
  return sorted(rows).map(({ row }) => row)
}

/** Takes the rows piece by piece, with a pause after each. */
export async function inOrderByTurns(
  pieces: Iterable<readonly NamedRow[]>,
  pause: () => Promise<void>,
): Promise<readonly NamedRow[]> {
  let runs: (readonly TextRow[])[] = []
  for (const piece of pieces) {
    for (let from = 0; from < piece.length; from += rowsAtOnce) {
      runs.push(sorted(piece.slice(from, from + rowsAtOnce)))
      await pause()
    }
  }
  while (runs.length > 1) {
    const merged: (readonly TextRow[])[] = []
    for (let at = 0; at < runs.length; at += 2)
      merged.push(await merge(runs[at] ?? [], runs[at + 1] ?? [], pause))
    runs = merged
  }
  return (runs[0] ?? []).map(({ row }) => row)
}

function sorted(rows: readonly NamedRow[]): readonly TextRow[] {
  return rows
    .map((row): TextRow => ({ text: textOf(row[0]), row }))
    .sort((a, b) => (a.text < b.text ? -1 : Number(a.text > b.text)))
}

async function merge(
  a: readonly TextRow[],
  b: readonly TextRow[],
  pause: () => Promise<void>,
): Promise<readonly TextRow[]> {
  const merged: TextRow[] = []
  for (let [atA, atB] = [0, 0]; atA < a.length || atB < b.length; ) {
    const [nextA, nextB] = [a[atA], b[atB]]
    const isA = nextB === undefined || (nextA !== undefined && nextA.text <= nextB.text)
    merged.push((isA ? nextA : nextB) as TextRow)
    if (isA) atA += 1
    else atB += 1
    if (merged.length % rowsAtOnce === 0) await pause()
  }
  return merged
}

/** One character for each byte. */
function textOf({ buffer, byteOffset, length }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, length).toString('latin1')
}
