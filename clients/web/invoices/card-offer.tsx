/** Offers a guest to leave a card for a sale, and so skip its checkout. Source: docs/internals/spec.md GUEST10. */
import type { JSX } from 'preact'
import type { CardSaleBody } from '../../../protocol/office/door.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { describeSavedCard } from './words.ts'

export function CardOffer({ card, id, title }: CardSaleBody): JSX.Element {
  return (
    <section class="panel stack" aria-label={`${t`Your card`}: ${title}`}>
      <p>
        {card === undefined
          ? t`Save a card for “${title}”, and skip the checkout. Nothing is charged now.`
          : t`Your invoices for “${title}” can be charged to ${describeSavedCard(card)}.`}
      </p>
      <a class="button" href={hashOf({ page: 'card', id })}>
        {card === undefined ? t`Save a card` : t`Use another card`}
      </a>
    </section>
  )
}
