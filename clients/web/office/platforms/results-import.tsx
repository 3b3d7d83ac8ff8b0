/** The first half of importing a platform's results: the file, its columns, and the platform's premium. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import {
  mapResultColumns,
  type ResultField,
  resultFields,
} from '../../../spreadsheets/platforms/result-columns.ts'
import type { Meaning } from '../../../spreadsheets/platforms/result-words.ts'
import { readResults, readResultsTable } from '../../../spreadsheets/platforms/results-file.ts'
import { applyFixes, type Fixes } from '../../../spreadsheets/tables/fixes.ts'
import { type Table, TableError } from '../../../spreadsheets/tables/table.ts'
import { InputError } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { Form, TextField } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'
import { readPercent } from '../../staff/typed-values.ts'
import { Findings, formatFinding, readTableBytes } from '../findings.tsx'
import { CharacterSetField } from '../import/character-set.tsx'
import { ColumnList, useChoices, useColumnChoices } from '../import/column-list.tsx'
import { FileDrop } from '../import/file-drop.tsx'
import { RowFixes } from '../import/row-fixes.tsx'
import { describeFinding, fieldNames } from '../people/guest-findings.ts'
import { compareResults, type Preview, ResultsPreview } from './results-preview.tsx'
import { ResultWords } from './results-words.tsx'

const names = {
  ...fieldNames,
  lot: t`Lot number`,
  title: t`Title`,
  quantity: t`Quantity`,
  buyerNumber: t`Buyer’s number on the platform`,
  company: t`Company, if the row names no person`,
  hammer: t`Hammer price`,
  status: t`Sold or unsold`,
  '': t`Do not import`,
}

const listOptions = (): JSX.Element[] =>
  ['' as const, ...resultFields].map((field) => (
    <option key={field} value={field}>
      {names[field]}
    </option>
  ))

function explain(error: unknown): never {
  if (!(error instanceof TableError)) throw error
  if (error.code === 'empty') throw new InputError(formatFinding(error, t`The file has no lots.`))
  throw new InputError(
    error.code === 'column_missing'
      ? formatFinding(
          error,
          t`Choose the columns with the lot number, the hammer price and the buyer’s name.`,
        )
      : describeFinding(error),
  )
}

export function ResultsImportDialog({
  sale,
  onClose,
}: {
  readonly sale: SaleBody
  readonly onClose: () => void
}): JSX.Element {
  const files = useSignal<readonly File[]>([])
  const [file] = files.value
  return (
    <Dialog title={t`Import a platform’s results`} onClose={onClose}>
      <div class="form office-wide">
        <FileDrop
          label={t`Results file`}
          name="results-file"
          hint={t`Excel (.xlsx) or CSV, with one row for each lot. Importing a file again sells nothing twice.`}
          accept=".xlsx,.csv,.tsv,.txt"
          choose={t`Choose a file`}
          onFiles={(chosen) => {
            files.value = [...chosen, ...files.value]
          }}
        >
          {file && <p>{file.name}</p>}
        </FileDrop>
      </div>
      {file && <ChosenFile key={files.value.length} file={file} sale={sale} />}
    </Dialog>
  )
}

function ChosenFile({ file, sale }: { readonly file: File; readonly sale: SaleBody }): JSX.Element {
  const encoding = useSignal('')
  const read = useSnapshot(async () => {
    const options = { encoding: encoding.value || undefined }
    return await readResultsTable(await readTableBytes(file), options).catch(explain)
  }, [encoding.value])
  return (
    <>
      <div class="form">
        <CharacterSetField value={encoding} file={file} read={read} />
      </div>
      <Loaded from={read}>{(table) => <Mapping table={table} sale={sale} />}</Loaded>
    </>
  )
}

function readOptions(premium: string, paddle: string): Preview['options'] {
  if (!/^\d{0,9}$/.test(paddle)) throw new InputError(t`A paddle is a whole number.`)
  return {
    ...(premium !== '' && { premiumBasisPoints: readPercent('platform-premium', premium) }),
    ...(paddle !== '' && { platformPaddle: Number(paddle) }),
  }
}

function Mapping({ table, sale }: { readonly table: Table; readonly sale: SaleBody }): JSX.Element {
  const { http } = useApp()
  const choices = useColumnChoices<ResultField | ''>('results', table.columns)
  const answers = useChoices<Meaning>('martillo.result-words')
  const fixes = useSignal<Fixes>(new Map())
  const premium = useSignal('')
  const paddle = useSignal('')
  const preview = useSignal<(Preview & { readonly inputs: readonly unknown[] }) | undefined>(undefined)
  const columns = mapResultColumns(table).map((column) => {
    const made = choices.find(column)
    return made === undefined ? column : { ...column, field: made.choice || undefined, rank: -1 }
  })
  const read = async () =>
    readResults(applyFixes(table, fixes.value), columns, sale.currency, (key) => answers.find(key)?.choice)
  const reading = [table, choices.version, answers.version, fixes.value]
  const {
    faults = [],
    notices = [],
    words = [],
  } = useSnapshot(() => read().catch(explain), reading).data ?? {}
  const inputs = [...reading, premium.value, paddle.value]
  async function check(): Promise<void> {
    preview.value = undefined
    const options = readOptions(premium.value.trim(), paddle.value.trim())
    const file = await read().catch(explain)
    preview.value = { ...(await compareResults(http, sale.id, file, options)), inputs }
  }
  return (
    <div class="import-step stack">
      <h3>{t`Columns`}</h3>
      <ColumnList
        columns={columns}
        selected={({ field }) => field ?? ''}
        options={listOptions}
        onSelect={(column, field) => choices.choose(column, field as ResultField | '')}
      />
      <ResultWords words={words} onAnswer={answers.choose} />
      <Findings
        title={t`Please check`}
        lines={[
          ...table.notices.map(describeFinding),
          ...columns
            .filter((column) => column.isUnclear && choices.find(column) === undefined)
            .map(
              ({ heading }) =>
                t`“${heading}” is not imported, because it may be about someone else. If it is the buyer’s, choose it above.`,
            ),
          ...notices.map((notice) => formatFinding(notice, t`The lot is imported without this detail.`)),
        ]}
      />
      <RowFixes
        table={table}
        fixes={fixes}
        findLots={(rows) => rows}
        faults={faults.map((fault) => ({ ...fault, text: formatFinding(fault, t`Check this value.`) }))}
      />
      <Form submit={t`Compare with the sale`} onSubmit={check}>
        <div class="field-pair">
          <TextField
            label={t`Premium for these lots (%)`}
            name="platform-premium"
            value={premium}
            hint={t`The whole rate, with the platform’s surcharge. Leave it empty for the sale’s premium.`}
          />
          <TextField
            label={t`The platform’s paddle`}
            name="platform-paddle"
            value={paddle}
            hint={t`Only if the clerk sold these lots to one paddle.`}
          />
        </div>
      </Form>
      {preview.value?.inputs.every((one, at) => one === inputs[at]) && (
        <ResultsPreview preview={preview.value} sale={sale} />
      )}
    </div>
  )
}
