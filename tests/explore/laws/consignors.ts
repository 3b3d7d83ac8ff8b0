/** Laws 3 and 4 for consignors: a lot keeps its owner and a purchase its terms, whatever happens to the register later. */

import { isEqual, sum } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { View } from '../stories/view.ts'
import { type Episode, isLive, listNew, type Scene } from './episode.ts'
import { check, type Verdict } from './verdicts.ts'

export const consignorRules = {
  listed: "a lot stays on its consignor's statement",
  proceeds: "a lot's proceeds go to nobody but its consignor",
  copied: 'a copied or moved lot keeps its consignor',
  inherited: 'a replacement keeps its commission terms',
  present: "a new sale has its consignor's present terms",
  repriced: 'a commission changes only if staff ask for that',
}

/**
 * The consignor whose statement lists the lot, or the copy that stands for it after a relisting. An independent seller has
 * statements too, but is no consignor.
 */
function findOwner(view: View, lotId: string): string | undefined {
  const { consignors, realSales } = view
  const statement = realSales
    .flatMap(({ statements }) => statements)
    .find(({ lots }) => lots.some(({ auctionId }: Json) => auctionId === lotId))
  const copyId = view.lots.find(({ id }) => id === lotId)?.relistedAs
  if (statement === undefined && copyId !== undefined) return findOwner(view, copyId)

  return consignors.find(({ id }) => id === statement?.consignorId)?.id
}

/** Whether staff changed a consignor's code or name, and said that some lots do not follow (CONSIGN12). */
const releasesLots = ({ acts }: Episode): boolean =>
  acts.some(
    ({ body, name }) =>
      name === 'changeConsignor' &&
      (body.code ?? body.name) !== undefined &&
      (body.lotsFollow ?? true) !== true,
  )

/** No story edits a lot's private fields, so its first consignor is its owner until staff release it. */
function findFirstOwner(scene: Scene, lotId: string): string | undefined {
  const episodes = [...scene.past, scene]
  const views = episodes.slice(episodes.findLastIndex(releasesLots) + 1).map(({ before }) => before)
  return views.map((view) => findOwner(view, lotId)).find((id) => id !== undefined)
}

/** The sale from which a copy or a move takes its lots is the one in which it was asked for. */
function* checkCopies({ acts, after, before, saleId }: Scene): Generator<Verdict> {
  if (!acts.some(({ name }) => name === 'copySale' || name === 'moveLots')) return
  const owners = (before.findSale(saleId)?.lots ?? []).map(({ id }) => findOwner(before, id))
  for (const { id } of listNew(before.lots, after.lots)) {
    const owner = findOwner(after, id)
    if (owners.some((one) => one !== undefined))
      yield check(consignorRules.copied, owners.includes(owner), `${id} belongs to ${owner ?? 'nobody'}`)
  }
}

export function* lotKeepsConsignor(scene: Scene): Generator<Verdict> {
  const { after } = scene
  for (const { id } of after.lots) {
    const owner = findFirstOwner(scene, id)
    // An erased person leaves the register.
    if (!after.consignors.some((one) => one.id === owner)) continue

    const now = findOwner(after, id)
    yield check(consignorRules.listed, now === owner, `${id} was ${owner}'s, and is ${now ?? 'nobody'}'s`)
    for (const { auctionId, consignorId } of after.purchases.filter(isLive))
      if (auctionId === id && consignorId !== undefined)
        yield check(
          consignorRules.proceeds,
          consignorId === owner,
          `${id} is ${owner}'s, and pays ${consignorId}`,
        )
  }
  yield* checkCopies(scene)
}

/** Each rate applies to its part of the price. The sum is rounded once, raised to the minimum and capped at the price. */
function computeCommission({ bands, minimum = 0 }: Json, price: number): number {
  const parts = bands.map(({ basisPoints, from }: Json, at: number) => {
    const upTo = Math.min(price, bands[at + 1]?.from ?? price)
    return Math.max(0, upTo - from) * basisPoints
  })
  return Math.min(price, Math.max(minimum, Math.round(sum(parts) / 10_000)))
}

const findPresentTerms = ({ consignors }: View, { consignorId }: Json): Json =>
  consignors.find(({ id }) => id === consignorId)?.commission

const asksToReprice = ({ acts }: Episode, { consignorId, saleId }: Json): boolean =>
  acts.some(
    ({ body, name, response }) =>
      name === 'changeConsignor' && response.id === consignorId && body.repriceSaleId === saleId,
  )

/** The purchase that this one replaces, if both have the same consignor. */
function findReplaced(view: View, purchase: Json): Json {
  const replaced = view.findPurchase(purchase.replaces)
  return replaced?.consignorId === purchase.consignorId ? replaced : undefined
}

/** The terms that the purchase got when it was sold, or when staff last repriced it. */
function findTerms(scene: Scene, purchase: Json): Json {
  const isSetIn = (episode: Episode): boolean => {
    const earlier = episode.before.findPurchase(purchase.id)
    const now = episode.after.findPurchase(purchase.id)
    if (now === undefined) return false
    return earlier?.commission !== now.commission || (isLive(now) && asksToReprice(episode, now))
  }
  const episode = [...scene.past, scene].findLast(isSetIn)
  if (episode === undefined) return undefined

  const isNew = episode.before.findPurchase(purchase.id) === undefined
  const replaced = isNew ? findReplaced(episode.after, purchase) : undefined
  return replaced === undefined ? findPresentTerms(episode.after, purchase) : findTerms(scene, replaced)
}

const follows = (terms: Json, { commission, price }: Json): boolean =>
  terms !== undefined && commission === computeCommission(terms, price)

const listConsigned = (view: View): Json[] =>
  view.purchases.filter((purchase) => findPresentTerms(view, purchase) !== undefined)

export function* purchaseKeepsTerms(scene: Scene): Generator<Verdict> {
  const { after, before } = scene
  for (const purchase of listNew(before.purchases, listConsigned(after))) {
    const { commission, id, price } = purchase
    const replaced = findReplaced(after, purchase)
    const terms = findTerms(scene, purchase)
    const detail = `${id} at ${price} has a commission of ${commission}, under the terms ${JSON.stringify(terms)}`
    if (replaced === undefined) yield check(consignorRules.present, follows(terms, purchase), detail)
    // A commission that was already wrong has been judged in its own episode.
    else if (follows(terms, replaced)) yield check(consignorRules.inherited, follows(terms, purchase), detail)
  }
}

export function* commissionChangesOnRequest(scene: Scene): Generator<Verdict> {
  const { after, before, struck } = scene
  const hasNewRegister = !isEqual(before.consignors, after.consignors)
  for (const earlier of listConsigned(before).filter(isLive)) {
    const now = after.findPurchase(earlier.id)
    if (now === undefined || (now.commission === earlier.commission && !hasNewRegister)) continue

    const isKept = now.commission === earlier.commission
    const isRepriced = follows(findPresentTerms(after, now), now)
    // A request that met a fault has no response, and may or may not have counted.
    const holds = asksToReprice(scene, now) ? isRepriced : isKept || (struck !== undefined && isRepriced)
    yield check(
      consignorRules.repriced,
      holds,
      `the commission of ${now.id} was ${earlier.commission}, and is ${now.commission}`,
    )
  }
}
