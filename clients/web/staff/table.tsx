/** A table for the office pages. On a phone, each row becomes a list of labelled values. */
import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { t } from '../base/text.ts'

const rowsStep = 50

type Column<Row> = readonly [title: string, cell: (row: Row) => ComponentChildren, align?: 'end']

interface TableProps<Row> {
  readonly rows: readonly Row[]
  readonly keyOf: (row: Row) => string | number
  /** Shown instead of a table without rows. */
  readonly empty: string
  /** `false` leaves a column out. */
  readonly columns: readonly (Column<Row> | false)[]
  /** Loads further rows. Absent: there are none. */
  readonly loadMore?: (() => void) | undefined
}

export function Table<Row>({ rows, keyOf, empty, columns, loadMore }: TableProps<Row>): JSX.Element {
  const count = useSignal(rowsStep)
  if (rows.length === 0) return <p class="hint">{empty}</p>
  const shown = columns.filter((column) => column !== false)
  function showMore(): void {
    count.value += rowsStep
    if (count.value > rows.length) loadMore?.()
  }
  return (
    <div>
      <table class="table office-table">
        <thead>
          <tr>
            {shown.map(([title, , align]) => (
              <th key={title} scope="col" class={align}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, count.value).map((row) => (
            <tr key={keyOf(row)}>
              {shown.map(([title, cell, align]) => (
                <td key={title} data-label={title} class={align}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {(rows.length > count.value || loadMore !== undefined) && (
        <button
          type="button"
          class="button button-quiet button-wide"
          onClick={showMore}
        >{t`Show more`}</button>
      )}
    </div>
  )
}
