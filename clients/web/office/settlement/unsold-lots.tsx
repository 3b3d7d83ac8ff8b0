/** The lots of a sale that ended without a buyer or are below their reserves, and the offers that staff have made. */

import type { JSX } from 'preact'
import { matchPerson } from '../../../../protocol/auctions/search.ts'
import type { PurchaseOffer } from '../../../../protocol/office/billing/resale.ts'
import { isLotNumber } from '../../../../protocol/sales/lots.ts'
import { apiOf } from '../../../core/api/index.ts'
import { statusInWords } from '../../auction/auction-card.ts'
import { unitMoney } from '../../base/bid-money.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { momentInWords } from '../../base/words.ts'
import type { Catalogue } from '../../staff/catalogue.ts'
import { confirmUndoing } from '../../staff/confirm-undoing.ts'
import { useOpenDialog } from '../../staff/dialog-host.tsx'
import { Menu } from '../../staff/menu.tsx'
import {
  AfterSaleForm,
  nameBidder,
  RelistForm,
  SecondChanceForm,
  TopBid,
  type UnsoldLot,
} from '../../staff/offer-forms.tsx'
import { Name, Panel } from '../../staff/parts.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { isRecorded, type Purchase } from '../../staff/results.ts'
import { LotName, RowButton } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'
import { followLot, type Register, useRegister } from '../catalogue/consignor-field.tsx'
import { isIndependentSale } from '../catalogue/hidden-bids.ts'
import { hasEnded } from '../catalogue/lot-fields.tsx'
import { LotLink } from '../copies/lot-link.tsx'
import { DisposeButtons, GoneLotsPanel, WithdrawnLotsPanel } from '../copies/unsold-actions.tsx'
import { LowerReserveForm } from './lower-reserve.tsx'
import { findOffer, OfferAllButton } from './offer-all.tsx'

interface UnsoldProps {
  readonly catalogue: Catalogue
  readonly purchases: readonly Purchase[]
  readonly offers: readonly PurchaseOffer[]
  /** Lists only the lots that are below their reserves, including the open ones. */
  readonly isBelowReserveOnly: boolean
  /** The text in the page's search box. */
  readonly search: string
  readonly zone: string
}

export function UnsoldPanel(props: UnsoldProps): JSX.Element {
  const { catalogue, isBelowReserveOnly, zone } = props
  const { id } = catalogue.sale
  const left = useLive((http) => apiOf(http).listUnsoldLots({ id }), [id])
  const below = useLive((http) => apiOf(http).listBelowReserve({ id }), [id])
  const tops = new Map(below.data?.lots.map((top) => [top.lot, top]))
  const all = catalogue.lots.map((lot) => ({ ...lot, top: tops.get(lot.terms.lot) }))

  // If the top bidders cannot be read, the unsold lots are listed without them.
  const isLoading = below.data === undefined && below.error === undefined
  if (isBelowReserveOnly || isLoading)
    return <Loaded from={below}>{() => <UnsoldLots {...props} lots={all.filter(({ top }) => top)} />}</Loaded>

  return (
    <Loaded from={left}>
      {({ lots }) => {
        const gone = lots.filter(({ at }) => at !== undefined)
        const withdrawn = lots.filter(({ status }) => status === 'withdrawn')
        const numbers = new Set(lots.flatMap(({ lot, status }) => (status === 'unsold' ? [lot] : [])))
        return (
          <>
            {numbers.size > 0 && (
              <UnsoldLots {...props} lots={all.filter(({ terms }) => numbers.has(terms.lot))} />
            )}
            {withdrawn.length > 0 && <WithdrawnLotsPanel sale={catalogue.sale} withdrawn={withdrawn} />}
            {gone.length > 0 && <GoneLotsPanel sale={catalogue.sale} gone={gone} zone={zone} />}
          </>
        )
      }}
    </Loaded>
  )
}

/** A number finds that lot or paddle exactly. */
function matchLot(search: string, register: Register): (lot: UnsoldLot) => boolean {
  const text = search.trim().toUpperCase()
  const matches = matchPerson(search)
  return ({ terms, top }) => {
    const consignor = terms.private?.['consignor']
    if (isLotNumber(text)) return [terms.lot, String(top?.paddle), consignor?.toUpperCase()].includes(text)
    return matches({
      name: [terms.title, top?.name, consignor, followLot(register, terms).find(consignor)?.name].join(' '),
    })
  }
}

function describeTopBid({ top, view }: UnsoldLot): string {
  const bids = [
    view.price !== null && unitMoney(view.price, view),
    top?.onBook && t`${unitMoney(top.price, view)} on the book`,
  ]
  return bids.filter(Boolean).join(' · ')
}

function UnsoldLots({ lots, ...props }: UnsoldProps & { readonly lots: readonly UnsoldLot[] }): JSX.Element {
  const { catalogue, isBelowReserveOnly, offers, search } = props
  const { sale } = catalogue
  const register = useRegister()
  const title = isBelowReserveOnly ? t`Below reserve` : t`Unsold lots`
  const found = lots.filter(matchLot(search, register))
  const ended = found.filter(({ terms }) => hasEnded(terms)).map(({ terms }) => terms.lot)

  function showConsignor({ terms }: UnsoldLot): JSX.Element | undefined {
    const text = terms.private?.['consignor']
    if (text === undefined) return undefined
    const consignor = followLot(register, terms).find(text)
    return <PersonLink id={consignor?.id}>{consignor?.name ?? text}</PersonLink>
  }
  function showStatus({ terms, view }: UnsoldLot): JSX.Element | undefined {
    if (!hasEnded(terms))
      return (
        <span class="pill" data-status={view.status}>
          {statusInWords(view.status)}
        </span>
      )
    const offer = findOffer(offers, view.id)
    if (offer === undefined || offer.status === 'accepted') return undefined
    return <span class="pill">{offer.status === 'open' ? t`Offer sent` : offerWords[offer.status]}</span>
  }

  const forAll = (
    <>
      <OfferAllButton sale={sale} lots={found} offers={offers} />
      {ended.length > 1 && (
        <Menu about={title}>
          <DisposeButtons sale={sale} lots={ended} isAll />
        </Menu>
      )}
    </>
  )
  return (
    <Panel title={title} actions={forAll}>
      <Table
        rows={found}
        keyOf={({ terms }) => terms.lot}
        empty={lots.length === 0 ? t`No lot has a top bid below its reserve.` : t`No lot matches.`}
        columns={[
          [t`Lot`, ({ terms }) => <LotLink saleId={sale.id} {...terms} />, 'title'],
          [t`Consignor`, showConsignor, 'note', 'labelled'],
          [
            t`Top bidder`,
            ({ top }) =>
              top && (
                <PersonLink id={top.bidderId} saleId={sale.id}>
                  {nameBidder(top)}
                </PersonLink>
              ),
            'note',
            'labelled',
          ],
          [t`Top bid`, describeTopBid, 'figure'],
          [
            t`Reserve`,
            ({ terms }) => terms.reserve !== undefined && unitMoney(terms.reserve, terms),
            'labelled',
            'end',
          ],
          [t`Status`, showStatus, 'status'],
          [t`Actions`, (lot) => <LotActions {...props} lot={lot} />, 'acts'],
        ]}
      />
    </Panel>
  )
}

/** The likeliest next step stands in the row, and the others are in its menu. */
function LotActions({ catalogue, lot, purchases }: UnsoldProps & { readonly lot: UnsoldLot }): JSX.Element {
  const open = useOpenDialog()
  const { terms } = lot
  const about = t`lot ${terms.lot}`

  function button(label: string, renderForm: (close: () => void) => JSX.Element): JSX.Element {
    const showDialog = (close: () => void): JSX.Element => (
      <Dialog title={t`Lot ${terms.lot}`} onClose={close}>
        <Name name={terms.title} />
        <TopBid lot={lot} />
        {renderForm(close)}
      </Dialog>
    )
    return <RowButton key={label} label={label} about={about} onPress={() => open(showDialog)} />
  }

  if (!hasEnded(terms)) {
    const lower = button(t`Lower the reserve`, (close) => <LowerReserveForm lot={lot} onDone={close} />)
    const mayLower = terms.reserve !== undefined && !(terms.hasBids && isIndependentSale(catalogue.sale))
    return <Menu about={about} beside={mayLower && lower} />
  }

  const cancelled = purchases
    .filter(isRecorded)
    .findLast((one) => one.lot === terms.lot && one.via !== 'second_one')
  const underbidder =
    cancelled && button(t`Underbidder`, (close) => <SecondChanceForm purchase={cancelled} onDone={close} />)
  const offer = button(t`Sell or offer`, (close) => (
    <AfterSaleForm catalogue={catalogue} lot={lot} onDone={close} />
  ))
  const [main, other] = underbidder && lot.top === undefined ? [underbidder, offer] : [offer, underbidder]
  return (
    <Menu about={about} beside={main}>
      {other}
      {button(t`Relist`, (close) => (
        <RelistForm catalogue={catalogue} lot={lot} onDone={close} />
      ))}
      <DisposeButtons sale={catalogue.sale} lots={[terms.lot]} />
    </Menu>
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
  const { ask, http } = useApp()
  async function withdraw({
    bidderId,
    currency,
    id,
    lot = '',
    name,
    price,
    title,
  }: PurchaseOffer): Promise<void> {
    const isConfirmed = await confirmUndoing(ask, {
      deed: t`Withdraw offer`,
      goods: `${t`Lot ${lot}`}: ${title}`,
      person: name ?? bidderId,
      amount: money(price, currency),
      effects: [t`The offer can no longer be accepted.`],
    })
    if (isConfirmed) await apiOf(http).withdrawOffer({ id })
  }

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
            (offer) =>
              offer.status === 'open' && (
                <Menu
                  about={t`lot ${offer.lot ?? ''}`}
                  beside={
                    <RowButton
                      label={t`Withdraw offer`}
                      about={t`lot ${offer.lot ?? ''}`}
                      onPress={() => withdraw(offer)}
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
