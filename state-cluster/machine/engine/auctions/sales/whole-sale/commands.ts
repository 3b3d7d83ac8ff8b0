/** The reply of the commands that change all lots of a sale. Source: docs/internals/spec.md WHOLE1 to WHOLE5. */
import type { VariantOf } from '../../../../../../lib/wire/codec.ts'
import { accepted, type CommandOf } from '../../../../core/domain.ts'
import { progressShape } from './task.ts'

export const saleProgress = accepted('sale_progress', 432, progressShape)

export type ControlSale = CommandOf<'control_sale'>

declare module '../../../../core/domain.ts' {
  interface ReplyTypes {
    readonly sale_progress: VariantOf<typeof saleProgress>
  }
}
