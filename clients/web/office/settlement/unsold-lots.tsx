/** The lots of a sale that ended without a buyer, and the offers that staff have made. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { PurchaseOffer } from '../../../../protocol/office/billing/resale.ts'
import { apiOf } from '../../../core/api/index.ts'
import { withdrawOffer } from '../../../core/billing/resale.ts'
import { bidMoney } from '../../base/bid-money.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { momentInWords } from '../../base/words.ts'
import type { Catalogue, Lot } from '../../staff/catalogue.ts'
import { Menu } from '../../staff/menu.tsx'
import { AfterSaleForm, RelistForm, SecondChanceForm } from '../../staff/offer-forms.tsx'
import { Name, Panel } from '../../staff/parts.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { isRecorded, type Purchase } from '../../staff/results.ts'
import { LotName, RowButton } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'
import { LotLink } from '../copies/lot-link.tsx'
import { DisposeButtons, GoneLotsPanel, WithdrawnLotsPanel } from '../copies/unsold-actions.tsx'

interface UnsoldProps {
  readonly catalogue: Catalogue
  readonly purchases: readonly Purchase[]
  /** The text in the page's search box. */
  readonly search: string
  readonly zone: string
}

type Action = 'offer' | 'underbidder' | 'relist'

export function UnsoldPanel(props: UnsoldProps): JSX.Element {
  const { catalogue, zone } = props
  const left = useLive((http) => apiOf(http).listUnsoldLots({ id: catalogue.sale.id }), [catalogue.sale.id])
  return (
    <Loaded from={left}>
      {({ lots }) => {
        const gone = lots.filter(({ at }) => at !== undefined)
        const withdrawn = lots.filter(({ status }) => status === 'withdrawn')
        const numbers = new Set(lots.flatMap(({ lot, status }) => (status === 'unsold' ? [lot] : [])))
        return (
          <>
            <UnsoldLots {...props} unsold={catalogue.lots.filter(({ terms }) => numbers.has(terms.lot))} />
            {withdrawn.length > 0 && <WithdrawnLotsPanel sale={catalogue.sale} withdrawn={withdrawn} />}
            {gone.length > 0 && <GoneLotsPanel sale={catalogue.sale} gone={gone} zone={zone} />}
          </>
        )
      }}
    </Loaded>
  )
}

function UnsoldLots({
  catalogue,
  purchases,
  search,
  unsold,
}: UnsoldProps & { readonly unsold: readonly Lot[] }): JSX.Element | null {
  const chosen = useSignal<{ readonly lot: Lot; readonly action: Action } | undefined>(undefined)
  const firsts = purchases.filter(({ via }) => via !== 'second_one')
  const cancelled = new Map(firsts.filter(isRecorded).map((one) => [one.lot, one]))
  if (unsold.length === 0 && chosen.value === undefined) return null
  const text = search.trim().toUpperCase()
  const found = unsold.filter(({ terms }) => terms.lot === text || terms.title.toUpperCase().includes(text))
  function close(): void {
    chosen.value = undefined
  }
  const button = (label: string, lot: Lot, action: Action): JSX.Element => (
    <RowButton
      label={label}
      about={t`lot ${lot.terms.lot}`}
      onPress={() => {
        chosen.value = { lot, action }
      }}
    />
  )
  const listButtons = (one: Lot): JSX.Element => (
    <>
      {cancelled.has(one.terms.lot) && button(t`Underbidder`, one, 'underbidder')}
      {button(t`Sell or offer`, one, 'offer')}
      {button(t`Relist`, one, 'relist')}
      <DisposeButtons sale={catalogue.sale} lots={[one.terms.lot]} />
    </>
  )
  const { lot, action } = chosen.value ?? {}
  const purchase = lot && cancelled.get(lot.terms.lot)
  const forAll = found.length > 1 && (
    <Menu
      about={t`Unsold lots`}
      beside={<DisposeButtons sale={catalogue.sale} lots={found.map(({ terms }) => terms.lot)} isAll />}
    />
  )

  return (
    <Panel title={t`Unsold lots`} actions={forAll}>
      <Table
        rows={found}
        keyOf={({ terms }) => terms.lot}
        empty={t`No lot matches.`}
        columns={[
          [t`Lot`, ({ terms }) => <LotLink saleId={catalogue.sale.id} {...terms} />, 'title'],
          [t`Last bid`, ({ view }) => view.price !== null && bidMoney(view.price, view), 'labelled', 'end'],
          catalogue.showsReserves && [
            t`Reserve`,
            ({ terms }) => terms.reserve !== undefined && bidMoney(terms.reserve, terms),
            'labelled',
            'end',
          ],
          [t`Actions`, (one) => <Menu about={t`lot ${one.terms.lot}`} beside={listButtons(one)} />, 'acts'],
        ]}
      />
      {lot && (
        <Dialog title={t`Lot ${lot.terms.lot}`} onClose={close}>
          <Name name={lot.terms.title} />
          {action === 'offer' && <AfterSaleForm catalogue={catalogue} lot={lot} onDone={close} />}
          {action === 'relist' && <RelistForm catalogue={catalogue} lot={lot} onDone={close} />}
          {action === 'underbidder' && purchase && <SecondChanceForm purchase={purchase} onDone={close} />}
        </Dialog>
      )}
    </Panel>
  )
}

const offerWords: Readonly<Record<PurchaseOffer['status'], string>> = {
  open: t`Waiting for an answer`,
  accepted: t`Offer accepted`,
  declined: t`Offer declined`,
  withdrawn: t`Offer withdrawn`,
  expired: t`Offer expired`,
}

interface OffersProps {
  readonly saleId: string
  readonly offers: readonly PurchaseOffer[]
  readonly zone: string
}

export function OffersPanel({ saleId, offers, zone }: OffersProps): JSX.Element | null {
  const { http } = useApp()
  if (offers.length === 0) return null
  return (
    <Panel title={t`Offers`}>
      <Table
        rows={offers.toSorted((a, b) => Number(b.status === 'open') - Number(a.status === 'open'))}
        keyOf={({ id }) => id}
        empty=""
        columns={[
          [t`Lot`, (offer) => <LotName {...offer} />, 'title'],
          [t`Paddle`, ({ paddle }) => paddle],
          [
            t`Name`,
            ({ name, bidderId }) => (
              <PersonLink id={bidderId} saleId={saleId}>
                {name ?? bidderId}
              </PersonLink>
            ),
          ],
          [t`Hammer price`, ({ price, currency }) => money(price, currency), 'figure'],
          [t`Status`, ({ status }) => offerWords[status], 'status'],
          [
            t`Valid until`,
            ({ status, expiresAt }) => status === 'open' && momentInWords(expiresAt, zone),
            'wide',
          ],
          [
            t`Actions`,
            ({ id, lot = '', status }) =>
              status === 'open' && (
                <Menu
                  about={t`lot ${lot}`}
                  beside={
                    <RowButton
                      label={t`Withdraw offer`}
                      about={t`lot ${lot}`}
                      onPress={() => withdrawOffer(http, id)}
                    />
                  }
                />
              ),
            'acts',
          ],
        ]}
      />
    </Panel>
  )
}
