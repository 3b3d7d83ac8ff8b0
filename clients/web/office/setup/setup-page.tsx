/** The operator's page for mail, card payments and the continuous backup. */

import type { JSX } from 'preact'
import { listStripePermissions } from '../../../../protocol/office/stripe-permissions.ts'
import { apiOf } from '../../../core/api/index.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { tGuests } from '../../staff/house-words.ts'
import { PageHead } from '../../staff/parts.tsx'
import { BackupSetup } from './backup-setup.tsx'
import { MailSetup } from './mail-setup.tsx'
import { type PartProps, SetupPanel, useFields } from './setup-panel.tsx'

export function SetupPage(): JSX.Element {
  const setup = useLive((http) => apiOf(http).showSetup())
  return (
    <>
      <PageHead title={t`E-mail, cards and backup`} />
      <Loaded from={setup}>
        {({ backup, cards, mail }) => (
          <>
            <MailSetup status={mail} />
            <CardsSetup status={cards} />
            <BackupSetup status={backup} />
            <p class="hint">
              <a href={hashOf({ page: 'house' })}>{t`To save a backup file now, go to Administration.`}</a>
            </p>
          </>
        )}
      </Loaded>
    </>
  )
}

function CardsSetup(props: PartProps<'cards'>): JSX.Element {
  const { mode, ordersNeedRestart, webhook } = props.status
  const fields = useFields(props.status)
  const summary = [
    {
      live: t`Stripe is in live mode: cards are charged.`,
      test: t`Stripe is in test mode: no money moves.`,
      off: tGuests`Guests cannot pay by card.`,
    }[mode ?? 'off'],
    mode &&
      (webhook
        ? t`Stripe reports payments through a webhook.`
        : t`There is no webhook, so Martillo asks Stripe for payments regularly.`),
    ordersNeedRestart && t`After-sale orders use this change from the next restart.`,
  ]
  return (
    <SetupPanel
      {...props}
      part="cards"
      title={t`Card payments`}
      summary={summary.filter(Boolean).join(' ')}
      passed={t`Stripe accepted the key, and opened pages for paying and for saving a card.`}
      question={
        mode === 'live' &&
        t`Replace the live key? Saved cards and refunds work only with a live key of the same Stripe account.`
      }
      readBody={() => fields.read('key')}
      onSaved={fields.clear}
    >
      {fields.secret(
        'key',
        t`Secret key`,
        t`Copy it from API keys in Stripe’s dashboard. It begins with sk_ or rk_.`,
      )}
      <p class="hint">{t`A restricted key needs these permissions: ${listStripePermissions()}.`}</p>
    </SetupPanel>
  )
}
