/** Shares the store of the reader's lots among a session's pages, with the running ones as signals. */
import { signal } from '@preact/signals'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { OwnLots } from '../../core/lots/own-lots.ts'
import type { LotApp } from '../base/app.ts'
import { isShownHere } from '../base/rehearsal.ts'
import { type Share, share } from '../base/shared.ts'

export class RunningBids {
  readonly auctions = signal<ReadonlyMap<AuctionId, AuctionView>>(new Map())
  /** False until the first list has arrived. */
  readonly isListed = signal(false)
  readonly store: OwnLots

  constructor(app: LotApp) {
    this.store = new OwnLots(app, (running) => {
      this.auctions.value = new Map([...running].filter(([id]) => isShownHere(id)))
      this.isListed.value = this.store.isListed
    })
    if (app.identity?.roles.includes('bidder')) this.store.start()
  }

  leave(): void {
    this.store.stop()
  }
}

export const shareRunningBids = (app: LotApp): Share<RunningBids> =>
  share(app.session, 'bids', () => new RunningBids(app))

/** The live lot whose bid bar is on the sale's page. That bar reports the reader's standing in place of notices. */
export const calledLot = signal<AuctionId | undefined>(undefined)
