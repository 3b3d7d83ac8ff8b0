/** The column mapper of catalogues and guest lists: each column with sample values, and a choice of what it becomes. */
import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { readJson } from '../../../../protocol/socket/json.ts'
import type { Column } from '../../../spreadsheets/tables/table.ts'
import { localStore } from '../../base/storage.ts'
import { t } from '../../base/text.ts'
import { Name } from '../../staff/parts.tsx'
import './import.css'

export const nameColumn = ({ heading, letter }: Column): string => heading || t`column ${letter}`

const isRepeated = ({ heading, index }: Column, columns: readonly Column[]): boolean =>
  columns.some((other) => other.index !== index && other.heading === heading)

/** Choices that this browser remembers for each kind of list. */
const rememberedMax = 200

interface Choices<Key, Choice> {
  /** Changes whenever a choice does. */
  readonly version: unknown
  /** `isEarlier` marks a choice that was made for another file. */
  find(key: Key): { readonly choice: Choice; readonly isEarlier: boolean } | undefined
  choose(key: Key, choice: Choice): void
}

/** The user's choices by key, which this browser remembers for the next file. */
export function useChoices<Choice>(storeKey: string): Choices<string, Choice> {
  const current = useSignal<ReadonlyMap<string, Choice>>(new Map())
  function recall(): [string, Choice][] {
    const read = readJson(localStore.getItem(storeKey) ?? '[]')
    return read.ok && Array.isArray(read.value) ? read.value : []
  }
  return {
    version: current.value,
    find(key) {
      const choice = current.value.get(key) ?? new Map(recall()).get(key)
      return choice === undefined ? undefined : { choice, isEarlier: !current.value.has(key) }
    },
    choose(key, choice) {
      localStore.setItem(
        storeKey,
        JSON.stringify([...recall().filter(([other]) => other !== key), [key, choice]].slice(-rememberedMax)),
      )
      current.value = new Map(current.value).set(key, choice)
    },
  }
}

/** The user's choices by heading. They also apply to the next file, wherever it has the column. */
export function useColumnChoices<Choice>(
  kind: 'lots' | 'guests' | 'results',
  columns: readonly Column[],
): Choices<Column, Choice> {
  const { choose, find, version } = useChoices<Choice>(`martillo.columns.${kind}`)
  const keyOf = (column: Column): string =>
    (column.heading === '' || isRepeated(column, columns)
      ? `${column.letter} of ${columns.map(({ heading }) => heading)}`
      : column.heading
    ).toLowerCase()
  return {
    version,
    find: (column) => find(keyOf(column)),
    choose: (column, choice) => choose(keyOf(column), choice),
  }
}

interface ColumnListProps<Shown> {
  readonly columns: readonly Shown[]
  /** `unset` marks the column as invalid. */
  readonly selected: (column: Shown) => string
  readonly options: (column: Shown) => ComponentChildren
  readonly onSelect: (column: Shown, value: string) => void
  readonly remark?: (column: Shown, name: string) => ComponentChildren
}

export function ColumnList<Shown extends Column & { readonly samples: readonly string[] }>({
  columns,
  onSelect,
  options,
  remark,
  selected,
}: ColumnListProps<Shown>): JSX.Element {
  return (
    <ul class="import-columns">
      {columns.map((column) => {
        const name =
          column.heading !== '' && isRepeated(column, columns)
            ? `${column.heading} (${column.letter})`
            : nameColumn(column)
        return (
          <li key={column.index}>
            <div>
              <Name name={name} />
              <p class="hint import-samples">{column.samples.join(' · ') || t`Empty`}</p>
            </div>
            <div class="field-row">
              <select
                aria-label={t`Import “${name}” as`}
                aria-invalid={selected(column) === 'unset'}
                value={selected(column)}
                onChange={(event) => onSelect(column, event.currentTarget.value)}
              >
                {options(column)}
              </select>
            </div>
            <div>
              {remark?.(column, name)}
              {column.isHidden && <p class="hint">{t`This column is hidden in the workbook.`}</p>}
            </div>
          </li>
        )
      })}
    </ul>
  )
}
