/**
 * The guests domain: arrivals, pledges that wait for staff, and covered card fees, as events in a sale's book.
 *
 * Source: docs/internals/spec.md GUEST1 to GUEST7.
 */

import type { ByType } from '../../../core/command.ts'
import type { Domain } from '../../../core/domain.ts'
import { approvePledgeCommand } from './approve-pledge.ts'
import { arrivalRecorded, checkInCommand } from './arrivals.ts'
import { coverCardFeeCommand } from './card-fee.ts'
import { heldPledgeEvents } from './held-pledges.ts'

const commands = [checkInCommand, approvePledgeCommand, coverCardFeeCommand] as const

declare module '../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
}

export const guests: Domain = {
  name: 'guests',
  firstCode: 576,
  commands,
  events: { billing: [arrivalRecorded, ...heldPledgeEvents] },
}
