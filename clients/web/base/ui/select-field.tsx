import type { JSX } from 'preact'
import type { WhyDisabled } from './button.tsx'
import { type Bound, Field } from './form.tsx'

interface SelectFieldProps {
  readonly label: string
  readonly name: string
  readonly hint?: string
  readonly value: Bound<string>
  readonly whyDisabled?: WhyDisabled
  readonly options: readonly (readonly [value: string, label: string])[]
}

export function SelectField({ value, options, ...field }: SelectFieldProps): JSX.Element {
  return (
    <Field {...field}>
      {(control) => (
        <select
          {...control}
          disabled={Boolean(field.whyDisabled)}
          value={value.value}
          onChange={(event) => {
            value.value = event.currentTarget.value
          }}
        >
          {options.map(([key, label]) => (
            <option key={key} value={key}>
              {label}
            </option>
          ))}
        </select>
      )}
    </Field>
  )
}
