/** Optional steps that organisers tend to forget. Each is listed until it is done or too late. */

import type { JSX } from 'preact'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { isCharity, isSaleroom, sendsTexts } from '../../base/organisation.ts'
import { t } from '../../base/text.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { useOpenDialog } from '../../staff/dialog-host.tsx'
import { tGuests } from '../../staff/house-words.ts'
import { useIsOperator } from '../../staff/parts.tsx'
import { routeToSalePage } from '../frame/sale-frame.tsx'
import { useHasMail } from '../mail-sending.tsx'
import { InviteAllDialog, listUninvited, loadPeople } from '../people/invite-all.tsx'
import { listMissingServices } from '../setup/readiness.tsx'
import { Go, Step } from './step.tsx'

export function InvitationStep({ sale }: { readonly sale: SaleBody }): JSX.Element | false {
  const { draft, id } = sale
  const open = useOpenDialog()
  const hasMail = useHasMail()
  const title = t`Send the invitations`
  const waiting = useLive(
    async (http) => {
      const { email, texts } = await http.signInMethods()
      return email || texts ? listUninvited(await loadPeople(http, id), email).length : 'no_mail'
    },
    [id, sendsTexts.value],
  ).data

  if (waiting === undefined || waiting === 0) return false
  if (draft)
    return <Step title={title} text={tGuests`You can invite your guests once the sale is published.`} />
  if (waiting === 'no_mail')
    return (
      <Step
        title={title}
        text={tGuests`E-mail is not set up, so send your guests the sale’s link yourself.`}
      />
    )
  return (
    <Step title={title} text={tGuests`Guests who have had no invitation: ${waiting}.`}>
      <ActionButton
        label={t`Invite them`}
        onPress={() =>
          open((close) => <InviteAllDialog sale={sale} hasMail={hasMail} onlyUninvited onClose={close} />)
        }
      />
    </Step>
  )
}

export function TableCardStep({ sale }: { readonly sale: SaleBody }): JSX.Element | false {
  return (
    !isSaleroom() && (
      <Step title={t`Print the table cards`} text={tGuests`Guests scan a lot’s card to bid on it.`}>
        <Go to={routeToSalePage(sale.id, 'print')} label={t`Print the cards`} />
      </Step>
    )
  )
}

export function InvoiceDetailsStep(): JSX.Element | false {
  const isOperator = useIsOperator()
  const settings = useLive(async (http) =>
    isOperator ? (await apiOf(http).showHouse()).settings : undefined,
  ).data
  if (settings === undefined) return false

  const missing = [
    !settings.paymentInstructions && t`Tell winners how to pay.`,
    !settings.taxId &&
      (isCharity()
        ? t`Add your tax ID or charity number for donors’ receipts.`
        : t`Add your tax ID, if you have one.`),
  ].filter(Boolean)
  return (
    missing.length > 0 && (
      <Step title={t`Complete your invoices and receipts`} text={missing.join(' ')}>
        <Go to={{ page: 'office', section: 'organisation' }} label={t`Fill in`} />
      </Step>
    )
  )
}

export function SetupStep(): JSX.Element | false {
  const isOperator = useIsOperator()
  const missing = useLive(async (http) => (isOperator ? listMissingServices(http) : [])).data ?? []
  return (
    missing.length > 0 && (
      <Step title={t`E-mail, cards and backup`} text={missing.join(' ')}>
        <Go to={{ page: 'office', section: 'setup' }} label={t`Set up`} />
      </Step>
    )
  )
}
