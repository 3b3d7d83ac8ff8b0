/**
 * Deduplicates orders and replacements by their number.
 *
 * A client uses rising numbers in each session, so only the last number is stored. A number at or below it is
 * a retry: the reply says what still rests of that order, and the account's stream has its history.
 *
 * Invariant: a number is used whether the order is accepted or refused, and never again.
 * Source: docs/internals/spec.md ORDER1, ORDER2.
 */
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { ApplyContext, RejectionCode, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import type { Book } from './book.ts'
import type { Account } from './order.ts'
import { isOpen, isSessionNumber } from './sessions.ts'

interface Numbered {
  readonly subject: SubjectId
  readonly bookId: string
  readonly session: number
  readonly number: number
  /** For a replacement: the number of the order to change. */
  readonly order?: number
  readonly epoch?: number
}

/** Consumes the command's number. Returns a reply if the command is a retry or must be rejected. */
export function useNumber(
  { state }: ApplyContext,
  book: Book,
  account: Account,
  command: Numbered,
): Reply | undefined {
  const { changes, exchange } = state
  const { epoch = 0, number, session } = command
  if (!isSessionNumber(state, session) || number === 0) return refuse('terms_invalid')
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

/** Rejects an order after its number was consumed, and records the reason in the account's stream. */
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
