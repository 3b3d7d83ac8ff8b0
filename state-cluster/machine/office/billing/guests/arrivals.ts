/**
 * check_in: marks a guest as arrived and hands over a paddle, or takes the mark back.
 *
 * Replies: done · sale_not_found · not_admitted (no paddle, or a refused one) · state_changed (`arrived`) · bidder_blocked ·
 * terms_invalid · paddle_taken. Events: arrival_recorded, and act_done if the paddle changes.
 * Source: docs/reference/spec.md GUEST1.
 */
import { count, flag, id, optional, type VariantOf } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext, CommandOf, Reply } from '../../../core/domain.ts'
import { refuse, refuseState } from '../../../core/refuse.ts'
import { refuseBlocked } from '../../../engine/auctions/sales/admission.ts'
import { admitBidder } from '../../../engine/auctions/sales/paddles.ts'
import type { Paddle } from '../../../engine/auctions/sales/sales.ts'
import type { Book, BookPart } from '../book.ts'
import { declareBookCommand, withStaffBook } from '../book-commands.ts'
import { bookEvent } from '../events.ts'

const arrival = { guestId: id<SubjectId>(), hasArrived: flag }

type CheckIn = CommandOf<'check_in'>

export const arrivalRecorded = bookEvent('arrival_recorded', 576, { ...arrival, by: id<SubjectId>() })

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

/** A merged record's arrival counts for the person who remains. */
export const listArrivals = (book: Book): { guestId: SubjectId; atMs: number }[] =>
  [...book.part(part)].map(([id, atMs]) => ({ guestId: book.paddleOf(id)?.person.bidderId ?? id, atMs }))

export const checkInCommand = declareBookCommand('check_in', 576, {
  ...arrival,
  /** The number on the printed paddle. Absent: it stays. */
  number: optional(count),
  /** Approves a paddle that is waiting. */
  approves: flag,
  /** The sender knows that the guest has arrived. */
  again: flag,
}).as({
  feature: 'one_account',
  run(context, command) {
    const { again, guestId, hasArrived, subject: by } = command
    return withStaffBook(context, command, (book) => {
      const paddle = book.paddleOf(guestId)
      if (paddle === undefined) return refuse('not_admitted')
      const marked = paddle.party.filter(
        (one) => one.person === paddle.person && book.part(part).has(one.bidderId),
      )
      const wasThere = marked.length > 0
      if (hasArrived && wasThere && !again) return refuseState('arrived')
      const handed = hasArrived ? handOver(context, paddle.main, command) : undefined
      if (handed?.ok === false) return handed
      if (hasArrived !== wasThere)
        for (const { bidderId } of wasThere ? marked : [paddle])
          book.append(context, arrivalRecorded, { guestId: bidderId, hasArrived, by })
      return { ok: true, type: 'done' }
    })
  },
})

function handOver(context: ApplyContext, paddle: Paddle, command: CheckIn): Reply | undefined {
  const { approves, guestId, number = paddle.number, operator, requestId, subject } = command
  const { bidderId, limit, sale } = paddle
  if (paddle.status === 'blocked' || refuseBlocked(context.state, guestId)) return refuse('bidder_blocked')
  if (paddle.status === 'refused') return refuse('not_admitted')
  const status = approves ? 'approved' : paddle.status
  if (status === paddle.status && number === paddle.number) return undefined
  return admitBidder(context, {
    ...{ type: 'admit_bidder', subject, requestId, operator, saleId: sale.id, bidderId, status, number },
    ...(limit !== undefined && { limit }),
  })
}
