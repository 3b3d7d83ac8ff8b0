/**
 * A table for the office pages.
 *
 * A table with a `title` column is a list of records: a row opens its record, and takes two lines on a phone.
 *
 *     lead  title                     figure  acts
 *           detail · detail · detail  status
 *
 * Without that column, each row on a phone is a list of labelled values, which suits a comparison or a form.
 */

import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX, TargetedMouseEvent } from 'preact'
import { useRef } from 'preact/hooks'
import { t } from '../base/text.ts'
import { useRowPlaces } from './row-places.ts'

const rowsStep = 50

/**
 * A column's place in a row on a phone. A column that names no place is a detail, which may be cut short. A `note` is
 * shown whole below the details, for a text that no record holds. `wide` is left out.
 */
const places = ['lead', 'title', 'figure', 'status', 'acts', 'note', 'wide'] as const

/** `end` aligns a column to the right. `labelled` puts the column's title before a detail on a phone. */
type Trait = (typeof places)[number] | 'end' | 'labelled'

type Column<Row> = readonly [title: string, cell: (row: Row) => ComponentChildren, ...traits: Trait[]]

interface TableProps<Row> {
  readonly rows: readonly Row[]
  readonly keyOf: (row: Row) => string | number
  /** Shown instead of a table without rows. */
  readonly empty: string
  /** `false` leaves a column out. So does a `cell` that returns nothing for every row on screen. */
  readonly columns: readonly (Column<Row> | false)[]
  /** Makes the title a button. Without it, a row follows the link in its title, or else opens its menu. */
  readonly onOpen?: ((row: Row) => void) | undefined
  /** Loads further rows. Absent: there are none. */
  readonly loadMore?: (() => void) | undefined
}

interface FilledColumn {
  readonly title: string
  readonly traits: readonly Trait[]
  /** One for each row. */
  readonly cells: readonly ComponentChildren[]
}

const hasContent = (cell: ComponentChildren): boolean => Boolean(cell) || cell === 0

const isDetail = ({ traits }: FilledColumn): boolean => !places.some((place) => traits.includes(place))

function listClasses(column: FilledColumn, details: readonly FilledColumn[]): string {
  const { traits } = column
  const isAtEnd = traits.some((trait) => ['end', 'figure', 'acts'].includes(trait))
  return [
    ...traits.filter((trait) => trait !== 'end').map((trait) => `cell-${trait}`),
    ...(isDetail(column) ? [`cell-detail cell-detail-${details.indexOf(column) + 1}`] : []),
    ...(isAtEnd ? ['end'] : []),
  ].join(' ')
}

/** The title's link or button is the way in for a keyboard. This extends it to the whole row for a pointer. */
function openRow({ currentTarget, target }: TargetedMouseEvent<HTMLElement>): void {
  const control = (target as Element).closest(
    'a, button, input, select, textarea, label, summary, dialog, .menu',
  )
  // A target outside the row is a control that removed itself when it was clicked, such as a menu's item.
  const isOnControl = !currentTarget.contains(target as Node) || currentTarget.contains(control)
  if (isOnControl || getSelection()?.isCollapsed === false) return

  const opener =
    currentTarget.querySelector<HTMLElement>('.cell-title a, .cell-title button') ??
    currentTarget.querySelector<HTMLElement>('.menu-toggle')
  // On a wide screen, a menu whose buttons all stand beside it is hidden.
  if (opener?.offsetParent) opener.click()
}

export function Table<Row>({ rows, keyOf, empty, columns, onOpen, loadMore }: TableProps<Row>): JSX.Element {
  const count = useSignal(rowsStep)
  const body = useRef<HTMLTableSectionElement>(null)
  const shownRows = rows.slice(0, count.value)
  const filled = columns
    .filter((column) => column !== false)
    .map(
      ([title, cell, ...traits]): FilledColumn => ({
        title,
        traits,
        cells: shownRows.map((row) => cell(row)),
      }),
    )
    .filter(({ cells }) => cells.some(hasContent))
  const details = filled.filter(isDetail)
  const shown = filled.map((column) => ({ ...column, classes: listClasses(column, details) }))
  const isList = shown.some(({ traits }) => traits.includes('title'))

  const hasActs = onOpen !== undefined || shown.some(({ traits }) => traits.includes('acts'))
  const rowPlaces = useRowPlaces(shownRows.map(keyOf), body, hasActs && rows.length > 0)
  if (rows.length === 0) return <p class="hint">{empty}</p>

  function showMore(): void {
    count.value += rowsStep
    if (count.value > rows.length) loadMore?.()
  }

  return (
    <div>
      <table class={isList ? 'table office-table office-list' : 'table office-table'}>
        <thead>
          <tr>
            {shown.map(({ classes, title }) => (
              <th key={title} scope="col" class={classes}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody ref={body}>
          {rowPlaces.map(({ at, height = 0, key }) =>
            at === undefined ? (
              <div key={key} class="row-gap" style={{ height: `${height}px` }} aria-hidden="true" />
            ) : (
              <tr key={key} onClick={isList ? openRow : undefined}>
                {shown.map(({ cells, classes, title, traits }) => (
                  <td key={title} data-label={title} class={classes}>
                    {onOpen && traits.includes('title') ? (
                      <button type="button" class="row-opener" onClick={() => onOpen(shownRows[at] as Row)}>
                        {cells[at]}
                      </button>
                    ) : (
                      cells[at]
                    )}
                  </td>
                ))}
              </tr>
            ),
          )}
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
