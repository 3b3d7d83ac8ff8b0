/** Places a bid, or leaves a maximum, for a guest who has no working phone. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { takesAdvanceBids } from '../../../../protocol/auctions/advance-bids.ts'
import type { AuctionView } from '../../../../protocol/auctions/auction-view.ts'
import { pickMultiplier } from '../../../../protocol/auctions/multiplier.ts'
import { isLotNumber, lotIdOf } from '../../../../protocol/sales/lots.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { bidMoney } from '../../base/bid-money.ts'
import { ifMissing } from '../../base/buyer-panels.ts'
import { InputError } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Checkbox, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { LotPriceField } from '../../base/ui/lot-price-field.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { explainRefusal } from '../../staff/desk-words.ts'
import { tGuests } from '../../staff/house-words.ts'
import { isRefusal } from '../../staff/lot-entry.tsx'
import { readAmountField } from '../../staff/typed-values.ts'
import { findLeader, readLotPaddles } from '../../staff/use-lot-details.ts'

export function StaffBidForm({
  sale,
  paddle,
}: {
  readonly sale: SaleBody
  readonly paddle: number
}): JSX.Element {
  const app = useApp()
  const { currency, id } = sale
  const typedLot = useSignal('')
  const typedAmount = useSignal('')
  const isMaximum = useSignal(false)
  async function findLot(http: HouseHttp): Promise<AuctionView | undefined> {
    const number = typedLot.value.trim().toUpperCase()
    return isLotNumber(number) ? await http.auction(lotIdOf(id, number)).catch(ifMissing) : undefined
  }
  const shownLot = useLive(findLot, [typedLot.value]).data
  async function leaveMaximum(lot: AuctionView): Promise<string | undefined> {
    const amount = readAmountField('amount', typedAmount.value, currency)
    if (amount === null) throw new FieldError('amount', t`Enter an amount.`)
    const sum = bidMoney(amount, lot)
    const text = t`Bid up to ${sum} on “${lot.title}” for paddle ${paddle}?`
    if (!(await app.ask({ person: t`Paddle ${paddle}`, amount: sum, text }, t`Bid up to ${sum}`)))
      return undefined
    const { auction, current } = await apiOf(app.http)
      .enterWrittenBid({
        id: lot.id,
        body: {
          paddle,
          kind: 'written',
          amount,
          ...pickMultiplier(lot),
        },
      })
      .catch((error: unknown) => {
        if (isRefusal(error, 'would_lower') || isRefusal(error, 'state_changed'))
          throw new FieldError('amount', tGuests`This guest has already left a higher maximum.`)
        if (isRefusal(error, 'bid_too_low'))
          throw new FieldError('amount', t`The next bid is ${bidMoney(lot.askingBid, lot)}.`)
        if (isRefusal(error, 'bid_binding')) throw new FieldError('lot', t`This lot takes no maximum bids.`)
        throw new InputError(explainRefusal(error))
      })
    typedAmount.value = ''
    if (current !== undefined && current.paddle !== paddle && (!auction.live || takesAdvanceBids(auction)))
      throw new InputError(
        t`Another bidder’s maximum is higher. The next bid is ${bidMoney(auction.askingBid, lot)}.`,
      )
    return t`Paddle ${paddle} bids up to ${sum}.`
  }
  async function bid(): Promise<string | undefined> {
    const lot = await findLot(app.http)
    if (!lot) throw new FieldError('lot', t`This sale has no lot with that number.`)
    if (isMaximum.value) return leaveMaximum(lot)
    const amount = readAmountField('amount', typedAmount.value, currency) ?? lot.askingBid
    const sum = bidMoney(amount, lot)
    const text = t`Bid ${sum} on “${lot.title}” for paddle ${paddle}?`
    if (!(await app.ask({ person: t`Paddle ${paddle}`, amount: sum, text }, t`Bid ${sum}`))) return undefined
    const after = await apiOf(app.http)
      .placeFloorBid({ id: lot.id, body: { paddle, amount, ...pickMultiplier(lot) } })
      .catch((error: unknown) => {
        throw new InputError(explainRefusal(error))
      })
    typedAmount.value = ''
    const leader = await findLeader(app.http, after, await readLotPaddles(app.http, id, after))
    if (leader && leader.paddle !== paddle)
      throw new InputError(
        t`Another bidder’s maximum is higher. The next bid is ${bidMoney(after.askingBid, lot)}.`,
      )
    return t`Paddle ${paddle} has bid ${sum}.`
  }
  return (
    <Form submit={t`Place bid`} onSubmit={bid}>
      <TextField label={t`Lot number`} name="lot" value={typedLot} />
      <LotPriceField
        label={t`Amount`}
        lot={shownLot ?? { currency }}
        means="each"
        name="amount"
        value={typedAmount}
        optional={!isMaximum.value}
        hint={
          isMaximum.value
            ? tGuests`The guest bids only as much as it takes to lead, up to this.`
            : t`Leave it empty for the next bid.`
        }
      />
      <Checkbox label={tGuests`This is the guest’s maximum`} checked={isMaximum} />
    </Form>
  )
}
