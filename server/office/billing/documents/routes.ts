/** Handlers that return documents as PDF, and that queue them for e-mail. Whoever may read a record may print it. */

import { chunk, uniq } from 'es-toolkit'
import { countWaitingPdfs } from '../../../../lib/pdf/index.ts'
import type { Clock } from '../../../../lib/runtime/clock.ts'
import type { Logger } from '../../../../lib/runtime/logger.ts'
import type { HttpQueryOf } from '../../../../protocol/http/http-queries.ts'
import type { ServerId, SubjectId } from '../../../../protocol/ids.ts'
import type { SaleOrderBody } from '../../../../protocol/office/after-sale.ts'
import {
  missingGlyphsHeader,
  readMissingGlyphs,
  writeMissingGlyphs,
} from '../../../../protocol/office/billing/documents.ts'
import type { InvoiceLineBody } from '../../../../protocol/office/billing/invoices.ts'
import { type PayerInvoice, toPayerView } from '../../../../protocol/office/billing/payer-view.ts'
import { findMailObstacle } from '../../../../protocol/office/mail-kinds.ts'
import { type BillingBookView, bookIdOfRecord, reads } from '../../../../state-cluster/index.ts'
import { readDefaultCurrency } from '../../../engine/auctions/default-currency.ts'
import { subjectOf } from '../../../engine/auth/caller.ts'
import { findHomeId } from '../../../engine/auth/link-scope.ts'
import type { ServerConfig } from '../../../engine/config.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../../engine/http/answers.ts'
import { identityOf } from '../../../engine/http/call-parts.ts'
import type { Call, Handlers, Resources } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import type { DebtSources } from '../../directory/debts.ts'
import type { MailLinks } from '../../mail/mail-links.ts'
import { requestMail } from '../../mail/request-mail.ts'
import { mailNotSetUp } from '../../mail/routes.ts'
import { hasChosenSeller, markOperatorsMail, readSeller } from '../../mail/seller-notices.ts'
import type { PictureStores } from '../../pictures/open-store.ts'
import { readHistory, withCustomer } from '../customers/account.ts'
import { readHeldLots } from '../far-disputes.ts'
import { readPurchases } from '../find-book.ts'
import { composePaper, locateSale } from '../giving/papers.ts'
import { describePledges, readPledges } from '../giving/pledges.ts'
import { addHolds, readCollection, readInvoices, readIssuer } from '../invoice-reader.ts'
import { composeLetters } from '../letters/routes.ts'
import { noteSent } from '../note-sent.ts'
import { describeAll } from '../purchase-routes.ts'
import { withStatement } from '../statement-routes.ts'
import { composeAccount } from './account-sheet.ts'
import { composeCreditNote, composeInvoice, composeReceipt } from './invoice-sheets.ts'
import { composePackingSlip, composePickUpList } from './pick-up-sheet.ts'
import { type Printable, printSheet } from './print.ts'
import { readReceipt } from './receipts.ts'
import { composeStatement } from './statement-sheet.ts'
import { Stationery } from './stationery.ts'

/** Calls `use` with the after-sale orders as the caller sees them, if the caller works them all and they may leave together. */
export type WithParcel = (
  call: Call,
  wanted: { readonly bookId: string; readonly orderIds: readonly string[] },
  use: (orders: readonly [SaleOrderBody, ...SaleOrderBody[]]) => Promise<HttpAnswer>,
) => Promise<HttpAnswer>

interface DocumentContext extends Pick<DebtSources, 'orderDesk'> {
  readonly withParcel: WithParcel
  readonly config: ServerConfig
  readonly clock: Clock
  readonly webDir?: string | undefined
  readonly pictureStores?: PictureStores | undefined
  readonly logger: Logger
  readonly mailLinks: Pick<MailLinks, 'baseUrl'>
  /** Undefined if no mail server is configured. */
  readonly mailer: unknown
}

type PrintCall = Call<HttpQueryOf<'document'>>

/** Requests for a PDF that may wait on one server. Further ones get 503. */
const waitingPdfsMax = 32
/** Requests for a PDF that one caller may have in progress on one server. Further ones get 503. */
const pdfsPerCallerMax = 4

const payersPerRead = 50

const refuse = (detail: string): HttpAnswer => problemAnswer('terms_invalid', { detail })

export function documentHandlers(context: DocumentContext) {
  const inProgress = new Map<SubjectId, number>()
  const limited =
    <C extends PrintCall, Resource>(
      handle: (call: C, resource: Resource) => HttpAnswer | Promise<HttpAnswer>,
    ) =>
    async (call: C, _body: undefined, resource: Resource) => {
      const subject = subjectOf(identityOf(call))
      const count = inProgress.get(subject) ?? 0
      if (count >= pdfsPerCallerMax || countWaitingPdfs() >= waitingPdfsMax)
        return problemAnswer('overloaded', {
          detail: 'too many documents are being prepared: try again shortly',
        })
      inProgress.set(subject, count + 1)
      try {
        return await handle(call, resource)
      } finally {
        const left = (inProgress.get(subject) ?? 1) - 1
        if (left === 0) inProgress.delete(subject)
        else inProgress.set(subject, left)
      }
    }
  const ofInvoice = (use: (call: PrintCall, invoice: PayerInvoice) => HttpAnswer | Promise<HttpAnswer>) =>
    limited((call: PrintCall, { invoice }: Resources['invoice']) => use(call, toPayerView(invoice)))

  return {
    getInvoicePdf: limited(async (call: PrintCall, { book, invoice }: Resources['invoice']) => {
      const collection = await readCollection(call.cluster, invoice)
      return await respond(context, call, invoice, (paper) =>
        composeInvoice(paper, toPayerView(invoice), book.charges?.premium, collection),
      )
    }),
    getReceiptPdf: limited(async (call: Call<HttpQueryOf<'invoiceReceipt'>>, found: Resources['invoice']) => {
      const { invoice } = found
      if (invoice.payments.length === 0)
        return refuse('nothing has been paid on this invoice, so there is no receipt')
      const receipt = await readReceipt(call, found, call.query.scope)
      return respond(context, call, invoice, (paper) => composeReceipt(paper, receipt))
    }),
    getCreditNotePdf: ofInvoice((call, invoice) => {
      const note = invoice.creditNotes.find(({ id }) => id === call.params['noteId'])
      if (note === undefined)
        return problemAnswer('not_found', { detail: 'this invoice has no such credit note' })
      return respond(context, call, invoice, (paper) => composeCreditNote(paper, invoice, note))
    }),
    getPickUpList: limited((call: Call<HttpQueryOf<'pickUpList'>>, book: BillingBookView) => {
      const ids = call.query.orders?.split(',')
      return ids ? printPackingSlip(context, call, book, ids) : printPickUpList(context, call, book)
    }),
    showPapers: (call, _, book) => jsonAnswer(200, locateSale(context, call, book)),
    getPaper: limited(async (call: Call<HttpQueryOf<'paper'>>, book: BillingBookView) => {
      const compose = await composePaper(context, call, book)
      return typeof compose === 'function' ? respond(context, call, book, compose) : compose
    }),
    printLetters: limited(async (call: Call<HttpQueryOf<'letter'>>, book: BillingBookView) => {
      const compose = await composeLetters(context, call, book)
      return typeof compose === 'function' ? respond(context, call, book, compose) : compose
    }),
    getStatementPdf: limited((call: PrintCall, book: BillingBookView) =>
      withStatement(call, book, (statement) =>
        respond(context, call, { currency: book.currency, bidderId: statement.consignorId }, (paper) =>
          composeStatement(paper, statement),
        ),
      ),
    ),
    getCustomerStatement: limited((call: PrintCall) =>
      withCustomer(call, async (customer) => {
        const entries = await readHistory(call.cluster, customer)
        const about = {
          currency: await readDefaultCurrency({ ...context, cluster: call.cluster }),
          bidderId: customer.personId,
        }
        return respond(context, call, about, (paper) => composeAccount(paper, customer, toPayerView(entries)))
      }),
    ),
    sendInvoice: (call, _, { invoice }) => queueMail(context, call, 'INVOICE', invoice.bidderId, invoice.id),
    sendStatement: (call, _, book) =>
      withStatement(call, book, ({ consignorId }) =>
        queueMail(context, call, 'STATEMENT', consignorId, book.id),
      ),
  } satisfies Partial<Handlers>
}

async function printPickUpList(
  context: DocumentContext,
  call: PrintCall,
  book: BillingBookView,
): Promise<HttpAnswer> {
  const { cluster } = call
  const live = (await readPurchases(cluster, { bookId: book.id })).filter(
    ({ voided }) => voided === undefined,
  )
  const purchases = await describeAll({ cluster, orderDesk: context.orderDesk }, call, book, live)
  const ordered = (await readPledges(cluster, { bookId: book.id, kind: 'item' })).filter(
    ({ status }) => status !== 'cancelled',
  )
  const orders = (await describePledges(context, call, book, ordered)).map(
    ({ description: title, quantity = 1, ...order }) => ({ ...order, title, quantity, lot: '' }),
  )
  const { invoices } = await readInvoices(call, book)
  const waiting = purchases.filter(({ invoiceId }) => invoiceId === undefined)
  const uninvoiced = await readUninvoicedLots(
    call,
    book,
    uniq(waiting.map(({ payerId }) => payerId as SubjectId)),
  )
  return respond(context, call, book, (paper) =>
    composePickUpList(paper, book.title, [...purchases, ...orders], invoices, uninvoiced),
  )
}

async function readUninvoicedLots(
  call: Call,
  book: BillingBookView,
  allIds: readonly SubjectId[],
): Promise<InvoiceLineBody[]> {
  const lines: InvoiceLineBody[] = []
  for (const payerIds of chunk(allIds, payersPerRead))
    for (const account of await call.cluster.read(reads.payerAccounts, { bookId: book.id, payerIds }))
      lines.push(...addHolds(account.purchases, await readHeldLots(call, book, account, account.purchases)))
  return lines
}

function printPackingSlip(
  context: DocumentContext,
  call: PrintCall,
  book: BillingBookView,
  orderIds: readonly string[],
): Promise<HttpAnswer> {
  return context.withParcel(call, { bookId: book.id, orderIds }, async (orders) => {
    const about = { currency: book.currency, bidderId: orders[0].buyerId as SubjectId }
    const print = (missingGlyphs: readonly string[]) =>
      respond(context, call, about, (paper) => composePackingSlip(paper, orders, missingGlyphs))

    // Only printing shows which characters the fonts lack. The packer may never see the screen, so the slip itself must warn.
    const first = await print([])
    const missing = first.headers[missingGlyphsHeader]
    return missing === undefined ? first : await print(readMissingGlyphs(missing))
  })
}

/** Unless the request names a language, the document is in that of its addressee, `bidderId`. */
async function respond(
  { clock, config, logger, pictureStores, webDir }: DocumentContext,
  { cluster, params, query }: PrintCall,
  {
    bidderId,
    currency,
    issuer,
  }: Pick<PayerInvoice, 'currency' | 'issuer'> & { readonly bidderId?: SubjectId },
  compose: (paper: Stationery) => Printable,
): Promise<HttpAnswer> {
  const language =
    query.language ??
    (bidderId && (await cluster.read(reads.person, { buyerId: bidderId }))?.language) ??
    'en'
  const paper = new Stationery(issuer ?? (await readIssuer(cluster)), currency, language, clock.nowMs())
  const { bytes, missingGlyphs, name } = await printSheet(
    compose(paper),
    paper,
    {
      fonts: config.pdfFonts,
      logger,
      cluster,
      places: { config, pictureStores, webDir },
    },
    params['id'],
  )
  const headers = {
    'Content-Type': 'application/pdf',
    'Content-Disposition': `attachment; filename="${name}.pdf"`,
    'Cache-Control': 'no-store',
    'X-Content-Type-Options': 'nosniff',
    ...(missingGlyphs.length > 0 && { [missingGlyphsHeader]: writeMissingGlyphs(missingGlyphs) }),
  }
  return { status: 200, headers, body: bytes }
}

const obstacleWords = {
  no_address: 'this person has no e-mail address',
  removed: 'this person was removed, and gets no e-mail',
  unverified:
    "this person's e-mail address is not verified: they must enter a code, or staff must vouch for it",
  unsubscribed: 'this person has unsubscribed from e-mail',
}

const notChosenWords =
  "this person has not chosen to hear from the sale's independent seller: an operator can send it, or vouch for the seller"

/** Refuses a message that would be dropped at delivery, so that staff do not believe that it was sent. */
async function queueMail(
  { config, mailer }: DocumentContext,
  call: Call,
  kind: 'INVOICE' | 'STATEMENT',
  buyerId: SubjectId,
  about: string,
): Promise<HttpAnswer> {
  const { cluster } = call
  if (mailer === undefined) return refuse(mailNotSetUp)
  const person = await cluster.read(reads.person, { buyerId })
  const obstacle = findMailObstacle(person, kind)
  if (obstacle !== undefined) return refuse(obstacleWords[obstacle])

  const sender = markOperatorsMail(call)
  const seller = sender.isByOperator ? undefined : await readSeller(cluster, findHomeId(about))
  if (seller !== undefined && !(await hasChosenSeller(cluster, { about, kind, seller }, person)))
    return refuse(notChosenWords)

  const refusal = await noteSent(
    cluster,
    bookIdOfRecord(about) ?? about,
    kind === 'INVOICE' ? { invoiceIds: [about] } : { consignorId: buyerId },
  )
  if (refusal !== undefined) return rejectionAnswer(refusal)
  const serverId = config.serverId as ServerId
  const reply = await requestMail(call, {
    kind,
    serverId,
    buyerId,
    about,
    ...sender,
  })
  return reply.ok ? jsonAnswer(200, { queued: true }) : rejectionAnswer(reply)
}
