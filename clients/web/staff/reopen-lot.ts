/** Reopens one lot, after a question that names all that this undoes. Source: docs/internals/spec.md RESALE11. */

import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { LaterWork } from '../../../protocol/sales/later-work.ts'
import type { DeskBody } from '../../../protocol/sales/live-sales.ts'
import { callRoute } from '../../core/api/call.ts'
import { ProblemError } from '../../core/index.ts'
import { numberOf } from '../auction/sale-lots.ts'
import type { App } from '../base/app.ts'
import { InputError } from '../base/errors.ts'
import { promiseMail } from '../base/mail-promise.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { confirmUndoing } from './confirm-undoing.ts'

interface Reopener extends Pick<App, 'ask' | 'http'> {
  readonly mayOverride: boolean
  /** The desk asks nothing while a result is only a hammer, so that a clerk can take back a slip with one key. */
  readonly isAtDesk?: boolean
}

function describeLaterWork(kind: LaterWork): string {
  const words: Readonly<Record<LaterWork, string>> = {
    collected: t`The buyer already has the lot.`,
    shipping: t`The lot is packed, released or with a carrier.`,
    lost: t`The lot was recorded as lost or broken.`,
    paid: t`The buyer has paid towards it.`,
    discounted: t`The buyer got a discount on it.`,
    written_off: t`Its invoice is written off.`,
    cancelled: t`Its purchase was cancelled, and the same bid could win again.`,
    corrected: t`Its result was corrected.`,
    resold: t`It was sold after the close.`,
    offered: t`An offer of it is waiting for an answer.`,
    settled: t`Its consignor’s statement was settled or paid.`,
  }
  return words[kind]
}

function confirmReopening(ask: App['ask'], { auction, current, reopening }: DeskBody): Promise<boolean> {
  const { hammerTotal = 0, hasPayment = false, isInvoiced = false, laterWork = [] } = reopening ?? {}
  const effects = [
    ...laterWork.map(describeLaterWork),
    t`Its result will be cancelled.`,
    isInvoiced && t`Its invoice gets a credit note.`,
    hasPayment && t`A card payment may be refunded automatically, so check the bill before you refund.`,
    promiseMail(t`Bidders who get e-mail alerts are told.`),
  ]

  const isSold = auction.status === 'sold'
  const paddle = current?.paddle === undefined ? t`The buyer` : t`Paddle ${current.paddle}`
  return confirmUndoing(ask, {
    deed: t`Reopen`,
    goods: `${t`Lot ${numberOf(auction)}`}: ${auction.title}`,
    person: isSold ? (current?.name ?? paddle) : t`No buyer`,
    amount: money(reopening ? hammerTotal : (auction.hammerPrice ?? 0), auction.currency),
    effects,
  })
}

/** Rethrows a failure in words that say what to do instead. */
function explainRefusal(error: unknown): never {
  if (!(error instanceof ProblemError) || error.problem.code !== 'state_changed') throw error
  throw new InputError(
    t`This lot cannot be reopened: it has just changed, is listed again or has left this sale. Check it under Money, in Results.`,
  )
}

/** Resolves with `undefined` if the question is answered with no. */
export async function reopenLot(
  { ask, http, isAtDesk = false, mayOverride }: Reopener,
  { id }: AuctionView,
): Promise<AuctionView | undefined> {
  const desk = await callRoute(http, 'GET /auctions/:id/desk', { id })
  const { reopening } = desk
  const override = reopening?.laterWork ?? []
  if (override.length > 0 && !mayOverride)
    throw new InputError(
      [...override.map(describeLaterWork), t`Ask a manager to reopen or correct it.`].join(' '),
    )

  const isOnlyHammer = reopening?.isInvoiced === false && !reopening.hasPayment && override.length === 0
  if (!(isAtDesk && isOnlyHammer) && !(await confirmReopening(ask, desk))) return undefined

  const body = override.length > 0 ? { override: [...override] } : {}
  return await callRoute(http, 'POST /auctions/:id/reopen', { id, body }).catch(explainRefusal)
}
