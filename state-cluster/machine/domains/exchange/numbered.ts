/**
 * What orders and replacements have in common: a number that counts once.
 *
 * A client numbers them upward in each of its sessions. A number that is not higher than the last one was used: whatever
 * became of it is in the account's stream, and the reply has what rests. So nothing is remembered but the last number. Leaves
 * the rules of an order to the commands.
 *
 * Invariant: a number is used whether the order is accepted or refused, and never again.
 * Source: docs/reference/spec.md ORDER1, ORDER2.
 */
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { ApplyContext, RejectionCode, Reply } from '../../domain.ts'
import { refuse } from '../../refuse.ts'
import type { Book } from './book.ts'
import type { Account } from './order.ts'
import { isOpen } from './sessions.ts'

interface Numbered {
  readonly subject: SubjectId
  readonly bookId: string
  readonly session: number
  readonly number: number
  /** The order that it is about, where that is another one. */
  readonly order?: number
  readonly epoch?: number
}

/** Uses the number. A reply: there is nothing to do, or it cannot be. */
export function useNumber(
  { state }: ApplyContext,
  book: Book,
  account: Account,
  command: Numbered,
): Reply | undefined {
  const { changes, exchange, limits } = state
  const { epoch = 0, number, session } = command
  if (session >= limits.sessionsPerAccountMax || number === 0) return refuse('terms_invalid')
  if (number <= (account.ordersOf(session)?.last ?? 0)) {
    const order = exchange.orders.find(account, session, command.order ?? number)
    const isThere = order !== undefined && order.book === book
    return {
      ok: true,
      type: 'order_known',
      orderId: isThere ? order.ordinal : 0,
      left: isThere ? order.left : 0,
    }
  }
  if (epoch !== 0 && !isOpen(state, exchange.sessions.find(account, session), epoch))
    return refuse('stale_epoch')
  account.useNumber(session, number)
  changes.touch(account)
  return undefined
}

/** Refuses an order whose number is used: its account knows why. */
export function refuseOrder(
  context: ApplyContext,
  account: Account,
  { bookId, number, session }: Numbered,
  code: RejectionCode,
): Reply {
  const { atMs } = context
  const seq = ++account.seq
  context.publish({ type: 'order_refused', bidderId: account.id, seq, atMs, bookId, session, number, code })
  return refuse(code)
}
