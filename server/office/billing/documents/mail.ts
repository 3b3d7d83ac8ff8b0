/** Writes the e-mail for an invoice, an offer or a statement. The notifier calls it at delivery, so the amounts are current. */

import { isolate, type MailBlock, type MailDraft } from '../../../../lib/mail/layout.ts'
import type { Mail, MailAttachment } from '../../../../lib/mail/mailer.ts'
import type { Clock } from '../../../../lib/runtime/clock.ts'
import type { AuctionId, SaleId } from '../../../../protocol/ids.ts'
import { writeCollection } from '../../../../protocol/office/billing/next-step.ts'
import type { PayerInvoice } from '../../../../protocol/office/billing/payer-view.ts'
import type { MailNotice } from '../../../../protocol/office/mail.ts'
import { createAmountFormat, formatTime } from '../../../../protocol/values/local-formats.ts'
import { bookIdOfRecord, type Cluster, reads } from '../../../../state-cluster/index.ts'
import { theServer } from '../../../engine/access/policy.ts'
import { Prover } from '../../../engine/ledger/prover.ts'
import { findPayerInvoice, readCollection, readIssuer } from '../invoice-reader.ts'
import { buildStatementProof } from '../statement-proof.ts'
import { readStatement } from '../statements.ts'
import { describeLine, describeUndone, isSimulated, listMoney, sortLines } from './invoice-sheets.ts'
import { listBalanceRows, readIsContinued, readOtherRefunds } from './mailed-balance.ts'
import { type Printer, printSheet } from './print.ts'
import { composeStatement } from './statement-sheet.ts'
import { Stationery } from './stationery.ts'
import { type Language, type Words, wordsByLanguage } from './words.ts'

export interface MailParts extends Printer {
  readonly clock: Clock
  readonly language: Language
}

/** `name` and `to` replace those of the recipient's record. */
export type Letter = Pick<MailDraft, 'subject' | 'heading' | 'blocks' | 'name'> &
  Partial<Pick<Mail, 'attachments' | 'to' | 'toName'>> & {
    /** The sale or single item in which the letter invites its reader to buy. */
    readonly invitesTo?: string
  }

const linesListed = 50

/** Returns `undefined` if there is nothing to send any more, as for an expired offer. Rejects with `ClusterError`. */
export function writeDocumentMail(parts: MailParts, notice: MailNotice): Promise<Letter | undefined> {
  if (notice.kind === 'INVOICE') return writeInvoice(parts, notice)
  return notice.kind === 'OFFER' ? writeOffer(parts, notice) : writeStatement(parts, notice)
}

/** The sale's time zone, or else the organisation's. */
async function readTimeZone(cluster: Cluster, bookId: string | undefined): Promise<string> {
  const sale = bookId === undefined ? undefined : await cluster.read(reads.sale, { saleId: bookId as SaleId })
  return sale?.terms.timeZone ?? (await readIssuer(cluster)).timeZone
}

/** The latest correction is the news, with any that the same command made. */
function listCorrections(words: Words, invoice: PayerInvoice, money: (amount: number) => string) {
  const all = [
    ...invoice.creditNotes.slice(-5).map(({ at, number, reason }) => ({
      at,
      isCredit: true,
      text: `${words.creditNote} ${number}: ${isolate(reason)}`,
    })),
    ...(invoice.undonePayments ?? []).slice(-5).map((one) => ({
      at: one.undone?.at ?? 0,
      isCredit: false,
      text: [
        ...describeUndone(words, { ...invoice, undonePayments: [one] }, money),
        ...(one.kind === 'payment' ? [words.receiptIs.undone] : []),
      ].join(' '),
    })),
  ].sort((one, other) => one.at - other.at)
  const latestAt = all.at(-1)?.at
  return { latest: all.filter(({ at }) => at === latestAt), earlier: all.filter(({ at }) => at !== latestAt) }
}

/** A payment is undone on the invoice that it was made on, but the payer hears of it with the one that has replaced that. */
async function readMailedInvoice(cluster: Cluster, id: string): Promise<PayerInvoice | undefined> {
  const invoice = await findPayerInvoice(cluster, id)
  if (invoice === undefined) return undefined
  const undonePayments = [...(invoice.undonePayments ?? [])]
  for (let earlier: PayerInvoice | undefined = invoice; earlier?.replaces !== undefined;) {
    earlier = await findPayerInvoice(cluster, earlier.replaces.id)
    const later = earlier?.undonePayments?.filter(({ undone }) => (undone?.at ?? 0) > invoice.issuedAt)
    undonePayments.push(...(later ?? []).filter(({ method }) => method !== 'credit'))
  }
  return { ...invoice, undonePayments }
}

async function writeInvoice(
  { cluster, language }: MailParts,
  { about = '', baseUrl, payUrl, recipient }: MailNotice,
): Promise<Letter | undefined> {
  const invoice = await readMailedInvoice(cluster, about)
  if (invoice === undefined) return undefined
  if (invoice.bidderId !== recipient && !invoice.sharedWith?.includes(recipient)) return undefined
  const { balance, credited, issuer, lines, number, position, replaces } = invoice
  const isAsked = position.toAsk > 0
  const words = wordsByLanguage[language]
  const money = createAmountFormat(invoice.currency, language, 'currency')
  const row = (label: string, amount: number) => ({ label, amount: money(amount) })
  const rowIf = (label: string, amount: number) => (amount === 0 ? [] : [row(label, amount)])
  const listed = sortLines(lines)
    .slice(0, linesListed)
    .map((line) => {
      const title = isolate(describeLine(words, line))
      return row(line.lot === undefined ? title : `${words.lot} ${line.lot}: ${title}`, line.total)
    })
  const rest = sortLines(lines).slice(linesListed)
  const instructions = [...(issuer?.paymentInstructions?.split('\n') ?? []), words.quote(number)]
  const card = isAsked ? invoice.card : undefined
  const isWaiting = card?.status === 'pending'
  const isContinued = await readIsContinued(cluster, invoice)
  const { earlier, latest } = listCorrections(words, invoice, money)
  const blocks: MailBlock[] = [
    ...(replaces === undefined ? [] : [`${words.replaces} ${replaces.number}.`]),
    ...latest.map(({ text }) => text),
    ...(isContinued && latest.some(({ isCredit }) => isCredit) ? [words.mail.continued] : []),
    ...(card === undefined ? [] : [words.mail.card[card.status]]),
    ...(card?.payBy === undefined || isWaiting
      ? []
      : [
          words.mail.payBy(
            formatTime(card.payBy, await readTimeZone(cluster, bookIdOfRecord(invoice.id)), language),
          ),
        ]),
    lines.some(({ price, total }) => price !== total)
      ? `${words.mail.invoiceLead} ${words.mail.withCharges}`
      : words.mail.invoiceLead,
    {
      amounts: [
        ...listed,
        ...rowIf(
          words.mail.moreLines(rest.length),
          rest.reduce((sum, { total }) => sum + total, 0),
        ),
        { ...row(words.total, invoice.total), isStrong: true },
        ...rowIf(words.credited, -credited),
        ...listMoney(words, invoice).map(([label, amount]) => row(label, amount)),
        ...listBalanceRows(words, money, invoice),
      ],
    },
    ...(earlier.length === 0
      ? []
      : [{ heading: words.mail.earlier, lines: earlier.map(({ text }) => text) }]),
    ...(isSimulated(invoice) ? [words.noMoneyMoved] : []),
    ...(isAsked && !isWaiting && payUrl !== undefined ? [{ button: words.payByCard, url: payUrl }] : []),
    ...(isAsked && !isWaiting ? [{ heading: words.howToPay, lines: instructions }] : []),
    ...(balance === 0 && !isContinued ? [words.nothingDue] : []),
    ...(await readOtherRefunds(cluster, invoice, words, money)),
    ...writeCollection(await readCollection(cluster, invoice), language),
    { button: words.mail.openInvoice, url: `${baseUrl}/#/invoice/${encodeURIComponent(invoice.id)}` },
    ...(issuer?.email === undefined ? [] : [words.mail.questions(issuer.email)]),
  ]
  const name = latest.length > 0 ? words.mail.corrected(number) : `${words.invoice} ${number}`
  const lead = card === undefined || isWaiting ? name : words.mail.paymentNeeded(number)
  return { subject: `${lead}: ${isolate(invoice.title)}`, blocks }
}

async function writeOffer(
  { clock, cluster, language }: MailParts,
  { about: offerId = '', baseUrl, recipient }: MailNotice,
): Promise<Letter | undefined> {
  const bookId = bookIdOfRecord(offerId)
  if (bookId === undefined) return undefined
  const words = wordsByLanguage[language]
  const own = { bookId, bidderId: recipient, nowMs: Math.floor(clock.nowMs()) }
  const [offer] = await cluster.read(reads.bookOffers, { ...own, offerId })

  // A withdrawal is final only once the book has recorded it. If a newer offer replaced this one, its message is enough.
  if (offer?.status === 'withdrawn' && offer.endedAtMs !== undefined) {
    const [latest] = await cluster.read(reads.bookOffers, { ...own, auctionId: offer.auctionId })
    if (latest?.offerId !== offerId) return undefined
    return { subject: words.mail.offerWithdrawn(isolate(offer.title)), blocks: [words.mail.offerIsOver] }
  }
  if (offer?.status !== 'open') return undefined

  const { fee, premium, price, tax } = offer
  const money = createAmountFormat(offer.currency, language, 'currency')
  const timeZone = await readTimeZone(cluster, bookId)
  const title =
    offer.lot === undefined ? isolate(offer.title) : `${words.lot} ${offer.lot}: ${isolate(offer.title)}`
  const charges = (['price', 'premium', 'fee', 'tax'] as const).filter((name) => offer[name] > 0)
  const blocks: MailBlock[] = [
    offer.isSecond
      ? words.mail.secondOne
      : offer.replaces === undefined
        ? words.mail.afterSale
        : words.mail.secondChance,
    {
      title,
      url: `${baseUrl}/#/auction/${encodeURIComponent(offer.auctionId)}`,
      details: offer.quantity > 1 ? [words.units(offer.quantity)] : [],
    },
    {
      amounts: [
        ...charges.map((name) => ({ label: words[name], amount: money(offer[name]) })),
        { label: words.total, amount: money(price + premium + fee + tax), isStrong: true },
      ],
    },
    words.mail.expires(formatTime(offer.expiresAtMs, timeZone, language)),
    { button: words.mail.openOffer, url: `${baseUrl}/#/account` },
  ]
  return { subject: words.mail.offer(isolate(offer.title)), blocks, invitesTo: bookId }
}

async function writeStatement(
  parts: MailParts,
  { about: bookId = '', recipient }: MailNotice,
): Promise<Letter | undefined> {
  const { clock, cluster, language } = parts
  const { book } = await cluster.read(reads.billingBook, { bookId })
  const statement = book && (await readStatement(cluster, book, recipient, theServer))
  if (book === undefined || statement === undefined) return undefined
  const paper = new Stationery(await readIssuer(cluster), book.currency, language, clock.nowMs())
  const { bytes, name } = await printSheet(composeStatement(paper, statement), paper, parts, bookId)
  const attachments: MailAttachment[] = [
    { filename: `${name}.pdf`, contentType: 'application/pdf', content: bytes },
  ]
  const isSettled = statement.settledAt !== undefined && statement.isChanged !== true
  const hasLedger =
    isSettled &&
    (await cluster.read(reads.ledger, { groupId: cluster.groupOf(bookId as AuctionId) })) !== undefined
  const proof = hasLedger
    ? await buildStatementProof(new Prover(cluster, clock), cluster, book, recipient)
    : undefined
  const proofName = `${name}-proof.json`
  if (proof?.ok)
    attachments.push({ filename: proofName, contentType: 'application/json', content: proof.text })
  const { words } = paper
  const money = createAmountFormat(book.currency, language, 'currency')
  const { balance, revision } = statement
  const changes = revision?.changes
    .slice(0, linesListed)
    .map(
      ({ after, before, description, lot }) =>
        `${lot === undefined ? '' : `${words.lot} ${lot}, `}${isolate(description)}: ${money(before)} → ${money(after)}`,
    )
  const blocks: MailBlock[] = [
    words.mail.statementLead,
    ...(revision && changes
      ? [{ heading: words.changesSince(paper.formatDate(revision.previousAt)), lines: changes }]
      : []),
    {
      amounts: [
        { label: words.netProceeds, amount: money(statement.due) },
        { label: words.paidOut, amount: money(statement.paidOut) },
        ...(statement.writtenOff ? [{ label: words.writtenOff, amount: money(statement.writtenOff) }] : []),
        {
          label: balance < 0 ? words.dueFromYou : words.dueToYou,
          amount: money(Math.abs(balance)),
          isStrong: true,
        },
      ],
    },
    ...(isSettled ? [] : [statement.isChanged ? words.changed : words.provisional]),
    ...(proof?.ok ? [words.mail.proof(proofName)] : []),
    ...(paper.issuer.email === undefined ? [] : [words.mail.questions(paper.issuer.email)]),
  ]
  return { subject: `${words.statement}: ${isolate(book.title)}`, blocks, attachments }
}
