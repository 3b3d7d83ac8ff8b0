/** Links two people, so that they share a paddle and a bill, and undoes that. Source: docs/internals/spec.md COUPLE1, COUPLE5. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { LinkBody } from '../../../../protocol/office/billing/links.ts'
import type { PaddlesBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { ProblemError } from '../../../core/index.ts'
import { allPages } from '../../base/all-pages.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, FieldError, Form } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'
import { findCode } from '../../invoices/giving-words.ts'
import { ActPreview } from '../../staff/act-preview.tsx'
import { useOpenDialog } from '../../staff/dialog-host.tsx'
import { SelectField } from '../../staff/parts.tsx'
import { PaidLotsWarning } from './paid-lots-warning.tsx'

interface Person {
  readonly bidderId: string
  readonly name?: string
  readonly paddle: number
  /** The holder of the shared paddle. */
  readonly linkedTo?: string
}

interface Props {
  readonly saleId: SaleId
  readonly onClose: () => void
}

function explainRefusal(error: unknown): never {
  if (findCode(error) !== 'not_the_seller') throw error
  const { detail = '' } = (error as ProblemError).problem
  if (detail.includes('own record'))
    throw new FieldError('withId', t`You cannot link your own record. Ask another member of staff.`)
  if (detail.includes('in use'))
    throw new FieldError('withId', t`One of these accounts is in use. Ask a manager of the sale.`)
  throw new FieldError(
    'withId',
    t`Ask an operator to link these two, because each would see any hidden bids of the other.`,
  )
}

function LinkDialog({ onClose, saleId }: Props): JSX.Element {
  const app = useApp()
  const joining = useSignal('')
  const holder = useSignal('')
  const people = useLive(
    async (http) => {
      const pages = await allPages<number, PaddlesBody>((query) =>
        apiOf(http).listPaddles({ id: saleId, query }),
      )
      return pages
        .flatMap(({ paddles }) => paddles)
        .map(({ bidderId, name = bidderId, paddle }) => [bidderId, `${name} (${paddle})`] as const)
        .sort((one, other) => one[1].localeCompare(other[1]))
    },
    [saleId],
  )
  const bidderId = joining.value
  const withId = holder.value
  const isChosen = bidderId !== '' && withId !== '' && bidderId !== withId
  const send = (dryRun: boolean): Promise<LinkBody> =>
    apiOf(app.http).linkPeople({ id: saleId, body: { bidderId, withId, dryRun } }).catch(explainRefusal)
  const preview = useSnapshot(async () => (isChosen ? send(true) : undefined), [bidderId, withId]).data
  async function link(): Promise<void> {
    if (!isChosen) throw new FieldError('withId', t`Choose two different people.`)
    app.say(t`Both now use paddle ${(await send(false)).paddle}.`, 'good')
    onClose()
  }
  return (
    <Dialog title={t`Link two people`} onClose={onClose}>
      <Loaded from={people}>
        {(options) => (
          <Form submit={t`Link them`} onSubmit={link}>
            <p>{t`They keep their own phones, share one paddle and one bill, and never bid each other up. Each sees the other’s bids, so ask both. You can undo this.`}</p>

            <SelectField
              label={t`Person who joins`}
              name="bidderId"
              value={joining}
              options={[['', ''], ...options]}
            />

            <SelectField
              label={t`Shares the paddle and bill of`}
              name="withId"
              value={holder}
              options={[['', ''], ...options]}
            />
            <div role="status">{preview && <Preview {...preview} />}</div>
          </Form>
        )}
      </Loaded>
    </Dialog>
  )
}

function Preview({ contestedLots, invoices, paddle, pledges, preview, purchases }: LinkBody): JSX.Element {
  return (
    <>
      <ul>
        <li>{t`Both will use paddle ${paddle}.`}</li>
        {contestedLots.length > 0 && (
          <li>{t`They have bid against each other, so the price may fall on these lots: ${contestedLots.join(', ')}.`}</li>
        )}
        {purchases + pledges > 0 && (
          <li>{t`Purchases and gifts that move to the shared bill: ${purchases + pledges}.`}</li>
        )}
        {invoices > 0 && <li>{t`One new invoice replaces their unpaid invoices.`}</li>}
      </ul>
      {preview && <ActPreview preview={preview} />}
    </>
  )
}

export function UnlinkDialog({ onClose, person, saleId }: Props & { readonly person: Person }): JSX.Element {
  const { http } = useApp()
  async function unlink(): Promise<void> {
    await apiOf(http).unlinkPerson({ id: saleId, subject: person.bidderId })
    onClose()
  }
  return (
    <Dialog title={person.name ?? person.bidderId} onClose={onClose}>
      <Form submit={t`Undo the link`} onSubmit={unlink}>
        <p>{t`This person gets back their own paddle, bids and unpaid charges. Prices rise again on open lots where the two had competed. An invoice with any payment or a collected lot is not split: its lots, payments and balance stay with the holder of the paddle, whoever bid or paid. To split it, undo its payments first.`}</p>
        {person.linkedTo && (
          <PaidLotsWarning saleId={saleId} paddle={person.paddle} holderId={person.linkedTo} />
        )}
      </Form>
    </Dialog>
  )
}

export function LinkButton({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  const open = useOpenDialog()
  return (
    <ActionButton
      label={t`Link two people`}
      onPress={() => open((close) => <LinkDialog saleId={saleId} onClose={close} />)}
    />
  )
}
