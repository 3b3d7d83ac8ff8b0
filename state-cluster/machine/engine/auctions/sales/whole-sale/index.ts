/**
 * The domain of changes to a whole sale: its closing times, and the rates of its purchases.
 *
 * Source: docs/internals/spec.md WHOLE1 to WHOLE5, RATES1 to RATES3.
 */

import type { ByType } from '../../../../core/command.ts'
import type { Domain } from '../../../../core/domain.ts'
import { saleProgress } from './commands.ts'
import { controlSaleCommand } from './control-sale.ts'
import { continueSaleTaskCommand } from './run-task.ts'

const commands = [controlSaleCommand, continueSaleTaskCommand] as const

declare module '../../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
}

export const wholeSales: Domain = {
  name: 'whole sales',
  firstCode: 432,
  commands,
  replies: [saleProgress],
  outboxKinds: {
    SALE_RESCHEDULED: { code: 432, isReplaceable: false, isDroppable: false },
    SALE_EDITED: { code: 433, isReplaceable: false, isDroppable: false, isUnordered: true },
  },
}
