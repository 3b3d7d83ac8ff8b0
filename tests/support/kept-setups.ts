/**
 * Release fixtures of a house with a past, from 0.12.0 on: written bids that were placed in advance, a stopped mail address,
 * a hold on the deployment that has outlived its sale, a sale whose seller has left the staff, a consignor whose terms changed
 * in mid-sale, and an erased buyer with an invoice.
 *
 *   setups-killed    the data directory after SIGKILL
 *   setups-answers   `KeptSetups` as JSON
 *
 * scripts/release/keep-setups.ts writes these parts beside the other parts of a release (tests/support/releases.ts).
 */
import type { KeptAnswers } from './kept-start.ts'

export interface KeptSetups extends Pick<KeptAnswers, 'killedAtMs' | 'exchanges'> {
  /** A live lot that has not been called. It has a written bid of 400.00, and an online maximum of 150.00. */
  readonly written: { readonly auctionId: string; readonly bidderId: string }
  /** The person whose address the mail server refused. */
  readonly stoppedPersonId: string
  /** The sale of a former colleague, in which one guest has won a lot and has no invoice yet. */
  readonly colleagueSaleId: string
  /** Its first lot sold for 1,000.00 at a commission of 10%, and its second at 20%. */
  readonly consignedSaleId: string
  readonly erasedInvoiceId: string
}

export const stoppedAddress = 'ada@example.org'
export const colleagueGuestAddress = 'gina@example.org'
export const erasedName = 'Zebulon Quixote'
