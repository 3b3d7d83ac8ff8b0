/**
 * Keeps staff who cannot see a lot's reserve from changing it, and from finding it by trial.
 *
 * Invariant: the decision depends on whether the lot has a reserve, and never on its amount.
 * Source: docs/internals/spec.md PERMIT8.
 */
import { isEqual } from 'es-toolkit'
import { LRUCache } from 'lru-cache'
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { reads, type StaffTerms } from '../../../state-cluster/engine.ts'
import type { Call } from '../http/route.ts'
import { may } from './policy.ts'
import { maySeeDeskReserves } from './sale-access.ts'

type Fields = Readonly<Record<string, unknown>>

const ownFields = ['reserve', 'reserveVisibility'] as const
/** The terms that are checked against the reserve, and the section, because a live one shows the reserve at the desk. */
const englishFields = ['buyNow', 'format', 'section'] as const
const comparedFields = [...englishFields, 'openingBid', 'formatTerms'] as const

const askManager = 'this lot has a reserve that you cannot see: ask a manager, the seller or an operator'

/** The lot's terms, if they have a reserve that is hidden from the caller. */
async function readIfHidden(
  { cluster, identity }: Call,
  auctionId: AuctionId,
): Promise<StaffTerms['terms'] | undefined> {
  const saleId = lotOfId(auctionId)?.saleId
  if (saleId === undefined || identity === undefined || may(identity, 'reserves.read')) return undefined
  const sale = await cluster.read(reads.sale, { saleId })
  if (sale === undefined || may(identity, 'reserves.read', sale)) return undefined
  const terms = (await cluster.read(reads.staffTerms, { auctionId }))?.terms
  return terms?.reserve === undefined || maySeeDeskReserves(identity, sale, terms.section) ? undefined : terms
}

/** Says why the caller may not give a lot these terms, or returns `undefined`. */
export async function findReserveEditFault(
  call: Call,
  auctionId: AuctionId,
  changes: Fields,
): Promise<string | undefined> {
  if ([...ownFields, ...comparedFields].every((name) => changes[name] === undefined)) return undefined
  const terms = await readIfHidden(call, auctionId)
  if (terms === undefined) return undefined
  const isChanged = (name: (typeof comparedFields)[number]): boolean =>
    changes[name] !== undefined && !isEqual(changes[name], terms[name] ?? null)
  const field =
    ownFields.find((name) => changes[name] !== undefined) ??
    (terms.format === 'english' ? englishFields : comparedFields).find(isChanged)
  return field && `${field} cannot be changed, because ${askManager}`
}

/** Enough to correct a typing error, and too few to search. */
const pricesPerLotMax = 2

/** A price from paper shows whether it meets the reserve, as a bid does. A refused one leaves no bid, so this server counts them. */
export class PriceTrials {
  readonly #byLot = new LRUCache<AuctionId, ReadonlySet<number>>({ max: 10_000 })

  /** Says why the caller may not name this selling price, or returns `undefined`. */
  async findFault(call: Call, auctionId: AuctionId, { amount }: Fields): Promise<string | undefined> {
    if (typeof amount !== 'number' || (await readIfHidden(call, auctionId)) === undefined) return undefined
    const tried = new Set(this.#byLot.get(auctionId)).add(amount)
    if (tried.size > pricesPerLotMax)
      return `${pricesPerLotMax} prices were entered already, and ${askManager}`
    this.#byLot.set(auctionId, tried)
    return undefined
  }
}
