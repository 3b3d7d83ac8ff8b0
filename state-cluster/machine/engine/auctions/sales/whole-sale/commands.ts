/** The commands that change all lots of a sale. Source: docs/reference/spec.md WHOLE1 to WHOLE5. */
import {
  added,
  count,
  flag,
  id,
  optional,
  text,
  type VariantOf,
  variant,
  word,
} from '../../../../../../lib/wire/codec.ts'
import type { SaleId } from '../../../../../../protocol/ids.ts'
import { accepted } from '../../../../core/domain.ts'
import { requested, resent } from '../../../../core/requested.ts'
import { reason } from '../../../house/acts.ts'
import { controlCodes, progressShape } from './task.ts'

export const controlSale = variant('control_sale', 432, {
  ...requested,
  operator: flag,
  saleId: id<SaleId>(),
  action: word(controlCodes),
  /** The extension, or the time for which lots reopen. */
  spanMs: optional(count),
  /** Only lots that ended at most this long ago reopen. */
  endedWithinMs: optional(count),
  /** The version of the sale that the sender has seen. */
  version: optional(count),
  ...resent,
  reason,
  /** Limits the change to one section, or to `noSection`. A pause always concerns the whole sale. */
  section: added(text()),
})

/** Takes the next step of the sale's task, if it is unfinished. */
export const continueSaleTask = variant('continue_sale_task', 433, { saleId: id<SaleId>() })

export const saleProgress = accepted('sale_progress', 432, progressShape)

export type ControlSale = VariantOf<typeof controlSale>
export type ContinueSaleTask = VariantOf<typeof continueSaleTask>

declare module '../../../../core/domain.ts' {
  interface CommandTypes {
    readonly control_sale: ControlSale
    readonly continue_sale_task: ContinueSaleTask
  }
  interface ReplyTypes {
    readonly sale_progress: VariantOf<typeof saleProgress>
  }
}
