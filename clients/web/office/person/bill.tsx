/** A person's bill in one sale: the server's position, and the invoices with their documents. */
import type { JSX } from 'preact'
import { useEffect, useMemo } from 'preact/hooks'
import type { CheckoutBuyerBody, InvoiceBody } from '../../../../protocol/office/billing/invoices.ts'
import { apiOf } from '../../../core/api/index.ts'
import { messageOf } from '../../base/errors.ts'
import { money } from '../../base/money-text.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton } from '../../base/ui/form.tsx'
import { InvoiceDocuments, StatusPill } from '../../invoices/invoice-parts.tsx'
import { Menu } from '../../staff/menu.tsx'
import { useMay } from '../../staff/permissions.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { Table } from '../../staff/table.tsx'
import { BillPosition, ServedBuyer } from '../checkout/buyer-desk.tsx'
import { DepositRefund } from '../checkout/deposit-refund.tsx'
import { CheckoutQueue } from '../checkout/queue.ts'
import { confirmLocalLinks, useHasMail } from '../mail-sending.tsx'
import type { Attendance, Profile } from './profile.ts'

interface BillProps {
  readonly profile: Profile
  readonly attendance: Attendance
  readonly bill: CheckoutBuyerBody
}

export function BillPanel({ profile, attendance: { sale }, bill }: BillProps): JSX.Element {
  const app = useApp()
  const may = useMay()
  const hasMail = useHasMail()

  async function send({ id, payUrl }: InvoiceBody): Promise<void> {
    if (payUrl !== undefined && !(await confirmLocalLinks(app))) return
    await apiOf(app.http).sendInvoice({ id })
    app.say(t`The invoice is queued for sending.`, 'good')
  }

  function showActs(invoice: InvoiceBody): JSX.Element {
    return (
      <Menu about={invoice.number}>
        <InvoiceDocuments invoice={invoice} />
        {hasMail && may('invoices.issue') && (
          <ActionButton label={t`Send by e-mail`} onPress={() => send(invoice)} />
        )}
      </Menu>
    )
  }

  return (
    <section class="panel stack" aria-label={t`Bill`}>
      <BillPosition buyer={bill} currency={sale.currency} />
      <DepositRefund saleId={sale.id} currency={sale.currency} buyer={bill} />
      {bill.bidderId !== profile.id && (
        <p>
          {t`This bill is in the name of`}{' '}
          <PersonLink id={bill.bidderId} saleId={sale.id}>
            {bill.name ?? bill.bidderId}
          </PersonLink>
        </p>
      )}
      {bill.invoices.length > 0 && (
        <Table
          rows={bill.invoices}
          keyOf={({ id }) => id}
          empty=""
          columns={[
            [
              t`Invoice`,
              ({ id, number }) => <a href={hashOf({ page: 'manage', id, section: 'invoice' })}>{number}</a>,
              'title',
            ],
            [t`Total`, ({ currency, total }) => money(total, currency), 'end', 'labelled'],
            [t`Status`, (invoice) => <StatusPill invoice={invoice} />, 'figure'],
            [t`Actions`, showActs, 'acts'],
          ]}
        />
      )}
    </section>
  )
}

interface DeskProps {
  readonly saleId: string
  readonly payerId: string
  readonly onClose: () => void
}

/** The checkout desk for one bill. It keeps its own copy of the bill, so the amount does not change under the cashier's hand. */
export function DeskDialog({ saleId, payerId, onClose }: DeskProps): JSX.Element {
  const app = useApp()
  const queue = useMemo(() => new CheckoutQueue(app.http, saleId), [saleId])
  useEffect(() => {
    queue.choose(payerId).catch((error: unknown) => {
      onClose()
      app.say(messageOf(error), 'bad')
    })
  }, [queue, payerId])
  return (
    <Dialog title={t`Checkout`} onClose={onClose}>
      <div class="office-wide stack">
        <ServedBuyer saleId={saleId} queue={queue} />
      </div>
    </Dialog>
  )
}
