/** Registration, and the ways to sign in that this deployment offers. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { isPhoneAddress } from '../../../protocol/office/text-kinds.ts'
import { sessionStore } from '../base/storage.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Form } from '../base/ui/form.tsx'
import { CodeForm } from './code-form.tsx'
import { awaitCode } from './code-prompt.tsx'
import { EmailField, MobileField, readContactField } from './contact-fields.tsx'
import { Registration, type RegistrationProps } from './registration.tsx'
import { requestCode } from './request-code.ts'
import { startOidc } from './sign-in.ts'
import './account.css'

type Channel = 'email' | 'texts'
type Way = Channel | 'registration'

const wayWords = {
  registration: t`Create an account`,
  email: t`Sign in with e-mail`,
  texts: t`Sign in by text`,
}

interface WaysInProps extends RegistrationProps {
  /** Staff get no codes by text, and no QR code for a paddle. */
  readonly isForStaff?: boolean
}

export function WaysIn({ methods, sale, next, isForStaff = false }: WaysInProps): JSX.Element {
  const app = useApp()
  const possible: readonly Channel[] = isForStaff ? ['email'] : ['email', 'texts']
  const channels = possible.filter((channel) => methods[channel])
  const pending = channels.find((channel) => readPending(channel) !== '')
  const returning = app.hasSessionEnded ? channels[0] : undefined
  const way = useSignal<Way | undefined>(
    pending ?? returning ?? (methods.registration ? 'registration' : channels[0]),
  )
  // The key is the place, so that the pressed button keeps the focus.
  const offer = (other: Way, place = 0): JSX.Element => (
    <button
      key={place}
      type="button"
      class="link-button"
      onClick={() => {
        way.value = other
      }}
    >
      {wayWords[other]}
    </button>
  )
  const isRegistering = way.value === 'registration'
  return (
    <div class="ways-in stack">
      {methods.oidc && (
        <section class="stack" aria-label={t`Single sign-on`}>
          <h2>{t`Single sign-on`}</h2>
          <Form submit={t`Continue to your provider`} onSubmit={() => startOidc(app, next)} />
        </section>
      )}
      {methods.registration && channels.length > 0 && (
        <p class="ways-in-switch">
          {isRegistering ? t`Already registered or invited?` : t`First time here?`}
          {isRegistering ? channels.map(offer) : [offer('registration')]}
        </p>
      )}
      {way.value === 'registration' ? (
        <Registration methods={methods} sale={sale} next={next} />
      ) : (
        way.value && <CodeSignIn key={way.value} channel={way.value} next={next} />
      )}
      {!isRegistering && channels.length > 1 && (
        <p class="ways-in-switch">{offer(way.value === 'email' ? 'texts' : 'email')}</p>
      )}
      {channels.length === 0 && !isForStaff && (
        <p class="hint">{t`Already registered or invited? Ask a member of staff for a QR code that signs you in with your paddle and bids.`}</p>
      )}
    </div>
  )
}

/** A phone may reload the page while its owner reads the code, so the address is kept for the tab. */
const pendingKey = `martillo.signing-in:${location.pathname}`

function readPending(channel: Channel): string {
  const address = sessionStore.getItem(pendingKey) ?? ''
  return isPhoneAddress(address) === (channel === 'texts') ? address : ''
}

function CodeSignIn({
  channel,
  next,
}: Pick<RegistrationProps, 'next'> & { readonly channel: Channel }): JSX.Element {
  const app = useApp()
  const isText = channel === 'texts'
  const sentTo = useSignal(readPending(channel))
  const typed = useSignal(sentTo.peek())
  function waitFor(address: string): void {
    sentTo.value = address
    sessionStore.setItem(pendingKey, address)
  }
  async function start(): Promise<void> {
    const address = readContactField(isText ? 'phone' : 'email', typed.value, true)
    waitFor(await requestCode(app, address))
  }
  function finish(): void {
    sessionStore.removeItem(pendingKey)
    awaitCode()
  }
  return (
    <section class="stack">
      <h2>{wayWords[channel]}</h2>
      {sentTo.value === '' ? (
        <Form submit={t`Send me a code`} onSubmit={start}>
          {isText ? (
            <MobileField
              value={typed}
              hint={t`Use the number on the guest list, or the one that gets your alerts.`}
            />
          ) : (
            <EmailField value={typed} />
          )}
        </Form>
      ) : (
        <>
          <p>
            {isText
              ? t`If this number has an account, a code is on its way.`
              : t`If this address has an account, a code is on its way.`}
          </p>
          <CodeForm email={sentTo.value} next={next} onConfirmed={finish} />
          <button type="button" class="button button-quiet" onClick={() => waitFor('')}>
            {isText ? t`Use another number` : t`Use another address`}
          </button>
        </>
      )}
      <p class="hint">
        {isText
          ? t`No text? Ask a member of staff for a QR code that signs you in.`
          : t`No access to your e-mail? Ask a member of staff for a QR code that signs you in.`}
      </p>
    </section>
  )
}
