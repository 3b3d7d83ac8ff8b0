/**
 * The domain that changes who buys a lot after it has ended: corrections, second chances, offers and relisting.
 *
 * Source: docs/reference/spec.md RESALE1 to RESALE9.
 */
import type { Variant } from '../../../../../lib/wire/codec.ts'
import { hasLotPrefix } from '../../../../../protocol/lots.ts'
import type { ApplyContext, Command, CommandDefinition, Domain, Reply } from '../../../core/domain.ts'
import type { Book } from '../book.ts'
import { defineBookCommand, withBook, withStaffBook } from '../book-commands.ts'
import * as commands from './commands.ts'
import { correctValue } from './correct-value.ts'
import { cancelPurchase, correctPurchase, mergePaddles, setTaxExempt } from './corrections.ts'
import { winHoldSet } from './notices.ts'
import { answerOffer, offerLot, withdrawOffer } from './offer-lot.ts'
import { lotRelisted, offerEnded, offerSent, taxExemptionSet } from './offers.ts'
import { relistAuction } from './relist-auction.ts'

function forStaff<
  C extends Extract<Command, Pick<commands.CancelPurchase, 'bookId' | 'operator' | 'subject' | 'requestId'>>,
>(
  command: Variant<C>,
  run: (context: ApplyContext, book: Book, command: C) => Reply,
  ignored?: readonly (keyof C & string)[],
): CommandDefinition<C> {
  return defineBookCommand(
    command,
    (context, one) => withStaffBook(context, one, (book) => run(context, book, one)),
    ignored,
  )
}

export const resale: Domain = {
  name: 'resale',
  firstCode: 272,
  commands: [
    {
      ...forStaff(commands.correctPurchase, correctPurchase),
      feature: ({ chargeClass }: commands.CorrectPurchase) =>
        chargeClass === undefined ? 'invoices' : 'customer_accounts',
    },
    forStaff(commands.cancelPurchase, cancelPurchase),
    forStaff(commands.offerLot, offerLot),
    defineBookCommand(commands.answerOffer, (context, command) =>
      withBook(context, command, (book) => answerOffer(context, book, command)),
    ),
    forStaff(commands.withdrawOffer, withdrawOffer),
    {
      ...forStaff(commands.relistAuction, relistAuction, ['serverId']),
      feature: ({ lot }: commands.RelistAuction) => (hasLotPrefix(lot) ? 'working_lists' : 'invoices'),
    },
    forStaff(commands.mergePaddles, mergePaddles),
    forStaff(commands.setTaxExempt, setTaxExempt),
    { ...forStaff(commands.correctValue, correctValue), feature: () => 'working_lists' },
  ],
  replies: [commands.purchasesChanged, commands.offerChanged],
  events: { billing: [offerSent, offerEnded, lotRelisted, taxExemptionSet, winHoldSet] },
  loader: () => ({ load: () => true, finish: () => [] }),
}
