/** The domain of deposits, which pay invoices and raise a paddle's limit. It shares the codes of sales, which store them. */
import type { Domain } from '../../../core/domain.ts'
import * as commands from '../../../engine/auctions/sales/commands.ts'
import { recordDeposit, recordDepositRequest } from './record-deposit.ts'

export const deposits: Domain = {
  name: 'deposits',
  firstCode: 112,
  commands: [
    { ...commands.recordDeposit, run: recordDeposit, request: recordDepositRequest, feature: () => 'sales' },
  ],
}
