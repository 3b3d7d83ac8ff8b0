/** The enumerations that describe a purchase. This file has no schemas, so the state machine and the web pages can import it. */

/** How a purchase came about. `derived` means that an earlier release sold the lot. */
export const purchaseVias = [
  'hammer',
  'buy_now',
  'correction',
  'second_chance',
  'after_sale',
  'second_one',
  'relisting',
  'derived',
  'paper',
] as const
export type PurchaseVia = (typeof purchaseVias)[number]
