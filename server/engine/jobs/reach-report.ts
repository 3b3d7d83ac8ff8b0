/**
 * The part of a heartbeat that tells a group whether bidders can reach the deployment. No command reads two groups, so each
 * server also carries one group's loss of bidders to the others.
 *
 * Source: docs/internals/spec.md FAIR16, FAIR19 to FAIR21.
 */
import { maxBy } from 'es-toolkit'
import type { Logger } from '../../../lib/runtime/logger.ts'
import type { GroupId } from '../../../protocol/ids.ts'
import { type Command, type Conducted, compact } from '../../../state-cluster/engine.ts'
import type { BidderSocket } from '../returned-bidders.ts'
import type { ServiceWatch } from '../service-watch.ts'
import type { Caller } from '../visitors.ts'

type Report = Pick<
  Extract<Command, { type: 'conduct' }>,
  'bidders' | 'hasStalled' | 'lossElsewhere' | 'returned' | 'visitedAtMs'
>

export interface ReachContext {
  readonly groupId: GroupId
  readonly logger: Logger
  /** Without it, heartbeats do not say whether this server is serving its bidders. */
  readonly service?: ServiceWatch | undefined
  /** Default: there are none. */
  readonly listSockets?: () => Iterable<BidderSocket>
  /** Whether this server has stalled after a time on the monotonic clock. Default: it has not. */
  readonly hasStalledSince?: (sinceMs: number) => boolean
}

/** `reply` is the last one, and `sentMs` is when its heartbeat was sent on the monotonic clock. `nowMs` is cluster time. */
export function buildReachReport(
  { groupId, hasStalledSince, listSockets = () => [], service }: ReachContext,
  { reply, sentMs }: { readonly reply: Conducted; readonly sentMs: number },
  nowMs: number,
): Report {
  if (service === undefined) return {}
  const { visitors } = service
  const { awaitsVisitor, missing, takesSample } = reply

  const visitedAtMs = Math.floor(nowMs - visitors.quietMs)
  const bidders = service.sampleConnected(listOwners(listSockets()), takesSample === true)
  const returned = missing
    ? service.listReturned(listSockets(), missing.bidders, nowMs - missing.lostAtMs)
    : []
  const losses = [...visitors.losses].flatMap(([id, loss]) => (id === groupId ? [] : loss))

  return compact({
    visitedAtMs: awaitsVisitor && visitedAtMs > 0 ? visitedAtMs : undefined,
    bidders: bidders.length > 0 ? bidders : undefined,
    hasStalled: hasStalledSince?.(sentMs) || undefined,
    lossElsewhere: maxBy(losses, ({ lostAtMs }) => lostAtMs),
    returned: returned.length > 0 ? returned : undefined,
  })
}

function* listOwners(sockets: Iterable<BidderSocket>): Generator<Caller> {
  for (const { identity } of sockets) yield identity
}

/** Call with each reply and the one before it. */
export function followReachReply(
  { groupId, logger, service }: ReachContext,
  { loss, unreachableItems = [], unreachableSales = [] }: Conducted,
  before: Conducted | undefined,
): void {
  if (loss === undefined) service?.visitors.losses.delete(groupId)
  else service?.visitors.losses.set(groupId, loss)

  for (const saleId of unreachableSales)
    if (!before?.unreachableSales?.includes(saleId)) logger.warn('sale_unreachable', { saleId })
  for (const auctionId of unreachableItems)
    if (!before?.unreachableItems?.includes(auctionId)) logger.warn('sale_unreachable', { auctionId })
}
