/** A sale's invoices: issue them all, filter them, and open one. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { invoiceStatuses } from '../../../../protocol/billing/invoice-terms.ts'
import type { InvoiceBody } from '../../../../protocol/billing/invoices.ts'
import { netPosition } from '../../../../protocol/billing/position-terms.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { addCapped } from '../../../../protocol/money.ts'
import type { PurchasesBody } from '../../../../protocol/sale-answers.ts'
import { listAllPledges } from '../../../core/billing/giving.ts'
import { issueInvoices, listAllInvoices } from '../../../core/billing/invoices.ts'
import { allPages } from '../../base/all-pages.ts'
import { money } from '../../base/money-text.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Checkbox, Form, TextField } from '../../base/ui/form.tsx'
import { Loaded, useLoad } from '../../base/ui/load.tsx'
import { StatusPill } from '../../invoices/invoice-parts.tsx'
import { formatSigned, statusWords } from '../../invoices/words.ts'
import { Name, Panel, SelectField } from '../../staff/parts.tsx'
import { Permitted } from '../../staff/permissions.tsx'
import { Table } from '../../staff/table.tsx'
import { ChargeAllPanel } from '../cards/charges.tsx'
import { useAreCardsOn } from '../cards/state.ts'
import { problemWords } from '../cards/words.ts'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { QuotaWarning } from '../mail-sending.tsx'

export function InvoicesPage({ saleId }: { readonly saleId: string }): JSX.Element {
  const { http } = useApp()
  const list = useLoad(() => listAllInvoices(http, saleId))
  const hasMail = useLoad(() => http.signInMethods()).data?.email === true
  const hasCards = useAreCardsOn()
  const sends = useSignal(true)
  /** Counts the winners and donors who have something that is on no invoice. */
  async function countNewInvoices(): Promise<number> {
    const pages = await allPages<string, PurchasesBody>((query) => http.purchases(saleId as SaleId, query))
    const billed = new Set(
      list.data?.flatMap(({ bidderId, lines }) => lines.map(({ lot }) => `${bidderId} ${lot}`)),
    )
    const wins = pages
      .flatMap(({ purchases }) => purchases)
      .filter(({ bidderId, lot }) => !billed.has(`${bidderId} ${lot}`))
    const pledges = (await listAllPledges(http, saleId)).filter(({ status }) => status === 'pledged')
    return new Set([...wins, ...pledges].map(({ bidderId }) => bidderId)).size
  }
  async function issueAll(): Promise<string> {
    const { issued } = await issueInvoices(http, saleId, { send: hasMail && sends.value }).finally(
      list.reload,
    )
    return issued === 0 ? t`There is nothing new to invoice.` : t`Invoices issued: ${issued}.`
  }
  return (
    <SaleFrame saleId={saleId} current="invoices">
      <Permitted to="invoices.issue">
        <Panel title={t`Issue invoices`}>
          <p>{t`Each buyer gets one invoice for everything that has not been invoiced yet. An issued invoice cannot be changed, so add shipping, donations and discounts under Checkout first.`}</p>
          <Form submit={t`Issue all invoices`} onSubmit={issueAll}>
            {hasMail && <Checkbox label={t`Send each new invoice by e-mail`} checked={sends} />}
            {hasMail && sends.value && list.data && (
              <QuotaWarning key={list.data.length} of="billingLeft" count={countNewInvoices} />
            )}
          </Form>
        </Panel>
        {hasCards && <ChargeAllPanel saleId={saleId} reload={list.reload} />}
      </Permitted>
      <Panel title={t`Invoices`}>
        <Loaded from={list}>{(invoices) => <InvoiceList invoices={invoices} />}</Loaded>
      </Panel>
    </SaleFrame>
  )
}

function InvoiceList({ invoices }: { readonly invoices: readonly InvoiceBody[] }): JSX.Element {
  const status = useSignal('')
  const search = useSignal('')
  const currency = invoices[0]?.currency
  if (currency === undefined) return <p class="hint">{t`No invoices have been issued yet.`}</p>
  const text = search.value.trim().toLowerCase()
  const isFound = ({ email, name, number, paddle }: InvoiceBody): boolean =>
    String(paddle) === text || [number, name, email].some((field) => field?.toLowerCase().includes(text))
  const rows = invoices.filter((one) => (status.value === '' || one.status === status.value) && isFound(one))
  const owed = rows.reduce((sum, { position }) => addCapped(sum, position.toAsk), 0)
  return (
    <>
      <div class="field-pair">
        <SelectField
          label={t`Status`}
          name="status"
          value={status}
          options={[['', t`All`], ...invoiceStatuses.map((one) => [one, statusWords[one]] as const)]}
        />
        <TextField label={t`Search`} name="search" type="search" value={search} />
      </div>
      <Table
        rows={rows}
        keyOf={({ id }) => id}
        empty={t`No invoices match.`}
        columns={[
          [
            t`Invoice`,
            ({ id, number }) => <a href={hashOf({ page: 'manage', id, section: 'invoice' })}>{number}</a>,
          ],
          [t`Paddle`, ({ paddle }) => paddle],
          [t`Name`, ({ bidderId, name }) => <Name name={name ?? bidderId} />],
          [
            t`Status`,
            (invoice) => (
              <>
                <StatusPill invoice={invoice} />
                {invoice.card && invoice.card.status !== 'pending' && (
                  <p class="hint">{problemWords[invoice.card.status]}</p>
                )}
              </>
            ),
          ],
          [t`Total`, ({ total }) => money(total, currency), 'end'],
          [t`Still to pay`, ({ position }) => formatSigned(netPosition(position), currency), 'end'],
        ]}
      />
      <p>{t`Invoices: ${rows.length}. Still to pay: ${money(owed, currency)}.`}</p>
    </>
  )
}
