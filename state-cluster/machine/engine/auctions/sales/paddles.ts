/**
 * enter_sale: a bidder asks for a paddle. admit_bidder: the seller, an auctioneer or an operator sets a
 * bidder's status and limit.
 *
 * Replies: paddle · sale_not_found · (admit_bidder only: not_the_seller · terms_invalid · paddle_taken) ·
 * bidder_blocked · state_changed (other conditions apply) · own_auction (the bidder is the seller) · limit_exceeded, checked in this order.
 * Events: an audit event for admit_bidder.
 *
 * Invariant: a bidder has one paddle in a sale, and no two paddles of a sale have the same number.
 * Source: docs/internals/spec.md PADDLE1, PADDLE2, PADDLE5.
 */

import { added, count, flag, id, mark, number, optional } from '../../../../../lib/wire/codec.ts'
import type { SaleId, ServerId, SubjectId } from '../../../../../protocol/ids.ts'
import { paddleNumberMax } from '../../../../../protocol/limits.ts'
import { isAmount } from '../../../../../protocol/money.ts'
import { findRehearsalOf } from '../../../../../protocol/sales/practice.ts'
import { declareCommand, runOnce } from '../../../core/command.ts'
import type { ApplyContext, CommandOf, DomainState, Rejected, Reply } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import { requested, resent } from '../../../core/requested.ts'
import { queueMailEntry } from '../../buyers/mail.ts'
import { publishAct, reason } from '../../house/acts.ts'
import { refuseBlocked } from './bidder-checks.ts'
import { type PaddleStatus, paddleStatus, type RecordDeposit } from './commands.ts'
import { join } from './joining.ts'
import { followNumbers } from './live/leader-name.ts'
import { isUnnamedId } from './live/names.ts'
import { isLedBy, Paddle, type Sale } from './sales.ts'

type AdmitBidder = CommandOf<'admit_bidder'>

/** A bidder asks for a paddle. */
const enterSaleCommand = declareCommand('enter_sale', 113, {
  ...requested,
  saleId: id<SaleId>(),
  ...resent,
  /** The version of the conditions of sale that the bidder accepts. */
  conditionsVersion: added(count),
}).as({
  /** A retry is harmless while the sale exists, because the bidder keeps the same paddle. */
  request: {
    content: ({ conditionsVersion, saleId }) => [
      saleId,
      ...(conditionsVersion === undefined ? [] : [conditionsVersion]),
    ],
    isOwnRow: false,
    lastReply: () => undefined,
    noteLast: () => undefined,
    wasNeverAccepted: ({ sales }, { saleId }) => sales.get(saleId) !== undefined,
  },
  run({ atMs, state }, { conditionsVersion, saleId, subject }) {
    const sale = state.sales.get(saleId)
    if (sale === undefined || sale.stage === 'draft') return refuse('sale_not_found')
    if (state.office.isErased(state, subject)) return refuse('not_admitted')
    const refusal = refuseBlocked(state, subject)
    if (refusal !== undefined) return refusal
    if ((conditionsVersion ?? sale.conditionsVersion) !== sale.conditionsVersion)
      return refuse('state_changed')
    const { needsApproval, requiresCard } = sale.terms
    const isAwaited = requiresCard === true && !needsApproval && sale.paddleOf(subject) === undefined
    const number = sale.paddleOf(subject) === undefined ? findSelfNumber(sale) : undefined
    const paddle = paddleFor(
      state,
      sale,
      subject,
      needsApproval || requiresCard ? 'waiting' : 'approved',
      number,
    )
    if (!(paddle instanceof Paddle)) return paddle
    if (number !== undefined) {
      sale.lastSelfNumber = number
      state.changes.touchQuietly(sale)
    }
    state.office.followEntry(state, paddle, isAwaited)
    join(state, paddle)
    if (conditionsVersion !== undefined && paddle.accepted?.conditionsVersion !== conditionsVersion) {
      paddle.accepted = { conditionsVersion, atMs }
      state.changes.touch(paddle)
    }
    if (paddle.hasAsked === undefined && state.group.has('invoices')) {
      paddle.hasAsked = true
      state.changes.touch(paddle)
    }
    return replyOf(paddle)
  },
})

/** The staff set a bidder's status and limit, whether or not the bidder has asked for a paddle. */
const admitBidderCommand = declareCommand('admit_bidder', 114, {
  ...requested,
  operator: flag,
  saleId: id<SaleId>(),
  bidderId: id<SubjectId>(),
  status: paddleStatus,
  /** The bidder's spending limit in minor units. Default: the sale's limit. */
  limit: optional(number),
  ...resent,
  reason,
  /** The number printed on the paddle. Absent: the paddle keeps its number, or gets the next free one. */
  number: added(count),
  /** The server has checked that the sender may see this person, so the staff of this sale may too. */
  isKnown: added(mark),
  /** If the paddle becomes approved, this server tells the bidder by e-mail. */
  mailThrough: added(id<ServerId>()),
  /** The bidder's own limit stays as it is, and `limit` is not used. */
  keepsLimit: added(mark),
}).as({
  /** An old retry is never run again, because it could undo a later decision. */
  request: runOnce(({ bidderId, limit, number, saleId, status }) => [
    saleId,
    bidderId,
    status,
    limit ?? null,
    ...(number === undefined ? [] : [number]),
  ]),
  run: admitBidder,
})

export function admitBidder(context: ApplyContext, command: AdmitBidder): Reply {
  const { state } = context
  const { bidderId, isKnown, limit, number, operator, saleId, status, subject: actor } = command
  const sale = state.sales.getFor(saleId, command)
  if (sale === undefined) return refuse('sale_not_found')
  if (!operator && !isLedBy(sale, actor)) return refuse('not_the_seller')
  const mainId = sale.paddleOf(bidderId)?.main.bidderId ?? bidderId
  if (mainId !== bidderId) return admitBidder(context, { ...command, bidderId: mainId })
  if (limit !== undefined && !isAmount(limit)) return refuse('terms_invalid')
  if (number !== undefined) {
    if (number < 1 || number > paddleNumberMax) return refuse('terms_invalid')
    if ((sale.paddleNumbered(number)?.bidderId ?? bidderId) !== bidderId) return refuse('paddle_taken')
  }
  const refusal = status === 'approved' ? refuseBlocked(state, bidderId) : undefined
  if (refusal !== undefined) return refusal
  const isNewlyApproved = status === 'approved' && sale.paddleOf(bidderId)?.status !== 'approved'
  const paddle = paddleFor(state, sale, bidderId, status, number)
  if (!(paddle instanceof Paddle)) return paddle
  if (number !== undefined && number !== paddle.number) {
    startCounting(state, sale)
    const partner = paddle.party.find(({ ownNumber }) => ownNumber === number)
    if (partner === undefined) sale.renumber(paddle, number)
    else {
      sale.swapNumbers(paddle, partner)
      state.changes.touch(partner)
    }
    followNumbers(context, [paddle])
  }
  if (operator || isKnown) join(state, paddle)
  state.cardPayers.set(saleId, bidderId, { isAwaited: false })
  paddle.status = status
  if (!command.keepsLimit) paddle.limit = limit
  state.changes.touch(paddle)
  publishPaddleAct(context, command, paddle)
  const { mailThrough: through } = command
  if (isNewlyApproved && through !== undefined && sale.stage !== 'draft')
    queueMailEntry(context, { kind: 'PADDLE_APPROVED', recipient: bidderId, about: saleId, through })
  return replyOf(paddle)
}

/** Publishes the audit event for a staff action on a paddle. */
export function publishPaddleAct(
  context: ApplyContext,
  { operator, reason, requestId: request, subject: actor, type: act }: AdmitBidder | RecordDeposit,
  { number, sale }: Paddle,
): void {
  publishAct(context, {
    act,
    object: `${sale.id}/${number}`,
    actor,
    role: operator ? 'operator' : 'seller',
    request,
    ...(reason !== undefined && { reason }),
  })
}

export const replyOf = ({ main: { status }, number: paddle, sale }: Paddle): Reply => ({
  ok: true,
  type: 'paddle',
  saleId: sale.id,
  paddle,
  status,
})

/** The bidder's paddle; a new one has this status, and the chosen number or the next free one. */
export function paddleFor(
  state: DomainState,
  sale: Sale,
  bidderId: SubjectId,
  status: PaddleStatus,
  chosen?: number,
): Paddle | Rejected {
  const { group, limits, sales } = state
  if (sale.sellerId === bidderId) return refuse('own_auction')
  const known = sale.paddleOf(bidderId)
  if (known !== undefined) return known
  if (isPracticeGuestElsewhere(state, sale, bidderId)) return refuse('not_admitted')
  if (isUnnamedId(bidderId) && (sale.terms.mode ?? sale.terms.sections) !== undefined)
    return refuse('not_admitted')
  if (sale.paddles.length >= limits.paddlesPerSaleMax || sales.rowCount >= limits.saleRowsMax)
    return refuse('limit_exceeded')
  if (chosen !== undefined) startCounting(state, sale)
  const number = chosen ?? takeNextNumber(state, sale)
  const fields = { bidderId, status, won: 0, number, ...(group.has('people') && { hasJoined: false }) }
  return createPaddle(state, sale, fields)
}

/** Every new paddle comes from here, so that it starts with what its holder has been granted for all sales. */
export function createPaddle(
  state: DomainState,
  sale: Sale,
  fields: ConstructorParameters<typeof Paddle>[2],
): Paddle {
  const paddle = new Paddle(sale, sale.paddles.length + 1, fields)
  paddle.isTaxExempt = state.office.startsTaxExempt(state, sale, fields.bidderId) || undefined
  return state.sales.addPaddle(paddle)
}

const isPracticeGuestElsewhere = ({ group }: DomainState, sale: Sale, bidderId: SubjectId): boolean =>
  group.has('own_records') && (findRehearsalOf(bidderId) ?? sale.id) !== sale.id

/** Call before a number is chosen: from then on, the count of paddles does not give the next automatic number. */
export function startCounting({ changes }: DomainState, sale: Sale): void {
  sale.lastAutomatic ??= sale.paddles.length
  changes.touchQuietly(sale)
}

/** The next free number for a bidder who registers, if the sale keeps these apart from its printed paddles. */
function findSelfNumber(sale: Sale): number | undefined {
  if (sale.terms.selfPaddlesFrom === undefined) return undefined
  let number = Math.max(sale.terms.selfPaddlesFrom, (sale.lastSelfNumber ?? 0) + 1)
  while (sale.paddleNumbered(number) !== undefined) number += 1
  return number
}

/** Automatic numbers only rise, so a number that a bidder has given up is not handed to the next one. */
export function takeNextNumber({ changes }: DomainState, sale: Sale): number {
  if (sale.lastAutomatic === undefined) return sale.paddles.length + 1
  do sale.lastAutomatic += 1
  while (sale.paddleNumbered(sale.lastAutomatic) !== undefined)
  changes.touchQuietly(sale)
  return sale.lastAutomatic
}

export const paddleCommands = [enterSaleCommand, admitBidderCommand] as const
