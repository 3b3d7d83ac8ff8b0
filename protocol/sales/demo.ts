/** Recognises the demo's sales, in any deployment. */

/** One of the house's ids, so only an operator can sell under it. No invitation of staff produces it. */
export const demoSellerId = 'staff:demo'

/** The currency of the demo's sales. */
export const demoCurrency = 'EUR'

/** The demo's seller up to release 0.11.0. A site's user can have this id too, so it grants nothing by itself. */
export const oldDemoSellerId = 'demo-seller'

/** A sale, a purchase's book or an after-sale order. */
type Sold = { readonly sellerId: string } | undefined

export const isOfDemo = (record: Sold): boolean => record?.sellerId === demoSellerId

/** Use it for money only in a deployment that was started as a demo. */
export const isOfAnyDemo = (record: Sold): boolean => isOfDemo(record) || record?.sellerId === oldDemoSellerId

/** Whether a sale is the demo's, or looks like one of an earlier demo. A seller can imitate that look, so it decides only labels. */
export const looksLikeDemo = (sale: {
  readonly sellerId: string
  readonly coverUrl: string | undefined
}): boolean => isOfDemo(sale) || (isOfAnyDemo(sale) && sale.coverUrl?.startsWith('/pictures/demo/') === true)

/** The tour's bidder, who exists only on a demo. The id lacks the prefix of simulated bidders, so they treat Sam as a person. */
export const tourBidder = { id: 'tour-sam', name: 'Sam', email: 'sam@demo.invalid' } as const

/** Whether a demo keeps the mail to this address in its inbox. The domain is reserved, so nobody can own it. */
export const isDemoAddress = (address: string | undefined): boolean =>
  address?.toLowerCase().endsWith('@demo.invalid') === true

/** Whether the tour's auctioneer calls this sale. The live sale with the simulated auctioneer has no date. */
export const isTourSale = (sale: {
  readonly sellerId: string
  readonly mode?: string | undefined
  readonly opensAt?: number | undefined
}): boolean => isOfDemo(sale) && sale.mode === 'live' && sale.opensAt !== undefined

/** The order book in which the demo's traders buy and sell silver. */
export const demoBookId = 'demo:silver'
