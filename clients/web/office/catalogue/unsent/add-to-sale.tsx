/** The way in for unsent lots whose sale or whose owner is gone: staff take them over, and choose their sale. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { isPractice } from '../../../../../protocol/sales/practice.ts'
import type { SaleBody } from '../../../../../protocol/sales/sale-answers.ts'
import { InputError } from '../../../base/errors.ts'
import { t } from '../../../base/text.ts'
import { useApp } from '../../../base/ui/app-context.ts'
import { Dialog } from '../../../base/ui/dialog.tsx'
import { ActionButton, FieldError, Form } from '../../../base/ui/form.tsx'
import { Loaded } from '../../../base/ui/load.tsx'
import { SelectField } from '../../../base/ui/select-field.tsx'
import { useLive } from '../../../base/ui/use-live.ts'
import { useOpenDialog } from '../../../staff/dialog-host.tsx'
import { loadHeldSales } from '../../../staff/held-sales.ts'
import { LotName, RowButton } from '../../../staff/settlement-parts.tsx'
import { suggestClosing } from '../../../staff/typed-values.ts'
import { ClosingField } from '../lot-fields.tsx'
import { readClosing } from '../lot-values.ts'
import { loadDefaultZone } from '../with-catalogue.tsx'
import { type Closing, describeOtherCurrency, moveLot, needsAmounts, needsClosing } from './move-lot.ts'
import { useSender } from './sender.ts'
import { releasePictures, replaceEntry, type Unsent, unsentEntries } from './store.ts'

export function OthersLotsNotice(): JSX.Element | false {
  const { ownerId } = useSender()
  const others = unsentEntries.value.filter((one) => one.ownerId !== ownerId && one.state !== 'sent')
  return (
    others.length > 0 && (
      <div class="office-warning">
        <p>{t`Someone else has unsent lots on this device: ${others.length}. They are sent when that person opens the office here again.`}</p>
        <div class="actions">
          <AddToSaleButton entries={others} />
        </div>
      </div>
    )
  )
}

interface AddToSaleProps {
  /** The dialog lists these. It starts with the sale of the first one, and ticks the lots that were typed for that sale. */
  readonly entries: readonly Unsent[]
  /** Names the button's row for screen readers. */
  readonly about?: string
}

export function AddToSaleButton({ entries, ...row }: AddToSaleProps): JSX.Element {
  const open = useOpenDialog()
  const showDialog = (close: () => void): JSX.Element => <AddToSaleDialog entries={entries} onDone={close} />
  return <RowButton label={t`Add to a sale`} {...row} onPress={() => open(showDialog)} />
}

interface DialogProps extends Pick<AddToSaleProps, 'entries'> {
  readonly onDone: () => void
}

function AddToSaleDialog(props: DialogProps): JSX.Element {
  const { identity } = useApp()
  const load = useLive((http) => Promise.all([loadHeldSales(http), loadDefaultZone(http, identity)]))

  // Real work must not end up in a practice sale, which leaves no trace.
  const mayTake = ({ id, permissions }: SaleBody): boolean =>
    permissions?.includes('lots.edit') === true &&
    (!isPractice(id) || props.entries.some((one) => one.kind === 'lot' && one.saleId === id))

  return (
    <Dialog title={t`Add to a sale`} onClose={props.onDone}>
      <Loaded from={load}>
        {([sales, zone]) =>
          sales.some(mayTake) ? (
            <AddToSaleForm {...props} sales={sales.filter(mayTake)} defaultZone={zone} />
          ) : (
            <p>{t`There is no sale whose lots you may edit. Create one, or ask a manager to sign in on this device.`}</p>
          )
        }
      </Loaded>
    </Dialog>
  )
}

interface FormProps extends DialogProps {
  readonly sales: readonly SaleBody[]
  readonly defaultZone: string
}

function AddToSaleForm({ defaultZone, entries, onDone, sales }: FormProps): JSX.Element {
  const app = useApp()
  const sender = useSender()
  const firstSaleId = entries.find((one) => one.kind === 'lot')?.saleId
  const ticked = useSignal(entries.filter((one) => one.kind !== 'lot' || one.saleId === firstSaleId))
  const saleId = useSignal<string>(sales.find(({ id }) => id === firstSaleId)?.id ?? '')
  const closesAt = useSignal(suggestClosing(app.session.serverNowMs(), defaultZone))

  const sale = sales.find(({ id }) => id === saleId.value)
  const zone = sale?.timeZone ?? defaultZone
  const lots = ticked.value.filter((one) => one.kind === 'lot')
  const asksClosing = sale !== undefined && lots.some((one) => needsClosing(one, sale))

  function readOwnClosing({ opensAt = 0 }: SaleBody): Closing | undefined {
    const typed = closesAt.value
    return asksClosing
      ? { typed, atMs: readClosing(typed, zone, opensAt, app.session.serverNowMs()) }
      : undefined
  }

  /** An entry that another tab has changed since the dialog opened stays as it is, and in its list. */
  async function add(): Promise<void> {
    if (ticked.value.length === 0) throw new InputError(t`Tick at least one lot.`)
    if (sale === undefined && lots.length > 0) throw new FieldError('sale', t`Choose a sale.`)
    const closing = sale && readOwnClosing(sale)

    for (const entry of ticked.value) {
      const state = entry.state === 'draft' ? 'draft' : 'waiting'
      const own: Unsent = { ...entry, ownerId: sender.ownerId, state, note: undefined }
      await replaceEntry(entry, own.kind === 'lot' && sale ? moveLot(own, sale, closing) : own)
    }
    void sender.send()
    onDone()
  }

  async function discard(): Promise<void> {
    if (ticked.value.length === 0) throw new InputError(t`Tick at least one lot.`)
    const question = t`Discard the ticked lots (${ticked.value.length})? This cannot be undone.`
    if (!(await app.ask(question, t`Discard`))) return

    for (const entry of ticked.value)
      if (await replaceEntry(entry, undefined)) await releasePictures(entry.images)
    onDone()
  }

  function describe(entry: Unsent): string {
    if (entry.kind === 'pictures') return t`These pictures go to the lot for which they were taken.`
    const mayHaveArrived = entry.attempt !== undefined && entry.saleId !== saleId.value
    const notes = [
      sale !== undefined && needsAmounts(entry, sale)
        ? describeOtherCurrency(entry, sale.currency)
        : entry.state === 'draft' && t`This lot is not finished, and waits until you continue it.`,
      mayHaveArrived && t`This lot may have arrived in its first sale already.`,
    ]
    return notes.filter(Boolean).join(' ')
  }

  return (
    <Form
      submit={t`Add these lots`}
      onSubmit={add}
      buttons={<ActionButton label={t`Discard`} onPress={discard} />}
    >
      <SelectField
        label={t`Sale`}
        name="sale"
        value={saleId}
        options={[['', t`Choose a sale.`], ...sales.map(({ id, title }) => [id, title] as const)]}
        {...(sale && !sale.draft && { hint: t`Bidders see each lot as soon as it is sent.` })}
      />
      {asksClosing && <ClosingField value={closesAt} zone={zone} />}
      {entries.map((entry) => (
        <label class="check" key={entry.id}>
          <input
            type="checkbox"
            checked={ticked.value.includes(entry)}
            onChange={({ currentTarget }) => {
              const others = ticked.value.filter((one) => one !== entry)
              ticked.value = currentTarget.checked ? [...others, entry] : others
            }}
          />
          <span>
            <LotName {...entry} />
            <span class="purchase-note">{describe(entry)}</span>
          </span>
        </label>
      ))}
    </Form>
  )
}
