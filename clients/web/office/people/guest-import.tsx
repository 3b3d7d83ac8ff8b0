/** Imports a guest list: reads the file, shows what would happen to each row, and imports on confirmation. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import type { SaleId } from '../../../../protocol/ids.ts'
import { apiOf } from '../../../core/api/index.ts'
import { applyFixes, type Fixes } from '../../../spreadsheets/tables/fixes.ts'
import { type GuestField, guestFields, mapGuestColumns } from '../../../spreadsheets/tables/guest-columns.ts'
import type { GuestList } from '../../../spreadsheets/tables/guest-list.ts'
import { type ImportedGuest, importGuests } from '../../../spreadsheets/tables/import-guests.ts'
import { type Table as FileTable, TableError } from '../../../spreadsheets/tables/table.ts'
import { InputError } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { Checkbox, Field, Form } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'
import { tGuests } from '../../staff/house-words.ts'
import { Contact, Name, SelectField } from '../../staff/parts.tsx'
import { Table } from '../../staff/table.tsx'
import { Findings, readTableBytes } from '../findings.tsx'
import { CharacterSetField } from '../import/character-set.tsx'
import { ColumnList, useColumnChoices } from '../import/column-list.tsx'
import { RowFixes } from '../import/row-fixes.tsx'
import { type SaleChoice, SaleField, useSaleId } from './fields.tsx'
import { describeFinding, fieldNames } from './guest-findings.ts'
import { describeSeat } from './people-list.tsx'

const loadReader = () =>
  import('../../../spreadsheets/tables/guest-list.ts').catch(() => {
    throw new InputError(t`This part of the page could not be loaded.`)
  })

function explain(error: unknown): never {
  throw error instanceof TableError ? new InputError(describeFinding(error)) : error
}

async function readFile(file: File, sheet: string, encoding: string): Promise<FileTable> {
  const { readGuestTable } = await loadReader()
  const options = { sheet: sheet || undefined, encoding: encoding || undefined }
  return await readGuestTable(await readTableBytes(file), options).catch(explain)
}

export function GuestImportDialog(props: SaleChoice & { readonly onClose: () => void }): JSX.Element {
  const saleId = useSaleId(props)
  /** `turn` tells a corrected file from the earlier one with the same name. */
  const chosen = useSignal<{ readonly file: File; readonly turn: number } | undefined>(undefined)
  function choose(input: HTMLInputElement): void {
    const file = input.files?.[0]
    chosen.value = file && { file, turn: (chosen.value?.turn ?? 0) + 1 }
  }
  return (
    <Dialog title={tGuests`Import a guest list`} onClose={props.onClose}>
      <div class="form field-pair office-wide">
        <Field
          label={tGuests`Guest list file`}
          name="guest-file"
          hint={tGuests`Excel (.xlsx) or CSV, with one row for each guest. Import a later list to add or correct details.`}
        >
          {(control) => (
            <input
              {...control}
              type="file"
              accept=".xlsx,.csv,.tsv,.txt"
              // Without this, choosing the same file after correcting it reports no change.
              onClick={(event) => {
                event.currentTarget.value = ''
              }}
              onChange={(event) => choose(event.currentTarget)}
            />
          )}
        </Field>
        {props.sales.length > 0 && <SaleField sales={props.sales} value={saleId} />}
      </div>
      {chosen.value !== undefined && (
        <FilePreview key={chosen.value.turn} file={chosen.value.file} saleId={saleId.value} />
      )}
    </Dialog>
  )
}

function FilePreview({ file, saleId }: { readonly file: File; readonly saleId: string }): JSX.Element {
  const sheet = useSignal('')
  const encoding = useSignal('')
  const read = useSnapshot(() => readFile(file, sheet.value, encoding.value), [sheet.value, encoding.value])
  const list = read.data
  return (
    <>
      <div class="form">
        <CharacterSetField value={encoding} file={file} read={read} />
      </div>
      {list !== undefined && list.otherSheets.length > 0 && (
        <div class="form">
          <SelectField
            label={t`Sheet`}
            name="sheet"
            value={sheet}
            options={[
              [sheet.value, list.sheet ?? ''],
              ...list.otherSheets.map((name) => [name, name] as const),
            ]}
          />
        </div>
      )}
      {read.error !== undefined && sheet.value === '' ? (
        <p class="fault" role="alert">
          {read.error}
        </p>
      ) : (
        <Loaded from={read}>{(loaded) => <Rows key={loaded.sheet} table={loaded} saleId={saleId} />}</Loaded>
      )}
    </>
  )
}

const listOptions = (): JSX.Element[] =>
  ['' as const, ...guestFields].map((field) => (
    <option key={field} value={field}>
      {field === '' ? t`Do not import` : fieldNames[field]}
    </option>
  ))

function Rows({ table, saleId }: { readonly table: FileTable; readonly saleId: string }): JSX.Element {
  const { http } = useApp()
  const choices = useColumnChoices<GuestField | ''>('guests', table.columns)
  const fixes = useSignal<Fixes>(new Map())
  const update = useSignal(true)
  const proposed = useMemo(() => mapGuestColumns(table), [table])
  const columns = proposed.map((column) => {
    const made = choices.find(column)
    return made === undefined ? column : { ...column, field: made.choice || undefined, rank: -1 }
  })
  const options = useMemo(
    () => ({ update: update.value, ...(saleId !== '' && { saleId: saleId as SaleId }) }),
    [table, saleId, choices.version, fixes.value, update.value],
  )
  const plan = useSnapshot(async (): Promise<Plan> => {
    const list = await loadReader()
      .then(({ readGuests }) =>
        readGuests(applyFixes(table, fixes.value), columns, { dropsBadPhones: true, sharesAddresses: true }),
      )
      .catch(explain)
    return { list, options, rows: await importGuests(apiOf(http), list.guests, { ...options, dryRun: true }) }
  }, [options])
  const { list, rows = [] } = plan.data ?? {}
  const faults = [
    ...(list?.faults ?? []).map((fault) => ({ ...fault, text: describeFinding(fault) })),
    ...rows
      .filter(({ outcome }) => outcome === 'refused')
      .map(({ row, detail = '' }) => ({ row, text: t`Row ${row}: ${detail}` })),
  ]
  return (
    <div class="import-step stack">
      <h3>{t`Columns`}</h3>
      <ColumnList
        columns={columns}
        selected={({ field }) => field ?? ''}
        options={listOptions}
        onSelect={(column, field) => choices.choose(column, field as GuestField | '')}
      />
      <RowFixes table={table} fixes={fixes} faults={faults} />
      {(!update.value || rows.some(({ changes }) => changes)) && (
        <Checkbox label={tGuests`Add and correct the details of known guests`} checked={update} />
      )}
      <Loaded from={plan}>
        {(planned) => <Outcome plan={planned} isCurrent={planned.options === options} />}
      </Loaded>
    </div>
  )
}

interface Plan {
  readonly list: GuestList
  readonly options: { readonly update: boolean; readonly saleId?: SaleId }
  readonly rows: readonly ImportedGuest[]
}

/** A plan that is not current is shown until the next one arrives, but cannot be carried out. */
function Outcome({ plan, isCurrent }: { readonly plan: Plan; readonly isCurrent: boolean }): JSX.Element {
  const { http } = useApp()
  const { list, options } = plan
  const imported = useSignal<Plan | undefined>(undefined)
  const progress = useSignal(0)
  async function run(): Promise<void> {
    const onProgress = (done: number): void => {
      progress.value = done
    }
    imported.value = {
      ...plan,
      rows: await importGuests(apiOf(http), list.guests, { ...options, onProgress }),
    }
    progress.value = 0
  }
  const done = imported.value?.options === options ? imported.value : undefined
  const { rows } = done ?? plan
  const count = (wanted: ImportedGuest['outcome']): number =>
    rows.filter(({ outcome }) => outcome === wanted).length
  const added = count('added') + count('joined')
  const updated = count('updated')
  const failed = count('refused') + list.faults.length
  const known = count('unchanged') + updated
  return (
    <>
      <Findings
        title={t`Please check`}
        lines={list.notices.filter(({ code }) => code !== 'column_unused').map(describeFinding)}
      />
      <p role="status">
        <strong>
          {done
            ? t`Imported: ${added}. Already here: ${known}. With problems: ${failed}.`
            : t`To import: ${added}. Already here: ${known}. With problems: ${failed}.`}
          {updated > 0 && ` ${t`With new details: ${updated}.`}`}
        </strong>
      </p>
      {failed > 0 && <p class="hint">{t`Rows with problems are left out until you correct them above.`}</p>}
      {!done && isCurrent && added + updated > 0 && (
        <Form submit={tGuests`Import guests`} onSubmit={run}>
          {progress.value > 0 && (
            <progress aria-label={tGuests`Import guests`} max={rows.length} value={progress.value} />
          )}
        </Form>
      )}
      <GuestTable rows={[...rows.filter(needsLook), ...rows.filter((row) => !needsLook(row))]} />
    </>
  )
}

const needsLook = ({ changes, detail, textNumber }: ImportedGuest): boolean =>
  (changes ?? detail) !== undefined || textNumber === null

function describeOutcome({ changes = [], detail, outcome }: ImportedGuest): JSX.Element {
  const lines = changes.map(
    ({ after, before = t`none`, field }) => `${fieldNames[field]}: ${before} → ${after || t`none`}`,
  )
  return (
    <span class="office-lines">
      {[[outcomeWords[outcome], detail].filter(Boolean).join(': '), ...lines].join('\n')}
    </span>
  )
}

const outcomeWords: Readonly<Record<ImportedGuest['outcome'], string>> = {
  added: t`New`,
  joined: t`Known, joins the sale`,
  unchanged: t`Already here`,
  updated: t`Changed`,
  refused: t`Left out`,
}

function GuestTable({ rows }: { readonly rows: readonly ImportedGuest[] }): JSX.Element {
  return (
    <Table
      rows={rows}
      keyOf={({ guest, row }) => `${row} ${guest.name}`}
      empty={t`Nothing here yet.`}
      columns={[
        [t`Row`, ({ row }) => row],
        [t`Name`, ({ guest }) => <Name name={guest.name} />],
        [t`Contact`, ({ guest }) => <Contact {...guest} />],
        rows.some(({ textNumber }) => textNumber !== undefined) && [
          t`Texts go to`,
          ({ textNumber }) => textNumber ?? t`No mobile number in the countries that you text`,
        ],
        [t`Paddle`, ({ paddle }) => paddle],
        rows.some(({ guest }) => describeSeat(guest)) && [
          t`Table and notes`,
          ({ guest }) => describeSeat(guest),
        ],
        [t`Status`, describeOutcome],
      ]}
    />
  )
}
