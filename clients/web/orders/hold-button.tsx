/** Lets staff keep a sold lot back with a reason, and lift that hold. Orders and invoices share it. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { invoiceTextLengthMax } from '../../../protocol/office/billing/invoice-terms.ts'
import type { LotHold } from '../../../protocol/office/order-marks.ts'
import { callRoute } from '../../core/api/call.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { ActionButton, Form, TextField } from '../base/ui/form.tsx'

interface HeldLotProps {
  readonly purchaseId: string
  readonly onDone?: (() => void) | undefined
}

interface HoldButtonProps extends HeldLotProps {
  readonly hold: LotHold | undefined
  readonly class?: string
  /** Names the lot for screen readers, where a page has several. */
  readonly about?: string
  /** Shows the dialog elsewhere, for a button in a menu that closes. */
  readonly openDialog?: (render: (close: () => void) => JSX.Element) => Promise<void>
}

/** Show it only for a lot that has not left. */
export function HoldButton({
  hold,
  onDone,
  openDialog,
  purchaseId,
  ...look
}: HoldButtonProps): JSX.Element | null {
  const { http } = useApp()
  const isOpen = useSignal(false)
  if (hold === 'lost') return null

  const renderDialog = (close: () => void): JSX.Element => (
    <HoldDialog purchaseId={purchaseId} onDone={onDone} onClose={close} />
  )
  function close(): void {
    isOpen.value = false
  }
  async function open(): Promise<void> {
    if (openDialog === undefined) isOpen.value = true
    else await openDialog(renderDialog)
  }
  async function lift(): Promise<void> {
    await callRoute(http, 'POST /purchases/:id/hold', { id: purchaseId, body: { held: false } })
    onDone?.()
  }

  return (
    <>
      {hold === 'staff' ? (
        <ActionButton key="lift" {...look} label={t`Lift the hold`} onPress={lift} />
      ) : (
        <ActionButton key="hold" {...look} label={t`Put on hold`} onPress={open} />
      )}
      {isOpen.value && renderDialog(close)}
    </>
  )
}

function HoldDialog({
  onClose,
  onDone,
  purchaseId,
}: HeldLotProps & { readonly onClose: () => void }): JSX.Element {
  const { http } = useApp()
  const reason = useSignal('')
  async function hold(): Promise<void> {
    await callRoute(http, 'POST /purchases/:id/hold', {
      id: purchaseId,
      body: { reason: reason.value.trim() },
    })
    onClose()
    onDone?.()
  }

  return (
    <Dialog title={t`Put on hold`} onClose={onClose}>
      <Form submit={t`Hold the lot`} onSubmit={hold}>
        <p>{t`The lot is not packed or sent until you lift the hold. The purchase and its payments stay.`}</p>
        <TextField
          label={t`Why must it wait?`}
          name="reason"
          hint={t`Only staff see this.`}
          value={reason}
          maxLength={invoiceTextLengthMax}
          required
        />
      </Form>
    </Dialog>
  )
}
