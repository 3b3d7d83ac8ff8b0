/** A live sale with advance bids, for tests of its bidding and its book. */
import { expect } from 'vitest'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { Command, Reply } from '../core/domain.ts'
import { featureNumbers } from '../core/feature-numbers.ts'
import type { AuctionTerms } from '../engine/auctions/commands.ts'
import type { SaleTerms } from '../engine/auctions/sales/commands.ts'
import type { TermsRecorded } from '../engine/ledger/events.ts'
import { type Replayed, replayAuction } from '../engine/ledger/replay.ts'
import { lot } from './room.ts'
import { startMs } from './sale.ts'
import { WholeSaleRoom } from './whole-sale.ts'

export const id = lot('1') as AuctionId
export const dayMs = 86_400_000
export const paddles = { ann: 1, bob: 2, cy: 3, di: 4 }
export type Guest = keyof typeof paddles
export const guests = Object.keys(paddles) as Guest[]

/** A live sale with one lot that opens at $100. The methods take and return dollars. */
export class Saleroom extends WholeSaleRoom {
  constructor(ofLot: Partial<AuctionTerms> = {}, ofSale: Partial<SaleTerms> = {}) {
    super({ mode: 'live', showsAdvanceBids: true, opensAtMs: startMs + 7 * dayMs, ...ofSale })
    this.ask({ type: 'open_ledger', seed: 'seed' })
    this.lot('1', { openingBid: 10_000, usesHouseIncrements: true, ...ofLot })
    this.enter(...guests)
  }

  send(type: string, fields: object = {}, subject = 'sam'): Reply {
    return this.ask({ type, ...this.by(subject), operator: false, auctionId: id, ...fields } as Command)
  }

  leave(guest: Guest, dollars: number): Reply {
    return this.bid(guest, dollars * 100, 'max', id)
  }

  write(guest: Guest, dollars: number, kind = 'written', more: object = {}): Reply {
    return this.send('enter_written_bid', { paddle: paddles[guest], amount: dollars * 100, kind, ...more })
  }

  withdrawWritten(guest: Guest): Reply {
    return this.send('withdraw_written_bid', { paddle: paddles[guest] })
  }

  /** Plays `act` as a release without the feature `waiting_book` did. */
  beforeWaitingBook(act: () => void): void {
    const { group } = this.state
    const { features } = group
    group.features = features.filter((feature) => feature !== featureNumbers.waiting_book)
    act()
    group.features = features
    this.state.changes.touch(group)
  }

  takeFromRoom(dollars: number): Reply {
    return this.send('place_floor_bid', { paddle: 0, amount: dollars * 100 })
  }

  /** The leader and the price. */
  get lead(): [string | undefined, number] {
    const { highBidder, price = 0 } = this.view(id)
    return [guests.find((guest) => highBidder === `paddle-${paddles[guest]}`) ?? highBidder, price / 100]
  }

  audit(change: Partial<TermsRecorded> = {}, auctionId = id): Replayed {
    const dossier = this.state.past.eventsOf('dossier', auctionId)
    const all = [...new Set([...dossier, ...this.events])]
    const own = all.filter((event) => (Object(event).auctionId ?? Object(event).object) === auctionId)
    return replayAuction({ ...(dossier[0] as TermsRecorded), ...change }, own)
  }

  /** Calls a lot after a restart, and lists the notices that the call has queued. */
  call(number: string): string[] {
    const known = new Set(this.outbox().map(({ position }) => position))
    this.restart().clerk('open_lot', number)
    return this.outbox().flatMap(({ auctionId, kind, position }) =>
      known.has(position) ? [] : `${kind} ${auctionId}`,
    )
  }

  expectSound(): void {
    expect(this.audit()).toMatchObject({ ok: true, bidCount: this.view(id).bidCount })
    this.check()
  }
}
