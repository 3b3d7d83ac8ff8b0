/** Law 16: whatever the independent seller does, nobody else is bound by it. */

import { isEqual, pick, sumBy } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { View } from '../stories/view.ts'
import { isCarried, isLive, listNew, listPayments, type Scene } from './episode.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

const details = ['name', 'email', 'phone', 'postalAddress', 'mailOptOut', 'interestNotices']

const listPaddles = ({ sales }: View): string[] =>
  sales.flatMap(({ id, paddles }) => paddles.map(({ bidderId }) => `${bidderId} in ${id}`))

const listMoney = ({ sales }: View): Json[] =>
  listPayments(sales.flatMap(({ invoices }) => invoices)).filter((payment) => !isCarried(payment))

/** Freight, gifts and other charges beside the lots, invoiced or not. */
const sumExtras = ({ sales }: View): number =>
  sumBy(sales, ({ totals }) =>
    sumBy(['shipping', 'donations', 'items', 'other'], (kind) => totals[kind] ?? 0),
  )

/** The buyer's own bid has won, or an earlier purchase of theirs has become no dearer. */
function isAgreed({ before }: Scene, purchase: Json): boolean {
  const { hasConsent, payerId, replaces, total, via } = purchase
  if (replaces === undefined) return via === 'hammer' && hasConsent
  return before.purchases.some((old) => old.id === replaces && old.payerId === payerId && old.total >= total)
}

export function* sellerBindsNobody(scene: Scene): Generator<Verdict> {
  const { acts, after, before } = scene
  if (acts.length === 0 || acts.some(({ actor }) => actor !== 'sol')) return
  const { hasFee } = scene.cast.setUp
  const deed = acts.map(({ name }) => name).join(', ')

  const paddles = listPaddles(after).filter((one) => !listPaddles(before).includes(one))
  yield check('an independent seller gives nobody a paddle', paddles.length === 0, `${deed} added ${paddles}`)

  for (const [id, person] of Object.entries(before.people))
    yield check(
      "an independent seller changes nobody's record",
      isEqual(pick(person ?? {}, details), pick(after.people[id] ?? {}, details)),
      `${deed} changed ${id}`,
    )

  const money = listNew(listMoney(before), listMoney(after))
  const moneyRule = 'an independent seller records no money'
  if (hasFee) yield check(moneyRule, money.length === 0, `${deed} recorded ${money[0]?.id}`)
  else if (money.length > 0) yield exempt(moneyRule, 'without a fee, the seller collects the money')

  for (const { bidCount, id, price, status } of before.lots) {
    const later = after.findLot(id)
    if (status !== 'open' || later?.status !== 'open') continue
    yield check(
      'an independent seller moves no bid',
      later.bidCount === bidCount && later.price === price,
      `${deed} took ${id} from ${price} to ${later.price}`,
    )
  }

  const rule = 'an independent seller raises no debt'
  yield check(rule, sumExtras(after) <= sumExtras(before), `${deed} added a charge`)
  for (const purchase of listNew(before.purchases, after.purchases).filter(isLive))
    yield check(rule, isAgreed(scene, purchase), `${deed} made ${purchase.payerId} owe ${purchase.total}`)
}
