/** The stored progress of a change to a whole sale. A sale keeps its latest task, so that the result can be read. */
import {
  added,
  count,
  flag,
  id,
  list,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../../../lib/wire/codec.ts'
import type { RequestId, SubjectId } from '../../../../../../protocol/ids.ts'

export const controlCodes = { extend: 1, pause: 2, resume: 3, close: 4, reopen: 5 }

export const progressShape = {
  isDone: flag,
  /** Lots, or purchases if the task is `reprice`. */
  changed: count,
  skippedCount: count,
  /** The first lots that refused the change, with their rejection codes. */
  skipped: list(record('skipped lot', { lot: text(8), code: text() })),
}

export const saleTask = record('task on a sale', {
  action: word({ ...controlCodes, reprice: 6 }),
  sender: record('sender', {
    subject: id<SubjectId>(),
    requestId: id<RequestId>(),
    operator: flag,
    reason: optional(text()),
  }),
  startedMs: count,
  /** The extension, the length of the pause that is ending, or the time for which lots reopen. */
  spanMs: count,
  /** The start of the pause that is ending, or the earliest end that is undone. */
  sinceMs: count,
  ...progressShape,
  /** The number of the last lot that was examined. */
  afterLot: optional(text(8)),
  /** For `reprice`: the index of the next paddle and of its next purchase, and that paddle's last credited invoice. */
  cursor: optional(record('repricing', { paddle: count, purchase: count, invoiceId: optional(text()) })),
  section: added(text()),
})
export type SaleTask = ValueOf<typeof saleTask>
