/**
 * The commands that change who buys a lot after it has ended, and their replies.
 *
 * Source: docs/reference/spec.md RESALE1 to RESALE9.
 */
import {
  added,
  count,
  flag,
  id,
  list,
  mark,
  optional,
  record,
  text,
  type VariantOf,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, ServerId, SubjectId } from '../../../../../protocol/ids.ts'
import { accepted } from '../../../core/domain.ts'
import { reasonLengthMax } from '../../../engine/house/acts.ts'
import { bookCommand } from '../book-commands.ts'
import { recordId } from '../ids.ts'

const reason = text(reasonLengthMax)
/** A buyer, by id or by paddle number. */
const buyer = { bidderId: optional(id<SubjectId>()), paddle: optional(count) }

export const correctPurchase = bookCommand(
  'correct_purchase',
  272,
  {
    purchaseId: recordId,
    ...buyer,
    price: optional(count),
    /** Only for a purchase whose charges are unknown. */
    charges: optional(record('stated charges', { premium: count, tax: count, fee: count })),
    reason,
  },
  {
    /** The right charge class. Empty: none. */
    chargeClass: added(text()),
  },
)

export const cancelPurchase = bookCommand('cancel_purchase', 273, { purchaseId: recordId, reason })

export const offerLot = bookCommand('offer_lot', 274, {
  auctionId: id<AuctionId>(),
  ...buyer,
  price: count,
  quantity: optional(count),
  expiresInMs: count,
  replaces: optional(recordId),
  /** The bidder agreed in person, so the purchase is recorded immediately. */
  isAccepted: optional(mark),
  reason: optional(reason),
})

export const answerOffer = bookCommand('answer_offer', 275, { offerId: recordId, accept: flag })

export const withdrawOffer = bookCommand('withdraw_offer', 276, { offerId: recordId })

export const relistAuction = bookCommand('relist_auction', 277, {
  auctionId: id<AuctionId>(),
  /** The id for a new standalone auction. It must map to the same group. A lot gets a number in its sale instead. */
  newId: id<AuctionId>(),
  serverId: id<ServerId>(),
  replaces: optional(recordId),
  lot: optional(text(16)),
  openingBid: optional(count),
  reserve: optional(count),
  dropsReserve: optional(mark),
  durationMs: optional(count),
  reason: optional(reason),
})

export const mergePaddles = bookCommand('merge_paddles', 278, {
  from: count,
  into: count,
  reason,
})

export const setTaxExempt = bookCommand('set_tax_exempt', 279, {
  bidderId: id<SubjectId>(),
  isExempt: flag,
  reason: optional(reason),
})

/** Without `value`, the purchase has no fair market value. */
export const correctValue = bookCommand('correct_value', 287, {
  purchaseId: recordId,
  value: optional(count),
  reason,
})

export const purchasesChanged = accepted('purchases_changed', 272, {
  voided: list(recordId),
  created: list(recordId),
})
export const offerChanged = accepted('offer', 273, { offerId: recordId })

export type CorrectPurchase = VariantOf<typeof correctPurchase>
export type CorrectValue = VariantOf<typeof correctValue>
export type CancelPurchase = VariantOf<typeof cancelPurchase>
export type OfferLot = VariantOf<typeof offerLot>
export type AnswerOffer = VariantOf<typeof answerOffer>
export type WithdrawOffer = VariantOf<typeof withdrawOffer>
export type RelistAuction = VariantOf<typeof relistAuction>
export type MergePaddles = VariantOf<typeof mergePaddles>
export type SetTaxExempt = VariantOf<typeof setTaxExempt>

declare module '../../../core/domain.ts' {
  interface CommandTypes {
    readonly correct_purchase: CorrectPurchase
    readonly correct_value: CorrectValue
    readonly cancel_purchase: CancelPurchase
    readonly offer_lot: OfferLot
    readonly answer_offer: AnswerOffer
    readonly withdraw_offer: WithdrawOffer
    readonly relist_auction: RelistAuction
    readonly merge_paddles: MergePaddles
    readonly set_tax_exempt: SetTaxExempt
  }
  interface ReplyTypes {
    readonly purchases_changed: VariantOf<typeof purchasesChanged>
    readonly offer: VariantOf<typeof offerChanged>
  }
}
