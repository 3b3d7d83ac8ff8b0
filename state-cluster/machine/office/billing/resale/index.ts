/**
 * The domain that changes who buys a lot after it has ended: corrections, second chances, offers and relisting.
 *
 * Source: docs/internals/spec.md RESALE1 to RESALE9.
 */

import type { ByType } from '../../../core/command.ts'
import type { Domain } from '../../../core/domain.ts'
import { offerChanged, purchasesChanged } from './commands.ts'
import { correctValueCommand } from './correct-value.ts'
import { correctionCommands } from './corrections.ts'
import { winHoldSet } from './notices.ts'
import { offerLotCommands } from './offer-lot.ts'
import { offerEvents } from './offers.ts'
import { relistAuctionCommand } from './relist-auction.ts'

const commands = [
  ...correctionCommands,
  ...offerLotCommands,
  relistAuctionCommand,
  correctValueCommand,
] as const

declare module '../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
}

export const resale: Domain = {
  name: 'resale',
  firstCode: 272,
  commands,
  replies: [purchasesChanged, offerChanged],
  events: { billing: [...offerEvents, winHoldSet] },
}
