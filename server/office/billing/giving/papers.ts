/** Reads what a printed paper needs: the sale's public address, its lots or its paddles. The caller has checked for staff. */

import { isLoopback } from '../../../../lib/runtime/networks.ts'
import { iteratePages } from '../../../../lib/runtime/read-pages.ts'
import type { HttpQueryOf } from '../../../../protocol/http/http-queries.ts'
import type { AuctionId, SaleId } from '../../../../protocol/ids.ts'
import type { PapersBody } from '../../../../protocol/office/billing/giving.ts'
import { type PaperKind, paperLotsMax } from '../../../../protocol/office/billing/giving-terms.ts'
import { lotOfId, placeOfLot } from '../../../../protocol/sales/lots.ts'
import {
  type BillingBookView,
  type PaddleView,
  reads,
  type WrittenBidView,
} from '../../../../state-cluster/index.ts'
import { may } from '../../../engine/access/policy.ts'
import { maySeeDeskReserves } from '../../../engine/access/sale-access.ts'
import type { ServerConfig } from '../../../engine/config.ts'
import { problemAnswer } from '../../../engine/http/answers.ts'
import { findSiteUrl, identityOf, invalid } from '../../../engine/http/call-parts.ts'
import type { Call } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { readPaddleHolders, readPeople } from '../../directory/contacts.ts'
import type { DebtSources } from '../../directory/debts.ts'
import { entriesPerRead } from '../../directory/directory.ts'
import { resolvePerson } from '../../directory/resolved-person.ts'
import type { MailLinks } from '../../mail/mail-links.ts'
import { type PicturePlaces, readPrintCopy } from '../../pictures/print-copies.ts'
import type { Printable } from '../documents/print.ts'
import type { Stationery } from '../documents/stationery.ts'
import { readDonorCredit } from '../letters/donor-credit.ts'
import { readStatements } from '../statements.ts'
import { type PaddleHolder, type PaperLot, readDetails, SalePapers } from './paper-sheets.ts'

interface Context extends Pick<DebtSources, 'orderDesk'>, PicturePlaces {
  readonly config: ServerConfig
  readonly mailLinks: Pick<MailLinks, 'baseUrl'>
}

type PaperCall = Call<HttpQueryOf<'paper'>>

const tooManyLots = (): HttpAnswer =>
  problemAnswer('limit_exceeded', {
    detail: `one file has at most ${paperLotsMax} lots: choose some with from and to`,
  })

const isLocalUrl = (url: string): boolean => !URL.canParse(url) || isLoopback(new URL(url).hostname)

/** An organiser at the server's own laptop uses `localhost`, but the guests' phones need its network address. */
function findGuestUrl({ config, mailLinks }: Context, { request }: Call): string {
  const used = findSiteUrl(config, request)
  return isLocalUrl(used) && !isLocalUrl(mailLinks.baseUrl) ? mailLinks.baseUrl : used
}

export function locateSale(context: Context, call: Call, book: BillingBookView): PapersBody {
  const siteUrl = findGuestUrl(context, call)
  return { url: `${siteUrl}/#/sale/${encodeURIComponent(book.id)}`, isLocal: isLocalUrl(siteUrl) }
}

/** Resolves with a function that composes the paper, or with the response that refuses it. */
export async function composePaper(
  context: Context,
  call: PaperCall,
  book: BillingBookView,
): Promise<((paper: Stationery) => Printable) | HttpAnswer> {
  const { cluster, params } = call
  const kind = params['kind'] as PaperKind
  const sale = await cluster.read(reads.sale, { saleId: book.id as SaleId })
  if (sale === undefined) return problemAnswer('sale_not_found')
  const site = { url: findGuestUrl(context, call) }
  const on = (paper: Stationery): SalePapers => new SalePapers(paper, sale, site)
  if (kind === 'poster') return (paper) => on(paper).composePoster()
  if (kind === 'paddle-list') {
    const holders = await readHolders(context, call, sale.id)
    return (paper) => on(paper).composePaddleList(holders)
  }
  if (kind === 'consignment-receipts') return composeReceipts(call, book, on)
  const all = await readLots(call, sale.id, (section) => maySeeDeskReserves(identityOf(call), sale, section))
  if (all.length > paperLotsMax) return tooManyLots()
  if (kind === 'auctioneers-book') {
    const written = await readWrittenBids(call, sale.id)
    return (paper) => on(paper).composeBook(all, written)
  }
  const lots = all.filter(({ view }) => view.status !== 'cancelled')
  if (lots.length === 0) return invalid('there are no lots to print: add some, or change from and to')
  if (kind === 'lot-labels') return (paper) => on(paper).composeLabels(lots)
  if (kind === 'bid-sheets') return (paper) => on(paper).composeBidSheets(lots)
  const cards: PaperLot[] = []
  for (const lot of lots)
    cards.push({
      ...lot,
      donatedBy: await readDonorCredit(cluster, sale, lot.view.id),
      photo: await readPrintCopy(context, readDetails(lot.view).images?.[0]?.url, 'photo'),
    })
  return (paper) => on(paper).composeCards(cards)
}

async function composeReceipts(
  call: PaperCall,
  book: BillingBookView,
  on: (paper: Stationery) => SalePapers,
): Promise<((paper: Stationery) => Printable) | HttpAnswer> {
  const { statements } = await readStatements(call.cluster, book, identityOf(call))
  // A statement stays under the id that consigned, which may have been merged since.
  const person = call.query.consignorId && (await resolvePerson(call.cluster, call.query.consignorId))
  const chosen = statements.filter(({ consignorId }) => !person || person.has(consignorId))
  const owners = new Map(chosen.flatMap((one) => one.lots.map(({ auctionId }) => [auctionId, one] as const)))
  const all = await readLots(call, book.id as SaleId, () => may(call.identity, 'reserves.read', book), owners)
  if (all.length > paperLotsMax) return tooManyLots()
  if (all.length === 0)
    return invalid('no lot names a consignor who is in the register: add the consignor first')
  const consignments = chosen
    .map((consignor) => ({ consignor, lots: all.filter(({ view }) => owners.get(view.id) === consignor) }))
    .filter(({ lots }) => lots.length > 0)
  return (paper) => on(paper).composeReceipts(consignments)
}

/** The lots in the query's range, including drafts. Stops once there are too many. */
async function readLots(
  { cluster, query }: PaperCall,
  saleId: SaleId,
  showsReserves: (section: string | undefined) => boolean,
  only?: ReadonlyMap<AuctionId, unknown>,
): Promise<PaperLot[]> {
  const numberOf = (id: AuctionId): string => lotOfId(id)?.number ?? ''
  const [first, last] = [query.from, query.to].map((number) => number && placeOfLot(number))
  const isWanted = (place: string): boolean => (!first || place >= first) && (!last || place <= last)
  const lots: PaperLot[] = []
  let after: string | undefined
  do {
    const wanted = { saleId, limit: 100, ...(after !== undefined && { after }) }
    const [views, terms] = await Promise.all([
      cluster.read(reads.previews, wanted),
      cluster.read(reads.catalogue, wanted),
    ])
    const reserves = new Map(
      terms?.lots.map(({ id, terms }) => [id, showsReserves(terms.section) ? terms.reserve : undefined]),
    )
    for (const view of views?.lots ?? []) {
      if (only?.has(view.id) === false) continue
      const number = numberOf(view.id)
      if (isWanted(placeOfLot(number))) lots.push({ number, view, reserve: reserves.get(view.id) })
    }
    after = views?.next
  } while (after !== undefined && lots.length <= paperLotsMax)
  return lots
}

/** The bids that clerks entered, by lot. */
async function readWrittenBids({ cluster }: Call, saleId: SaleId): Promise<Map<AuctionId, WrittenBidView[]>> {
  const byLot = new Map<AuctionId, WrittenBidView[]>()
  const pages = iteratePages((after?: string) =>
    cluster.read(reads.writtenBids, { saleId, limit: 100, ...(after !== undefined && { after }) }),
  )
  for await (const page of pages) {
    for (const bid of page?.bids ?? []) byLot.getOrInsert(bid.auctionId, []).push(bid)
  }
  return byLot
}

async function readHolders({ orderDesk }: Context, call: Call, saleId: SaleId): Promise<PaddleHolder[]> {
  const { cluster } = call
  const holders: PaddleHolder[] = []
  for (;;) {
    const wanted = { saleId, after: holders.at(-1)?.paddle ?? 0, limit: entriesPerRead }
    const page: readonly PaddleView[] = (await cluster.read(reads.paddles, wanted)) ?? []
    const details = await readPaddleHolders({ cluster, orderDesk }, identityOf(call), saleId, page)
    const people = await readPeople(cluster, [...details.keys()])
    const tables = new Map(
      people.map(({ id, seats }) => [id, seats?.find((one) => one.saleId === saleId)?.table]),
    )
    for (const { bidderId, limit, paddle, status } of page)
      holders.push({ paddle, status, limit, table: tables.get(bidderId), ...details.get(bidderId) })
    if (page.length < entriesPerRead) return holders
  }
}
