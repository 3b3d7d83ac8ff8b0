/** Greets the reader of an invitation. Only a tap uses it, because mail scanners open links and people forward them. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { InvitationBody } from '../../../protocol/office/identity.ts'
import { callRoute } from '../../core/api/call.ts'
import { HouseHttp, newId, ProblemError } from '../../core/index.ts'
import { platform } from '../../core/platform.ts'
import { type App, sentenceFor } from '../base/app.ts'
import { promiseMail } from '../base/mail-promise.ts'
import { localStore } from '../base/storage.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Form } from '../base/ui/form.tsx'
import { CodeForm } from './code-form.tsx'
import { awaitCode } from './code-prompt.tsx'
import { openDialog } from './open-dialog.tsx'
import { requestCode } from './request-code.ts'

const isRefused = (error: unknown): boolean => error instanceof ProblemError && error.problem.status === 401

/** Holds this device's secret until a response arrives, so that a retry works also in a new tab. */
const attemptKey = 'martillo.invitation-attempt'

/** An acceptance whose response was lost may have ended this device's token, so a refusal is tried again without it. */
async function callOrAnonymously<Body>(app: App, call: (http: HouseHttp) => Promise<Body>): Promise<Body> {
  try {
    return await call(app.http)
  } catch (error) {
    if (!isRefused(error) || app.identity === undefined) throw error
    return await call(new HouseHttp({ ...platform, url: app.session.url }))
  }
}

export async function openInvitation(app: App, invitation: string): Promise<void> {
  const attempt = localStore.getItem(attemptKey) ?? newId()
  try {
    const found = await callOrAnonymously(app, (http) =>
      callRoute(http, 'POST /sign-in/invitation/preview', { body: { invitation, attempt } }),
    )
    if (found.id === app.identity?.id) return
    openDialog(app, t`Invitation for ${found.name}`, (close) => (
      <Invitation {...found} invitation={invitation} attempt={attempt} close={close} />
    ))
  } catch (error) {
    app.say(
      isRefused(error)
        ? promiseMail(
            t`This invitation no longer works. Sign in with your e-mail address.`,
            t`This invitation no longer works. Please ask a member of staff.`,
          )
        : sentenceFor(error),
      'bad',
    )
  }
}

interface InvitationProps extends InvitationBody {
  readonly invitation: string
  readonly attempt: string
  readonly close: () => void
}

function Invitation({ attempt, close, email, invitation, name, status }: InvitationProps): JSX.Element {
  const app = useApp()
  const step = useSignal<InvitationBody['status'] | 'code'>(status)
  const next = location.hash || '#/'
  function finish(): void {
    localStore.removeItem(attemptKey)
    awaitCode()
    close()
  }
  async function accept(): Promise<void> {
    localStore.setItem(attemptKey, attempt)
    try {
      const accepted = callOrAnonymously(app, (http) =>
        callRoute(http, 'POST /sign-in/invitation', { body: { invitation, attempt } }),
      )
      await app.signInWith(accepted, next)
      finish()
      app.say(t`Welcome, ${name}.`, 'good')
    } catch (error) {
      if (!isRefused(error)) throw error
      step.value = 'used'
    }
  }
  async function sendCode(): Promise<void> {
    await requestCode(app, email)
    step.value = 'code'
  }
  if (step.value === 'code') return <CodeForm email={email} next={next} onConfirmed={finish} />
  const isOpen = step.value === 'open'
  return (
    <Form submit={isOpen ? t`Continue as ${name}` : t`Send me a code`} onSubmit={isOpen ? accept : sendCode}>
      {step.value === 'used' && (
        <p>{t`This invitation has been used on another device. If that was not you, sign the other devices out in the next step.`}</p>
      )}
      <p>
        {isOpen
          ? t`Your account is ready. You do not need to register.`
          : t`To sign in here, we will send a code to ${email}.`}
      </p>
      {app.identity !== undefined && <p>{t`This replaces the account that is signed in on this device.`}</p>}
      <p class="hint">{t`Not ${name}? Close this and register under your own name.`}</p>
    </Form>
  )
}
