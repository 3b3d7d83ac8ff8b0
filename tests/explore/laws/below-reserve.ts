/** Law 6 for the list of lots below their reserves, from which staff make offers. */

import { isEqual } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { SaleView } from '../stories/view.ts'
import { isLive, type Scene } from './episode.ts'
import { check, type Verdict } from './verdicts.ts'

/** A lot that has yet to open can have advance bids. */
const isUndecided = ({ status }: Json): boolean => ['scheduled', 'open', 'paused'].includes(status)

const hasLowBid = ({ price, reserve }: Json): boolean => reserve === 'not_met' && price !== null

/** Whether the lot waits for its call with an entry in the book that reaches `least`, by default the reserve. */
async function hasCoveringBook({ stage }: Scene, { id, status }: Json, least?: number): Promise<boolean> {
  if (status !== 'scheduled') return false
  const { reserve, writtenBids } = (await stage.deployment.read(`/auctions/${id}/desk`)).body
  return writtenBids.some(({ amount }: Json) => amount >= (least ?? reserve))
}

async function* checkListed(scene: Scene, sale: SaleView, entry: Json): AsyncGenerator<Verdict> {
  const id = `${sale.id}:${entry.lot}`
  const lot = sale.lots.find((one) => one.id === id) ?? {}
  const isSold = sale.purchases.some((one) => one.auctionId === id && isLive(one) && one.via !== 'second_one')
  yield check(
    'a lot that is listed below its reserve can still be sold',
    (hasLowBid(lot) || (lot.price === null && entry.onBook === true)) &&
      (isUndecided(lot) || lot.status === 'passed') &&
      !isSold &&
      lot.relistedAs === undefined,
    `${id} is ${lot.status} with its reserve ${lot.reserve}, sold: ${isSold}, relisted as ${lot.relistedAs}`,
  )

  // A spending limit can keep the listed amount below the entry's.
  if (entry.onBook) {
    yield check(
      'a top bid on the book is an entry above the public price',
      entry.price > (lot.price ?? 0) && (await hasCoveringBook(scene, lot, entry.price)),
      `${id} stands at ${lot.price}, and is listed at ${entry.price} on the book`,
    )
    return
  }

  const hasHigherMaximum = [...scene.past, scene]
    .flatMap(({ acts }) => acts)
    .some(({ body, name }) => name === 'placeBid' && body.auctionId === id && body.amount > lot.price)
  yield check(
    hasHigherMaximum
      ? 'the list of lots below their reserves reveals no maximum'
      : 'the list of lots below their reserves has the public price',
    entry.price === lot.price,
    `${id} stands at ${lot.price}, and is listed at ${entry.price}`,
  )
}

export async function* belowReserveIsTrue(scene: Scene): AsyncGenerator<Verdict> {
  const { after, before, cast, stage } = scene
  for (const sale of after.realSales) {
    const earlier = before.findSale(sale.id)
    const hasChanged = !isEqual([earlier?.lots, earlier?.purchases], [sale.lots, sale.purchases])
    if (cast.singleItems.has(sale.id) || !hasChanged) continue

    const { lots: listed } = (await stage.deployment.read(`/sales/${sale.id}/below-reserve`)).body
    for (const entry of listed) yield* checkListed(scene, sale, entry)

    // Staff may since have returned or moved a lot that was passed earlier, which its view does not show.
    const isJustPassed = ({ id, status }: Json): boolean =>
      status === 'passed' && isUndecided(before.findLot(id) ?? {})
    for (const lot of sale.lots.filter((one) => hasLowBid(one) && (isUndecided(one) || isJustPassed(one))))
      yield check(
        'a lot whose top bid is below its reserve is listed',
        listed.some((entry: Json) => `${sale.id}:${entry.lot}` === lot.id) ||
          (await hasCoveringBook(scene, lot)),
        `${lot.id} is ${lot.status} at ${lot.price}, and is missing`,
      )
  }
}
