/** The reads that list a group's sellers, and count one seller's lots. Source: docs/internals/spec.md SELLER11, SHARE5. */
import {
  type Codec,
  count,
  id,
  list,
  mark,
  message,
  optional,
  record,
  text,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import type { GroupId, SubjectId } from '../../../../protocol/ids.ts'
import type { Listing } from '../../../../protocol/sales/seller-standing.ts'
import type { DomainState } from '../../core/domain.ts'
import { keys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import type { Sale } from '../../engine/auctions/sales/sales.ts'

const groupId = count as Codec<GroupId>

const groupSeller = message('seller', {
  id: id<SubjectId>(),
  /** One of their listings is from before the feature `own_sales`. */
  hasEarlier: optional(mark),
  /** The title of a sale in which the auctioneer has called some lots, and has more to call. */
  liveSale: optional(text()),
})
export type GroupSeller = ValueOf<typeof groupSeller>

function isBeingCalled({ auctions }: DomainState, sale: Sale): boolean {
  if (sale.opened === undefined) return false
  const live = sale
    .lotsAfter(undefined, sale.lots.size)
    .flatMap((lotId) => auctions.inMemory(lotId) ?? [])
    .filter(({ terms }) => terms.isLive)
  const hasBegun = live.some(({ status }) => status !== 'scheduled' && status !== 'cancelled')
  return hasBegun && live.some(({ hasEnded }) => !hasEnded)
}

/** The sellers of the sales, and of the single items in memory, that were not listed as the house's. */
const groupSellers = readOfGroup({
  code: 562,
  args: record('sellers of a group', { groupId }),
  answer: list(groupSeller),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [keys.sales, keys.listings],
  run({ state }) {
    const { auctions, sales } = state
    const sellers = new Map<SubjectId, GroupSeller>()

    function note({ listedAs, sellerId }: Listing, liveSale?: string): void {
      sellers.set(sellerId, {
        ...sellers.get(sellerId),
        id: sellerId,
        ...(listedAs === undefined && { hasEarlier: true }),
        ...(liveSale !== undefined && { liveSale }),
      })
    }

    for (const sale of sales.after(undefined, sales.size))
      if (sale.listedAs !== 'house') note(sale, isBeingCalled(state, sale) ? sale.terms.title : undefined)
    for (const { lot, terms } of auctions.all())
      if (lot === undefined && terms.listedAs !== 'house') note(terms)
    return [...sellers.values()]
  },
})

/** How many of a seller's lots and single items have not ended, drafts included. */
const unfinishedLots = readOfGroup({
  code: 563,
  args: record('unfinished lots', { groupId, sellerId: id<SubjectId>() }),
  answer: count,
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [keys.moment],
  run: ({ state: { auctions, sales } }, { sellerId }) =>
    sales
      .after(undefined, sales.size)
      .filter((sale) => sale.sellerId === sellerId)
      .reduce((sum, { drafts }) => sum + drafts.size, auctions.unfinishedBySeller.get(sellerId) ?? 0),
})

export const sellerReads = { groupSellers, unfinishedLots }
