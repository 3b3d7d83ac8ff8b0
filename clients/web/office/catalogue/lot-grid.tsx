/** Edits many lots in a table. Changes are kept across pages and searches until they are saved or discarded. */

import { useSignal } from '@preact/signals'
import { Fragment, type JSX } from 'preact'
import type { CatalogueEntry } from '../../../../protocol/sales/catalogue-answers.ts'
import { InputError } from '../../base/errors.ts'
import { isCharity, isSaleroom } from '../../base/organisation.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, type Bound, Checkbox, Form } from '../../base/ui/form.tsx'
import { describeTypedPrice } from '../../base/ui/lot-price-field.tsx'
import { askToDiscard } from '../../base/unsaved.ts'
import type { Catalogue, Lot } from '../../staff/catalogue.ts'
import { findChanges, isEmpty, useLeaveWarning } from '../../staff/edits.ts'
import { ReasonField } from './form-parts.tsx'
import { hasEnded } from './lot-fields.tsx'
import { formatLot, type LotText, lotLabels } from './lot-values.ts'
import { Pager, takePage } from './pager.tsx'
import { type EditedRow, saveRows } from './save-rows.ts'

const amountColumns: readonly LotText[] = ['openingBid', 'reserve', 'low', 'high']
const privateColumns: readonly LotText[] = ['consignor', 'donor', 'location']

interface LotGridProps {
  readonly catalogue: Catalogue
  /** The lots that match the search. */
  readonly found: readonly Lot[]
  readonly page: Bound<number>
  onDone(): Promise<void>
}

function listColumns({ lots, showsReserves }: Catalogue): LotText[] {
  const unused = [
    !showsReserves && 'reserve',
    isSaleroom() && 'donor',
    isCharity() && !lots.some(({ terms }) => terms.private?.['consignor']) && 'consignor',
  ]
  return ['title' as const, ...amountColumns, ...privateColumns].filter((name) => !unused.includes(name))
}

export function LotGrid({ catalogue, found, page, onDone }: LotGridProps): JSX.Element {
  const app = useApp()
  const { sale, lots } = catalogue
  const edited = useSignal<ReadonlyMap<string, EditedRow>>(new Map())
  const onlyChanged = useSignal(false)
  const reason = useSignal('')
  useLeaveWarning(edited.value.size > 0)
  const columns = listColumns(catalogue)
  const changed = edited.value.size
  const shown = onlyChanged.value
    ? [...edited.value.values()].map(({ seen }) => seen)
    : found.map(({ terms }) => terms)

  function setRow(lot: string, row: EditedRow | undefined): void {
    const next = new Map(edited.value)
    if (row === undefined || isEmpty(row.changes)) next.delete(lot)
    else next.set(lot, row)
    edited.value = next
    if (next.size === 0) onlyChanged.value = false
  }

  async function save(): Promise<string> {
    const rows = [...edited.value.values()]
    const saved: EditedRow[] = []
    try {
      await saveRows(app, sale.id, rows, reason.value, (sent, refused) => {
        if (refused === undefined) saved.push(sent)
        else setRow(sent.seen.lot, refused)
      })
    } finally {
      for (const { seen } of saved) setRow(seen.lot, undefined)
    }
    if (saved.length === rows.length) {
      reason.value = ''
      return t`Lots saved: ${saved.length}.`
    }
    onlyChanged.value = true
    throw new InputError(
      t`Lots saved: ${saved.length}. Not saved: ${rows.length - saved.length}. See the messages in the table.`,
    )
  }

  const isSaving = useSignal(false)
  async function submit(): Promise<string> {
    isSaving.value = true
    return await save().finally(() => {
      isSaving.value = false
    })
  }
  async function finish(): Promise<void> {
    if (edited.value.size === 0 || (await askToDiscard())) await onDone()
  }

  return (
    <div class="lot-grid">
      <Form
        submit={t`Save changes`}
        onSubmit={submit}
        isLong
        buttons={<ActionButton label={t`Close the table`} onPress={finish} />}
      >
        <p class="hint">{t`Amounts are in ${sale.currency}. Only staff see the shaded columns.`}</p>
        <table class="table">
          <thead>
            <tr>
              <th scope="col">{t`Lot`}</th>
              {columns.map((name) => (
                <th key={name} scope="col" class={classOf(name)}>
                  {lotLabels[name]}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {takePage(shown, page.value).map((terms) => (
              <Row
                key={terms.lot}
                row={edited.value.get(terms.lot) ?? { seen: terms, changes: {} }}
                columns={columns}
                isOver={!sale.draft && hasEnded(terms)}
                isSaving={isSaving.value}
                onChange={(row) => setRow(terms.lot, row)}
              />
            ))}
          </tbody>
        </table>
        {shown.length === 0 && <p class="hint">{t`No lot matches this search.`}</p>}
        <Pager page={page} count={shown.length} />
        {changed > 0 && <Checkbox label={t`Show only changed lots (${changed})`} checked={onlyChanged} />}
        {!sale.draft && (
          <ReasonField
            reason={reason}
            isRequired={lots.some(({ terms }) => terms.hasBids && edited.value.has(terms.lot))}
          />
        )}
      </Form>
    </div>
  )
}

function classOf(name: LotText): string {
  const isSecret = name === 'reserve' || privateColumns.includes(name)
  return `${amountColumns.includes(name) ? 'grid-amount' : `grid-${name}`}${isSecret ? ' grid-private' : ''}`
}

function explainLock(terms: CatalogueEntry, name: LotText, isOver: boolean): string | undefined {
  if (privateColumns.includes(name)) return undefined
  if (isOver) return t`Bidding has ended, so only the staff’s fields can change.`
  return terms.hasBids && name === 'openingBid' ? t`Locked, because there are bids.` : undefined
}

interface RowProps {
  readonly row: EditedRow
  readonly columns: readonly LotText[]
  readonly isOver: boolean
  readonly isSaving: boolean
  onChange(row: EditedRow): void
}

function Row({ row, columns, isOver, isSaving, onChange }: RowProps): JSX.Element {
  const { seen, changes, error } = row
  const stored = formatLot(seen)
  const errorId = `lot-${seen.lot}-error`
  const message = error && (
    <p class="fault" id={errorId}>
      {error.message}
    </p>
  )
  function cell(name: LotText): JSX.Element {
    const lock = name in changes ? undefined : explainLock(seen, name, isOver)
    const isBid = name === 'openingBid' || name === 'reserve'
    const figures = isBid && describeTypedPrice(changes[name] ?? stored[name], seen, 'each')
    const isWrong = error?.field === name
    return (
      <td key={name} data-label={lotLabels[name]} class={classOf(name)}>
        <div>
          <input
            aria-label={t`${lotLabels[name]}, lot ${seen.lot}`}
            aria-invalid={isWrong}
            aria-describedby={error && errorId}
            class={name in changes ? 'is-changed' : undefined}
            autocomplete="off"
            inputMode={amountColumns.includes(name) ? 'decimal' : undefined}
            readOnly={isSaving || lock !== undefined}
            title={lock}
            value={changes[name] ?? stored[name]}
            onInput={({ currentTarget: { value } }) =>
              onChange({
                seen,
                changes: findChanges(stored, { ...changes, [name]: value }),
              })
            }
          />
          {figures && <p class="hint">{figures}</p>}
          {isWrong && message}
          {lock !== undefined && name === 'openingBid' && (
            <p class="hint">{isOver ? t`Ended` : t`Has bids`}</p>
          )}
        </div>
      </td>
    )
  }
  return (
    <Fragment>
      <tr>
        <td data-label={t`Lot`}>{seen.lot}</td>
        {columns.map(cell)}
      </tr>
      {error && !columns.some((name) => name === error.field) && (
        <tr class="grid-message">
          <td colSpan={columns.length + 1}>{message}</td>
        </tr>
      )}
    </Fragment>
  )
}
