/**
 * open_session and end_session: cancel a trader's orders when its connection ends.
 *
 * Input: market and session, plus the gateway that holds the connection (open) or the epoch (end). Replies:
 * market_not_found · account_not_found · terms_invalid · stale_epoch (the gateway is not live under this
 * epoch) · session (opened) · orders_cancelled (ended). Events of both: order_ended, order_removed.
 *
 * Invariant: a session belongs to one connection at a time. Ending an older epoch never cancels the orders of
 * a later one, and an ended session accepts no orders.
 * Source: docs/internals/spec.md ORDER5, ORDER6.
 */
import type { ApplyContext, DomainState, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { endOrders } from './cancel-orders.ts'
import type { EndSession, OpenSession } from './commands.ts'
import { earlierSessionsMax } from './earlier-sessions.ts'
import type { Account, Order } from './order.ts'
import { gatewayOf, Session } from './session.ts'

export function isSessionNumber({ group, limits }: DomainState, number: number): boolean {
  return number < (group.has('client_sessions') ? limits.sessionsPerAccountMax : earlierSessionsMax)
}

export function openSession(context: ApplyContext, command: OpenSession): Reply {
  const { state } = context
  const { changes, exchange, house } = state
  const { gateway, marketId, session: number, subject } = command
  const market = exchange.markets.get(marketId)
  if (market === undefined) return refuse('market_not_found')
  const account = market.accounts.get(subject)
  if (account === undefined) return refuse('account_not_found')
  if (!isSessionNumber(state, number)) return refuse('terms_invalid')
  if (gateway !== undefined && !isLive(state, gateway.serverId, gateway.epoch)) return refuse('stale_epoch')
  const session = exchange.sessions.find(account, number) ?? new Session(account, number)
  exchange.sessions.add(session)
  // Cancel the previous connection's orders now, because its gateway may be dead and unable to do so.
  endOrdersOf(context, account, { epoch: session.epoch, session: number })
  const before = gatewayOf(session)
  const epoch = Math.max(session.epoch, house.timelineEpoch) + 1
  Object.assign(session, { epoch, isOver: false })
  Object.assign(session, { serverId: gateway?.serverId ?? '', serverEpoch: gateway?.epoch ?? 0 })
  exchange.sessions.move(session, before)
  changes.touch(session)
  return { ok: true, type: 'session', epoch, last: account.ordersOf(number)?.last ?? 0 }
}

export function endSession(context: ApplyContext, command: EndSession): Reply {
  const market = context.state.exchange.markets.get(command.marketId)
  if (market === undefined) return refuse('market_not_found')
  const account = market.accounts.get(command.subject)
  if (account === undefined) return refuse('account_not_found')
  const session = context.state.exchange.sessions.find(account, command.session)
  if (session !== undefined && session.epoch <= command.epoch) close(context, session)
  return { ok: true, type: 'orders_cancelled', count: endOrdersOf(context, account, command) }
}

/**
 * Whether an order may use this epoch. Epochs from an earlier timeline are refused, as they may be reused.
 */
export function isOpen({ house }: DomainState, session: Session | undefined, epoch: number): boolean {
  return session?.epoch === epoch && !session.isOver && epoch > house.timelineEpoch
}

/** Cancels the orders placed through gateways that are gone, a limited batch at the end of each entry. */
export function endLostSessions(context: ApplyContext): void {
  const { exchange, limits } = context.state
  let count = 0
  for (const session of exchange.sessions.lost((id, epoch) => isLive(context.state, id, epoch))) {
    const { account, epoch, number } = session
    close(context, session)
    count += endOrdersOf(context, account, { epoch, session: number })
    if (count >= limits.ordersEndedPerEntry) return
  }
}

function isLive({ servers }: DomainState, serverId: Session['serverId'], epoch: number): boolean {
  const server = servers.get(serverId)
  return server?.isLive === true && server.epoch === epoch
}

function close({ state: { changes, exchange } }: ApplyContext, session: Session): void {
  session.isOver = true
  exchange.sessions.move(session, gatewayOf(session))
  changes.touch(session)
}

function endOrdersOf(
  context: ApplyContext,
  account: Account,
  { epoch, session }: Pick<EndSession, 'epoch' | 'session'>,
): number {
  const isOfSession = (order: Order): boolean =>
    order.session === session && order.rules.epoch !== 0 && order.rules.epoch <= epoch
  return endOrders(context, account, 'disconnected', isOfSession)
}
