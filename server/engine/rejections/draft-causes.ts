/** Explains rejected commands on drafts and sales. The state machine checks the sender first, so only staff get these texts. */

import type { SaleId } from '../../../protocol/ids.ts'
import { closingGroupLotsMax } from '../../../protocol/limits.ts'
import {
  type Cluster,
  limits,
  patchSale,
  type Rejected,
  reads,
  type SalePatch,
  saleFault,
} from '../../../state-cluster/engine.ts'

interface OfSale {
  readonly saleId: SaleId
  readonly version?: number
}
type Reader = Pick<Cluster, 'read'>

export const beingPublished = 'the sale is being published: try again in a moment'
export const privateFull =
  'there is no capacity for more private fields: clear those of finished lots, or remove old history (historyForMs)'
export const closingGroupFull = `a closingGroup can have at most ${closingGroupLotsMax} lots: split it, or use a section that extends together`
const staffOnly = 'only the seller of the sale, its auctioneers and operators may do this'
const refusedEarlier = 'this request was refused earlier: retry with a new Idempotency-Key'
const noCapacity = `the lots do not fit: there can be ${limits.auctionsMax} auctions and ${limits.distinctTagsMax} different tags`

async function whyStale({ saleId, version }: OfSale, cluster: Reader, { field }: Rejected): Promise<string> {
  if (field === 'draft') return beingPublished
  if (field === 'not_postponed') return 'no lot of this sale is postponed by an interruption, so give `from`'
  if (field === 'unpublished') return 'the sale is not published yet'
  if (field === 'busy') return 'another change to the whole sale is in progress: try again in a moment'
  if (field === 'paused') return 'the sale is paused: resume it first'
  const sale = await cluster.read(reads.sale, { saleId })
  return `you saw version ${version} of the sale, but the current version is ${sale?.version ?? 1}: load it again and check the changes`
}

const movingBack =
  'can come earlier only to undo a postponement, with as much notice as the later date has stood, up to a day'

const sectionLocks: Readonly<Record<string, string>> = {
  '': 'cannot be removed while it has lots that have not ended: move them or close it first',
  mode: 'cannot change its mode while it has published lots: move them to a new section',
  closesAt: `has bids, so its close can only be postponed; it ${movingBack}; to end it now, close it`,
}

/** Explains a rejection whose field is `sections.ID` or `sections.ID.FIELD`. */
export function explainSection({ code, field = '' }: Rejected): string | undefined {
  const [name, id, term = ''] = field.split('.')
  if (name !== 'sections' || id === undefined) return undefined
  if (code === 'terms_invalid') return `the section "${id}" needs a closesAt that has not passed`
  return `the section "${id}" ${sectionLocks[term] ?? `has bids, so its ${term} cannot be changed`}`
}

export const editSaleCauses = {
  not_the_seller: (_edit: OfSale, _cluster: Reader, { field }: Rejected): string =>
    field === undefined ? staffOnly : 'only the seller of the sale and operators may change its auctioneers',
  state_changed: whyStale,
  async terms_invalid(
    { move, patch, saleId }: OfSale & { readonly patch: SalePatch; readonly move?: unknown },
    cluster: Reader,
    reply: Rejected,
  ): Promise<string> {
    const { field } = reply
    if (field === 'to') return 'to must be in the future, and before the first postponed lot closes'
    const sale = field === undefined ? undefined : await cluster.read(reads.sale, { saleId })
    if (sale === undefined) return refusedEarlier
    if (move !== undefined && /^(opensAt|closesAt|sections)/.test(field ?? ''))
      return (
        explainSection(reply) ??
        `${field} does not fit the new date: each close must be in the future, and after its opening`
      )
    const fault = saleFault(patchSale(sale.terms, patch))
    if (fault !== undefined || field !== 'closesAt')
      return fault ?? explainSection(reply) ?? `${field} does not fit the other terms`
    return patch.closesAtMs === null
      ? "closesAt cannot be removed while lots follow the sale's schedule"
      : 'closesAt has already passed: choose a later time'
  },
  would_void:
    'this edit deletes the written bids on some lots: to confirm that, repeat it with voidWrittenBids: true',
  limit_exceeded: `a sale with closesEveryMs and no closesAt can have at most ${limits.movedLotsMax} lots`,
  terms_locked(_edit: OfSale, _cluster: Reader, reply: Rejected): string {
    const { field } = reply
    if (field === 'currency')
      return 'currency cannot be changed after a bid, a deposit or a donation, or once a lot has ended'
    if (field === 'classes')
      return 'a charge class cannot be removed or renamed while a lot has it: give those lots another class first'
    if (field === 'mode') return 'mode cannot be changed once a lot is published'
    if (field === 'deposit')
      return 'deposit cannot be changed after a bid, or removed once a deposit is recorded'
    if (field === 'closesAt')
      return `closesAt can only be increased after a bid, and only in a sale that has one; it ${movingBack}`
    if (field === 'closesEveryMs')
      return 'closesEveryMs can only be increased after a bid, and only in a sale that has a closesAt'
    return explainSection(reply) ?? `${field} cannot be changed after a bid, because bidders rely on it`
  },
  reason_required: 'reason is required after the first bid in the sale: bidders see it with the change',
}

export const controlSaleCauses = {
  not_the_seller: staffOnly,
  state_changed: whyStale,
  terms_invalid: (_request: OfSale, _cluster: Reader, { field }: Rejected): string =>
    field === 'section' ? 'the sale has no such section' : `the time must be 1 to ${limits.extendMsMax} ms`,
  not_paused: 'the sale is not paused: a lot that was paused by itself is also resumed by itself',
  limit_exceeded: 'the sale would close after the latest supported date',
}

export const publishSaleCauses = {
  not_the_seller: staffOnly,
  state_changed: whyStale,
  terms_invalid(_request: OfSale, _cluster: Reader, reply: Rejected): string {
    const { field } = reply
    const ofSection = explainSection(reply)
    if (field === undefined || ofSection !== undefined) return ofSection ?? refusedEarlier
    if (field === 'durationMs')
      return 'some lots have no closing time: give the sale a closesAt, or each lot a durationMs, then publish'
    return field === 'closesAt'
      ? "the sale's closing time has already passed: set a later closesAt, then publish"
      : `the closing time of lot ${field} has already passed, or is before its opening: change its opensAt or durationMs, then publish`
  },
  limit_exceeded: (_request: OfSale, _cluster: Reader, { field }: Rejected): string =>
    field === 'closingGroup' ? closingGroupFull : noCapacity,
}

export const publishLotsCauses = {
  limit_exceeded: `the sale is partly published, and the rest follows as soon as there is capacity; ${noCapacity}`,
}

export const deleteLotCauses = {
  not_the_seller: staffOnly,
  state_changed: 'a published lot cannot be deleted: withdraw it with POST /auctions/:id/cancel',
}
