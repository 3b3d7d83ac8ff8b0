/** A list of rows with two text fields each, to which the user adds rows. */
import type { JSX } from 'preact'
import { t } from '../../base/text.ts'
import { Button, type WhyDisabled } from '../../base/ui/button.tsx'
import { type Bound, TextField } from '../../base/ui/form.tsx'
import type { Pair } from './lot-values.ts'
import './catalogue.css'

export function bindPair(pairs: Bound<readonly Pair[]>, at: number, side: 0 | 1): Bound<string> {
  return {
    get value() {
      return pairs.value[at]?.[side] ?? ''
    },
    set value(text) {
      pairs.value = pairs.value.map((pair, place) =>
        place !== at ? pair : side === 0 ? [text, pair[1]] : [pair[0], text],
      )
    },
  }
}

interface PairListProps {
  readonly name: string
  readonly pairs: Bound<readonly Pair[]>
  readonly add: string
  readonly label: (number: number) => string
  /** Labels the two fields of a row. Default: name and value. */
  readonly sides?: (row: string) => Pair
  readonly options?: { readonly inputMode: 'decimal'; readonly whyDisabled?: WhyDisabled }
}

export function PairList({ name, pairs, add, label, sides, options }: PairListProps): JSX.Element {
  const labelSides = sides ?? ((row) => [t`${row}: name`, t`${row}: value`])
  return (
    <>
      {pairs.value.map(([, text], at) => (
        <div key={at} class="pair-row">
          <TextField
            {...options}
            label={labelSides(label(at + 1))[0]}
            name={`${name}-${at}`}
            value={bindPair(pairs, at, 0)}
          />
          <TextField
            {...options}
            label={labelSides(label(at + 1))[1]}
            name={`${name}-${at}-text`}
            value={bindPair(pairs, at, 1)}
            {...(text.includes('\n') && { rows: 2 })}
          />
          <Button
            whyDisabled={options?.whyDisabled}
            aria-label={`${t`Remove`} ${label(at + 1)}`}
            onPress={() => {
              pairs.value = pairs.value.filter((_, place) => place !== at)
            }}
          >{t`Remove`}</Button>
        </div>
      ))}
      <div class="actions">
        <Button
          class="button button-small"
          whyDisabled={options?.whyDisabled}
          onPress={({ form }) => {
            const added = `[name="${name}-${pairs.value.length}"]`
            pairs.value = [...pairs.value, ['', '']]
            requestAnimationFrame(() => form?.querySelector<HTMLElement>(added)?.focus())
          }}
        >
          {add}
        </Button>
      </div>
    </>
  )
}
