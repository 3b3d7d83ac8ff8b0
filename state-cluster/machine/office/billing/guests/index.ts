/**
 * The guests domain: arrivals, pledges that wait for staff, and covered card fees, as events in a sale's book.
 *
 * Source: docs/reference/spec.md GUEST1 to GUEST7.
 */
import type { Domain } from '../../../core/domain.ts'
import { defineBookCommand } from '../book-commands.ts'
import { runApprovePledge } from './approve-pledge.ts'
import { arrivalRecorded, checkIn, runCheckIn } from './arrivals.ts'
import { coverCardFee, runCoverCardFee } from './card-fee.ts'
import { approvePledge, pledgeDeclined, pledgeHeld } from './held-pledges.ts'

export const guests: Domain = {
  name: 'guests',
  firstCode: 576,
  commands: [
    { ...defineBookCommand(checkIn, runCheckIn), feature: () => 'one_account' },
    { ...defineBookCommand(approvePledge, runApprovePledge), feature: () => 'one_account' },
    { ...defineBookCommand(coverCardFee, runCoverCardFee), feature: () => 'whole_gala' },
  ],
  events: { billing: [arrivalRecorded, pledgeHeld, pledgeDeclined] },
  loader: () => ({ load: () => true, finish: () => [] }),
}
