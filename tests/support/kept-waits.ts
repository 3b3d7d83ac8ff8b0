/**
 * Release fixtures of work that waits, from 0.11.0 on: lots under each kind of hold and release, a notice that the mail server
 * has deferred, a sale that has lost its room, and a marketplace with an independent seller's paper result.
 *
 *   waits-killed    the data directory after SIGKILL
 *   waits-answers   `KeptWaits` as JSON
 *
 * scripts/release/keep-waits.ts writes these parts beside the other parts of a release (tests/support/releases.ts).
 */

import { toSaleDaySettings } from './kept-sale-day.ts'
import type { KeptAnswers } from './kept-start.ts'
import type { MailServer } from './mail-server.ts'
import type { FakeStripe } from './stripe/fake-stripe.ts'

export const holdCauses = ['unpaid', 'disputed', 'shipping', 'staff'] as const
export type HoldCause = (typeof holdCauses)[number]

export interface KeptHold {
  readonly cause: HoldCause
  readonly isReleased: boolean
  readonly invoiceId: string
}

export interface KeptWaits extends Pick<KeptAnswers, 'killedAtMs' | 'exchanges'> {
  readonly holds: readonly KeptHold[]
  /** A lot of the sale that has lost its room, and the token of its leader. */
  readonly unseen: { readonly auctionId: string; readonly token: string }
  /** The sale in which the independent seller entered a paper result. */
  readonly marketplaceSaleId: string
}

export const subscriberAddress = 'ada@example.org'
export const noticedTitle = 'Bracket clock'

/** The settings of the recording, and of the test. */
export const toWaitsSettings = (stripe: FakeStripe, mail: MailServer): NodeJS.ProcessEnv => ({
  ...toSaleDaySettings(stripe),
  ...mail.env,
})
