/** The limits and enumerations of donations, appeals, fixed-price items and printed papers. This file does not import zod. */

/** Appeals in one sale. */
export const appealsMax = 20
/** Suggested amounts in one appeal. */
export const appealLevelsMax = 12
/** Fixed-price items in one sale. */
export const saleItemsMax = 100
/** Characters in the title of an appeal or a fixed-price item, or in the label of a level. */
export const givingTitleLengthMax = 120
/** Characters in the description of an appeal or a fixed-price item. */
export const givingTextLengthMax = 1000
/** Units of a fixed-price item in one order, and in its stock. */
export const itemUnitsMax = 100_000
/** Lots without bids that a sale's progress lists. */
export const lotsWithoutBidsMax = 200
/** Lots in one file of table cards or bid sheets, or in one auctioneer's book. */
export const paperLotsMax = 1000
/** Donations and orders that one guest can make in one sale, including cancelled ones. */
export const pledgesPerPersonMax = 200

/** An identical donation or order within this time is a double tap, and counts once. */
export const doubleTapMs = 3000

export const paperKinds = [
  'poster',
  'table-cards',
  'bid-sheets',
  'auctioneers-book',
  'paddle-list',
  'lot-labels',
  'consignment-receipts',
] as const
export type PaperKind = (typeof paperKinds)[number]
/** Points in the chart of a sale's total. */
export const trendPointsMax = 120
/** Sales whose progress one request asks for. */
export const progressSalesMax = 50
