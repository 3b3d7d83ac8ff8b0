/** The read that tells a preview why `enter_paper_result` would refuse a buyer and a total. Source: docs/internals/spec.md LIVE9. */
import { count, id, message, optional, record, text } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { compact } from '../../core/compact.ts'
import { listWholeSaleKeys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import { ofSale } from '../../engine/auctions/sales/reads.ts'
import { foreseeRefusal } from './paper-results.ts'

export const resultRefusal = readOfGroup({
  code: 323,
  args: record('refusal of a result', {
    saleId: id<SaleId>(),
    auctionId: id<AuctionId>(),
    personId: optional(id<SubjectId>()),
    price: count,
  }),
  answer: optional(message('refusal of a result', { code: text(), field: optional(text()) })),
  scope: ofSale,
  dependsOn: ({ saleId }) => listWholeSaleKeys(saleId),
  run({ state }, { auctionId, personId, price }) {
    const auction = state.auctions.get(auctionId)
    const refusal = auction && foreseeRefusal(state, auction, personId, price)
    return refusal && compact({ code: refusal.code, field: refusal.field })
  },
})
