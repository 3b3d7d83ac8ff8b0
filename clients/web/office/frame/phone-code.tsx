/** "Use this on my phone": a QR code that signs the reader's phone in to the office. Source: docs/internals/spec.md SIGNIN4. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import type { SignInLinkBody } from '../../../../protocol/office/sign-in.ts'
import { ProblemError } from '../../../core/index.ts'
import { createDeviceCode } from '../../account/device-code.ts'
import { maySell } from '../../base/identity.ts'
import { publicUrl } from '../../base/organisation.ts'
import { houseUrlOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { CopyField } from '../../base/ui/copy-field.tsx'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton } from '../../base/ui/form.tsx'
import { QrCode } from '../../base/ui/qr-code.tsx'
import { momentInWords } from '../../base/words.ts'
import { useOpenDialog } from '../../staff/dialog-host.tsx'
import { LocalLinkWarning } from '../../staff/parts.tsx'

/** Without a public URL, only the browser knows a proxy's path prefix. */
const toAddress = (hash: string): string => `${publicUrl.value ?? houseUrlOf(location.href)}/${hash}`

export function PhoneButton(): JSX.Element | false {
  const app = useApp()
  const open = useOpenDialog()

  async function show(): Promise<void> {
    const link = await createDeviceCode(app).catch((error: unknown) => {
      // Only an identity provider can sign its own accounts in.
      if (error instanceof ProblemError && error.problem.code === 'role_missing') return undefined
      throw error
    })
    await open((close) => (
      <Dialog title={t`Use this on my phone`} onClose={close}>
        {link === undefined ? <SignInAddress /> : <SignInCode first={link} />}
      </Dialog>
    ))
  }

  return maySell(app.identity) && <ActionButton label={t`Use this on my phone`} onPress={show} />
}

function SignInAddress(): JSX.Element {
  const url = toAddress('#/account')
  return (
    <>
      <p>{t`Scan this code with your phone’s camera, and sign in there as you did here.`}</p>
      <QrCode text={url} label={t`Code for your phone`} />
      <LocalLinkWarning url={url} />
    </>
  )
}

function SignInCode({ first }: { readonly first: SignInLinkBody }): JSX.Element {
  const app = useApp()
  const link = useSignal(first)
  const expiredCode = useSignal('')
  const { code, expiresAt } = link.value
  // A scanner's preview may run the page's script, so this form of the link waits for a button.
  const url = toAddress(`#/sign-in/${code}/confirm`)

  useEffect(() => {
    const timer = setTimeout(() => {
      expiredCode.value = code
    }, expiresAt - app.session.serverNowMs())
    return () => clearTimeout(timer)
  }, [code])

  async function replace(): Promise<void> {
    link.value = await createDeviceCode(app)
  }

  return (
    <>
      {expiredCode.value === code ? (
        <p role="status">{t`This code has expired.`}</p>
      ) : (
        <>
          <p>{t`Scan this code with your phone’s camera, and press “Sign in”. Whoever scans it can act as you, so keep it off the projector.`}</p>
          <QrCode text={url} label={t`Code for your phone`} />
          <LocalLinkWarning url={url} />
          <CopyField
            label={t`Link`}
            name="sign-in-link"
            hint={t`It works once, until ${momentInWords(expiresAt)}. If you lose the phone, press “Sign out my other devices” in your account.`}
            text={url}
          />
        </>
      )}
      <ActionButton label={t`Show a new code`} onPress={replace} />
    </>
  )
}
