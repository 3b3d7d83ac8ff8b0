/**
 * The cards domain: saved cards, attempts to charge, and the payments, refunds and disputes that providers report.
 *
 * Source: docs/reference/spec.md CARD1 to CARD10.
 */
import type { Domain } from '../../../core/domain.ts'
import { defineBookCommand } from '../book-commands.ts'
import { beginCharge, recordAttempt } from './charge.ts'
import * as commands from './commands.ts'
import * as events from './events.ts'
import { beginRefund, recordReturn } from './give-back.ts'
import { recordProviderPayment } from './pay.ts'
import { resolveProblem } from './problems.ts'
import { CardPayers, payerRowKind } from './rows.ts'
import { saveCard } from './saved-cards.ts'

const feature = () => 'cards' as const
const findFeature = (modeField: boolean | undefined) => (modeField === undefined ? 'cards' : 'payment_modes')
const repeatable = { feature, mayRepeat: true } as const

export const cards: Domain = {
  name: 'cards',
  firstCode: 304,
  commands: [
    {
      ...commands.beginCharge,
      run: beginCharge,
      ...repeatable,
      feature: ({ isWholeBill }: commands.BeginCharge) => (isWholeBill ? 'whole_gala' : 'cards'),
    },
    { ...commands.recordAttempt, run: recordAttempt, ...repeatable },
    {
      ...commands.recordProviderPayment,
      run: recordProviderPayment,
      ...repeatable,
      feature: ({ livemode }: commands.RecordProviderPayment) => findFeature(livemode),
    },
    { ...commands.beginRefund, run: beginRefund, ...repeatable },
    { ...commands.recordReturn, run: recordReturn, ...repeatable },
    {
      ...commands.saveCard,
      run: saveCard,
      ...repeatable,
      feature: ({ asksAgain, card }: commands.SaveCard) => findFeature(asksAgain ?? card?.livemode),
    },
    { ...defineBookCommand(commands.resolveProblem, resolveProblem), feature },
  ],
  replies: [commands.chargeDecided, commands.providerPaymentKept, commands.returnDecided],
  events: {
    billing: [
      events.attemptRecorded,
      events.providerPaymentRecorded,
      events.returnRecorded,
      events.problemResolved,
    ],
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
