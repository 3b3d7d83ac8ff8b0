/** Lets the user correct cells and skip rows of a file in the review. A row stays listed after its fix, so that it can be undone. */
import { type Signal, useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { addFixes, type Fixes, type RowFix, skipRows } from '../../../spreadsheets/tables/fixes.ts'
import { type Column, cellAt, type Place, type Row, type Table } from '../../../spreadsheets/tables/table.ts'
import { t } from '../../base/text.ts'
import { nameColumn } from './column-list.tsx'

type Fault = Place & { readonly text: string }

interface RowFixesProps {
  /** As the file has it. */
  readonly table: Pick<Table, 'columns' | 'rows'>
  readonly fixes: Signal<Fixes>
  readonly faults: readonly Fault[]
  /** The rows among these that look like real lots. Skipping them gets a warning. */
  readonly findLots?: (rows: readonly number[]) => readonly number[]
  /** More buttons that fix many rows. */
  readonly children?: ComponentChildren
}

const rowsStep = 20

export function RowFixes({ children, faults, findLots, fixes, table }: RowFixesProps): JSX.Element {
  const count = useSignal(rowsStep)
  const opened = useSignal('')
  /** Rows that were fixed one by one. Those that a button fixed together are folded away. */
  const touched = useSignal<readonly number[]>([])
  const faulty = new Set(faults.flatMap(({ row }) => row ?? []))
  const extra = table.rows.find(({ number }) => number === Number(opened.value))
  const others = table.rows.filter((row) => row !== extra)
  const isListed = ({ number }: Row): boolean => faulty.has(number) || touched.value.includes(number)
  const folded = others.filter((row) => fixes.value.has(row.number) && !isListed(row))
  const skippedRows = [...fixes.value].flatMap(([row, { isSkipped }]) => (isSkipped ? row : []))
  const skipped = skippedRows.length
  const [faultyLots = [], skippedLots = []] = [[...faulty], skippedRows].map((rows) => findLots?.(rows))
  function change(row: number, fix: RowFix): void {
    if (faulty.has(row)) touched.value = [...touched.value, row]
    fixes.value = addFixes(fixes.value, [[row, fix]])
  }
  const list = (rows: readonly Row[]): JSX.Element | false =>
    rows.length > 0 && (
      <div>
        {rows.slice(0, count.value).map((row) => (
          <RowEditor
            key={row.number}
            row={row}
            columns={table.columns}
            isWhole={row === extra}
            fix={fixes.value.get(row.number) ?? {}}
            faults={faults.filter((fault) => fault.row === row.number)}
            onChange={(fix) => change(row.number, fix)}
          />
        ))}
        {rows.length > count.value && (
          <button
            type="button"
            class="button button-quiet"
            onClick={() => {
              count.value += 5 * rowsStep
            }}
          >{t`Show more`}</button>
        )}
      </div>
    )
  return (
    <section class="stack" aria-label={t`Corrections to the file`}>
      <h3>{t`Corrections to the file`}</h3>
      <p aria-live="polite">{t`Rows with problems: ${faulty.size}. Corrected: ${fixes.value.size - skipped}. Skipped by you: ${skipped}.`}</p>
      {faultyLots.length > 0 && (
        <p class="office-warning">{t`Rows with problems that look like real lots: ${faultyLots.length}. Correct them, because skipping leaves these lots out.`}</p>
      )}
      {skippedLots.length > 0 && (
        <p class="office-warning" role="alert">
          {t`Skipped rows that look like real lots: ${skippedLots.length}, starting at row ${Math.min(...skippedLots)}. They will not be imported.`}
        </p>
      )}
      {faulty.size + fixes.value.size > 0 && (
        <div class="actions">
          {children}
          {faulty.size > 0 && (
            <button
              type="button"
              class="button"
              onClick={() => {
                fixes.value = skipRows(fixes.value, [...faulty])
              }}
            >{t`Skip all rows with problems`}</button>
          )}
          {fixes.value.size > 0 && (
            <button
              type="button"
              class="button button-quiet"
              onClick={() => {
                fixes.value = new Map()
              }}
            >{t`Undo my corrections`}</button>
          )}
        </div>
      )}
      {list(others.filter(isListed))}
      {folded.length > 0 && (
        <details>
          <summary>{t`Other corrected and skipped rows (${folded.length})`}</summary>
          {list(folded)}
        </details>
      )}
      <label class="import-cell">
        {t`Open another row by its number`}
        <span class="field-row">
          <input
            type="number"
            min={1}
            value={opened.value}
            onInput={(event) => {
              opened.value = event.currentTarget.value
            }}
          />
        </span>
      </label>
      {extra && list([extra])}
    </section>
  )
}

interface RowEditorProps {
  readonly row: Row
  readonly columns: readonly Column[]
  /** Shows every cell, and not only the faulty and the corrected ones. */
  readonly isWhole: boolean
  readonly fix: RowFix
  readonly faults: readonly Fault[]
  readonly onChange: (fix: RowFix) => void
}

function RowEditor({
  columns,
  faults,
  fix: { cells = {}, isSkipped = false },
  isWhole,
  onChange,
  row,
}: RowEditorProps): JSX.Element {
  /** The cell that is being typed in. The file is read again only when the user leaves it. */
  const typed = useSignal<Readonly<Record<string, string>>>({})
  const shown = columns.filter(
    ({ letter }) => isWhole || letter in cells || faults.some(({ column = letter }) => column === letter),
  )
  return (
    <fieldset class="import-row" aria-label={`${t`Row`} ${row.number}`}>
      <p class="import-samples">
        <strong>{`${t`Row`} ${row.number}`}</strong>{' '}
        <span class="hint">{row.cells.flatMap((cell) => cell?.text.slice(0, 40) ?? []).join(' · ')}</span>
      </p>
      {faults.map(({ text }) => (
        <p key={text} class="fault">
          {text}
        </p>
      ))}
      <div class="import-cells">
        {(isSkipped ? [] : shown).map((column) => {
          const { letter } = column
          const original = cellAt(row, column).text
          const control = {
            value: typed.value[letter] ?? cells[letter] ?? original,
            onInput({ currentTarget }: { readonly currentTarget: { readonly value: string } }): void {
              typed.value = { [letter]: currentTarget.value }
            },
            onChange(): void {
              onChange({ cells: typed.value })
              typed.value = {}
            },
          }
          const id = `import-cell-${letter}${row.number}`
          return (
            <div key={letter} class="import-cell">
              <label for={id}>{nameColumn(column)}</label>
              <span class="field-row">
                {original.includes('\n') ? (
                  <textarea id={id} {...control} />
                ) : (
                  <input id={id} type="text" {...control} />
                )}
              </span>
            </div>
          )
        })}
        <label class="check">
          <input
            type="checkbox"
            checked={isSkipped}
            onChange={(event) => onChange({ isSkipped: event.currentTarget.checked })}
          />
          {t`Skip this row`}
        </label>
      </div>
    </fieldset>
  )
}
