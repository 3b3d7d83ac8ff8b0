/** Offers each lot that ended below its reserve to its top bidder, at the reserve. It sends only what its preview lists. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { computeLotTotal } from '../../../../protocol/auctions/multiplier.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { addCapped, type UnitPrice } from '../../../../protocol/money.ts'
import type { PurchaseOffer } from '../../../../protocol/office/billing/resale.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { bidMoney } from '../../base/bid-money.ts'
import { InputError, messageOf } from '../../base/errors.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Form, TextField } from '../../base/ui/form.tsx'
import { useOpenDialog } from '../../staff/dialog-host.tsx'
import { explainFailure, isOutcomeUnknown } from '../../staff/failures.ts'
import { nameBidder, readHours, type UnsoldLot } from '../../staff/offer-forms.tsx'
import { describeOfferRefusal, explainOfferFailure } from '../../staff/offer-refusals.ts'
import { Name } from '../../staff/parts.tsx'
import { Figures, LotName } from '../../staff/settlement-parts.tsx'
import { hasEnded } from '../catalogue/lot-fields.tsx'

interface PlannedOffer {
  readonly auctionId: AuctionId
  readonly lot: string
  readonly title: string
  readonly bidderId: SubjectId
  readonly name: string
  readonly reserve: UnitPrice
  readonly currency: string
  readonly multiplier: number
  /** The code with which the server would refuse it. */
  readonly refusal: string | undefined
}

const computePrice = (offer: PlannedOffer): number => computeLotTotal(offer, offer.reserve)

/** A lot's latest offer that staff have not taken back. */
export const findOffer = (offers: readonly PurchaseOffer[], id: AuctionId): PurchaseOffer | undefined =>
  offers.find(({ auctionId, status }) => auctionId === id && status !== 'withdrawn')

function planOffer({ terms, top, view }: UnsoldLot): PlannedOffer[] {
  const { currency, lot, reserve, title } = terms
  if (top?.bidderId === undefined || reserve === undefined || !hasEnded(terms)) return []

  const { bidderId, offerRefusal: refusal, quantity: multiplier } = top
  const name = nameBidder(top)
  return [{ auctionId: view.id, lot, title, bidderId, name, reserve, currency, multiplier, refusal }]
}

interface OfferAllProps {
  readonly sale: SaleBody
  readonly lots: readonly UnsoldLot[]
  readonly offers: readonly PurchaseOffer[]
}

/** Staff who may not see the reserves get no button. */
export function OfferAllButton({ sale, lots, offers }: OfferAllProps): JSX.Element | null {
  const open = useOpenDialog()
  const possible = lots.flatMap(planOffer)
  const unoffered = possible.filter(({ auctionId }) => findOffer(offers, auctionId) === undefined)
  const leftOut = possible.filter((one) => !unoffered.includes(one)).map(({ lot }) => lot)
  const planned = unoffered.filter(({ refusal }) => refusal === undefined)
  if (unoffered.length === 0) return null

  const label = t`Offer all at the reserve`
  const showDialog = (close: () => void): JSX.Element => (
    <Dialog title={label} onClose={close}>
      <p>{t`Each top bidder can buy the lot at its reserve, and so learns that amount. You can withdraw an offer until it is answered.`}</p>
      {leftOut.length > 0 && (
        <p class="hint">{t`These lots have had an offer, and are left out: ${leftOut.join(', ')}.`}</p>
      )}
      {planned.length < unoffered.length && <RefusedOffers offers={unoffered} />}
      {planned.length > 0 && <OfferAllForm sale={sale} planned={planned} onDone={close} />}
    </Dialog>
  )
  return <ActionButton label={label} onPress={() => open(showDialog)} />
}

function RefusedOffers({ offers }: { readonly offers: readonly PlannedOffer[] }): JSX.Element {
  return (
    <>
      <p>{t`These lots cannot be offered, and are left out:`}</p>
      <ul class="planned-offers">
        {offers.map(
          (offer) =>
            offer.refusal !== undefined && (
              <li key={offer.lot}>
                <LotName {...offer} />
                <span class="purchase-note">
                  <Name name={offer.name} />
                </span>
                <p class="fault">{describeOfferRefusal(offer.refusal)}</p>
              </li>
            ),
        )}
      </ul>
      {offers.some(({ refusal }) => refusal === undefined) && <p>{t`These lots can be offered:`}</p>}
    </>
  )
}

interface OfferAllFormProps {
  readonly sale: SaleBody
  readonly planned: readonly PlannedOffer[]
  readonly onDone: () => void
}

function OfferAllForm({ sale, planned, onDone }: OfferAllFormProps): JSX.Element {
  const app = useApp()
  const hours = useSignal('48')
  const unsent = useSignal(planned)
  const isUnticked = useSignal<Readonly<Record<string, boolean>>>({})
  const refusals = useSignal<Readonly<Record<string, string>>>({})
  const chosen = unsent.value.filter(({ lot }) => !isUnticked.value[lot])

  /** An offer made since the preview is either this one, whose response was lost, or a colleague's, which stays. */
  async function send(
    offer: PlannedOffer,
    expiresInMs: number,
    made: PurchaseOffer | undefined,
  ): Promise<void> {
    const { auctionId, bidderId, multiplier: quantity } = offer
    const price = computePrice(offer)
    if (made === undefined)
      await apiOf(app.http)
        .makeOffer({ id: auctionId, body: { bidderId, price, quantity, expiresInMs } })
        .catch(explainOfferFailure)
    else if (made.price !== price) throw new InputError(t`Someone else has just offered this lot.`)
    unsent.value = unsent.value.filter((one) => one !== offer)
  }

  async function sendAll(): Promise<void> {
    if (chosen.length === 0) throw new InputError(t`Tick at least one lot.`)
    const expiresInMs = readHours(hours)
    const { offers } = await apiOf(app.http).listSaleOffers({ id: sale.id })

    refusals.value = {}
    for (const offer of chosen)
      await send(offer, expiresInMs, findOffer(offers, offer.auctionId)).catch((error: unknown) => {
        if (isOutcomeUnknown(error)) throw explainFailure(error)
        refusals.value = { ...refusals.value, [offer.lot]: messageOf(error) }
      })

    const summary = t`Offers sent: ${planned.length - unsent.value.length}.`
    const refused = Object.keys(refusals.value).join(', ')
    if (refused !== '') throw new InputError(`${summary} ${t`These lots could not be offered: ${refused}.`}`)
    app.say(summary, 'good')
    onDone()
  }

  const total = chosen.reduce((sum, offer) => addCapped(sum, computePrice(offer)), 0)
  return (
    <Form submit={t`Send the offers`} onSubmit={sendAll}>
      <ul class="planned-offers">
        {unsent.value.map((offer) => (
          <li key={offer.lot}>
            <label class="check">
              <input
                type="checkbox"
                checked={!isUnticked.value[offer.lot]}
                onChange={({ currentTarget }) => {
                  isUnticked.value = { ...isUnticked.value, [offer.lot]: !currentTarget.checked }
                }}
              />
              <span>
                <LotName {...offer} />
                <span class="purchase-note">
                  <Name name={offer.name} />
                </span>
              </span>
              <span class="planned-price">{bidMoney(offer.reserve, offer)}</span>
            </label>
            {offer.lot in refusals.value && <p class="fault">{refusals.value[offer.lot]}</p>}
          </li>
        ))}
      </ul>
      <Figures
        figures={[
          [t`Offers`, chosen.length],
          [t`Hammer total`, money(total, sale.currency)],
        ]}
      />
      <p class="hint">{t`The sale’s charges, if it has any, are added.`}</p>
      <TextField label={t`Hours to accept`} name="hours" value={hours} inputMode="decimal" />
    </Form>
  )
}
