/** The e-mails about a person's invitations and money, with what is known of their delivery. */
import type { JSX } from 'preact'
import type { PersonMessage } from '../../../../protocol/office/person-overview.ts'
import { apiOf } from '../../../core/api/index.ts'
import { money } from '../../base/money-text.ts'
import { organisation } from '../../base/organisation.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { momentInWords } from '../../base/words.ts'
import { Panel } from '../../staff/parts.tsx'
import { kindWords } from '../message-words.ts'
import type { Profile } from './profile.ts'

const statusWords: Readonly<Record<PersonMessage['status'], string>> = {
  queued: t`Queued, and no failure is known`,
  waiting: t`Not sent yet. Martillo keeps trying`,
  failed: t`Not delivered. Check the address`,
  not_recorded: t`Not recorded`,
  address_refused: t`Not sent: the mail server had refused this address`,
  blocked: t`Not sent: blocked from bidding`,
  seller_not_chosen: t`Not sent: this person has not chosen to hear from the independent seller`,
  seller_limit: t`Not sent: the independent seller had reached their limit of messages`,
  no_mail: t`Not sent: e-mail is not set up`,
  no_address: t`Not sent: no e-mail address`,
  unverified: t`Not sent: the address is not confirmed`,
  unsubscribed: t`Not sent: unsubscribed`,
  practice: t`Not sent: this is a practice sale`,
}

function nameMessage({ amount, byText, currency, invoiceId, kind, number = '' }: PersonMessage): string {
  const name = kindWords[kind] ?? kind
  if (byText) return t`${name}, by text`
  if (invoiceId === undefined) return name
  if (kind === 'INVOICE') return t`Invoice ${number}`
  return amount === undefined || currency === undefined
    ? t`Updated receipt`
    : t`Receipt for ${money(amount, currency)}`
}

export function MessagesPanel({ profile }: { readonly profile: Profile }): JSX.Element {
  const load = useLive((http) => apiOf(http).listPersonMessages({ id: profile.id }), [profile.id])
  const { attendance } = profile
  const timeZone = attendance?.sale.timeZone ?? organisation.value?.timeZone

  function showMessage(message: PersonMessage, at: number): JSX.Element {
    const { bookId, invoiceId, status, title } = message
    const name = nameMessage(message)
    return (
      <li key={at}>
        {invoiceId ? (
          <a href={hashOf({ page: 'manage', id: invoiceId, section: 'invoice' })}>{name}</a>
        ) : (
          name
        )}
        <p class="hint">
          {momentInWords(message.at, timeZone)}
          {bookId !== attendance?.id && title && (
            <>
              {' · '}
              <bdi>{title}</bdi>
            </>
          )}
        </p>
        <p class={status === 'queued' || status === 'not_recorded' ? 'hint' : 'person-unsent'}>
          {statusWords[status]}
        </p>
      </li>
    )
  }

  return (
    <Panel title={t`Messages`}>
      <Loaded from={load}>
        {({ messages }) =>
          messages.length === 0 ? (
            <p class="hint">{t`No invitation, invoice, receipt or letter to show.`}</p>
          ) : (
            <ul class="invoice-rows person-messages">{messages.map(showMessage)}</ul>
          )
        }
      </Loaded>
    </Panel>
  )
}
