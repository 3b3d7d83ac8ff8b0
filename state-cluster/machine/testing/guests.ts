/** One of each command of the guests domain, for the codec's test. */
import type { RequestId, SubjectId } from '../../../protocol/ids.ts'
import type { Command } from '../core/domain.ts'

const onBook = {
  subject: 'sam' as SubjectId,
  requestId: 'guests' as RequestId,
  operator: false,
  bookId: 'gala',
}

export const guestCommands: readonly Command[] = [
  {
    type: 'check_in',
    ...onBook,
    guestId: 'ann' as SubjectId,
    hasArrived: true,
    number: 7,
    approves: true,
    again: false,
  },
  { type: 'approve_pledge', ...onBook, id: 'gala:l1' },
  { type: 'cover_card_fee', ...onBook, amount: 628 },
]
