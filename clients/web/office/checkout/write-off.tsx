/** Writes off a buyer's or a consignor's debt, or makes it a debt again. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { RequestId } from '../../../../protocol/ids.ts'
import { invoiceTextLengthMax } from '../../../../protocol/office/billing/invoice-terms.ts'
import { messageOf } from '../../base/errors.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Form, TextField } from '../../base/ui/form.tsx'
import { useOpenDialog } from '../../staff/dialog-host.tsx'
import { isConflict } from '../../staff/edits.ts'
import { explainFailure } from '../../staff/failures.ts'
import { requireReason } from '../../staff/settlement-parts.tsx'
import { useSendOnce } from '../../staff/use-send-once.ts'

interface WriteOffProps {
  /** The name of the debtor. */
  readonly person: string
  /** What is owed to the house. */
  readonly debt: number
  readonly writtenOff: number | undefined
  readonly currency: string
  readonly send: (body: { reason: string; writtenOff: boolean }, key: RequestId) => Promise<unknown>
}

export function WriteOffButtons(props: WriteOffProps): JSX.Element {
  const { person, debt, writtenOff = 0, currency, send } = props
  const app = useApp()
  const sendOnce = useSendOnce()
  const open = useOpenDialog()

  async function takeBack(): Promise<void> {
    const label = t`Take back the write-off`
    const body = { reason: label, writtenOff: false }
    const text = t`${money(writtenOff, currency)} will be owed again.`
    if (await app.ask({ person, amount: money(writtenOff, currency), text }, label))
      await sendOnce(body, (key) => send(body, key))
  }
  return (
    <>
      {debt > 0 && (
        <ActionButton
          label={t`Write off`}
          onPress={() => open((close) => <WriteOffDialog {...props} onClose={close} />)}
        />
      )}
      {writtenOff > 0 && <ActionButton label={t`Take back the write-off`} onPress={takeBack} />}
    </>
  )
}

function WriteOffDialog({
  person,
  debt,
  currency,
  send,
  onClose,
}: WriteOffProps & { readonly onClose: () => void }): JSX.Element {
  const app = useApp()
  const sendOnce = useSendOnce()
  const reason = useSignal('')

  function explain(error: unknown): void {
    if (!isConflict(error)) throw error
    // This dialog's amount can no longer be written off, and the page behind it shows the new one.
    app.say(messageOf(explainFailure(error)), 'bad')
  }

  async function writeOff(): Promise<void> {
    const body = { reason: requireReason(reason), writtenOff: true }
    await sendOnce(body, (key) => send(body, key).catch(explain))
    onClose()
  }

  return (
    <Dialog title={t`Write off ${money(debt, currency)}`} onClose={onClose}>
      <strong>
        <bdi>{person}</bdi>
      </strong>
      <p>{t`The debt no longer counts as owed, and is booked as a bad debt. Nobody is told, the tax stays due, and no lot counts as paid. You can take this back.`}</p>
      <Form submit={t`Write off the debt`} onSubmit={writeOff}>
        <TextField label={t`Reason`} name="reason" value={reason} maxLength={invoiceTextLengthMax} />
      </Form>
    </Dialog>
  )
}
