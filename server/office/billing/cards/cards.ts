/** Assembles the parts of card payments for a server that has a Stripe key. */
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
