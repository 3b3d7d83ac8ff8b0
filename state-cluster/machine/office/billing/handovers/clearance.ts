/**
 * Answers "may this lot leave?" for packing, delivery and the desk. No other code decides that.
 *
 * Source: docs/internals/spec.md AFTER34, AFTER39.
 */
import type { Amount } from '../../../../../protocol/money.ts'
import type { Position } from '../../../../../protocol/office/billing/position-terms.ts'
import { isPaymentHold, type LotHold, type PaymentHold } from '../../../../../protocol/office/order-marks.ts'
import type { DomainState } from '../../../core/domain.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { findParking } from '../cards/cover.ts'
import type { Return } from '../cards/records.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { type LotDebt, LotDebts } from './debts.ts'
import { listLotDisputes } from './disputes.ts'

export interface Clearance {
  /** Absent if the lot may leave. */
  readonly refusal: LotHold | 'void' | 'handed_over' | undefined
  /** Why the lot does not count as paid. It stays after a release or a handover. */
  readonly hold: PaymentHold | undefined
  readonly due: Amount
  /** Staff have released the lot, and no graver hold has overtaken that. */
  readonly isReleased: boolean
  /** What staff wrote, if `refusal` is their hold. */
  readonly holdReason?: string | undefined
}

interface JudgedLot extends LotDebt {
  readonly debts: LotDebts
  readonly purchase: Purchase
  /** Open or lost. */
  readonly disputes: readonly Return[]
  readonly owesShipping: boolean
}

type HoldRule = (lot: JudgedLot) => LotHold | undefined

const holdsNothing: HoldRule = () => undefined

/** How each part of the payer's position holds a lot, the gravest first. A new part does not compile until it has a rule. */
const holdRules: Readonly<Record<keyof Position, HoldRule>> = {
  disputed: (lot) => (isAtStake(lot) ? 'disputed' : undefined),
  writtenOff: ({ isWrittenOff }) => (isWrittenOff ? 'written_off' : undefined),
  waiting: ({ debts, due, purchase }) =>
    due > 0 && findParking(debts.book, [purchase]) ? 'unmatched' : undefined,
  toAsk({ due, owesShipping }) {
    if (due > 0) return 'unpaid'
    return owesShipping ? 'shipping' : undefined
  },
  toRefund: holdsNothing,
  // This credit already covers the dispute for which it is withheld.
  withheld: holdsNothing,
}

/** Whether losing an open dispute would leave a debt. Merged accounts share their credit. */
function isAtStake({ debts, disputes, purchase }: JudgedLot): boolean {
  if (!disputes.some(({ last }) => last.status === 'open')) return false
  const family = invoicesOf(debts.book).byPayer.get(purchase.payerId)?.family ?? []
  return family.some(({ payerId }) => (debts.findPosition(payerId).disputed ?? 0) > 0)
}

/** The holds that a release lifts, the gravest first. */
function listMoneyHolds(lot: JudgedLot): LotHold[] {
  const holds = Object.values(holdRules).flatMap((rule) => rule(lot) ?? [])
  return lot.purchase.total > 0 && lot.cost <= 0 ? ['credited', ...holds] : holds
}

/** Use it for one read or command only, and not across a write. */
export class Clearances {
  private readonly debts: LotDebts
  private readonly hasHeldLots: boolean

  constructor(state: DomainState, book: Book) {
    this.debts = new LotDebts(book)
    this.hasHeldLots = state.group.has('held_lots')
  }

  find(purchase: Purchase): Clearance {
    const { id } = purchase
    const invoices = invoicesOf(this.debts.book)
    const { lineages } = invoices
    const { staffHold, isReleased: wasReleased, isReleasedForShipping } = lineages.get(id)
    if (!isLive(purchase)) return { refusal: 'void', hold: undefined, due: 0, isReleased: wasReleased }

    const lot = this.judge(purchase)
    const holds = listMoneyHolds(lot)
    const isOvertaken =
      lot.disputes.some(({ last }) => !lineages.isReleasedAfter(id, last.id)) ||
      (isReleasedForShipping === true && holds.some((hold) => hold !== 'shipping'))
    const isReleased = wasReleased && !isOvertaken
    const isLost = invoices.lost.has(id)
    const facts = { hold: isLost ? 'lost' : holds.find(isPaymentHold), due: lot.due, isReleased } as const

    if (invoices.isHandedOver(id)) return { ...facts, refusal: 'handed_over' }
    if (isLost) return { ...facts, refusal: 'lost' }
    if (staffHold !== undefined) return { ...facts, refusal: 'staff', holdReason: staffHold.reason }
    return { ...facts, refusal: isReleased ? undefined : holds[0] }
  }

  owesOnlyShipping(purchase: Purchase): boolean {
    return listMoneyHolds(this.judge(purchase))[0] === 'shipping'
  }

  private judge(purchase: Purchase): JudgedLot {
    const { debts, hasHeldLots } = this
    const debt = debts.measure(purchase)
    const disputes = hasHeldLots ? listLotDisputes(debts, purchase, debt.cost) : []
    const owesShipping = hasHeldLots && debt.due === 0 && debts.owesShipping(purchase)
    return { ...debt, debts, purchase, disputes, owesShipping }
  }
}
