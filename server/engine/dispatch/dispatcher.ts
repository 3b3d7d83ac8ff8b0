/**
 * Runs an operation as its entry in `protocol/operations` declares: loads the resource, asks the policy, calls the handler,
 * and writes the audit event.
 *
 * An operation without a resource, such as a bid, costs no read here.
 */

import { httpBodies } from '../../../protocol/http-bodies.ts'
import { type AuctionId, isId } from '../../../protocol/ids.ts'
import { type OperationId, operations } from '../../../protocol/operations/index.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import { refusePaidChange } from '../../office/marketplace/paid-purchases.ts'
import { enrolSeller } from '../../office/marketplace/sellers.ts'
import { findReserveEditFault, PriceTrials } from '../access/hidden-reserve.ts'
import { problemAnswer } from '../http/answers.ts'
import { type Call, type Handlers, type Outcome, type Route, routeOf } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { AuditLog } from './audit.ts'
import { confineToSale } from './link-confinement.ts'
import { type Admitted, guards } from './resources.ts'

type Handler = (call: Call, body: unknown, resource: unknown) => Outcome

/** The operations that give a seller a new book. */
const listings: readonly string[] = ['createAuction', 'createSale', 'copySale', 'relistAuction']

export function buildRoutes(handlers: Handlers): readonly Route[] {
  const trials = new PriceTrials()
  const auditLog = new AuditLog()
  return (Object.entries(operations) as [OperationId, Operation][]).map(([id, operation]) => {
    const own = handlers[id] as Handler
    const handle: Handler = listings.includes(id)
      ? async (call, ...rest) => (await enrolSeller(call)) ?? own(call, ...rest)
      : own
    const run = (call: Call, body: unknown, admitted: Admitted | HttpAnswer): Outcome => {
      if ('status' in admitted) return admitted
      const { resource } = admitted
      if (operation.audit === 'none') return handle(call, body, resource)
      return auditLog.record(
        { id, operation, call, body: Object(body), admitted },
        async () =>
          (await refuseReserveProbe(trials, call, operation, body)) ??
          (await refusePaidChange(id, call, body)) ??
          handle(call, body, resource),
      )
    }
    const dispatch = (call: Call, body: unknown): Outcome => {
      const decision = guards[operation.resource](call, operation, body)
      if (!(decision instanceof Promise)) return run(call, body, decision)
      return decision.then(async (first) =>
        run(call, body, await confirmRefusal(call, operation, body, first)),
      )
    }
    return routeOf(id, operation, (call, body) =>
      call.identity?.link === undefined
        ? dispatch(call, body)
        : confineToSale(id, operation, call, body, dispatch),
    )
  })
}

/** Covers every staff operation on a lot, by the fields of its body. */
async function refuseReserveProbe(
  trials: PriceTrials,
  call: Call,
  { body: name, path }: Operation,
  body: unknown,
): Promise<HttpAnswer | undefined> {
  if (name === undefined || !path.startsWith('/auctions/:id')) return undefined
  const request = [call, call.params['id'] as AuctionId, Object(body)] as const
  const namesPrice = 'belowReserve' in httpBodies[name].shape
  const detail = await (namesPrice ? trials.findFault(...request) : findReserveEditFault(...request))
  return detail === undefined ? undefined : problemAnswer('not_the_seller', { detail })
}

/** A replica may not show yet that the caller has just joined the staff, so a command is refused only after a fresh read. */
async function confirmRefusal(
  call: Call,
  operation: Operation,
  body: unknown,
  decision: Admitted | HttpAnswer,
): Promise<Admitted | HttpAnswer> {
  const { cluster, params } = call
  const isStaffCommand = operation.audit === 'command' && isId(params['id'])
  if (!('status' in decision) || !isStaffCommand || cluster.readBarrier === undefined) return decision
  await cluster.readBarrier(cluster.groupOf(params['id'] as AuctionId))
  return guards[operation.resource](call, operation, body)
}
