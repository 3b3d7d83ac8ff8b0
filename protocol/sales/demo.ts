/** Recognises the demo's sales, in any deployment. */

/** One of the house's ids, so only an operator can sell under it. No invitation of staff produces it. */
export const demoSellerId = 'staff:demo'

/** The currency of the demo's sales, and of the commands that its greeting suggests. */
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
