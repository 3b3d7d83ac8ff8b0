/**
 * The domain of copies: copied and hidden sales, lots that move between sales, and second ones of a lot.
 *
 * Source: docs/internals/spec/copies.md.
 */

import type { ByType } from '../../core/command.ts'
import type { Domain } from '../../core/domain.ts'
import { lotMoveEvents } from '../billing/lot-moves.ts'
import { copySaleCommands } from './copy-sale.ts'
import { moveLotCommands } from './move-lot.ts'
import { practiceGuestCommands } from './practice-guests.ts'
import { putAwayCommands } from './put-away.ts'
import { offerSecondCommand } from './second-one.ts'

const commands = [
  ...copySaleCommands,
  ...moveLotCommands,
  ...putAwayCommands,
  offerSecondCommand,
  ...practiceGuestCommands,
] as const

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
}

export const copies: Domain = {
  name: 'copies',
  firstCode: 672,
  commands,
  events: { billing: lotMoveEvents },
}
