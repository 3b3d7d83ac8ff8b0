/**
 * The controls of an auction's seller or operator.
 * Close, pause, extend, cancel, and open a lot again.
 * Invariant: an action that cannot be undone needs a second confirmation.
 */
import type { AuctionView } from '../../../protocol/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/lots.ts'
import { isEnded } from '../../core/index.ts'
import { type App, sentenceFor } from '../base/app.ts'
import { button, h, show } from '../base/dom.ts'
import { t } from '../base/text.ts'

export interface SellerDesk {
  readonly element: HTMLElement
  update(auction: AuctionView): void
}

const extendByMs = 300_000

/** Whether there is anything that its seller could do with it. */
export function isManageable(auction: AuctionView): boolean {
  return !isEnded(auction) || mayReopen(auction)
}

/** Whether the house may open it again; it refuses once the sale has gone on. */
function mayReopen(auction: AuctionView): boolean {
  return isEnded(auction) && lotOfId(auction.id) !== undefined && auction.format === 'english'
}

export function sellerDesk(app: App, auctionId: AuctionId): SellerDesk {
  const buttons: HTMLButtonElement[] = []

  async function ask(work: () => Promise<unknown>, done: string): Promise<void> {
    for (const each of buttons) each.disabled = true
    try {
      await work()
      app.say(done, 'good')
    } catch (error) {
      app.say(sentenceFor(error), 'bad')
    } finally {
      for (const each of buttons) each.disabled = false
    }
  }

  const add = (
    label: string,
    work: () => Promise<unknown>,
    done: string,
    question?: string,
  ): HTMLButtonElement => {
    const sure = () => (question === undefined ? Promise.resolve(true) : app.ask(question, label))
    const made = button(label, () => {
      void sure().then((isSure) => (isSure ? ask(work, done) : undefined))
    })
    buttons.push(made)
    return made
  }
  const { http } = app
  const close = add(
    t`Bring the hammer down`,
    () => http.manage(auctionId, 'close'),
    t`The auction is closed.`,
    t`Close this auction now? It goes to the highest bidder, if the reserve is met.`,
  )
  const extend = add(
    t`5 minutes more`,
    () => http.extend(auctionId, { byMs: extendByMs }),
    t`Five minutes more.`,
  )
  const pause = add(t`Pause`, () => http.manage(auctionId, 'pause'), t`The auction is paused.`)
  const resume = add(t`Resume`, () => http.manage(auctionId, 'resume'), t`The auction goes on.`)
  const cancel = add(
    t`Cancel`,
    () => http.manage(auctionId, 'cancel'),
    t`The auction is cancelled.`,
    lotOfId(auctionId) === undefined
      ? t`Cancel this auction? Nobody gets it, and it cannot be opened again.`
      : t`Pass this lot over? Nobody gets it.`,
  )
  cancel.classList.add('button-danger')
  const reopen = add(
    t`Open again`,
    () => http.direct(auctionId, 'reopen', {}),
    t`The lot is open again.`,
    t`Open this lot again? Its result does not count then, and all who bid hear of it.`,
  )
  const element = h(
    'section',
    { class: 'panel desk', 'aria-labelledby': 'desk-title' },
    h('h2', { id: 'desk-title' }, t`At the rostrum`),
    h('div', { class: 'desk-buttons' }, close, extend, pause, resume, cancel, reopen),
  )
  return {
    element,
    update(auction) {
      show(element, isManageable(auction))
      show(cancel, !isEnded(auction))
      show(reopen, mayReopen(auction))
      show(close, auction.status === 'open' && auction.revealing !== true)
      show(extend, auction.status === 'open')
      show(pause, auction.status === 'open')
      show(resume, auction.status === 'paused')
    },
  }
}
