/** Sets what a sale asks for: donations, a goal, fund-a-need appeals and fixed-price items. */
import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import type { AppealBody, GivingBody, SaleItemBody } from '../../../../protocol/office/billing/giving.ts'
import {
  appealLevelsMax,
  givingTextLengthMax,
  givingTitleLengthMax,
} from '../../../../protocol/office/billing/giving-terms.ts'
import { apiOf } from '../../../core/api/index.ts'
import { money, plainAmount } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Checkbox, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { readQuantity, readRequiredAmount } from '../../giving/typed.ts'
import { type Edits, isEmpty, useEdits } from '../../staff/edits.ts'
import { tGuests } from '../../staff/house-words.ts'
import { Menu } from '../../staff/menu.tsx'
import { Panel } from '../../staff/parts.tsx'
import { Table } from '../../staff/table.tsx'
import { readAmountField } from '../../staff/typed-values.ts'
import { useSendOnce } from '../../staff/use-send-once.ts'

interface OfferingsProps {
  readonly saleId: string
  readonly giving: GivingBody
}

const formatField = (amount: number | undefined, currency: string): string =>
  amount === undefined ? '' : plainAmount(amount, currency)

function DonationSettings({ saleId, giving }: OfferingsProps): JSX.Element {
  const app = useApp()
  const { currency } = giving
  const edits = useEdits({ donations: giving.donations, goal: formatField(giving.goal, currency) })
  const donations = edits.bind('donations')
  const goal = edits.bind('goal')

  async function save(): Promise<string> {
    const { goal: typed, ...others } = edits.changes
    const request = {
      ...others,
      ...(typed !== undefined && { goal: readAmountField('goal', typed, currency) ?? 0 }),
    }
    if (!isEmpty(request)) await apiOf(app.http).setGiving({ id: saleId, body: request })
    edits.clear()
    return t`Saved.`
  }

  return (
    <Panel title={t`Donations and goal`}>
      <Form submit={t`Save`} onSubmit={save}>
        <Checkbox label={t`Ask for donations on the sale’s page`} checked={donations} />
        <div class="giving-goal">
          <TextField
            label={t`Goal`}
            name="goal"
            value={goal}
            inputMode="decimal"
            optional
            hint={t`Bids, donations and fixed-price items all count towards it.`}
          />
        </div>
      </Form>
    </Panel>
  )
}

export function Offerings({ saleId, giving }: OfferingsProps): JSX.Element {
  const app = useApp()
  const { appeals, currency, items } = giving
  const dialog = useSignal<JSX.Element | undefined>(undefined)
  function onClose(): void {
    dialog.value = undefined
  }
  const shared = { saleId, currency, onClose }
  const editAppeal = (appeal?: AppealBody) => async (): Promise<void> => {
    dialog.value = <AppealDialog {...shared} known={appeal} />
  }
  const editItem = (item?: SaleItemBody) => async (): Promise<void> => {
    dialog.value = <ItemDialog {...shared} known={item} hasTax={giving.taxBasisPoints > 0} />
  }
  const removeAppeal = (appealId: string): Promise<void> =>
    apiOf(app.http).removeAppeal({ id: saleId, appealId })
  const removeItem = (itemId: string): Promise<void> => apiOf(app.http).removeSaleItem({ id: saleId, itemId })

  function offerActions(
    { id, title }: AppealBody | SaleItemBody,
    edit: () => Promise<void>,
    remove?: (id: string) => Promise<void>,
  ) {
    async function removeIt(): Promise<void> {
      if (await app.ask(t`Remove “${title}”?`, t`Remove`)) await remove?.(id)
    }
    const small = { class: 'button button-small', about: title }
    const buttons = (
      <>
        <ActionButton {...small} label={t`Edit`} onPress={edit} />
        {remove && <ActionButton {...small} label={t`Remove`} onPress={removeIt} />}
      </>
    )
    return <Menu about={title} beside={buttons} />
  }
  const showTitle = ({ open, title }: AppealBody | SaleItemBody): JSX.Element => (
    <span>
      <bdi>{title}</bdi> {!open && <span class="pill">{t`Staff only`}</span>}
    </span>
  )
  return (
    <>
      <DonationSettings saleId={saleId} giving={giving} />
      <Panel title={t`Fund-a-need appeals`}>
        <Table
          rows={appeals}
          onOpen={(appeal) => void editAppeal(appeal)()}
          keyOf={({ id }) => id}
          empty={t`An appeal asks for gifts to one purpose, at levels that you choose.`}
          columns={[
            [t`Title`, showTitle, 'title'],
            [t`Pledges`, ({ pledges }) => pledges, 'labelled', 'end'],
            [t`Raised`, ({ raised }) => money(raised, currency), 'figure'],
            [
              t`Actions`,
              (one) => offerActions(one, editAppeal(one), one.pledges === 0 ? removeAppeal : undefined),
              'acts',
            ],
          ]}
        />
        <div class="actions">
          <ActionButton label={t`Add an appeal`} onPress={editAppeal()} />
        </div>
      </Panel>
      <Panel title={t`Fixed-price items`}>
        <Table
          rows={items}
          onOpen={(item) => void editItem(item)()}
          keyOf={({ id }) => id}
          empty={tGuests`Guests buy these without bidding: seats at a dinner, T-shirts.`}
          columns={[
            [t`Title`, showTitle, 'title'],
            [t`Price`, ({ price }) => money(price, currency), 'figure'],
            [
              t`Units sold`,
              ({ sold, stock }) => (stock === undefined ? sold : `${sold} / ${stock}`),
              'labelled',
              'end',
            ],
            [
              t`Actions`,
              (one) => offerActions(one, editItem(one), one.sold === 0 ? removeItem : undefined),
              'acts',
            ],
          ]}
        />
        <div class="actions">
          <ActionButton label={t`Add an item`} onPress={editItem()} />
        </div>
      </Panel>
      {dialog.value}
    </>
  )
}

interface EditorProps<Known> {
  readonly saleId: string
  readonly currency: string
  /** Absent for a new one. */
  readonly known: Known | undefined
  readonly onClose: () => void
}

interface Described {
  readonly title: string
  readonly description?: string
  readonly open: boolean
}

const formatDescribed = (known: Described | undefined): Required<Described> => ({
  title: known?.title ?? '',
  description: known?.description ?? '',
  open: known?.open ?? true,
})

function readDescribed({ description, open, title }: Required<Described>): Described {
  if (title.trim() === '') throw new FieldError('title', t`Enter a title.`)
  return { title, open, ...(description.trim() && { description: description.trim() }) }
}

interface OfferingDialogProps extends Pick<Edits<Required<Described>>, 'bind'> {
  readonly heading: string
  /** Saving replaces the whole record, so it lays the edits over the latest version. */
  readonly save: () => Promise<unknown>
  readonly onClose: () => void
  readonly children: ComponentChildren
}

/** The fields that appeals and items share, around their own. */
function OfferingDialog({ heading, bind, save, onClose, children }: OfferingDialogProps): JSX.Element {
  async function submit(): Promise<void> {
    await save()
    onClose()
  }
  return (
    <Dialog title={heading} onClose={onClose}>
      <Form submit={t`Save`} onSubmit={submit}>
        <TextField label={t`Title`} name="title" value={bind('title')} maxLength={givingTitleLengthMax} />
        <TextField
          label={t`Description`}
          name="description"
          value={bind('description')}
          rows={3}
          maxLength={givingTextLengthMax}
          optional
        />
        {children}
        <Checkbox label={tGuests`Show it to guests`} checked={bind('open')} />
      </Form>
    </Dialog>
  )
}

function AppealDialog({ saleId, currency, known, onClose }: EditorProps<AppealBody>): JSX.Element {
  const { http } = useApp()
  const sendOnce = useSendOnce()
  const format = (appeal: AppealBody | undefined) => ({
    ...formatDescribed(appeal),
    goal: formatField(appeal?.goal, currency),
    levels: (appeal?.levels ?? [])
      .map(({ amount, label }) => [plainAmount(amount, currency), ...(label ? [label] : [])].join(': '))
      .join('\n'),
  })
  const { bind, changes } = useEdits(format(known))

  async function save(): Promise<unknown> {
    const latest =
      known && (await apiOf(http).showGiving({ id: saleId })).appeals.find(({ id }) => id === known.id)
    const values = { ...format(latest ?? known), ...changes }

    const described = readDescribed(values)
    const levels = values.levels
      .split('\n')
      .filter((line) => line.trim() !== '')
      .map((line) => {
        const [amount = '', ...words] = line.split(':')
        const label = words.join(':').trim()
        return { amount: readRequiredAmount('levels', amount, currency), ...(label && { label }) }
      })
    if (levels.length > appealLevelsMax)
      throw new FieldError('levels', t`Enter at most ${appealLevelsMax} levels.`)
    const aim = readAmountField('goal', values.goal, currency)
    const request = { ...described, levels, ...(aim ? { goal: aim } : {}) }
    return sendOnce(request, (key) =>
      known === undefined
        ? apiOf(http).addAppeal({ id: saleId, body: request, idempotencyKey: key })
        : apiOf(http).replaceAppeal({ id: saleId, appealId: known.id, body: request }),
    )
  }
  return (
    <OfferingDialog heading={known?.title ?? t`Add an appeal`} bind={bind} save={save} onClose={onClose}>
      <TextField
        label={t`Levels`}
        name="levels"
        value={bind('levels')}
        rows={4}
        optional
        hint={t`One amount on each line. After a colon you can say what it pays for, as in “250: A month of meals”.`}
      />
      <TextField label={t`Goal`} name="goal" value={bind('goal')} inputMode="decimal" optional />
    </OfferingDialog>
  )
}

function ItemDialog({
  saleId,
  currency,
  known,
  hasTax,
  onClose,
}: EditorProps<SaleItemBody> & { readonly hasTax: boolean }): JSX.Element {
  const { http } = useApp()
  const sendOnce = useSendOnce()
  const format = (item: SaleItemBody | undefined) => ({
    ...formatDescribed(item),
    price: formatField(item?.price, currency),
    value: formatField(item?.value, currency),
    stock: String(item?.stock ?? ''),
    perPerson: String(item?.perPerson ?? ''),
    taxable: item?.taxable ?? true,
  })
  const { bind, changes } = useEdits(format(known))

  async function save(): Promise<unknown> {
    const latest =
      known && (await apiOf(http).showGiving({ id: saleId })).items.find(({ id }) => id === known.id)
    const values = { ...format(latest ?? known), ...changes }

    const { perPerson, stock } = values
    const terms = {
      ...readDescribed(values),
      price: readRequiredAmount('price', values.price, currency),
      taxable: values.taxable,
      ...(perPerson.trim() !== '' && { perPerson: readQuantity('perPerson', perPerson) }),
    }
    const units = stock.trim() !== '' && { stock: readQuantity('stock', stock, latest?.sold ?? 0) }
    const worth = readAmountField('value', values.value, currency)
    const request = { ...terms, ...units, ...(worth !== null && { value: worth }) }
    return sendOnce(request, (key) =>
      known === undefined
        ? apiOf(http).addSaleItem({ id: saleId, body: request, idempotencyKey: key })
        : apiOf(http).replaceSaleItem({ id: saleId, itemId: known.id, body: request }),
    )
  }
  return (
    <OfferingDialog heading={known?.title ?? t`Add an item`} bind={bind} save={save} onClose={onClose}>
      <TextField label={t`Price`} name="price" value={bind('price')} inputMode="decimal" />
      <TextField
        label={t`Stock`}
        name="stock"
        value={bind('stock')}
        inputMode="numeric"
        optional
        hint={t`Leave it empty if there is no limit.`}
      />
      <TextField
        label={tGuests`Limit for each guest`}
        name="perPerson"
        value={bind('perPerson')}
        inputMode="numeric"
        optional
      />
      <TextField
        label={t`Value`}
        name="value"
        value={bind('value')}
        inputMode="decimal"
        optional
        hint={t`The receipt shows what was paid above this value as a gift.`}
      />
      {hasTax && <Checkbox label={t`Apply the sale’s tax rate`} checked={bind('taxable')} />}
    </OfferingDialog>
  )
}
