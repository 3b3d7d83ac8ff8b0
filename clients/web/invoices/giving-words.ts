/** Describes pledges, and explains why one was refused. */
import type { PledgeBody, SaleItemBody } from '../../../protocol/office/billing/giving.ts'
import { ProblemError } from '../../core/index.ts'
import { t } from '../base/text.ts'

/** The server names a donation outside an appeal in English. */
export function describePledge({ appealId, description, kind, quantity = 1 }: PledgeBody): string {
  if (kind === 'item') return quantity > 1 ? `${quantity} × ${description}` : description
  return appealId === undefined && description === 'Donation' ? t`Donation` : description
}

/** `undefined` if the item has no limit. */
export const countLeft = ({ sold, stock }: SaleItemBody): number | undefined =>
  stock === undefined ? undefined : stock - sold

export const findCode = (error: unknown): string | undefined =>
  error instanceof ProblemError ? error.problem.code : undefined
