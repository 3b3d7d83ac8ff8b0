/**
 * Imports a catalogue file with its pictures, and reports on every line.
 *
 *     show the columns ─► check every line ─► confirm ─► upload pictures ─► create lots
 *
 * Invariant: nothing is sent while a line has a fault; lots that the sale already has are skipped, so an interrupted import
 * can be run again.
 */
import './no-eval.ts'
import type { LotsBody, SaleBody } from '../../../protocol/sale-answers.ts'
import { readEntries } from '../../core/catalogue/entries.ts'
import { type Catalogue, CatalogueError, type LotPlan, readCatalogue } from '../../core/catalogue/read.ts'
import type { App } from '../base/app.ts'
import { h, show } from '../base/dom.ts'
import { field } from '../base/field.ts'
import { localMoment, zoneName } from '../base/local-moment.ts'
import { allPages, form, InputError, messageOf, numberField, panel, side, table } from '../base/panels.ts'
import { t } from '../base/text.ts'
import { numberOf } from '../sale/sale-lots.ts'
import { ColumnsPreview, summarizeColumns } from './import-columns.ts'
import { pictureInput, uploadPicture } from './picture-upload.ts'

const fileBytesMax = 32 * 1024 * 1024

/** Stands in for a picture before its upload. It is as long as a real entry, because `item` has a size limit. */
const longestUrl = `/pictures/uploads/${'0'.repeat(40)}.jpg`
const placeholder = { url: longestUrl, thumbnail: longestUrl, width: 2_000, height: 2_000 }

/** File systems differ in case and in Unicode normalization. */
const keyOf = (name: string): string => name.normalize().toLowerCase()

function importFields({ closesEveryMs = 30_000, currency }: SaleBody) {
  const file = field(
    'import-file',
    t`Catalogue file`,
    h('input', { type: 'file', required: true, accept: '.csv,.tsv,.json' }),
    {
      hint: t`CSV or JSON. Required columns: lot, title, opening. Optional: description, low, high, reserve, tags, images.`,
    },
  )
  const pictures = field('import-pictures', t`Pictures`, pictureInput(), {
    optional: true,
    hint: t`List their file names in the images column, separated by spaces.`,
  })
  const opens = field('import-opens', t`Bidding opens`, h('input', { type: 'datetime-local' }), {
    optional: true,
    hint: zoneName(),
  })
  const minutes = numberField('import-duration', t`First lot closes after (minutes)`, 1_440, { min: 1 })
  const every = numberField('import-every', t`Seconds between lots`, Math.ceil(closesEveryMs / 1_000))
  const soft = numberField('import-soft', t`Soft close (seconds)`, 120, { max: 86_400 })

  const preview = new ColumnsPreview()

  async function readText(chosen: File): Promise<string> {
    if (chosen.size > fileBytesMax) throw new InputError(t`The file is larger than 32 MB. Split it.`, file)
    const text = await chosen.text().catch(() => {
      throw new InputError(t`The file has changed. Choose it again.`, file)
    })
    if (/[\uFFFD\0]/.test(text)) throw new InputError(t`Save the file as UTF-8 and try again.`, file)
    return text
  }

  async function previewFile(): Promise<void> {
    preview.clear()
    file.fault(undefined)
    const chosen = file.control.files?.[0]
    if (chosen === undefined) return
    try {
      const { columns } = readEntries(await readText(chosen), chosen.name, { currency })
      if (file.control.files?.[0] === chosen) preview.show(columns)
    } catch (error) {
      file.fault(error instanceof CatalogueError ? error.message : messageOf(error))
    }
  }
  file.control.addEventListener('change', () => void previewFile())

  function planOf(): LotPlan {
    const moment = opens.control.value === '' ? undefined : localMoment(opens.control.value)
    if (moment?.ok === false) throw new InputError(moment.fault, opens)
    if (moment !== undefined && moment.atMs < Date.now())
      throw new InputError(t`Choose a time in the future.`, opens)
    const windowMs = soft.control.valueAsNumber * 1_000
    return {
      currency,
      publicColumns: preview.publicColumns,
      ...(moment !== undefined && { opensAt: moment.atMs }),
      durationMs: minutes.control.valueAsNumber * 60_000,
      everyMs: every.control.valueAsNumber * 1_000,
      ...(windowMs > 0 && { softClose: { windowMs, extensionMs: windowMs } }),
    }
  }

  /** Takes the fields as they are now; the result reads the file with the images that it is given. */
  async function reader() {
    const plan = planOf()
    const chosen = file.control.files?.[0] as File
    const files = new Map([...(pictures.control.files ?? [])].map((one) => [keyOf(one.name), one]))
    const text = await readText(chosen)
    return (imageOf: (picture: File | undefined) => object | undefined): Catalogue => {
      try {
        return readCatalogue(text, chosen.name, {
          ...plan,
          imageOf: (name) => imageOf(files.get(keyOf(name))),
        })
      } catch (error) {
        throw error instanceof CatalogueError ? new InputError(error.message, file) : error
      }
    }
  }
  return {
    elements: [side(file, pictures), preview.element, side(opens, minutes), side(every, soft)],
    preview,
    reader,
  }
}

/** Lines with faults come first. `outcomes` are by lot number. */
function reportOf({ entries }: Catalogue, outcomes: ReadonlyMap<string, string>): HTMLElement {
  const textOf = (value: unknown): string => (typeof value === 'object' ? '' : String(value ?? ''))
  return table(
    entries.toSorted((a, b) => Math.sign(b.faults.length) - Math.sign(a.faults.length)),
    '',
    [
      [t`Line`, ({ place }) => /\d+$/.exec(place)?.[0]],
      [t`Lot`, ({ lot }) => textOf(lot['lot'])],
      [t`Title`, ({ lot }) => textOf(lot['title'])],
      [
        t`Status`,
        ({ faults, lot }) =>
          faults.length > 0
            ? h('span', { class: 'fault' }, faults.join('; '))
            : (outcomes.get(textOf(lot['lot'])) ?? t`Ready`),
      ],
    ],
  )
}

/** Stops after the current request when `signal` is aborted. */
export function importPanel(
  app: App,
  sale: SaleBody,
  signal: AbortSignal,
  imported: () => Promise<void>,
): HTMLElement {
  const { http } = app
  const fields = importFields(sale)
  const report = h('div', { hidden: true })
  const progress = h('progress', { hidden: true, 'aria-label': t`Import a catalogue` })

  function advance(): void {
    progress.value += 1
    if (!signal.aborted) return
    const stopped = t`The import stopped. Run it again to add the rest.`
    app.say(stopped, 'bad')
    throw new InputError(stopped)
  }

  async function run(): Promise<string> {
    const read = await fields.reader()
    const images = new Map<File, object>()
    const checked = read((file) => file && images.set(file, placeholder).get(file))
    fields.preview.show(checked.columns)
    const pages = await allPages<string, LotsBody>((query) => http.lots(sale.id, query))
    const outcomes = new Map(
      pages.flatMap(({ lots }) => lots.map((lot) => [numberOf(lot), t`Skipped: already in the sale`])),
    )
    report.replaceChildren(reportOf(checked, outcomes))
    show(report, true)
    if (checked.entries.some(({ faults }) => faults.length > 0))
      throw new InputError(t`Nothing was imported. Correct the lines below.`)
    if (checked.faults.length > 0) throw new InputError(checked.faults.join('; '))
    const count = checked.lots.filter(({ lot }) => !outcomes.has(lot)).length
    const question = [
      t`New lots: ${count}. They cannot be edited after the import.`,
      ...summarizeColumns(checked.columns),
    ].join(' ')
    if (count === 0 || !(await app.ask(question, t`Import`))) return t`Lots imported: ${0}.`
    Object.assign(progress, { max: images.size + count, value: 0, hidden: false })
    try {
      for (const file of images.keys()) {
        advance()
        images.set(file, await uploadPicture(http, file))
      }
      for (const lot of read((file) => file && images.get(file)).lots) {
        if (outcomes.has(lot.lot)) continue
        advance()
        await http.createLot(sale.id, lot).catch((error: unknown) => {
          throw new InputError(`${t`Lot ${lot.lot}`}: ${messageOf(error)}`)
        })
        outcomes.set(lot.lot, t`Imported`)
      }
    } finally {
      show(progress, false)
      report.replaceChildren(reportOf(checked, outcomes))
      await imported()
    }
    return t`Lots imported: ${count}.`
  }
  return panel(t`Import a catalogue`, form(t`Check and import`, fields.elements, run), progress, report)
}
