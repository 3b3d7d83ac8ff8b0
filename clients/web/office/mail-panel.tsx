/** Shows whether e-mail is set up, sends a test message, and lists the messages that failed. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { MailRetry, MailStatus } from '../../../protocol/office/mail.ts'
import { apiOf } from '../../core/api/index.ts'
import { InputError } from '../base/errors.ts'
import { language, t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton, Form, TextField } from '../base/ui/form.tsx'
import { momentInWords } from '../base/words.ts'
import { Menu } from '../staff/menu.tsx'
import { Link, Panel } from '../staff/parts.tsx'
import { PersonLink } from '../staff/person-link.tsx'
import { Table } from '../staff/table.tsx'
import { settleDeadLetter } from './house/notifications.tsx'
import { kindWords } from './message-words.ts'
import { blameField } from './people/fields.tsx'
import './mail-panel.css'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { tGuests } from '../staff/house-words.ts'

type Failure = MailStatus['failures'][number]

export function MailPanel(): JSX.Element {
  const status = useLive((http) => apiOf(http).showMail())
  return (
    <Panel title={t`E-mail delivery`}>
      <Loaded from={status}>
        {({ configured, from = '', failures, paused, quota, retry, waiting = 0 }) =>
          configured ? (
            <>
              <p>{t`Messages are sent from ${from}.`}</p>
              {paused && (
                <p class="fault" role="status">
                  {t`E-mail has been paused since ${momentInWords(paused.since)}. Messages are kept, and sending resumes by itself.`}{' '}
                  {paused.reason}
                </p>
              )}
              {waiting > 0 && <p>{t`Messages waiting: ${waiting}.`}</p>}
              {quota && (
                <p>{t`Sent in the last 24 hours: ${quota.used} of ${quota.limit}. Room left for invitations and notices: ${quota.noticesLeft}. For invoices: ${quota.billingLeft}.`}</p>
              )}
              <TestForm />
              <h3 class="office-section">{t`Recent failures`}</h3>
              {retry && <RetryProgress retry={retry} />}
              {!retry?.running && <Failures failures={failures} />}
            </>
          ) : (
            <>
              <p>{tGuests`E-mail is not set up, so no invitations or notices are sent. To sign a guest in, show them their QR code.`}</p>
              <div class="actions">
                <Link to={{ page: 'office', section: 'setup' }} label={t`Set up e-mail`} />
              </div>
            </>
          )
        }
      </Loaded>
    </Panel>
  )
}

function RetryProgress({ retry }: { readonly retry: MailRetry }): JSX.Element {
  const { dropped, failed, reason, retried, running } = retry
  return (
    <p role="status" aria-busy={running}>
      {running ? t`Retrying…` : t`The retry has ended.`}{' '}
      {t`Sent or queued: ${retried}. No longer needed: ${dropped}. Failed again: ${failed}.`} {reason}
    </p>
  )
}

function TestForm(): JSX.Element {
  const { http } = useApp()
  const to = useSignal('')
  async function send(): Promise<string> {
    const { sent, reason = '' } = await apiOf(http)
      .sendTestMail({ body: { to: to.value, language } })
      .catch(blameField)
    if (!sent) throw new InputError(t`The message was not sent: ${reason}`)
    return t`The mail server accepted the message. Check the inbox and the spam folder.`
  }
  return (
    <Form submit={t`Send a test message`} onSubmit={send}>
      <TextField
        label={t`Your e-mail address`}
        name="email"
        value={to}
        inputMode="email"
        autocomplete="email"
        required
      />
    </Form>
  )
}

/** A donor of lots has no record, and a sign-in code may be for a member of staff. */
function showRecipient({ buyerId, kind, name = buyerId }: Failure): JSX.Element {
  const hasPage = kind !== 'DONOR_THANKS' && kind !== 'SIGN_IN_CODE'
  return <PersonLink id={hasPage ? buyerId : undefined}>{name}</PersonLink>
}

function showFailure({ at, kind, reason, retrying }: Failure): JSX.Element {
  return (
    <div>
      <p>{`${kindWords[kind] ?? kind} · ${momentInWords(at)}`}</p>
      <p class="hint office-reason mail-reason">{reason}</p>
      {retrying && <p>{t`Still trying`}</p>}
      {!retrying && kind === 'SIGN_IN_CODE' && (
        <p class="mail-reason">{t`Check the address, or show their QR code.`}</p>
      )}
    </div>
  )
}

function Failures({ failures }: { readonly failures: readonly Failure[] }): JSX.Element {
  const app = useApp()
  async function retryAll(): Promise<void> {
    if (!(await app.ask(t`Send every failed message again? A sent message cannot be taken back.`, t`Send`)))
      return
    await apiOf(app.http).retryMail()
  }
  function actions({ id, kind, retrying, name, buyerId }: Failure): JSX.Element | undefined {
    if (retrying || kind === 'SIGN_IN_CODE') return undefined
    const button = (label: string, action: 'retry' | 'drop'): JSX.Element => (
      <ActionButton
        class="button button-small"
        label={label}
        about={name ?? buyerId}
        onPress={() => settleDeadLetter(app, id, action)}
      />
    )
    const buttons = (
      <>
        {button(t`Try again`, 'retry')}
        {button(t`Remove`, 'drop')}
      </>
    )
    return <Menu about={name ?? buyerId} beside={buttons} />
  }
  return (
    <>
      <Table
        rows={failures}
        keyOf={({ id }) => id}
        empty={t`No messages have failed.`}
        columns={[
          [t`Name`, showRecipient, 'title'],
          [t`Notification`, showFailure],
          [t`Actions`, actions, 'acts'],
        ]}
      />
      {failures.some(({ kind, retrying }) => !retrying && kind !== 'SIGN_IN_CODE') && (
        <div class="actions">
          <ActionButton label={t`Retry all`} onPress={retryAll} />
        </div>
      )}
    </>
  )
}
