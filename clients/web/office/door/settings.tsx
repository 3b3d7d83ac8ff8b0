/** The terms that limit one guest, and those that guests see when they check themselves out. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import { formatPercent } from '../../../../protocol/sales/charges.ts'
import {
  cardFeeBasisPointsMax,
  findCardFee,
  findPlausibleAmount,
  selfPaddlesFromMax,
} from '../../../../protocol/sales/guest-terms.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Checkbox, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { isEmpty, useEdits } from '../../staff/edits.ts'
import { tGuests } from '../../staff/house-words.ts'
import { formatAmountField, readAmountField, readPercent } from '../../staff/typed-values.ts'
import { CollectionFields } from '../catalogue/collection-fields.tsx'

interface SettingsProps {
  readonly sale: SaleBody
  readonly onSaved: () => void
}

interface SettingsButtonProps extends Pick<SettingsProps, 'sale'> {
  readonly label: string
  readonly form: (props: SettingsProps) => JSX.Element
}

function SettingsButton({ label, form: Settings, sale }: SettingsButtonProps): JSX.Element {
  const app = useApp()
  const isOpen = useSignal(false)
  const show = (open: boolean) => async (): Promise<void> => {
    isOpen.value = open
  }

  function finish(): void {
    isOpen.value = false
    app.say(t`Saved.`, 'good')
  }

  return (
    <>
      <ActionButton label={label} onPress={show(true)} />
      {isOpen.value && (
        <Dialog title={label} onClose={show(false)}>
          <Settings sale={sale} onSaved={finish} />
        </Dialog>
      )}
    </>
  )
}

export function GuestSettingsButton(props: Pick<SettingsProps, 'sale'>): JSX.Element {
  return <SettingsButton {...props} label={tGuests`Numbers and limits for guests`} form={GuestForm} />
}

function readFirstPaddle(text: string): number | null {
  if (!/^([1-9]\d*)?$/.test(text) || Number(text) > selfPaddlesFromMax)
    throw new FieldError('first', t`Enter a whole number from 1 to ${selfPaddlesFromMax}.`)
  return Number(text) || null
}

function GuestForm({ sale, onSaved }: SettingsProps): JSX.Element {
  const { http } = useApp()
  const { currency } = sale
  const { bind, changes } = useEdits({
    first: String(sale.selfPaddlesFrom ?? ''),
    plausible: formatAmountField(sale.plausibleAmount, currency),
    refusesBids: sale.refusesImplausibleBids === true,
  })

  async function save(): Promise<void> {
    const { first, plausible, refusesBids } = changes
    if (!isEmpty(changes))
      await apiOf(http).editSale({
        id: sale.id,
        body: {
          ...(first !== undefined && { selfPaddlesFrom: readFirstPaddle(first.trim()) }),
          ...(plausible !== undefined && {
            plausibleAmount: readAmountField('plausible', plausible, currency),
          }),
          ...(refusesBids !== undefined && { refusesImplausibleBids: refusesBids || null }),
        },
      })
    onSaved()
  }

  return (
    <Form submit={t`Save`} onSubmit={save}>
      <TextField
        label={tGuests`First number for guests who register themselves`}
        name="first"
        value={bind('first')}
        inputMode="numeric"
        optional
        hint={t`Choose a number above your printed paddles.`}
      />
      <TextField
        label={t`Pledges wait for staff above`}
        name="plausible"
        value={bind('plausible')}
        inputMode="decimal"
        optional
        hint={tGuests`For all of one guest’s pledges together. Default: ${money(findPlausibleAmount({ currency }), currency)}.`}
      />
      <Checkbox label={t`Also refuse implausible bids`} checked={bind('refusesBids')} />
      <p class="hint">{tGuests`These are jumps above that amount and above ten times the opening bid. To allow one, set a limit on that guest’s page.`}</p>
    </Form>
  )
}

/** Renders nothing once the sale is removed. */
export function CheckoutSettingsButton({ saleId }: { readonly saleId: string }): JSX.Element | null {
  const { data: sale } = useLive((http) => http.sale(saleId as SaleId), [saleId])
  if (sale === undefined) return null
  return <SettingsButton label={tGuests`Guests who pay on their phones`} form={CheckoutForm} sale={sale} />
}

function CheckoutForm({ sale, onSaved }: SettingsProps): JSX.Element {
  const { http } = useApp()
  const { cardFee, currency } = sale
  const usual = findCardFee({ currency })
  const { bind, changes, values } = useEdits({
    collection: sale.collection ?? '',
    isPublic: sale.showsCollection === true,
    rate: cardFee ? formatPercent(cardFee.basisPoints) : '',
    fixed: formatAmountField(cardFee?.fixed || undefined, currency),
  })

  function readCardFee(): NonNullable<SaleBody['cardFee']> | null {
    if ((values.rate + values.fixed).trim() === '') return null
    const basisPoints = readPercent('rate', values.rate || '0', 2)
    if (basisPoints > cardFeeBasisPointsMax)
      throw new FieldError('rate', t`Enter at most ${cardFeeBasisPointsMax / 100}%.`)
    return { basisPoints, fixed: readAmountField('fixed', values.fixed, currency) ?? 0 }
  }

  async function save(): Promise<void> {
    const { collection, fixed, isPublic, rate } = changes
    if (!isEmpty(changes))
      await apiOf(http).editSale({
        id: sale.id,
        body: {
          ...(collection !== undefined && { collection: collection.trim() || null }),
          ...(isPublic !== undefined && { showsCollection: isPublic || null }),
          ...((rate ?? fixed) !== undefined && { cardFee: readCardFee() }),
        },
      })
    onSaved()
  }

  return (
    <Form submit={t`Save`} onSubmit={save}>
      <CollectionFields text={bind('collection')} isPublic={bind('isPublic')} />
      <div class="field-pair">
        <TextField label={t`Card fee (%)`} name="rate" value={bind('rate')} inputMode="decimal" optional />
        <TextField
          label={t`Card fee for each payment`}
          name="fixed"
          value={bind('fixed')}
          inputMode="decimal"
          optional
        />
      </div>
      <p class="hint">{tGuests`Guests can cover this fee with a donation. If both are empty, a sale that asks for donations uses ${formatPercent(usual.basisPoints)}% and ${money(usual.fixed, currency)}. Enter 0% to turn the offer off.`}</p>
    </Form>
  )
}
