/**
 * The domain of charge classes, standing exemptions and numbered statements. Most of it runs inside the commands of other domains.
 *
 * set_buyer_premium sets a buyer's own premium on one lot, before or after the purchase.
 * Replies: purchases_changed · sale_not_found · not_admitted · auction_not_found. Events: buyer_premium_set, and those of a correction.
 *
 * Source: docs/internals/spec.md TAX1 to TAX8.
 */
import { optional, text } from '../../../../../lib/wire/codec.ts'
import type { ByType } from '../../../core/command.ts'
import type { Domain } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import { reasonLengthMax } from '../../../engine/house/acts.ts'
import { declareBookCommand, withStaffBook } from '../book-commands.ts'
import { statementNumbered } from '../consignors/accounts.ts'
import { bookIdOfAuction } from '../ids.ts'
import { replacePurchase } from '../rates/reprice.ts'
import { buyerPremiumSet, findOwnPremium, ownPremiumShape } from './own-premium.ts'
import { exemptionKind, StandingExemptions, setStandingExemptionsCommand } from './standing-exemptions.ts'

const setBuyerPremiumCommand = declareBookCommand('set_buyer_premium', 736, {
  ...ownPremiumShape,
  reason: optional(text(reasonLengthMax)),
}).as({
  run(context, given) {
    const { auctionId, basisPoints, bidderId, reason = 'The buyer has another premium', subject: by } = given
    return withStaffBook(context, given, (book) => {
      if (book.paddleOf(bidderId) === undefined) return refuse('not_admitted')
      if (bookIdOfAuction(auctionId) !== book.id || context.state.auctions.get(auctionId) === undefined)
        return refuse('auction_not_found')
      if (findOwnPremium(book, auctionId, bidderId) !== basisPoints)
        book.write(context, buyerPremiumSet, { ...given, by })
      const known = book.purchases.length
      for (const old of book.purchasesOfLot(auctionId).filter((one) => one.bidderId === bidderId))
        replacePurchase(context, book, old, { by, reason })
      const created = book.purchases.slice(known)
      return {
        ok: true,
        type: 'purchases_changed',
        voided: created.flatMap(({ replaces }) => replaces ?? []),
        created: created.map(({ id }) => id),
      }
    })
  },
})

const commands = [setBuyerPremiumCommand, setStandingExemptionsCommand] as const

declare module '../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface StateParts {
    readonly exemptions: StandingExemptions
  }
}

export const tax: Domain = {
  name: 'tax',
  firstCode: 736,
  commands,
  events: { billing: [buyerPremiumSet, statementNumbered] },
  parts: ({ changes }) => ({ exemptions: new StandingExemptions(changes) }),
  rowKinds: [exemptionKind],
  rows: ({ exemptions }) => exemptions.rows.values(),
  loader: ({ exemptions }) => ({
    load({ value }) {
      exemptions.load(value)
      return true
    },
    finish: () => [],
  }),
}
