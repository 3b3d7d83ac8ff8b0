/** `martillo sale import`. */

import { systemClock } from '../../lib/runtime/clock.ts'
import { computeLotTotal } from '../../protocol/auctions/multiplier.ts'
import type { SaleBody } from '../../protocol/sales/sale-answers.ts'
import type { HouseHttp } from '../core/index.ts'
import { type CatalogueFile, readCatalogueFile } from '../spreadsheets/catalogue/catalogue-file.ts'
import { readLotNumber } from '../spreadsheets/catalogue/cell-values.ts'
import { compareLots, type PlannedLot } from '../spreadsheets/catalogue/compare-lots.ts'
import {
  allowEmptiedBooks,
  type ImportPlan,
  listBookedLots,
  listUploads,
  type PlanOptions,
  type Progress,
  planImport,
  runImport,
} from '../spreadsheets/catalogue/import-lots.ts'
import { type Match, matches, type SaleLot } from '../spreadsheets/catalogue/lots.ts'
import { type Mapping, proposeMapping } from '../spreadsheets/catalogue/mapping.ts'
import { canStartFromValue } from '../spreadsheets/catalogue/mapping-checks.ts'
import { letterRepeats, withAnswers } from '../spreadsheets/catalogue/numbering.ts'
import { isDoubt, type Problem } from '../spreadsheets/catalogue/problems.ts'
import { type FileLots, findLikelyLots, readLots } from '../spreadsheets/catalogue/read-lots.ts'
import { readLotViews, readSaleLots, toSaleLot } from '../spreadsheets/catalogue/sale-lots.ts'
import { voidsBids } from '../spreadsheets/catalogue/voided-bids.ts'
import { applyFixes } from '../spreadsheets/tables/fixes.ts'
import { tableBytesMax } from '../spreadsheets/tables/table.ts'
import { applyChoices, type ColumnOptions, formatColumns, listColumns } from './column-table.ts'
import { CliFailure, exitCodes, failureOf, usageFailure } from './failure.ts'
import { countOutcomes, formatOutcomes, printPreview, printProblems } from './import-report.ts'
import { type Io, note } from './io.ts'
import { explainFailure, listPhotos, type PhotoFile, PhotoUploader, readPhoto } from './photo-folder.ts'
import { ProgressLine } from './progress-line.ts'
import { type FixOptions, readFixes, skipInvalid } from './row-fixes.ts'
import { isDenied, print, readSale } from './sale-shared.ts'
import { confirmEncoding, explainTableErrors } from './table-file.ts'
import { Target, type TargetOptions } from './target.ts'
import { readBytes } from './text-file.ts'
import { askYesOrNo, settleTitles, settleUnknownColumns } from './unknown-columns.ts'
import { readDuration, readInteger, readMoment, readSaleId } from './values.ts'

export interface ImportOptions extends TargetOptions, ColumnOptions, FixOptions {
  readonly join?: true
  readonly renumber?: true
  readonly row?: readonly string[]
  readonly match?: string
  readonly valuePercent?: string
  readonly dryRun?: true
  readonly opensAt?: string
  readonly duration?: string
  readonly every?: string
  readonly softClose?: string
  readonly encoding?: string
  readonly sheet?: string
  readonly pictures?: string
  readonly reason?: string
  readonly decimal?: string
  readonly openingPercent?: string
  readonly voidWrittenBids?: true
}

function readDefaults(
  { closesAt, closesEveryMs = 30_000 }: SaleBody,
  options: ImportOptions,
  io: Io,
): PlanOptions<PhotoFile>['defaults'] {
  const { duration, every, opensAt, softClose } = options
  if (closesAt !== undefined && (duration ?? every ?? opensAt ?? softClose) !== undefined)
    note(
      io,
      'the sale has its own schedule, so the options for times do not apply (change it with martillo sale edit)',
    )
  const windowMs = softClose === undefined ? undefined : readDuration(softClose)
  return {
    ...(opensAt !== undefined && { opensAt: readMoment(opensAt, systemClock.nowMs()) }),
    durationMs: readDuration(duration ?? '1h'),
    everyMs: every === undefined ? closesEveryMs : readDuration(every),
    ...(windowMs !== undefined && { softClose: { windowMs, extensionMs: windowMs } }),
  }
}

function readAmountOptions({ decimal, openingPercent, valuePercent }: ImportOptions): Partial<Mapping> {
  const decimalMark = ['.', 'point'].includes(decimal ?? '')
    ? '.'
    : [',', 'comma'].includes(decimal ?? '')
      ? ','
      : undefined
  if (decimal !== undefined && decimalMark === undefined)
    throw usageFailure(`invalid value for --decimal: ${decimal} (point, comma)`)
  return {
    ...(decimalMark !== undefined && { decimalMark }),
    ...(valuePercent !== undefined && {
      valuePercent: readInteger('--value-percent', valuePercent.replace(/%$/, ''), 1, 100),
    }),
    ...(openingPercent !== undefined && {
      openingPercent: readInteger('--opening-percent', openingPercent.replace(/%$/, ''), 1, 100),
    }),
  }
}

async function openFile(file: string, currency: string, options: ImportOptions): Promise<CatalogueFile> {
  const { encoding, sheet } = options
  return await explainTableErrors(file, async () => {
    const table = await readCatalogueFile(readBytes(file, tableBytesMax), { currency, encoding, sheet })
    return applyFixes(table, readFixes(table, options))
  })
}

/** Proposes what each column becomes, applies the options, and asks about what they leave open. */
async function chooseColumns(
  file: CatalogueFile,
  sale: Parameters<typeof proposeMapping>[1],
  options: ColumnOptions,
  io: Io,
  mayAsk: boolean,
): Promise<Mapping> {
  const proposal = proposeMapping(file, sale)
  const titles = await settleTitles(applyChoices(proposal, options), io, mayAsk)
  const choices = { ...options, column: [...(options.column ?? []), ...titles] }
  return await settleUnknownColumns(applyChoices(proposal, choices), io, mayAsk)
}

function readAnswer(text: string): [number, string] {
  const [, row, word = ''] = /^(\d+)=(.+)$/.exec(text) ?? []
  const answer = ['new', 'restore', 'withdraw'].includes(word) ? word : readLotNumber(word)
  if (answer === undefined)
    throw usageFailure(`invalid value for --row: ${text} (write 7=12, 7=new, 7=restore or 7=withdraw)`)
  return [Number(row), answer]
}

function readMatch(text: string | undefined): Match | undefined {
  const match = matches.find((one) => one === text)
  if (match !== text) throw usageFailure(`invalid value for --match: ${text} (${matches.join(', ')})`)
  return match
}

async function readRows(
  file: CatalogueFile,
  mapping: Mapping,
  sale: Parameters<typeof compareLots>[1],
  options: ImportOptions,
  io: Io,
): Promise<FileLots> {
  const repeats = options.renumber ? readLots(file, mapping).errors : []
  if (repeats.some(({ mayJoin }) => mayJoin))
    note(io, 'warning: each renumbered row gets the full price; if the rows are one mixed lot, use --join')
  const letters = letterRepeats(file, repeats)
  for (const [row, { cells = {} }] of letters) note(io, `row ${row} becomes lot ${Object.values(cells)[0]}`)
  const read = readLots(applyFixes(file, new Map(letters)), mapping)
  const lots = withAnswers(read.lots, new Map(options.row?.map(readAnswer)), readMatch(options.match))
  if (!options.skipInvalid) return { ...read, lots }
  const errors = [...read.errors, ...(await compareLots(lots, sale)).errors]
  const invalid = new Set(errors.map(({ row }) => row))
  const valid = lots.filter(({ row }) => !invalid.has(row))
  if (valid.length === 0) return { ...read, lots: valid, errors }
  const remaining = skipInvalid(io, errors)
  const lost = findLikelyLots(
    file,
    mapping,
    errors.flatMap(({ row }) => row ?? []),
  )
  if (lost.length > 0)
    note(io, `warning: skipped rows that look like real lots: ${lost.length}, starting at row ${lost[0]}`)
  return { ...read, lots: valid, errors: remaining }
}

/** A dry run works without a staff token too, on what everybody can see. `staff` is then absent. */
async function readExisting(
  target: Target,
  sale: SaleBody,
  isDryRun: boolean,
): Promise<{ existing: readonly SaleLot[]; staff?: HouseHttp }> {
  const token = isDryRun ? target.managingToken : await target.requireManagingToken()
  try {
    const staff = target.http(token)
    if (token !== undefined) return { existing: await readSaleLots(staff, sale.id), staff }
  } catch (error) {
    if (!(isDryRun && isDenied(error))) throw error
  }
  return { existing: (await readLotViews(target.http(), sale.id)).map(toSaleLot) }
}

const describeProgress = ({ done, step, total }: Progress): string =>
  ({
    check: `checked ${done} of ${total} lots`,
    photos: `uploaded ${done} of ${total} photos`,
    lots: `imported ${done} of ${total} lots`,
  })[step]

export async function importCatalogue(
  id: string,
  file: string,
  options: ImportOptions,
  io: Io,
): Promise<void> {
  const target = new Target(options, io)
  const isDryRun = options.dryRun === true
  const { sale } = await readSale(target, readSaleId(id))
  const { charges, currency, sections } = sale
  const defaults = readDefaults(sale, options, io)
  const catalogue = await openFile(file, currency, options)
  await confirmEncoding(io, file, catalogue, options)
  const photos = options.pictures === undefined ? [] : listPhotos(options.pictures)
  const { existing, staff } = await readExisting(target, sale, isDryRun)
  const known = { currency, existing, sections, charges }
  const chosen = await chooseColumns(catalogue, known, options, io, !isDryRun && !target.isJson)
  const mapping = { ...chosen, ...readAmountOptions(options), sale, joinsRows: options.join === true }
  if (mapping.columns.length > 0) note(io, formatColumns(mapping))

  const notices: Problem[] = []
  function report(found: { notices: readonly Problem[]; errors: readonly Problem[] }): void {
    notices.push(...found.notices)
    printProblems(io, file, [...found.notices, ...found.errors])
    const count = found.errors.length
    if (count > 0)
      throw usageFailure(
        `${count} ${count === 1 ? 'error' : 'errors'} in ${file}; no lot was added or changed`,
      )
  }
  const read = await readRows(catalogue, mapping, { charges, currency, existing, photos }, options, io)
  if (read.errors.length > 0 && mapping.valuePercent === undefined && canStartFromValue(catalogue, mapping))
    note(io, 'To start lots without an opening bid at 40% of their value, add --value-percent 40.')
  report(read)

  const progress = new ProgressLine(io)
  function onProgress(state: Progress): void {
    if (io.signal.aborted)
      throw new CliFailure(
        exitCodes.refused,
        `interrupted: ${describeProgress(state)}; run the command again to finish`,
      )
    progress.show(() => describeProgress(state), state.done / state.total)
  }
  let lots: readonly PlannedLot[]
  let failedPhotos: readonly FailedPhoto[] = []
  if (staff === undefined) {
    note(
      io,
      "without a token of the sale's staff, the file is compared only with the public terms of the lots",
    )
    const comparison = await compareLots(read.lots, { charges, currency, existing, photos })
    report(comparison)
    lots = comparison.lots
    printPreview(io, lots, existing, currency)
  } else {
    const planning = { defaults, existing, isQuick: !isDryRun, onProgress, photos, reason: options.reason }
    const checked = await planImport(staff, sale, read.lots, planning).finally(() => progress.end())
    const canAsk = io.prompt !== undefined && !target.isJson
    const plan = canAsk || options.voidWrittenBids ? allowEmptiedBooks(checked) : checked
    report(plan)
    const unfit = await warnOfUnfitPhotos(io, plan)
    printPreview(io, plan.lots, existing, currency)
    const mayVoid = await warnOfVoiding(io, staff, plan)
    const emptiesBook = warnOfEmptiedBooks(io, plan)
    if (!isDryRun && !target.isJson) {
      await confirmDoubts(io, notices)
      if ((mayVoid || emptiesBook) && !options.voidWrittenBids) await confirmVoiding(io)
    }

    const done = isDryRun
      ? { lots: plan.lots, failedPhotos: unfit }
      : await runPlan(staff, plan, onProgress, io).finally(() => progress.end())
    lots = done.lots
    failedPhotos = done.failedPhotos
  }

  printResult(target, io, { sale, lots, failedPhotos, mapping, notices, isDryRun })
}

interface FailedPhoto {
  readonly path: string
  readonly reason: string
}

/** Names the photos that cannot be used, before the others take their time. */
async function warnOfUnfitPhotos(io: Io, plan: ImportPlan<PhotoFile>): Promise<FailedPhoto[]> {
  const unfit: FailedPhoto[] = []
  for (const photo of listUploads(plan).values())
    await readPhoto(photo).catch((error: unknown) =>
      unfit.push({ path: photo.path, reason: explainFailure(error) }),
    )

  for (const { path, reason } of unfit) note(io, `warning: ${path}: ${reason}`)
  return unfit
}

async function runPlan(
  staff: HouseHttp,
  plan: ImportPlan<PhotoFile>,
  onProgress: (progress: Progress) => void,
  io: Io,
): Promise<Pick<Result, 'failedPhotos' | 'lots'>> {
  const uploader = new PhotoUploader(staff, plan.sale.id, io)
  const failedPhotos: FailedPhoto[] = []
  let failing: { readonly photo: PhotoFile; readonly error: unknown } | undefined
  try {
    const lots = await runImport(staff, plan, {
      onProgress,
      upload: (photo) =>
        uploader.upload(photo).catch((error: unknown) => {
          failing = { photo, error }
          throw error
        }),
      onPhotoFailed: ({ path }, error) => failedPhotos.push({ path, reason: explainFailure(error) }),
    })
    await uploader.forgetUploads()
    return { lots, failedPhotos }
  } catch (error) {
    if (failing === undefined || failing.error !== error) throw error
    const { exitCode = exitCodes.refused, facts } = failureOf(error) ?? {}
    const advice =
      'no lot was changed. Run the command again, and it continues with the photos that are missing'
    throw new CliFailure(exitCode, `${failing.photo.path}: ${explainFailure(error)}; ${advice}`, facts)
  }
}

/** A script cannot be asked, so it gets only the warnings. */
async function confirmDoubts(io: Io, notices: readonly Problem[]): Promise<void> {
  if (io.prompt === undefined || !notices.some(isDoubt)) return
  if (!(await askYesOrNo(io, 'Are the groups and units in these warnings right?')))
    throw new CliFailure(exitCodes.refused, 'no lot was added or changed: correct the file, or use --cell')
}

/** Resolves with whether the import voids the hidden bids that some lots may have. */
async function warnOfVoiding(
  io: Io,
  staff: HouseHttp,
  { lots, sale }: ImportPlan<PhotoFile>,
): Promise<boolean> {
  if (sale.draft || !lots.some(({ outcome }) => outcome === 'changed')) return false

  // Only a request with a token shows the caller's permissions.
  const withPermissions = await staff.sale(sale.id)
  const numbers = lots.filter((lot) => voidsBids(lot, withPermissions)).map(({ lot }) => lot)
  if (numbers.length === 0) return false

  note(io, `warning: this voids any sealed or absentee bids on these lots: ${numbers.join(', ')}`)
  return true
}

/** Returns whether the import deletes written bids. */
function warnOfEmptiedBooks(io: Io, plan: ImportPlan<PhotoFile>): boolean {
  const numbers = listBookedLots(plan).join(', ')
  const isAllowed = plan.lots.some(({ emptiesBook }) => emptiesBook)
  if (isAllowed) note(io, `warning: this deletes the written bids on these lots: ${numbers}`)
  else if (numbers !== '')
    note(
      io,
      `these lots stay as they are, because they would lose their written bids: ${numbers} (to change them, add --void-written-bids)`,
    )
  return isAllowed
}

async function confirmVoiding(io: Io): Promise<void> {
  if (io.prompt !== undefined && !(await askYesOrNo(io, 'Import, and void the bids?')))
    throw new CliFailure(exitCodes.refused, 'no lot was added or changed')
}

interface Result {
  readonly sale: SaleBody
  readonly lots: readonly PlannedLot[]
  readonly failedPhotos: readonly FailedPhoto[]
  readonly mapping: Mapping
  readonly notices: readonly Problem[]
  readonly isDryRun: boolean
}

/** Fails after printing if a lot cannot change, or a photo is missing. */
function printResult(target: Target, io: Io, imported: Result): void {
  const { failedPhotos, isDryRun, lots, mapping, notices, sale } = imported
  const counts = countOutcomes(lots)
  const result = {
    id: sale.id,
    lots: lots.length,
    added: !isDryRun,
    columns: listColumns(mapping),
    counts,
    outcomes: lots.map(({ code, detail, differences, lot, outcome, row, terms }) => ({
      lot,
      row,
      outcome,
      differences,
      code,
      detail,
      closingGroup: terms.closingGroup,
      multiplier: terms.multiplier,
      openingTotal: computeLotTotal(terms, terms.openingBid),
    })),
    notices,
    failedPhotos,
  }
  print(target, io, result, () => formatOutcomes(lots, sale.currency, isDryRun))
  if (!isDryRun) for (const { path, reason } of failedPhotos) note(io, `${path} was left out: ${reason}`)

  if (counts.refused > 0)
    throw new CliFailure(
      exitCodes.refused,
      `${counts.refused} of ${lots.length} lots cannot be changed as the file asks`,
    )
  if (failedPhotos.length > 0) {
    const count = `${failedPhotos.length} ${failedPhotos.length === 1 ? 'photo' : 'photos'}`
    const text = isDryRun
      ? 'would be left out'
      : 'could not be uploaded: run the command again to add only what is missing'
    throw new CliFailure(exitCodes.refused, `${count} ${text}`)
  }
}
