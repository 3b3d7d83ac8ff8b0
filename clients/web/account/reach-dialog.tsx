/** Offers the channels for alerts that this site and this browser support. Source: docs/internals/spec.md REACH2. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { ReachBody } from '../../../protocol/office/reach.ts'
import { callRoute } from '../../core/api/call.ts'
import type { App } from '../base/app.ts'
import { hashOf } from '../base/route.ts'
import { language, t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton, Form, TextField } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { CodeForm } from './code-form.tsx'
import { awaitCode } from './code-prompt.tsx'
import { openDialog } from './open-dialog.tsx'
import { startPush } from './push.ts'
import { requestCode } from './request-code.ts'
import { TextAlerts } from './text-alerts.tsx'

export function offerAlerts(app: App, buyerId: string, reach: ReachBody): void {
  if (reach.isRegistered)
    openDialog(app, t`How can we reach you?`, (close) => (
      <Channels buyerId={buyerId} reach={reach} onDone={close} />
    ))
  else app.go(hashOf({ page: 'account' }))
}

interface ChannelProps {
  readonly buyerId: string
  readonly reach: ReachBody
  readonly onDone: () => void
}

function Channels(props: ChannelProps): JSX.Element {
  const { offers } = props.reach
  const chosen = useSignal(offers.length === 1 ? offers[0] : undefined)
  const showChoice = (offer: (typeof offers)[number], label: string): JSX.Element | false =>
    offers.includes(offer) && (
      <button
        type="button"
        class="button button-wide"
        onClick={() => {
          chosen.value = offer
        }}
      >
        {label}
      </button>
    )

  if (chosen.value === 'text') return <TextAlerts onDone={props.onDone} />
  if (chosen.value === 'email') return <MailAlerts {...props} />
  return (
    <>
      <p>{t`We tell you when you are outbid or win, even while this page is closed.`}</p>
      {offers.includes('push') && <PushAlerts {...props} />}
      {showChoice('text', t`Text me`)}
      {showChoice('email', t`E-mail me`)}
    </>
  )
}

/** The key is read before the tap, because Safari asks for permission only straight after one. */
function PushAlerts({ buyerId, onDone }: ChannelProps): JSX.Element {
  const app = useApp()
  const key = useLive((http) => http.pushKey())
  async function turnOn(publicKey: string): Promise<void> {
    await startPush(app, buyerId, publicKey)
    app.say(t`Notifications are on for this device.`, 'good')
    onDone()
  }
  return (
    <Loaded from={key}>
      {({ publicKey }) =>
        publicKey && (
          <div class="reach-push">
            <Form submit={t`Notify me on this device`} onSubmit={() => turnOn(publicKey)} />
          </div>
        )
      }
    </Loaded>
  )
}

function MailAlerts({ buyerId, onDone, reach }: ChannelProps): JSX.Element {
  const app = useApp()
  const profile = useLive((http) => callRoute(http, 'GET /buyers/:id', { id: buyerId }))
  const typed = useSignal('')
  const hasCode = useSignal(reach.obstacle === 'unverified')

  async function sendCode(): Promise<void> {
    const email = typed.value.trim()
    // A new address gets its code without being asked.
    if (email.toLowerCase() === profile.data?.email?.toLowerCase()) await requestCode(app, email)
    else await app.http.changeBuyer(buyerId, { email, language })
    hasCode.value = true
  }
  async function changeAddress(): Promise<void> {
    hasCode.value = false
  }
  function finish(): void {
    awaitCode()
    onDone()
  }

  if (!hasCode.value)
    return (
      <Form submit={t`Send me a code`} onSubmit={sendCode}>
        <TextField
          label={t`E-mail`}
          name="email"
          value={typed}
          inputMode="email"
          autocomplete="email"
          required
        />
      </Form>
    )
  return (
    <Loaded from={profile}>
      {({ email = '' }) => (
        <>
          <CodeForm email={typed.value.trim() || email} next={location.hash} onConfirmed={finish} />
          <ActionButton class="button button-quiet" label={t`Use another address`} onPress={changeAddress} />
        </>
      )}
    </Loaded>
  )
}
