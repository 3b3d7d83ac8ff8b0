/** Publishes the audit event for a staff action on a sale. */
import type { RequestId, SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import { publishAct } from '../../house/acts.ts'

interface SaleCommand {
  readonly subject: SubjectId
  readonly requestId: RequestId
  readonly saleId: SaleId
  readonly operator?: boolean
  readonly reason?: string
}

/** `object` is a lot that the action changed, or by default the sale. */
export function publishSaleAct(
  context: ApplyContext,
  act: string,
  command: SaleCommand,
  object: string = command.saleId,
): void {
  const { operator, reason, requestId: request, subject: actor } = command
  const role = operator ? 'operator' : 'seller'
  publishAct(context, { act, object, actor, role, request, ...(reason !== undefined && { reason }) })
}
