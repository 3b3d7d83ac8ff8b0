/** Compares two sets of reads. */
import type { Json } from './steps.ts'

/** Fields that describe the response itself, or that a restore changes on purpose. */
const volatile = new Set(['serverTime', 'now', 'requestId', 'epoch', 'cursor', 'missingBids'])

/** Yields each place where two values differ, with a description. */
export function* listDifferences(before: Json, after: Json, place = 'GET'): Generator<[string, string]> {
  if (before === after) return
  if (Object(before) !== before || Object(after) !== after)
    yield [place, `${place} was ${JSON.stringify(before)} and is ${JSON.stringify(after)}`.slice(0, 1_000)]
  else
    for (const key of Object.keys({ ...before, ...after }))
      if (!volatile.has(key)) yield* listDifferences(before[key], after[key], `${place} ${key}`)
}
