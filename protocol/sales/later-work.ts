/** What can happen to a lot's result after its close. Reopening the lot would undo it. Source: docs/internals/spec.md RESALE11. */

export const laterWorkKinds = [
  'collected',
  'shipping',
  'lost',
  'paid',
  'discounted',
  'written_off',
  'cancelled',
  'corrected',
  'resold',
  'offered',
  'settled',
] as const

export type LaterWork = (typeof laterWorkKinds)[number]

/** Leaves out the words that name no kind of later work. */
export const pickLaterWork = (words: readonly string[]): LaterWork[] =>
  laterWorkKinds.filter((kind) => words.includes(kind))

/** The words of a refusal. */
export const laterWorkMeanings: Readonly<Record<LaterWork, string>> = {
  collected: 'the buyer has the lot',
  shipping: 'the lot is packed, released or with a carrier',
  lost: 'the lot was recorded as lost or broken',
  paid: 'the buyer has paid for it, in full or in part',
  discounted: 'the buyer got a discount or an allowance on it',
  written_off: 'its invoice is written off',
  cancelled: 'its purchase was cancelled',
  corrected: 'its buyer, price, quantity, value or charge class was corrected',
  resold: 'it was sold after its close',
  offered: 'an offer of it is open',
  settled: "its consignor's statement was settled or paid",
}
