/** Sends a change to all lots of a sale as one request. */
import type { SaleBody, SaleChangeBody } from '../../../../protocol/sale-answers.ts'
import { apiOf, type Input } from '../../../core/api/index.ts'
import type { App } from '../../base/app.ts'
import { InputError } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import { isConflict } from '../../staff/edits.ts'

type Action = 'extend' | 'pause' | 'resume' | 'close' | 'reopen'

/** The request names the version that staff saw, so two people who both extend a sale do not extend it twice. */
export async function changeSale<Chosen extends Action>(
  { http }: App,
  { id, version }: SaleBody,
  action: Chosen,
  details?: Input<`${Chosen}Sale`>['body'],
): Promise<SaleChangeBody> {
  try {
    // The compiler checks `details` against the action where this function is called.
    return await apiOf(http)[`${action}Sale`]({ id, body: { ...(details as object), version } as never })
  } catch (error) {
    if (!isConflict(error)) throw error
    throw new InputError(t`Someone else has just changed this sale. Check its times before you try again.`)
  }
}

export const listSkipped = ({ skipped, skippedCount }: SaleChangeBody): string =>
  [...skipped.map(({ lot }) => lot), ...(skippedCount > skipped.length ? ['…'] : [])].join(', ')
