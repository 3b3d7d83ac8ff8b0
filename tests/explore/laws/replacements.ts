/** Laws 3 and 4: what a correction, a merge, a link or a reissue may change. */

import { isEqual, sumBy } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { View } from '../stories/view.ts'
import { sumTotals } from './bills.ts'
import { isLive, listNew, listSoldByTimer, type Scene } from './episode.ts'
import { check, type Verdict } from './verdicts.ts'

/** Each fact of a purchase, with the fields of a request that name it. */
const purchaseFacts: Readonly<Record<string, readonly string[]>> = {
  price: ['price', 'amount', 'quantity', 'results'],
  premiumBasisPoints: ['premiumBasisPoints', 'results'],
  value: ['value', 'item'],
  chargeClass: ['chargeClass', 'charges'],
  consignorId: ['private'],
  collectedAt: [],
}

const joinsPeople = /^(merge|link|unlink)/

/** The earlier invoice of the same payer that had this line's lot. A lot that staff gave to another buyer is a new debt. */
function findEarlierInvoice(scene: Scene, invoice: Json, line: Json): Json {
  const { after, before, past } = scene
  const isOfLine = ({ id }: Json): boolean => id === line.purchaseId
  const purchase = after.purchases.find(isOfLine)
  const then = past.find((episode) => episode.after.purchases.some(isOfLine)) ?? scene
  const isCorrection = then.acts.some(({ name }) => name === 'correctPurchase')
  const isSamePayer = (id: string): boolean =>
    isCorrection
      ? id === purchase?.payerId
      : [then.after, after].every((view) => view.shareBill(invoice.saleId, id, invoice.bidderId))
  return before.invoices.findLast(
    ({ bidderId, lines }) =>
      isSamePayer(bidderId) &&
      lines.some(
        ({ purchaseId }: Json) => purchaseId && [purchase?.id, purchase?.replaces].includes(purchaseId),
      ),
  )
}

export function* replacementInherits(scene: Scene): Generator<Verdict> {
  const { acts, after, before, struck } = scene
  const isNamed = (fields: readonly string[]): boolean =>
    struck !== undefined || acts.some(({ body }) => fields.some((field) => field in body))
  for (const purchase of listNew(before.purchases, after.purchases).filter(isLive)) {
    const old = before.purchases.find((one) => isLive(one) && one.id === purchase.replaces)
    if (old === undefined || !after.shareBill(old.saleId, old.payerId, purchase.payerId)) continue
    // Staff named the price of an offer when they made it.
    const offer = before
      .findSale(old.saleId)
      ?.offers.find(({ id }) => acts.some(({ path }) => decodeURIComponent(path) === `/offers/${id}/answer`))
    const expected = { ...old, price: offer?.price ?? old.price }
    for (const [fact, fields] of Object.entries(purchaseFacts))
      if (!isNamed(fields) && (expected[fact] ?? purchase[fact]) !== undefined)
        yield check(
          `a purchase keeps its ${fact}`,
          isEqual(expected[fact], purchase[fact]),
          `${old.id} had ${old[fact]}, and ${purchase.id} has ${purchase[fact]}`,
        )
  }
  for (const invoice of listNew(before.invoices, after.invoices)) {
    const earlier = invoice.lines.map((line: Json) => findEarlierInvoice(scene, invoice, line))
    if (earlier.length > 0 && !earlier.includes(undefined))
      yield check(
        'an invoice keeps its due date',
        earlier.some((old: Json) => old.dueAt === invoice.dueAt),
        `${invoice.id} replaces ${earlier[0].id}, and has another due date`,
      )
  }
  for (const { id, paddles, people } of before.realSales)
    for (const { bidderId, taxExempt } of paddles) {
      const paddle = after.findPaddle(id, bidderId)
      if (paddle === undefined || paddle.linkedTo || isNamed(['taxExempt', 'people', 'name'])) continue
      // A merge that only moves purchases closes the paddle. The tax exemption then stays with each purchase.
      if (taxExempt && after.isApproved(id, bidderId) && !before.findPaddle(id, bidderId).linkedTo)
        yield check(
          'a paddle keeps its exemption',
          paddle.taxExempt === true,
          `${bidderId} was exempt from tax in ${id}`,
        )
      const { notes } = people.find((one) => one.id === bidderId) ?? {}
      const now = after.findSale(id)?.people.find((one) => one.id === after.resolve(bidderId))
      if (notes && now)
        yield check(
          'a guest keeps their notes',
          now.notes?.includes(notes),
          `${bidderId} had "${notes}" in ${id}`,
        )
    }
}

/** Compares each number of a preview with the response to the real request. */
function* checkNumbers(preview: Json, effect: Json, place: string): Generator<Verdict> {
  if (typeof preview === 'number' && typeof effect === 'number')
    yield check(
      'a preview shows the result',
      preview === effect,
      `${place} was previewed as ${preview}, and is ${effect}`,
    )
  if (Object(preview) === preview && Object(effect) === effect)
    for (const key of Object.keys(preview)) yield* checkNumbers(preview[key], effect[key], `${place}.${key}`)
}

const sumOwed = ({ realSales }: View): number => sumBy(realSales, ({ totals }) => totals.total ?? 0)

export function* previewIsEffect(scene: Scene): Generator<Verdict> {
  const { acts, after, before } = scene
  for (const { name, preview, response } of acts) {
    // The response to a swap describes how to undo it, so it differs from the preview.
    if (name !== 'swapPaddles') yield* checkNumbers(preview, response, name)
    if (!joinsPeople.test(name) && name !== 'reissueInvoice') continue
    const change = sumOwed(after) - sumOwed(before) - sumTotals(listSoldByTimer(scene))
    yield check(
      `${name} changes no price`,
      change === 0 || new RegExp(`\\b${Math.abs(change)}\\b`).test(JSON.stringify(preview ?? '')),
      `buyers owed ${sumOwed(before)}, and now owe ${sumOwed(after)}`,
    )
  }
}
