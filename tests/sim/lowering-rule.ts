/** The auditor's model of lowering a maximum. Source: docs/internals/spec.md LOWER1, LOWER2. */
import type { Command, Reply } from '../../state-cluster/machine/index.ts'
import { cutMaximum } from './edit-rule.ts'
import type { ModelLot } from './model-lot.ts'
import type { ModelSale } from './sale-book.ts'
import { lower } from './twins.ts'

/** Call this for a lot on which the subject may bid now. */
export function lowerMaximum(
  lot: ModelLot,
  sale: ModelSale | undefined,
  { amount, subject }: Extract<Command, { type: 'lower_maximum' }>,
  atMs: number,
): Reply {
  const { id, lowerers = [], price = 0, terms, twin } = lot
  const { extensionMs = 0, windowMs = 120_000 } = terms.softClose ?? {}
  const leftMs = lot.closesAt - atMs
  const final = (field: string): Reply => ({ ok: false, code: 'bid_binding', field })
  if (!sale?.terms.allowsLowerMaximum || terms.format !== 'english') return final('allowsLowerMaximum')
  if (lot.liveSale && lot.status !== 'scheduled') return final('allowsLowerMaximum')
  if (lowerers.includes(subject)) return final('hasLowered')
  if (leftMs <= windowMs || (lot.wasExtended && leftMs <= extensionMs)) return final('softClose')

  const best = twin.highBid(lot)
  if (best?.bidder !== subject) return { ok: false, code: 'no_bid' }
  if (amount < price) return { ok: false, code: 'bid_too_low' }
  if (amount >= best.max) return { ok: false, code: 'bid_too_high' }

  const maxBid = Math.max(price, lower(terms, amount))
  cutMaximum(lot, subject, maxBid)
  lot.lowerers = [...lowerers, subject]
  const facts = { auctionId: id, seq: lot.bound.get(subject)?.seq, price, askingBid: twin.askingBid(lot) }
  return { ok: true, type: 'bid', ...facts, you: { status: 'winning', maxBid } } as Reply
}
