/**
 * Answers "may this lot leave?" for packing, delivery and the desk. No other code decides that.
 *
 * Source: docs/internals/spec.md AFTER34, AFTER39 to AFTER41.
 */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import {
  type BookHold,
  isPaymentHold,
  type MoneyHold,
  type PaymentHold,
} from '../../../../../protocol/office/order-marks.ts'
import type { DomainState } from '../../../core/domain.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { type LotDebt, LotDebts } from './debts.ts'
import { judgeByEarlierRules } from './earlier-holds.ts'
import { findUncoveredTrouble } from './earlier-troubles.ts'
import type { MeasuredHold } from './events.ts'
import { listMoneyHolds, type Verdict } from './hold-rules.ts'
import { listSetOffs, type SetOff } from './set-offs.ts'
import type { Release } from './setbacks.ts'
import { type FarDispute, findTrouble, sumAmounts, sumDebts, type Trouble } from './troubles.ts'

export interface Clearance extends Pick<Verdict, 'due' | 'isReleased' | 'lateDebt'> {
  /** Absent if the lot may leave. */
  readonly refusal: BookHold | 'void' | 'handed_over' | undefined
  /** Why the lot does not count as paid. It stays after a release or a handover. */
  readonly hold: PaymentHold | undefined
  /** What staff wrote, if `refusal` is their hold. */
  readonly holdReason?: string | undefined
}

/** Use it for one read or command only, and not across a write. */
export class Clearances {
  readonly hasLastingHolds: boolean
  private readonly debts: LotDebts
  private readonly hasHeldLots: boolean
  private readonly hasKeptResults: boolean
  private readonly farDisputes: readonly FarDispute[]
  private readonly troubles = new Map<SubjectId, Trouble>()

  /** A book cannot see other sales, so the caller supplies `farDisputes`. With any, ask only about their buyer's lots. */
  constructor(state: DomainState, book: Book, farDisputes: readonly FarDispute[] = []) {
    this.debts = new LotDebts(book)
    this.hasHeldLots = state.group.has('held_lots')
    this.hasLastingHolds = state.group.has('lasting_holds')
    this.hasKeptResults = state.group.has('kept_results')
    this.farDisputes = farDisputes
  }

  find(purchase: Purchase): Clearance {
    const { id } = purchase
    const invoices = invoicesOf(this.debts.book)
    if (!isLive(purchase))
      return { refusal: 'void', hold: undefined, due: 0, isReleased: invoices.lineages.get(id).isReleased }

    const verdict = this.hasLastingHolds
      ? this.judge(purchase)
      : judgeByEarlierRules(this.debts, purchase, this.hasHeldLots)
    const { holds, staffHold, unreleased, ...rest } = verdict
    const isLost = invoices.lost.has(id)
    const facts = { hold: isLost ? 'lost' : holds.find((one) => isPaymentHold(one)), ...rest } as const

    if (invoices.isHandedOver(id)) return { refusal: 'handed_over', ...facts }
    if (isLost) return { refusal: 'lost', ...facts }
    if (staffHold !== undefined) return { refusal: 'staff', holdReason: staffHold.reason, ...facts }
    return { refusal: unreleased[0], ...facts }
  }

  /** All that a release of the lot would lift now, the gravest first. */
  measureHolds(purchase: Purchase): MeasuredHold[] {
    return this.measure(purchase, this.debts.measure(purchase))
  }

  /** What the house risks if one buyer's lots leave. Money that holds several of them counts once. */
  sumAtStake(purchases: readonly [Purchase, ...Purchase[]]): Amount {
    const { disputed, lost, payerIds, shipping } = this.findTrouble(purchases[0].payerId)
    const debt = sumDebts(this.debts, payerIds)
    const own = purchases.map((purchase) => {
      const { cost, due, isWrittenOff } = this.debts.measure(purchase)
      return isWrittenOff ? cost : due
    })
    const recalled = this.farDisputes.filter(({ isOwedHere }) => isOwedHere).map(({ amount }) => amount)
    const far = this.farDisputes.filter(({ isOwedHere }) => !isOwedHere).map(({ amount }) => amount)
    return sumAmounts([Math.min(debt, sumAmounts([...own, shipping, lost, ...recalled])), disputed, ...far])
  }

  /** The field `setOffs` of a view. */
  viewSetOffs(payerId: SubjectId): { setOffs?: SetOff[] } {
    const setOffs = this.hasLastingHolds ? listSetOffs(this.debts.book, payerId) : []
    return setOffs.length === 0 ? {} : { setOffs }
  }

  /** For a release from before `lasting_holds`. */
  owesOnlyShipping(purchase: Purchase): boolean {
    return judgeByEarlierRules(this.debts, purchase, this.hasHeldLots).holds[0] === 'shipping'
  }

  findTrouble(payerId: SubjectId): Trouble {
    const find = this.hasKeptResults ? findTrouble : findUncoveredTrouble
    const trouble = this.troubles.get(payerId) ?? find(this.debts, payerId)
    this.troubles.set(payerId, trouble)
    return trouble
  }

  private judge(purchase: Purchase): Verdict {
    const { setbacks, staffHolds } = invoicesOf(this.debts.book)
    const debt = this.debts.measure(purchase)
    const measured = this.measure(purchase, debt)
    const release = setbacks.findRelease(purchase.id)
    const unreleased = measured
      .filter((one) => release === undefined || !this.isCovered(purchase, one, release))
      .map(({ hold }) => hold)

    const isUnpaidAgain = release !== undefined && unreleased.includes('unpaid')
    const isChargedBack = unreleased.includes('disputed') && this.hasLostDispute(purchase.payerId)
    return {
      due: debt.due,
      holds: measured.map(({ hold }) => hold),
      unreleased,
      isReleased: release !== undefined && unreleased.length === 0,
      staffHold: staffHolds.find(purchase.auctionId),
      ...(isChargedBack && { lateDebt: 'disputed' }),
      ...(isUnpaidAgain && { lateDebt: 'unpaid' }),
    }
  }

  private measure(purchase: Purchase, debt: LotDebt): MeasuredHold[] {
    const { disputed, lost, shipping } = this.findTrouble(purchase.payerId)
    const isDisputed = disputed > 0 || this.farDisputes.some(({ isLost }) => !isLost)
    const { book } = this.debts
    const holds = listMoneyHolds({ book, purchase, isDisputed, hasUnpaidShipping: shipping > 0, ...debt })
    // Once the bank has decided, the lot's own debt is the better explanation.
    if (!isDisputed && this.hasLostDispute(purchase.payerId)) holds.push('disputed')

    const amounts: Readonly<Record<MoneyHold, Amount>> = {
      credited: 0,
      disputed: sumAmounts([disputed, lost, this.sumFarDisputes()]),
      written_off: debt.cost,
      unmatched: debt.due,
      unpaid: debt.due,
      shipping,
    }
    return holds.map((hold) => ({ hold, amount: amounts[hold] }))
  }

  /** A release from before `lasting_holds` names nothing, so it covers what had happened in its book by then. */
  private isCovered(purchase: Purchase, { amount, hold }: MeasuredHold, release: Release): boolean {
    const { book } = this.debts
    const { covers, farDisputes = [], isForShipping, purchaseId } = release.event
    const wasNamed = covers?.some((one) => one.hold === hold && one.amount >= amount)
    if (!(wasNamed ?? (!isForShipping || hold === 'shipping'))) return false

    const { payerIds } = this.findTrouble(purchase.payerId)
    if (invoicesOf(book).setbacks.hasHappenedSince(release, hold, payerIds)) return false
    if (hold === 'disputed') return this.farDisputes.every(({ key }) => farDisputes.includes(key))
    return hold === 'shipping' || purchase.total <= (book.purchase(purchaseId) as Purchase).total
  }

  private hasLostDispute(payerId: SubjectId): boolean {
    return this.findTrouble(payerId).lost > 0 || this.farDisputes.some(({ isLost }) => isLost)
  }

  private sumFarDisputes(): Amount {
    return sumAmounts(this.farDisputes.map(({ amount }) => amount))
  }
}
