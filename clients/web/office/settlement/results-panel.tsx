/** The results of a sale: who bought each lot and whether they have paid, the unsold lots, and the offers. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { judgePayment, type PaymentState } from '../../../../protocol/billing/invoice-terms.ts'
import type { PurchaseOffersBody } from '../../../../protocol/billing/resale.ts'
import { isLotNumber } from '../../../../protocol/lots.ts'
import { addCapped } from '../../../../protocol/money.ts'
import { matchPerson } from '../../../../protocol/search.ts'
import { listSaleOffers } from '../../../core/billing/resale.ts'
import { money } from '../../base/money-text.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, Checkbox, TextField } from '../../base/ui/form.tsx'
import { useLoad } from '../../base/ui/load.tsx'
import { SecondOneButton } from '../../desk/second-one.tsx'
import { describeStatus } from '../../invoices/words.ts'
import type { Catalogue } from '../../staff/catalogue.ts'
import { Contact, Name, Panel } from '../../staff/parts.tsx'
import {
  isLive,
  isRecorded,
  loadPurchases,
  type Purchase,
  type RecordedPurchase,
  viaWords,
} from '../../staff/results.ts'
import { Figures, Kept, LotName, RowButton } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'
import { useIsFeatureOn } from '../../staff/upgrade-notice.tsx'
import { hasEnded } from '../catalogue/lot-fields.tsx'
import { JoinDialog, PurchaseDialog } from './purchase-dialog.tsx'
import { OffersPanel, UnsoldPanel } from './unsold-lots.tsx'

interface ResultsProps {
  readonly catalogue: Catalogue
  readonly zone: string
  reload(): Promise<void>
}

export function SaleResults({ catalogue, zone, reload }: ResultsProps): JSX.Element {
  const app = useApp()
  const { sale, lots } = catalogue
  const hasInvoices = useIsFeatureOn('invoices')
  const ended = lots.filter(({ terms }) => hasEnded(terms)).length
  const results = useLoad(() => loadPurchases(app, sale.id, hasInvoices), [hasInvoices, ended, sale.version])
  const offers = useLoad<PurchaseOffersBody>(
    async () => (hasInvoices ? listSaleOffers(app.http, sale.id) : { offers: [] }),
    [hasInvoices],
  )
  const changed = useSignal<RecordedPurchase | undefined>(undefined)
  const isJoining = useSignal(false)
  async function refresh(): Promise<void> {
    await Promise.all([reload(), results.reload(), offers.reload()])
  }
  async function openJoin(): Promise<void> {
    isJoining.value = true
  }
  function close(): void {
    changed.value = undefined
    isJoining.value = false
    void refresh()
  }
  return (
    <>
      <Panel title={t`Results`}>
        <Kept from={results}>
          {(purchases) => (
            <Purchases
              purchases={purchases}
              reserves={
                new Map(
                  lots
                    .filter(({ view }) => view.format === 'english')
                    .map(({ terms }) => [terms.lot, terms.reserve]),
                )
              }
              currency={sale.currency}
              onChange={(purchase) => {
                changed.value = purchase
              }}
            />
          )}
        </Kept>
        <div class="actions">
          <ActionButton label={t`Refresh`} about={t`Results`} onPress={refresh} />
          {results.data?.some(isLive) && <SecondOneButton sale={sale} onDone={close} />}
          {hasInvoices && <ActionButton label={t`Join two paddles`} onPress={openJoin} />}
        </div>
      </Panel>
      {hasInvoices && results.data && (
        <>
          <UnsoldPanel catalogue={catalogue} purchases={results.data} zone={zone} onChanged={refresh} />
          <Kept from={offers}>
            {(body) => <OffersPanel offers={body.offers} zone={zone} onChanged={refresh} />}
          </Kept>
        </>
      )}
      {changed.value && <PurchaseDialog catalogue={catalogue} purchase={changed.value} onClose={close} />}
      {isJoining.value && <JoinDialog saleId={sale.id} onClose={close} />}
    </>
  )
}

function findPaymentState({ id, invoice }: Purchase): PaymentState {
  const line = invoice?.lines.find((one) => one.id === id)
  if (invoice === undefined || line === undefined) return 'unpaid'
  return line.lost ? 'lost' : judgePayment(invoice, line.total, line.remaining?.total)
}

const isUnpaid = (purchase: Purchase): boolean =>
  ['unpaid', 'written_off'].includes(findPaymentState(purchase))

/** A number finds that lot or paddle exactly, so that 12 does not find 112. */
function matchPurchase(search: string): (purchase: Purchase) => boolean {
  const text = search.trim().toUpperCase()
  if (isLotNumber(text)) return ({ lot, paddle }) => lot === text || String(paddle) === text
  const matches = matchPerson(search)
  return (one) => matches({ ...one, name: `${one.name ?? one.bidderId} ${one.title ?? ''}` })
}

interface PurchasesProps {
  readonly purchases: readonly Purchase[]
  /** By lot number. */
  readonly reserves: ReadonlyMap<string | undefined, number | undefined>
  readonly currency: string
  readonly onChange: (purchase: RecordedPurchase) => void
}

function Purchases({ purchases, reserves, currency, onChange }: PurchasesProps): JSX.Element {
  const search = useSignal('')
  const isUnpaidOnly = useSignal(false)
  const showsVoid = useSignal(false)
  const live = purchases.filter(isLive)
  const hasRecords = purchases.some(isRecorded)
  const listed = (showsVoid.value ? purchases : live).filter((one) => !isUnpaidOnly.value || isUnpaid(one))
  const found = search.value.trim() === '' ? listed : listed.filter(matchPurchase(search.value))
  const sum = (name: 'hammerPrice' | 'total'): string =>
    money(
      live.reduce((before, one) => addCapped(before, one[name]), 0),
      currency,
    )
  if (purchases.length === 0) return <p class="hint">{t`Nothing has been sold yet.`}</p>
  return (
    <>
      <Figures
        figures={[
          [t`Purchases`, live.length],
          [t`Hammer total`, sum('hammerPrice')],
          [t`Total with charges`, sum('total')],
        ]}
      />
      <TextField
        label={t`Search results`}
        name="result-search"
        type="search"
        value={search}
        hint={t`By lot, paddle, name or title.`}
      />
      {hasRecords && (
        <div class="actions result-filters">
          <Checkbox label={t`Only unpaid`} checked={isUnpaidOnly} />
          <Checkbox label={t`Show cancelled purchases`} checked={showsVoid} />
        </div>
      )}
      <Table
        rows={found}
        keyOf={({ id, lot, bidderId }) => id ?? `${lot} ${bidderId}`}
        empty={t`No purchase matches.`}
        columns={[
          [t`Lot`, (purchase) => <PurchasedLot purchase={purchase} reserve={reserves.get(purchase.lot)} />],
          [t`Paddle`, ({ paddle }) => paddle],
          [t`Name`, ({ name, bidderId }) => <Name name={name ?? bidderId} />],
          [t`Contact`, (purchase) => <Contact {...purchase} />],
          [t`Hammer price`, ({ hammerPrice }) => money(hammerPrice, currency), 'end'],
          [t`Total`, ({ total }) => money(total, currency), 'end'],
          hasRecords && [t`Status`, (purchase) => <PaidStatus purchase={purchase} />],
          hasRecords && [
            t`Actions`,
            (purchase) =>
              isRecorded(purchase) &&
              isLive(purchase) && (
                <RowButton
                  label={t`Change`}
                  about={t`lot ${purchase.lot}`}
                  onPress={() => onChange(purchase)}
                />
              ),
            'end',
          ],
        ]}
      />
    </>
  )
}

function PurchasedLot({
  purchase,
  reserve = 0,
}: {
  readonly purchase: Purchase
  readonly reserve: number | undefined
}): JSX.Element {
  const { quantity = 1, via = '', voidReason } = purchase
  const notes = [
    quantity > 1 && t`Quantity: ${quantity}`,
    viaWords[via],
    purchase.hammerPrice < reserve && t`Sold below the reserve`,
    voidReason,
  ].filter(Boolean)
  return (
    <span>
      <LotName {...purchase} />
      {notes.length > 0 && <bdi class="purchase-note office-reason">{notes.join(' · ')}</bdi>}
    </span>
  )
}

function PaidStatus({ purchase }: { readonly purchase: Purchase }): JSX.Element {
  const { invoice } = purchase
  if (!isLive(purchase)) return <span class="pill pill-quiet">{t`Purchase cancelled`}</span>
  if (purchase.hasUnknownCharges) return <span class="pill pill-draft">{t`Charges unknown`}</span>
  if (invoice === undefined) return <span class="pill">{t`No invoice yet`}</span>
  const state = findPaymentState(purchase)
  return (
    <a
      class={state === 'paid' ? 'pill pill-done' : 'pill pill-draft'}
      href={hashOf({ page: 'manage', id: invoice.id, section: 'invoice' })}
      title={invoice.number}
    >
      {state === 'lost' ? t`Lost or broken` : state === 'credited' ? t`Credited` : describeStatus(invoice)}
    </a>
  )
}
