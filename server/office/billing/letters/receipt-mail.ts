/** Writes the messages that bring a receipt. Source: docs/internals/spec.md LETTER1, COUPLE8. */

import { sumBy } from 'es-toolkit'
import { isolate } from '../../../../lib/mail/layout.ts'
import type { MailAttachment } from '../../../../lib/mail/mailer.ts'
import { sleep } from '../../../../lib/runtime/clock.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { SettlementMethod } from '../../../../protocol/office/billing/invoice-terms.ts'
import { type PayerInvoice, toPayerView } from '../../../../protocol/office/billing/payer-view.ts'
import type { MailNotice } from '../../../../protocol/office/mail.ts'
import { formatMoney } from '../../../../protocol/values/local-formats.ts'
import { theServer } from '../../../engine/access/policy.ts'
import type { Identity } from '../../../engine/auth/auth.ts'
import { toTokenSubject } from '../../../engine/auth/caller.ts'
import { resolvePerson } from '../../directory/resolved-person.ts'
import { findUncoveredSetOff, readLegs } from '../customers/origins.ts'
import {
  composeReceipt,
  describeUndone,
  isSimulated,
  judgeReceipt,
  listMoney,
} from '../documents/invoice-sheets.ts'
import type { Letter, MailParts } from '../documents/mail.ts'
import { listBalanceRows, readOtherRefunds } from '../documents/mailed-balance.ts'
import { printSheet } from '../documents/print.ts'
import { type Receipt, readReceipt } from '../documents/receipts.ts'
import { Stationery } from '../documents/stationery.ts'
import { wordsByLanguage } from '../documents/words.ts'
import { findInvoice, findPayerInvoice, isPartyTo, type Reader, readIssuer } from '../invoice-reader.ts'
import { listMoneyOn } from '../paid-by.ts'
import { letterWords } from './words.ts'

async function printReceipt(parts: MailParts, receipt: Receipt): Promise<MailAttachment> {
  const { invoice } = receipt
  const issuer = invoice.issuer ?? (await readIssuer(parts.cluster))
  const paper = new Stationery(issuer, invoice.currency, parts.language, parts.clock.nowMs())
  const { bytes, name } = await printSheet(composeReceipt(paper, receipt), paper, parts, invoice.id)
  return { filename: `${name}.pdf`, contentType: 'application/pdf', content: bytes }
}

/** Attaches the receipt to the mail of an invoice that credit has paid in full, because only a payment triggers a receipt mail. */
export async function addCreditReceipt(
  parts: MailParts,
  { about = '' }: MailNotice,
  letter: Letter,
): Promise<Letter> {
  const reader: Reader = { cluster: parts.cluster, identity: theServer }
  const found = await findInvoice(reader, about)
  if (found === undefined) return letter
  const invoice = toPayerView(found.invoice)
  const received = invoice.payments.filter(({ kind }) => kind === 'payment')
  if (
    invoice.balance !== 0 ||
    invoice.paid <= invoice.refunded ||
    received.some(({ method }) => method !== 'credit')
  )
    return letter
  const attachments = [await printReceipt(parts, await readReceipt(reader, found))]
  const { invoiceAndReceipt, paidFromCredit } = letterWords[parts.language]
  const numbers = [...new Set(received.flatMap(({ reference }) => reference ?? []))].join(', ')
  return {
    ...(invoice.creditNotes.length > 0
      ? letter
      : { ...letter, subject: invoiceAndReceipt(invoice.number, isolate(invoice.title)) }),
    blocks: [paidFromCredit(numbers), ...letter.blocks],
    attachments,
  }
}

interface Tender {
  readonly amount: number
  readonly isCorrection: boolean
  readonly invoiceIds: readonly string[]
  readonly transferId?: string
  readonly isDispute?: true
  readonly billedId?: SubjectId
  readonly paidBy?: SubjectId
  readonly isFailedRefund?: true
  readonly method?: SettlementMethod
}

const isCardRefund = ({ isCorrection, isDispute, isFailedRefund, method }: Tender): boolean =>
  isCorrection && method === 'card' && !isDispute && !isFailedRefund

function explainCorrection({ language }: MailParts, { isDispute, isFailedRefund }: Tender): string {
  const { disputed, refundFailed, updated } = letterWords[language]
  if (isDispute) return disputed
  return isFailedRefund ? refundFailed : updated
}

/** Times that the receipt of a lost dispute checks whether its set-offs are undone. It is then sent as the books stand. */
const recallChecksMax = 30
const recallCheckEveryMs = 100

/**
 * The set-offs that used a disputed payment are undone just after the dispute is lost (CUSTOMER10). Until then, a receipt would show
 * less than nothing as received. The wait is limited, because the payer must be told even if that work is stuck.
 */
async function awaitRecall({ clock, cluster }: MailParts, invoiceIds: readonly string[]): Promise<void> {
  const invoices = await Promise.all(invoiceIds.map((id) => findPayerInvoice(cluster, id)))
  const short = invoices.find(
    (one) => one && one.refunded > one.paid && one.payments.some(({ method }) => method === 'set_off'),
  )
  if (short === undefined) return

  for (let checks = 0; checks < recallChecksMax; checks++) {
    if ((await findUncoveredSetOff(cluster, short.bidderId)) === undefined) return
    await sleep(clock, recallCheckEveryMs)
  }
}

/** The billed person is not thanked for a partner's money, nor for money that the organiser already held. */
async function acknowledge(
  { cluster, language }: MailParts,
  invoice: PayerInvoice,
  recipient: SubjectId,
  { method, paidBy }: Tender,
  amount: string,
): Promise<string> {
  const { received, receivedFromPartner, usedCredit, usedDeposit } = letterWords[language]
  const payer = paidBy === undefined ? undefined : await resolvePerson(cluster, paidBy)
  if (payer === undefined || payer.has(recipient)) {
    if (method === 'deposit') return usedDeposit(amount)
    return method === 'set_off' ? usedCredit(amount) : received(amount)
  }

  const name = listMoneyOn(invoice).find((one) => payer.has(one.paidBy))?.paidByName
  return receivedFromPartner(amount, name && isolate(name))
}

export async function writeReceipt(
  parts: MailParts,
  paper: Stationery,
  notice: MailNotice,
  tender: Tender,
): Promise<Letter | undefined> {
  const { baseUrl, recipient } = notice
  const { cluster } = parts
  const { currency, language, words } = paper
  const { invoiceIds, isCorrection, transferId } = tender
  const reader: Reader = { cluster, identity: theServer }
  if (tender.isDispute) await awaitRecall(parts, invoiceIds)
  const holders = await Promise.all(invoiceIds.map((id) => findInvoice(reader, id)))

  // Whoever paid may be another record of the billed person, who gets the receipt anyway.
  const billedId = tender.billedId ?? holders.at(-1)?.invoice.bidderId
  if (billedId !== recipient && (await resolvePerson(cluster, recipient)).has(billedId)) return undefined

  const found = holders.find((one) => one && isPartyTo(one.invoice, recipient))
  if (found === undefined) return writeOwnMoney(parts, notice, invoiceIds, tender)

  const whole = await readReceipt(reader, found)
  const { invoice } = whole
  const legs = transferId === undefined ? [] : await readLegs(cluster, recipient, transferId)
  const amount = Math.max(
    tender.amount,
    sumBy(legs, (leg) => Math.max(0, -leg.amount)),
  )
  const { receipt, updatedReceipt, voided } = letterWords[language]
  const money = (value: number): string => formatMoney(value, currency, language)
  const row = (label: string, value: number) => ({ label, amount: money(value) })
  const changes = listMoney(words, invoice)
  const amounts = [
    ...whole.parts.map((one) => row(`${words.invoice} ${one.number}`, one.total - one.credited)),
    ...(changes.length > 1 ? changes : []).map(([label, value]) => row(label, -value)),
    row(words.totalReceived, invoice.paid - invoice.refunded),
    ...listBalanceRows(words, money, invoice),
  ]
  const isVoid = judgeReceipt(whole) === 'void'
  const blocks = [
    isCorrection
      ? explainCorrection(parts, tender)
      : await acknowledge(parts, invoice, recipient, tender, money(amount)),
    ...(isVoid ? [words.receiptIs.void] : []),
    ...(isSimulated(invoice) ? [words.noMoneyMoved] : []),
    { amounts },
    ...(await readOtherRefunds(cluster, invoice, words, money)),
    { button: words.mail.openInvoice, url: `${baseUrl}/#/invoice/${encodeURIComponent(invoice.id)}` },
  ]
  const subject = (isCorrection ? updatedReceipt : receipt)(isolate(invoice.title))
  return {
    subject: isVoid ? voided(subject) : subject,
    blocks,
    attachments: [await printReceipt(parts, whole)],
  }
}

/**
 * Tells somebody who is not on a bill what has become of their money on it. The rest of the bill is not their affair, so it states
 * no balance. A former partner also gets the receipt.
 */
export async function writeOwnMoney(
  parts: MailParts,
  { baseUrl, recipient }: MailNotice,
  invoiceIds: readonly string[],
  tender?: Tender,
): Promise<Letter | undefined> {
  const { cluster, language } = parts
  const person = await resolvePerson(cluster, recipient)
  const isOwn = ({ paidBy }: { readonly paidBy?: SubjectId }): boolean => person.has(paidBy)
  const invoices = (await Promise.all(invoiceIds.map((id) => findPayerInvoice(cluster, id))))
    .filter((one) => one !== undefined)
    .filter((one) => listMoneyOn(one).some(isOwn))
  const [first] = invoices
  if (first === undefined) return undefined

  // Reading as the recipient keeps the attachment to what they could download.
  const identity: Identity = {
    subject: toTokenSubject(person.id),
    roles: ['bidder'],
    expiresAtMs: 0,
    issuedAtMs: 0,
    isOwn: true,
  }
  const found = await findInvoice({ cluster, identity }, first.id)
  const whole = found && (await readReceipt({ cluster, identity }, found, 'bill'))
  const funds = (whole?.parts ?? invoices).flatMap(({ funds = [] }) => funds.filter(isOwn))
  const held = sumBy(funds, ({ amount }) => amount)
  const returned = sumBy(funds, (fund) => fund.returned)

  const words = wordsByLanguage[language]
  const { ownMoney, receipt, received, updatedReceipt } = letterWords[language]
  const money = (value: number): string => formatMoney(value, first.currency, language)
  const row = (label: string, value: number) => ({ label, amount: money(value) })
  const isPayment = tender?.isCorrection === false
  const blocks: Letter['blocks'][number][] = [isPayment ? received(money(tender.amount)) : ownMoney.changed]
  // One refund can return the money of several payers, and its amount is then not the reader's.
  if (tender && isCardRefund(tender))
    blocks.push(ownMoney.refundedToCard(isOwn(tender) ? money(tender.amount) : undefined))
  if (whole && tender?.isCorrection) blocks.push(explainCorrection(parts, tender))
  blocks.push(
    ...describeUndone(words, { ...first, undonePayments: first.undonePayments?.filter(isOwn) ?? [] }, money),
  )
  const isSetOff = first.payments.some(({ method }) => method === 'set_off')
  if (held <= 0 && returned > 0 && !isSetOff) blocks.push(words.receiptIs.void)
  if (isSimulated(first)) blocks.push(words.noMoneyMoved)

  const changes = returned === 0 ? [] : [row(words.paid, held + returned), row(ownMoney.returned, -returned)]
  // The attached receipt's total includes what others have paid.
  const isShare = whole?.invoice.funds?.some((fund) => !isOwn(fund) && fund.amount !== 0)
  const total = isShare ? ownMoney.share : words.totalReceived
  blocks.push({ amounts: [...changes, { ...row(total, held), isStrong: true }] })
  if (held > 0 && first.position.toRefund > 0) blocks.push(ownMoney.inCredit)

  const subject = (isPayment ? receipt : updatedReceipt)(isolate(first.title))
  if (whole === undefined || funds.length === 0) return { subject, blocks }
  blocks.push({ button: ownMoney.open, url: `${baseUrl}/#/invoice/${encodeURIComponent(whole.invoice.id)}` })
  return { subject, blocks, attachments: [await printReceipt(parts, whole)] }
}
