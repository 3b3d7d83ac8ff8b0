/**
 * Issues the invoices of a book, in commands of limited size, so that bids in other sales get their turn.
 *
 * People live in the first Raft group, so the server looks up each recipient and puts the details into the command.
 */
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import {
  type BillingBookView,
  type Cluster,
  type Command,
  payersPerIssue,
  type Rejected,
  reads,
} from '../../../state-cluster/index.ts'
import type { ServerConfig } from '../../engine/config.ts'
import { propose } from '../../engine/http/call-parts.ts'
import { readIssuer, readRecipients } from './invoice-reader.ts'

export interface Issuer {
  readonly cluster: Cluster
  readonly config: Pick<ServerConfig, 'invoiceRecipientDays'>
}

export interface Issued {
  readonly ok: true
  readonly invoices: readonly { readonly id: string; readonly payerId: SubjectId; readonly isMailed?: true }[]
}

export const keepRecipientsMs = ({ invoiceRecipientDays }: Issuer['config']): number =>
  invoiceRecipientDays * 86_400_000

/** Issues for one payer, or for all. If it stops halfway, calling it again issues the rest. Rejects with `ClusterError`. */
export async function issueInvoices(
  { cluster, config }: Issuer,
  bookId: string,
  { by, payerId }: { readonly by?: SubjectId | undefined; readonly payerId?: SubjectId | undefined } = {},
): Promise<Issued | Rejected> {
  const groupId = cluster.groupOf(bookId as AuctionId)
  const keepMs = keepRecipientsMs(config)
  const wanted = { bookId, withOpen: false, limit: payersPerIssue, ...(payerId && { payerId }) }
  const invoices: Issued['invoices'][number][] = []
  const pages = iteratePages((after: number = 0) => cluster.read(reads.waitingPayers, { ...wanted, after }))
  for await (const { payerIds } of pages) {
    const recipients = await readRecipients(cluster, payerIds, true)
    let payers = payerIds.map((id) => {
      const recipient = recipients.get(id)
      return { payerId: id, ...(recipient && { recipient }) }
    })
    const parties = payers.length === 0 ? {} : await readParties(cluster, bookId)
    while (payers.length > 0) {
      const command = {
        type: 'issue_invoices',
        bookId,
        groupId,
        keepMs,
        payers,
        ...parties,
        ...(by && { by }),
      } as const
      const reply = await propose(cluster, groupId, command)
      if (!reply.ok) return reply
      if (reply.type !== 'invoices_issued') throw new Error(`issue_invoices got the reply ${reply.type}`)
      invoices.push(...reply.invoices)
      payers = payers.slice(reply.payersDone)
    }
  }
  return { ok: true, invoices }
}

/** An organisation that has entered no details yet is left out, so its invoices show those that it enters later. */
export async function readParties(
  cluster: Cluster,
  bookId: string,
): Promise<Pick<Extract<Command, { readonly type: 'issue_invoices' }>, 'issuer' | 'suppliers'>> {
  const [{ address, name, taxId }, payeeIds] = await Promise.all([
    readIssuer(cluster),
    cluster.read(reads.waitingSuppliers, { bookId }),
  ])
  const issuer = { ...(name && { name }), ...(address && { address }), ...(taxId && { taxId }) }
  const suppliers = [...(await readRecipients(cluster, payeeIds))].map(([payeeId, recipient]) => ({
    payeeId,
    recipient,
  }))
  return { ...(Object.keys(issuer).length > 0 && { issuer }), ...(suppliers.length > 0 && { suppliers }) }
}

/** An auction outside a sale has no checkout, so its invoices are issued when somebody first looks for them. */
export async function issueIfStandalone(issuer: Issuer, book: BillingBookView): Promise<void> {
  if (book.kind === 'auction') await issueInvoices(issuer, book.id)
}
