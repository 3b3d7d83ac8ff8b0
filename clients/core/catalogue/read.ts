/**
 * Reads the catalogue of a sale, for the command line and the back office.
 *
 * entries.ts turns the file into requests, and columns.ts decides which columns become public. This file checks the requests.
 *
 * Invariant: every fault is reported with its line. Source: docs/reference/protocol.md, "Sales"; spec CLI41.
 */
import { buyNowFault, ownTermsFault } from '../../../protocol/formats.ts'
import { type HttpRequestOf, readHttpBody } from '../../../protocol/http-bodies.ts'
import { durationMsMax, lotsPerSaleMax } from '../../../protocol/limits.ts'
import { type Column, type ColumnChoices, columnFaults } from './columns.ts'
import { type Entry, readEntries } from './entries.ts'

export { resultColumns, termColumns } from './columns.ts'
export { CatalogueError } from './entries.ts'

export type LotRequest = HttpRequestOf<'createLot'>

/** What the lines of a catalogue do not say. */
export interface LotPlan extends ColumnChoices {
  /** Epoch ms; absent: at once. */
  readonly opensAt?: number
  /** How long the first lot is open. */
  readonly durationMs: number
  /** How much later each further one closes. */
  readonly everyMs: number
  readonly softClose?: LotRequest['softClose']
  /** The image for a file name in `images`; `undefined`: there is no such file. Absent: images must be addresses. */
  readonly imageOf?: (fileName: string) => object | undefined
}

export interface Catalogue {
  readonly lots: readonly LotRequest[]
  /** What each column becomes. In JSON, the columns are the members of `item` and any unknown fields. */
  readonly columns: readonly Column[]
  /** Every line in order, with its own faults. */
  readonly entries: readonly Entry[]
  /** Each with file and line. With any of them nothing should be added. */
  readonly faults: readonly string[]
}

export function readCatalogue(text: string, file: string, plan: LotPlan): Catalogue {
  const { columns, entries } = readEntries(text, file, plan)
  const unknownFields = new Set<string>()
  const lots: LotRequest[] = []
  const faults: string[] = []
  const numbers = new Set<unknown>()
  const checked: Entry[] = []
  for (const entry of entries) {
    const { faults: own, lot, place } = withImages(entry, plan)
    const { opensAt, softClose } = plan
    const whole = {
      // A plan that is too long is one fault, and none of each line.
      durationMs: Math.min(durationOf(plan, lots.length), durationMsMax),
      ...(opensAt !== undefined && { opensAt }),
      ...(softClose !== undefined && { softClose }),
      currency: plan.currency,
      ...lot,
    }
    const read = readHttpBody('createLot', JSON.stringify(whole))
    const found = [...own]
    if (own.length === 0) {
      const fault = read.ok ? termsFault(read.body) : read.message
      if (fault !== undefined) found.push(fault)
    }
    const { lot: number } = lot
    if (number !== undefined && numbers.has(number)) found.push(`lot ${String(number)} appears twice`)
    numbers.add(number)
    checked.push({ place, lot, faults: found })
    faults.push(...found.map((fault) => `${place}: ${fault}`))
    // What the house's own reader made of it, so that aliases and spaces are gone.
    if (!read.ok) continue
    lots.push(read.body)
    for (const path of read.ignoredFields ?? []) unknownFields.add(path)
  }
  const allColumns = [
    ...columns,
    ...[...unknownFields].map(
      (heading): Column => ({ heading, use: 'left_out', reason: 'unknown_field', example: '' }),
    ),
  ]
  const fileFaults = [...columnFaults(allColumns, plan), ...planFaults(plan, lots.length, checked.length)]
  return {
    lots,
    columns: allColumns,
    entries: checked,
    faults: [...faults, ...fileFaults.map((one) => `${file}: ${one}`)],
  }
}

/** Replaces file names among the images of a lot. Anything malformed is left for the schema to report. */
function withImages(entry: Entry, { imageOf }: LotPlan): Entry {
  const item = entry.lot['item'] as { readonly images?: unknown } | null | undefined
  if (imageOf === undefined || !Array.isArray(item?.images)) return entry
  const faults = [...entry.faults]
  const images = item.images.map((image: { readonly url?: unknown } | null) => {
    const name = image?.url
    if (typeof name !== 'string' || name.includes('/')) return image
    const found = imageOf(name)
    if (found === undefined) faults.push(`images: ${name} is not among the pictures`)
    return { ...image, ...found }
  })
  return { ...entry, faults, lot: { ...entry.lot, item: { ...item, images } } }
}

const durationOf = ({ durationMs, everyMs }: LotPlan, before: number): number => durationMs + before * everyMs

/** What is wrong with the catalogue as a whole: `right` of its `count` lots are right by themselves. */
function planFaults(plan: LotPlan, right: number, count: number): string[] {
  if (count === 0) return ['no lots']
  const faults: string[] = []
  if (count > lotsPerSaleMax)
    faults.push(
      `${count} lots, but a sale can have at most ${lotsPerSaleMax}: split the file into several sales`,
    )
  if (durationOf(plan, Math.max(0, right - 1)) > durationMsMax)
    faults.push('the last lot would be open for more than 366 days: choose a shorter --duration or --every')
  return faults
}

/** What the house would refuse of a lot whose fields are right, each by itself. */
function termsFault({
  buyNow,
  format = 'english',
  formatTerms,
  openingBid,
  reserve,
}: LotRequest): string | undefined {
  const own = ownTermsFault(format, formatTerms)
  return own ?? (format === 'english' ? buyNowFault({ buyNow, openingBid, reserve }) : undefined)
}
