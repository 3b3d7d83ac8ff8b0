/** Writes receipts, winners' messages, announcements, reminders and thanks. It runs at delivery, so nothing outdated is sent. */
import { isolate, nameMail } from '../../../../lib/mail/layout.ts'
import type { MailAttachment } from '../../../../lib/mail/mailer.ts'
import type { InvoiceBody } from '../../../../protocol/billing/invoices.ts'
import { formatMoney } from '../../../../protocol/local-formats.ts'
import type { MailNotice } from '../../../../protocol/mail.ts'
import { isLetterMail } from '../../../../protocol/mail-kinds.ts'
import { addCapped } from '../../../../protocol/money.ts'
import { type PurchaseView, reads } from '../../../../state-cluster/index.ts'
import { theServer } from '../../../engine/access/policy.ts'
import { composeReceipt, isSimulated, listMoney } from '../documents/invoice-sheets.ts'
import { type Letter, type MailParts, writeDocumentMail } from '../documents/mail.ts'
import { readCarried, readMailedBalance } from '../documents/mailed-balance.ts'
import { printSheet } from '../documents/print.ts'
import { Stationery } from '../documents/stationery.ts'
import { findInvoice, type Reader, readInvoices, readIssuer } from '../invoice-reader.ts'
import { readAddressees } from './addressees.ts'
import { composeLetter, splitParagraphs } from './compose.ts'
import { letterWords } from './words.ts'

/** Returns `undefined` if there is nothing to send any more, as for a reminder of a bill that is paid now. */
export async function writeBillingMail(parts: MailParts, notice: MailNotice): Promise<Letter | undefined> {
  if (!isLetterMail(notice.kind)) {
    const letter = await writeDocumentMail(parts, notice)
    return letter && notice.kind === 'INVOICE' ? addCreditReceipts(parts, notice, letter) : letter
  }
  const { clock, cluster, language } = parts
  const { about: bookId = '', baseUrl, payUrls, recipient, seq = 0 } = notice
  const { book } = await cluster.read(reads.billingBook, { bookId })
  const cause = book && (await cluster.read(reads.letterCause, { bookId, seq, recipient }))
  if (book === undefined || cause === undefined) return undefined
  const { tender, wins, wording } = cause
  const paper = new Stationery(await readIssuer(cluster), book.currency, language, clock.nowMs())
  if (notice.kind === 'RECEIPT') return tender && writeReceipt(parts, paper, notice, tender)
  if (notice.kind === 'SECTION_WON')
    return wins && writeWins(paper, notice, book.title, wins.title, wins.purchases)
  if (notice.kind === 'ANNOUNCEMENT') {
    const button = {
      button: letterWords[language].openSale,
      url: `${baseUrl}/#/sale/${encodeURIComponent(bookId)}`,
    }
    const heading = isolate(book.title)
    return (
      wording && {
        subject: `${heading}: ${wording.subject}`,
        heading,
        blocks: [...splitParagraphs(wording.text), button],
      }
    )
  }
  const kind = notice.kind === 'REMINDER' ? 'reminder' : notice.kind === 'THANKS' ? 'buyers' : 'donors'
  const [to] = await readAddressees(
    { cluster, identity: theServer, buildPayUrl: (id) => payUrls?.[id] },
    book,
    kind,
    recipient,
  )
  if (to?.email === undefined) return undefined
  const letter = composeLetter(paper, { kind, baseUrl, saleTitle: book.title, wording }, to)
  return { ...letter, name: undefined, ...(kind === 'donors' && { to: to.email, toName: to.name }) }
}

async function printReceipt(parts: MailParts, invoice: InvoiceBody): Promise<MailAttachment> {
  const issuer = invoice.issuer ?? (await readIssuer(parts.cluster))
  const paper = new Stationery(issuer, invoice.currency, parts.language, parts.clock.nowMs())
  const { carried } = await readCarried(parts.cluster, invoice)
  const { bytes, name } = await printSheet(composeReceipt(paper, invoice, carried), paper, parts, invoice.id)
  return { filename: `${name}.pdf`, contentType: 'application/pdf', content: bytes }
}

/**
 * Attaches receipts to the mail of an invoice that credit has paid in full, because only a payment triggers a receipt mail.
 * Invoices that gave the credit and still hold money get an updated receipt too, so that no gift is on two receipts.
 */
async function addCreditReceipts(
  parts: MailParts,
  { about = '' }: MailNotice,
  letter: Letter,
): Promise<Letter> {
  const reader: Reader = { cluster: parts.cluster, identity: theServer }
  const found = await findInvoice(reader, about)
  if (found === undefined) return letter
  const { book, invoice } = found
  const holdsMoney = ({ paid, refunded }: InvoiceBody): boolean => paid > refunded
  const received = invoice.payments.filter(({ kind }) => kind === 'payment')
  if (invoice.balance !== 0 || !holdsMoney(invoice) || received.some(({ method }) => method !== 'credit'))
    return letter
  const { invoices } = await readInvoices(reader, book, { bidderId: invoice.bidderId })
  const sources = invoices.filter(
    (one) => holdsMoney(one) && received.some(({ reference }) => reference === one.number),
  )
  const attachments: MailAttachment[] = []
  for (const one of [invoice, ...sources]) attachments.push(await printReceipt(parts, one))
  const { invoiceAndReceipt, paidFromCredit } = letterWords[parts.language]
  const numbers = [...new Set(received.flatMap(({ reference }) => reference ?? []))].join(', ')
  return {
    ...(invoice.creditNotes.length > 0
      ? letter
      : { ...letter, subject: invoiceAndReceipt(invoice.number, isolate(invoice.title)) }),
    blocks: [paidFromCredit(numbers, attachments.length), ...letter.blocks],
    attachments,
  }
}

interface Tender {
  readonly amount: number
  readonly isCorrection: boolean
  readonly invoiceIds: readonly string[]
}

async function writeReceipt(
  parts: MailParts,
  paper: Stationery,
  { baseUrl, recipient }: MailNotice,
  { amount, invoiceIds, isCorrection }: Tender,
): Promise<Letter | undefined> {
  const { currency, language, words } = paper
  const invoices: InvoiceBody[] = []
  const attachments = []
  for (const id of invoiceIds) {
    const invoice = (await findInvoice({ cluster: parts.cluster, identity: theServer }, id))?.invoice
    if (invoice?.bidderId !== recipient) continue
    invoices.push(invoice)
    attachments.push(await printReceipt(parts, invoice))
  }
  const last = invoices.at(-1)
  if (last === undefined) return undefined
  const { receipt, received, updated, updatedReceipt } = letterWords[language]
  const money = (value: number): string => formatMoney(value, currency, language)
  const row = (label: string, value: number) => ({ label, amount: money(value) })
  const balances = await Promise.all(
    invoices.map((one) => readMailedBalance(parts.cluster, one, words, money)),
  )
  const blocks = [
    isCorrection ? updated : received(formatMoney(amount, currency, language)),
    ...(invoices.some(isSimulated) ? [words.noMoneyMoved] : []),
    ...invoices.map((one, at) => ({
      amounts: [
        row(`${words.invoice} ${one.number}`, one.total - one.credited),
        ...(one.refunded === 0 ? [] : listMoney(words, one)).map(([label, value]) => row(label, -value)),
        row(words.totalReceived, one.paid - one.refunded),
        ...(balances[at]?.rows ?? []),
      ],
    })),
    { button: words.mail.openInvoice, url: `${baseUrl}/#/invoice/${encodeURIComponent(last.id)}` },
  ]
  return { subject: (isCorrection ? updatedReceipt : receipt)(isolate(last.title)), blocks, attachments }
}

function writeWins(
  { currency, language, words }: Stationery,
  { baseUrl }: MailNotice,
  sale: string,
  section: string,
  purchases: readonly PurchaseView[],
): Letter | undefined {
  const [first] = purchases
  if (first === undefined) return undefined
  const { charges, congratulations, lotNumber, openBids, wonMany, wonOne } = letterWords[language]
  const row = (label: string, value: number) => ({ label, amount: formatMoney(value, currency, language) })
  const add = (field: 'price' | 'total'): number =>
    purchases.reduce((sum, one) => addCapped(sum, one[field]), 0)
  const amounts = [
    ...purchases.map(({ lot, price, title }) => row(`${words.lot} ${lot}: ${isolate(title)}`, price)),
    ...(add('total') > add('price') ? [row(charges, add('total') - add('price'))] : []),
    { ...row(words.total, add('total')), isStrong: true },
  ]
  return {
    ...(purchases.length === 1
      ? nameMail(wonOne, first.title, first.lot && lotNumber(first.lot))
      : { subject: wonMany(purchases.length, isolate(sale)) }),
    blocks: [congratulations(isolate(section)), { amounts }, { button: openBids, url: `${baseUrl}/#/bids` }],
  }
}
