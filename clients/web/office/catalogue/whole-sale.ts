/** Sends a change to all lots of a sale as one request. */
import type { RequestId } from '../../../../protocol/ids.ts'
import type { SaleBody, SaleChangeBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf, type Input } from '../../../core/api/index.ts'
import type { App } from '../../base/app.ts'
import { InputError } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { FieldError } from '../../base/ui/form.tsx'
import { isConflict } from '../../staff/edits.ts'
import { isOutcomeUnknown } from '../../staff/failures.ts'
import { useSendOnce } from '../../staff/use-send-once.ts'

type Action = 'extend' | 'move' | 'pause' | 'resume' | 'close' | 'reopen'

type Details<Chosen extends Action> = Input<`${Chosen}Sale`>['body']

/** The request names the version that staff saw, so two people who both extend a sale do not extend it twice. */
export async function changeSale<Chosen extends Action>(
  { http }: App,
  { id, version }: SaleBody,
  action: Chosen,
  details?: Details<Chosen>,
  idempotencyKey?: RequestId,
): Promise<SaleChangeBody> {
  try {
    // The compiler checks `details` against the action where this function is called.
    return await apiOf(http)[`${action}Sale`]({
      id,
      body: { ...(details as object), version } as never,
      idempotencyKey,
    })
  } catch (error) {
    if (!isConflict(error)) throw error
    throw new InputError(t`Someone else has just changed this sale. Check its times before you try again.`)
  }
}

/**
 * `changeSale` for a dialog on a snapshot of the sale. `retake` reloads the snapshot once the server has responded. After a lost
 * response the snapshot keeps its version, so the next press repeats the same request and counts once.
 */
export function useSaleChange(
  sale: SaleBody,
  retake: () => Promise<void>,
): <Chosen extends Action>(action: Chosen, details: Details<Chosen>) => Promise<SaleChangeBody> {
  const app = useApp()
  const sendOnce = useSendOnce()
  return (action, details) =>
    sendOnce({ action, details, version: sale.version }, async (key) => {
      try {
        const result = await changeSale(app, sale, action, details, key)
        await retake()
        return result
      } catch (error) {
        if (!isOutcomeUnknown(error)) await retake()
        throw error
      }
    })
}

/** For a close that the server would not bring forward. */
export const refuseEarlierClose = (field: string): FieldError =>
  new FieldError(
    field,
    t`There are bids, so the sale can only go back as far as a date that it had before. Bidders must get as much notice as the later date has stood, up to a day.`,
  )

export const listSkipped = ({ skipped, skippedCount }: SaleChangeBody): string =>
  [...skipped.map(({ lot }) => lot), ...(skippedCount > skipped.length ? ['…'] : [])].join(', ')
