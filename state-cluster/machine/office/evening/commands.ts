/** The commands that address the room, and what a sale stores of them. Source: docs/reference/spec.md EVENING1 to EVENING3. */
import {
  count,
  flag,
  id,
  mark,
  optional,
  record,
  text,
  type ValueOf,
  type VariantOf,
  variant,
  word,
} from '../../../../lib/wire/codec.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { requested, resent } from '../../core/requested.ts'

const screen = word({ totals: 1, lot: 2 })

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

const byStaff = { ...requested, operator: flag, saleId: id<SaleId>() }

export const announceSale = variant('announce_sale', 608, {
  ...byStaff,
  text: text(),
  forMs: count,
  byMail: flag,
  ...resent,
})
export const endAnnouncement = variant('end_announcement', 609, { ...byStaff, ...resent })
export const switchProjector = variant('switch_projector', 610, { ...byStaff, screen, ...resent })

export type AnnounceSale = VariantOf<typeof announceSale>
export type EndAnnouncement = VariantOf<typeof endAnnouncement>
export type SwitchProjector = VariantOf<typeof switchProjector>

declare module '../../core/domain.ts' {
  interface CommandTypes {
    readonly announce_sale: AnnounceSale
    readonly end_announcement: EndAnnouncement
    readonly switch_projector: SwitchProjector
  }
}
