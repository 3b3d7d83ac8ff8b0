/** Laws 4 and 6 for offers of a lot after its close. */

import type { Json } from '../steps.ts'
import { isLive, listNew, listSoldByTimer, type Scene } from './episode.ts'
import { isMail } from './mail-kinds.ts'
import { findAmount } from './reading.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

/** An accepted offer costs what it said. Any other end of an offer sells nothing. */
export function* offerIsKept(scene: Scene): Generator<Verdict> {
  const { acts, after, before } = scene
  const act = acts.find(({ path }) => path.startsWith('/offers/'))
  const offer = before.offers.find(({ id }) => id === decodeURIComponent(act?.path.split('/')[2] ?? ''))
  if (act === undefined || offer === undefined) return

  const bought = listNew([...before.purchases, ...listSoldByTimer(scene)], after.purchases).filter(isLive)
  const totals = bought.map(({ total }) => total)
  const isSale = act.body.accept === true && offer.status === 'open'
  yield check(
    'only an accepted offer sells, and at its total',
    String(totals) === String(isSale ? offer.total : ''),
    `${offer.id} was ${offer.status} at ${offer.total}, and ${act.name} sold for [${totals}]`,
  )
  if (isSale && offer.replaces !== undefined)
    yield check(
      'an accepted offer voids the purchase that it replaces',
      !after.purchases.some((one) => one.id === offer.replaces && isLive(one)),
      `${offer.replaces} still stands`,
    )
}

export function* offersAreTold({ acts, after, before, mail, past, struck }: Scene): Generator<Verdict> {
  if (struck) return
  const isOpen = ({ status }: Json): boolean => status === 'open'

  for (const { bidderId, id, total } of listNew(before.offers, after.offers).filter(isOpen)) {
    const address = after.findAddress(bidderId, 'news')
    const stated = mail
      .filter((one) => one.to === address && isMail(one, 'offer'))
      .map(({ text }) => findAmount(text, 'Total'))
    if (address !== undefined)
      yield check(
        'an offer is mailed with its total',
        stated.includes(total),
        `${id} costs ${total}, and ${address} read [${stated}]`,
      )
  }

  for (const { auctionId, bidderId, id, replaces } of before.offers.filter(isOpen)) {
    const address = after.findAddress(bidderId, 'news')
    const isTold = (messages: Scene['mail'], kind: 'offer' | 'offerWithdrawn'): boolean =>
      messages.some((one) => one.to === address && isMail(one, kind))
    const isWithdrawn = after.offers.some((one) => one.id === id && one.status === 'withdrawn')
    if (!isWithdrawn || !past.some((episode) => isTold(episode.mail, 'offer'))) continue

    // The recipient needs no message if they have the lot, a newer offer of it, or the chance to bid again (RESALE5).
    const mayStillBuy =
      after.listWins(auctionId, [bidderId]).length > 0 ||
      isTold(mail, 'offer') ||
      (replaces === undefined && after.findLot(auctionId)?.status === 'open') ||
      acts.some(({ name }) => name === 'reopenLot' || name === 'restartLot')
    const rule = 'the recipient of a withdrawn offer is told'
    if (mayStillBuy) yield exempt(rule, 'they can still buy the lot')
    else yield check(rule, isTold(mail, 'offerWithdrawn'), `${address} still holds ${id}`)
  }
}
