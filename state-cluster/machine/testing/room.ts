/** A sale with lots and paddles, for tests of the state machine. */
import { expect } from 'vitest'
import type { AuctionId, RequestId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import { noCharges } from '../../../protocol/sales/charges.ts'
import type { Command, Reply } from '../core/domain.ts'
import { limits } from '../core/limits.ts'
import type { AuctionTerms } from '../engine/auctions/commands.ts'
import type { PaddleStatus, SaleTerms } from '../engine/auctions/sales/commands.ts'
import { saleReads } from '../engine/auctions/sales/reads.ts'
import type { PaddleView } from '../engine/auctions/sales/view.ts'
import { violationsOf } from '../violations.ts'
import { Sale as TestSale } from './sale.ts'

export const saleId = 'spring' as SaleId
export const standard: SaleTerms = {
  title: 'Spring sale',
  currency: 'USD',
  charges: noCharges,
  needsApproval: false,
  auctioneers: ['abe' as SubjectId],
}
export const lot = (number: string): string => `${saleId}:${number}`

/** A sale of `sam`, with `abe` as its auctioneer. */
export class Room extends TestSale {
  constructor(change: Partial<SaleTerms> = {}, within = limits) {
    super(within)
    this.enlist()
    const reply = this.make(change)
    if (!reply.ok) throw new Error(reply.code)
  }

  by(subject: string): { subject: SubjectId; requestId: RequestId } {
    return { subject: subject as SubjectId, requestId: this.nextRequest() }
  }

  make(change: Partial<SaleTerms> = {}, id = saleId, seller = 'sam'): Reply {
    return this.ask({
      type: 'create_sale',
      ...this.by(seller),
      saleId: id,
      terms: { ...standard, ...change },
    })
  }

  lot(number: string, change: Partial<AuctionTerms> = {}, seller = 'sam'): Reply {
    return this.auction(lot(number), change, 's1', seller)
  }

  enter(...bidders: readonly string[]): Reply {
    const replies = bidders.map((bidder) => this.ask({ type: 'enter_sale', ...this.by(bidder), saleId }))
    return replies.at(-1) as Reply
  }

  admit(bidderId: string, status: PaddleStatus, limit?: number, by = 'sam'): Reply {
    return this.ask({
      type: 'admit_bidder',
      ...this.by(by),
      operator: false,
      saleId,
      bidderId: bidderId as SubjectId,
      status,
      ...(limit !== undefined && { limit }),
    })
  }

  /** Sends an auctioneer's command for a lot. */
  clerk<
    Type extends
      | 'open_lot'
      | 'reopen_lot'
      | 'retract_bid'
      | 'remove_bids'
      | 'restart_lot'
      | 'execute_written_bid'
      | 'set_asking_bid'
      | 'place_floor_bid'
      | 'hammer_lot'
      | 'pass_lot'
      | 'enter_written_bid'
      | 'withdraw_written_bid'
      | 'enter_paper_result'
      | 'announce',
  >(type: Type, number: string, more: object = {}, by = 'abe'): Reply {
    const auctionId = lot(number) as AuctionId
    return this.ask({ type, ...this.by(by), operator: false, auctionId, ...more } as unknown as Command)
  }

  paddle(bidderId: string): PaddleView | undefined {
    const args = { saleId, bidderId: bidderId as SubjectId }
    return saleReads.paddle.run([this.group.source], args)
  }

  /** Checks that the state has no violations, and that a restart leaves it unchanged. */
  check(): void {
    expect(violationsOf(this.state)).toEqual([])
    const before = this.state.changes.hash()
    this.restart()
    expect(this.state.changes.hash()).toBe(before)
    expect(violationsOf(this.state)).toEqual([])
  }
}
