/** The domain of deposits, which pay invoices and raise a paddle's limit. It shares the codes of sales, which store them. */

import type { ByType } from '../../../core/command.ts'
import type { Domain } from '../../../core/domain.ts'
import { recordDepositCommand } from './record-deposit.ts'

const commands = [recordDepositCommand] as const

declare module '../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
}

export const deposits: Domain = {
  name: 'deposits',
  firstCode: 112,
  commands,
}
