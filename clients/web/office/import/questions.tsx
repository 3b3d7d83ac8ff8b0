/** Asks what the import must not guess: which lot a row is, and whether to withdraw a lot or list it again. */
import type { Signal } from '@preact/signals'
import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import {
  isObject,
  type Match,
  matches,
  readItem,
  type SaleLot,
  toText,
} from '../../../spreadsheets/catalogue/lots.ts'
import type { Problem } from '../../../spreadsheets/catalogue/problems.ts'
import { t } from '../../base/text.ts'
import { Field } from '../../base/ui/form.tsx'
import { describeProblem } from './words.ts'

export type Answers = Signal<ReadonlyMap<number, string>>

interface QuestionsProps {
  readonly problems: readonly Problem[]
  readonly answers: Answers
  readonly existing: readonly SaleLot[]
}

const answerNames: Readonly<Record<string, string>> = {
  new: t`It is a new lot`,
  restore: t`Put this row on sale`,
  withdraw: t`Withdraw the lot`,
}

function nameLot(number: string, existing: readonly SaleLot[]): string {
  const { item, private: texts, title } = existing.find(({ lot }) => lot === number) ?? {}
  const { description = '' } = readItem(item)
  const text = toText(isObject(description) ? Object.values(description).join(' ') : description)
  return [t`Lot ${number}`, title, texts?.['donor'], text.slice(0, 60)].filter(Boolean).join(' · ')
}

export function Questions({ answers, existing, problems }: QuestionsProps): JSX.Element | null {
  /** An answered question is no problem any more, but stays here so that the answer can be changed. */
  const asked = useRef(new Map<number, Problem>()).current
  for (const row of asked.keys()) if (!answers.value.get(row)) asked.delete(row)
  for (const problem of problems)
    if (problem.answers && problem.row && !asked.has(problem.row)) asked.set(problem.row, problem)
  if (asked.size === 0) return null
  return (
    <section class="stack" aria-label={t`Questions`}>
      <h3>{t`Questions`}</h3>
      {[...asked]
        .sort(([a], [b]) => a - b)
        .map(([row, problem]) => (
          <Field key={row} label={describeProblem(problem)} name={`import-answer-${row}`}>
            {(control) => (
              <select
                {...control}
                value={answers.value.get(row) ?? ''}
                onChange={(event) => {
                  answers.value = new Map(answers.value).set(row, event.currentTarget.value)
                }}
              >
                <option value="">
                  {problem.code === 'lot_ambiguous' ? t`Choose…` : t`Leave the lot as it is`}
                </option>
                {problem.answers?.map((answer) => (
                  <option key={answer} value={answer}>
                    {answerNames[answer] ?? nameLot(answer, existing)}
                  </option>
                ))}
              </select>
            )}
          </Field>
        ))}
    </section>
  )
}

const matchNames: Readonly<Record<string, string>> = {
  items: t`Each item keeps its lot and number`,
  numbers: t`No row has moved: follow the file’s numbers`,
  rows: t`Ask me about each row`,
}

interface MatchQuestionProps {
  readonly problems: readonly Problem[]
  readonly match: Signal<Match | undefined>
  /** Another answer discards those about single rows. */
  readonly answers: Answers
}

/** The one question about a file whose rows seem to have moved. It stays after an answer, so that the answer can be changed. */
export function MatchQuestion({ answers, match, problems }: MatchQuestionProps): JSX.Element | null {
  const asked = useRef<Problem | undefined>(undefined)
  asked.current = problems.find(({ code }) => code === 'lots_moved') ?? (match.value && asked.current)
  const problem = asked.current
  if (problem === undefined) return null
  return (
    <section class="stack">
      <p class="office-warning" role="alert">
        {describeProblem(problem)}
      </p>
      <Field
        label={t`How should rows be matched to lots?`}
        name="import-match"
        hint={t`Bids, holds and pictures stay with their lots. If each item keeps its lot, new items get free numbers.`}
      >
        {(control) => (
          <select
            {...control}
            value={match.value ?? ''}
            onChange={({ currentTarget }) => {
              match.value = matches.find((one) => one === currentTarget.value)
              answers.value = new Map()
            }}
          >
            <option value="">{t`Choose…`}</option>
            {problem.answers?.map((answer) => (
              <option key={answer} value={answer}>
                {matchNames[answer]}
              </option>
            ))}
          </select>
        )}
      </Field>
    </section>
  )
}

export function JoinQuestion({ isJoined }: { readonly isJoined: Signal<boolean> }): JSX.Element {
  return (
    <div class="office-warning">
      <p>{t`Some rows have the same lot number and prices. If they are parts of one mixed lot, join them. As separate lots, each would get the full price.`}</p>
      <label class="check">
        <input
          type="checkbox"
          checked={isJoined.value}
          onChange={({ currentTarget }) => {
            isJoined.value = currentTarget.checked
          }}
        />
        {t`Join rows with the same number`}
      </label>
    </div>
  )
}
