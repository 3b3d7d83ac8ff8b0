/**
 * configure_account opens or changes an account in a market. move_funds deposits or withdraws an asset.
 *
 * configure_account. Input: market, subject, group, and whether it is suspended; omitted fields stay
 * unchanged. Replies: done · market_not_found · limit_exceeded. Suspending an account ends its orders in the
 * same command.
 *
 * move_funds. Input: an external transfer id, asset, amount, direction. Replies: market_not_found ·
 * account_not_found · asset_not_found · done (a retry) · duplicate_request_differs · terms_invalid ·
 * funds_insufficient · limit_exceeded · done.
 *
 * Events: act_done, order_ended, funds_moved, transfer_made.
 *
 * Invariant: a transfer is applied once, however late its retry, because its id stays in the history. Funds
 * held by orders cannot be withdrawn.
 * Source: docs/internals/spec.md FUNDS1, FUNDS4, MARKET2.
 */
import type { ApplyContext, Reply, StreamEvent } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { publishOperatorAct } from '../house/acts.ts'
import { endOrders } from './cancel-orders.ts'
import type { ConfigureAccount, MoveFunds } from './commands.ts'
import { Account } from './order.ts'

const done: Reply = { ok: true, type: 'done' }

export function configureAccount(context: ApplyContext, command: ConfigureAccount): Reply {
  const { changes, exchange, limits } = context.state
  const { by, group, isSuspended, marketId, subject, type: act } = command
  const market = exchange.markets.get(marketId)
  if (market === undefined) return refuse('market_not_found')
  let account = market.accounts.get(subject)
  if (account === undefined) {
    if (exchange.accountCount >= limits.accountsMax) return refuse('limit_exceeded')
    account = new Account(exchange.next(), market.ordinal, subject)
    exchange.addAccount(market, account)
  }
  account.group = group ?? account.group
  account.isSuspended = isSuspended ?? account.isSuspended
  changes.touch(account)
  if (isSuspended === true) endOrders(context, account, 'suspended', () => true)
  publishOperatorAct(context, { act, object: subject }, by)
  return done
}

export function moveFunds(context: ApplyContext, command: MoveFunds): Reply {
  const { changes, exchange } = context.state
  const { amount, asset, by, isDeposit, marketId, subject, transferId, type: act } = command
  const market = exchange.markets.get(marketId)
  if (market === undefined) return refuse('market_not_found')
  const account = market.accounts.get(subject)
  if (account === undefined) return refuse('account_not_found')
  const at = market.assets.indexOf(asset)
  if (at === -1) return refuse('asset_not_found')
  const made = transferOf(context, transferId)
  if (made !== undefined) return isSame(made, command) ? done : refuse('duplicate_request_differs')
  if (amount === 0) return refuse('terms_invalid')
  const total = market.totals[at] as number
  if (isDeposit && amount > Number.MAX_SAFE_INTEGER - total) return refuse('limit_exceeded')
  if (!isDeposit && amount > account.availableOf(at)) return refuse('funds_insufficient')

  const change = isDeposit ? amount : -amount
  account.move(at, change, 0)
  market.totals[at] = total + change
  changes.touch(account)
  changes.touch(market)
  const { atMs } = context
  const facts = { atMs, marketId, asset, amount, isDeposit }
  context.publish({ type: 'funds_moved', bidderId: subject, seq: ++account.seq, ...facts })
  context.publish({ type: 'transfer_made', transferId, subject, ...facts })
  publishOperatorAct(context, { act, object: subject }, by)
  return done
}

/** Finds an earlier transfer with this id, in this entry or in the history. */
function transferOf({ events, state }: ApplyContext, transferId: string): StreamEvent | undefined {
  return (
    events.find((event) => event.type === 'transfer_made' && event.transferId === transferId) ??
    state.past.eventsOf('transfer', transferId)[0]
  )
}

function isSame(made: StreamEvent, command: MoveFunds): boolean {
  return (
    made.type === 'transfer_made' &&
    made.marketId === command.marketId &&
    made.subject === command.subject &&
    made.asset === command.asset &&
    made.amount === command.amount &&
    made.isDeposit === command.isDeposit
  )
}
