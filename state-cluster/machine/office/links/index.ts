/**
 * The domain that makes several ids one bidder within a sale: a couple, or two records of one person.
 *
 * Each id keeps its paddle row. The main paddle holds the party's number, status and limit, and is billed for everything.
 * Source: docs/reference/spec.md COUPLE1 to COUPLE6.
 */
import type { Domain } from '../../core/domain.ts'
import { defineBookCommand, withStaffBook } from '../billing/book-commands.ts'
import { billShared } from '../billing/shared-bills.ts'
import * as commands from './commands.ts'
import { linkPaddles, unlinkPaddle } from './link-paddles.ts'

export const links: Domain = {
  name: 'links',
  firstCode: 544,
  commands: [
    {
      ...defineBookCommand(commands.linkPaddles, (context, command) =>
        withStaffBook(context, command, (book) => linkPaddles(context, book, command)),
      ),
      feature: () => 'one_account',
    },
    {
      ...defineBookCommand(commands.unlinkPaddle, (context, command) =>
        withStaffBook(context, command, (book) => unlinkPaddle(context, book, command)),
      ),
      feature: () => 'one_account',
    },
  ],
  events: { billing: [billShared] },
  loader: () => ({ load: () => true, finish: () => [] }),
}
