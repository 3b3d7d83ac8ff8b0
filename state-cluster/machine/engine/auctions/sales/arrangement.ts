/** The stored progress of moving a sale's lots to their places (arrange-lots.ts). */
import {
  added,
  count,
  list,
  mark,
  optional,
  record,
  text,
  type ValueOf,
} from '../../../../../lib/wire/codec.ts'
import { softClose } from '../commands.ts'

const work = record('lots to arrange', {
  /** The sort key of the last lot that is in its place; empty if there is none. */
  after: text(),
  /** The close that the next lot must keep its distance from; 0 for the first lot. */
  previousMs: count,
  /** The earliest time at which a lot could close in the wrong place. */
  dueMs: count,
  /** Lots without a public bid may close earlier than announced. */
  mayAdvance: optional(mark),
  movesOpening: optional(mark),
  /** The sale's previous soft closes. A lot that has one of them gets the current one. */
  oldSoftCloses: optional(list(optional(softClose))),
  /** In a sale with sections, these replace `mayAdvance` and `movesOpening`, and list the sections concerned. */
  advancing: added(list(text())),
  opening: added(list(text())),
})
export type Work = ValueOf<typeof work>

export const arrangement = record('arrangement', {
  /** When work was last added. */
  changedMs: count,
  /** How many more lots may be examined before the work waits for a pause in the changes. */
  allowance: count,
  work: optional(work),
})
export type Arrangement = ValueOf<typeof arrangement>
