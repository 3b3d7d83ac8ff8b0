/** What a sale stores of the announcements to its room. Source: docs/internals/spec.md EVENING1 to EVENING3. */

import { count, mark, optional, record, text, type ValueOf, word } from '../../../../../lib/wire/codec.ts'

export const screen = word({ totals: 1, lot: 2 })

export const evening = record('evening', {
  /** Only the latest is kept, for the phones that wake up later. */
  announcement: optional(
    record('announcement', {
      text: text(),
      atMs: count,
      untilMs: count,
      /** The number of the lot that the auctioneer spoke about. */
      lot: optional(text()),
      isMailed: optional(mark),
    }),
  ),
  projector: optional(screen),
})

export type Evening = ValueOf<typeof evening>
