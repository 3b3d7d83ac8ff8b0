/** Recognises the demo's sales, in any deployment. Every release of the demo has sold as the same seller. */

export const demoSellerId = 'demo-seller'

/** Takes a sale, a purchase's book or an after-sale order. */
export const isOfDemo = (record: { readonly sellerId: string } | undefined): boolean =>
  record?.sellerId === demoSellerId
