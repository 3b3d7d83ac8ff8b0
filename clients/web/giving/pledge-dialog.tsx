/** Lets a guest confirm a donation or an order. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { RequestId } from '../../../protocol/ids.ts'
import type { AppealBody, GivingBody, PledgeMadeBody } from '../../../protocol/office/billing/giving.ts'
import { billOf, noCharges } from '../../../protocol/sales/charges.ts'
import { callRoute } from '../../core/api/call.ts'
import { InputError } from '../base/errors.ts'
import { money, plainAmount, shortMoney, typedAmount } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { FieldError, Form, TextField } from '../base/ui/form.tsx'
import { countLeft, findCode } from '../invoices/giving-words.ts'
import { useSendOnce } from '../staff/use-send-once.ts'
import { readQuantity, readRequiredAmount } from './typed.ts'

export type Choice =
  { readonly itemId: string } | { readonly appeal?: AppealBody; readonly amount: number | undefined }

interface PledgeDialogProps {
  readonly saleId: string
  readonly giving: GivingBody
  readonly choice: Choice
  readonly onClose: () => void
}

type Send<Request> = (request: Request & { again?: true }, key: RequestId) => Promise<PledgeMadeBody>

export function PledgeDialog({ saleId, giving, choice, onClose }: PledgeDialogProps): JSX.Element | null {
  const app = useApp()
  const sendOnce = useSendOnce()
  const { currency } = giving
  const typed = useSignal(
    'itemId' in choice ? '1' : choice.amount === undefined ? '' : plainAmount(choice.amount, currency),
  )

  async function pledge<Request extends object>(request: Request, send: Send<Request>): Promise<void> {
    try {
      const { repeated, status, total } = await sendOnce(request, (key) => send(request, key))
      const sum = money(total, currency)
      const text = t`You have already pledged ${sum} for this. Add the same again?`
      if (repeated && !(await app.ask({ isOwn: true, text }, t`Add again`))) return onClose()
      const again = { ...request, again: true } as const
      const made = repeated ? await sendOnce(again, (key) => send(again, key)) : { status }
      if (made.status === 'waiting')
        app.say(t`Thank you! The staff will confirm ${sum} with you before it counts.`, 'plain')
      else app.say(t`Thank you! ${sum} will be on your invoice.`, 'good')
      onClose()
    } catch (error) {
      if (findCode(error) === 'limit_exceeded')
        throw new InputError(t`That is over the limit for one guest. Please ask the staff.`)
      if (findCode(error) !== 'state_changed' && findCode(error) !== 'not_found') throw error
      throw new InputError(t`This has just changed or is no longer available. Please check it again.`)
    }
  }

  if (!('itemId' in choice)) {
    const { appeal } = choice
    const read = typedAmount(typed.value, currency)
    const submit = async (): Promise<void> =>
      pledge(
        {
          amount: readRequiredAmount('amount', typed.value, currency),
          ...(appeal && { appealId: appeal.id }),
        },
        (request, key) =>
          callRoute(app.http, 'POST /sales/:id/donations', {
            id: saleId,
            body: request,
            idempotencyKey: key,
          }),
      )
    return (
      <Dialog title={appeal?.title ?? t`Make a donation`} onClose={onClose}>
        <Form submit={read.ok ? t`Donate ${shortMoney(read.amount, currency)}` : t`Donate`} onSubmit={submit}>
          <TextField
            label={t`Amount`}
            name="amount"
            value={typed}
            inputMode="decimal"
            hint={t`You pay nothing now. It goes on your invoice for this sale.`}
          />
        </Form>
      </Dialog>
    )
  }

  const item = giving.items.find(({ id }) => id === choice.itemId)
  if (item === undefined) return null
  const { id: itemId, price } = item
  const left = countLeft(item)
  const count = /^\d{1,5}$/.test(typed.value.trim()) ? Number(typed.value) : 0
  const taxBasisPoints = item.taxable ? giving.taxBasisPoints : 0
  const total = count > 0 ? billOf({ ...noCharges, taxBasisPoints }, count * price)?.total : undefined
  async function submit(): Promise<void> {
    const quantity = readQuantity('quantity', typed.value)
    if (left !== undefined && quantity > left)
      throw new FieldError('quantity', left === 0 ? t`Sold out` : t`${left} left`)
    await pledge({ itemId, quantity, price }, (request, key) =>
      callRoute(app.http, 'POST /sales/:id/item-orders', { id: saleId, body: request, idempotencyKey: key }),
    )
  }
  const each = money(price, currency)
  return (
    <Dialog title={item.title} onClose={onClose}>
      <Form
        submit={total === undefined ? t`Buy` : t`Buy for ${money(total, currency)}`}
        stake={{ subject: itemId, amount: total }}
        onSubmit={submit}
      >
        <p>{taxBasisPoints > 0 ? t`${each} each, plus tax.` : t`${each} each.`}</p>
        {item.perPerson && <p>{t`Up to ${item.perPerson} for each guest.`}</p>}
        <TextField
          label={t`Quantity`}
          name="quantity"
          value={typed}
          inputMode="numeric"
          hint={t`You pay nothing now. It goes on your invoice for this sale.`}
        />
      </Form>
    </Dialog>
  )
}
