/**
 * Reads the catalogue of archived auctions (archive-events.ts).
 *
 * It remembers a small summary of each page that it has read, and does not read a page again for a filter that the summary rules
 * out. No result depends on what it remembers. Source: docs/internals/spec.md ARCHIVE4.
 */
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import type { DomainState, StreamEvent } from '../../core/domain.ts'
import { hashPlain } from '../../core/plain.ts'
import { keyOfPage } from './by-ordinal.ts'
import type { AuctionStatus } from './events.ts'

export type Catalogued = Extract<StreamEvent, { readonly type: 'auction_catalogued' }>

interface CatalogueFilter {
  readonly status?: AuctionStatus | undefined
  readonly tag?: string | undefined
  /** Only auctions outside any sale. */
  readonly isSingle?: boolean
}

interface PageSummary {
  readonly statuses: ReadonlySet<AuctionStatus>
  /** Hashes take less memory than tags. A collision only costs a read. */
  readonly tagHashes: Int32Array
  readonly hasSingle: boolean
}

/** Enough for a million auctions. Further pages are read every time. */
const summariesMax = 4_096

const hashTag = (tag: string): number => hashPlain(0, tag).a | 0
const isOutsideSale = ({ auctionId }: Catalogued): boolean => lotOfId(auctionId) === undefined

const summarise = (entries: readonly Catalogued[]): PageSummary => ({
  statuses: new Set(entries.map(({ status }) => status)),
  tagHashes: Int32Array.from(new Set(entries.flatMap(({ tags }) => tags)), hashTag),
  hasSingle: entries.some(isOutsideSale),
})

const mayMatch = (summary: PageSummary, { isSingle, status, tag }: CatalogueFilter): boolean =>
  (status === undefined || summary.statuses.has(status)) &&
  (tag === undefined || summary.tagHashes.includes(hashTag(tag))) &&
  (!isSingle || summary.hasSingle)

const matches = (entry: Catalogued, { isSingle, status, tag }: CatalogueFilter): boolean =>
  (status === undefined || entry.status === status) &&
  (tag === undefined || entry.tags.includes(tag)) &&
  (!isSingle || isOutsideSale(entry))

export class ArchiveCatalogue {
  private readonly state: DomainState
  private readonly summaries = new Map<number, PageSummary>()

  constructor(state: DomainState) {
    this.state = state
  }

  /** The matching auctions of a page that are archived and not removed. Use it only in reads. */
  list(page: number, filter: CatalogueFilter): Catalogued[] {
    const { auctions, past, retention } = this.state
    const summary = this.summaries.get(page)
    if (summary !== undefined && !mayMatch(summary, filter)) return []

    const entries = past.eventsOf('catalogue', keyOfPage(page)) as readonly Catalogued[]
    if (summary === undefined && this.summaries.size < summariesMax)
      this.summaries.set(page, summarise(entries))

    // A new lot may have taken the place of a withdrawn one, so only the last entry of an ordinal counts.
    const latest = new Map<number, Catalogued>()
    for (const entry of entries)
      if (matches(entry, filter)) latest.set(entry.ordinal, entry)
      else latest.delete(entry.ordinal)
    return [...latest.values()].filter(
      ({ endedPosition, ordinal }) =>
        auctions.at(ordinal) === undefined && endedPosition > retention.removed.position,
    )
  }

  /** Call when a page gets an entry. */
  forget(page: number): void {
    this.summaries.delete(page)
  }
}
