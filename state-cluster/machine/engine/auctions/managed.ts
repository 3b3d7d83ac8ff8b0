/**
 * Finds and authorises the target of a management command, such as close, cancel, pause or extend.
 *
 * Only the auction's seller, an auctioneer of its sale or an operator gets past `manage`. The server decides
 * from the token whether the sender is an operator. Each command checks the auction's status in its own
 * callback.
 *
 * Source: docs/internals/spec.md CLOSE4, CLOSE8.
 */
import type { AuctionId, RequestId, SubjectId } from '../../../../protocol/ids.ts'
import type { ApplyContext, DomainState, Rejected } from '../../core/domain.ts'
import { refuse, refuseMissing } from '../../core/refuse.ts'
import { publishAct } from '../house/acts.ts'
import type { Auction } from './auction.ts'
import type { Expected } from './commands.ts'
import type { AuctionChanged } from './replies.ts'
import { isLedBy } from './sales/sales.ts'

/** The fields that all management commands share. */
export interface Managed {
  readonly type: string
  readonly subject: SubjectId
  readonly requestId: RequestId
  /** Whether the sender is an operator. */
  readonly operator: boolean
  readonly auctionId: AuctionId
  readonly expected?: Expected
  readonly reason?: string
}

/**
 * Calls `run` with the auction, or rejects with `auction_not_found`, `not_the_seller` or `state_changed`, in
 * that order. Publishes an audit event if `run` succeeds.
 */
export function manage(
  context: ApplyContext,
  command: Managed,
  run: (auction: Auction) => Rejected | undefined,
): AuctionChanged | Rejected {
  const auction = context.state.auctions.get(command.auctionId)
  if (auction === undefined) return refuseMissing(context.state, command.auctionId)
  if (!mayManage(context.state, auction, command)) return refuse('not_the_seller')
  const { expected } = command
  if (expected !== undefined && !isAs(auction, expected))
    return { ok: false, code: 'state_changed', closesAt: auction.closesAtMs, seq: auction.seq }
  const refusal = run(auction)
  if (refusal !== undefined) return refusal
  const { operator, reason, requestId: request, subject: actor, type: act } = command
  const role = operator ? 'operator' : 'seller'
  publishAct(context, {
    act,
    object: auction.id,
    actor,
    role,
    request,
    ...(reason !== undefined && { reason }),
  })
  return { ok: true, type: 'auction', auctionId: auction.id, seq: auction.seq }
}

/** Whether the sender is an operator, the seller or, for a lot, an auctioneer of its sale. */
export function mayManage(
  { sales }: DomainState,
  auction: Auction,
  { operator, subject }: Pick<Managed, 'operator' | 'subject'>,
): boolean {
  const sale = sales.ofLot(auction)
  return operator || auction.terms.sellerId === subject || (sale !== undefined && isLedBy(sale, subject))
}

function isAs({ closesAtMs, seq }: Auction, expected: Expected): boolean {
  return (expected.seq ?? seq) === seq && (expected.closesAtMs ?? closesAtMs) === closesAtMs
}
