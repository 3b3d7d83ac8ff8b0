/**
 * The domain of consignors: their register, and their commission, expenses, payouts and settlement in each book.
 *
 * Source: docs/reference/spec.md CONSIGN1 to CONSIGN7.
 */
import type { Domain } from '../../../core/domain.ts'
import { defineBookCommand } from '../book-commands.ts'
import {
  expenseAdded,
  expenseRemoved,
  payoutRecorded,
  payoutUndone,
  statementSettled,
  termsApplied,
} from './accounts.ts'
import * as commands from './commands.ts'
import { linkConsignors } from './link.ts'
import { consignorKind, Register } from './register.ts'
import { setConsignor } from './set-consignor.ts'
import { addExpense, recordPayout, removeExpense, settleStatement, undoPayout } from './statements.ts'

declare module '../../../core/domain.ts' {
  interface StateParts {
    readonly consignors: Register
  }
}

const repeatable = { feature: () => 'invoices' as const, mayRepeat: true } as const

export const consignors: Domain = {
  name: 'consignors',
  firstCode: 288,
  commands: [
    {
      ...commands.setConsignor,
      run: setConsignor,
      ...repeatable,
      feature: ({ consignor }: commands.SetConsignor) =>
        consignor.inMarketplace ? 'customer_accounts' : consignor.mergedInto ? 'one_account' : 'invoices',
    },
    { ...commands.linkConsignors, run: linkConsignors, ...repeatable },
    {
      ...defineBookCommand(commands.addExpense, addExpense),
      feature: ({ taxBasisPoints }: commands.AddExpense) =>
        taxBasisPoints === undefined ? 'invoices' : 'customer_accounts',
    },
    defineBookCommand(commands.removeExpense, removeExpense),
    {
      ...defineBookCommand(commands.recordPayout, recordPayout),
      feature: ({ again }: commands.RecordPayout) => (again ? 'corrections' : 'invoices'),
    },
    { ...defineBookCommand(commands.undoPayout, undoPayout), feature: () => 'corrections' },
    {
      ...commands.settleStatement,
      run: settleStatement,
      ...repeatable,
      feature: ({ groupId }: commands.SettleStatement) =>
        groupId === undefined ? 'invoices' : 'customer_accounts',
    },
  ],
  replies: [commands.partlyLinked, commands.payoutAccepted],
  events: {
    billing: [termsApplied, expenseAdded, expenseRemoved, payoutRecorded, statementSettled, payoutUndone],
  },
  rejections: {
    consignor_exists: { code: 288, mayTurn: true },
  },
  parts: ({ changes }) => ({ consignors: new Register(changes) }),
  rowKinds: [consignorKind],
  rows: (state) => state.consignors.rows(),
  loader: (state) => ({
    load({ value }) {
      state.consignors.load(value)
      return true
    },
    finish: () => [],
  }),
}
