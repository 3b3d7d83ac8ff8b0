/**
 * Laws 3, 4 and 14 for a lot that had ended and runs again, whichever request caused that.
 *
 * A reopened lot has only its bids, so all work on its result since the hammer is lost. That is right only if there was
 * no such work, or if staff named this one lot and that work.
 */

import type { Json } from '../steps.ts'
import { sumInvoice } from './bills.ts'
import { type Episode, isLive, listNew, listPayments, type Scene, sumNet } from './episode.ts'
import { isRunning } from './match-notices.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

export const reopeningRules = {
  left: 'a lot that has left is not put up again',
  cancelled: 'a cancelled result stays cancelled',
  corrected: 'a corrected result stays corrected',
  writtenOff: 'a reopening discards no write-off',
  paid: 'undoing a close takes back no paid lot',
}

/** By rule, the words in a request's `override` with which staff ask for that work to be undone. */
const overrides: Readonly<Record<string, readonly string[]>> = {
  [reopeningRules.left]: ['collected', 'shipping'],
  [reopeningRules.cancelled]: ['cancelled'],
  [reopeningRules.corrected]: ['corrected', 'resold'],
  [reopeningRules.writtenOff]: ['written_off'],
}

const isReopened = ({ after, before }: Episode, lotId: string): boolean => {
  const earlier = before.findLot(lotId)
  const now = after.findLot(lotId)
  return earlier !== undefined && now !== undefined && !isRunning(earlier) && isRunning(now)
}

/** The purchases of the lot since it last ran, oldest first, as they were before this episode. */
function listResults({ before, past }: Scene, lotId: string): Json[] {
  const lastRan = past.findLastIndex((episode) => isRunning(episode.before.findLot(lotId) ?? {}))
  return past
    .slice(Math.max(0, lastRan))
    .flatMap((episode) => listNew(episode.before.purchases, episode.after.purchases))
    .filter(({ auctionId }) => auctionId === lotId)
    .flatMap(({ id }) => before.findPurchase(id) ?? [])
}

const hasLeft = ({ before }: Scene, { collectedAt, id }: Json): boolean =>
  collectedAt !== undefined ||
  before.orders.some(({ purchaseId, withCarrier }) => purchaseId === id && withCarrier)

/**
 * Whether closing the lot again would give another result. A merge or a link replaces a purchase too, but the lot's bids
 * follow those.
 */
function differsFrom({ before }: Scene, first: Json, now: Json): boolean {
  if (first.via === 'after_sale' || now.price !== first.price) return true
  return !before.shareBill(now.saleId, first.bidderId, now.bidderId)
}

/** The rules that a reopening of the lot would break, each with its evidence. */
function listLaterWork(scene: Scene, lotId: string): Map<string, string> {
  const { before } = scene
  const work = new Map<string, string>()
  const results = listResults(scene, lotId)
  const [first] = results
  const standing = results.filter(isLive)
  if (first !== undefined && standing.length === 0)
    work.set(reopeningRules.cancelled, `${first.id} was cancelled`)

  for (const purchase of standing) {
    const { id, invoiceId, price } = purchase
    if (hasLeft(scene, purchase)) work.set(reopeningRules.left, `${id} had been handed over`)
    if (differsFrom(scene, first, purchase))
      work.set(reopeningRules.corrected, `${first.id} at ${first.price} had become ${id} at ${price}`)

    const invoice = before.findInvoice(invoiceId)
    if (invoice === undefined) continue
    if (invoice.writtenOff > 0) work.set(reopeningRules.writtenOff, `${invoiceId} had a write-off`)
    if (sumNet(listPayments([invoice])) > 0 && sumInvoice(invoice) <= 0)
      work.set(reopeningRules.paid, `${invoiceId} was paid`)
  }
  return work
}

/** Looks at each lot that the move has reopened, or has asked to reopen. A lot that stays closed counts as a check too. */
function* checkRules(scene: Scene, rules: readonly string[]): Generator<Verdict> {
  const { acts, before, refusals } = scene
  const requests = [...acts, ...refusals].filter(({ path }) => path.endsWith('/reopen'))

  for (const { id } of before.lots.filter((lot) => !isRunning(lot))) {
    const [saleId] = id.split(':')
    const single = requests.find(({ path }) => decodeURIComponent(path) === `/auctions/${id}/reopen`)
    const isOfWholeSale = requests.some(({ path }) => path === `/sales/${saleId}/reopen`)
    if (single === undefined && !isOfWholeSale && !isReopened(scene, id)) continue

    for (const [rule, evidence] of listLaterWork(scene, id)) {
      // The clerk may undo the latest hammer after a payment, because a saved card may be charged at that hammer.
      if (!rules.includes(rule) || (rule === reopeningRules.paid && !isOfWholeSale)) continue
      const isOverridden = overrides[rule]?.some((word) => single?.body.override?.includes(word))
      if (isOverridden) yield exempt(rule, 'staff named the lot and the work to undo')
      else yield check(rule, !isReopened(scene, id), `${evidence}, and ${id} runs again`)
    }
  }
}

export const reopeningKeepsCorrections = (scene: Scene): Generator<Verdict> =>
  checkRules(scene, [reopeningRules.cancelled, reopeningRules.corrected])

export const reopeningMovesNoMoneyUnseen = (scene: Scene): Generator<Verdict> =>
  checkRules(scene, [reopeningRules.writtenOff, reopeningRules.paid])

export const lotThatLeftStaysSold = (scene: Scene): Generator<Verdict> =>
  checkRules(scene, [reopeningRules.left])
