/** Everything about tokens and commands sits in a closed disclosure, because guests do not need it. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { type Identity, identityOf, nameOf } from '../base/identity.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton, FieldError, Form, TextField } from '../base/ui/form.tsx'

/** `next` is where to go afterwards. Default: where the reader was before the account page. */
export function StaffSignIn({ next }: { readonly next?: string }): JSX.Element {
  const app = useApp()
  const own = app.identity
  const token = useSignal('')
  async function signIn(): Promise<void> {
    const identity = identityOf(token.value)
    if (identity === undefined)
      throw new FieldError('token', t`This token is not valid. Check that you copied all of it.`)
    if ((identity.expiresAtMs ?? Number.POSITIVE_INFINITY) <= app.session.serverNowMs())
      throw new FieldError('token', t`This token has expired.`)
    app.signIn(identity.token, undefined, next)
    app.say(t`Signed in as ${nameOf(identity) ?? identity.id}.`, 'good')
  }
  async function copy({ token: text }: Identity): Promise<void> {
    try {
      await navigator.clipboard.writeText(text)
      app.say(t`Copied. Keep it private: anyone who has it can use your account.`, 'good')
    } catch {
      // Over plain HTTP there is no clipboard, so the reader copies it from the field.
      token.value = text
      app.say(t`The browser does not allow copying here.`, 'bad')
    }
  }
  return (
    <details class="details staff-sign-in">
      <summary>{t`Staff sign-in`}</summary>
      {own && <p class="hint">{`${t`Account`}: ${own.id}`}</p>}
      <p class="hint">{t`If you run this server, the command “martillo sign-in” prints a sign-in link.`}</p>
      <Form
        submit={t`Sign in`}
        onSubmit={signIn}
        buttons={own && <ActionButton label={t`Copy my access token`} onPress={() => copy(own)} />}
      >
        <TextField
          label={t`Token`}
          name="token"
          value={token}
          rows={3}
          hint={t`Paste the access token that your administrator gave you.`}
        />
      </Form>
    </details>
  )
}
