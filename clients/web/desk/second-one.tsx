/** Sells a second one of a lot, and ranks the lots by what a second one would raise. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { UnderbidsBody } from '../../../protocol/office/copies.ts'
import { lotIdOf } from '../../../protocol/sales/lots.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../core/api/index.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { ActionButton, Checkbox, Form } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useSnapshot } from '../base/ui/use-snapshot.ts'
import { useOpenDialog } from '../staff/dialog-host.tsx'
import { useCreateOnce } from '../staff/edits.ts'
import { useMay } from '../staff/permissions.tsx'
import { PersonLink } from '../staff/person-link.tsx'
import { SalePriceField } from '../staff/sale-price-field.tsx'
import { HolderField, LotName, RowButton, requireAmount, requirePaddle } from '../staff/settlement-parts.tsx'
import { Table } from '../staff/table.tsx'
import { formatAmountField } from '../staff/typed-values.ts'

interface SecondProps {
  readonly sale: SaleBody
  /** Absent: the user picks a lot from the ranking. */
  readonly lot?: string
  /** The buyer is in the room, so the form records a sale instead of sending an offer. */
  readonly isOnStage?: boolean
  readonly onDone: () => void
}

export function SecondOneButton(props: Omit<SecondProps, 'onDone'>): JSX.Element {
  const open = useOpenDialog()

  const label = props.lot === undefined ? t`Sell a second one` : t`Sell a second one of lot ${props.lot}`
  const showDialog = (close: () => void): JSX.Element => (
    <Dialog title={label} onClose={close}>
      <SecondOne {...props} onDone={close} />
    </Dialog>
  )
  return (
    <ActionButton
      class={props.isOnStage ? 'button button-small' : 'button'}
      label={label}
      onPress={() => open(showDialog)}
    />
  )
}

export function SecondOne(props: SecondProps): JSX.Element {
  const { http } = useApp()
  const ranking = useSnapshot(() => apiOf(http).listUnderbids({ id: props.sale.id }))
  const chosen = useSignal(props.lot)
  const lot = chosen.value
  return (
    <Loaded from={ranking}>
      {({ currency, lots }) =>
        lot !== undefined ? (
          <SecondForm {...props} lot={lot} underbid={lots.find((one) => one.lot === lot)} />
        ) : (
          <div class="stack office-wide">
            <p>{t`These lots would raise the most if you had a second one for the underbidder.`}</p>
            <Table
              rows={lots}
              keyOf={(one) => one.lot}
              empty={t`No sold lot has an underbidder.`}
              columns={[
                [t`Lot`, (one) => <LotName {...one} />],
                [
                  t`Underbidder`,
                  ({ name, bidderId }) => (
                    <PersonLink id={bidderId} saleId={props.sale.id}>
                      {name ?? bidderId}
                    </PersonLink>
                  ),
                ],
                [t`Would raise`, ({ price }) => money(price, currency), 'end'],
                [
                  t`Actions`,
                  (one) => (
                    <RowButton
                      label={t`Sell or offer`}
                      about={t`lot ${one.lot}`}
                      onPress={() => {
                        chosen.value = one.lot
                      }}
                    />
                  ),
                  'end',
                ],
              ]}
            />
          </div>
        )
      }
    </Loaded>
  )
}

function SecondForm({
  sale,
  lot,
  underbid,
  isOnStage = false,
  onDone,
}: SecondProps & {
  readonly lot: string
  readonly underbid: UnderbidsBody['lots'][number] | undefined
}): JSX.Element {
  const app = useApp()
  const sendOnce = useCreateOnce()
  const { currency } = sale
  const paddle = useSignal(String(underbid?.paddle ?? ''))
  const price = useSignal(formatAmountField(underbid?.price, currency))
  const mayAccept = useMay()('bids.enter')
  const hasAgreed = useSignal(isOnStage && mayAccept)
  async function send(): Promise<void> {
    const request = {
      paddle: requirePaddle('paddle', paddle),
      price: requireAmount('price', price, currency),
      accepted: hasAgreed.value,
    }
    const offer = await sendOnce(request, (key) =>
      apiOf(app.http).sellSecond({ id: lotIdOf(sale.id, lot), body: request, idempotencyKey: key }),
    )
    const name = offer.name ?? offer.bidderId
    app.say(
      request.accepted
        ? t`Sold a second one to ${name} for ${money(offer.price, currency)}.`
        : t`${name} can now accept the offer in their account.`,
      'good',
    )
    onDone()
  }
  return (
    <Form submit={hasAgreed.value ? t`Record the sale` : t`Send offer`} onSubmit={send}>
      {underbid && <LotName {...underbid} />}
      <p>
        {underbid
          ? t`The first one sold for ${money(underbid.winningPrice, currency)}. The underbidder and their highest bid are filled in.`
          : t`No underbidder is known. Enter the buyer and the price.`}
      </p>
      <HolderField saleId={sale.id} label={t`Paddle number`} name="paddle" value={paddle} />
      <SalePriceField
        label={t`Price`}
        means="all"
        auctionId={lotIdOf(sale.id, lot)}
        currency={currency}
        name="price"
        value={price}
      />
      {mayAccept && <Checkbox label={t`The buyer has already agreed`} checked={hasAgreed} />}
    </Form>
  )
}
