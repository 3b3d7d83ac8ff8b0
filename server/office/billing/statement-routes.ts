/**
 * HTTP handlers of consignors' statements: expenses, payouts, settlement and proofs.
 *
 * Source: docs/reference/billing.md, "Consignors"; docs/internals/spec.md CONSIGN4 to CONSIGN7.
 */

import { randomBytes } from 'node:crypto'
import pLimit from 'p-limit'
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import type { PayoutRecordedBody, StatementBody } from '../../../protocol/office/billing/consignors.ts'
import { type OperationId, operations } from '../../../protocol/operations/index.ts'
import { formatMoney } from '../../../protocol/values/local-formats.ts'
import { type BillingBookView, bookIdOfRecord, limits, type Rejected } from '../../../state-cluster/index.ts'
import { theServer } from '../../engine/access/policy.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { BodyOf, Call, Handlers } from '../../engine/http/route.ts'
import type { Prover } from '../../engine/ledger/prover.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { addOtherDebts } from './customers/debtors.ts'
import { type BookCommandType, type FieldsOf, proposeToBook, sendToBook } from './find-book.ts'
import { badDay, readDay } from './payment-routes.ts'
import { buildStatementProof } from './statement-proof.ts'
import { readStatement, readStatements } from './statements.ts'

/** Concurrent settlement commands. There are few because each hashes a statement in the state machine. */
const settlementsAtOnce = 4

type UseStatement = (statement: StatementBody) => HttpAnswer | Promise<HttpAnswer>

export function statementHandlers({ clock, prover }: { readonly clock: Clock; readonly prover: Prover }) {
  return {
    listStatements: async (call, _, book) => {
      const found = await readStatements(call.cluster, book, identityOf(call))
      return jsonAnswer(200, { ...found, statements: await addOtherDebts(call, book, found.statements) })
    },
    showStatement: (call, _, book) =>
      withStatement(call, book, async (statement) =>
        jsonAnswer(200, (await addOtherDebts(call, book, [statement]))[0] as StatementBody),
      ),
    addExpense: bindToStatement('addExpense', 'add_expense', {
      fields: (expense, { consignorId }) => ({ consignorId, ...expense }),
      refusals: details,
    }),
    removeExpense: bindToStatement('removeExpense', 'remove_expense', {
      record: 'expense',
      fields: (_, { consignorId, recordId }) => ({ consignorId, expenseId: recordId }),
    }),
    recordPayout: (call, body, book) =>
      withStatement(call, book, (statement) => recordPayout(clock, call, book, statement, body)),
    undoPayout: bindToStatement('undoPayout', 'undo_payout', {
      record: 'payout',
      fields: ({ reason }, { consignorId, recordId }) => ({ consignorId, payoutId: recordId, reason }),
      refusals: {
        state_changed: 'this payout is no longer on the statement',
        terms_invalid: "this was entered on the customer's account, and may cover other sales: undo it there",
      },
    }),
    writeOffStatement: bindToStatement('writeOffStatement', 'write_off_statement', {
      fields: ({ writtenOff = true, ...body }, { consignorId }) => ({
        consignorId,
        isWrittenOff: writtenOff,
        ...body,
      }),
      refusals: {
        state_changed: 'this consignor has no debt to write off, or no write-off to take back',
        balance_changed: 'nothing was changed, because the balance has changed',
      },
    }),
    settleSale: (call, _, book) => settle(call, book),
    showStatementProof: (call, _, book) =>
      prover.admitted(() => withStatement(call, book, (statement) => prove(prover, call, book, statement)))(
        call,
      ),
  } satisfies Partial<Handlers>
}

export const noStatement = (): HttpAnswer =>
  problemAnswer('not_found', { detail: 'this sale has no statement for this consignor' })

/** Calls `use` with the statement that the path names. */
export async function withStatement(
  call: Call,
  book: BillingBookView,
  use: UseStatement,
): Promise<HttpAnswer> {
  const statement = await readStatement(
    call.cluster,
    book,
    call.params['consignorId'] ?? '',
    identityOf(call),
  )
  return statement === undefined ? noStatement() : use(statement)
}

const details = {
  limit_exceeded: `a statement has at most ${limits.statementEntriesMax} expenses and as many payouts`,
  terms_invalid: 'the expenses would exceed the largest supported amount',
  reference_used: 'this consignor already has a payout with this reference, and another amount or method',
}

interface Binding<Id extends OperationId, Type extends BookCommandType> {
  /** The kind of record that the path names besides the consignor, as in `:payoutId`. */
  readonly record?: string
  /** The compiler checks that the operation's body gives the command's fields. */
  fields(
    body: BodyOf<Id>,
    path: { readonly consignorId: SubjectId; readonly recordId: string },
  ): FieldsOf<Type>
  readonly refusals?: { readonly [Code in Rejected['code']]?: string }
}

/** Creates the handler of an operation that sends one command, and responds with the changed statement. */
function bindToStatement<Id extends OperationId, Type extends BookCommandType>(
  id: Id,
  type: Type,
  { fields, record, refusals = {} }: NoInfer<Binding<Id, Type>>,
) {
  return (call: Call, body: BodyOf<Id>, book: BillingBookView): Promise<HttpAnswer> =>
    withStatement(call, book, async ({ consignorId }) => {
      const recordId = call.params[`${record}Id`] ?? ''
      if (record !== undefined && bookIdOfRecord(recordId) !== book.id)
        return problemAnswer('not_found', { detail: `there is no such ${record}` })
      const reply = await sendToBook(call, book, type, fields(body, { consignorId, recordId }))
      if (!reply.ok) return rejectionAnswer(reply, { details: refusals })
      return withStatement(call, book, (statement) => jsonAnswer(operations[id].status, statement))
    })
}

async function recordPayout(
  clock: Clock,
  call: Call,
  book: BillingBookView,
  { consignorId, payouts: before }: StatementBody,
  { again, amount, kind = 'payout', method, overpay, paidOn, reference = '' }: HttpBodyOf<'recordPayout'>,
): Promise<HttpAnswer> {
  const day = await readDay({ clock }, call, paidOn)
  if (day === undefined) return badDay('paidOn')
  const options = { ...day, ...(again && { again }), ...(overpay && { overpays: overpay }) }
  const reply = await sendToBook(call, book, 'record_payout', {
    consignorId,
    kind,
    amount,
    method,
    reference,
    ...options,
  })
  return withStatement(call, book, (statement) => {
    const { balance, currency, payouts, writtenOff = 0 } = statement
    if (!reply.ok) {
      if (reply.code !== 'over_balance') return rejectionAnswer(reply, { details })
      const most = formatMoney(
        Math.max(0, kind === 'payout' ? balance : writtenOff - balance),
        currency,
        'en',
      )
      const detail =
        kind === 'payout'
          ? `${most} is left to pay out: if more has already left, send \`overpay\``
          : `the consignor owes ${most}`
      return problemAnswer(reply.code, { detail, balance })
    }
    const payout = payouts.find(({ id }) => reply.type === 'payout' && id === reply.payoutId)
    if (payout === undefined)
      return problemAnswer('state_changed', { detail: 'this payout was recorded, and has since been undone' })
    const repeated = before.some(({ id }) => id === payout.id)
    return jsonAnswer(201, {
      ...statement,
      payout,
      ...(repeated && { repeated }),
    } satisfies PayoutRecordedBody)
  })
}

async function settle(call: Call, book: BillingBookView): Promise<HttpAnswer> {
  const { openLots, statements } = await readStatements(call.cluster, book, theServer)
  if (openLots > 0)
    return problemAnswer('sale_not_over', {
      detail: `settle the sale when all its lots have ended (${openLots} to go)`,
    })
  const by = subjectOf(identityOf(call))
  const due = statements.filter(({ isChanged, settledAt }) => settledAt === undefined || isChanged)
  const groupId = call.cluster.groupOf(book.id as AuctionId)
  const replies = await pLimit(settlementsAtOnce).map(due, ({ consignorId }) =>
    proposeToBook(call, {
      type: 'settle_statement',
      groupId,
      bookId: book.id,
      consignorId,
      salt: randomBytes(16).toString('hex'),
      by,
    }),
  )
  for (const reply of replies) if (!reply.ok) return rejectionAnswer(reply)
  return jsonAnswer(200, await readStatements(call.cluster, book, identityOf(call)))
}

async function prove(
  prover: Prover,
  { cluster }: Call,
  book: BillingBookView,
  { consignorId }: StatementBody,
): Promise<HttpAnswer> {
  const proof = await buildStatementProof(prover, cluster, book, consignorId)
  if (proof.ok) return { ...jsonAnswer(200, {}), body: proof.text }
  return problemAnswer('state_changed', { detail: `${proof.why}: staff must settle the sale first` })
}
