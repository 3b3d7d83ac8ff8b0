/**
 * Keeps a guest's first bid while they register. Signing in rebuilds the page, so the bid cannot live in a component.
 * It is dropped if the guest goes to another page, so that it is never placed by surprise.
 */

import type { AuctionId } from '../../../protocol/ids.ts'
import type { BidKind } from '../../../protocol/values/fields.ts'

export interface HeldBid {
  readonly auctionId: AuctionId
  /** The version of the lot that the guest saw. */
  readonly version: number | undefined
  /** The amount as it stood in the field. */
  readonly text: string
  readonly kind: BidKind
  readonly quantity: number | undefined
}

let held: HeldBid | undefined

export function dropHeldBid(): void {
  held = undefined
}

export function holdBid(bid: HeldBid | undefined): void {
  held = bid
  window.addEventListener('hashchange', dropHeldBid, { once: true })
}

/** Returns the held bid once, if it was meant for this auction. */
export function takeHeldBid(auctionId: AuctionId): HeldBid | undefined {
  const bid = held?.auctionId === auctionId ? held : undefined
  held = undefined
  return bid
}
