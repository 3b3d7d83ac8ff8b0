/**
 * Keeps a guest's first bid while they register. Signing in rebuilds the page, so the bid cannot live in a component.
 * It is dropped if the guest reloads or goes to another page, so that it is never placed by surprise.
 */

import type { BidKind } from '../../../protocol/values/fields.ts'
import { sessionStore } from '../base/storage.ts'

export interface HeldBid {
  /** The version of the lot that the guest saw. */
  readonly version: number | undefined
  /** The amount as it stood in the field. */
  readonly text: string
  readonly kind: BidKind
  readonly quantity: number | undefined
}

/** Set in the tab's storage while a bid waits, so that the page still knows of its promise after a reload. */
const storageKey = 'martillo.waiting'

let held: HeldBid | undefined

/** `onLeave` is called if the guest goes to another page while the bid still waits. */
export function holdBid(bid: HeldBid | undefined, onLeave: () => void): void {
  held = bid
  sessionStore.setItem(storageKey, bid ? '1' : null)
  window.addEventListener('hashchange', () => takeHeldBid() && onLeave(), { once: true })
}

export const isHeld = (bid: HeldBid): boolean => bid === held

/** Returns the held bid once. The caller must send it, hold it again, or say that it was not placed. */
export function takeHeldBid(): HeldBid | undefined {
  const bid = held
  held = undefined
  sessionStore.removeItem(storageKey)
  return bid
}

/** Call when the page starts. Returns true, once, if the previous page ended while a bid was waiting. */
export function takeDroppedBid(): boolean {
  const wasWaiting = sessionStore.getItem(storageKey) !== null
  takeHeldBid()
  return wasWaiting
}
