/** Asks for the code that confirms an address. Few readers open it, so the prompt loads it on demand. */
import type { JSX } from 'preact'
import { t } from '../base/text.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { CodeForm } from './code-form.tsx'

export function CodeDialog({
  email,
  onClose,
  onConfirmed,
}: {
  readonly email: string
  readonly onClose: () => void
  readonly onConfirmed: () => void
}): JSX.Element {
  return (
    <Dialog title={t`Confirm your e-mail`} onClose={onClose}>
      <CodeForm email={email} next={location.hash || '#/'} onConfirmed={onConfirmed} />
    </Dialog>
  )
}
