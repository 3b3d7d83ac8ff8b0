/** Laws 4 and 6 for offers of a lot after its close. */
import type { Json } from '../steps.ts'
import { type Breach, isLive, listNew, listSoldByTimer, type Scene } from './episode.ts'
import { findAmount } from './reading.ts'

/** An accepted offer costs what it said. Any other end of an offer sells nothing. */
export function* offerIsKept(scene: Scene): Generator<Breach> {
  const { acts, after, before } = scene
  const act = acts.find(({ path }) => path.startsWith('/offers/'))
  const offer = before.offers.find(({ id }) => id === decodeURIComponent(act?.path.split('/')[2] ?? ''))
  if (act === undefined || offer === undefined) return

  const bought = listNew([...before.purchases, ...listSoldByTimer(scene)], after.purchases).filter(isLive)
  const totals = bought.map(({ total }) => total)
  const isSale = act.body.accept === true && offer.status === 'open'
  if (String(totals) !== String(isSale ? offer.total : ''))
    yield [
      'only an accepted offer sells, and at its total',
      `${offer.id} was ${offer.status} at ${offer.total}, and ${act.name} sold for [${totals}]`,
    ]
  if (isSale && after.purchases.some((one) => one.id === offer.replaces && isLive(one)))
    yield ['an accepted offer voids the purchase that it replaces', `${offer.replaces} still stands`]
}

export function* offersAreTold({ acts, after, before, mail, past, struck }: Scene): Generator<Breach> {
  if (struck) return
  const isOpen = ({ status }: Json): boolean => status === 'open'

  for (const { bidderId, id, total } of listNew(before.offers, after.offers).filter(isOpen)) {
    const address = after.findAddress(bidderId, 'news')
    const stated = mail
      .filter(({ subject, to }) => to === address && subject.startsWith('An offer for you'))
      .map(({ text }) => findAmount(text, 'Total'))
    if (address !== undefined && !stated.includes(total))
      yield ['an offer is mailed with its total', `${id} costs ${total}, and ${address} read [${stated}]`]
  }

  for (const { auctionId, bidderId, id, replaces } of before.offers.filter(isOpen)) {
    const address = after.findAddress(bidderId, 'news')
    const isTold = (messages: Scene['mail'], words: string): boolean =>
      messages.some(({ subject, to }) => to === address && subject.startsWith(words))
    const isWithdrawn = after.offers.some((one) => one.id === id && one.status === 'withdrawn')
    if (!isWithdrawn || !past.some((episode) => isTold(episode.mail, 'An offer for you'))) continue

    // The recipient needs no message if they have the lot, a newer offer of it, or the chance to bid again (RESALE5).
    const mayStillBuy =
      after.listWins(auctionId, [bidderId]).length > 0 ||
      isTold(mail, 'An offer for you') ||
      (replaces === undefined && after.findLot(auctionId)?.status === 'open') ||
      acts.some(({ name }) => name === 'reopenLot' || name === 'restartLot')
    if (!mayStillBuy && !isTold(mail, 'Offer withdrawn'))
      yield ['the recipient of a withdrawn offer is told', `${address} still holds ${id}`]
  }
}
