/** The lots in memory that have a closing group, by sale and group. It is derived from their terms, and is not stored. */
import type { AuctionId, SaleId } from '../../../../protocol/ids.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import type { Auction } from './auction.ts'

export class ByClosingGroup {
  private readonly bySale = new Map<SaleId | undefined, Map<string, Auction[]>>()

  get isEmpty(): boolean {
    return this.bySale.size === 0
  }

  add(lot: Auction): void {
    const { closingGroup } = lot.terms
    if (closingGroup === undefined) return

    const lots = [...this.listUnder(lot.id, closingGroup), lot].sort((x, y) => x.ordinal - y.ordinal)
    this.replace(lot.id, closingGroup, lots)
  }

  remove(lot: Auction): void {
    const { closingGroup } = lot.terms
    if (closingGroup === undefined) return

    const others = this.listUnder(lot.id, closingGroup).filter((one) => one !== lot)
    this.replace(lot.id, closingGroup, others)
  }

  /** The lots of a group in the sale of `lotId`, in order of creation. */
  listUnder(lotId: AuctionId, name: string): readonly Auction[] {
    return this.bySale.get(lotOfId(lotId)?.saleId)?.get(name) ?? []
  }

  /** In order of their names, because the order in which they were added differs after a restart. */
  listGroups(saleId: SaleId): (readonly Auction[])[] {
    const groups = [...(this.bySale.get(saleId) ?? [])]
    return groups.sort(([x], [y]) => (x < y ? -1 : 1)).map(([, lots]) => lots)
  }

  private replace(lotId: AuctionId, name: string, lots: Auction[]): void {
    const saleId = lotOfId(lotId)?.saleId
    const groups = this.bySale.get(saleId) ?? new Map<string, Auction[]>()
    if (lots.length === 0) groups.delete(name)
    else groups.set(name, lots)

    if (groups.size === 0) this.bySale.delete(saleId)
    else this.bySale.set(saleId, groups)
  }
}
