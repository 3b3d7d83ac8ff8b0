/** Takes the mailed or texted code and continues with the account that it signs in to, or asks whose account is meant. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { HttpRequestOf } from '../../../protocol/http/http-bodies.ts'
import { isPhoneAddress } from '../../../protocol/office/text-kinds.ts'
import { isOutside } from '../../../protocol/user-ids.ts'
import { callRoute } from '../../core/api/call.ts'
import { ProblemError } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { messageOf } from '../base/errors.ts'
import { type Identity, identityOf, onlyBids, usesOffice } from '../base/identity.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton, Checkbox, FieldError, Form, TextField } from '../base/ui/form.tsx'
import { explainClosedWay, requestCode } from './request-code.ts'
import { askWhoYouAre } from './who-are-you.tsx'

/** Whether a code can sign this reader's other devices out. It cannot for a bidder from an identity provider (SIGNIN8). */
export const canEndOthers = (identity: Identity | undefined): boolean =>
  identity === undefined || !isOutside(identity.id) || !onlyBids(identity)

async function signInWithCode(
  app: App,
  {
    alerts,
    email,
    ...entered
  }: HttpRequestOf<'checkEmailCode'> & { readonly email: string; readonly alerts: boolean },
  next: string | undefined,
  onConfirmed?: () => void,
): Promise<void> {
  const isNew = app.identity === undefined
  const check = isPhoneAddress(email)
    ? callRoute(app.http, 'POST /sign-in/text/check', {
        body: { ...entered, phone: email, alerts },
        reportsLimit: true,
      })
    : callRoute(app.http, 'POST /sign-in/email/check', { body: { ...entered, email }, reportsLimit: true })
  const request = check.then(async ({ account, choices, staff }) => {
    const question = t`This address also belongs to a member of staff. Sign in as staff instead of as a bidder?`
    const isStaff =
      staff !== undefined &&
      ((account ?? choices) === undefined || (isNew && (await app.ask(question, t`Sign in as staff`))))
    onConfirmed?.()
    return isStaff ? staff : account
  })
  await app.signInWith(request, next)
  const [{ account, choices, proof }, chosen] = await Promise.all([check, request])
  if (choices && proof && chosen === account) askWhoYouAre(app, { choices, proof, next, own: account })
  if (alerts) return app.say(t`Texts are on.`, 'good')
  if (chosen === undefined) return
  if (!isNew && entered.signOutOthers && !choices)
    return app.say(t`Your other devices are signed out.`, 'good')
  if (isNew && usesOffice(identityOf(chosen.token))) app.go('#/office')
  app.say(
    isNew || isPhoneAddress(email) ? t`You are signed in.` : t`Your e-mail address is confirmed.`,
    'good',
  )
}

interface CodeFormProps {
  /** The e-mail address or phone number to which the code went. */
  readonly email: string
  /** The code turns texts on for the reader, who is signed in. */
  readonly alerts?: boolean
  /** The code is for signing the other devices out, so the form offers no choice. */
  readonly endsOthers?: boolean
  /** Where to go afterwards. Default: where the reader was before the account page. */
  readonly next?: string | undefined
  readonly onConfirmed?: () => void
}

export function CodeForm({
  alerts = false,
  endsOthers = false,
  email,
  next,
  onConfirmed,
}: CodeFormProps): JSX.Element {
  const app = useApp()
  const isText = isPhoneAddress(email)
  const code = useSignal('')
  const signOutOthers = useSignal(endsOthers)
  const note = useSignal('')
  const box = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => box.current?.querySelector('input')?.focus(), [])

  async function confirm(): Promise<void> {
    note.value = ''
    const digits = code.value.normalize('NFKC').replace(/\D/g, '')
    if (!/^\d{6,8}$/.test(digits))
      throw new FieldError(
        'code',
        isText
          ? t`Enter all the digits of the code in the text.`
          : t`Enter all the digits of the code in the e-mail.`,
      )
    try {
      await signInWithCode(
        app,
        { email, alerts, code: digits, signOutOthers: signOutOthers.value },
        next,
        onConfirmed,
      )
    } catch (error) {
      if (!(error instanceof ProblemError) || error.problem.code !== 'token_invalid') explainClosedWay(error)
      throw new FieldError(
        'code',
        isText
          ? t`This code is wrong or has expired. Check the newest text, or ask for a new code.`
          : t`This code is wrong or has expired. Check the newest e-mail, or ask for a new code.`,
      )
    }
  }

  async function resend(): Promise<void> {
    note.value = ''
    code.value = ''
    note.value = await requestCode(app, email, alerts).then(() => t`A new code was requested.`, messageOf)
  }

  return (
    <div class="stack" ref={box}>
      <Form
        submit={t`Confirm`}
        onSubmit={confirm}
        buttons={<ActionButton label={t`Send a new code`} onPress={resend} />}
      >
        <TextField
          label={t`Code`}
          name="code"
          value={code}
          inputMode="numeric"
          autocomplete="one-time-code"
          hint={
            isText
              ? t`Look for a text to ${email}.`
              : t`Look in the inbox of ${email}, and in its spam folder.`
          }
        />
        {!alerts && !endsOthers && canEndOthers(app.identity) && (
          <>
            <Checkbox label={t`End my sessions on all other devices`} checked={signOutOthers} />
            <p class="hint">{t`The first code for an account always signs its other devices out. They can sign in again with a new code.`}</p>
          </>
        )}
      </Form>
      <p class="message" role="status">
        {note.value}
      </p>
    </div>
  )
}
