/** Compares the lots of a file with those of a sale, without asking the server. */

import type { HttpRequestOf } from '../../../protocol/http/http-bodies.ts'
import {
  imagesMax,
  itemLengthMax,
  lotsPerSaleMax,
  privateFieldsMax,
  privateLengthMax,
} from '../../../protocol/limits.ts'
import type { Charges } from '../../../protocol/sales/charges.ts'
import {
  findConsignorField,
  findFormerText,
  keepConsignor,
  replaceConsignorText,
} from '../../../protocol/sales/consignor-texts.ts'
import { placeOfLot } from '../../../protocol/sales/lots.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { quote } from '../tables/table.ts'
import { AmountReader } from './cell-values.ts'
import { matchClasses } from './charge-classes.ts'
import { matchGroups } from './closing-groups.ts'
import { mayBeSameItem } from './likeness.ts'
import { type FileLot, type LotTerms, readItem, type SaleLot } from './lots.ts'
import { missingColumn } from './mapping-checks.ts'
import { type Difference, listDifferences, mergeLot } from './merge.ts'
import { identifyLots } from './numbering.ts'
import {
  type ChosenLots,
  type ImportedImage,
  identifyPhoto,
  indexPhotos,
  matchPhotos,
  mergePictures,
  type Photo,
} from './photos.ts'
import { cellProblem, type Problem } from './problems.ts'

export interface PlannedLot<File extends Photo = Photo> {
  readonly row: number
  readonly lot: string
  /** `refused`: the lot differs from the file, but cannot change. */
  readonly outcome: 'added' | 'changed' | 'unchanged' | 'refused'
  /** The lot as the file wants it. Photos that are not uploaded yet have a placeholder address. */
  readonly terms: LotTerms
  /** The lot as the sale has it. Absent for an added lot. */
  readonly stored?: SaleLot
  readonly differences: readonly Difference[]
  /** The user asked to list a withdrawn lot again, or to withdraw a listed one. */
  readonly act?: 'restore' | 'withdraw'
  /** The change deletes the lot's written bids, and the run confirms that. */
  readonly emptiesBook?: true
  /** The photos that were matched to the lot, uploaded before or not. */
  readonly photos: readonly File[]
  /** The problem code and the server's explanation of a refusal. */
  readonly code?: string
  readonly detail?: string
}

export interface Progress {
  readonly step: 'check' | 'photos' | 'lots'
  readonly done: number
  readonly total: number
}

export interface ImportPlan<File extends Photo = Photo> extends Comparison<File> {
  readonly sale: SaleBody
  readonly request: Pick<HttpRequestOf<'batchLots'>, 'defaults' | 'reason'>
}

export interface Comparison<File extends Photo = Photo> {
  /** In catalogue order. */
  readonly lots: readonly PlannedLot<File>[]
  /** With any of these, nothing may be imported. */
  readonly errors: readonly Problem[]
  readonly notices: readonly Problem[]
  /** The numbers of the sale's lots that the file does not have. They stay as they are. */
  readonly absent: readonly string[]
  /** The photos that came with the import, by the `source` that their images have. */
  readonly sources: ReadonlyMap<string, File>
}

interface CompareOptions<File extends Photo> {
  readonly currency: string
  readonly existing: readonly SaleLot[]
  /** Without them, the names of charge classes are not checked. */
  readonly charges?: Charges
  readonly photos?: readonly File[] | undefined
  readonly chosenLots?: ChosenLots | undefined
}

export async function compareLots<File extends Photo>(
  fileLots: readonly FileLot[],
  { charges, chosenLots, currency, existing, photos = [] }: CompareOptions<File>,
): Promise<Comparison<File>> {
  const classed = matchClasses(fileLots, charges)
  const amounts = new AmountReader(currency)
  const identified = identifyLots(classed.lots, recallFormerTexts(existing, fileLots), amounts)
  const grouped = matchGroups(identified.lots, existing)
  const numbered = grouped.lots.filter(({ isWithdrawn }) => !isWithdrawn)
  const storedLots = new Map(existing.map((lot) => [lot.lot, lot]))
  const files = new Map(photos.map((photo) => [photo.name, photo]))
  const names = [...files.keys()]
  const titled =
    names.length === 0
      ? []
      : numbered.map((lot) => ({ ...lot, title: lot.title ?? storedLots.get(lot.lot)?.title }))
  const { byLot, unmatched } = matchPhotos(names, titled, chosenLots)
  const sourcesByName = new Map<string, string>()
  for (const name of new Set([...byLot.values()].flat()))
    sourcesByName.set(name, await identifyPhoto(files.get(name) as File))
  const findName = indexPhotos(names)
  const findSource = (name: string): string | undefined =>
    sourcesByName.get(files.has(name) ? name : (findName(name) ?? ''))
  const errors = [...identified.questions, ...classed.errors, ...grouped.errors]
  const { notices, withdrawals } = planWithdrawals(identified.lots, storedLots)

  function apply(lot: FileLot, stored: SaleLot | undefined): { terms: LotTerms; missing: string[] } {
    const old = readItem(stored?.item)['images']
    const changes = { listed: lot.pictures ?? [], matched: byLot.get(lot.lot) ?? [], chosenLots, findSource }
    const { images, missing } = mergePictures(Array.isArray(old) ? old : [], changes)
    return { terms: mergeLot(stored, lot, images, amounts), missing }
  }

  const lots = numbered.map((lot): PlannedLot<File> => {
    let stored = storedLots.get(lot.lot)
    let { missing, terms } = apply(lot, stored)
    let differences = stored === undefined ? [] : listDifferences(stored, terms)
    const isRestored = stored?.status === 'cancelled' && lot.answer === 'restore'
    const isSameItem = stored?.status !== 'cancelled' || isRestored || mayBeSameItem(lot, stored)
    if (stored !== undefined && isSameItem) notices.push(...reportKeptConsignor(lot, stored))
    if (stored?.status === 'cancelled') {
      differences = []
      if (isSameItem && !isRestored) notices.push(askToRestore(lot))
      else {
        // The number is used again. Only a lot that is restored keeps something: its consignor.
        const fields = isRestored ? keepConsignor(lot.private, stored) : lot.private
        stored = undefined
        ;({ missing, terms } = apply({ ...lot, private: fields }, undefined))
      }
    }
    const outcome = stored === undefined ? 'added' : differences.length > 0 ? 'changed' : 'unchanged'
    errors.push(...missing.map((value) => reportMissingPicture(lot, value)))
    if (outcome !== 'unchanged') errors.push(...checkTerms(lot, terms))
    const matched = (byLot.get(lot.lot) ?? []).map((name) => files.get(name) as File)
    return {
      row: lot.row,
      lot: lot.lot,
      outcome,
      terms,
      ...(stored && { stored }),
      differences,
      photos: matched,
      ...(isRestored && { act: 'restore' }),
    }
  })
  lots.push(...withdrawals)
  const numbers = new Set(lots.map(({ lot }) => lot))
  const absent = existing.flatMap(({ lot }) => (numbers.has(lot) ? [] : lot))
  errors.push(...checkCount(lots.length + absent.length))
  return {
    lots: lots.sort((a, b) => (placeOfLot(a.lot) < placeOfLot(b.lot) ? -1 : 1)),
    errors,
    notices: [...unmatched.map(reportUnmatchedPhoto), ...grouped.notices, ...notices],
    absent,
    sources: new Map([...sourcesByName].map(([name, source]) => [source, files.get(name) as File])),
  }
}

/** Gives lots the former texts that their rows have. Otherwise, rows would seem to have moved after two consignors swap codes. */
function recallFormerTexts(existing: readonly SaleLot[], fileLots: readonly FileLot[]): SaleLot[] {
  const rows = new Map(fileLots.map((row) => [row.lot, row]))
  return existing.map((stored) => {
    const former = findFormerText(rows.get(stored.lot)?.private, stored)
    if (former === undefined) return stored
    return { ...stored, private: replaceConsignorText(stored.private ?? {}, former) }
  })
}

function reportKeptConsignor({ lot, private: cells, row }: FileLot, stored: SaleLot): Problem[] {
  const value = findFormerText(cells, stored)
  if (value === undefined) return []

  const current = findConsignorField(stored.private)?.[1] ?? ''
  const cause = `is a former code or name of the consignor of lot ${lot}, which stays with ${quote(current)}`
  return [cellProblem('consignor_kept', { row, value }, cause, current)]
}

function checkCount(count: number): Problem[] {
  const max = lotsPerSaleMax
  const message = `${count} lots, but a sale can have at most ${max}: split the file into several sales`
  return count > max ? [{ code: 'too_many', message, detail: String(max) }] : []
}

const reportMissingPicture = ({ pictureColumns, row }: FileLot, value: string): Problem =>
  cellProblem(
    'picture_missing',
    { row, column: pictureColumns?.get(value), value },
    'is not among the photos',
  )

const reportUnmatchedPhoto = (value: string): Problem => ({
  code: 'photo_unmatched',
  message: `photo ${quote(value)} matches no lot, or several`,
  value,
})

const askToRestore = ({ lot, row }: FileLot): Problem => ({
  ...cellProblem('lots_withdrawn', { row }, `lot ${lot} was withdrawn, and stays so`, lot),
  value: lot,
  answers: ['restore'],
})

/** A row whose status says "withdrawn" adds no lot. It withdraws a listed lot only if the user confirms that. */
function planWithdrawals(
  rows: readonly FileLot[],
  storedLots: ReadonlyMap<string, SaleLot>,
): { notices: Problem[]; withdrawals: PlannedLot<never>[] } {
  const notices: Problem[] = []
  const withdrawals: PlannedLot<never>[] = []
  const used = new Set(rows.flatMap(({ isWithdrawn, lot }) => (isWithdrawn ? [] : lot)))
  for (const { answer, lot, row, title: value } of rows.filter(({ isWithdrawn }) => isWithdrawn)) {
    const stored = used.has(lot) ? undefined : storedLots.get(lot)
    used.add(lot)
    if (stored === undefined || !['scheduled', 'open', 'paused'].includes(stored.status))
      notices.push(cellProblem('row_withdrawn', { row, value }, 'is left out because of its status'))
    else if (answer === 'withdraw' && !stored.hasBids) {
      const differences = [{ field: 'status', before: stored.status, after: 'cancelled' }]
      withdrawals.push({
        row,
        lot,
        outcome: 'changed',
        act: 'withdraw',
        terms: stored,
        stored,
        differences,
        photos: [],
      })
    } else {
      const cause = `is withdrawn in the file, but lot ${lot} is still in the sale${stored.hasBids ? ': it has bids, so withdraw it from its own page' : ''}`
      notices.push({
        ...cellProblem('lot_still_listed', { row, value }, cause, lot),
        ...(!stored.hasBids && { answers: ['withdraw'] }),
      })
    }
  }
  return { notices, withdrawals }
}

/** Checks what only the whole lot shows: that it is complete, and that its parts together fit the limits. */
function checkTerms({ lot, row }: FileLot, terms: Partial<LotTerms>): Problem[] {
  const fail = (code: Problem['code'], cause: string, detail?: number): Problem[] => [
    cellProblem(code, { row }, `lot ${lot} ${cause}`, detail),
  ]
  if (terms.title === undefined || terms.openingBid === undefined) {
    const missing = missingColumn(terms.title === undefined ? 'title' : 'opening')
    return [{ ...missing, row, message: `row ${row}: lot ${lot} is new, but ${missing.message}` }]
  }
  if (((readItem(terms.item)['images'] as ImportedImage[] | undefined)?.length ?? 0) > imagesMax)
    return fail('too_many', `would have more than ${imagesMax} pictures`, imagesMax)
  if (JSON.stringify(terms.item ?? null).length > itemLengthMax)
    return fail(
      'lot_too_large',
      `has more than ${itemLengthMax} characters of descriptions, facts and picture addresses`,
      itemLengthMax,
    )
  const texts = Object.entries(terms.private ?? {})
  if (texts.length > privateFieldsMax)
    return fail('too_many', `has more than ${privateFieldsMax} private fields`, privateFieldsMax)
  if (texts.flat().join('').length > privateLengthMax)
    return fail(
      'lot_too_large',
      `has more than ${privateLengthMax} characters of private fields`,
      privateLengthMax,
    )
  return []
}
