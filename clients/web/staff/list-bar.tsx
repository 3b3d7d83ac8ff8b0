/** The row above a list: its search box, and a filter or a menu. */
import type { ComponentChildren, JSX } from 'preact'
import { searchLengthMax } from '../../../protocol/limits.ts'
import type { Bound } from '../base/ui/form.tsx'
import { Icon } from '../base/ui/icon.tsx'

interface ListBarProps {
  /** Names the search box. */
  readonly label: string
  /** Says what the box finds. Default: the label. */
  readonly placeholder?: string
  readonly search: Bound<string>
  readonly children?: ComponentChildren
}

/** On a page with this bar, the office's own search shrinks to an icon. */
export function ListBar({ label, placeholder = label, search, children }: ListBarProps): JSX.Element {
  return (
    <div class="list-bar">
      <div class="list-search">
        <Icon name="search" />
        <input
          type="search"
          name="search"
          aria-label={label}
          placeholder={placeholder}
          autocomplete="off"
          spellcheck={false}
          maxLength={searchLengthMax}
          value={search.value}
          onInput={(event) => {
            search.value = event.currentTarget.value
          }}
        />
      </div>
      {children}
    </div>
  )
}

interface ListFilterProps<Value extends string> {
  readonly label: string
  readonly value: Bound<Value>
  readonly options: readonly (readonly [value: Value, label: string])[]
}

export function ListFilter<Value extends string>({
  label,
  value,
  options,
}: ListFilterProps<Value>): JSX.Element {
  return (
    <select
      class="list-filter"
      aria-label={label}
      value={value.value}
      onChange={(event) => {
        value.value = event.currentTarget.value as Value
      }}
    >
      {options.map(([key, text]) => (
        <option key={key} value={key}>
          {text}
        </option>
      ))}
    </select>
  )
}
