/**
 * The giving domain: donations, fund-a-need appeals and fixed-price items, as events in a sale's book.
 *
 * Source: docs/internals/spec.md GIVE1 to GIVE6.
 */

import type { ByType } from '../../../core/command.ts'
import type { Domain } from '../../../core/domain.ts'
import { givingRecord } from './commands.ts'
import { givingEvents } from './events.ts'
import { offeringCommands } from './offerings.ts'
import { pledgeCommands } from './pledge.ts'

const commands = [...offeringCommands, ...pledgeCommands] as const

declare module '../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
}

export const giving: Domain = {
  name: 'giving',
  firstCode: 336,
  commands,
  replies: [givingRecord],
  events: {
    billing: givingEvents,
  },
}
