/** Says which of a payer's troubles with money hold a lot. Source: docs/internals/spec.md AFTER39. */
import type { Amount } from '../../../../../protocol/money.ts'
import type { Position } from '../../../../../protocol/office/billing/position-terms.ts'
import type { MoneyHold } from '../../../../../protocol/office/order-marks.ts'
import type { Book, Purchase } from '../book.ts'
import { findParking } from '../cards/cover.ts'
import type { LotDebt } from './debts.ts'
import type { StaffHold } from './staff-holds.ts'

interface JudgedLot extends LotDebt {
  readonly book: Book
  readonly purchase: Purchase
  readonly isDisputed: boolean
  readonly hasUnpaidShipping: boolean
}

export interface Verdict {
  readonly due: Amount
  /** Staff have released the lot, and the release covers all that holds it now. */
  readonly isReleased: boolean
  /** A debt beyond the release, or a lost dispute. Staff must hear of it even if the lot has left. */
  readonly lateDebt?: 'unpaid' | 'disputed' | undefined
  /** The gravest first. */
  readonly holds: readonly MoneyHold[]
  /** The holds that no release lifts. */
  readonly unreleased: readonly MoneyHold[]
  readonly staffHold: StaffHold | undefined
}

type HoldRule = (lot: JudgedLot) => readonly (MoneyHold | false)[]

const holdsNothing: HoldRule = () => []

/** How each part of the payer's position holds a lot, the gravest first. A new part does not compile until it has a rule. */
const holdRules: Readonly<Record<keyof Position, HoldRule>> = {
  disputed: ({ isDisputed }) => [isDisputed && 'disputed'],
  writtenOff: ({ isWrittenOff }) => [isWrittenOff && 'written_off'],
  waiting: ({ book, due, purchase }) => [due > 0 && Boolean(findParking(book, [purchase])) && 'unmatched'],
  toAsk: ({ due, hasUnpaidShipping }) => [due > 0 && 'unpaid', hasUnpaidShipping && 'shipping'],
  toRefund: holdsNothing,
  // The dispute for which this credit is withheld has its own rule.
  withheld: holdsNothing,
}

/** The holds that a release can lift, the gravest first. */
export function listMoneyHolds(lot: JudgedLot): MoneyHold[] {
  const holds = Object.values(holdRules).flatMap((rule) => rule(lot).filter((hold) => hold !== false))
  return lot.purchase.total > 0 && lot.cost <= 0 ? ['credited', ...holds] : holds
}
