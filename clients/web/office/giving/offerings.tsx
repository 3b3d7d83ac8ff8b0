/** Sets what a sale asks for: donations, a goal, fund-a-need appeals and fixed-price items. */
import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import type { AppealBody, GivingBody, SaleItemBody } from '../../../../protocol/office/billing/giving.ts'
import {
  appealLevelsMax,
  givingTextLengthMax,
  givingTitleLengthMax,
} from '../../../../protocol/office/billing/giving-terms.ts'
import { removeAppeal, removeItem, saveAppeal, saveItem, setGiving } from '../../../core/billing/giving.ts'
import { money, plainAmount } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Checkbox, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { readQuantity, readRequiredAmount } from '../../giving/typed.ts'
import { useEdits } from '../../staff/edits.ts'
import { tGuests } from '../../staff/house-words.ts'
import { Menu } from '../../staff/menu.tsx'
import { Panel } from '../../staff/parts.tsx'
import { Table } from '../../staff/table.tsx'
import { readAmountField } from '../../staff/typed-values.ts'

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
    const request = { donations: donations.value, goal: readAmountField('goal', goal.value, currency) ?? 0 }
    await setGiving(app.http, saleId, request)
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
  function offerActions(
    { id, title }: AppealBody | SaleItemBody,
    edit: () => Promise<void>,
    remove?: typeof removeItem,
  ) {
    async function removeIt(): Promise<void> {
      if (await app.ask(t`Remove “${title}”?`, t`Remove`)) await remove?.(app.http, saleId, id)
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

interface OfferingDialogProps extends Pick<EditorProps<Described>, 'known' | 'onClose'> {
  readonly heading: string
  readonly save: (described: Described) => Promise<unknown>
  readonly children: ComponentChildren
}

/** The fields that appeals and items share, around their own. */
function OfferingDialog({ heading, known, save, onClose, children }: OfferingDialogProps): JSX.Element {
  const title = useSignal(known?.title ?? '')
  const text = useSignal(known?.description ?? '')
  const open = useSignal(known?.open ?? true)
  async function submit(): Promise<void> {
    if (title.value.trim() === '') throw new FieldError('title', t`Enter a title.`)
    const description = text.value.trim()
    await save({ title: title.value, open: open.value, ...(description && { description }) })
    onClose()
  }
  return (
    <Dialog title={known?.title ?? heading} onClose={onClose}>
      <Form submit={t`Save`} onSubmit={submit}>
        <TextField label={t`Title`} name="title" value={title} maxLength={givingTitleLengthMax} />
        <TextField
          label={t`Description`}
          name="description"
          value={text}
          rows={3}
          maxLength={givingTextLengthMax}
          optional
        />
        {children}
        <Checkbox label={tGuests`Show it to guests`} checked={open} />
      </Form>
    </Dialog>
  )
}

function AppealDialog({ saleId, currency, known, onClose }: EditorProps<AppealBody>): JSX.Element {
  const { http } = useApp()
  const goal = useSignal(formatField(known?.goal, currency))
  const lines = known?.levels.map(({ amount, label }) =>
    [plainAmount(amount, currency), ...(label ? [label] : [])].join(': '),
  )
  const text = useSignal(lines?.join('\n') ?? '')
  function save(described: Described): Promise<unknown> {
    const levels = text.value
      .split('\n')
      .filter((line) => line.trim() !== '')
      .map((line) => {
        const [amount = '', ...words] = line.split(':')
        const label = words.join(':').trim()
        return { amount: readRequiredAmount('levels', amount, currency), ...(label && { label }) }
      })
    if (levels.length > appealLevelsMax)
      throw new FieldError('levels', t`Enter at most ${appealLevelsMax} levels.`)
    const aim = readAmountField('goal', goal.value, currency)
    return saveAppeal(http, saleId, { ...described, levels, ...(aim ? { goal: aim } : {}) }, known?.id)
  }
  return (
    <OfferingDialog heading={t`Add an appeal`} known={known} save={save} onClose={onClose}>
      <TextField
        label={t`Levels`}
        name="levels"
        value={text}
        rows={4}
        optional
        hint={t`One amount on each line. After a colon you can say what it pays for, as in “250: A month of meals”.`}
      />
      <TextField label={t`Goal`} name="goal" value={goal} inputMode="decimal" optional />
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
  const price = useSignal(formatField(known?.price, currency))
  const value = useSignal(formatField(known?.value, currency))
  const stock = useSignal(String(known?.stock ?? ''))
  const perPerson = useSignal(String(known?.perPerson ?? ''))
  const taxable = useSignal(known?.taxable ?? true)
  function save(described: Described): Promise<unknown> {
    const terms = {
      ...described,
      price: readRequiredAmount('price', price.value, currency),
      taxable: taxable.value,
      ...(perPerson.value.trim() !== '' && { perPerson: readQuantity('perPerson', perPerson.value) }),
    }
    const units = stock.value.trim() !== '' && { stock: readQuantity('stock', stock.value, known?.sold ?? 0) }
    const worth = readAmountField('value', value.value, currency)
    return saveItem(http, saleId, { ...terms, ...units, ...(worth !== null && { value: worth }) }, known?.id)
  }
  return (
    <OfferingDialog heading={t`Add an item`} known={known} save={save} onClose={onClose}>
      <TextField label={t`Price`} name="price" value={price} inputMode="decimal" />
      <TextField
        label={t`Stock`}
        name="stock"
        value={stock}
        inputMode="numeric"
        optional
        hint={t`Leave it empty if there is no limit.`}
      />
      <TextField
        label={tGuests`Limit for each guest`}
        name="perPerson"
        value={perPerson}
        inputMode="numeric"
        optional
      />
      <TextField
        label={t`Value`}
        name="value"
        value={value}
        inputMode="decimal"
        optional
        hint={t`The receipt shows what was paid above this value as a gift.`}
      />
      {hasTax && <Checkbox label={t`Apply the sale’s tax rate`} checked={taxable} />}
    </OfferingDialog>
  )
}
