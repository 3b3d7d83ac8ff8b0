/** The buttons that approve, refuse and limit a paddle. Source: docs/reference/spec.md PADDLE1. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { PersonBody } from '../../../../protocol/guests.ts'
import type { PaddleBody, SaleBody } from '../../../../protocol/sale-answers.ts'
import { typedAmount } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { confirmDespiteDebts } from '../../staff/debt-warning.tsx'
import { RemovalForm } from '../../staff/remove-bids.tsx'
import { RowButton } from '../../staff/settlement-parts.tsx'
import { LinkButton } from '../links/link-dialog.tsx'
import { changePaddle, type PaddleStatus } from '../paddle-changes.ts'
import { type Dialogs, PersonActions } from './person-actions.tsx'

/** Accounts from an integrator's tokens have no name. */
export const holderOf = ({ name, bidderId, isErased }: PaddleBody): string =>
  name ?? (isErased ? t`Details erased` : bidderId)

export interface Guest extends PaddleBody {
  /** Absent for an integrator's account, and after an erasure. */
  readonly person: PersonBody | undefined
}

interface GuestActionsProps {
  readonly sale: SaleBody
  readonly guest: Guest
  readonly dialogs: Dialogs
}

export function GuestActions({ sale, guest, dialogs }: GuestActionsProps): JSX.Element {
  const app = useApp()
  const { bidderId, person, status } = guest
  const { onClose } = dialogs
  const name = holderOf(guest)
  const button = (label: string, onPress: () => unknown): JSX.Element => (
    <RowButton label={label} about={name} onPress={onPress} />
  )
  const decision = (label: string, next: PaddleStatus): JSX.Element =>
    button(label, async () => {
      if (next !== 'approved' || (await confirmDespiteDebts(app, guest.otherDebts, t`Approve anyway`)))
        await changePaddle(app.http, sale, guest, { status: next }).then(onClose)
    })
  const removal = (
    <Dialog title={name} onClose={onClose}>
      <RemovalForm saleId={sale.id} bidders={[[bidderId, name]]} onDone={onClose} />
    </Dialog>
  )
  const decisions = (
    <>
      {status !== 'approved' && !person?.blocked && decision(t`Approve`, 'approved')}
      {status === 'waiting' && decision(t`Refuse`, 'refused')}
      {status === 'blocked' && button(t`Remove bids…`, () => dialogs.open(removal))}
      {guest.linkedTo && <LinkButton saleId={sale.id} linked={guest} onClosed={async () => onClose()} />}
    </>
  )
  const setLimit =
    status !== 'blocked' &&
    button(t`Set limit`, () => dialogs.open(<LimitDialog sale={sale} paddle={guest} onClose={onClose} />))
  return person ? (
    <PersonActions dialogs={dialogs} person={person} debts={guest.otherDebts} more={setLimit}>
      {decisions}
    </PersonActions>
  ) : (
    <div class="actions">
      {decisions}
      {status === 'approved' && decision(t`Block`, 'blocked')}
      {setLimit}
    </div>
  )
}

interface LimitDialogProps {
  readonly sale: SaleBody
  readonly paddle: PaddleBody
  readonly onClose: () => void
}

function LimitDialog({ sale, paddle, onClose }: LimitDialogProps): JSX.Element {
  const { http } = useApp()
  const typed = useSignal('')
  async function save(): Promise<void> {
    const read = typed.value.trim() === '' ? undefined : typedAmount(typed.value, sale.currency)
    if (read?.ok === false) throw new FieldError('limit', read.doubt ?? t`Enter an amount.`)
    const { bidderId, status } = paddle
    await http.admitBidder(sale.id, { bidderId, status, ...(read && { limit: read.amount }) })
    onClose()
  }
  return (
    <Dialog title={holderOf(paddle)} onClose={onClose}>
      <Form submit={t`Save`} onSubmit={save}>
        <TextField
          label={t`Bidding limit`}
          name="limit"
          value={typed}
          inputMode="decimal"
          hint={t`In ${sale.currency}. Leave it empty to use the sale’s limit.`}
        />
      </Form>
    </Dialog>
  )
}
