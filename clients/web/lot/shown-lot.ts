/**
 * A lot without a place to bid, for the desk and the room.
 *
 * Invariant: everything shown comes from `lot-model.ts`, kept up to date by `live-lot.ts`.
 */
import type { AuctionView } from '../../../protocol/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { App } from '../base/app.ts'
import { h } from '../base/dom.ts'
import type { FrontLot } from '../sale/saleroom.ts'
import { idleMs, liveLot } from './live-lot.ts'
import { isStale, type LotState } from './lot-model.ts'
import { LotPaddles } from './lot-paddles.ts'
import { rostrum } from './rostrum.ts'

export interface ShownParts {
  readonly element: HTMLElement
  draw(auction: AuctionView, isUnheard: boolean, state: LotState): void
  /** Draws the time; returns in how many ms it changes. */
  tick(auction: AuctionView, serverNowMs: number, isUnheard: boolean): number
}

export interface ShownLot extends FrontLot {
  /** As `Paddle 12`, to those who hold the sale. */
  nameOf(alias: string): string
}

/** `changed` gets each state, and the last one again when more paddles are known. */
export function shownLot(
  app: App,
  auctionId: AuctionId,
  changed: (state: LotState) => void,
  partsOf: (nameOf: (alias: string) => string) => ShownParts,
  { withNames = false }: { readonly withNames?: boolean } = {},
): ShownLot {
  const said = rostrum()
  const paddles = new LotPaddles(app, auctionId, () => live.refresh())
  const nameOf = (alias: string): string => paddles.nameOf(alias, withNames)
  const live = liveLot(app, auctionId, () => {
    const parts = partsOf(nameOf)
    const draw = (state: LotState): void => {
      if (state.auction === undefined) return
      parts.draw(state.auction, isStale(state), state)
      said.update(state.auction)
      changed(state)
    }
    return {
      element: h('div', { class: 'shown-lot' }, parts.element, said.element),
      announce: () => undefined,
      draw,
      refresh: draw,
      tick: (state, nowMs) =>
        state.auction === undefined ? idleMs : parts.tick(state.auction, nowMs, isStale(state)),
      leave: () => paddles.leave(),
    }
  })
  return { ...live, auctionId, nameOf, say: said.say }
}
