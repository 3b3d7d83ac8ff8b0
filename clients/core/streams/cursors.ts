/**
 * Compares the cursors of one stream. A cursor has a `TIMELINE-POSITION` for each Raft group, joined by dots, and `0` is the
 * beginning. protocol/socket/streams.ts reads them too, but would bring zod into the bundle.
 */

const readPosition = (place: string): number => Number(place.split('-')[1])

/** Pairs the places of two cursors. Returns `undefined` if they cannot be compared. */
function pairPlaces(a: string, b: string): (readonly [string, string])[] | undefined {
  const first = a.split('.')
  const second = b.split('.')
  if (first.length !== second.length || [...first, ...second].map(readPosition).some(Number.isNaN))
    return undefined
  return first.map((place, group) => [place, second[group] as string])
}

/** Whether the event at `cursor` is new to a reader at `seen`. */
export function isAfter(cursor: string, seen: string): boolean {
  return pairPlaces(cursor, seen)?.some(([a, b]) => readPosition(a) > readPosition(b)) ?? true
}

/** Takes the earlier or later place in each group. A cursor that cannot be compared is left to the server: `next` wins. */
export function mergeCursors(known: string, next: string, side: 'earlier' | 'later'): string {
  if (side === 'earlier' && known === '0') return known
  const sign = side === 'later' ? 1 : -1
  const places = pairPlaces(known, next)?.map(([a, b]) =>
    sign * (readPosition(a) - readPosition(b)) > 0 ? a : b,
  )
  return places?.join('.') ?? next
}
