/** Takes positions from the state's views. State nodes of earlier releases send none, so a balance then stands in. */
import {
  type InvoicePosition,
  type Position,
  sumNextInvoice,
  toPlainPosition,
} from '../../../protocol/billing/position-terms.ts'
import type { InvoiceView, PayerAccountView } from '../../../state-cluster/index.ts'
import { capSum } from './capped-sums.ts'

export const readInvoicePosition = ({
  balance,
  position,
  writtenOff,
}: Pick<InvoiceView, 'balance' | 'position' | 'writtenOff'>): InvoicePosition =>
  position ?? { ...toPlainPosition(balance, writtenOff), carried: 0 }

export const sumUninvoiced = ({ lines, purchases }: PayerAccountView): number =>
  sumNextInvoice([...purchases, ...lines])

export function readPayerPosition(account: PayerAccountView): Position {
  const { deposit, invoices, position, prepaid } = account
  if (position !== undefined) return position
  const next = sumUninvoiced(account)
  const owed = capSum(invoices.reduce((sum, { balance }) => sum + BigInt(balance), BigInt(next - prepaid)))
  return toPlainPosition(owed - Math.max(0, Math.min(deposit, next, owed)))
}
