/**
 * Reveals a hidden bid after the close, by itself or by a button.
 * Invariant: nothing is revealed before the house has said that bids are closed. Leaves the choice of the bid to
 * `clients/core/sealed-bids.ts`.
 */
import { button, h, show } from '../base/dom.ts'
import type { Identity } from '../base/identity.ts'
import { t } from '../base/text.ts'
import type { LotState } from './lot-model.ts'
import type { LotRequests } from './lot-requests.ts'

export interface RevealBox {
  readonly element: HTMLElement
  update(state: LotState, isConnected: boolean): void
}

export function revealBox(
  requests: Pick<LotRequests, 'hasHiddenBid' | 'reveal'>,
  identity: Identity | undefined,
): RevealBox {
  const isBidder = identity?.roles.includes('bidder') === true
  const reveal = () => void requests.reveal()
  const submit = button(t`Reveal your bid`, reveal, {
    class: 'button button-primary button-wide button-tall',
  })
  const element = h('div', { class: 'bid-box', hidden: true }, submit)
  let hasTried = false
  return {
    element,
    update({ auction, pending, you }, isConnected) {
      const isTime = isBidder && auction?.status === 'open' && auction.revealing === true
      // After a break the answer may be missing.
      if (!isConnected) hasTried = false
      // It may have been made on another page. Those who only watch ask nothing: they are many, and all would at once.
      else if (isTime && !hasTried && (you.commitment !== undefined || requests.hasHiddenBid)) {
        hasTried = true
        reveal()
      }
      show(element, isTime && you.commitment !== undefined)
      submit.disabled = !isConnected || pending !== undefined
    },
  }
}
