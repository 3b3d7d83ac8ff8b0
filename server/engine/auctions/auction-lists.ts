/**
 * Lists auctions by creation time, by deadline, or by bidder. The cluster provides the order and the cursors.
 *
 * A page ends early, with a `next` cursor, before its entries exceed `pageBytesMax`. A client can list only
 * its own bids.
 * Source: docs/reference/protocol.md, "HTTP"; docs/internals/spec.md AUCTION5, LIST1, LIST2, LIST4, HTTP18.
 */

import { detailsOf, thumbnailOf } from '../../../protocol/auctions/lot-details.ts'
import type { AuctionsBody } from '../../../protocol/http/http-answers.ts'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import { pageBytesMax } from '../../../protocol/limits.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { type AuctionView, reads } from '../../../state-cluster/engine.ts'
import { findSale } from '../access/sale-access.ts'
import { listOwnIds, subjectOf } from '../auth/caller.ts'
import { type OwnStanding, wireView } from '../frames/frames.ts'
import { jsonAnswer, problemAnswer } from '../http/answers.ts'
import { identityOf, invalid } from '../http/call-parts.ts'
import type { Call } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import {
  AuctionSearch,
  listedAtOnce,
  listPartsMax,
  measureDescriptions,
  type Part,
  type Scan,
} from './auction-search.ts'

/** Tags that the form for interests offers. */
const offeredTagsMax = 50

/** The result of one read from the cluster. */
interface Found {
  readonly auctions: readonly (readonly [AuctionView, OwnStanding?])[]
  readonly next?: string
  /** False if the page ends with this read. By default, it does if it has fewer auctions than were asked for. */
  readonly isWhole?: boolean
  /**
   * The bytes of the descriptions that were searched. They count towards the page size, which limits the
   * work.
   */
  readonly parsedBytes?: number
}

const withoutAllocations = ({ allocations: _all, ...view }: AuctionView): AuctionView => view
const brief = ({ item: _item, ...view }: AuctionView): AuctionView => withoutAllocations(view)

function pictured(view: AuctionView): AuctionView {
  const image = detailsOf(wireView(view).item).images?.[0]
  return { ...brief(view), ...(image && { item: JSON.stringify({ images: [{ url: thumbnailOf(image) }] }) }) }
}

/** Leaves out the lots of practice sales, and the ended lots of hidden ones. */
async function keepListed(cluster: Call['cluster'], views: readonly AuctionView[]): Promise<AuctionView[]> {
  const saleIfEnded = ({ id, status }: AuctionView) =>
    ['sold', 'passed', 'cancelled'].includes(status) ? lotOfId(id)?.saleId : undefined
  const saleIds = [...new Set(views.flatMap((view) => saleIfEnded(view) ?? []))]
  const hidden = new Set<string | undefined>(
    saleIds.length > 0 ? await cluster.read(reads.hiddenSales, { saleIds }) : [],
  )
  return views.filter((view) => !isPractice(view.id) && !hidden.has(saleIfEnded(view)))
}

type AuctionsQuery = Omit<HttpQueryOf<'auctions'>, 'interest' | 'tags'>

export async function listAuctions(call: Call<HttpQueryOf<'auctions'>>): Promise<HttpAnswer> {
  const { cluster } = call
  const { interest, tags, ...query } = call.query
  const { after, currency, order, q, status, tag } = query
  if (order === 'closing' && (status ?? 'open') !== 'open')
    return invalid('order=closing lists only open auctions: leave status out')
  if (interest !== undefined && (after ?? currency ?? order ?? q ?? status ?? tag) !== undefined)
    return invalid('interest takes no after, currency, order, q, status or tag')

  const page =
    interest === undefined ? await readPage(cluster, query) : await readMatching(cluster, interest, query)
  const offered = tags && { tags: await cluster.read(reads.publicTags, { limit: offeredTagsMax }) }
  return jsonAnswer(200, { ...page, ...offered })
}

function readMatching(
  cluster: Call['cluster'],
  interest: string,
  { item, limit }: AuctionsQuery,
): Promise<AuctionsBody> {
  return pageOf({ limit }, async (part) => {
    const found = await cluster.read(reads.auctionsOfInterest, { interest, limit: part.limit })
    return { auctions: found.map((view) => [item === undefined ? view : pictured(view)]) }
  })
}

async function readPage(cluster: Call['cluster'], query: AuctionsQuery): Promise<AuctionsBody> {
  const { currency, item, order, q, status, tag, ...part } = query
  const tagged = tag === undefined ? {} : { tag }
  const search = new AuctionSearch(q)
  // The index has the status at the close, and staff may have sold the lot or cancelled its sale since.
  const fits = (view: AuctionView): boolean =>
    (status === undefined || view.status === status) &&
    (currency === undefined || view.currency === currency) &&
    search.matches(view)

  function readAuctions(one: Part): Promise<Pick<Scan, 'auctions' | 'next'>> {
    if (order === 'closing') return cluster.read(reads.closing, { ...one, ...tagged })
    const wanted = { ...one, ...tagged, ...(status && { status }) }
    return cluster.read(order === undefined ? reads.auctions : reads.newestAuctions, wanted)
  }

  async function scan(one: Part): Promise<Scan> {
    const { auctions, ...rest } = await readAuctions(one)
    const found = (await keepListed(cluster, auctions)).filter(fits)
    return { ...rest, auctions, found }
  }

  const describe = (views: readonly AuctionView[]): Found['auctions'] =>
    views.map((view) => [item === undefined ? withoutAllocations(view) : pictured(view)])

  async function readBest(whole: Part): Promise<Found> {
    const { found, ...rest } = await search.findBest(whole, scan)
    return { ...rest, auctions: describe(found), isWhole: false }
  }

  // A search of the past is mostly served by the archive, so it reads no further than it needs to fill the page.
  if (q !== undefined && order !== 'newest') return await pageOf(part, readBest, part.limit)

  const page = await pageOf(part, async (one) => {
    const { auctions, found, ...rest } = await scan(one)
    return {
      ...rest,
      auctions: describe(found),
      isWhole: auctions.length === one.limit,
      parsedBytes: (q ?? item) === undefined ? 0 : measureDescriptions(auctions),
    }
  })
  return { ...page, auctions: search.putBestFirst(page.auctions) }
}

/** Lists the auctions in which the token's subject has bid. */
export async function listOwnBids(call: Call<HttpQueryOf<'ownBids'>>): Promise<HttpAnswer> {
  if (call.query.status !== undefined) return listOwnResults(call)

  const bidderId = subjectOf(identityOf(call))
  const page = await pageOf(call.query, async (one) => {
    const { auctions, ...rest } = await call.cluster.read(reads.ownBids, { ...one, bidderId })
    return {
      ...rest,
      auctions: auctions.map(({ auction, writtenBid, you }) => [brief(auction), { writtenBid, ...you }]),
    }
  })
  return jsonAnswer(200, page)
}

async function listOwnResults(call: Call<HttpQueryOf<'ownBids'>>): Promise<HttpAnswer> {
  const { after, from = 0, limit, saleId, status = 'ended' } = call.query
  const before = after?.split('.') ?? []
  const isCursor =
    before.length === call.cluster.groups.length && before.every((part) => /^\d{1,15}$/.test(part))
  if (after !== undefined && !isCursor) return invalid('after must be the `next` of a page')

  const sale = saleId === undefined ? undefined : await findSale(call, saleId)
  if (saleId !== undefined && sale === undefined) return problemAnswer('sale_not_found')

  const page = await call.cluster.read(reads.ownResults, {
    personIds: listOwnIds(identityOf(call)),
    // A sale has no result from before its creation, so a regular's earlier history is not read.
    fromMs: Math.max(from, sale?.madeMs ?? 0),
    before: before.map(Number),
    limit: Math.min(limit, listedAtOnce),
    ...(sale && { saleId: sale.id }),
    ...(status === 'won' && { onlyWins: true }),
  })

  const auctions = page.results.map(({ atMs, auction, cancelledTotal, you }) => ({
    ...wireView(pictured(auction), you),
    result: { at: atMs, ...(cancelledTotal !== undefined && { cancelledTotal }) },
  }))
  const answer: AuctionsBody = { status, auctions, ...(page.next && { next: page.next.join('.') }) }
  return jsonAnswer(200, answer)
}

const entriesOf = ({ auctions }: Found): AuctionsBody['auctions'] =>
  auctions.map(([view, you]) => wireView(view, you))

/** How many of the first entries fit into `bytesMax` bytes of JSON, and their size. */
function measureFit(entries: readonly object[], bytesMax: number): { count: number; bytes: number } {
  const fit = { count: 0, bytes: 0 }
  for (const entry of entries) {
    const bytes = fit.bytes + Buffer.byteLength(JSON.stringify(entry)) + ','.length
    if (bytes > bytesMax) break
    fit.bytes = bytes
    fit.count += 1
  }
  return fit
}

/** Builds a page from reads of up to `atOnce` auctions. If a read ends early, so does the page (ARCHIVE4, LIST1, LIST2). */
async function pageOf(
  asked: Part,
  read: (part: Part) => Promise<Found>,
  atOnce = listedAtOnce,
): Promise<AuctionsBody> {
  const auctions: AuctionsBody['auctions'][number][] = []
  let bytes = 0
  let next = asked.after
  let isWhole = true
  let parts = 0
  do {
    const limit = Math.min(atOnce, asked.limit - auctions.length)
    const from = next === undefined ? {} : { after: next }
    let part = await read({ limit, ...from })
    let entries = entriesOf(part)
    const fit = measureFit(entries, pageBytesMax - bytes)
    if (fit.count < entries.length) {
      if (fit.count === 0 && auctions.length > 0) break
      // The cluster gives a cursor only for the end of a read, so read again as far as the entries fit.
      part = await read({ limit: Math.max(1, fit.count), ...from })
      entries = entriesOf(part)
    }
    auctions.push(...entries)
    bytes += fit.bytes + (part.parsedBytes ?? 0)
    next = part.next
    isWhole = part.isWhole ?? entries.length === limit
    parts += 1
  } while (
    next !== undefined &&
    isWhole &&
    parts < listPartsMax &&
    auctions.length < asked.limit &&
    bytes < pageBytesMax
  )
  return { auctions, ...(next !== undefined && { next }) }
}
