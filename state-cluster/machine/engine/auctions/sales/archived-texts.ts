/**
 * Reads the texts of an archived sale's lots, for a search. That costs a fraction of their views, which need their bidders and the
 * sale's book. Source: docs/internals/spec.md SEARCH1.
 */
import {
  flag,
  id,
  list,
  message,
  optional,
  record,
  text,
  type ValueOf,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId } from '../../../../../protocol/ids.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import type { DomainState } from '../../../core/domain.ts'
import { listCatalogueKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import { endPositionOf, termsOf } from '../rows.ts'
import { ofSale } from './reads.ts'

const lotsPerRead = 100

const lotText = message('text of a lot', {
  id: id<AuctionId>(),
  title: text(),
  tags: list(text()),
  /** JSON. */
  item: optional(text()),
})

function readText({ interned, past, retention }: DomainState, lotId: AuctionId): ValueOf<typeof lotText>[] {
  const head = past.eventsOf('archive', lotId).findLast(({ type }) => type !== 'bidders_archived')
  if (head?.type !== 'auction_archived' || endPositionOf(head.auction) <= retention.removed.position)
    return []

  const { item, tags, title } = termsOf(interned, lotId, head.terms)
  return [{ id: lotId, title, tags, ...(item !== undefined && { item }) }]
}

/** Whether every lot of a sale has left memory. */
export const isSaleArchived = readOfGroup({
  code: 83,
  args: record('archived sale', { saleId: id<SaleId>() }),
  answer: flag,
  scope: ofSale,
  dependsOn: ({ saleId }) => listCatalogueKeys(saleId),
  run: ({ state: { auctions, sales } }, { saleId }) =>
    sales.get(saleId)?.drafts.size === 0 && !auctions.hasLotsOf(saleId),
})

/** In catalogue order, after a lot number. */
export const archivedTexts = readOfGroup({
  code: 84,
  args: record('archived texts', { saleId: id<SaleId>(), after: optional(id()) }),
  answer: message('archived texts', { lots: list(lotText), next: optional(id()) }),
  scope: ofSale,
  dependsOn: ({ saleId }) => listCatalogueKeys(saleId),
  run({ state }, { after, saleId }) {
    const ids = state.sales.get(saleId)?.lotsAfter(after, lotsPerRead) ?? []
    const next = lotOfId(ids[lotsPerRead - 1] ?? '')?.number
    return { lots: ids.flatMap((lotId) => readText(state, lotId)), ...(next !== undefined && { next }) }
  },
})
