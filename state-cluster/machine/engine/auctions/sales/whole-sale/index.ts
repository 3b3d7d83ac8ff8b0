/**
 * The domain of changes to a whole sale: its closing times, and the rates of its purchases.
 *
 * Source: docs/reference/spec.md WHOLE1 to WHOLE5, RATES1 to RATES3.
 */
import type { Domain } from '../../../../core/domain.ts'
import * as commands from './commands.ts'
import { controlSale, controlSaleRequest } from './control-sale.ts'
import { continueSaleTask } from './run-task.ts'

const feature = () => 'corrections' as const

export const wholeSales: Domain = {
  name: 'whole sales',
  firstCode: 432,
  commands: [
    {
      ...commands.controlSale,
      run: controlSale,
      request: controlSaleRequest,
      feature: ({ section }: commands.ControlSale) => (section === undefined ? 'corrections' : 'whole_gala'),
    },
    { ...commands.continueSaleTask, run: continueSaleTask, mayRepeat: true, feature },
  ],
  replies: [commands.saleProgress],
}
