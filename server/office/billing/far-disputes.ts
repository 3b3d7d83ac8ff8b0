/**
 * Completes a book's answer to "may this lot leave?" with the disputes in other sales whose money a set-off has brought to it.
 *
 * No read sees two Raft groups, so a server follows the set-offs and passes what it finds to the book, which still decides.
 * Every function rejects with `ClusterError`. Source: docs/internals/spec.md AFTER39.
 */

import { sumBy, uniqBy } from 'es-toolkit'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { amountMax } from '../../../protocol/money.ts'
import { toLotHold } from '../../../protocol/office/order-marks.ts'
import {
  bookIdOfRecord,
  type Cluster,
  type FarDispute,
  type InvoiceView,
  reads,
  type SoldLotView,
} from '../../../state-cluster/index.ts'
import { mayReadHoldReason, type Principal, type Staffed } from '../../engine/access/policy.ts'
import { resolvePerson } from '../directory/resolved-person.ts'
import { readEntries } from './customers/entries.ts'
import { traceSetOff } from './customers/origins.ts'
import { readBookIdsOf, readPurchases } from './find-book.ts'

type HeldLots = NonNullable<InvoiceView['heldLots']>

/** The lost disputes that have undone a set-off, for as long as anything that it had paid is unpaid. */
async function readRecalledDisputes(
  cluster: Cluster,
  personId: SubjectId,
  transferId: string,
): Promise<FarDispute[]> {
  const entries = await readEntries(cluster, await resolvePerson(cluster, personId))
  async function readBooks(transferId: string) {
    const legs = entries.filter((one) => one.transferId === transferId)
    const views = uniqBy(legs, ({ book }) => book.id).map(({ book, personId: payerId }) =>
      cluster.read(reads.undoneSetOff, { bookId: book.id, payerId, transferId }),
    )
    return (await Promise.all(views)).filter((view) => view !== undefined)
  }

  const views = await readBooks(transferId)
  const owed = sumBy(views, (view) => view.owed)
  if (owed === 0) return []

  // The loop also visits the views that it adds.
  const seenIds = new Set([transferId])
  for (const { earlierIds } of views)
    for (const id of earlierIds.filter((one) => !seenIds.has(one))) {
      seenIds.add(id)
      views.push(...(await readBooks(id)))
    }
  return views
    .flatMap(({ disputes }) => disputes)
    .map((one) => ({ ...one, amount: Math.min(one.amount, owed) }))
}

export async function readFarDisputes(
  cluster: Cluster,
  { setOffs = [] }: Pick<SoldLotView, 'setOffs'>,
): Promise<FarDispute[]> {
  const found: FarDispute[] = []
  for (const { payerId: personId, transferId, undone } of setOffs) {
    if (undone !== undefined) {
      const recalled = await readRecalledDisputes(cluster, personId, transferId)
      found.push(...recalled.map((one) => (undone === 'paid' ? { ...one, isOwedHere: true as const } : one)))
      continue
    }

    const funds = await traceSetOff(cluster, personId, { amount: amountMax, method: 'set_off', transferId })
    for (const { book, payerId, paymentId } of funds.filter(({ provider }) => provider !== undefined))
      found.push(...(await cluster.read(reads.fundDisputes, { bookId: book.id, payerId, paymentId })))
  }
  return uniqBy(found, ({ key }) => key)
}

/** Use this, and not the bare read `soldLot`, wherever the lot's clearance matters. */
export async function readClearedLot(
  cluster: Cluster,
  purchaseId: string,
  withPosition = false,
): Promise<SoldLotView | undefined> {
  const wanted = { bookId: bookIdOfRecord(purchaseId) as string, purchaseId, withPosition }
  const lot = await cluster.read(reads.soldLot, wanted)
  const farDisputes = await readFarDisputes(cluster, lot ?? {})
  return farDisputes.length === 0 ? lot : await cluster.read(reads.soldLot, { ...wanted, farDisputes })
}

/** The held lots among the `lines` of one invoice or account, as this member of staff may see them. */
export async function readHeldLots(
  { cluster, identity }: { readonly cluster: Cluster; readonly identity: Principal },
  book: Staffed,
  view: Pick<InvoiceView, 'heldLots' | 'setOffs'>,
  lines: InvoiceView['lines'],
): Promise<HeldLots> {
  const heldLots = await findHeldLots(cluster, view, lines)
  return mayReadHoldReason(identity, book) ? heldLots : heldLots.map(({ holdReason: _, ...lot }) => lot)
}

async function findHeldLots(
  cluster: Cluster,
  view: Pick<InvoiceView, 'heldLots' | 'setOffs'>,
  lines: InvoiceView['lines'],
): Promise<HeldLots> {
  const farDisputes = await readFarDisputes(cluster, view)
  if (farDisputes.length === 0) return view.heldLots ?? []

  const heldLots: HeldLots[number][] = []
  for (const { credited, purchaseId } of lines) {
    if (purchaseId === undefined || credited) continue
    const bookId = bookIdOfRecord(purchaseId) as string
    const lot = await cluster.read(reads.soldLot, { bookId, purchaseId, withPosition: false, farDisputes })
    const hold = toLotHold(lot?.refusal)
    if (hold !== undefined)
      heldLots.push({ purchaseId, hold, ...(lot?.holdReason && { holdReason: lot.holdReason }) })
  }
  return heldLots
}

/** The lots that a dispute of this person could hold, in all sales. */
export async function listLotsOfDisputer(cluster: Cluster, disputerId: SubjectId): Promise<AuctionId[]> {
  const person = await resolvePerson(cluster, disputerId)
  const lotIds: AuctionId[] = []
  for (const bookId of await readBookIdsOf(cluster, person)) {
    const billedIds = await cluster.read(reads.billedPayers, { bookId, personIds: person.ids })
    for (const personId of new Set([...person.ids, ...billedIds]))
      for (const { auctionId } of await readPurchases(cluster, { bookId, personId })) lotIds.push(auctionId)
  }
  return lotIds
}
