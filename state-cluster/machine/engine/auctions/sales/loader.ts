/**
 * Rebuilds the sales from their saved rows.
 *
 * A paddle or lot is added once its sale is loaded. Exposure on open lots is computed last.
 *
 * Source: docs/internals/spec.md HASH1, HASH4.
 */

import { corrupt } from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import type { Row } from '../../../core/changes.ts'
import type { DomainState, RowLoader } from '../../../core/domain.ts'
import { noteClaims } from './bidder-checks.ts'
import { LotRow, lotRow } from './lot-row.ts'
import {
  blockKind,
  blockRow,
  Deposit,
  depositKind,
  depositRow,
  Paddle,
  paddleKind,
  paddleRow,
  Sale,
  saleKind,
  saleRow,
} from './sales.ts'

export class SaleLoader implements RowLoader {
  private readonly state: DomainState

  constructor(state: DomainState) {
    this.state = state
  }

  load({ key, kind, value }: Row): boolean {
    const { sales } = this.state
    if (kind === saleKind) {
      sales.load(new Sale(key as SaleId, saleRow.decode(value)))
      return true
    }
    if (kind === blockKind) {
      sales.loadBlock(key as SubjectId, blockRow.decode(value))
      return true
    }
    if (kind === depositKind) return this.loadDeposit(key, value)
    return kind === paddleKind ? this.loadPaddle(key, value) : this.loadLot(key as AuctionId, value)
  }

  /** The sales domain finishes after the auction domain, so all auctions are loaded by now. */
  *finish(): Generator<void> {
    const { auctions, sales } = this.state
    for (const sale of sales.after(undefined, sales.size)) {
      for (let at = 0; at < sale.paddles.length; at++)
        if (sale.paddles[at] === undefined) corrupt('rows: paddles have a gap')
      for (let at = 0; at < sale.deposits.length; at++)
        if (sale.deposits[at] === undefined) corrupt('rows: deposits have a gap')
      yield
      for (const id of sale.lotsAfter(undefined, sale.lots.size)) {
        const auction = auctions.inMemory(id)
        if (auction === undefined || auction.hasEnded) continue
        noteClaims(this.state, auction, ...auction.bidders)
        yield
      }
    }
  }

  /** Parses a key of the form `SALE/NUMBER`. `sale` is `undefined` if its row has not been read yet. */
  private placeOf(key: string, most: number): { readonly sale: Sale | undefined; readonly number: number } {
    const slash = key.lastIndexOf('/')
    const number = Number(key.slice(slash + 1))
    if (!Number.isSafeInteger(number) || number < 1 || number > most)
      corrupt('rows: a place without a number')
    return { sale: this.state.sales.get(key.slice(0, slash) as SaleId), number }
  }

  private loadDeposit(key: string, value: readonly unknown[]): boolean {
    const { number, sale } = this.placeOf(key, this.state.limits.depositsPerSaleMax)
    const { paddle: of, ...facts } = depositRow.decode(value)
    const paddle = sale?.paddles[of - 1]
    if (paddle === undefined) return false
    this.state.sales.loadDeposit(new Deposit(paddle, number, facts))
    return true
  }

  private loadPaddle(key: string, value: readonly unknown[]): boolean {
    const { number, sale } = this.placeOf(key, this.state.limits.paddlesPerSaleMax)
    if (sale === undefined) return false
    this.state.sales.loadPaddle(new Paddle(sale, number, paddleRow.decode(value)))
    return true
  }

  private loadLot(id: AuctionId, value: Row['value']): boolean {
    const { draft } = lotRow.decode(value)
    const { saleId } = lotOfId(id) ?? corrupt('rows: a lot without a number')
    const sale = this.state.sales.get(saleId)
    if (sale === undefined) return false
    this.state.sales.loadLot(sale, new LotRow(id, draft))
    return true
  }
}
