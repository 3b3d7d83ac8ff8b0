/** The results of a sale: who bought each lot and whether they have paid, the unsold lots, and the offers. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { computeLotTotal } from '../../../../protocol/auctions/multiplier.ts'
import { matchPerson } from '../../../../protocol/auctions/search.ts'
import { addCapped } from '../../../../protocol/money.ts'
import { judgePayment, type PaymentState } from '../../../../protocol/office/billing/invoice-terms.ts'
import { isLotNumber } from '../../../../protocol/sales/lots.ts'
import { apiOf } from '../../../core/api/index.ts'
import { money } from '../../base/money-text.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { ActionButton, Checkbox } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { SecondOneButton } from '../../desk/second-one.tsx'
import { describeStatus } from '../../invoices/words.ts'
import type { Catalogue } from '../../staff/catalogue.ts'
import { ListBar, ListFilter } from '../../staff/list-bar.tsx'
import { Menu } from '../../staff/menu.tsx'
import { Contact, Panel } from '../../staff/parts.tsx'
import { Permitted } from '../../staff/permissions.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import {
  isLive,
  isRecorded,
  loadPurchases,
  type Purchase,
  type RecordedPurchase,
  viaWords,
} from '../../staff/results.ts'
import { Figures, LotName, RowButton } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'
import { belowReserveFilter } from '../catalogue/lot-filters.ts'
import { JoinDialog, PurchaseDialog } from './purchase-dialog.tsx'
import { OffersPanel, UnsoldPanel } from './unsold-lots.tsx'

interface ResultsProps {
  readonly catalogue: Catalogue
  readonly zone: string
  readonly show: string | undefined
}

export function SaleResults({ catalogue, zone, show }: ResultsProps): JSX.Element {
  const { sale, lots } = catalogue
  const results = useLive((http) => loadPurchases(http, sale.id), [sale.id])
  const offers = useLive((http) => apiOf(http).listSaleOffers({ id: sale.id }), [sale.id])
  const changed = useSignal<RecordedPurchase | undefined>(undefined)
  const search = useSignal('')
  const filter = useSignal<string>(show === belowReserveFilter ? show : '')
  const isBelowReserveOnly = filter.value === belowReserveFilter
  const isJoining = useSignal(false)
  async function openJoin(): Promise<void> {
    isJoining.value = true
  }
  function close(): void {
    changed.value = undefined
    isJoining.value = false
  }
  const buttons = (
    <>
      {results.data?.some(isLive) && <SecondOneButton sale={sale} />}
      <Permitted to="purchases.assign">
        <ActionButton label={t`Join two paddles`} onPress={openJoin} />
      </Permitted>
    </>
  )

  return (
    <>
      {results.data && <ReopenedLots purchases={results.data} />}
      <ListBar label={t`Search results`} placeholder={t`Lot, paddle, name or title`} search={search}>
        <ListFilter
          label={t`Show`}
          value={filter}
          options={[
            ['', t`All results`],
            [belowReserveFilter, t`Below reserve`],
          ]}
        />
      </ListBar>
      {!isBelowReserveOnly && (
        <Panel title={t`Results`} actions={<Menu about={t`Results`} beside={buttons} />}>
          <Loaded from={results}>
            {(purchases) => (
              <Purchases
                saleId={sale.id}
                purchases={purchases}
                search={search.value}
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
          </Loaded>
        </Panel>
      )}
      {results.data && (
        <>
          <UnsoldPanel
            catalogue={catalogue}
            purchases={results.data}
            offers={offers.data?.offers ?? []}
            isBelowReserveOnly={isBelowReserveOnly}
            search={search.value}
            zone={zone}
          />
          <Loaded from={offers}>
            {(body) => <OffersPanel saleId={sale.id} offers={body.offers} zone={zone} />}
          </Loaded>
        </>
      )}
      {changed.value && <PurchaseDialog catalogue={catalogue} purchase={changed.value} onClose={close} />}
      {isJoining.value && <JoinDialog saleId={sale.id} onClose={close} />}
    </>
  )
}

/** Lists the lots that were reopened while their buyer had them, until a later purchase of the lot is collected. */
function ReopenedLots({ purchases }: { readonly purchases: readonly Purchase[] }): JSX.Element | null {
  const collected = new Set(
    purchases.filter((one) => isLive(one) && one.collectedAt !== undefined).map(({ lot }) => lot),
  )
  const lines = purchases
    .filter(({ lot, reopenedAfterCollection }) => reopenedAfterCollection && !collected.has(lot))
    .map(
      ({ lot, name, paddle }) =>
        t`Lot ${lot} was reopened after ${name ?? t`Paddle ${paddle}`} had collected it. Check who has it now.`,
    )
  return lines.length === 0 ? null : <p class="office-warning office-lines">{lines.join('\n')}</p>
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
  readonly saleId: string
  readonly purchases: readonly Purchase[]
  readonly search: string
  /** By lot number. */
  readonly reserves: ReadonlyMap<string | undefined, number | undefined>
  readonly currency: string
  readonly onChange: (purchase: RecordedPurchase) => void
}

function Purchases({ saleId, purchases, search, reserves, currency, onChange }: PurchasesProps): JSX.Element {
  const isUnpaidOnly = useSignal(false)
  const showsVoid = useSignal(false)
  const live = purchases.filter(isLive)
  const hasRecords = purchases.some(isRecorded)
  const listed = (showsVoid.value ? purchases : live).filter((one) => !isUnpaidOnly.value || isUnpaid(one))
  const found = search.trim() === '' ? listed : listed.filter(matchPurchase(search))
  const sum = (name: 'hammerPrice' | 'total'): string =>
    money(
      live.reduce((before, one) => addCapped(before, one[name]), 0),
      currency,
    )

  function offerChange(purchase: Purchase): JSX.Element | false {
    if (!isRecorded(purchase) || !isLive(purchase)) return false
    const about = t`lot ${purchase.lot}`
    return (
      <Menu
        about={about}
        beside={<RowButton label={t`Change`} about={about} onPress={() => onChange(purchase)} />}
      />
    )
  }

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
          [
            t`Lot`,
            (purchase) => <PurchasedLot purchase={purchase} reserve={reserves.get(purchase.lot)} />,
            'title',
          ],
          [t`Paddle`, ({ paddle }) => paddle],
          [
            t`Name`,
            ({ name, bidderId }) => (
              <PersonLink id={bidderId} saleId={saleId}>
                {name ?? bidderId}
              </PersonLink>
            ),
          ],
          [t`Contact`, (purchase) => (purchase.email ?? purchase.phone) && <Contact {...purchase} />, 'wide'],
          [t`Hammer price`, ({ hammerPrice }) => money(hammerPrice, currency), 'figure'],
          [t`Total`, ({ total }) => money(total, currency), 'wide', 'end'],
          hasRecords && [t`Status`, (purchase) => <PaidStatus purchase={purchase} />, 'status'],
          [t`Actions`, offerChange, 'acts'],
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
  const { auctionId, quantity = 1, via = '', voidReason } = purchase
  const notes = [
    quantity > 1 && t`Quantity: ${quantity}`,
    viaWords[via],
    purchase.hammerPrice < computeLotTotal({ multiplier: quantity }, reserve) && t`Sold below the reserve`,
    voidReason,
  ].filter(Boolean)
  return (
    <span>
      {auctionId === undefined ? (
        <LotName {...purchase} />
      ) : (
        <a href={hashOf({ page: 'auction', id: auctionId })}>
          <LotName {...purchase} />
        </a>
      )}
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
