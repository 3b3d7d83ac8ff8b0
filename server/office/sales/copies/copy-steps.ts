/** The steps of the intent that copies a sale: its settings, then its guests, then its lots. Source: docs/internals/spec.md COPY1, COPY2. */

import type { SubjectId } from '../../../../protocol/ids.ts'
import { letterKinds } from '../../../../protocol/office/billing/letter-terms.ts'
import { isOfAnyDemo } from '../../../../protocol/sales/demo.ts'
import { belongsTo, formatPracticeGuestId } from '../../../../protocol/sales/practice.ts'
import type { ListedAs } from '../../../../protocol/sales/seller-standing.ts'
import { type Cluster, type Command, type Rejected, reads } from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { derive } from '../../../engine/http/derived-ids.ts'
import { isDebt, omitWaiting, readItems } from '../../billing/customers/positions.ts'
import { readPeople } from '../../directory/contacts.ts'
import { countUnfinishedLots, lotsPerSellerMax } from '../../directory/seller-lots.ts'
import { findZone } from '../new-date.ts'
import { type CopyWishes, copySaleTerms } from './copied-terms.ts'
import { abandonCarrying, type Carrying, carrySomeLots, proposeStep, type StepContext } from './lot-steps.ts'

export interface Copying extends Carrying {
  readonly wishes: CopyWishes
  readonly askedAtMs: number
  /** The parts that remain, in order. */
  readonly parts: readonly ('settings' | 'guests' | 'lots')[]
  readonly listedAs?: ListedAs
  /** The independent seller towards whose limit the lots count. */
  readonly limitedId?: SubjectId
  readonly afterPaddle?: number
  readonly refusal?: Rejected
}

function finishPart(work: Copying) {
  const parts = work.parts.slice(1)
  return { state: { ...work, parts }, isDone: parts.length === 0 }
}

const giveUp = (work: Copying, refusal: Rejected) => ({ state: { ...work, refusal }, isDone: true })

/** The new sale stays, with what was copied so far. */
export function abandonCopy(work: Copying): { readonly state: Copying; readonly isDone: boolean } {
  const given = giveUp(work, { ok: false, code: 'state_changed' })
  return work.parts[0] === 'lots' ? abandonCarrying(given.state) : given
}

export function copySome(
  context: StepContext,
  work: Copying,
  id: string,
): Promise<{ readonly state: Copying; readonly isDone: boolean }> {
  const [part] = work.parts
  if (part === 'lots') return copySomeLots(context, work, id)
  return (part === 'settings' ? copySettings : copySomeGuests)(context.cluster, work)
}

/** Copies that are requested together all pass the first check of the seller's limit, so each page checks again. */
async function copySomeLots(context: StepContext, work: Copying, id: string) {
  const { isAbandoned, limitedId } = work
  const isOverLimit =
    limitedId !== undefined &&
    !isAbandoned &&
    (await countUnfinishedLots(context.cluster, limitedId)) > lotsPerSellerMax

  return isOverLimit
    ? abandonCarrying<Copying>({ ...work, refusal: { ok: false, code: 'limit_exceeded', field: 'lots' } })
    : await carrySomeLots(context, work, id)
}

async function copySettings(cluster: Cluster, work: Copying) {
  const { askedAtMs, from, sender, to, wishes } = work
  const [sale, giving] = await Promise.all([
    cluster.read(reads.sale, { saleId: from }),
    cluster.read(reads.giving, { bookId: from }),
  ])
  if (sale === undefined || giving === undefined) return giveUp(work, { ok: false, code: 'sale_not_found' })
  const letters = letterKinds.map(async (kind) => {
    const { wording } = await cluster.read(reads.letter, { bookId: from, kind })
    return wording === undefined ? [] : [{ kind, wording }]
  })
  const reply = await proposeStep(cluster, to, {
    type: 'begin_copy',
    letters: (await Promise.all(letters)).flat(),
    saleId: to,
    sender,
    from,
    // A copy of the demo's sale is a real one.
    sellerId: isOfAnyDemo(sale) ? sender.subject : sale.sellerId,
    giving,
    ...(work.listedAs && { listedAs: work.listedAs }),
    terms: copySaleTerms(sale.terms, wishes, askedAtMs, await findZone(cluster, sale)),
  })
  return reply.ok ? finishPart(work) : giveUp(work, reply)
}

/** In a sale that approves its bidders, those with an overdue invoice from the same seller must be approved again. */
async function findDebtors(
  cluster: Cluster,
  { askedAtMs, to, wishes }: Copying,
  personIds: readonly SubjectId[],
): Promise<Set<SubjectId>> {
  const sale = await cluster.read(reads.sale, { saleId: to })
  if (!sale?.terms.needsApproval || wishes.practice) return new Set()
  const overdue = (await readItems(cluster, { personIds })).filter(
    (item) =>
      item.kind === 'invoice' &&
      isDebt(omitWaiting(item)) &&
      item.atMs <= askedAtMs &&
      item.book.sellerId === sale.sellerId,
  )
  return new Set(overdue.map(({ personId }) => personId))
}

/** Blocked paddles are copied too, so that their holders cannot simply join again. */
async function copySomeGuests(cluster: Cluster, work: Copying) {
  const { afterPaddle: after = 0, from, to } = work
  const page = await cluster.read(reads.paddlesToCopy, { saleId: from, after })
  const last = page.at(-1)
  if (last === undefined) return finishPart(work)
  const people = await cluster.read(reads.presentIds, { ids: page.map(({ bidderId }) => bidderId) })
  const debtors = await findDebtors(
    cluster,
    work,
    page.map(({ bidderId }) => bidderId),
  )
  const owingNumbers = new Set(
    page.filter(({ bidderId }) => debtors.has(bidderId)).map(({ number }) => number),
  )
  const kept = page.flatMap((paddle, at) => {
    const bidderId = people[at]?.id
    const isKept =
      paddle.status === 'approved' || (paddle.status === 'blocked' && bidderId === paddle.bidderId)
    const status = paddle.status === 'approved' && owingNumbers.has(paddle.number) ? 'waiting' : paddle.status
    return bidderId !== undefined && isKept ? [{ ...paddle, bidderId, status }] : []
  })
  const paddles = await (work.wishes.practice ? giveToCopies : giveToOriginals)(cluster, work, kept)
  if ('ok' in paddles) return giveUp(work, paddles)
  const reply = await proposeStep(cluster, to, { type: 'copy_paddles', saleId: to, paddles })
  return reply.ok ? { state: { ...work, afterPaddle: last.number }, isDone: false } : giveUp(work, reply)
}

type Paddles = Extract<Command, { readonly type: 'copy_paddles' }>['paddles']

/** A practice sale gets its own copy of each guest's record. */
async function giveToCopies(
  cluster: Cluster,
  { from, to }: Copying,
  paddles: Paddles,
): Promise<Paddles | Rejected> {
  const nameCopy = (id: SubjectId): SubjectId => formatPracticeGuestId(to, derive('practice guest', to, id))
  const guests = paddles.map(({ bidderId }) => ({ fromId: bidderId, id: nameCopy(bidderId) }))
  const reply = await cluster.propose(firstGroup(cluster), { type: 'copy_guests', from, guests })
  return reply.ok ? paddles.map((paddle) => ({ ...paddle, bidderId: nameCopy(paddle.bidderId) })) : reply
}

/** A real copy of a practice sale gets the real guests, and none of those who were made up in it. */
async function giveToOriginals(cluster: Cluster, { to }: Copying, paddles: Paddles): Promise<Paddles> {
  const copies = await readPeople(
    cluster,
    paddles.map(({ bidderId }) => bidderId).filter((id) => !belongsTo(id, to)),
  )
  const originals = await readPeople(
    cluster,
    copies.flatMap(({ copyOf }) => copyOf ?? []),
  )
  return paddles.flatMap((paddle) => {
    if (belongsTo(paddle.bidderId, to)) return [paddle]
    const copyOf = copies.find(({ id }) => id === paddle.bidderId)?.copyOf
    const original = originals.find(({ id }) => id === copyOf)
    return original ? [{ ...paddle, bidderId: original.mergedInto ?? original.id }] : []
  })
}
