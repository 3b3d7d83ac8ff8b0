/** Law 6 for lots: what "My bids" and a lot's page tell each bidder about its end, against the purchases. */

import { isEqual, sortBy, sumBy, uniq } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { View } from '../stories/view.ts'
import { isLive, parseDollars, type Scene } from './episode.ts'
import { linksTo, visitAs } from './reading.ts'
import { check, type Verdict } from './verdicts.ts'

const hasEnded = ({ status }: Json): boolean => ['sold', 'passed', 'cancelled'].includes(status)

const listPurchases = (view: View, lotId: string): Json[] =>
  view.purchases.filter(({ auctionId }) => auctionId === lotId)

/** A lot that was lost or broken stays sold, but its buyer does not get it. */
const listKept = (view: View, lotId: string, readerId: string): Json[] =>
  view.listWins(lotId, [readerId]).filter(({ lost }) => !lost)

/** Each thing that a page can say, and when it is true. */
function listStatements(view: View, lot: Json, readerId: string): (readonly [RegExp, boolean])[] {
  const sold = listPurchases(view, lot.id).filter(isLive)
  const isOwn = ({ bidderId }: Json): boolean => bidderId === readerId
  return [
    [/You won|You bought/, listKept(view, lot.id, readerId).length > 0],
    [/Another bidder won/, sold.length > 0 && !sold.some(isOwn)],
    [/Purchase cancelled/, !listKept(view, lot.id, readerId).some(isOwn)],
    [/^(Not sold|Unsold)/m, sold.length === 0],
    [/^Withdrawn/m, lot.status === 'cancelled'],
    [/You are in the lead|You have been outbid/, !hasEnded(lot)],
  ]
}

function* checkWords(
  view: View,
  lot: Json,
  readerId: string,
  place: string,
  text: string,
): Generator<Verdict> {
  const quoted = `${readerId} reads about ${lot.id}: ${text.replaceAll('\n', ' / ').slice(0, 300)}`
  for (const [words, isTrue] of listStatements(view, lot, readerId))
    if (words.test(text))
      yield check(`${place} says "${words.exec(text)?.[0]}" only if it is true`, isTrue, quoted)

  const wins = listKept(view, lot.id, readerId)
  if (!wins.some(({ bidderId }) => bidderId === readerId)) return
  // Linked guests may each have bought one, and may read of their own or of both.
  const readings = [wins, wins.filter(({ bidderId }) => bidderId === readerId)]
  const amounts = text.match(/[$€][\d,]+(?:\.\d\d)?/g)?.map((amount) => parseDollars(amount)) ?? []
  const isStated = (own: readonly Json[]): boolean => {
    const units = sumBy(own, ({ quantity }) => quantity)
    const hasUnits =
      (lot.format !== 'multi_unit' && lot.multiplier === undefined) ||
      units === 1 ||
      new RegExp(`(You won|Quantity:)\\D*${units}\\b`).test(text)
    return hasUnits && amounts.includes(sumBy(own, ({ price }) => price))
  }
  yield check(
    `${place} tells a winner their units and price`,
    /You won|You bought/.test(text) && readings.some(isStated),
    `${quoted}, and bought ${wins.map(({ price, quantity }) => `${quantity} for ${price}`)}`,
  )
}

/** The guests who bid on a lot themselves, and those who have ever bought it. */
function listReaders(scene: Scene, lotId: string): string[] {
  const { after, cast, past } = scene
  const bidders = [...past, scene]
    .flatMap(({ acts }) => acts)
    .filter(({ body, name }) => name === 'placeBid' && body.auctionId === lotId)
    .map(({ actor = '' }) => cast.findId(actor))
  return uniq(
    [...bidders, ...listPurchases(after, lotId).map(({ bidderId }) => bidderId)].map((id) =>
      after.resolve(id),
    ),
  )
}

/** Fills the bids from the highest down. The earlier of two equal bids comes first. */
function* checkAllocation({ acts, after, cast }: Scene): Generator<Verdict> {
  const { body: terms, response: lot } = acts.find(({ name }) => name === 'createAuction') ?? {}
  if (lot === undefined) return
  const placed = acts.filter(({ name }) => name === 'placeBid')
  // Merged records are one bidder, who has one bid at each price (UNITS5).
  const byBidderAndPrice = new Map(
    placed.map(({ actor = '', body }) => [`${after.resolve(cast.findId(actor))} ${body.amount}`, body]),
  )
  const bids = [...byBidderAndPrice.values()]
  let left: number = terms.formatTerms.quantity
  const filled = sortBy(bids, [({ amount }) => -amount])
    .map(({ amount, quantity }) => {
      const units = Math.min(left, quantity)
      left -= units
      return { amount, units }
    })
    .filter(({ units }) => units > 0)
  const findPrice = (own: number): number =>
    terms.formatTerms.pricing === 'pay_as_bid' ? own : filled.at(-1)?.amount
  const expected = left > 0 ? 0 : sumBy(filled, ({ amount, units }) => findPrice(amount) * units)
  const charged = sumBy(listPurchases(after, lot.id), ({ price }) => price)
  yield check(
    'the units go to the highest bids',
    charged === expected,
    `${JSON.stringify(bids)} should bring ${expected}, and brought ${charged}`,
  )
}

export async function* outcomesAreTrue(scene: Scene): AsyncGenerator<Verdict> {
  const { after, before } = scene
  const describe = (view: View, id: string): unknown => [
    view.findLot(id)?.status,
    listPurchases(view, id).map(({ bidderId, price, status }) => [bidderId, price, status]),
  ]
  yield* checkAllocation(scene)
  for (const lot of after.lots) {
    const hasResult = [lot, before.findLot(lot.id) ?? lot].some(hasEnded)
    if (!hasResult || isEqual(describe(before, lot.id), describe(after, lot.id))) continue
    for (const readerId of listReaders(scene, lot.id)) {
      yield* await visitAs(scene, readerId, 'bids', (page) => {
        const lines = page.findAll((node) => node.localName === 'li' && linksTo(node, 'auction', lot.id))
        return checkWords(after, lot, readerId, '"My bids"', lines.map(({ text }) => text).join('\n'))
      })
      yield* await visitAs(scene, readerId, `auction/${encodeURIComponent(lot.id)}`, ({ text }) =>
        checkWords(after, lot, readerId, "a lot's page", text),
      )
    }
  }
}
