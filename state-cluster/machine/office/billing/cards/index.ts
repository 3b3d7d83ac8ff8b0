/**
 * The cards domain: saved cards, attempts to charge, and the payments, refunds and disputes that providers report.
 *
 * Source: docs/internals/spec.md CARD1 to CARD10.
 */

import type { ByType } from '../../../core/command.ts'
import type { Domain } from '../../../core/domain.ts'
import { chargeCommands } from './charge.ts'
import { chargeDecided, providerPaymentKept, returnDecided } from './commands.ts'
import { cardEvents } from './events.ts'
import { giveBackCommands } from './give-back.ts'
import { recordProviderPaymentCommand } from './pay.ts'
import { resolveProblemCommand } from './problems.ts'
import { CardPayers, payerRowKind } from './rows.ts'
import { saveCardCommand } from './saved-cards.ts'

const commands = [
  ...chargeCommands,
  recordProviderPaymentCommand,
  ...giveBackCommands,
  saveCardCommand,
  resolveProblemCommand,
] as const

declare module '../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
}

export const cards: Domain = {
  name: 'cards',
  firstCode: 304,
  commands,
  replies: [chargeDecided, providerPaymentKept, returnDecided],
  events: {
    billing: cardEvents,
  },
  parts: ({ changes }) => ({ cardPayers: new CardPayers(changes) }),
  rowKinds: [payerRowKind],
  rows: ({ cardPayers }) => cardPayers.rows(),
  loader: ({ cardPayers }) => ({
    load(row) {
      cardPayers.load(row)
      return true
    },
    finish: () => [],
  }),
}
