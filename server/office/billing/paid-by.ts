/** Names the people whose money is on another person's invoice, and limits what they see of it. Source: docs/internals/spec.md COUPLE8. */
import { chunk, omit } from 'es-toolkit'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { FundBody, InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import type { Cluster } from '../../../state-cluster/index.ts'
import { readPeople } from '../directory/contacts.ts'
import { resolvePeople } from '../directory/resolved-person.ts'

const peoplePerRead = 1_000

type Money = Pick<FundBody, 'paidBy' | 'paidByName'>

export const listMoneyOn = ({ funds = [], payments, undonePayments = [] }: InvoiceBody): Money[] => [
  ...funds,
  ...payments,
  ...undonePayments,
]

/** Resolves each `paidBy` to its person, and adds the names of those in `named`. Rejects with `ClusterError`. */
export async function namePayers(
  cluster: Cluster,
  invoices: readonly InvoiceBody[],
  named: readonly { readonly bidderId: SubjectId }[],
): Promise<readonly InvoiceBody[]> {
  const ids = invoices.flatMap(listMoneyOn).flatMap(({ paidBy }) => paidBy ?? [])
  if (ids.length === 0) return invoices

  const people = await resolvePeople(cluster, ids)
  const names = new Map<SubjectId, string>()
  for (const some of chunk(
    named.map(({ bidderId }) => bidderId),
    peoplePerRead,
  ))
    for (const { id, name } of await readPeople(cluster, some)) names.set(id, name)

  return invoices.map((invoice) => {
    const { bidderId, funds, payments, undonePayments } = invoice
    const name = <Given extends Money>({ paidBy = bidderId, ...money }: Given) => {
      const person = people.get(paidBy)
      // Money from a merged record is the billed person's own.
      if (person === undefined || person.has(bidderId)) return money
      const paidByName = names.get(paidBy)
      return { ...money, paidBy: person.id, ...(paidByName && { paidByName }) }
    }
    return {
      ...invoice,
      payments: payments.map(name),
      ...(funds && { funds: funds.map(name) }),
      ...(undonePayments && { undonePayments: undonePayments.map(name) }),
    }
  })
}

/** A former partner sees what their money paid for, but not the billed person's contact details, card or new partners. */
export const limitToReceipt = (invoice: InvoiceBody, receiptFor: SubjectId): InvoiceBody => ({
  ...omit(invoice, ['card', 'disputes', 'email', 'payUrl', 'recipient', 'sharedWith']),
  receiptFor,
})
