/** Asks what each status and each stand-in buyer of a results file means. */
import type { JSX } from 'preact'
import type { Meaning } from '../../../spreadsheets/platforms/result-words.ts'
import type { Word } from '../../../spreadsheets/platforms/results-file.ts'
import { t } from '../../base/text.ts'
import { Name } from '../../staff/parts.tsx'

const meanings: Readonly<Record<Word['kind'], readonly (readonly [Meaning, string])[]>> = {
  status: [
    ['sold', t`Sold`],
    ['unsold', t`Unsold`],
  ],
  buyer: [
    ['nobody', t`Not a name: leave out`],
    ['person', t`A real buyer`],
  ],
}

interface ResultWordsProps {
  readonly words: readonly Word[]
  readonly onAnswer: (key: string, meaning: Meaning) => void
}

export function ResultWords({ onAnswer, words }: ResultWordsProps): JSX.Element | null {
  if (words.length === 0) return null
  return (
    <section class="stack">
      <h3>{t`What do these words mean?`}</h3>
      <p class="hint">{t`Rows are left out until their words have an answer. This browser remembers your answers.`}</p>
      <ul class="import-words">
        {words.map(({ heading, key, kind, meaning, rows, text }) => {
          const name = text || t`Empty`
          const column = kind === 'buyer' ? t`Buyer` : heading
          return (
            <li key={key}>
              <div>
                <Name name={name} />
                <p class="hint">{t`${column}. Rows: ${rows.length}, starting at row ${rows[0] ?? ''}.`}</p>
              </div>
              <div class="field-row">
                <select
                  aria-label={t`Meaning of “${name}” under ${column}`}
                  aria-invalid={meaning === undefined}
                  value={meaning ?? ''}
                  onChange={(event) => onAnswer(key, event.currentTarget.value as Meaning)}
                >
                  <option value="" disabled>{t`Choose…`}</option>
                  {meanings[kind].map(([value, label]) => (
                    <option key={value} value={value}>
                      {label}
                    </option>
                  ))}
                </select>
              </div>
            </li>
          )
        })}
      </ul>
    </section>
  )
}
