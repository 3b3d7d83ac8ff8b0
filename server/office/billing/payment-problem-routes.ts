/** HTTP handlers that list payment problems and settle them by hand. Source: docs/reference/billing.md. */

import { iteratePages, readPages } from '../../../lib/runtime/read-pages.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { paymentProblemsMax } from '../../../protocol/office/billing/card-terms.ts'
import type {
  PaymentProblemBody,
  PaymentProblemsBody,
} from '../../../protocol/office/billing/payment-problems.ts'
import type { paymentProblemOperations } from '../../../protocol/operations/payment-problems.ts'
import {
  type BillingBookView,
  bookIdOfRecord,
  compact,
  type PaymentProblemView,
  reads,
} from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import type { Cards } from './cards/cards.ts'
import { recallSetOffs } from './cards/outcomes.ts'
import { readUnsentRefunds } from './cards/unsent-refunds.ts'
import { addOtherDebts } from './customers/debtors.ts'
import { onBook, proposeToBook } from './find-book.ts'
import { disclose, readRecipients } from './invoice-reader.ts'

export const paymentProblemHandlers = (context: {
  readonly cards: Cards | undefined
}): Pick<Handlers, keyof typeof paymentProblemOperations> => ({
  listPaymentProblems: (call) => listProblems(call),
  listSalePaymentProblems: (call, _, book) => listProblems(call, book.id),
  listUnsentRefunds: async ({ cluster }) => jsonAnswer(200, { refunds: await readUnsentRefunds(cluster) }),
  resolvePaymentProblem: (call, body) => resolveProblem(context.cards, call, body),
})

/** Only operators see the problems of a sale that the state does not know, because nothing says who ran it. */
async function listProblems(call: Call, bookId?: string): Promise<HttpAnswer> {
  const { cluster } = call
  const identity = identityOf(call)
  const books = new Map<string, BillingBookView | undefined>()
  const found: PaymentProblemView[] = []
  const groups = bookId === undefined ? cluster.groups : [cluster.groupOf(bookId as AuctionId)]
  for (const groupId of groups) {
    if (found.length > paymentProblemsMax) break
    const pages = iteratePages((after: string = '') =>
      cluster.read(reads.paymentProblems, { groupId, after, ...compact({ bookId }) }),
    )
    for await (const page of pages) {
      for (const problem of page.problems) {
        if (!books.has(problem.bookId))
          books.set(problem.bookId, (await cluster.read(reads.billingBook, { bookId: problem.bookId })).book)
        const book = books.get(problem.bookId)
        if (may(identity, 'money.read', book)) found.push(problem)
      }
      if (found.length > paymentProblemsMax) break
    }
  }
  const shown = found.sort((one, other) => one.atMs - other.atMs).slice(0, paymentProblemsMax)
  const people = await readRecipients(cluster, [...new Set(shown.map(({ payerId }) => payerId))])
  const problems = shown.map(({ atMs: at, disclosure, payByMs: payBy, payerId: bidderId, ...problem }) => {
    const { name } = disclose(call, { bidderId, disclosure }, people.get(bidderId)) ?? {}
    const simulated = problem.provider === 'simulated' || problem.livemode === false ? true : undefined
    const title = books.get(problem.bookId)?.title
    return {
      ...problem,
      ...compact({ bidderId, name, title, simulated, payBy, at }),
    } satisfies PaymentProblemBody
  })
  return jsonAnswer(200, {
    problems: await warnOfDebts(call, books, problems),
    hasMore: found.length > shown.length,
  } satisfies PaymentProblemsBody)
}

const givesMoney = ({ actions }: PaymentProblemBody): boolean => actions.some((one) => one !== 'dismiss')

/** Adds `otherDebts` to the problems that staff can resolve by giving the payer money or credit. */
async function warnOfDebts(
  call: Call,
  books: ReadonlyMap<string, BillingBookView | undefined>,
  problems: readonly PaymentProblemBody[],
): Promise<PaymentProblemBody[]> {
  const warned = new Map<string, PaymentProblemBody>()
  for (const [bookId, book] of books) {
    const own = problems.filter((one) => one.bookId === bookId && givesMoney(one))
    if (book === undefined) continue
    for (const one of await addOtherDebts(call, book, own, { withOwnWriteOffs: true }))
      warned.set(one.id, one)
  }
  return problems.map((one) => warned.get(one.id) ?? one)
}

/** The payer, if the problem is a refund from outside that waits for a decision. */
async function findRefundedPayer(
  { cluster }: Call,
  bookId: string,
  problemId: string,
): Promise<SubjectId | undefined> {
  const groupId = cluster.groupOf(bookId as AuctionId)
  const pages = await readPages((after?: string) =>
    cluster.read(reads.paymentProblems, { groupId, bookId, after: after ?? '' }),
  )
  return pages
    .flatMap(({ problems }) => problems)
    .find(({ id, kind }) => id === problemId && kind === 'outside_refund')?.payerId
}

async function resolveProblem(
  cards: Cards | undefined,
  call: Call,
  body: HttpBodyOf<'resolvePaymentProblem'>,
): Promise<HttpAnswer> {
  const problemId = call.params['id'] ?? ''
  const id = bookIdOfRecord(problemId)
  if (id === undefined) return problemAnswer('not_found')

  const refundedId = await findRefundedPayer(call, id, problemId)
  const reply = await proposeToBook(call, {
    type: 'resolve_problem',
    ...onBook(call, { id }),
    problemId,
    ...body,
  })
  if (reply.ok) {
    // A set-off that used the refunded money has stood until this decision.
    if (cards !== undefined && refundedId !== undefined) await recallSetOffs(cards.link, refundedId)
    return listProblems(call, id)
  }

  if (reply.code === 'sale_not_found') return problemAnswer('not_found')
  const details = {
    state_changed: 'there is no such problem: it may have been settled in the meantime',
    terms_invalid: `the action "${body.action}" does not fit this problem: choose one of its \`actions\``,
    invoice_not_found: 'give the `invoiceId` of an invoice in the same sale and currency as the payment',
  }
  const detail = details[reply.code as keyof typeof details]
  return detail === undefined ? rejectionAnswer(reply) : problemAnswer(reply.code, { detail })
}
