/** Finds the people to whom a letter is addressed, with what it has to tell each of them. */

import { deburr, groupBy } from 'es-toolkit'
import type { InvoiceBody, RecipientBody } from '../../../../protocol/billing/invoices.ts'
import type { LetterKind } from '../../../../protocol/billing/letter-terms.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { lotOfId } from '../../../../protocol/lots.ts'
import { addCapped } from '../../../../protocol/money.ts'
import {
  type BillingBookView,
  type Cluster,
  type PersonView,
  reads,
} from '../../../../state-cluster/index.ts'
import { pickDetails, readPeople } from '../../directory/contacts.ts'
import { findDonorContact } from '../accounts/donor-contact.ts'
import { findCovered } from '../customers/debtors.ts'
import type { Language } from '../documents/words.ts'
import { readPurchases } from '../find-book.ts'
import { disclose, type Reader, readInvoices } from '../invoice-reader.ts'
import { cutContactDetails } from './donor-credit.ts'

export interface Addressee extends RecipientBody {
  readonly id: SubjectId
  /** For a donor, the ids of all their lots. An earlier letter may have been recorded under any of them. */
  readonly lotIds?: readonly SubjectId[]
  readonly language?: Language | undefined
  /** Why e-mail cannot reach this person, or why no reminder is due. */
  readonly obstacle?: 'no_address' | 'unverified' | 'unsubscribed' | 'in_credit' | undefined
  readonly amount: number
  readonly gifts: readonly { readonly title: string; readonly price: number; readonly isDonation?: boolean }[]
  readonly unpaid?: readonly InvoiceBody[]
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
  if (person.email === undefined) return 'no_address'
  if (person.emailStatus === 'unverified') return 'unverified'
  return person.mailOptOut && !isReminder ? 'unsubscribed' : undefined
}

async function readGuests(
  reader: Reader,
  book: BillingBookView,
  isReminder: boolean,
  payerId: SubjectId | undefined,
): Promise<Addressee[]> {
  const { cluster } = reader
  const { invoices } = await readInvoices(reader, book, { bidderId: payerId })
  // Someone whose card payment waits for the bank must not be asked to pay again.
  const open = invoices.filter(
    ({ balance, card, payeeId }) => balance > 0 && card?.status !== 'pending' && payeeId === undefined,
  )
  const byPayer = groupBy(open, ({ bidderId }) => `of ${bidderId}`)
  const found: Addressee[] = []
  for (let after: number | undefined = 0; after !== undefined; ) {
    const page = await cluster.read(reads.supporters, { bookId: book.id, after, ...(payerId && { payerId }) })
    const people = await readPeople(
      cluster,
      page.supporters.map(({ bidderId }) => bidderId),
    )
    const byId = new Map(people.map((person) => [person.id, person]))
    for (const supporter of page.supporters) {
      const { bidderId: id, gifts, uninvoiced } = supporter
      const person = byId.get(id)
      const unpaid = byPayer[`of ${id}`] ?? []
      const owed = unpaid.reduce((sum, { balance }) => addCapped(sum, balance), uninvoiced)
      const amount = isReminder ? owed : sumPrices(gifts)
      if (amount === 0 || person === undefined) continue
      const details = disclose(reader, supporter, pickDetails(person))
      found.push({
        ...details,
        id,
        language: person.language,
        obstacle: findObstacle(person, isReminder),
        amount,
        gifts,
        owed,
        ...(isReminder && { unpaid, uninvoiced }),
      })
    }
    after = page.next as number | undefined
  }
  const covered = await findCovered(cluster, book, isReminder ? found.map(({ id }) => id) : [])
  return found.map((one) => (covered.has(one.id) ? { ...one, obstacle: 'in_credit' } : one))
}

/** The numbers of the lots that went back to their owners. */
async function readReturnedLots(cluster: Cluster, saleId: SaleId): Promise<Set<string>> {
  const returned = new Set<string>()
  let after: string | undefined
  do {
    const page = await cluster.read(reads.leftLots, { saleId, ...(after && { after }) })
    for (const { lot, release } of page.lots) if (release && release.to === undefined) returned.add(lot)
    after = page.next
  } while (after !== undefined)
  return returned
}

/** The lots that name a donor, and were neither withdrawn nor given back. */
async function readDonatedLots(cluster: Cluster, saleId: SaleId) {
  const returned = await readReturnedLots(cluster, saleId)
  const lots = []
  let after: string | undefined
  do {
    const page = await cluster.read(reads.catalogue, { saleId, limit: 100, ...(after && { after }) })
    for (const { id, private: fields, status, terms } of page?.lots ?? []) {
      const cell = new Map(fields).get('donor') ?? ''
      const name = cutContactDetails(cell) || cell.trim()
      if (!name || status === 'cancelled' || returned.has(lotOfId(id)?.number ?? '')) continue
      const { email = cell, postalAddress } = findDonorContact(fields)
      const first = email.toLowerCase().match(/[^\s,;:<>()@]{1,64}@[^\s,;<>()@]+\.\p{L}+/u)?.[0]
      lots.push({ id: id as string as SubjectId, title: terms.title, name, email: first, postalAddress })
    }
    after = page?.next
  } while (after !== undefined)
  return lots
}

/** Lots are from one donor if the names differ only in case, accents and punctuation, and the addresses do not conflict. */
async function readDonors(cluster: Cluster, book: BillingBookView): Promise<Addressee[]> {
  const live = (await readPurchases(cluster, { bookId: book.id })).filter(
    ({ voided }) => voided === undefined,
  )
  const sold = groupBy(live, ({ auctionId }): string => auctionId)
  const byName = groupBy(
    await readDonatedLots(cluster, book.id as SaleId),
    ({ name }) =>
      `of ${deburr(name)
        .toLowerCase()
        .replace(/[\p{P}\s]/gu, '')}`,
  )
  const donors = Object.values(byName).flatMap((lots) =>
    new Set(lots.flatMap(({ email }) => email ?? [])).size > 1
      ? Object.values(groupBy(lots, ({ email = '' }) => email))
      : [lots],
  )
  return donors.map((lots): Addressee => {
    const { id, name } = lots[0] as (typeof lots)[number]
    const email = lots.find((lot) => lot.email)?.email
    const postalAddress = lots.find((lot) => lot.postalAddress)?.postalAddress
    const gifts = lots.map((lot) => ({ title: lot.title, price: sumPrices(sold[lot.id] ?? []) }))
    return {
      ...{ id, name, gifts, amount: sumPrices(gifts), lotIds: lots.map((lot) => lot.id) },
      ...(email === undefined ? { obstacle: 'no_address' } : { email }),
      ...(postalAddress && { postalAddress }),
    }
  })
}
