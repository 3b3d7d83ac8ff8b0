/** Finds the people to whom a letter is addressed, with what it has to tell each of them. */

import { deburr, groupBy } from 'es-toolkit'
import { LRUCache } from 'lru-cache'
import { iteratePages, readPages } from '../../../../lib/runtime/read-pages.ts'
import { cutContactDetails } from '../../../../protocol/auctions/anonymous-donor.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { addCapped } from '../../../../protocol/money.ts'
import type { FundBody, RecipientBody } from '../../../../protocol/office/billing/invoices.ts'
import type { LetterKind } from '../../../../protocol/office/billing/letter-terms.ts'
import { type PayerInvoice, toPayerView } from '../../../../protocol/office/billing/payer-view.ts'
import { findMailObstacle } from '../../../../protocol/office/mail-kinds.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import {
  type BillingBookView,
  type Cluster,
  type PersonView,
  type PurchaseView,
  reads,
  type StaffTerms,
} from '../../../../state-cluster/index.ts'
import { pickDetails, readPeople } from '../../directory/contacts.ts'
import { findDonorContact } from '../accounts/donor-contact.ts'
import { findCovered } from '../customers/debtors.ts'
import type { Language } from '../documents/words.ts'
import { readPurchases } from '../find-book.ts'
import { disclose, type Reader, readInvoices } from '../invoice-reader.ts'

export interface Addressee extends RecipientBody {
  readonly id: SubjectId
  /** For a donor, the ids of all their lots. An earlier letter may have been recorded under any of them. */
  readonly lotIds?: readonly SubjectId[]
  readonly language?: Language | undefined
  /** Why e-mail cannot reach this person, or why no reminder is due. */
  readonly obstacle?: 'no_address' | 'unverified' | 'unsubscribed' | 'in_credit' | undefined
  readonly hasBounced?: true
  readonly amount: number
  /** The different amount in an earlier letter, which this one corrects. */
  readonly outdatedAmount?: number | undefined
  readonly gifts: readonly { readonly title: string; readonly price: number; readonly isDonation?: boolean }[]
  /** The money that a guest's invoices hold, whoever paid it. */
  readonly funds?: readonly FundBody[]
  readonly unpaid?: readonly PayerInvoice[]
  readonly uninvoiced?: number
  /** What a guest has not paid yet, invoiced or not. */
  readonly owed?: number
}

const sumPrices = (gifts: readonly { readonly price: number }[]): number =>
  gifts.reduce((sum, { price }) => addCapped(sum, price), 0)

/** With `only`, the result has at most that addressee. Rejects with `ClusterError`. */
export async function readAddressees(
  reader: Reader,
  book: BillingBookView,
  kind: LetterKind,
  only?: SubjectId,
): Promise<Addressee[]> {
  if (kind !== 'donors') return readGuests(reader, book, kind === 'reminder', only)
  return (await readDonors(reader.cluster, book)).filter(
    ({ lotIds }) => only === undefined || lotIds?.includes(only),
  )
}

function findObstacle(person: PersonView, isReminder: boolean): Addressee['obstacle'] {
  const obstacle = findMailObstacle(person, isReminder ? 'REMINDER' : 'THANKS')
  return obstacle === 'removed' ? 'no_address' : obstacle
}

async function readGuests(
  reader: Reader,
  book: BillingBookView,
  isReminder: boolean,
  payerId: SubjectId | undefined,
): Promise<Addressee[]> {
  const { cluster } = reader
  const { invoices } = await readInvoices(reader, book, { bidderId: payerId })
  // Someone whose card payment waits for the bank must not be asked to pay again, and a write-off ends the reminders.
  const open = invoices.filter(
    ({ card, payeeId, position }) =>
      position.toAsk > 0 && card?.status !== 'pending' && payeeId === undefined,
  )
  const byPayer = groupBy(open.map(toPayerView), ({ bidderId }) => `of ${bidderId}`)
  const billed = groupBy(invoices, ({ bidderId }) => `of ${bidderId}`)
  const found: Addressee[] = []
  const pages = iteratePages((after: number = 0) =>
    cluster.read(reads.supporters, { bookId: book.id, after, ...(payerId && { payerId }) }),
  )
  for await (const page of pages) {
    const people = await readPeople(
      cluster,
      page.supporters.map(({ bidderId }) => bidderId),
    )
    const byId = new Map(people.map((person) => [person.id, person]))
    for (const supporter of page.supporters) {
      const { bidderId: id, gifts, uninvoiced } = supporter
      const person = byId.get(id)
      const unpaid = byPayer[`of ${id}`] ?? []
      const owed = unpaid.reduce((sum, { position }) => addCapped(sum, position.toAsk), uninvoiced)
      const amount = isReminder ? owed : sumPrices(gifts)
      if (amount === 0 || person === undefined) continue
      const details = disclose(reader, supporter, pickDetails(person))
      found.push({
        ...details,
        id,
        language: person.language,
        obstacle: findObstacle(person, isReminder),
        ...(person.bouncedAtMs !== undefined && { hasBounced: true }),
        amount,
        gifts,
        owed,
        funds: (billed[`of ${id}`] ?? []).flatMap(({ funds = [] }) => funds),
        ...(isReminder && { unpaid, uninvoiced }),
      })
    }
  }
  const covered = await findCovered(cluster, book, isReminder ? found.map(({ id }) => id) : [])
  return found.map((one) => (covered.has(one.id) ? { ...one, obstacle: 'in_credit' } : one))
}

/** The numbers of the lots that went back to their owners, in the page after `after`. */
async function readReturnedPage(cluster: Cluster, saleId: SaleId, after: string | undefined, limit?: number) {
  const { lots, next } = await cluster.read(reads.leftLots, {
    saleId,
    ...(after && { after }),
    ...(limit && { limit }),
  })
  return {
    lots: lots.flatMap(({ lot, release }) => (release && release.to === undefined ? lot : [])),
    ...(next && { next }),
  }
}

interface DonatedLot {
  readonly id: SubjectId
  /** The number of the lot before it in the catalogue. */
  readonly after: string | undefined
  readonly title: string
  readonly name: string
  readonly email: string | undefined
  readonly postalAddress: string | undefined
}

/** Empty unless the lot names a donor, and was not withdrawn. */
function describeLot(
  { id, private: fields, status, terms }: StaffTerms,
  after: string | undefined,
): DonatedLot[] {
  const cell = new Map(fields).get('donor') ?? ''
  const name = cutContactDetails(cell) || cell.trim()
  if (!name || status === 'cancelled') return []
  const { email = cell, postalAddress } = findDonorContact(fields)
  const first = email.toLowerCase().match(/[^\s,;:<>()@]{1,64}@[^\s,;<>()@]+\.\p{L}+/u)?.[0]
  return [{ id: id as string as SubjectId, after, title: terms.title, name, email: first, postalAddress }]
}

/** The lots that name a donor, and were neither withdrawn nor given back. */
async function readDonatedLots(cluster: Cluster, saleId: SaleId): Promise<DonatedLot[]> {
  const left = await readPages((after?: string) => readReturnedPage(cluster, saleId, after))
  const returned = new Set(left.flatMap(({ lots }) => lots))
  const pages = await readPages(
    async (after?: string) =>
      (await cluster.read(reads.catalogue, { saleId, limit: 100, ...(after && { after }) })) ?? { lots: [] },
  )
  const lots = pages.flatMap((page) => page.lots)
  const numbers = lots.map(({ id }) => lotOfId(id)?.number ?? '')
  return lots.flatMap((lot, at) => (returned.has(numbers[at] ?? '') ? [] : describeLot(lot, numbers[at - 1])))
}

/** Lots are from one donor if the names differ only in case, accents and punctuation, and the addresses do not conflict. */
function groupByDonor(donated: readonly DonatedLot[]): DonatedLot[][] {
  const byName = groupBy(
    donated,
    ({ name }) =>
      `of ${deburr(name)
        .toLowerCase()
        .replace(/[\p{P}\s]/gu, '')}`,
  )
  return Object.values(byName).flatMap((lots) =>
    new Set(lots.flatMap(({ email }) => email ?? [])).size > 1
      ? Object.values(groupBy(lots, ({ email = '' }) => email))
      : [lots],
  )
}

function describeDonors(donated: readonly DonatedLot[], purchases: readonly PurchaseView[]): Addressee[] {
  const live = purchases
    .filter(({ voided }) => voided === undefined)
    .map(({ auctionId, price, raised }) => ({ auctionId, price: raised ?? price }))
  const sold = groupBy(live, ({ auctionId }): string => auctionId)
  return groupByDonor(donated).map((lots): Addressee => {
    const { id, name } = lots[0] as DonatedLot
    const email = lots.find((lot) => lot.email)?.email
    const postalAddress = lots.find((lot) => lot.postalAddress)?.postalAddress
    const gifts = lots.map((lot) => ({ title: lot.title, price: sumPrices(sold[lot.id] ?? []) }))
    return {
      id,
      name,
      gifts,
      amount: sumPrices(gifts),
      lotIds: lots.map((lot) => lot.id),
      ...(email === undefined ? { obstacle: 'no_address' } : { email }),
      ...(postalAddress && { postalAddress }),
    }
  })
}

async function readDonors(cluster: Cluster, { id: bookId }: BillingBookView): Promise<Addressee[]> {
  return describeDonors(
    await readDonatedLots(cluster, bookId as SaleId),
    await readPurchases(cluster, { bookId }),
  )
}

type LotsByLot = ReadonlyMap<SubjectId, readonly DonatedLot[]>

/** By mailing: for each lot, all lots of its donor. */
const mailings = new LRUCache<string, Promise<LotsByLot>>({ max: 16, ttl: 3_600_000 })

async function indexDonors(cluster: Cluster, saleId: SaleId): Promise<LotsByLot> {
  const donors = groupByDonor(await readDonatedLots(cluster, saleId))
  return new Map(donors.flatMap((lots) => lots.map(({ id }) => [id, lots] as const)))
}

/**
 * The donor of `lotId`, for one letter of a mailing. The catalogue is read once for all letters with the same `mailingId`, and
 * each letter reads its own lots again. Rejects with `ClusterError`.
 */
export async function readMailedDonor(
  cluster: Cluster,
  { id: bookId }: BillingBookView,
  mailingId: string,
  lotId: SubjectId,
): Promise<Addressee | undefined> {
  const key = `${bookId} ${mailingId}`
  const index = mailings.get(key) ?? indexDonors(cluster, bookId as SaleId)
  if (!mailings.has(key)) mailings.set(key, index)
  const known = await index.catch((error: unknown) => {
    mailings.delete(key)
    throw error
  })
  const lots: DonatedLot[] = []
  const purchases: PurchaseView[] = []
  for (const { after, id } of known.get(lotId) ?? []) {
    const auctionId = id as string as AuctionId
    const lot = await cluster.read(reads.staffTerms, { auctionId })
    const own = await readPurchases(cluster, { bookId, auctionId })
    const isUnsold = own.every(({ voided }) => voided !== undefined)
    const isReturned =
      isUnsold &&
      (await readReturnedPage(cluster, bookId as SaleId, after, 1)).lots.includes(lotOfId(id)?.number ?? '')
    if (lot !== undefined && !isReturned) lots.push(...describeLot(lot, after))
    purchases.push(...own)
  }
  return describeDonors(lots, purchases).find(({ lotIds }) => lotIds?.includes(lotId))
}
