/** A sale's invoices: issue them all, filter them, and open one. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import type { SaleId } from '../../../../protocol/ids.ts'
import { addCapped } from '../../../../protocol/money.ts'
import { invoiceStatuses } from '../../../../protocol/office/billing/invoice-terms.ts'
import type { InvoiceBody } from '../../../../protocol/office/billing/invoices.ts'
import { netPosition } from '../../../../protocol/office/billing/position-terms.ts'
import type { PurchasesBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { listAllPledges } from '../../../core/billing/giving.ts'
import { listAllInvoices } from '../../../core/billing/invoices.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { allPages } from '../../base/all-pages.ts'
import { money } from '../../base/money-text.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, Checkbox, Form } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { StatusPill } from '../../invoices/invoice-parts.tsx'
import { formatSigned, statusWords } from '../../invoices/words.ts'
import { ListBar, ListFilter } from '../../staff/list-bar.tsx'
import { ListPanel, Panel } from '../../staff/parts.tsx'
import { Permitted } from '../../staff/permissions.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { Table } from '../../staff/table.tsx'
import { ChargeAllPanel } from '../cards/charges.tsx'
import { useAreCardsOn } from '../cards/state.ts'
import { problemWords } from '../cards/words.ts'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { QuotaWarning, useHasMail } from '../mail-sending.tsx'
import { Unreached } from '../unreached.tsx'

interface InvoicesPageProps {
  readonly saleId: string
  /** `unpaid`, or an invoice's status. */
  readonly show: string | undefined
}

export function InvoicesPage({ saleId, show }: InvoicesPageProps): JSX.Element {
  const { http } = useApp()
  const list = useLive((http) => listAllInvoices(http, saleId), [saleId])
  const hasMail = useHasMail()
  const hasCards = useAreCardsOn()
  const sends = useSignal(true)
  /** Counts the winners and donors who have something that is on no invoice. */
  async function countNewInvoices(http: HouseHttp): Promise<number> {
    const pages = await allPages<string, PurchasesBody>((query) =>
      apiOf(http).listPurchases({ id: saleId as SaleId, query }),
    )
    const billed = new Set(
      (await listAllInvoices(http, saleId)).flatMap(({ bidderId, lines }) =>
        lines.map(({ lot }) => `${bidderId} ${lot}`),
      ),
    )
    const wins = pages
      .flatMap(({ purchases }) => purchases)
      .filter(({ bidderId, lot }) => !billed.has(`${bidderId} ${lot}`))
    const pledges = (await listAllPledges(http, saleId)).filter(({ status }) => status === 'pledged')
    return new Set([...wins, ...pledges].map(({ bidderId }) => bidderId)).size
  }
  async function issueAll(): Promise<string> {
    const { issued, unreached = [] } = await apiOf(http).issueInvoices({
      id: saleId,
      body: { send: hasMail && sends.value },
    })
    if (issued === 0) return t`There is nothing new to invoice.`

    const report = t`Invoices issued: ${issued}.`
    if (!hasMail || !sends.value) return `${report} ${t`They were not e-mailed.`}`
    if (unreached.length === 0) return report
    return `${report} ${t`Not e-mailed: ${unreached.length}. Print those, or open each buyer to correct the address and send the invoice.`}`
  }

  // The form stands under the list, which can be long.
  const issuing = useRef<HTMLDivElement>(null)
  async function showIssuing(): Promise<void> {
    issuing.current?.scrollIntoView({ block: 'center' })
    issuing.current?.querySelector('button')?.focus()
  }
  const wayToForm = Boolean(list.data?.length) && (
    <Permitted to="invoices.issue">
      <ActionButton label={t`Issue invoices`} onPress={showIssuing} />
    </Permitted>
  )
  return (
    <SaleFrame saleId={saleId} current="invoices" actions={wayToForm}>
      <ListPanel title={t`Invoices`}>
        <Loaded from={list}>{(invoices) => <InvoiceList invoices={invoices} show={show} />}</Loaded>
      </ListPanel>
      <Permitted to="invoices.issue">
        <div ref={issuing}>
          <Panel title={t`Issue invoices`}>
            <p>{t`Each buyer gets one invoice for everything that has not been invoiced yet. An issued invoice cannot be changed, so add shipping, donations and discounts under Checkout first.`}</p>
            <Form submit={t`Issue all invoices`} onSubmit={issueAll}>
              {hasMail && <Checkbox label={t`Send each new invoice by e-mail`} checked={sends} />}
              {hasMail && sends.value && list.data && (
                <QuotaWarning of="billingLeft" count={countNewInvoices} />
              )}
            </Form>
            {hasMail && <Unreached saleId={saleId} kind="INVOICE" />}
          </Panel>
        </div>
        {hasCards && (
          <Permitted to="cards.charge">
            <ChargeAllPanel saleId={saleId} />
          </Permitted>
        )}
      </Permitted>
    </SaleFrame>
  )
}

const filters = [
  ['', t`All`],
  ['unpaid', t`Still to pay`],
  ...invoiceStatuses.map((one) => [one, statusWords[one]] as const),
] as const

function InvoiceList({
  invoices,
  show,
}: Pick<InvoicesPageProps, 'show'> & { readonly invoices: readonly InvoiceBody[] }): JSX.Element {
  const status = useSignal<string>(filters.find(([name]) => name === show)?.[0] ?? '')
  const search = useSignal('')
  const currency = invoices[0]?.currency
  if (currency === undefined) return <p class="hint">{t`No invoices have been issued yet.`}</p>
  const text = search.value.trim().toLowerCase()
  const isFound = ({ email, name, number, paddle }: InvoiceBody): boolean =>
    String(paddle) === text || [number, name, email].some((field) => field?.toLowerCase().includes(text))
  const isShown = (one: InvoiceBody): boolean =>
    status.value === 'unpaid' ? one.position.toAsk > 0 : ['', one.status].includes(status.value)
  const rows = invoices.filter((one) => isShown(one) && isFound(one))
  const owed = rows.reduce((sum, { position }) => addCapped(sum, position.toAsk), 0)
  return (
    <>
      <ListBar label={t`Search`} placeholder={t`Name or number`} search={search}>
        <ListFilter label={t`Status`} value={status} options={filters} />
      </ListBar>
      <Table
        rows={rows}
        keyOf={({ id }) => id}
        empty={t`No invoices match.`}
        columns={[
          [
            t`Invoice`,
            ({ id, number }) => <a href={hashOf({ page: 'manage', id, section: 'invoice' })}>{number}</a>,
            'title',
          ],
          [t`Paddle`, ({ paddle }) => paddle, 'wide'],
          [
            t`Name`,
            ({ bidderId, bookId, name }) => (
              <PersonLink id={bidderId} saleId={bookId}>
                {name ?? bidderId}
              </PersonLink>
            ),
          ],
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
            'status',
          ],
          [t`Total`, ({ total }) => money(total, currency), 'figure'],
          [t`Still to pay`, ({ position }) => formatSigned(netPosition(position), currency), 'end', 'wide'],
        ]}
      />
      <p>{t`Invoices: ${rows.length}. Still to pay: ${money(owed, currency)}.`}</p>
    </>
  )
}
