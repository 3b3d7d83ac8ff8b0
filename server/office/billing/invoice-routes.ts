/**
 * HTTP handlers that issue, reissue and list invoices, and record credit notes and collection.
 *
 * Source: docs/reference/billing.md.
 */

import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import { isId, type SubjectId } from '../../../protocol/ids.ts'
import { invoicesPerPageMax } from '../../../protocol/limits.ts'
import type {
  CreditNoteIssuedBody,
  InvoicesBody,
  InvoicesIssuedBody,
} from '../../../protocol/office/billing/invoices.ts'
import { type BillingBookView, bookIdOfRecord, reads } from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import { owns, subjectOf } from '../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { identityOf, invalid } from '../../engine/http/call-parts.ts'
import type { Call, Handlers, Resources } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readPersonBooks, readRecentRows } from '../directory/person-books.ts'
import type { ResolvedPerson } from '../directory/resolved-person.ts'
import { listUnreached, readPayers } from '../mail/reach.ts'
import { markOperatorsMail } from '../mail/seller-notices.ts'
import { addOtherDebts } from './customers/debtors.ts'
import { missingBookAnswer, proposeToBook, readBookIdsOf } from './find-book.ts'
import { onInvoice, readChanged, readRecordId, refusalAnswer } from './invoice-commands.ts'
import {
  findInvoice,
  readCollection,
  readInvoices,
  readPaidForOthers,
  readRecipients,
} from './invoice-reader.ts'
import { issueIfStandalone, issueInvoices, keepRecipientsMs, readParties } from './issue-invoices.ts'
import { staffBookFor } from './item-cashiers.ts'
import { mailInvoices } from './mail-invoices.ts'
import { type PaymentContext, paymentHandlers } from './payment-routes.ts'

interface InvoiceContext extends PaymentContext {
  /** Undefined if no mail server is configured. */
  readonly mailer: unknown
}

/** Books that one page of a buyer's invoices covers. */
const booksPerPage = 200

export function invoiceHandlers(context: InvoiceContext) {
  const issue = (call: Call, body: HttpBodyOf<'issueInvoices'>, book: BillingBookView) =>
    issueAndList(context, call, book, body)
  const list = (call: Call<HttpQueryOf<'invoices'>>, _: undefined, book: BillingBookView) =>
    listOfBook(context, call, book)
  return {
    issueInvoices: issue,
    issueAuctionInvoices: issue,
    listInvoices: list,
    listAuctionInvoices: list,
    listBuyerInvoices: (call, _, person) => listOfBuyer(context, call, person),
    async getInvoice(call, _, { book, invoice }) {
      const [found = invoice] = await addOtherDebts(call, book, [invoice], { withOwnWriteOffs: true })
      const collection = await readCollection(call.cluster, invoice)
      return jsonAnswer(200, { ...found, ...(collection !== undefined && { collection }) })
    },
    ...paymentHandlers(context),
    reissueInvoice: (call, body, found) => reissueInvoice(context, call, body, found),
    issueCreditNote,
    writeOffInvoice,
    recordCollection,
  } satisfies Partial<Handlers>
}

const pageOf = ({ invoices, next }: Awaited<ReturnType<typeof readInvoices>>): InvoicesBody => ({
  invoices,
  ...(next !== undefined && { next: String(next) }),
})

async function issueAndList(
  { config, mailer }: InvoiceContext,
  call: Call,
  book: BillingBookView,
  { bidderId, send = mailer !== undefined }: HttpBodyOf<'issueInvoices'>,
): Promise<HttpAnswer> {
  if (send && mailer === undefined)
    return problemAnswer('terms_invalid', {
      detail: 'e-mail is not set up, so nothing was issued: leave out `send`, or set MARTILLO_SMTP_URL',
    })
  const { cluster } = call
  const by = subjectOf(identityOf(call))
  const issued = await issueInvoices({ cluster, config }, book.id, { by, payerId: bidderId })
  if (!issued.ok) return rejectionAnswer(issued)
  const refusal = send
    ? await mailInvoices({ cluster, config }, book.id, issued, markOperatorsMail(call))
    : undefined
  if (refusal !== undefined) return rejectionAnswer(refusal)

  const mailedIds = new Set(send ? issued.invoices.map(({ payerId }) => payerId) : [])
  const payers = mailedIds.size === 0 ? [] : await readPayers(cluster, book.id)
  const recipients = payers.filter((payer) => mailedIds.has(payer.bidderId))
  const unreached = await listUnreached({ mailer }, call, recipients, { kind: 'INVOICE', about: book.id })

  const page = pageOf(await readInvoices(call, book, { bidderId, limit: invoicesPerPageMax }))
  return jsonAnswer(201, {
    ...page,
    issued: issued.invoices.length,
    ...(unreached.length > 0 && { unreached }),
  } satisfies InvoicesIssuedBody)
}

async function listOfBook(
  { config }: InvoiceContext,
  call: Call<HttpQueryOf<'invoices'>>,
  book: BillingBookView,
): Promise<HttpAnswer> {
  const { cluster, query } = call
  const identity = identityOf(call)
  if (!may(identity, 'money.read', book)) {
    const own = { bookId: book.id, personId: subjectOf(identity), after: 0, limit: 1 }
    const [{ purchases }, accounts] = await Promise.all([
      cluster.read(reads.bookPurchases, own),
      cluster.read(reads.payerAccounts, { bookId: book.id, payerIds: [subjectOf(identity)] }),
    ])
    if (purchases.length + accounts.length === 0) return missingBookAnswer(call)
  }
  await issueIfStandalone({ cluster, config }, book)
  const filter = { ...query, bidderId: query.bidderId as SubjectId | undefined }
  return jsonAnswer(200, pageOf(await readInvoices(call, book, filter)))
}

/** Lists a buyer's invoices. The buyer and operators see all; a seller sees those from their own sales and auctions. */
async function listOfBuyer(
  { config }: InvoiceContext,
  call: Call<HttpQueryOf<'buyerInvoices'>>,
  person: ResolvedPerson,
): Promise<HttpAnswer> {
  const { cluster, query } = call
  const identity = identityOf(call)
  const bidderId = person.id
  const isOwn = owns(identity, person.id)
  if (!isId(bidderId)) return problemAnswer('not_found')

  async function findShown(bookId: string): Promise<BillingBookView | undefined> {
    const { book: stored } = await cluster.read(reads.billingBook, { bookId })
    const book = stored && (await staffBookFor(call, stored, bidderId))
    return book && (isOwn || may(identity, 'money.read', book)) ? book : undefined
  }
  async function listIn(bookId: string): Promise<InvoicesBody[]> {
    const book = await findShown(bookId)
    if (book === undefined) return []
    await issueIfStandalone({ cluster, config }, book)
    const { invoices } = await readInvoices(call, book, { bidderId })
    const paidForOthers = await readPaidForOthers(call, book, person)
    return invoices.length + paidForOthers.length === 0 ? [] : [{ invoices, paidForOthers }]
  }

  if (query.recent !== undefined) {
    const books = await readPersonBooks(cluster, person)
    const { omittedUntilMs, rows } = await readRecentRows(books, query.recent, ({ bookId }) => listIn(bookId))
    return jsonAnswer(200, { ...joinLists(rows), ...(omittedUntilMs !== undefined && { hasEarlier: true }) })
  }

  // The cursor counts only books that the caller may see, so it reveals no others.
  // Whoever sees all of them need not open them to count.
  const seesAll = isOwn || may(identity, 'money.read')
  const lists: InvoicesBody[] = []
  let shown = 0
  for (const bookId of await readBookIdsOf(cluster, person)) {
    if (!(seesAll || (await findShown(bookId))) || ++shown <= query.after) continue
    if (shown > query.after + booksPerPage)
      return jsonAnswer(200, { ...joinLists(lists), next: String(shown - 1) })
    lists.push(...(await listIn(bookId)))
  }
  return jsonAnswer(200, joinLists(lists))
}

function joinLists(lists: readonly InvoicesBody[]): InvoicesBody {
  const paidForOthers = lists.flatMap((list) => list.paidForOthers ?? [])
  return {
    invoices: lists.flatMap((list) => list.invoices),
    ...(paidForOthers.length > 0 && { paidForOthers }),
  }
}

async function reissueInvoice(
  { config }: InvoiceContext,
  call: Call,
  { name, postalAddress, reason, taxId }: HttpBodyOf<'reissueInvoice'>,
  found: Resources['invoice'],
): Promise<HttpAnswer> {
  const { bidderId, bookId } = found.invoice
  const [people, { issuer }] = await Promise.all([
    readRecipients(call.cluster, [bidderId], true),
    readParties(call.cluster, bookId),
  ])
  const { email, phone } = people.get(bidderId) ?? {}
  const recipient = {
    name,
    ...(postalAddress && { postalAddress }),
    ...(taxId && { taxId }),
    ...(email && { email }),
    ...(phone && { phone }),
  }
  const reply = await proposeToBook(call, {
    type: 'reissue_invoice',
    ...onInvoice(call, found),
    reason,
    recipient,
    keepMs: keepRecipientsMs(config),
    ...(issuer && { issuer }),
  })
  if (reply.ok) return jsonAnswer(201, await readChanged(call, readRecordId(reply)))
  return refusalAnswer(reply, {
    state_changed: 'nothing is left of this invoice: it has been reissued or credited in full',
    limit_exceeded: 'a new invoice cannot carry so many credits and extra lines',
  })
}

async function issueCreditNote(
  call: Call,
  { amount, credited, lineId, lines, lost, part, reason }: HttpBodyOf<'issueCreditNote'>,
  found: Resources['invoice'],
) {
  if (lost && (lineId === undefined || (amount ?? lines ?? part) !== undefined))
    return invalid('lost needs lineId, and takes no amount, lines or part')
  if (!lost && (amount === undefined) === (lines === undefined))
    return invalid('give either lines or an amount')
  if (!lost && (lineId === undefined ? part !== undefined : amount === undefined))
    return invalid('part needs lineId, and lineId needs an amount')
  if (lineId !== undefined && bookIdOfRecord(lineId) !== found.book.id)
    return invalid('lineId must be a line of this invoice')
  const seen = credited !== undefined && { credited }
  const fields = onInvoice(call, found)
  const what = {
    ...(lines && { lineIds: lines }),
    ...(amount && { amount }),
    ...(lineId && { lineId }),
    ...(part && { part }),
    ...(lost && { isLost: lost }),
    ...seen,
  }
  const reply = await proposeToBook(call, { type: 'issue_credit_note', ...fields, reason, ...what })
  if (!reply.ok)
    return refusalAnswer(reply, {
      terms_invalid:
        reply.field === 'sellersPrice'
          ? 'the seller would still be owed this amount: correct the price of the purchase, or cancel its line'
          : reply.field === 'lost'
            ? 'only a lot that the buyer bought on this invoice can be lost'
            : 'each line must be on this invoice, and a discount can be cancelled only with lines that cover it',
      state_changed: 'one of these lines is credited already',
      over_balance: `the amount is more than credits and discounts have left of the ${part ?? (lineId ? 'line' : 'invoice')}`,
      balance_changed: 'nothing was credited, because the invoice has had another credit note meanwhile',
    })
  const id = readRecordId(reply)
  const repeated = found.invoice.creditNotes.some((one) => one.id === id)
  const invoice = await readChanged(call, fields.invoiceId, repeated ? undefined : id)
  const creditNote = invoice.creditNotes.find((one) => one.id === id) as CreditNoteIssuedBody['creditNote']
  return jsonAnswer(201, {
    ...invoice,
    creditNote,
    ...(repeated && { repeated }),
  } satisfies CreditNoteIssuedBody)
}

async function writeOffInvoice(
  call: Call,
  { writtenOff = true, ...body }: HttpBodyOf<'writeOffInvoice'>,
  found: Resources['invoice'],
): Promise<HttpAnswer> {
  const fields = onInvoice(call, found)
  const reply = await proposeToBook(call, {
    type: 'write_off_invoice',
    ...fields,
    ...body,
    isWrittenOff: writtenOff,
  })
  if (reply.ok) return jsonAnswer(200, await readChanged(call, fields.invoiceId))
  return refusalAnswer(reply, {
    terms_invalid: 'this invoice is owed to a supplier, so it is no debt to you',
    state_changed: writtenOff ? 'nothing is owed on this invoice' : 'nothing is written off on this invoice',
    balance_changed: 'nothing was changed, because the balance has changed',
  })
}

async function recordCollection(
  call: Call,
  { collected = true, ...lots }: HttpBodyOf<'recordCollection'>,
  found: Resources['invoice'],
) {
  const fields = onInvoice(call, found)
  const reply = await proposeToBook(call, {
    type: 'record_collection',
    ...fields,
    ...lots,
    isCollected: collected,
  })
  if (!reply.ok)
    return refusalAnswer(reply, {
      terms_invalid: 'each purchase must be on this invoice',
      state_changed: collected
        ? 'one of these purchases is void or lost, so its lot must not be handed over'
        : 'one of these lots was delivered, which cannot be taken back',
    })
  const changed = await findInvoice(call, fields.invoiceId)
  return changed === undefined ? problemAnswer('invoice_not_found') : jsonAnswer(200, changed.invoice)
}
