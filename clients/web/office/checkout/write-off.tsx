/** Writes off a buyer's or a consignor's debt, or makes it a debt again. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { RequestId } from '../../../../protocol/ids.ts'
import { invoiceTextLengthMax } from '../../../../protocol/office/billing/invoice-terms.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Form, TextField } from '../../base/ui/form.tsx'
import { requireReason } from '../../staff/settlement-parts.tsx'
import { useSendOnce } from '../../staff/use-send-once.ts'

interface WriteOffProps {
  /** What is owed to the house. */
  readonly debt: number
  readonly writtenOff: number | undefined
  readonly currency: string
  readonly send: (body: { reason: string; writtenOff: boolean }, key: RequestId) => Promise<unknown>
  readonly onChanged: () => Promise<void>
}

export function WriteOffButtons({
  debt,
  writtenOff = 0,
  currency,
  send,
  onChanged,
}: WriteOffProps): JSX.Element {
  const app = useApp()
  const sendOnce = useSendOnce()
  const isOpen = useSignal(false)
  const reason = useSignal('')
  const change = (body: Parameters<typeof send>[0]) =>
    sendOnce(body, (key) => send(body, key)).finally(onChanged)
  function close(): void {
    isOpen.value = false
  }
  async function takeBack(): Promise<void> {
    const label = t`Take back the write-off`
    if (await app.ask(t`${money(writtenOff, currency)} will be owed again.`, label))
      await change({ reason: label, writtenOff: false })
  }
  return (
    <>
      {debt > 0 && (
        <ActionButton
          label={t`Write off`}
          onPress={async () => {
            isOpen.value = true
          }}
        />
      )}
      {writtenOff > 0 && <ActionButton label={t`Take back the write-off`} onPress={takeBack} />}
      {isOpen.value && (
        <Dialog title={t`Write off ${money(debt, currency)}`} onClose={close}>
          <p>{t`The debt no longer counts as owed, and is booked as a bad debt. Nobody is told, the tax stays due, and no lot counts as paid. You can take this back.`}</p>
          <Form
            submit={t`Write off the debt`}
            onSubmit={() => change({ reason: requireReason(reason), writtenOff: true }).then(close)}
          >
            <TextField label={t`Reason`} name="reason" value={reason} maxLength={invoiceTextLengthMax} />
          </Form>
        </Dialog>
      )}
    </>
  )
}
