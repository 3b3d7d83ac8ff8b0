/**
 * Reduces what staff read to the facts on which two builds must agree: amounts and counts, statuses, the people whom a record
 * names, and the length of each list. Wording and times are left out, because they differ between any two runs or releases.
 */
import type { Json } from '../steps.ts'

/** By place, such as `spring written-bids bids length`. */
export type Facts = ReadonlyMap<string, string | number | null>

export interface Naming {
  /** Writes names in the place of ids. */
  translate(text: string): string
  findName(id: string): string | undefined
}

/** These count events or time, which depend on the machine's speed. */
const volatileField = /^(seq|epoch|now|serverTime|cursor|next)$|Seq$|Ms$/
/** No amount of a story is as large as a timestamp. */
const timestampMin = 1e12

/** A record keeps its place if another one is added before it. */
const identify = (record: Json, at: number): string =>
  String(
    record?.id ?? [record?.auctionId ?? record?.lot, record?.bidderId ?? record?.paddle].join('/'),
  ).replace(/^\/$/, String(at))

function* walk(value: Json, place: string, field: string, naming: Naming): Generator<[string, Json]> {
  if (Array.isArray(value)) {
    yield [`${place} length`, value.length]
    for (const [at, record] of value.entries())
      yield* walk(record, `${place} ${naming.translate(identify(record, at))}`, field, naming)
  } else if (value === null || (typeof value === 'number' && value < timestampMin)) yield [place, value]
  else if (typeof value === 'string') {
    const fact = field === 'status' ? value : naming.findName(value)
    if (fact !== undefined) yield [place, fact]
  } else if (typeof value === 'object')
    for (const [name, inner] of Object.entries(value))
      if (!volatileField.test(name)) yield* walk(inner, `${place} ${naming.translate(name)}`, name, naming)
}

export const listFacts = (reads: Readonly<Record<string, Json>>, naming: Naming): Facts =>
  new Map(Object.entries(reads).flatMap(([place, value]) => [...walk(value, place, '', naming)]))

/** Describes each fact that differs, by its place. A field that only one build returns is no difference. */
export function compareFacts(before: Facts, after: Facts): Map<string, string> {
  const differing = [...before].filter(([place, value]) => after.has(place) && after.get(place) !== value)
  return new Map(
    differing.map(([place, value]) => [place, `${place}: ${value}, and now ${after.get(place)}`]),
  )
}
