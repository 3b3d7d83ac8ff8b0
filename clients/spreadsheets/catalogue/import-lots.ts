/**
 * Plans an import and carries it out, over `POST /sales/:id/lots/batch`.
 *
 * The plan compares the file with the sale, and asks the server what it would refuse. The run sends only the added and
 * changed lots, in catalogue order, so an interrupted import is finished by planning and running it again.
 */

import type { HttpRequestOf } from '../../../protocol/http/http-bodies.ts'
import { durationMsMax } from '../../../protocol/limits.ts'
import type { LotOutcome } from '../../../protocol/sales/lot-batch.ts'
import { lotIdOf, lotsPerBatchMax } from '../../../protocol/sales/lots.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../core/api/index.ts'
import { splitBatches } from '../../core/batches.ts'
import type { HouseHttp } from '../../core/http/http.ts'
import { compareLots, type ImportPlan, type PlannedLot, type Progress } from './compare-lots.ts'
import type { Fields, FileLot, SaleLot } from './lots.ts'
import { type ChosenLots, type Photo, pendingUrl } from './photos.ts'
import { cellProblem, type Problem } from './problems.ts'
import { readSaleLots } from './sale-lots.ts'
import { listImages, placePhotos, type UploadOptions, uploadPhotos } from './upload-photos.ts'

export type { ImportPlan, Progress }

type Batch = HttpRequestOf<'batchLots'>

export interface PlanOptions<File extends Photo> {
  /** From `readSaleLots`. Default: read now. */
  readonly existing?: readonly SaleLot[] | undefined
  readonly photos?: readonly File[] | undefined
  readonly chosenLots?: ChosenLots | undefined
  /** The times of new lots, in a sale that has no closing time of its own. */
  readonly defaults?: Batch['defaults']
  /** Shown to bidders with a correction. A lot with bids cannot change without it. */
  readonly reason?: string | undefined
  /**
   * Asks the server about only the first and the last of the new lots from a table, which `readLots` has checked already.
   * Use it when the run follows immediately.
   */
  readonly isQuick?: boolean
  readonly onProgress?: (progress: Progress) => void
}

const isSent = ({ act, outcome }: PlannedLot): boolean =>
  act !== 'withdraw' && (outcome === 'added' || outcome === 'changed')

/** A changed lot names its version, so that an edit made since the plan is not overwritten. */
function toEntry({ act, differences, emptiesBook, lot, stored, terms }: PlannedLot): Fields {
  if (stored === undefined) return { ...terms, ...(act === 'restore' && { restore: true }) }
  const names = differences
    .map(({ field }) => field.split('.')[0] as keyof typeof terms)
    .filter((name) => name !== 'closesAt')
  const { opensAt = Date.now() } = stored
  return {
    lot,
    version: stored.version,
    ...(emptiesBook && { voidWrittenBids: true }),
    ...(terms.closesAt !== undefined && { opensAt, durationMs: terms.closesAt - opensAt }),
    ...Object.fromEntries(names.map((name) => [name, terms[name] ?? null])),
  }
}

/** Sends the added and changed lots, and returns all lots with the server's outcomes. */
async function send<File extends Photo>(
  http: HouseHttp,
  { lots, request, sale }: ImportPlan<File>,
  step: 'check' | 'lots',
  onProgress: UploadOptions<File>['onProgress'],
  unasked: ReadonlySet<PlannedLot> = new Set(),
): Promise<PlannedLot<File>[]> {
  const sent = lots.filter((lot) => isSent(lot) && !unasked.has(lot))
  const outcomes = new Map<string, LotOutcome>()
  for (const entries of splitBatches(sent.map(toEntry), lotsPerBatchMax)) {
    onProgress?.({ step, done: outcomes.size, total: sent.length })
    const batch = {
      ...request,
      lots: entries as Batch['lots'],
      skipRefused: true,
      ...(step === 'check' && { dryRun: true }),
    }
    for (const outcome of (await apiOf(http).batchLots({ id: sale.id, body: batch })).lots)
      outcomes.set(outcome.lot, outcome)
  }
  return lots.map((lot) => {
    const { code, detail, outcome } = outcomes.get(lot.lot) ?? {}
    if (outcome === 'refused')
      return { ...lot, outcome, ...(code !== undefined && { code }), ...(detail !== undefined && { detail }) }
    return outcome === 'unchanged' && lot.stored !== undefined ? { ...lot, outcome, differences: [] } : lot
  })
}

/** The errors in the times that new lots would get. */
function checkSchedule(sale: SaleBody, count: number, { defaults = {} }: ImportPlan['request']): Problem[] {
  const { durationMs = 0, everyMs = 0 } = defaults
  if (sale.closesAt !== undefined || durationMs + Math.max(0, count - 1) * everyMs <= durationMsMax) return []
  return [
    {
      code: 'schedule_too_long',
      message:
        'the last lot would be open for more than 366 days: choose a shorter duration, or less time between lots',
    },
  ]
}

/** Changes nothing. */
export async function planImport<File extends Photo>(
  http: HouseHttp,
  sale: SaleBody,
  fileLots: readonly FileLot[],
  { chosenLots, defaults, existing, isQuick, onProgress, photos, reason }: PlanOptions<File> = {},
): Promise<ImportPlan<File>> {
  const stored = existing ?? (await readSaleLots(http, sale.id))
  const comparison = await compareLots(fileLots, {
    charges: sale.charges,
    currency: sale.currency,
    existing: stored,
    photos,
    chosenLots,
  })
  const request = { ...(defaults !== undefined && { defaults }), ...(reason && { reason }) }
  const added = comparison.lots.filter(({ outcome }) => outcome === 'added')
  const plan = {
    ...comparison,
    sale,
    request,
    errors: [...comparison.errors, ...checkSchedule(sale, added.length, request)],
  }
  if (plan.errors.length > 0) return plan

  // Only the server can judge a lot's own closing time, or the number of a withdrawn lot.
  const taken = new Set(stored.map(({ lot }) => lot))
  const isPlain = ({ lot, terms }: PlannedLot): boolean => terms.closesAt === undefined && !taken.has(lot)
  const unasked = new Set(
    isQuick && fileLots[0]?.terms === undefined ? added.slice(1, -1).filter(isPlain) : [],
  )
  const lots = await send(http, plan, 'check', onProgress, unasked)
  const errors = lots
    .filter(isInvalid)
    .map(({ code, detail = code, lot, row }) =>
      cellProblem('lot_rejected', { row }, `lot ${lot} was rejected: ${detail}`, detail),
    )
  return { ...plan, lots, errors }
}

/** Lets the run change the lots that the plan refuses because of their written bids. The user must agree before it runs. */
export function allowEmptiedBooks<File extends Photo>(plan: ImportPlan<File>): ImportPlan<File> {
  const lots = plan.lots.map((lot): PlannedLot<File> => {
    const { code, detail: _, ...planned } = lot
    return code === 'would_void' ? { ...planned, outcome: 'changed', emptiesBook: true } : lot
  })
  return { ...plan, lots }
}

/** The numbers of the lots whose written bids the file would delete, whether or not the plan allows that. */
export const listBookedLots = ({ lots }: Pick<ImportPlan, 'lots'>): string[] =>
  lots.filter(({ code, emptiesBook }) => emptiesBook || code === 'would_void').map(({ lot }) => lot)

/** A refusal is an error in the file unless the lot's bids or its end are the cause. */
const isInvalid = ({ code, outcome, stored }: PlannedLot): boolean =>
  outcome === 'refused' &&
  (stored === undefined ||
    (code === 'field_invalid' && !stored.hasBids && ['scheduled', 'open'].includes(stored.status)))

/** The photos that the run uploads, by their `source`. */
export function listUploads<File extends Photo>({ lots, sources }: ImportPlan<File>): Map<string, File> {
  const pending = lots
    .filter(isSent)
    .flatMap(({ terms }) => listImages(terms))
    .filter(({ url }) => url === pendingUrl)
  return new Map(pending.map(({ source = '' }) => [source, sources.get(source) as File]))
}

/**
 * Private fields are replaced as a whole, and a lot's version does not cover them. So the import's changes are laid over
 * the fields as they are now, and a lot is refused if someone has changed one of the same fields since the plan.
 */
function mergePrivate<File extends Photo>(
  lots: readonly PlannedLot<File>[],
  stored: readonly SaleLot[],
): readonly PlannedLot<File>[] {
  const changesPrivate = ({ differences, outcome }: PlannedLot): boolean =>
    outcome === 'changed' && differences.some(({ field }) => field.startsWith('private'))
  const current = new Map(stored.map((lot) => [lot.lot, lot.private]))
  const toMap = (fields: unknown): Map<string, string> => new Map(Object.entries(fields ?? {}))
  return lots.map((lot) => {
    if (!changesPrivate(lot)) return lot
    const seen = toMap(lot.stored?.private)
    const wanted = toMap(lot.terms.private)
    const merged = toMap(current.get(lot.lot))
    const names = [...seen.keys(), ...wanted.keys()].filter((name) => seen.get(name) !== wanted.get(name))
    if (names.some((name) => ![seen.get(name), wanted.get(name)].includes(merged.get(name))))
      return {
        ...lot,
        outcome: 'refused',
        code: 'state_changed',
        detail: 'someone else has just changed the same private field',
      }
    const fields = [
      ...[...merged].filter(([name]) => !names.includes(name)),
      ...[...wanted].filter(([name]) => names.includes(name)),
    ]
    const { private: _planned, ...terms } = lot.terms
    return { ...lot, terms: { ...terms, ...(fields.length > 0 && { private: Object.fromEntries(fields) }) } }
  })
}

/** A batch would treat a new lot as a change to the one that a colleague has added under its number since the plan. */
function refuseTaken<File extends Photo>(
  lots: readonly PlannedLot<File>[],
  stored: readonly SaleLot[],
): readonly PlannedLot<File>[] {
  const taken = new Set(stored.filter(({ status }) => status !== 'cancelled').map(({ lot }) => lot))
  const detail = 'someone else has just added a lot with this number'
  return lots.map((lot) =>
    lot.outcome === 'added' && taken.has(lot.lot)
      ? { ...lot, outcome: 'refused', code: 'state_changed', detail }
      : lot,
  )
}

async function withdraw(http: HouseHttp, sale: SaleBody, lot: string): Promise<void> {
  if (sale.draft) return apiOf(http).deleteLot({ id: sale.id, lot })
  const { bidCount, id, seq } = await http.auction(lotIdOf(sale.id, lot))
  // The server refuses the outdated `seq` 0, which protects a bid that arrived after the review.
  await http.manage(id, 'cancel', {
    reason: 'Withdrawn from the catalogue',
    expect: { seq: bidCount === 0 ? seq : 0 },
  })
}

/** Returns the lots with their final outcomes. They differ from the plan's only if the sale changed in between, or a photo failed. */
export async function runImport<File extends Photo>(
  http: HouseHttp,
  plan: ImportPlan<File>,
  { onPhotoFailed, onProgress, upload }: UploadOptions<File> = {},
): Promise<readonly PlannedLot<File>[]> {
  if (plan.errors.length > 0) throw new Error('a plan with errors cannot be run')

  const uploaded = await uploadPhotos(listUploads(plan), { upload, onProgress, onPhotoFailed })
  const lots = plan.lots.map((lot) => (isSent(lot) ? placePhotos(lot, uploaded) : lot))

  for (const { lot } of lots.filter(({ act, outcome }) => act === 'withdraw' && outcome === 'changed'))
    await withdraw(http, plan.sale, lot)

  const stored = await readSaleLots(http, plan.sale.id)
  return send(http, { ...plan, lots: mergePrivate(refuseTaken(lots, stored), stored) }, 'lots', onProgress)
}
