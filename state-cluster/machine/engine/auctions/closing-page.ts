/**
 * Lists the open auctions of all groups by deadline, a page at a time.
 *
 * The sort key is (deadline, group, ordinal), and a cursor holds such a key, not an auction id. So an auction
 * that is extended between two pages is not skipped, though it may be listed twice. A page costs O(limit), or
 * O(auctions with the tag) for a rare tag, and examines at most `lookedAtMax` auctions per group.
 *
 * Source: docs/internals/spec.md LIST1.
 */
import type { DomainState } from '../../core/domain.ts'
import { mergeAfter } from '../../core/ordered-set.ts'
import type { Auction } from './auction.ts'
import { type Closing, closesBefore } from './auctions.ts'
import type { AuctionPage, ClosingQuery } from './view.ts'
import { viewOf } from './views.ts'

const lookedAtMax = 8_192

interface Place extends Closing {
  readonly group: number
}

interface Part {
  readonly found: readonly Auction[]
  /** Set if the scan stopped early: the result is complete only up to this key. */
  readonly upTo?: Closing
}

/** Returns one page. An invalid cursor gives an empty page. */
export function closingPage(
  states: readonly DomainState[],
  { after, limit, tag }: ClosingQuery,
): AuctionPage {
  const from = after === undefined ? { closesAtMs: 0, group: 0, ordinal: 0 } : readPlace(after)
  if (from === undefined) return { auctions: [] }
  const placed: (Place & { readonly auction: Auction })[] = []
  let end: Place | undefined
  states.forEach((state, group) => {
    // One more than requested shows whether there is a next page.
    const { found, upTo } = openAfter(state, startIn(group, from), { countMax: limit + 1, tag })
    for (const auction of found) placed.push({ ...placeOf(auction, group), auction })
    const place = upTo && placeOf(upTo, group)
    if (place !== undefined && (end === undefined || compare(place, end) < 0)) end = place
  })
  const until = end
  const known = placed.filter((one) => until === undefined || compare(one, until) <= 0).sort(compare)
  const shown = known.slice(0, limit)
  const last = known.length > limit ? shown.at(-1) : until
  const auctions = shown.map(({ auction, group }) => viewOf(states[group] as DomainState, auction))
  return { auctions, ...(last !== undefined && { next: writePlace(last) }) }
}

/** Finds one group's open auctions after a sort key, by deadline. */
function openAfter(
  { auctions, tags }: DomainState,
  after: Closing,
  { countMax, tag }: { readonly countMax: number; readonly tag: string | undefined },
): Part {
  const tagged = tag === undefined ? undefined : tags.get(tag)?.auctions.open
  if (tag !== undefined && tagged === undefined) return { found: [] }
  // For a rare tag, read the tag's index. Scanning all auctions would return many empty pages.
  if (tagged !== undefined && tagged.size <= lookedAtMax) {
    const found = mergeAfter([tagged], undefined, tagged.size)
      .map((ordinal) => auctions.at(ordinal) as Auction)
      .filter((auction) => closesBefore(after, auction))
    return { found: found.sort((one, other) => (closesBefore(one, other) ? -1 : 1)).slice(0, countMax) }
  }
  const found: Auction[] = []
  let upTo = after
  for (let looked = 0; looked < lookedAtMax; looked++) {
    const next = auctions.closing.firstAfter(upTo)
    if (next === undefined || found.length === countMax) return { found }
    const auction = auctions.at(next.ordinal) as Auction
    if (tag === undefined || auction.terms.tags.includes(tag)) found.push(auction)
    upTo = next
  }
  return { found, upTo }
}

const placeOf = ({ closesAtMs, ordinal }: Closing, group: number): Place => ({ closesAtMs, group, ordinal })

/** Converts a cursor, which may point into another group, into this group's starting key. */
function startIn(group: number, { closesAtMs, group: at, ordinal }: Place): Closing {
  return { closesAtMs, ordinal: group === at ? ordinal : group < at ? Number.POSITIVE_INFINITY : 0 }
}

function compare(one: Place, other: Place): number {
  return one.closesAtMs - other.closesAtMs || one.group - other.group || one.ordinal - other.ordinal
}

/** `DEADLINE.GROUP.ORDINAL` */
const writePlace = ({ closesAtMs, group, ordinal }: Place): string => `${closesAtMs}.${group}.${ordinal}`

function readPlace(cursor: string): Place | undefined {
  const parts = /^(\d{1,16})\.(\d{1,5})\.(\d{1,16})$/.exec(cursor)
  const [closesAtMs = 0, group = 0, ordinal = 0] = parts?.slice(1).map(Number) ?? []
  return parts === null ? undefined : { closesAtMs, group, ordinal }
}
