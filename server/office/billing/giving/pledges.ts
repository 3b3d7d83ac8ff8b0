/** Reads donations and orders, and describes them as one caller may see them. */

import { iteratePages } from '../../../../lib/runtime/read-pages.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { PledgeBody } from '../../../../protocol/office/billing/giving.ts'
import {
  type BillingBookView,
  type Cluster,
  type PledgeView,
  reads,
} from '../../../../state-cluster/index.ts'
import { isStaff } from '../../../engine/access/policy.ts'
import { identityOf } from '../../../engine/http/call-parts.ts'
import type { Call } from '../../../engine/http/route.ts'
import { readPaddleHolders } from '../../directory/contacts.ts'
import type { DebtSources } from '../../directory/debts.ts'

/** All pledges of a book, including cancelled ones: or those of one kind, or of one person. */
export async function readPledges(
  cluster: Cluster,
  wanted: {
    readonly bookId: string
    readonly kind?: PledgeView['kind']
    readonly payerId?: PledgeView['bidderId']
  },
): Promise<PledgeView[]> {
  const all: PledgeView[] = []
  const pages = iteratePages((after: number = 0) => cluster.read(reads.pledges, { ...wanted, after }))
  for await (const page of pages) all.push(...page.pledges)
  return all
}

/** A pledge as its giver sees it. */
export function toPledgeBody(
  { by, disclosure: _, offeringId, payment: _payment, raised: _raised, ...pledge }: PledgeView,
  currency: string,
): PledgeBody {
  const offering = pledge.kind === 'item' ? 'itemId' : 'appealId'
  const isByStaff = by !== pledge.bidderId
  return {
    ...pledge,
    currency,
    ...(offeringId && { [offering]: offeringId }),
    ...(isByStaff && { byStaff: true }),
  }
}

/** Staff also get the givers' names, and who entered each pledge. */
export async function describePledges(
  { orderDesk }: Pick<DebtSources, 'orderDesk'>,
  call: Call,
  book: BillingBookView,
  views: readonly PledgeView[],
): Promise<PledgeBody[]> {
  if (!isStaff(call.identity, book)) return views.map((view) => toPledgeBody(view, book.currency))
  const holders = await readPaddleHolders(
    { cluster: call.cluster, orderDesk },
    identityOf(call),
    book.id as SaleId,
    views,
  )
  return views.map((view) => {
    const name = holders.get(view.bidderId)?.name
    return {
      ...toPledgeBody(view, book.currency),
      ...(name !== undefined && { name }),
      ...(view.by && { by: view.by }),
    }
  })
}
