/** Commands of the consignors domain, for tests. */
import type { RequestId, SubjectId } from '../../../protocol/ids.ts'
import type { Command } from '../core/domain.ts'
import type { Consignor } from '../office/billing/consignors/register.ts'
import { saleId } from './room.ts'

export const consignor = (id: string, change: Partial<Consignor> = {}): Consignor => ({
  id: id as SubjectId,
  version: 1,
  origin: id,
  names: [id],
  terms: { bands: [{ from: 0, basisPoints: 1_000 }] },
  ...change,
})

const consignorId = 'cleo' as SubjectId
const by = 'sam' as SubjectId
const onBook = (request: string) => ({
  subject: by,
  requestId: request as RequestId,
  operator: false,
  bookId: saleId,
  consignorId,
})

/** One of each, in an order in which a `Room` accepts them all. */
export const consignorCommands: readonly Command[] = [
  { type: 'set_consignor', consignor: consignor(consignorId, { ownerId: by, code: 'C1' }) },
  { type: 'link_consignors', bookId: saleId, reprice: consignorId },
  { type: 'add_expense', ...onBook('expense-1'), description: 'Transport', amount: 500 },
  { type: 'add_expense', ...onBook('expense-2'), description: 'Photographs', amount: 200 },
  { type: 'remove_expense', ...onBook('removal'), expenseId: `${saleId}:e1` },
  {
    type: 'record_payout',
    ...onBook('payout'),
    kind: 'repayment',
    amount: 200,
    method: 'cash',
    reference: 'R1',
  },
  { type: 'settle_statement', bookId: saleId, consignorId, salt: '0123456789abcdef'.repeat(2), by },
]
