/** The stored progress of a change to a whole sale. A sale keeps its latest task, so that the result can be read. */
import {
  added,
  count,
  flag,
  id,
  list,
  mark,
  number,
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

/** A step function of time, in order: times from `fromMs` on move by `byMs`. */
const shifts = list(record('shift', { fromMs: count, byMs: number }))
export type Shifts = ValueOf<typeof shifts>

/** The close of a section, or of the sale itself, before and after a change. */
const movedClose = record('moved close', { section: text(), fromMs: count, toMs: count })
export type MovedClose = ValueOf<typeof movedClose>

export const postponement = record('postponement', {
  atMs: count,
  closes: list(movedClose),
  /** An interruption caused it. */
  isAutomatic: added(mark),
})
export type Postponement = ValueOf<typeof postponement>

/** A time in which nobody could bid, or whose bids a restore has lost. */
export const gap = record('gap', { fromMs: count, untilMs: count })
export type Gap = ValueOf<typeof gap>

/** The latest move of a sale by whole days, after an interruption (postponed-lots.ts). */
export const postponed = record('postponed lots', {
  gap,
  stage: word({ untold: 1, told: 2, settled: 3 }),
  byMs: count,
  /** How many lots moved, and how many of them were past their close. */
  lots: count,
  overdue: count,
  /** The first close among them. It is kept current until the move is settled. */
  closesAtMs: count,
  /** The sections whose closes moved, including `noSection`. */
  sections: list(text()),
})
export type Postponed = ValueOf<typeof postponed>

/** An opening or a close of a sale, or of one of its sections, as its guests last heard it. */
export const toldTime = record('told time', {
  section: optional(text()),
  name: word({ opensAtMs: 1, closesAtMs: 2 }),
  atMs: count,
})
export type ToldTime = ValueOf<typeof toldTime>

/** The part of `edit_sale` that gives the whole sale a new date. */
export const dateMove = record('new date', {
  shifts,
  /** The version of the sale from which the shifts were worked out. */
  seenVersion: count,
  /** Set if the move is the whole request. `wish` identifies it, because a retry may have other shifts. */
  request: optional(record('request to move', { act: word({ move_sale: 1, extend_sale: 2 }), wish: text() })),
  /** Lots that run behind their schedule stay that far behind, because the request names no announced time. */
  keepsDelays: added(mark),
  /** Replaces `shifts`: only the lots that an interruption has postponed move, and the first closes at this time. */
  postponedToMs: added(count),
})

export const saleTask = record('task on a sale', {
  action: word({ ...controlCodes, reprice: 6, move: 7, withdraw: 8 }),
  sender: record('sender', {
    subject: id<SubjectId>(),
    requestId: id<RequestId>(),
    operator: flag,
    reason: optional(text()),
  }),
  startedMs: count,
  /** The extension, the length of the pause that is ending, or the time for which lots reopen. */
  spanMs: count,
  /** The start of the pause that is ending, the earliest end that is undone, or the end of a move's notice to bidders. */
  sinceMs: count,
  ...progressShape,
  /** The number of the last lot that was examined. */
  afterLot: optional(text(8)),
  /** For `reprice`: the index of the next paddle and of its next purchase, and that paddle's last credited invoice. */
  cursor: optional(record('repricing', { paddle: count, purchase: count, invoiceId: optional(text()) })),
  section: added(text()),
  /** With `reprices`, the task continues as `reprice`. With `isExact`, staff have named the new close (DATE6). */
  move: added(
    record('move of lots', {
      shifts,
      closes: list(movedClose),
      reprices: optional(mark),
      isExact: added(mark),
      undoesInterruption: added(mark),
    }),
  ),
})
export type SaleTask = ValueOf<typeof saleTask>
