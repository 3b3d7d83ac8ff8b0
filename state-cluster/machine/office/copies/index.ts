/**
 * The domain of copies: copied and hidden sales, lots that move between sales, and second ones of a lot.
 *
 * Source: docs/reference/spec/copies.md.
 */
import type { Domain } from '../../core/domain.ts'
import { defineBookCommand, withStaffBook } from '../billing/book-commands.ts'
import { lotReceived, lotReleased, lotRestored, saleCopied } from '../billing/lot-moves.ts'
import * as commands from './commands.ts'
import { beginCopy, copyPaddles } from './copy-sale.ts'
import { recallLot, receiveLot, releaseLot, restoreLot } from './move-lot.ts'
import { endPractice, hideSale } from './put-away.ts'
import { offerSecond } from './second-one.ts'

const feature = () => 'whole_gala' as const
const copying = { mayRepeat: true, feature } as const
const moving = { mayRepeat: true, feature: () => 'customer_accounts' as const } as const

export const copies: Domain = {
  name: 'copies',
  firstCode: 672,
  commands: [
    { ...commands.beginCopy, run: beginCopy, ...copying },
    { ...commands.copyPaddles, run: copyPaddles, ...copying },
    { ...commands.releaseLot, run: releaseLot, ...moving },
    { ...commands.receiveLot, run: receiveLot, ...copying },
    { ...commands.recallLot, run: recallLot, ...moving },
    { ...commands.restoreLot, run: restoreLot, ...moving },
    { ...commands.endPractice, run: endPractice, ...copying },
    {
      ...defineBookCommand(commands.hideSale, (context, command) =>
        withStaffBook(context, command, (book) => hideSale(context, book, command)),
      ),
      feature,
    },
    {
      ...defineBookCommand(commands.offerSecond, (context, command) =>
        withStaffBook(context, command, (book) => offerSecond(context, book, command)),
      ),
      feature,
    },
  ],
  events: { billing: [saleCopied, lotReleased, lotRestored, lotReceived] },
}
