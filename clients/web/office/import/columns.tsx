/** Shows each column of the file with sample values and what it becomes, and lets the user change that. */
import type { JSX } from 'preact'
import {
  fields,
  type Field as LotField,
  privateFields,
  secretFields,
} from '../../../spreadsheets/catalogue/fields.ts'
import {
  isPublished,
  type MappedColumn,
  type Mapping,
  type Target,
} from '../../../spreadsheets/catalogue/mapping.ts'
import type { FileLots } from '../../../spreadsheets/catalogue/read-lots.ts'
import { isSaleroom } from '../../base/organisation.ts'
import { t } from '../../base/text.ts'
import { Field } from '../../base/ui/form.tsx'
import type { ColumnChoice } from './apply-choice.ts'
import { ColumnList } from './column-list.tsx'
import { describePrivateValue, fieldNames, nameDescription } from './words.ts'

interface ColumnsProps {
  readonly columns: readonly MappedColumn[]
  readonly onChoose: (column: MappedColumn, choice: ColumnChoice) => void
  /** The sale's switch for "Donated by", as it will be after the import. */
  readonly showsDonors: boolean
  readonly onShowDonors: (isShown: boolean) => void
}

const isDetail = ({ target }: MappedColumn): boolean => target === 'public' || target === 'private'

export function Columns({ columns, onChoose, showsDonors, onShowDonors }: ColumnsProps): JSX.Element | null {
  function select(column: MappedColumn, value: string, isAlsoPublic = false): void {
    const [target, language = ''] = value.split(':')
    onChoose(column, { target: target as Target, language, isAlsoPublic })
  }
  function show(column: MappedColumn, isShown: boolean): void {
    if (column.target === 'donor') onShowDonors(isShown)
    else if (isDetail(column)) select(column, isShown ? 'public' : 'private')
    else select(column, column.target, isShown)
  }
  const remark = (column: MappedColumn, name: string): JSX.Element => (
    <>
      {isDetail(column) || privateFields.includes(column.target as LotField) ? (
        <label class="check">
          <input
            type="checkbox"
            checked={column.target === 'donor' ? showsDonors : isPublished(column)}
            onChange={({ currentTarget }) => show(column, currentTarget.checked)}
          />
          {t`Show “${name}” to bidders`}
        </label>
      ) : (
        <span class="hint">{describeVisibility(column)}</span>
      )}
      <TitleQuestion guess={column} columns={columns} onSelect={select} />
      {column.mayMultiply && (
        <>
          <p class="office-warning">{t`Are bids for one unit? Unless you tick this, a bid is for the whole lot.`}</p>
          <label class="check">
            <input
              type="checkbox"
              checked={column.target === 'timesthemoney'}
              onChange={({ currentTarget }) =>
                select(column, currentTarget.checked ? 'timesthemoney' : 'private')
              }
            />
            {t`Multiply bids by “${name}”`}
          </label>
        </>
      )}
      {column.target === 'donor' && (
        <p class="hint">{t`This switch is for the whole sale, and is also under Print. Anonymous donors are never named.`}</p>
      )}
      {isPublished(column) && column.found !== undefined && (
        <p class="fault">{describePrivateValue(column.found)}</p>
      )}
    </>
  )
  if (columns.length === 0) return null
  return (
    <section class="stack" aria-label={t`Columns`}>
      <div>
        <h3>{t`Columns`}</h3>
        <p class="hint">{t`Check what each column becomes. A column that is not recognised stays private unless you tick it.`}</p>
      </div>
      <ColumnList
        columns={columns}
        selected={(column) =>
          isDetail(column) ? 'private' : [column.target, column.language].filter(Boolean).join(':')
        }
        options={listOptions}
        onSelect={select}
        remark={remark}
      />
    </section>
  )
}

interface TitleQuestionProps {
  readonly guess: MappedColumn
  readonly columns: readonly MappedColumn[]
  readonly onSelect: (column: MappedColumn, target: Target) => void
}

function TitleQuestion({ columns, guess, onSelect }: TitleQuestionProps): JSX.Element | null {
  const offer = columns.find(({ index }) => index === guess.titleDoubt?.offer?.index)
  if (guess.target !== 'title' || offer === undefined) return null

  const takeOffer = (): void => {
    onSelect(guess, 'private')
    onSelect(offer, 'title')
  }
  return (
    <div class="stack">
      <p class="office-warning">{t`Most of these titles repeat.`}</p>
      <div class="actions">
        <button
          type="button"
          class="button"
          onClick={takeOffer}
        >{t`Use “${offer.heading}” as the title`}</button>
        <button
          type="button"
          class="button"
          onClick={() => onSelect(guess, 'title')}
        >{t`Keep these titles`}</button>
      </div>
    </div>
  )
}

function listOptions({ language, target }: MappedColumn): JSX.Element {
  function isOffered(field: LotField): boolean {
    if (field === target) return true
    return !isSaleroom() || (field !== 'donor' && field !== 'contact')
  }
  const option = (field: LotField): JSX.Element => (
    <option key={field} value={field}>
      {fieldNames[field]}
    </option>
  )
  return (
    <>
      {target === 'unset' && <option value="unset">{t`Choose…`}</option>}
      <option value="private">{t`Other detail`}</option>
      <option value="skip">{t`Do not import`}</option>
      <optgroup label={t`Bidders see`}>
        {fields.filter((field) => !secretFields.includes(field) && isOffered(field)).map(option)}
        {[...new Set(['en', 'es', language || 'en'])].map((tag) => (
          <option key={tag} value={`description:${tag}`}>
            {nameDescription(tag)}
          </option>
        ))}
      </optgroup>
      <optgroup label={t`Only staff see`}>{secretFields.filter(isOffered).map(option)}</optgroup>
    </>
  )
}

function describeVisibility(column: MappedColumn): string {
  if (column.target === 'unset') return t`Choose what this column becomes.`
  if (column.target === 'skip')
    return column.reason === 'result' ? t`This is a result from an earlier sale.` : ''
  return isPublished(column) ? t`Bidders see this.` : t`Only staff see this.`
}

export type AmountChoices = Pick<Mapping, 'decimalMark' | 'openingPercent' | 'valuePercent'>

interface AmountProps {
  readonly chosen: AmountChoices
  readonly onChange: (chosen: AmountChoices) => void
  readonly read: FileLots
  readonly offersValue: boolean
}

/** Questions about amounts, each shown only if the file raises it. */
export function AmountOptions({ chosen, offersValue, onChange, read }: AmountProps): JSX.Element | null {
  const { decimalMark, openingPercent = 50, valuePercent } = chosen
  const asksMark = decimalMark !== undefined || read.errors.some(({ code }) => code === 'amount_ambiguous')
  const asksPercent = read.notices.some(({ code }) => code === 'opening_from_estimate')
  if (!asksMark && !asksPercent && !offersValue) return null
  return (
    <div class="field-pair">
      {asksMark && (
        <Field label={t`Amounts in this file are written as`} name="import-mark">
          {(control) => (
            <select
              {...control}
              value={decimalMark ?? ''}
              onChange={(event) =>
                onChange({ ...chosen, decimalMark: event.currentTarget.value as '.' | ',' })
              }
            >
              {decimalMark === undefined && <option value="">{t`Choose…`}</option>}
              <option value=".">1,234.50</option>
              <option value=",">1.234,50</option>
            </select>
          )}
        </Field>
      )}
      {asksPercent && (
        <PercentField
          label={t`Opening bid, as % of the low estimate`}
          name="import-percent"
          value={openingPercent}
          onChange={(percent) => onChange({ ...chosen, openingPercent: percent })}
        />
      )}
      {offersValue &&
        (valuePercent === undefined ? (
          <div class="stack">
            <p>{t`Some rows have a value, but no opening bid.`}</p>
            <div class="actions">
              <button
                type="button"
                class="button"
                onClick={() => onChange({ ...chosen, valuePercent: 40 })}
              >{t`Start at 40% of value`}</button>
            </div>
          </div>
        ) : (
          <PercentField
            label={t`Opening bid, as % of the value`}
            name="import-value-percent"
            value={valuePercent}
            onChange={(percent) => onChange({ ...chosen, valuePercent: percent })}
          />
        ))}
    </div>
  )
}

function PercentField({
  onChange,
  value,
  ...field
}: {
  readonly label: string
  readonly name: string
  readonly value: number
  readonly onChange: (percent: number) => void
}): JSX.Element {
  return (
    <Field {...field} hint={t`For new lots that have no opening bid.`}>
      {(control) => (
        <input
          {...control}
          type="number"
          required
          min={1}
          max={100}
          defaultValue={value}
          onChange={({ currentTarget: input }) => {
            if (input.validity.valid) onChange(input.valueAsNumber)
            else input.value = String(value)
          }}
        />
      )}
    </Field>
  )
}
