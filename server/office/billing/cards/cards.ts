/** Assembles the parts of card payments for a server that has a Stripe key. */

import { isPractice } from '../../../../protocol/sales/practice.ts'
import { Collector } from './collector.ts'
import { Reconciliation } from './reconciliation.ts'
import { type LinkParts, StripeLink } from './stripe-link.ts'

export interface Cards {
  readonly link: StripeLink
  readonly collector: Collector
  readonly reconciliation: Reconciliation
}

export function createCards(parts: LinkParts): Cards | undefined {
  if (parts.config.stripeKey === undefined) return undefined
  const link = new StripeLink(parts)
  const collector = new Collector(link)
  return { link, collector, reconciliation: new Reconciliation(link, collector) }
}

/** A practice sale takes no cards. `about` is the id of a sale or one of its records. */
export function findCards(
  { cards }: { readonly cards: Cards | undefined },
  about: string | undefined,
): Cards | undefined {
  return isPractice(about) ? undefined : cards
}

/** Says why `findCards` found none. */
export function explainNoCards(about: string | undefined): string {
  return isPractice(about) ? 'a practice sale takes no cards' : 'the operator must set MARTILLO_STRIPE_KEY'
}
