/** The office's part of the desk: results from paper, which can replace a purchase. It shares the codes of live sales. */
import type { Domain } from '../../core/domain.ts'
import * as commands from '../../engine/auctions/sales/live/commands.ts'
import { defineStaffCommand } from '../../engine/auctions/sales/live/index.ts'
import { enterPaperResult } from './paper-results.ts'

export const desk: Domain = {
  name: 'desk',
  firstCode: 320,
  commands: [
    {
      ...defineStaffCommand(commands.enterPaperResult, enterPaperResult, [
        'auctionId',
        'paddle',
        'amount',
        'belowReserve',
        'overrides',
      ]),
      feature: ({ holdsWin }: commands.EnterPaperResult) => (holdsWin ? 'outside_checks' : 'sale_day'),
    },
  ],
}
