/**
 * Asks for cards again after a switch from a test key to a live one. A test key never removes a card, so using one by mistake
 * loses nothing. Source: docs/internals/spec.md CARD10.
 */
import { iteratePages } from '../../../../lib/runtime/read-pages.ts'
import { reads } from '../../../../state-cluster/index.ts'
import { revokeCard, saveCard } from '../provider-payments.ts'
import { type Holder, readCard, withCardLock } from './saved-cards.ts'
import { ignoreMissing, type StripeLink } from './stripe-link.ts'

export async function revokeTestCards(link: StripeLink): Promise<void> {
  const { cluster } = link
  if (!(await link.connect()).isLive) return
  for (const groupId of cluster.groups) {
    const pages = iteratePages((after: string = '') => cluster.read(reads.cardsNotLive, { groupId, after }))
    for await (const page of pages)
      for (const [bookId, payerId] of page.holders) await checkMode(link, { bookId, payerId })
  }
}

function checkMode(link: StripeLink, holder: Holder): Promise<void> {
  return withCardLock(link, holder, async () => {
    const { bookId, payerId } = holder
    const card = await readCard(link, holder)
    if (card === undefined || card.livemode === true) return
    // Release 0.4.0 did not record the mode, so Stripe is asked whether the live account has the card.
    const isLive =
      card.livemode === undefined &&
      (await (await link.connect()).readCard(card.cardId).catch(ignoreMissing))?.livemode === true
    if (isLive) await saveCard(link.cluster, bookId, payerId, { ...card, livemode: true })
    else await revokeCard(link.cluster, bookId, payerId)
  })
}
