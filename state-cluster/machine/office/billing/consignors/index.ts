/**
 * The domain of consignors: their register, and their commission, expenses, payouts and settlement in each book.
 *
 * Source: docs/internals/spec.md CONSIGN1 to CONSIGN12.
 */

import type { ByType } from '../../../core/command.ts'
import type { Domain } from '../../../core/domain.ts'
import { accountEvents } from './accounts.ts'
import { partlyLinked, payoutAccepted } from './commands.ts'
import { linkConsignorsCommand } from './link.ts'
import { consignorKind, Register } from './register.ts'
import { setConsignorCommand } from './set-consignor.ts'
import { statementCommands } from './statements.ts'

declare module '../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface StateParts {
    readonly consignors: Register
  }
}

const commands = [setConsignorCommand, linkConsignorsCommand, ...statementCommands] as const

export const consignors: Domain = {
  name: 'consignors',
  firstCode: 288,
  commands,
  replies: [partlyLinked, payoutAccepted],
  events: {
    billing: accountEvents,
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
