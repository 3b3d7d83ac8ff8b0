/** The commands that link people within a sale, and undo that. Both need the feature `one_account`. */
import { id, mark, optional, text, type VariantOf } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { bookCommand } from '../billing/book-commands.ts'

export const linkPaddles = bookCommand('link_paddles', 544, {
  bidderId: id<SubjectId>(),
  intoId: id<SubjectId>(),
  /** The two ids are one person. That is final, and payments and deposits move too. */
  isMerge: optional(mark),
  /** The party takes the number of `bidderId`, and not that of `intoId`. */
  keepsNumber: optional(mark),
  reason: optional(text(2_000)),
})

export const unlinkPaddle = bookCommand('unlink_paddle', 545, {
  bidderId: id<SubjectId>(),
  reason: optional(text(2_000)),
})

export type LinkPaddles = VariantOf<typeof linkPaddles>
export type UnlinkPaddle = VariantOf<typeof unlinkPaddle>

declare module '../../core/domain.ts' {
  interface CommandTypes {
    readonly link_paddles: LinkPaddles
    readonly unlink_paddle: UnlinkPaddle
  }
}
