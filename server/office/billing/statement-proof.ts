/** Builds the file with which `martillo verify` checks a consignor's statement offline. */

import { readPages } from '../../../lib/runtime/read-pages.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import type { Entry } from '../../../protocol/ledger/entry.ts'
import { formatStatementProof } from '../../../protocol/ledger/statement.ts'
import { type BillingBookView, type Cluster, type PlacedEvent, reads } from '../../../state-cluster/index.ts'
import type { Prover } from '../../engine/ledger/prover.ts'
import { findCommitted, readAccount } from './statements.ts'

type Proof = { readonly ok: true; readonly text: string } | { readonly ok: false; readonly why: string }

/** Fails if the statement is not settled as it stands. Rejects like `Prover.signed`. */
export async function buildStatementProof(
  prover: Prover,
  cluster: Cluster,
  book: BillingBookView,
  consignorId: SubjectId,
): Promise<Proof> {
  const bookId = book.id
  const account = await readAccount(cluster, bookId, consignorId)
  const statement = account && findCommitted(book, account)
  const changed = 'the statement has changed since it was settled'
  if (account?.settlement === undefined) return { ok: false, why: 'the statement is not settled yet' }
  if (statement === undefined) return { ok: false, why: changed }
  const { commitment, salt } = account.settlement

  const pages = await readPages((after: number = 0) =>
    prover.cluster.read(reads.statementEvents, { bookId, consignorId, after }),
  )
  const found = new Map<string, PlacedEvent>()
  for (const placed of pages.flatMap(({ events }) => events)) {
    const { event } = placed
    if (event.type === 'purchase_recorded') found.set(event.id, placed)
    if (event.type === 'statement_settled') found.set(event.commitment, placed)
  }
  const events = [commitment, ...statement.lots.map(({ purchaseId }) => purchaseId)].flatMap(
    (key) => found.get(key) ?? [],
  )
  if (events.length <= statement.lots.length) return { ok: false, why: changed }

  const groupId = cluster.groupOf(bookId as AuctionId)
  const { note: checkpoint, size } = await prover.signed(groupId, events[0]?.position)
  const [settlement, ...sales] = await prover.prove(groupId, size, events, 'none')
  const text = formatStatementProof({ statement, salt, checkpoint, settlement: settlement as Entry, sales })
  return { ok: true, text }
}
