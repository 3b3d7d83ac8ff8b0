/**
 * record_deposit: a bidder has paid a deposit, got it back, or forfeited it.
 *
 * Input: sale, bidder, kind, amount, and the payment's reference. Replies: paddle · sale_not_found ·
 * not_the_seller · terms_invalid (the sale takes no deposits, or the amount or reference is invalid) ·
 * not_admitted (the bidder has no paddle) · exists_already (the reference was used for something else) ·
 * deposit_short (more than invoices have left of the deposit) · over_limit (open lots still need the deposit) ·
 * limit_exceeded, checked in this order.
 * Events: deposit_recorded, and an audit event. bidder-checks.ts derives the bidder's limit from the deposit.
 *
 * Invariant: a reference counts once in a sale, and a deposit is never negative. No money moves here.
 * Source: docs/internals/spec.md PADDLE7, PADDLE8.
 */

import { flag, id, number, text } from '../../../../../lib/wire/codec.ts'
import type { SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import { amountMax, isAmount } from '../../../../../protocol/money.ts'
import { declareCommand } from '../../../core/command.ts'
import type { ApplyContext, DomainState, Rejected } from '../../../core/domain.ts'
import type { Limits } from '../../../core/limits.ts'
import { refuse } from '../../../core/refuse.ts'
import { requested, resent } from '../../../core/requested.ts'
import { exposureOf, limitOf, mayWin } from '../../../engine/auctions/sales/bidder-checks.ts'
import { depositKind, type RecordDeposit } from '../../../engine/auctions/sales/commands.ts'
import { publishPaddleAct, replyOf } from '../../../engine/auctions/sales/paddles.ts'
import { Deposit, isLedBy, type Paddle, type Sale } from '../../../engine/auctions/sales/sales.ts'
import { reason } from '../../../engine/house/acts.ts'
import { indexDeposit } from '../customers/follow.ts'
import { publishToSales } from '../feed.ts'
import { applyDeposit, isPaymentReference, refundableDeposit } from '../invoices/follow.ts'

/** The staff of a sale record that a bidder's deposit was received, refunded or forfeited. */
export const recordDepositCommand = declareCommand('record_deposit', 123, {
  ...requested,
  operator: flag,
  saleId: id<SaleId>(),
  bidderId: id<SubjectId>(),
  kind: depositKind,
  /** Minor units. */
  amount: number,
  /** The payment's external reference. Each reference counts once per sale. */
  reference: text(),
  ...resent,
  reason,
}).as({
  /** The payment reference deduplicates retries for as long as the sale exists. */
  request: {
    content: ({ amount, bidderId, kind, reference, saleId }) => [saleId, bidderId, kind, amount, reference],
    isOwnRow: false,
    lastReply: () => undefined,
    noteLast: () => undefined,
    wasNeverAccepted: ({ sales }, { reference, saleId }) => {
      const sale = sales.get(saleId)
      return sale !== undefined && sale.depositOf(reference) === undefined
    },
    isMade: ({ sales }, { reference, saleId }) => sales.get(saleId)?.depositOf(reference) !== undefined,
  },
  run(context, command) {
    const { state } = context
    const { amount, bidderId, kind, operator, reference, saleId, subject: actor } = command
    const sale = state.sales.getFor(saleId, command)
    if (sale === undefined) return refuse('sale_not_found')
    if (!operator && !isLedBy(sale, actor)) return refuse('not_the_seller')
    // A deposit is reported to the after-sale services, and fixes the currency.
    if (sale.stage === 'draft') return refuse('state_changed')
    const { deposit } = sale.terms
    if (deposit === undefined || !isAmount(amount) || amount === 0 || !isReference(reference))
      return refuse('terms_invalid')
    const paddle = sale.paddleOf(bidderId)
    if (paddle === undefined) return refuse('not_admitted')
    const known = sale.depositOf(reference)
    if (known !== undefined) {
      const isSame = known.paddle === paddle && known.kind === kind && known.amount === amount
      return isSame ? replyOf(paddle) : refuse('exists_already')
    }
    if (isPaymentReference(state, paddle, reference)) return refuse('exists_already')
    const refusal =
      refuseAmount(state, paddle, command) ?? refuseRow(state.limits, sale, state.sales.rowCount)
    if (refusal !== undefined) return refusal
    writeDeposit(context, paddle, { kind, amount, reference })
    publishPaddleAct(context, command, paddle)
    if (kind === 'received') applyDeposit(context, paddle)
    return replyOf(paddle)
  },
})

export function writeDeposit(
  context: ApplyContext,
  paddle: Paddle,
  { amount, kind, reference }: Pick<RecordDeposit, 'kind' | 'amount' | 'reference'>,
): void {
  const { bidderId, sale } = paddle
  const facts = { kind, amount, reference, atMs: context.atMs }
  context.state.sales.addDeposit(new Deposit(paddle, sale.deposits.length + 1, facts))
  indexDeposit(context.state, sale.id, bidderId)
  publishToSales(context, sale.id, {
    type: 'deposit_recorded',
    saleId: sale.id,
    bidderId,
    currency: sale.terms.currency,
    ...facts,
  })
}

export function refuseDepositMove(state: DomainState, from: Paddle, into: Paddle): Rejected | undefined {
  const amount = refundableDeposit(state, from)
  if (amount === 0) return undefined
  if (amount > amountMax - into.deposit) return refuse('amount_invalid')
  return refuseRow(state.limits, from.sale, state.sales.rowCount, 2)
}

/** Moves what no invoice has used of a deposit to the same person's other paddle, as a refund and a receipt. */
export function moveDeposit(
  context: ApplyContext,
  from: Paddle,
  into: Paddle,
  newReference: () => string,
): void {
  const amount = refundableDeposit(context.state, from)
  if (amount === 0) return
  writeDeposit(context, from, { kind: 'refunded', amount, reference: pickReference(from.sale, newReference) })
  writeDeposit(context, into, { kind: 'received', amount, reference: pickReference(into.sale, newReference) })
}

/** Staff choose their own references, so a generated one may be taken. */
export function pickReference(sale: Sale | undefined, newReference: () => string): string {
  let reference = newReference()
  while (sale?.depositOf(reference) !== undefined) reference = newReference()
  return reference
}

/** 1 to 64 printable characters of ASCII. */
const isReference = (text: string): boolean => /^[\x21-\x7e]{1,64}$/.test(text)

/** A refund or forfeit cannot exceed the deposit, and the rest must still cover the bidder's open lots. */
function refuseAmount(
  state: DomainState,
  paddle: Paddle,
  { amount, kind }: RecordDeposit,
): Rejected | undefined {
  const { bidderId, claimed, claims, deposit } = paddle
  if (kind === 'received') return deposit + amount > amountMax ? refuse('terms_invalid') : undefined
  if (amount > refundableDeposit(state, paddle)) return refuse('deposit_short')
  const limit = limitOf(paddle, deposit - amount)
  // A hidden amount may be anything up to the limit. Comparing with the real one would reveal it, so the whole limit is kept.
  const isNeeded = state.group.has('first_run_fixes')
    ? limit < limitOf(paddle) && [...claims.keys()].some((lot) => mayWin(lot.bidderOf(bidderId)))
    : claimed > 0 && exposureOf(paddle) > limit
  return isNeeded ? refuse('over_limit') : undefined
}

export function refuseRow(
  limits: Limits,
  { deposits }: Sale,
  rowCount: number,
  rows = 1,
): Rejected | undefined {
  const isFull = deposits.length + rows > limits.depositsPerSaleMax || rowCount + rows > limits.saleRowsMax
  return isFull ? refuse('limit_exceeded') : undefined
}
