/** Writes receipts, winners' messages, announcements, reminders and thanks. It runs at delivery, so nothing outdated is sent. */
import { isolate } from '../../../lib/mail/layout.ts'
import type { InvoiceBody } from '../../../protocol/billing/invoices.ts'
import { formatMoney } from '../../../protocol/local-formats.ts'
import { isLetterMail, type MailNotice } from '../../../protocol/mail.ts'
import { addCapped } from '../../../protocol/money.ts'
import { type PurchaseView, reads } from '../../../state-cluster/index.ts'
import { theServer } from '../../access/policy.ts'
import { composeReceipt, isSimulated } from '../documents/invoice-sheets.ts'
import { type Letter, type MailParts, writeDocumentMail } from '../documents/mail.ts'
import { readMailedBalance } from '../documents/mailed-balance.ts'
import { printSheet } from '../documents/print.ts'
import { Stationery } from '../documents/stationery.ts'
import { findInvoice, readIssuer } from '../invoice-reader.ts'
import { readAddressees } from './addressees.ts'
import { composeLetter, splitParagraphs } from './compose.ts'
import { letterWords } from './words.ts'

/** Returns `undefined` if there is nothing to send any more, as for a reminder of a bill that is paid now. */
export async function writeBillingMail(parts: MailParts, notice: MailNotice): Promise<Letter | undefined> {
  if (!isLetterMail(notice.kind)) return writeDocumentMail(parts, notice)
  const { clock, cluster, language } = parts
  const { about: bookId = '', baseUrl, payUrls, recipient, seq = 0 } = notice
  const { book } = await cluster.read(reads.billingBook, { bookId })
  const cause = book && (await cluster.read(reads.letterCause, { bookId, seq, recipient }))
  if (book === undefined || cause === undefined) return undefined
  const { tender, wins, wording } = cause
  const paper = new Stationery(await readIssuer(cluster), book.currency, language, clock.nowMs())
  if (notice.kind === 'RECEIPT') return tender && writeReceipt(parts, paper, notice, tender)
  if (notice.kind === 'SECTION_WON') return wins && writeWins(paper, notice, wins.title, wins.purchases)
  if (notice.kind === 'ANNOUNCEMENT') {
    const button = {
      button: letterWords[language].openSale,
      url: `${baseUrl}/#/sale/${encodeURIComponent(bookId)}`,
    }
    return wording && { subject: wording.subject, blocks: [...splitParagraphs(wording.text), button] }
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
  const { currency, language, nowMs, words } = paper
  const invoices: InvoiceBody[] = []
  const attachments = []
  for (const id of invoiceIds) {
    const invoice = (await findInvoice({ cluster: parts.cluster, identity: theServer }, id))?.invoice
    if (invoice?.bidderId !== recipient) continue
    const own = new Stationery(invoice.issuer ?? paper.issuer, currency, language, nowMs)
    const { bytes, name } = await printSheet(composeReceipt(own, invoice), own, parts, id)
    invoices.push(invoice)
    attachments.push({ filename: `${name}.pdf`, contentType: 'application/pdf', content: bytes })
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
    ...invoices.map(({ credited, number, paid, refunded, total }, at) => ({
      amounts: [
        row(`${words.invoice} ${number}`, total - credited),
        row(words.totalReceived, paid - refunded),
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
  section: string,
  purchases: readonly PurchaseView[],
): Letter | undefined {
  const [first] = purchases
  if (first === undefined) return undefined
  const { charges, congratulations, openBids, wonMany, wonOne } = letterWords[language]
  const row = (label: string, value: number) => ({ label, amount: formatMoney(value, currency, language) })
  const add = (field: 'price' | 'total'): number =>
    purchases.reduce((sum, one) => addCapped(sum, one[field]), 0)
  const amounts = [
    ...purchases.map(({ lot, price, title }) => row(`${words.lot} ${lot}: ${isolate(title)}`, price)),
    ...(add('total') > add('price') ? [row(charges, add('total') - add('price'))] : []),
    { ...row(words.total, add('total')), isStrong: true },
  ]
  return {
    subject:
      purchases.length === 1 ? wonOne(isolate(first.title)) : wonMany(purchases.length, isolate(section)),
    blocks: [congratulations(isolate(section)), { amounts }, { button: openBids, url: `${baseUrl}/#/bids` }],
  }
}
