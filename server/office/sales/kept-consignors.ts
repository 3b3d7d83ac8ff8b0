/** Tells staff whose lot it is, where the lot's text no longer does. Source: docs/internals/spec.md CONSIGN9. */

import type { StaffTermsBody } from '../../../protocol/sales/catalogue-answers.ts'
import { reads, type StaffTerms } from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import { findHiddenConsignors } from '../billing/consignor-scope.ts'

type DescribeKept = (lot: StaffTerms) => Pick<StaffTermsBody, 'keptConsignorId'>

/** Returns a function that names a lot's kept consignor, if the caller may see that consignor. */
export async function readKeptConsignors(
  call: Call,
  bookId: string,
  lots: readonly StaffTerms[],
): Promise<DescribeKept> {
  const ids = lots.flatMap(({ consignor }) => (consignor?.isKept ? consignor.id : []))
  const book = ids.length === 0 ? undefined : (await call.cluster.read(reads.billingBook, { bookId })).book
  if (book === undefined || !may(call.identity, 'statements.read', book)) return () => ({})

  const hidden = await findHiddenConsignors(call.cluster, identityOf(call), book, ids)
  return ({ consignor }) =>
    consignor?.isKept && !hidden.has(consignor.id) ? { keptConsignorId: consignor.id } : {}
}
