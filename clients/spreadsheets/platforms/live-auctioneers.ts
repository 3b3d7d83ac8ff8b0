/**
 * Lays out a catalogue with the headings that LiveAuctioneers imports. Reserves and consignors stay private.
 *
 * The format has no multiplier, so every price is for the whole lot.
 */
import { detailsOf } from '../../../protocol/auctions/lot-details.ts'
import { computeLotTotal } from '../../../protocol/auctions/multiplier.ts'
import type { Amount } from '../../../protocol/money.ts'
import { amountText } from '../../core/amounts.ts'
import { readItem, type SaleLot, toText } from '../catalogue/lots.ts'
import type { OutputCell } from '../tables/table.ts'
import { writeCsv } from '../tables/write.ts'

const titleLengthMax = 100
const lotLengthMax = 10
const imagesMax = 20

export interface PlatformCatalogue {
  /** Without a byte-order mark, which the platform refuses. */
  readonly csv: string
  /** The lots that need a look before the upload, by cause. */
  readonly warnings: Readonly<Record<'estimate' | 'title' | 'number' | 'images', readonly string[]>>
}

/** `origin` is the server's public address, from which the platform fetches uploaded pictures. */
export function writeLiveAuctioneers(
  all: readonly SaleLot[],
  currency: string,
  origin: string,
): PlatformCatalogue {
  const lots = all
    .filter(({ status }) => status !== 'cancelled')
    .map((lot) => ({ ...lot, ...detailsOf(readItem(lot.item)) }))
  const imageCount = Math.min(imagesMax, Math.max(0, ...lots.map(({ images = [] }) => images.length)))
  const places = Array.from({ length: imageCount }, (_, at) => at)
  const format = (amount: Amount): OutputCell => ({ decimal: amountText(amount, currency) })
  const rows = lots.map(
    ({ description = '', estimate, images = [], item, lot, multiplier, openingBid, title }): OutputCell[] => {
      const text =
        typeof description === 'string' ? description : (description['en'] ?? Object.values(description)[0])
      const isLong = title.length > titleLengthMax
      const [, condition = ''] =
        Object.entries(readItem(item)).find(([name]) => /^condition/i.test(name)) ?? []
      return [
        lot,
        isLong ? `${title.slice(0, titleLengthMax - 3).replace(/\s+\S*$|[\uD800-\uDBFF]$/, '')}...` : title,
        [(isLong || !text) && title, text, multiplier && `${multiplier} units, sold as one lot.`]
          .filter(Boolean)
          .join('\n'),
        ...(typeof estimate === 'object' ? [format(estimate.low), format(estimate.high)] : ['', '']),
        format(computeLotTotal({ multiplier }, openingBid)),
        toText(condition),
        ...places.map((at) => images[at]?.url.replace(/^\//, `${origin}/`)),
      ]
    },
  )
  const headings = [
    'LotNum',
    'Title',
    'Description',
    'LowEst',
    'HighEst',
    'StartPrice',
    'Condition',
    ...places.map((at) => `ImageFile.${at + 1}`),
  ]
  const list = (holds: (lot: (typeof lots)[number]) => boolean): string[] =>
    lots.filter(holds).map(({ lot }) => lot)
  return {
    csv: writeCsv({ headings, rows }),
    warnings: {
      estimate: list(({ estimate }) => typeof estimate !== 'object'),
      title: list(({ title }) => title.length > titleLengthMax),
      number: list(({ lot }) => lot.length > lotLengthMax),
      images: list(({ images = [] }) => images.length > imagesMax),
    },
  }
}
