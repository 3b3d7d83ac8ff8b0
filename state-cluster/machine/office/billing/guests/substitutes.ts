/**
 * A substitute takes an absent guest's seat with a paddle of their own. Only the two numbers change places, so bids, bills,
 * cards and limits stay with their people.
 *
 * Source: docs/internals/spec.md GUEST8.
 */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext, DomainState, Rejected } from '../../../core/domain.ts'
import { refuse, refuseState } from '../../../core/refuse.ts'
import { join } from '../../../engine/auctions/sales/joining.ts'
import { followNumbers } from '../../../engine/auctions/sales/live/leader-name.ts'
import { paddleFor, startCounting } from '../../../engine/auctions/sales/paddles.ts'
import { Paddle } from '../../../engine/auctions/sales/sales.ts'

export const findAbsentGuest = ({ insteadOf, sale }: Paddle): Paddle | undefined =>
  insteadOf === undefined ? undefined : sale.paddles[insteadOf - 1]?.person

const isShared = ({ party, person }: Paddle): boolean => party.some((one) => one.person !== person)

/** A shared paddle keeps its number, because the partner still bids with it. */
function exchangeNumbers(context: ApplyContext, one: Paddle, other: Paddle): void {
  const { state } = context
  if (isShared(one) || isShared(other)) return
  startCounting(state, one.sale)
  one.sale.swapNumbers(one.main, other.main)
  for (const { main } of [one, other]) state.changes.touch(main)
  followNumbers(context, [one, other])
}

/** `number` is the printed number that the substitute is about to get. A refusal changes nothing. */
export function takeSeat(
  context: ApplyContext,
  absent: Paddle,
  guestId: SubjectId,
  number: number | undefined,
): Paddle | Rejected {
  const { state } = context
  const { main, sale } = absent
  if (sale.paddleOf(guestId) !== undefined || sale.paddles.some((one) => findAbsentGuest(one) === absent))
    return refuseState('substituted')
  const holder = number === undefined ? undefined : sale.paddleNumbered(number)
  if (holder !== undefined && (holder !== main || isShared(absent))) return refuse('paddle_taken')
  const needsCard = sale.terms.requiresCard === true
  const paddle = paddleFor(state, sale, guestId, needsCard ? 'waiting' : main.status)
  if (!(paddle instanceof Paddle)) return paddle
  if (needsCard && main.status === 'approved') state.cardPayers.set(sale.id, guestId, { isAwaited: true })
  paddle.insteadOf = absent.place
  join(state, paddle)
  exchangeNumbers(context, paddle, absent)
  return paddle
}

/** Does nothing unless the paddle is a substitute's. */
export function giveSeatBack(context: ApplyContext, paddle: Paddle): void {
  const absent = findAbsentGuest(paddle)
  if (absent === undefined) return
  paddle.insteadOf = undefined
  context.state.changes.touch(paddle)
  exchangeNumbers(context, paddle, absent)
}

/** A guest who arrives after all keeps the paddle that they are handed, and their substitute stays as a guest of their own. */
export function endSubstitution(state: DomainState, { person, sale }: Paddle): void {
  const substitute = sale.paddles.find((one) => findAbsentGuest(one) === person)
  if (substitute === undefined) return
  substitute.insteadOf = undefined
  state.changes.touch(substitute)
}
