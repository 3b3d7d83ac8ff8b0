/** A buyer's own record: contact details, notifications, export and erasure. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import type { BuyerProfileBody, SignInMethodsBody } from '../../../protocol/http/page-answers.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { ReachBody } from '../../../protocol/office/reach.ts'
import { findRehearsalOf } from '../../../protocol/sales/practice.ts'
import { buyerDataOf } from '../../core/http/audit.ts'
import type { Identity } from '../base/identity.ts'
import { promiseAlerts, promiseOwnMail, useOwnReach } from '../base/mail-promise.ts'
import { language, t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { ActionButton, Form } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useSnapshot } from '../base/ui/use-snapshot.ts'
import { download } from '../proofs/parts.ts'
import { CodeDialog } from './code-dialog.tsx'
import { awaitCode } from './code-prompt.tsx'
import { ContactFields, readContactForm, useContactForm } from './contact-fields.tsx'
import { InterestsField, readInterests } from './interests-field.tsx'
import { dropPush, readPush, startPush, stopPush } from './push.ts'
import { requestCode } from './request-code.ts'
import { TextSwitch } from './text-alerts.tsx'
import { Webhooks } from './webhooks.tsx'
import { WhatStays } from './what-stays.tsx'

interface SettingsProps {
  readonly buyer: BuyerProfileBody
  readonly methods: SignInMethodsBody
}

/** `buyer` is absent for a bidder who came by a token or single sign-on and has not saved any details yet. */
export function ContactPanel(
  props: Omit<SettingsProps, 'buyer'> & { readonly buyer: BuyerProfileBody | undefined },
): JSX.Element {
  const { buyer, methods } = props
  const app = useApp()
  const identity = app.identity as Identity
  const form = useContactForm(buyer ?? { name: identity.name ?? '' })
  // Only the fields that were edited here are sent, so a change that staff have made in the meantime stays.
  const saved = useRef<Partial<BuyerProfileBody> | undefined>(buyer)

  async function save(): Promise<string> {
    const details = readContactForm(form, methods.required, saved.current)
    const changes = { ...details, language }
    if (buyer === undefined) await app.http.registerBuyer(changes)
    else await app.http.changeBuyer(buyer.id, changes)
    if (methods.email && changes.email !== undefined) awaitCode(identity.id, changes.email)
    saved.current = { ...saved.current, ...details }
    if (changes.name !== identity.name) {
      app.rename(changes.name)
      app.say(t`Saved.`, 'good')
    }
    return t`Saved.`
  }

  return (
    <section class="panel stack" aria-label={t`Contact details`}>
      <h2>{t`Contact details`}</h2>
      <Form submit={t`Save contact details`} onSubmit={save}>
        <ContactFields form={form} methods={methods} showsAll />
      </Form>
    </section>
  )
}

export function UnconfirmedEmail({ buyer }: Pick<SettingsProps, 'buyer'>): JSX.Element | false {
  const { closedWays, email = '', emailStatus } = buyer
  const app = useApp()
  const isOpen = useSignal(false)
  const toggle = (): void => {
    isOpen.value = !isOpen.value
  }
  async function sendCode(): Promise<void> {
    await requestCode(app, email)
    toggle()
  }

  if (emailStatus !== 'unverified' && !closedWays?.includes('email')) return false
  return (
    <div class="panel actions">
      {emailStatus === 'unverified' ? (
        <>
          <p>{t`${email} is not confirmed yet, so it gets no alerts.`}</p>
          <button type="button" class="button" onClick={toggle}>{t`Enter code`}</button>
        </>
      ) : (
        <>
          <p>{t`Confirm ${email} to sign in with it too.`}</p>
          <ActionButton label={t`Send me a code`} onPress={sendCode} />
        </>
      )}
      {isOpen.value && <CodeDialog onConfirmed={awaitCode} email={email} onClose={toggle} />}
    </div>
  )
}

function explainMissingMail({ emailStatus }: BuyerProfileBody, reach: ReachBody | undefined): string {
  if (reach === undefined) return ''
  if (emailStatus === 'unverified') return t`E-mail alerts begin once you have confirmed your address.`
  return reach.obstacle === 'practice'
    ? t`In a practice sale, only staff get e-mail.`
    : t`Our latest e-mail to you did not arrive. Please check your address.`
}

export function NotificationsPanel({ buyer, methods }: SettingsProps): JSX.Element {
  const app = useApp()
  const { endpoint, id, mailOptOut, name } = buyer
  const reach = useOwnReach()
  const interests = useSignal(buyer.interests.join(', '))

  async function switchMail(): Promise<void> {
    await app.http.changeBuyer(id, { mailOptOut: !mailOptOut })
  }
  async function saveInterests(): Promise<string> {
    await app.http.registerBuyer({
      name,
      ...readInterests(interests.value, buyer.interests),
      ...(endpoint && { endpoint }),
    })
    return t`Saved.`
  }

  return (
    <section class="panel stack" aria-label={t`Notifications`}>
      <h2>{t`Notifications`}</h2>
      {methods.email && buyer.email !== undefined && (
        <div class="actions">
          <ActionButton
            label={mailOptOut ? t`Turn on e-mail alerts` : t`Turn off e-mail alerts`}
            onPress={switchMail}
          />
          <p class="hint" role="status">
            {mailOptOut
              ? t`E-mail alerts are off. You still get sign-in codes and invoices.`
              : promiseOwnMail(
                  t`We e-mail you when you are outbid or win, and when a lot that you watch is closing.`,
                  reach,
                  explainMissingMail(buyer, reach),
                )}
          </p>
        </div>
      )}
      {methods.texts && !findRehearsalOf(id) && <TextSwitch buyer={buyer} />}
      <PushSwitch buyerId={id} />
      <Form submit={t`Save`} onSubmit={saveInterests}>
        <InterestsField text={interests} />
      </Form>
      {buyer.interests.length > 0 && <MatchAlerts buyer={buyer} />}
    </section>
  )
}

/** One closed line, because guests have no use for webhooks. */
export function WebhooksFold({ buyer }: Pick<SettingsProps, 'buyer'>): JSX.Element {
  const app = useApp()
  const { endpoint, id, name, pausedEndpoint } = buyer

  async function resumeWebhook(): Promise<void> {
    if (pausedEndpoint === undefined) return
    await app.http.registerBuyer({ name, interests: [...buyer.interests], endpoint: pausedEndpoint })
  }

  return (
    <details class="details">
      <summary>{t`For developers: webhooks`}</summary>
      <Webhooks buyerId={id} first={endpoint} paused={pausedEndpoint} onResume={resumeWebhook} />
    </details>
  )
}

function MatchAlerts({ buyer }: Pick<SettingsProps, 'buyer'>): JSX.Element {
  const app = useApp()
  const reach = useOwnReach()
  async function switchAlerts(): Promise<void> {
    await app.http.changeBuyer(buyer.id, { interestNotices: !buyer.interestNotices })
  }

  return (
    <div class="actions">
      <ActionButton
        label={
          buyer.interestNotices ? t`Stop alerts of matching auctions` : t`Get alerts of matching auctions`
        }
        onPress={switchAlerts}
      />
      <p class="hint">
        {buyer.interestNotices
          ? promiseAlerts(
              t`One alert for each sale, and at most one a day for single items.`,
              reach,
              t`New matches appear on this page.`,
            )
          : t`Matches appear only on this page.`}
      </p>
    </div>
  )
}

export function DataPanel({ id }: { readonly id: SubjectId }): JSX.Element {
  const app = useApp()
  const isAsking = useSignal(false)
  const toggle = (): void => {
    isAsking.value = !isAsking.value
  }
  async function exportData(): Promise<void> {
    const data = await buyerDataOf(app.http, id)
    download('my-data.json', [JSON.stringify(data, null, 2)])
  }
  async function erase(): Promise<void> {
    await app.http.removeBuyer(id)
    dropPush().catch(() => undefined)
    awaitCode()
    app.signOut()
    app.say(t`Your account has been erased.`, 'good')
  }
  return (
    <section class="panel stack" aria-label={t`Your data`}>
      <h2>{t`Your data`}</h2>
      <div class="actions">
        <ActionButton label={t`Export my data`} onPress={exportData} />
        <button type="button" class="button button-danger" onClick={toggle}>{t`Erase my account`}</button>
      </div>
      {isAsking.value && (
        <Dialog title={t`Erase your account?`} onClose={toggle}>
          <p>{t`Your name, contact details and watch list are erased, and you get no more messages. You cannot undo this or sign in again.`}</p>
          <WhatStays personId={id}>
            <Form submit={t`Erase permanently`} onSubmit={erase} />
          </WhatStays>
        </Dialog>
      )}
    </section>
  )
}

function PushSwitch({ buyerId }: { readonly buyerId: SubjectId }): JSX.Element {
  const app = useApp()
  const push = useSnapshot(() => readPush(app, buyerId))
  return (
    <Loaded from={push}>
      {(state) =>
        state && (
          <div class="actions">
            <ActionButton
              label={state.isOn ? t`Turn off notifications` : t`Turn on notifications`}
              onPress={async () => {
                await (state.isOn ? stopPush(app, buyerId) : startPush(app, buyerId, state.publicKey))
                await push.retake()
              }}
            />
            <p class="hint">{t`On this device, when you are outbid or win.`}</p>
          </div>
        )
      }
    </Loaded>
  )
}
