/** Handlers that show, save, preview and send a sale's reminders and thank-you letters. Source: docs/guides/letters.md. */

import { chunk, maxBy } from 'es-toolkit'
import { layOutMail } from '../../../../lib/mail/layout.ts'
import type { Clock } from '../../../../lib/runtime/clock.ts'
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { HttpQueryOf } from '../../../../protocol/http/http-queries.ts'
import {
  type AuctionId,
  isId,
  type RequestId,
  type ServerId,
  type SubjectId,
} from '../../../../protocol/ids.ts'
import {
  isLetterDue,
  isLetterOutdated,
  type LetterKind,
  recipientsPerMailing,
} from '../../../../protocol/office/billing/letter-terms.ts'
import type { LetterBody } from '../../../../protocol/office/billing/letters.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import { sha256 } from '../../../../protocol/values/sha256.ts'
import { type BillingBookView, payersPerIssue, reads } from '../../../../state-cluster/index.ts'
import type { ServerConfig } from '../../../engine/config.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../../engine/http/answers.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import type { MailLinks } from '../../mail/mail-links.ts'
import { mailNotSetUp } from '../../mail/routes.ts'
import { markOperatorsMail } from '../../mail/seller-notices.ts'
import type { Printable } from '../documents/print.ts'
import { Stationery } from '../documents/stationery.ts'
import { onBook, proposeToBook, sendToBook } from '../find-book.ts'
import { readIssuer } from '../invoice-reader.ts'
import { issueInvoices } from '../issue-invoices.ts'
import { noteSent } from '../note-sent.ts'
import { readAddressees } from './addressees.ts'
import { composeLetter, composePrintedLetter, type Mailing } from './compose.ts'
import { readDonorCredit } from './donor-credit.ts'
import { isInvitation, refuseAmount, showInvitation } from './invitation.ts'
import { letterWords } from './words.ts'

interface Context {
  readonly config: ServerConfig
  readonly clock: Clock
  readonly mailLinks: Pick<MailLinks, 'baseUrl'>
  /** Undefined if no mail server is configured. */
  readonly mailer: unknown
}

type LetterCall = Call<HttpQueryOf<'letter'>>

/** Letters in one PDF. A request for more is refused. */
const printedLettersMax = 1_000

const readKind = ({ params }: Call): LetterKind => params['kind'] as LetterKind
const refuse = (detail: string): HttpAnswer => problemAnswer('terms_invalid', { detail })
const noRecipient = (): HttpAnswer =>
  problemAnswer('not_found', { detail: 'this letter has no such recipient' })

export function letterHandlers(context: Context) {
  return {
    showLetter: async (call, _, book) =>
      isInvitation(call) ? showInvitation(call, book) : show(context, call, book),
    setLetter: async (call, body, book) => save(call, book, body),
    resetLetter: async (call, _, book) => save(call, book),
    previewLetter: async (call, _, book) => preview(context, call, book),
    sendLetters: async (call, body, book) => send(context, call, book, body),
    async showLotDonor({ cluster, params }) {
      const id = params['id'] as AuctionId
      // This read finds no drafts.
      if (!isId(id) || (await cluster.read(reads.auction, { auctionId: id })) === undefined)
        return problemAnswer('auction_not_found')
      const saleId = lotOfId(id)?.saleId
      const sale = saleId && (await cluster.read(reads.sale, { saleId }))
      return jsonAnswer(200, { name: await readDonorCredit(cluster, sale, id) })
    },
  } satisfies Partial<Handlers>
}

interface Choice {
  readonly recipientId?: string | undefined
  readonly again?: boolean
  readonly only?: 'without-email' | undefined
}

async function readMailing(
  { mailLinks }: Context,
  call: Call,
  book: BillingBookView,
  { again, only, recipientId }: Choice,
) {
  const kind = readKind(call)
  const all = await readAddressees(call, book, kind, recipientId as SubjectId | undefined)
  const { nowMs, queuedAmounts, queuedAtMs, wording } = await call.cluster.read(reads.letter, {
    bookId: book.id,
    kind,
  })
  const times = new Map(queuedAtMs)
  const amounts = new Map(queuedAmounts)
  const chosen = all.filter(({ obstacle }) => only === undefined || obstacle !== undefined)
  const addressees = chosen.map((one) => {
    const lastId = maxBy(one.lotIds ?? [], (id) => times.get(id) ?? 0) ?? one.id
    const queuedAt = times.get(lastId)
    const outdatedAmount = isLetterOutdated(amounts.get(lastId), one.amount) ? amounts.get(lastId) : undefined
    const isDue = outdatedAmount !== undefined || isLetterDue(kind, queuedAt && nowMs - queuedAt, again)
    const obstacle = one.obstacle ?? (kind === 'donors' && isPractice(book.id) ? 'practice' : undefined)
    return {
      ...one,
      queuedAt,
      outdatedAmount,
      status: isDue || obstacle === 'in_credit' ? (obstacle ?? 'due') : 'queued',
    } as const
  })
  const mailing: Mailing = { kind, wording, saleTitle: book.title, baseUrl: mailLinks.baseUrl }
  return { mailing, addressees }
}

async function show(context: Context, call: LetterCall, book: BillingBookView): Promise<HttpAnswer> {
  const { addressees, mailing } = await readMailing(context, call, book, call.query)
  return jsonAnswer(200, {
    ...(mailing.wording ?? letterWords[call.query.language ?? 'en'].standard[mailing.kind]),
    standard: mailing.wording === undefined,
    currency: book.currency,
    recipients: addressees.map(
      ({ amount, email, hasBounced, id, name, outdatedAmount, owed, queuedAt, status }) => ({
        id,
        amount,
        status,
        ...(mailing.kind === 'buyers' && owed ? { owed } : {}),
        ...(name && { name }),
        ...(email && { email }),
        ...(hasBounced && { hasBounced }),
        ...(queuedAt && { queuedAt }),
        ...(outdatedAmount !== undefined && { outdatedAmount }),
      }),
    ),
  } satisfies LetterBody)
}

async function save(
  call: Call,
  book: BillingBookView,
  wording?: HttpBodyOf<'setLetter'>,
): Promise<HttpAnswer> {
  const refusal = wording && isInvitation(call) ? refuseAmount(wording) : undefined
  if (refusal !== undefined) return refusal
  const reply = await sendToBook(call, book, 'set_letter', {
    kind: isInvitation(call) ? 'invitation' : readKind(call),
    ...(wording && { wording }),
  })
  return reply.ok ? { status: 204, headers: {}, body: '' } : rejectionAnswer(reply)
}

/** Before the sale there may be no recipient, so the preview is for an invented one. */
async function preview(context: Context, call: LetterCall, book: BillingBookView): Promise<HttpAnswer> {
  const { addressees, mailing } = await readMailing(context, call, book, call.query)
  const first = addressees.find(({ status }) => status !== 'in_credit')
  if (first === undefined && call.query.recipientId !== undefined) return noRecipient()
  const language = (first ?? call.query).language ?? 'en'
  const to = first ?? {
    id: 'sample' as SubjectId,
    name: letterWords[language].sampleName,
    amount: 10_000,
    gifts: [],
  }
  const paper = new Stationery(await readIssuer(call.cluster), book.currency, language, context.clock.nowMs())
  const { subject, text } = layOutMail({
    ...composeLetter(paper, mailing, to),
    language,
    organisation: paper.issuer.name,
  })
  return jsonAnswer(200, { subject, text })
}

/** Resolves with a function that composes the letters for the post, or with the response that refuses them. */
export async function composeLetters(
  context: Context,
  call: LetterCall,
  book: BillingBookView,
): Promise<((paper: Stationery) => Printable) | HttpAnswer> {
  const { addressees: all, mailing } = await readMailing(context, call, book, call.query)
  const addressees = all.filter(({ status }) => status !== 'in_credit')
  if (addressees.length === 0) return refuse('there is nobody to print this letter for')
  if (addressees.length > printedLettersMax)
    return problemAnswer('limit_exceeded', {
      detail: `one file has at most ${printedLettersMax} letters: print only those without e-mail`,
    })
  return ({ currency, issuer, language, nowMs }) => {
    const papers = {
      en: new Stationery(issuer, currency, 'en', nowMs),
      es: new Stationery(issuer, currency, 'es', nowMs),
    }
    return {
      reference: `${letterWords[language].names[mailing.kind]} · ${book.title}`,
      parts: addressees.map((to) => composePrintedLetter(papers[to.language ?? language], mailing, to)),
    }
  }
}

/** The state machine checks again whose letter is due, so concurrent requests queue each letter once. */
async function send(
  context: Context,
  call: Call,
  book: BillingBookView,
  choice: HttpBodyOf<'sendLetters'>,
): Promise<HttpAnswer> {
  const { config, mailer } = context
  const { again = false, recipientId } = choice
  const { cluster } = call
  const kind = readKind(call)
  const sender = onBook(call, book)
  if (mailer === undefined) return refuse(mailNotSetUp)
  if (kind === 'reminder') {
    const issued = await issueInvoices({ cluster, config }, book.id, {
      by: sender.subject,
      payerId: recipientId,
    })
    if (!issued.ok) return rejectionAnswer(issued)
  }
  const { addressees } = await readMailing(context, call, book, choice)
  if (addressees.length === 0 && recipientId !== undefined) return noRecipient()
  const due = addressees.filter(({ status }) => status === 'due')
  for (const some of chunk(
    due.flatMap(({ unpaid = [] }) => unpaid),
    payersPerIssue,
  )) {
    const refusal = await noteSent(cluster, book.id, { invoiceIds: some.map(({ id }) => id) })
    if (refusal !== undefined) return rejectionAnswer(refusal)
  }
  const recordsAmounts = kind !== 'reminder'
  const mark = markOperatorsMail(call)
  let queued = 0
  for (const some of chunk(due, recipientsPerMailing)) {
    const recipients = some.map(({ id }) => id)
    const requestId = sha256(Buffer.from(`${sender.requestId} ${recipients[0]}`)).slice(0, 32) as RequestId
    const reply = await proposeToBook(call, {
      type: 'send_letters',
      ...sender,
      ...mark,
      requestId,
      kind,
      again,
      recipients,
      serverId: config.serverId as ServerId,
      ...(recordsAmounts && { amounts: some.map(({ amount }) => amount) }),
    })
    if (!reply.ok) return rejectionAnswer(reply)
    if (reply.type === 'letters_counted') queued += reply.queued
  }
  return jsonAnswer(200, { queued })
}
