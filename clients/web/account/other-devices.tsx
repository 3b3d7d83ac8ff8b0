/** Lets a guest sign their other devices out. It takes a code, so that a lost phone cannot lock its owner out. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { BuyerProfileBody, SignInMethodsBody } from '../../../protocol/http/page-answers.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { Form } from '../base/ui/form.tsx'
import { CodeForm } from './code-form.tsx'
import { awaitCode } from './code-prompt.tsx'
import { requestCode } from './request-code.ts'

interface OtherDevicesProps {
  readonly buyer: BuyerProfileBody | undefined
  readonly methods: SignInMethodsBody
}

/** The e-mail address or phone number with which the guest can sign in. */
function findCodeAddress({ buyer, methods }: OtherDevicesProps): string | undefined {
  const email = methods.email && !buyer?.closedWays?.includes('email') ? buyer?.email : undefined
  const phone = methods.texts && !buyer?.closedWays?.includes('phone') ? buyer?.phone : undefined
  return email ?? phone
}

export function SignOutOtherDevices(props: OtherDevicesProps): JSX.Element {
  const isOpen = useSignal(false)
  const setOpen = (value: boolean) => (): void => {
    isOpen.value = value
  }
  const address = findCodeAddress(props)
  return (
    <>
      <button type="button" class="button" onClick={setOpen(true)}>{t`Sign out my other devices`}</button>
      {isOpen.value && (
        <Dialog title={t`Sign out my other devices`} onClose={setOpen(false)}>
          {address === undefined ? (
            <p>{t`We cannot send you a code. Ask a member of staff to sign your other devices out.`}</p>
          ) : (
            <CodeSteps address={address} />
          )}
        </Dialog>
      )}
    </>
  )
}

function CodeSteps({ address }: { readonly address: string }): JSX.Element {
  const app = useApp()
  const sentTo = useSignal<string | undefined>(undefined)
  async function sendCode(): Promise<void> {
    sentTo.value = await requestCode(app, address)
  }

  return (
    <>
      <p>{t`This needs a code for ${address}. This device stays signed in, and your bids stand.`}</p>
      {sentTo.value === undefined ? (
        <Form submit={t`Send me a code`} onSubmit={sendCode} />
      ) : (
        <CodeForm email={sentTo.value} next="#/account" onConfirmed={awaitCode} endsOthers />
      )}
      <p class="hint">{t`No code? Ask a member of staff to sign your other devices out.`}</p>
    </>
  )
}
