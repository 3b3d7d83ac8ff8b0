/** Sends new invoices by e-mail. Source: docs/internals/spec.md INVOICE17. */
import type { ServerId, SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, payersPerIssue, type Rejected, reads } from '../../../state-cluster/index.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import type { ServerConfig } from '../../engine/config.ts'
import { propose } from '../../engine/http/call-parts.ts'
import { type Issued, type Issuer, issueInvoices } from './issue-invoices.ts'
import { noteSent } from './note-sent.ts'

export interface InvoiceSender extends Issuer {
  readonly config: Issuer['config'] & Pick<ServerConfig, 'serverId'>
}

/** Queues an e-mail for each invoice that has none yet. If a payer has no buyer record, only that invoice stays unsent. */
export async function mailInvoices(
  { cluster, config }: InvoiceSender,
  bookId: string,
  issued: Issued,
  mark: { readonly isByOperator?: true } = {},
): Promise<Rejected | undefined> {
  const invoices = issued.invoices.filter(({ isMailed }) => !isMailed)
  const mail = { type: 'queue_mail', kind: 'INVOICE', serverId: config.serverId as ServerId } as const
  for (let from = 0; from < invoices.length; from += payersPerIssue) {
    const some = invoices.slice(from, from + payersPerIssue)
    const refusal = await noteSent(cluster, bookId, { invoiceIds: some.map(({ id }) => id) })
    if (refusal !== undefined) return refusal
    await Promise.all(
      some.map(({ id, payerId }) =>
        propose(cluster, firstGroup(cluster), { ...mail, ...mark, buyerId: payerId, about: id }),
      ),
    )
  }
  return undefined
}

/** These people, and whoever is billed for them. */
export async function withBilledPayers(
  cluster: Cluster,
  bookId: string,
  personIds: readonly SubjectId[],
): Promise<SubjectId[]> {
  const bills = await Promise.all(
    personIds.map((id) => cluster.read(reads.billedPayers, { bookId, personIds: [id] })),
  )
  return [...new Set([...personIds, ...bills.flatMap((payerIds) => payerIds.slice(0, 1))])]
}

/** Invoices a payer after a correction. The invoice is mailed if one of the former payers was told of a credit note. */
export async function issueReplacements(
  sender: InvoiceSender,
  bookId: string,
  wanted: { readonly payerId: SubjectId; readonly by: SubjectId },
  formerIds: readonly SubjectId[] = [wanted.payerId],
): Promise<void> {
  const former = await sender.cluster.read(reads.payerAccounts, { bookId, payerIds: formerIds })
  const issued = await issueInvoices(sender, bookId, wanted)
  if (issued.ok && former.some(({ corrected }) => corrected !== undefined))
    await mailInvoices(sender, bookId, issued)
}

/** Invoices a payer before money is entered. An invoice that uses up their credit is mailed, because no receipt may follow. */
export async function issueForPayment(
  sender: InvoiceSender,
  bookId: string,
  wanted: { readonly payerId: SubjectId; readonly by: SubjectId },
): Promise<void> {
  const issued = await issueInvoices(sender, bookId, wanted)
  for (const one of issued.ok ? issued.invoices : []) {
    const invoice = await sender.cluster.read(reads.invoice, { bookId, invoiceId: one.id })
    if (invoice?.payments.some(({ method }) => method === 'credit'))
      await mailInvoices(sender, bookId, { ok: true, invoices: [one] })
  }
}
