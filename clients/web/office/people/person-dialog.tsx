/** The dialogs that change one person: contact details, paddle number and blocking. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { PersonBody } from '../../../../protocol/office/guests.ts'
import type { PaddleBody, SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { Checkbox, Form } from '../../base/ui/form.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { AccountWarning, DebtWarning } from '../../staff/debt-warning.tsx'
import { SelectField, useIsOperator } from '../../staff/parts.tsx'
import { BlockForm } from './block-form.tsx'
import {
  blameField,
  DetailFields,
  PaddleField,
  readDetails,
  readPaddle,
  type SaleChoice,
  saleOptions,
  useDetails,
  useSaleId,
} from './fields.tsx'
import { confirmNumber } from './questions.ts'
import { useTextConsent } from './text-consent.tsx'

interface PersonProps extends SaleChoice {
  readonly person: PersonBody
  /** Called after a change, with a confirmation to show. */
  readonly onDone: (message: string) => void
  readonly onClose: () => void
}

interface InSale {
  readonly paddle: PaddleBody | undefined
  readonly record: PersonBody | undefined
}

/** Reads a person as they are now in a sale, in which they may have no paddle yet. */
async function findInSale(http: HouseHttp, { id: saleId }: SaleBody, id: SubjectId): Promise<InSale> {
  const { record, sale } = await apiOf(http).showPerson({ id, query: { saleId } })
  return { paddle: sale?.id === saleId ? sale.paddle : undefined, record }
}

export function DetailsDialog({ person, onDone, onClose }: PersonProps): JSX.Element {
  const { http } = useApp()
  const details = useDetails(person)
  const consent = useTextConsent(person, details.phone.value)
  const vouch = useSignal(false)
  const email = details.email.value.trim()
  const needsVouching = email !== '' && (email !== person.email || person.emailStatus === 'unverified')
  async function save(): Promise<void> {
    const change = {
      ...readDetails(details, person),
      ...consent.change,
      ...(needsVouching && vouch.value && { email, vouch: true }),
    }
    if (Object.keys(change).length > 0) await http.changeBuyer(person.id, change).catch(blameField)
    onDone(t`Saved.`)
  }
  return (
    <Dialog title={person.name} onClose={onClose}>
      <Form submit={t`Save`} onSubmit={save}>
        <DetailFields details={details} />
        {consent.box}
        {needsVouching && (
          <div>
            <Checkbox label={t`I know that this e-mail address is theirs`} checked={vouch} />
            <p class="hint">{t`Until you or they confirm it, the address receives only sign-in codes, invitations and receipts.`}</p>
          </div>
        )}
      </Form>
    </Dialog>
  )
}

export function PaddleDialog(props: PersonProps & { readonly number?: number | undefined }): JSX.Element {
  const { person, sales, onDone, onClose } = props
  const app = useApp()
  const { http } = app
  const saleId = useSaleId(props)
  const typed = useSignal(String(props.number ?? ''))
  const sale = sales.find(({ id }) => id === saleId.value) as SaleBody
  const current = useLive((http) => findInSale(http, sale, person.id), [sale.id]).data?.paddle
  async function save(): Promise<void> {
    const number = readPaddle(typed)
    const change = number === undefined ? {} : { number }
    const { paddle: before, record } = await findInSale(http, sale, person.id)
    if (!(await confirmNumber(app, record, number))) return

    const bidderId = before?.bidderId ?? person.id
    const { paddle } = await apiOf(http)
      .admitBidder({ id: sale.id, body: { bidderId, status: 'approved', ...change } })
      .catch(blameField)
    onDone(t`${person.name} has paddle ${paddle}.`)
  }
  const hint =
    current === undefined
      ? t`The number on the printed paddle. Leave it empty for the next free number.`
      : t`Leave it empty to keep paddle ${current.paddle}.`
  return (
    <Dialog title={person.name} onClose={onClose}>
      <Form submit={current?.status === 'approved' ? t`Save` : t`Approve`} onSubmit={save}>
        <SelectField label={t`Sale`} name="saleId" value={saleId} options={saleOptions(sales)} />
        <PaddleField value={typed} hint={hint} />
        {current ? (
          <DebtWarning personId={person.id} debts={current.otherDebts} />
        ) : (
          <AccountWarning personId={person.id} />
        )}
      </Form>
    </Dialog>
  )
}

interface BlockProps extends Omit<PersonProps, 'person'> {
  /** A bidder without a record can be blocked too. */
  readonly person: Pick<PersonBody, 'id' | 'name'>
}

/** An operator can block in all sales or in one, and a seller in one of their own. */
export function BlockDialog(props: BlockProps): JSX.Element {
  const { person, sales, onDone, onClose } = props
  const { http } = useApp()
  const isOperator = useIsOperator()
  const scope = useSignal<string>(props.sale?.id ?? (isOperator ? '' : (sales[0]?.id ?? '')))
  const sale = sales.find(({ id }) => id === scope.value)
  async function block(why: { readonly reason?: string }): Promise<void> {
    const paddle = sale && (await findInSale(http, sale, person.id)).paddle
    if (sale === undefined) await apiOf(http).blockBidder({ body: { bidderId: person.id, ...why } })
    else
      await apiOf(http).admitBidder({
        id: sale.id,
        body: { bidderId: paddle?.bidderId ?? person.id, status: 'blocked', ...why },
      })
  }
  const all = isOperator ? [['', t`All sales`] as const] : []
  return (
    <Dialog title={person.name} onClose={onClose}>
      <BlockForm
        bidderId={person.id}
        saleId={sale?.id}
        block={block}
        onDone={() => onDone(t`${person.name} is blocked.`)}
      >
        <SelectField
          label={t`Block in`}
          name="scope"
          value={scope}
          options={[...all, ...saleOptions(sales)]}
        />
      </BlockForm>
    </Dialog>
  )
}

/** Lifts the block on all sales if the reader may, and then the block in `sale`. */
export async function unblock(
  http: HouseHttp,
  bidderId: SubjectId,
  sale: SaleBody | undefined,
  isOperator: boolean,
): Promise<void> {
  if (isOperator || sale === undefined) await apiOf(http).blockBidder({ body: { bidderId, blocked: false } })
  const paddle = sale && (await findInSale(http, sale, bidderId)).paddle
  if (sale !== undefined && paddle?.status === 'blocked')
    await apiOf(http).admitBidder({ id: sale.id, body: { bidderId: paddle.bidderId, status: 'approved' } })
}
