/**
 * A buyer's trouble before `kept_results`: credit on the bill ends an open dispute, and a dispute does not follow the partner who paid.
 *
 * Old logs are applied by this rule, so it never changes. Source: docs/internals/spec.md AFTER39.
 */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { LotDebts } from './debts.ts'
import {
  hasLeftDebt,
  isOnBill,
  listBookDisputes,
  listBuyerIds,
  sumAmounts,
  sumDebts,
  sumDisputes,
  type Trouble,
} from './troubles.ts'

export function findUncoveredTrouble(debts: LotDebts, payerId: SubjectId): Trouble {
  const { book } = debts
  const payerIds = listBuyerIds(book, payerId)
  const shipping = sumAmounts(payerIds.map((id) => debts.measureShipping(id)))

  const all = listBookDisputes(book).filter(({ payment }) => isOnBill(book, payment, payerIds))
  const open = all.filter(({ last }) => last.status === 'open')
  const lost = all.filter(({ last, payment }) => last.status === 'lost' && hasLeftDebt(debts, payment))
  if (open.length + lost.length === 0) return { payerIds, shipping, disputed: 0, lost: 0, disputes: [] }

  const debt = sumDebts(debts, payerIds)
  const disputed = sumAmounts(payerIds.map((id) => debts.findPosition(id).disputed ?? 0))
  return {
    payerIds,
    shipping,
    disputed,
    lost: Math.min(debt, sumDisputes(lost)),
    disputes: [...(disputed > 0 ? open : []), ...(debt > 0 ? lost : [])],
  }
}
