/** Shows each column of the file with sample values and what it becomes, and lets the user change that. */
import type { JSX } from 'preact'
import {
  fields,
  type Field as LotField,
  privateFields,
  secretFields,
} from '../../../core/catalogue/fields.ts'
import { isPublished, type MappedColumn, type Mapping, type Target } from '../../../core/catalogue/mapping.ts'
import type { FileLots } from '../../../core/catalogue/read-lots.ts'
import { t } from '../../base/text.ts'
import { Field } from '../../base/ui/form.tsx'
import { Name } from '../parts.tsx'
import { describePrivateValue, fieldNames, nameColumn, nameDescription } from './words.ts'

interface MappingProps {
  readonly mapping: Mapping
  readonly onChange: (mapping: Mapping) => void
}

export function Columns({ mapping, onChange }: MappingProps): JSX.Element | null {
  const { columns } = mapping
  if (columns.length === 0) return null
  return (
    <section class="stack" aria-label={t`Columns`}>
      <div>
        <h3>{t`Columns`}</h3>
        <p class="hint">{t`Check what each column becomes. A column that is not recognised stays private unless you tick it.`}</p>
      </div>
      <ul class="import-columns">
        {columns.map((column, at) => (
          <ColumnRow
            key={column.index}
            column={column}
            isRepeated={
              column.heading !== '' &&
              columns.some((other) => other !== column && other.heading === column.heading)
            }
            onChange={(change) =>
              onChange({ ...mapping, columns: columns.with(at, { ...column, ...change }) })
            }
          />
        ))}
      </ul>
    </section>
  )
}

interface ColumnRowProps {
  readonly column: MappedColumn
  /** Another column has the same heading. */
  readonly isRepeated: boolean
  readonly onChange: (change: Partial<MappedColumn>) => void
}

function ColumnRow({ column, isRepeated, onChange }: ColumnRowProps): JSX.Element {
  const { found, language, samples, target } = column
  const name = isRepeated ? `${column.heading} (${column.letter})` : nameColumn(column)
  const isDetail = target === 'public' || target === 'private'
  const isPublic = isPublished(column)
  const option = (field: LotField): JSX.Element => (
    <option key={field} value={field}>
      {fieldNames[field]}
    </option>
  )
  function select(value: string): void {
    const [chosen, tag = ''] = value.split(':')
    onChange({ target: chosen as Target, language: tag, isAlsoPublic: false })
  }
  return (
    <li>
      <div>
        <Name name={name} />
        <p class="hint import-samples">{samples.join(' · ') || t`Empty`}</p>
      </div>
      <div class="field-row">
        <select
          aria-label={t`Import “${name}” as`}
          aria-invalid={target === 'unset'}
          value={isDetail ? 'private' : language ? `${target}:${language}` : target}
          onChange={(event) => select(event.currentTarget.value)}
        >
          {target === 'unset' && <option value="unset">{t`Choose…`}</option>}
          <option value="private">{t`Other detail`}</option>
          <option value="skip">{t`Do not import`}</option>
          <optgroup label={t`Bidders see`}>
            {fields.filter((field) => !secretFields.includes(field)).map(option)}
            {[...new Set(['en', 'es', language || 'en'])].map((tag) => (
              <option key={tag} value={`description:${tag}`}>
                {nameDescription(tag)}
              </option>
            ))}
          </optgroup>
          <optgroup label={t`Only staff see`}>{secretFields.map(option)}</optgroup>
        </select>
      </div>
      <div>
        {isDetail || privateFields.includes(target as LotField) ? (
          <label class="check">
            <input
              type="checkbox"
              checked={isPublic}
              onChange={({ currentTarget: { checked } }) =>
                onChange(isDetail ? { target: checked ? 'public' : 'private' } : { isAlsoPublic: checked })
              }
            />
            {t`Show “${name}” to bidders`}
          </label>
        ) : (
          <span class="hint">{describeVisibility(column)}</span>
        )}
        {isPublic && found !== undefined && <p class="fault">{describePrivateValue(found)}</p>}
      </div>
    </li>
  )
}

function describeVisibility(column: MappedColumn): string {
  if (column.target === 'unset') return t`Choose what this column becomes.`
  if (column.target === 'skip')
    return column.reason === 'result' ? t`This is a result from an earlier sale.` : ''
  return isPublished(column) ? t`Bidders see this.` : t`Only staff see this.`
}

/** Questions about amounts, each shown only if the file raises it. */
export function AmountOptions({
  mapping,
  onChange,
  read,
}: MappingProps & { readonly read: FileLots }): JSX.Element | null {
  const { decimalMark, openingPercent = 50 } = mapping
  const asksMark = decimalMark !== undefined || read.errors.some(({ code }) => code === 'amount_ambiguous')
  const asksPercent = read.notices.some(({ code }) => code === 'opening_from_estimate')
  if (!asksMark && !asksPercent) return null
  return (
    <div class="field-pair">
      {asksMark && (
        <Field label={t`Amounts in this file are written as`} name="import-mark">
          {(control) => (
            <select
              {...control}
              value={decimalMark ?? ''}
              onChange={(event) =>
                onChange({ ...mapping, decimalMark: event.currentTarget.value as '.' | ',' })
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
        <Field
          label={t`Opening bid, as % of the low estimate`}
          name="import-percent"
          hint={t`For new lots that have no opening bid.`}
        >
          {(control) => (
            <input
              {...control}
              type="number"
              required
              min={1}
              max={100}
              defaultValue={openingPercent}
              onChange={({ currentTarget: input }) => {
                if (input.validity.valid) onChange({ ...mapping, openingPercent: input.valueAsNumber })
                else input.value = String(openingPercent)
              }}
            />
          )}
        </Field>
      )}
    </div>
  )
}
