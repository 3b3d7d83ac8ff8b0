/**
 * The giving domain: donations, fund-a-need appeals and fixed-price items, as events in a sale's book.
 *
 * Source: docs/reference/spec.md GIVE1 to GIVE6.
 */
import type { Variant } from '../../../../../lib/wire/codec.ts'
import type { ApplyContext, Command, CommandDefinition, Domain, Reply } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import type { Book } from '../book.ts'
import { defineBookCommand, withBook } from '../book-commands.ts'
import * as commands from './commands.ts'
import * as events from './events.ts'
import { removeOffering, setAppeal, setGiving, setSaleItem } from './offerings.ts'
import { cancelPledge, donate, orderItem } from './pledge.ts'

type OnBook = Pick<commands.CancelPledge, 'bookId' | 'operator' | 'subject' | 'requestId'>

/** Defines a command with its access check. After the sale is removed, only `cancel_pledge` is accepted. */
function define<C extends Extract<Command, OnBook>>(
  command: Variant<C>,
  audience: 'staff' | 'guests',
  run: (context: ApplyContext, book: Book, command: C) => Reply,
): CommandDefinition<C> {
  const definition = defineBookCommand(command, (context, one) =>
    withBook(context, one, (book) => {
      const { sale } = book
      const isHidden = (audience === 'staff' || sale?.stage === 'draft') && !book.hasStaff(one)
      const isGone = sale === undefined && one.type !== 'cancel_pledge'
      return isHidden || isGone ? refuse('sale_not_found') : run(context, book, one)
    }),
  )
  return { ...definition, feature: () => 'sale_day' }
}

export const giving: Domain = {
  name: 'giving',
  firstCode: 336,
  commands: [
    define(commands.setGiving, 'staff', setGiving),
    define(commands.setAppeal, 'staff', setAppeal),
    {
      ...define(commands.setSaleItem, 'staff', setSaleItem),
      feature: ({ perPerson }: commands.SetSaleItem) =>
        perPerson === undefined ? 'sale_day' : 'one_account',
    },
    define(commands.removeOffering, 'staff', removeOffering),
    define(commands.donate, 'guests', donate),
    define(commands.orderItem, 'guests', orderItem),
    define(commands.cancelPledge, 'guests', cancelPledge),
  ],
  replies: [commands.givingRecord],
  events: {
    billing: [
      events.givingSet,
      events.appealSet,
      events.saleItemSet,
      events.offeringRemoved,
      events.givingCleared,
    ],
  },
  loader: () => ({ load: () => true, finish: () => [] }),
}
