/**
 * Reads invoices as one caller may see them, with the names of people and the organisation's details.
 *
 * The state knows people only by id. Routes, documents, mail and exports all get their invoices from here.
 */

import { omit } from 'es-toolkit'
import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import { awaitsCollection, type InvoiceStatus } from '../../../protocol/office/billing/invoice-terms.ts'
import type {
  InvoiceBody,
  InvoiceLineBody,
  IssuerBody,
  RecipientBody,
} from '../../../protocol/office/billing/invoices.ts'
import { type PayerInvoice, toPayerView } from '../../../protocol/office/billing/payer-view.ts'
import {
  type BillingBookView,
  bookIdOfRecord,
  type Cluster,
  type InvoiceView,
  type PayerView,
  reads,
} from '../../../state-cluster/index.ts'
import {
  isTrustedWith,
  listPermissions,
  may,
  type Principal,
  seesAllPayers,
  theServer,
} from '../../engine/access/policy.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import { owns, subjectOf } from '../../engine/auth/caller.ts'
import type { Call } from '../../engine/http/route.ts'
import { pickDetails, readPeople } from '../directory/contacts.ts'
import { type ResolvedPerson, resolvePerson } from '../directory/resolved-person.ts'
import { readStaffNames } from '../directory/staff-names.ts'
import { readHeldLots } from './far-disputes.ts'
import { staffBookFor } from './item-cashiers.ts'
import { limitToReceipt, namePayers } from './paid-by.ts'
import { readInvoicePosition } from './read-position.ts'

/** `theServer` sees every invoice, and an anonymous client sees none. A route's `Call` is a `Reader`. */
export interface Reader {
  readonly cluster: Cluster
  readonly identity: Principal
  readonly buildPayUrl?: Call['buildPayUrl']
}

export interface FoundInvoice {
  readonly book: BillingBookView
  readonly invoice: InvoiceBody
}

export interface InvoiceFilter {
  readonly bidderId?: SubjectId | undefined
  readonly status?: InvoiceStatus | undefined
  /** The `next` of the previous page. */
  readonly after?: number | undefined
  /** Default: all. */
  readonly limit?: number | undefined
}

const peoplePerRead = 1_000

const seesAll = ({ identity }: Reader, book: BillingBookView): boolean => may(identity, 'money.read', book)

export const isPartyTo = (
  { bidderId, payeeId, sharedWith = [] }: Pick<InvoiceView, 'bidderId' | 'payeeId' | 'sharedWith'>,
  id: SubjectId | undefined,
): boolean => id !== undefined && [bidderId, payeeId, ...sharedWith].includes(id)

async function hasPaidAsPartner(
  { cluster, identity }: Reader,
  { contributors }: InvoiceView,
): Promise<boolean> {
  const subject = subjectOf(identity)
  if (subject === undefined || contributors === undefined) return false
  const person = await resolvePerson(cluster, subject)
  return contributors.some(({ bidderId, wasPartner }) => wasPartner && person.has(bidderId))
}

/**
 * Returns `undefined` if there is no such invoice or the reader may not see it. `upTo` is the id of a payment or a
 * credit note, and gives the invoice as it was just after that. Rejects with `ClusterError`.
 */
export async function findInvoice(
  reader: Reader,
  id: string,
  upTo?: string,
): Promise<FoundInvoice | undefined> {
  const bookId = bookIdOfRecord(id)
  const stored =
    bookId === undefined ? undefined : (await reader.cluster.read(reads.billingBook, { bookId })).book
  if (stored === undefined) return undefined
  const view = await reader.cluster.read(reads.invoice, {
    bookId: stored.id,
    invoiceId: id,
    ...(upTo && { upTo }),
  })
  if (view === undefined) return undefined

  const book = await staffBookFor(reader, stored, view.bidderId)
  const isStaff = seesAll(reader, book)
  const subject = subjectOf(reader.identity)
  if (!isStaff && !isPartyTo(view, subject) && !(await hasPaidAsPartner(reader, view))) return undefined

  const [invoice] = await describeInvoices(reader, book, [view])
  const isLimited = isStaff && !isTrustedWith(reader.identity, 'cards.charge', book)
  const limits = isLimited && { permissions: listPermissions(reader.identity, book) }
  return invoice && { book, invoice: { ...invoice, ...limits } }
}

/** An invoice for a message or a link to its payer. The caller decides who may see it. Rejects with `ClusterError`. */
export async function findPayerInvoice(cluster: Cluster, id: string): Promise<PayerInvoice | undefined> {
  const found = await findInvoice({ cluster, identity: theServer }, id)
  return found && toPayerView(found.invoice)
}

/** Lists a book's invoices in order of issue. Anyone but staff gets only their own. Rejects with `ClusterError`. */
export async function readInvoices(
  reader: Reader,
  book: BillingBookView,
  { after = 0, bidderId, limit = Number.POSITIVE_INFINITY, status }: InvoiceFilter = {},
): Promise<{ readonly invoices: InvoiceBody[]; readonly next?: number }> {
  const isStaff = seesAll(reader, book)
  const party = isStaff ? undefined : subjectOf(reader.identity)
  if (!isStaff && party === undefined) return { invoices: [] }
  const filter = {
    ...(party && { party }),
    ...(bidderId && { payerId: bidderId }),
    ...(status && { status }),
  }
  const views: InvoiceView[] = []
  for (let from = after; ;) {
    const wanted = {
      bookId: book.id,
      ...filter,
      after: from,
      limit: Math.min(limit - views.length, pageLimitMax),
    }
    const { invoices, next } = await reader.cluster.read(reads.invoices, wanted)
    views.push(...invoices)
    if (next === undefined || views.length >= limit)
      return { invoices: await describeInvoices(reader, book, views), ...(next !== undefined && { next }) }
    from = next
  }
}

/** The invoices of former partners that a person has paid towards. The reader must be that person, or the book's staff. */
export async function readPaidForOthers(
  reader: Reader,
  book: BillingBookView,
  person: ResolvedPerson,
): Promise<InvoiceBody[]> {
  if (book.kind !== 'sale') return []
  const wanted = { bookId: book.id, personIds: person.ids }
  const views = await reader.cluster.read(reads.invoicesPaidBy, wanted)
  return describeInvoices(
    reader,
    book,
    views.filter((view) => !isPartyTo(view, person.id)),
  )
}

export async function describeInvoices(
  reader: Reader,
  book: BillingBookView,
  views: readonly InvoiceView[],
): Promise<InvoiceBody[]> {
  const isStaff = seesAll(reader, book)
  const contributors = views.flatMap((view) => view.contributors ?? [])
  const named = contributors.filter(({ disclosure }) => disclosure !== 'id' || seesAllPayers(reader.identity))
  const invoices = await namePayers(reader.cluster, await describeViews(reader, book, views), named)
  const subject = subjectOf(reader.identity) as SubjectId
  return invoices.map((one) => (isStaff || isPartyTo(one, subject) ? one : limitToReceipt(one, subject)))
}

async function describeViews(
  reader: Reader,
  book: BillingBookView,
  views: readonly InvoiceView[],
): Promise<InvoiceBody[]> {
  if (views.length === 0) return []
  const { cluster } = reader
  const isStaff = seesAll(reader, book)
  const [issuer, staffNames] = await Promise.all([
    readIssuer(cluster),
    isStaff ? readStaffNames(cluster) : undefined,
  ])
  const howToPay = omit(issuer, ['name', 'address', 'taxId'])
  // The recipient's details are gone after the legal period, or were never known. The person may still have a record.
  const nameless = views.filter(({ recipient }) => recipient === undefined)
  const current = await readRecipients(
    cluster,
    nameless.map(({ bidderId }) => bidderId),
  )
  const sign = <Act extends { readonly by?: SubjectId }>({ by, ...act }: Act) => {
    const byName = by && staffNames?.get(by)
    return { ...act, ...(isStaff && by && { by }), ...(byName && { byName }) }
  }
  const hideReason = <Item extends { readonly reason?: string }>({ reason, ...item }: Item) => ({
    ...item,
    ...(isStaff && reason !== undefined && { reason }),
  })
  // The server itself reads invoices to show them to their payers.
  const seesHolds = isStaff && reader.identity !== theServer
  const held = seesHolds
    ? await Promise.all(views.map((view) => readHeldLots(reader, book, view, view.lines)))
    : []
  return views.map(
    (
      {
        card,
        contributors: _,
        disputes,
        creditNotes,
        disclosure,
        heldLots: _held,
        setOffs: _setOffs,
        issuedBy,
        payments,
        recipient,
        supplier,
        undonePayments,
        writeOff,
        ...view
      },
      at,
    ) => {
      const payer = { bidderId: view.bidderId, disclosure }
      const shown = disclose(reader, payer, recipient)
      const { email, name } = shown ?? disclose(reader, payer, current.get(view.bidderId)) ?? {}
      const position = readInvoicePosition(view)
      const { toAsk: payable } = toPayerView(position)
      const payUrl = payable > 0 && view.payeeId === undefined && reader.buildPayUrl?.(view.id)
      const payee = supplier && disclose(reader, supplier, supplier.details)
      return {
        ...view,
        lines: addHolds(view.lines, held[at]),
        position,
        ...(isStaff && { suggestedPayment: payable }),
        ...(payUrl && { payUrl }),
        bookId: book.id,
        ...(book.kind === 'sale' ? { saleId: book.id as SaleId } : { auctionId: book.id as AuctionId }),
        title: book.title,
        ...(name !== undefined && { name }),
        ...(email !== undefined && { email }),
        ...(shown && { recipient: shown }),
        ...(payee && { payee }),
        issuer: view.issuer === undefined ? issuer : { ...howToPay, ...view.issuer },
        ...(isStaff && issuedBy && { issuedBy }),
        ...(isStaff && writeOff && { writeOff: sign(writeOff) }),
        payments: payments.map(sign),
        creditNotes: creditNotes.map(sign),
        ...(undonePayments && {
          undonePayments: undonePayments.map((one) => ({
            ...sign(one),
            ...(one.undone && { undone: sign(one.undone) }),
          })),
        }),
        ...(card && { card: hideReason(card) }),
        ...(disputes && { disputes: disputes.map(hideReason) }),
      }
    },
  )
}

/** Puts the clearance on the lines of the lots that may not leave. Only staff may see the result. */
export function addHolds(
  lines: readonly InvoiceLineBody[],
  heldLots: InvoiceView['heldLots'] = [],
): InvoiceLineBody[] {
  const byPurchase = new Map(heldLots.map((lot) => [lot.purchaseId, lot]))
  return lines.map((line) => {
    const held = byPurchase.get(line.id)
    // A dispute in another sale can overtake a release without the book knowing.
    const isOvertaken = held?.hold === 'disputed' && line.handover === 'released'
    return { ...(isOvertaken ? omit(line, ['handover']) : line), ...held }
  })
}

/** A seller can place a floor bid for any id, so a purchase alone does not entitle them to the buyer's details. */
export function disclose(
  { identity }: Reader,
  { bidderId, disclosure }: PayerView,
  details: RecipientBody | undefined,
): RecipientBody | undefined {
  const seesEveryone = seesAllPayers(identity)
  if (seesEveryone || disclosure === 'contact' || owns(identity, bidderId)) return details
  return disclosure === 'name' && details?.name !== undefined ? { name: details.name } : undefined
}

/** The current details of these people. `withRetained` adds erased people who still owe money. */
export async function readRecipients(
  cluster: Cluster,
  ids: readonly SubjectId[],
  withRetained = false,
): Promise<Map<SubjectId, RecipientBody>> {
  const found = new Map<SubjectId, RecipientBody>()
  for (let from = 0; from < ids.length; from += peoplePerRead)
    for (const person of await readPeople(cluster, ids.slice(from, from + peoplePerRead), withRetained))
      found.set(person.id, pickDetails(person))
  return found
}

/** Where and when to collect, while the invoice has something to collect. */
export async function readCollection(
  cluster: Cluster,
  { lines, saleId }: Pick<InvoiceBody, 'lines' | 'saleId'>,
): Promise<string | undefined> {
  if (saleId === undefined || !lines.some(awaitsCollection)) return undefined
  return (await cluster.read(reads.sale, { saleId }))?.terms.collection
}

export async function readIssuer(cluster: Cluster): Promise<IssuerBody & { readonly timeZone: string }> {
  const { settings } = await cluster.read(reads.house, { groupId: firstGroup(cluster) })
  const { address, contactEmail, organisationName, paymentInstructions, taxId, timeZone = 'UTC' } = settings
  return {
    ...(organisationName && { name: organisationName }),
    ...(address && { address }),
    ...(taxId && { taxId }),
    ...(contactEmail && { email: contactEmail }),
    ...(paymentInstructions && { paymentInstructions }),
    ...(settings.receiptWording && { receiptWording: settings.receiptWording }),
    ...(settings.organisationKind && { kind: settings.organisationKind }),
    timeZone,
  }
}
