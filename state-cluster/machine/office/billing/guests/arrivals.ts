/**
 * check_in: marks a guest as arrived and hands over a paddle, or takes the mark back. The guest may be a substitute.
 *
 * Replies: done · sale_not_found · not_admitted (no paddle, or a refused one) · state_changed (`arrived`, `substituted`) · bidder_blocked ·
 * terms_invalid · paddle_taken. Events: arrival_recorded, and act_done if the paddle changes.
 * Source: docs/internals/spec.md GUEST1.
 */

import { added, count, flag, id, optional, type VariantOf } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { paddleNumberMax } from '../../../../../protocol/limits.ts'
import type { ApplyContext, CommandOf, Rejected, Reply } from '../../../core/domain.ts'
import { refuse, refuseState } from '../../../core/refuse.ts'
import { refuseBlocked } from '../../../engine/auctions/sales/bidder-checks.ts'
import { admitBidder } from '../../../engine/auctions/sales/paddles.ts'
import type { Paddle } from '../../../engine/auctions/sales/sales.ts'
import type { Book, BookPart } from '../book.ts'
import { declareBookCommand, withStaffBook } from '../book-commands.ts'
import { bookEvent } from '../events.ts'
import { endSubstitution, findAbsentGuest, giveSeatBack, takeSeat } from './substitutes.ts'

const arrival = { guestId: id<SubjectId>(), hasArrived: flag }

type CheckIn = CommandOf<'check_in'>

export const arrivalRecorded = bookEvent('arrival_recorded', 576, {
  ...arrival,
  by: id<SubjectId>(),
}).concerns({ people: ['guestId'], changesPaddles: true })

declare module '../../../core/domain.ts' {
  interface BookEventTypes {
    readonly arrival_recorded: VariantOf<typeof arrivalRecorded>
  }
}

const part: BookPart<Map<SubjectId, number>> = {
  create: () => new Map(),
  fold(arrivals, event) {
    if (event.type === 'giving_cleared') arrivals.clear()
    if (event.type !== 'arrival_recorded') return
    if (event.hasArrived) arrivals.set(event.guestId, event.atMs)
    else arrivals.delete(event.guestId)
  },
}

interface Arrival {
  readonly guestId: SubjectId
  readonly atMs: number
  readonly insteadOf?: SubjectId
}

/** A merged record's arrival counts for the person who remains. */
export const listArrivals = (book: Book): Arrival[] =>
  [...book.part(part)].map(([id, atMs]) => {
    const paddle = book.paddleOf(id)
    const insteadOf = paddle && findAbsentGuest(paddle)?.bidderId
    return { guestId: paddle?.person.bidderId ?? id, atMs, ...(insteadOf && { insteadOf }) }
  })

const listMarked = (book: Book, { party, person }: Paddle): Paddle[] =>
  party.filter((one) => one.person === person && book.part(part).has(one.bidderId))

export const checkInCommand = declareBookCommand(
  'check_in',
  576,
  {
    ...arrival,
    /** The number on the printed paddle. Absent: it stays. */
    number: optional(count),
    /** Approves a paddle that is waiting. */
    approves: flag,
    /** The sender knows that the guest has arrived. */
    again: flag,
  },
  {
    /** `guestId` is new to the sale, and takes the seat of this guest. */
    insteadOf: added(id<SubjectId>()),
  },
).inBook(withStaffBook, {
  run(context, book, command) {
    const { again, guestId, hasArrived, insteadOf, subject: by } = command
    const paddle =
      insteadOf === undefined
        ? (book.paddleOf(guestId) ?? refuse('not_admitted'))
        : seatSubstitute(context, book, insteadOf, command)
    if ('ok' in paddle) return paddle
    const marked = listMarked(book, paddle)
    const wasThere = marked.length > 0
    if (hasArrived && wasThere && !again) return refuseState('arrived')
    const handed = hasArrived ? handOver(context, paddle.main, command) : undefined
    if (handed?.ok === false) return handed
    if (hasArrived !== wasThere)
      for (const one of wasThere ? marked : [paddle]) {
        book.append(context, arrivalRecorded, { guestId: one.bidderId, hasArrived, by })
        if (wasThere) giveSeatBack(context, one)
        else endSubstitution(context.state, one)
      }
    return { ok: true, type: 'done' }
  },
})

/** Checks everything that `handOver` could refuse afterwards. */
function seatSubstitute(
  context: ApplyContext,
  book: Book,
  absentId: SubjectId,
  { guestId, hasArrived, number }: CheckIn,
): Paddle | Rejected {
  const { state } = context
  const absent = book.paddleOf(absentId)?.person
  if (absent === undefined || absent.main.status === 'refused') return refuse('not_admitted')
  if (!hasArrived || number === 0 || (number ?? 1) > paddleNumberMax) return refuse('terms_invalid')
  if (absent.main.status === 'blocked' || [absentId, guestId].some((one) => refuseBlocked(state, one)))
    return refuse('bidder_blocked')
  if (listMarked(book, absent).length > 0) return refuseState('arrived')
  context.searched(absent.sale.paddles.length)
  return takeSeat(context, absent, guestId, number)
}

function handOver(context: ApplyContext, paddle: Paddle, command: CheckIn): Reply | undefined {
  const { approves, guestId, number = paddle.number, operator, requestId, subject } = command
  const { bidderId, limit, sale } = paddle
  if (paddle.status === 'blocked' || refuseBlocked(context.state, guestId)) return refuse('bidder_blocked')
  if (paddle.status === 'refused') return refuse('not_admitted')
  const status = approves ? 'approved' : paddle.status
  if (status === paddle.status && number === paddle.number) return undefined
  return admitBidder(context, {
    type: 'admit_bidder',
    subject,
    requestId,
    operator,
    saleId: sale.id,
    bidderId,
    status,
    number,
    ...(limit !== undefined && { limit }),
  })
}
