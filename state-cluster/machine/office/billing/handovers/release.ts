/**
 * release_purchase: lets one buyer's lots leave although money holds them, or takes that back.
 *
 * Replies: done · sale_not_found · terms_invalid (several buyers) · state_changed (a purchase is void, or a lot is lost) ·
 * balance_changed (the holds or the amount are not those that were named). Events: purchase_released.
 * Source: docs/internals/spec.md AFTER40.
 */
import {
  added,
  count,
  flag,
  list,
  mark,
  message,
  optional,
  record,
  text,
  type ValueOf,
} from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { groupedOrdersMax } from '../../../../../protocol/office/order-actions.ts'
import { type MoneyHold, moneyHolds } from '../../../../../protocol/office/order-marks.ts'
import { compact } from '../../../core/compact.ts'
import type { ApplyContext, DomainState, Reply } from '../../../core/domain.ts'
import { listBookKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import { refuse } from '../../../core/refuse.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { declareBookCommand, withStaffBook } from '../book-commands.ts'
import { livePurchasesOf } from '../cards/cover.ts'
import { bookId, ofBook, recordId } from '../ids.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { reason } from '../resale/commands.ts'
import { Clearances } from './clearance.ts'
import { releaseByEarlierRules } from './earlier-release.ts'
import { moneyHold, purchaseReleased } from './events.ts'
import { farDispute, listBuyerIds } from './troubles.ts'

const done = { ok: true, type: 'done' } as const

/** The lots of a release, beside the one that it names. These fields need `lasting_holds`. */
const reach = {
  otherIds: added(list(recordId, groupedOrdersMax)),
  /** All of the buyer's lots that are still in the house, and that money holds or staff have released. */
  isForAllLots: added(mark),
  farDisputes: added(list(farDispute)),
}
const wantedLots = record('lots to release', { bookId, purchaseId: recordId, ...reach })
type WantedLots = ValueOf<typeof wantedLots>

const planView = message('release', {
  lots: list(message('released lot', { purchaseId: text(), title: text(), holds: list(moneyHold) })),
  holds: list(moneyHold),
  amount: count,
})

type Lots = readonly [Purchase, ...Purchase[]]
type Fault = 'sale_not_found' | 'terms_invalid' | 'state_changed'

/** The first is the lot that the request names. */
function findLots(book: Book, clearances: Clearances, wanted: WantedLots): Lots | Fault {
  const { isForAllLots, otherIds = [], purchaseId } = wanted
  const named = [purchaseId, ...otherIds].map((id) => book.purchase(id))
  if (!named.every((one) => one !== undefined)) return 'sale_not_found'
  if (!named.every(isLive)) return 'state_changed'

  const [first] = named as [Purchase]
  const buyerIds = listBuyerIds(book, first.payerId)
  if (!named.every(({ payerId }) => buyerIds.includes(payerId))) return 'terms_invalid'

  const invoices = invoicesOf(book)
  const isWaiting = ({ id }: Purchase): boolean =>
    !invoices.isHandedOver(id) && !invoices.lost.has(id) && invoices.lineages.describe(id) !== 'with_carrier'
  const isConcerned = (one: Purchase): boolean =>
    invoices.setbacks.findRelease(one.id) !== undefined || clearances.measureHolds(one).length > 0
  const rest = isForAllLots ? buyerIds.flatMap((id) => livePurchasesOf(book, id)) : []
  const others = new Set([...named, ...rest.filter(isWaiting).filter(isConcerned)])
  others.delete(first)
  return [first, ...others]
}

function planRelease(clearances: Clearances, purchases: Lots): ValueOf<typeof planView> {
  const lots = purchases.map((purchase) => ({
    purchaseId: purchase.id,
    title: purchase.title,
    holds: clearances.measureHolds(purchase).map(({ hold }) => hold),
  }))
  const holds = moneyHolds.filter((hold) => lots.some((lot) => lot.holds.includes(hold)))
  return { lots, holds, amount: clearances.sumAtStake(purchases) }
}

interface ReleasePurchase extends WantedLots {
  readonly isReleased: boolean
  readonly subject: SubjectId
  readonly reason?: string
  /** What staff saw. */
  readonly holds?: readonly MoneyHold[]
  readonly amount?: number
}

function isAsSeen(plan: ValueOf<typeof planView>, { amount, holds }: ReleasePurchase): boolean {
  const hasSameHolds = moneyHolds.every(
    (one) => (holds ?? plan.holds).includes(one) === plan.holds.includes(one),
  )
  return hasSameHolds && (amount ?? plan.amount) === plan.amount
}

function release(context: ApplyContext, book: Book, command: ReleasePurchase): Reply {
  const { farDisputes, isReleased, reason, subject: by } = command
  const { lost, setbacks } = invoicesOf(book)
  const clearances = new Clearances(context.state, book, farDisputes)
  const lots = findLots(book, clearances, command)
  if (typeof lots === 'string') return refuse(lots)
  if (isReleased && lots.some(({ id }) => lost.has(id))) return refuse('state_changed')
  if (isReleased && !isAsSeen(planRelease(clearances, lots), command)) return refuse('balance_changed')

  const isNews = (lot: Purchase): boolean =>
    isReleased ? !clearances.find(lot).isReleased : setbacks.findRelease(lot.id) !== undefined
  const events = lots.filter(isNews).map((lot) => ({
    ...compact({ purchaseId: lot.id, isReleased, by, reason }),
    ...(isReleased &&
      compact({ covers: clearances.measureHolds(lot), farDisputes: farDisputes?.map(({ key }) => key) })),
  }))
  for (const event of events) book.write(context, purchaseReleased, event)
  return done
}

export const releasePurchaseCommand = declareBookCommand(
  'release_purchase',
  833,
  { purchaseId: recordId, isReleased: flag, reason: optional(reason) },
  { ...reach, holds: added(list(moneyHold, moneyHolds.length)), amount: added(count) },
).inBook(withStaffBook, {
  ignored: ['farDisputes'],
  run: (context, book, command): Reply =>
    (context.state.group.has('lasting_holds') ? release : releaseByEarlierRules)(context, book, command),
})

function previewRelease(state: DomainState, wanted: WantedLots): ValueOf<typeof planView> | undefined {
  const book = state.books.get(wanted.bookId)
  if (book === undefined) return undefined
  const clearances = new Clearances(state, book, wanted.farDisputes)
  const lots = findLots(book, clearances, wanted)
  return typeof lots === 'string' ? undefined : planRelease(clearances, lots)
}

/** What a release would cover. `undefined` if the purchases are not one buyer's live ones. It needs `lasting_holds`. */
export const releasePlan = readOfGroup({
  code: 834,
  args: wantedLots,
  answer: optional(planView),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run: ({ state }, wanted) => previewRelease(state, wanted),
})
