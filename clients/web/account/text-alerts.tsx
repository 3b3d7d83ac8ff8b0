/** Turns a guest's text messages on or off. A new number is confirmed with a code, which also records the consent. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { BuyerProfileBody } from '../../../protocol/http/page-answers.ts'
import { callRoute } from '../../core/api/call.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton, Form } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { CodeForm } from './code-form.tsx'
import { MobileField, readContactField } from './contact-fields.tsx'
import { describeStop, requestCode } from './request-code.ts'

interface AlertProps {
  /** Called when texts are on. */
  readonly onDone?: (() => void) | undefined
}

/** For the buyer who is signed in. */
export function TextAlerts({ onDone }: AlertProps): JSX.Element {
  const id = useApp().identity?.id ?? ''
  const profile = useLive((http) => callRoute(http, 'GET /buyers/:id', { id }), [id])
  return <Loaded from={profile}>{(buyer) => <TextSwitch buyer={buyer} onDone={onDone} />}</Loaded>
}

export function TextSwitch({
  buyer,
  onDone,
}: AlertProps & { readonly buyer: BuyerProfileBody }): JSX.Element {
  const app = useApp()
  const { id, textNumber = '', texts } = buyer
  const edited = useSignal<string | undefined>(undefined)
  const sentTo = useSignal('')
  const phone = {
    get value(): string {
      return edited.value ?? buyer.textNumber ?? buyer.phone ?? ''
    },
    set value(text: string) {
      edited.value = text
    },
  }

  function finish(): void {
    edited.value = undefined
    sentTo.value = ''
    onDone?.()
  }
  async function turnOn(): Promise<void> {
    const number = readContactField('phone', phone.value, true)
    if (texts !== 'off' || number !== textNumber) {
      sentTo.value = await requestCode(app, number, true)
      return
    }
    await app.http.changeBuyer(id, { texts: true })
    app.say(t`Texts are on.`, 'good')
    finish()
  }
  async function turnOff(): Promise<void> {
    await app.http.changeBuyer(id, { texts: false })
  }
  async function changeNumber(): Promise<void> {
    sentTo.value = ''
  }

  if (sentTo.value !== '')
    return (
      <>
        <CodeForm email={sentTo.value} alerts next={location.hash || '#/'} onConfirmed={finish} />
        <ActionButton class="button button-quiet" label={t`Use another number`} onPress={changeNumber} />
      </>
    )

  const offButton = <ActionButton label={t`Turn off texts`} onPress={turnOff} />
  if (texts === 'on')
    return (
      <div class="actions">
        {offButton}
        {buyer.closedWays?.includes('phone') && app.identity?.saleId === undefined && (
          <ActionButton label={t`Confirm this number for signing in`} onPress={turnOn} />
        )}
        <p class="hint" role="status">{t`We text ${textNumber} when you are outbid or win.`}</p>
      </div>
    )
  return (
    <Form submit={t`Turn on texts`} onSubmit={turnOn} buttons={texts === 'failing' && offButton}>
      {texts === 'stopped' && <p role="status">{describeStop()}</p>}
      {texts === 'failing' && <p role="status">{t`Our latest text to ${textNumber} did not arrive.`}</p>}
      <MobileField
        value={phone}
        hint={t`You agree to automated texts about your bids and bills. You can bid without them. Message frequency varies with your bids. Message and data rates may apply. Reply HELP for help, or STOP to end them.`}
      />
      <ConsentLinks />
    </Form>
  )
}

/** Carriers look for these when they review a sender. */
function ConsentLinks(): JSX.Element | false {
  const { textsPrivacyUrl, textsTermsUrl } = useLive((http) => http.signInMethods()).data ?? {}
  return (
    (textsPrivacyUrl ?? textsTermsUrl) !== undefined && (
      <p class="actions">
        {textsPrivacyUrl && (
          <a href={textsPrivacyUrl} target="_blank" rel="noreferrer">{t`Privacy notice`}</a>
        )}
        {textsTermsUrl && <a href={textsTermsUrl} target="_blank" rel="noreferrer">{t`Terms for texts`}</a>}
      </p>
    )
  )
}
