/**
 * Release fixtures of a house in the middle of its trade, from 0.13.0 on: independent sellers' unsold listings with and
 * without a fee, written bids in the book, an erased consignor with lots, a paid pledge, and a site's webhook with a backlog.
 *
 *   trade-killed    the data directory after SIGKILL
 *   trade-answers   `KeptTrade` as JSON
 *
 * scripts/release/keep-trade.ts writes these parts beside the other parts of a release (tests/support/releases.ts).
 */
import type { KeptAnswers } from './kept-start.ts'
import { holdPort } from './ports.ts'
import type { Json } from './stripe/account.ts'
import { until } from './until.ts'
import { type Answer, type Received, type Receiver, repeat, startReceiver } from './webhook-receiver.ts'

/** An independent seller's single item, and their sale with one lot. Both are open, and a bid of 100.00 leads on each. */
export interface KeptListings {
  readonly sellerId: string
  readonly token: string
  readonly itemId: string
  readonly saleId: string
  readonly lotId: string
}

export interface KeptTrade extends Pick<KeptAnswers, 'killedAtMs' | 'exchanges'> {
  /** Listed while the house had no fee, by a seller who has listed nothing since. */
  readonly withoutFee: KeptListings
  /** Listed under the fee of 10%, which is still set. */
  readonly withFee: KeptListings
  /** A live sale that shows its advance bids. No lot has been called, and the increments are at 240.00 and 260.00. */
  readonly book: {
    readonly saleId: string
    /** It has written bids of 255.00 and 200.00, and a telephone bid. */
    readonly contestedLotId: string
    /** Its only written bid equals its reserve of 250.00. */
    readonly reservedLotId: string
    /** The paddle of the bids of 255.00 and 250.00. */
    readonly paddle: number
  }
  /** One of their lots sold for 1,000.00 at a commission of 10%, and was paid out. The other is still open. */
  readonly erasedConsignor: {
    readonly id: string
    readonly saleId: string
    readonly soldLotId: string
    readonly openLotId: string
  }
  /** A pledge of 50.00 to an appeal, paid in cash. */
  readonly pledge: { readonly id: string; readonly saleId: string; readonly invoiceId: string }
  /** Its receiver has refused every event. `backlog` is what the release posted after its own restart, in that order. */
  readonly webhook: { readonly id: string; readonly secret: string; readonly backlog: readonly Json[] }
}

export const erasedConsignorName = 'Ottoline Vane'

// The folder stores the receiver's port, so it is fixed, and below those that `freePort` hands out.
const lockPort = 9_750
const receiverPort = 9_751

let reserved: Promise<void> | undefined

/** Starts the receiver at the address that the folder stores, once no other process uses that address. */
export async function startSiteReceiver(answer?: Answer): Promise<Receiver> {
  reserved ??= until("the port of the site's webhook is free", () => holdPort(lockPort))
  await reserved
  return startReceiver(answer, repeat, { port: receiverPort })
}

/** Returns the posted events in the order of their arrival, without repeats. */
export const listPosted = (received: readonly Received[]): Json[] => [
  ...new Map(received.map(({ body, id }) => [id, JSON.parse(body)])).values(),
]
