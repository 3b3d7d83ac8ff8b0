/** Public bids on a live lot before its call. Source: docs/internals/spec.md ADVANCE1. */

interface Lot {
  readonly status: string
  readonly showsAdvanceBids?: true
}

export const takesAdvanceBids = (lot: Lot): boolean =>
  lot.status === 'scheduled' && lot.showsAdvanceBids === true

/** Whether a new bid would count now. A bid that is left in secret counts only from the opening. */
export const isBiddingOpen = (lot: Lot): boolean => lot.status === 'open' || takesAdvanceBids(lot)

/** Whether a bidder's standing is that of a secret maximum, which waits for the lot to open. */
export const isAbsenteeBid = (
  lot: Lot,
  you: { readonly status: string; readonly maxBid?: number | undefined },
): boolean => lot.status === 'scheduled' && you.status === 'none' && you.maxBid !== undefined

/** Whether a bidder's written bid may still take the lead at the call, so that nothing should ask them to bid again. */
export const hasBookAbovePrice = (
  lot: Lot & { readonly price?: number | null },
  you: { readonly writtenBid?: number | undefined; readonly writtenBidCovered?: number | undefined },
): boolean => takesAdvanceBids(lot) && (you.writtenBidCovered ?? you.writtenBid ?? 0) > (lot.price ?? 0)
