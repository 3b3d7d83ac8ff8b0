/** The commands that address the room. Source: docs/reference/spec.md EVENING1 to EVENING3. */
import { count, flag, id, text, type VariantOf, variant } from '../../../../lib/wire/codec.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { requested, resent } from '../../core/requested.ts'
import { screen } from '../../engine/auctions/sales/evening.ts'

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
