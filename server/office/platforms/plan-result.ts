/** Compares one row of a platform's results with what the sale has recorded. */

import { computeBidWithin, computeLotTotal, pickMultiplier } from '../../../protocol/auctions/multiplier.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import type { GuestResult } from '../../../protocol/office/guests.ts'
import type {
  ListedLot,
  PlatformResult,
  ResultOutcome,
  UnsoldOutcome,
} from '../../../protocol/office/platform-results.ts'
import { areNamesakesOnePerson, checkGuest, orderedNameKey } from '../../../protocol/office/same-guest.ts'
import { isSameTitle } from '../../../protocol/office/same-title.ts'
import { lotIdOf } from '../../../protocol/sales/lots.ts'
import { type Cluster, reads } from '../../../state-cluster/index.ts'

export const refuseRow = (detail: string): ResultOutcome => ({ outcome: 'refused', detail })

async function readLot(
  cluster: Cluster,
  saleId: SaleId,
  { lot, quantity = 1, title }: ListedLot & { quantity?: number },
) {
  const auctionId = lotIdOf(saleId, lot)
  const [auction, staffTerms, { isWinHeld, purchases }] = await Promise.all([
    cluster.read(reads.auction, { auctionId }),
    cluster.read(reads.staffTerms, { auctionId }),
    cluster.read(reads.bookPurchases, { bookId: saleId, auctionId, after: 0, limit: pageLimitMax }),
  ])
  if (auction === undefined || staffTerms === undefined) return undefined
  const lotTitle = staffTerms.terms.title
  const differs: NonNullable<ResultOutcome['differs']>[number][] = []
  if (title && !isSameTitle(title, lotTitle)) differs.push('title')
  // A file does not say whether its price is for one unit, so staff must confirm that it is for all.
  if (quantity !== 1 || staffTerms.terms.multiplier !== undefined) differs.push('quantity')
  const live = purchases.find(({ via, voided }) => voided === undefined && via !== 'second_one')
  return {
    auction,
    staffTerms,
    purchases,
    isWinHeld,
    live,
    // Staff may have corrected the number of units since the lot closed.
    multiplier: staffTerms.terms.multiplier === undefined ? 1 : (live?.quantity ?? auction.multiplier ?? 1),
    recorded: live && { price: live.price, ...(live.paddle !== undefined && { paddle: live.paddle }) },
    compared: { lotTitle, ...(differs.length > 0 && { differs }) },
  }
}

/** A row's total as `enter_paper_result` takes it: a price for each unit, and what is left over. */
export async function splitResult(cluster: Cluster, saleId: SaleId, row: PlatformResult) {
  const { multiplier = 1 } = (await readLot(cluster, saleId, row)) ?? {}
  const remainder = row.hammerPrice % multiplier
  return {
    amount: computeBidWithin({ multiplier }, row.hammerPrice),
    ...pickMultiplier({ multiplier }),
    ...(remainder > 0 && { remainder }),
  }
}

export async function compareUnsold(
  cluster: Cluster,
  saleId: SaleId,
  row: ListedLot,
): Promise<UnsoldOutcome> {
  const { compared, recorded } = (await readLot(cluster, saleId, row)) ?? {}
  return { ...compared, ...(recorded && { soldHere: recorded }) }
}

/** The person who has this lot already, if the row has their name and price, and no detail of someone else. */
export async function findRecordedBuyer(
  cluster: Cluster,
  saleId: SaleId,
  row: PlatformResult,
): Promise<GuestResult | undefined> {
  const { live } = (await readLot(cluster, saleId, row)) ?? {}
  if (live?.price !== row.hammerPrice || live.paddle === undefined) return undefined
  const person = await cluster.read(reads.person, { buyerId: live.bidderId })
  const checked = checkGuest(row.buyer)
  const isSame =
    person !== undefined &&
    checked.ok &&
    orderedNameKey(person.name) === orderedNameKey(checked.guest.name) &&
    areNamesakesOnePerson(checked.guest, person)
  return isSame ? { outcome: 'unchanged', id: live.bidderId, paddle: live.paddle } : undefined
}

export async function planResult(
  cluster: Cluster,
  saleId: SaleId,
  { platformPaddle, premiumBasisPoints, results }: HttpBodyOf<'importResults'>,
  row: PlatformResult,
  buyer: GuestResult,
): Promise<ResultOutcome> {
  const { hammerPrice, lot, overrides } = row
  const found = await readLot(cluster, saleId, row)
  if (found === undefined) return refuseRow(`the sale has no published lot ${lot}`)
  const { auction, compared, isWinHeld, live, multiplier, purchases, recorded, staffTerms } = found
  const refusal =
    (auction.status === 'cancelled' && 'the lot was withdrawn') ||
    (auction.format !== 'english' && 'only the result of an ascending auction can be imported') ||
    (results.filter((other) => other.lot === lot).length > 1 && 'the lot is listed twice') ||
    (hammerPrice === 0 && 'the hammer price must be more than zero') ||
    (buyer.outcome === 'refused' && (buyer.detail ?? 'the buyer cannot be added'))
  if (refusal) return { ...compared, ...refuseRow(refusal) }

  const about = {
    ...compared,
    ...(buyer.paddle !== undefined && { paddle: buyer.paddle }),
    ...(buyer.detail !== undefined && { detail: buyer.detail }),
  }
  if (live?.price === hammerPrice && live.bidderId === buyer.id) {
    const isSame = premiumBasisPoints === undefined || premiumBasisPoints === live.premiumBasisPoints
    return { ...about, outcome: isSame ? 'unchanged' : 'repriced', ...(isWinHeld && { isMailHeld: true }) }
  }

  const passesOn =
    live?.price === hammerPrice && platformPaddle !== undefined && live.paddle === platformPaddle
  const recordedKind =
    (live !== undefined && 'sold') ||
    (purchases.length > 0 && 'cancelled') ||
    (auction.status !== 'passed' && staffTerms.hasBids && 'bidding') ||
    (hammerPrice < computeLotTotal({ multiplier }, staffTerms.terms.reserve ?? 0) && 'reserve')
  const kind = (!passesOn && recordedKind) || (compared.differs !== undefined && 'differs')
  if (!kind) return { ...about, outcome: 'sold' }
  const version = `${kind}.${auction.seq}.${purchases.length}`
  return {
    ...about,
    outcome: overrides === version ? 'sold' : 'conflict',
    conflict: { kind, version, ...recorded },
  }
}
