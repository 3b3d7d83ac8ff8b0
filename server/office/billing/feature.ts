/** The routes, topics, rules and background job of billing. */

import { noDrill } from '../../../lib/runtime/drill.ts'
import type { Engine, Job } from '../../engine/feature.ts'
import { accountsHandlers } from './accounts/routes.ts'
import { billingMeters, owedMeter } from './audit-amounts.ts'
import type { Cards } from './cards/cards.ts'
import { cardHandlers } from './cards/routes.ts'
import { checkoutHandlers } from './checkout-routes.ts'
import { type ChangePerson, consignorHandlers } from './consignor-routes.ts'
import { customerHandlers } from './customers/routes.ts'
import { documentHandlers } from './documents/routes.ts'
import { depositHandlers } from './due-deposits.ts'
import { figuresHandlers } from './figures/routes.ts'
import { givingHandlers } from './giving/routes.ts'
import { billingGuards } from './guards.ts'
import { invoiceHandlers } from './invoice-routes.ts'
import { letterHandlers } from './letters/routes.ts'
import { linkHandlers } from './paddle-links.ts'
import { swapHandlers } from './paddle-swap.ts'
import { paymentProblemHandlers } from './payment-problem-routes.ts'
import { billingRules } from './policy.ts'
import { purchaseHandlers } from './purchase-routes.ts'
import { resaleHandlers } from './resale-routes.ts'
import { selfCheckoutHandlers } from './self-checkout.ts'
import { exemptionHandlers } from './standing-exemptions.ts'
import { statementHandlers } from './statement-routes.ts'
import { billingTopics } from './topics.ts'

export const billing = {
  routes: [
    purchaseHandlers,
    invoiceHandlers,
    checkoutHandlers,
    depositHandlers,
    selfCheckoutHandlers,
    paymentProblemHandlers,
    cardHandlers,
    resaleHandlers,
    exemptionHandlers,
    linkHandlers,
    swapHandlers,
    givingHandlers,
    figuresHandlers,
    customerHandlers,
    accountsHandlers,
    documentHandlers,
    letterHandlers,
    statementHandlers,
    (context: Parameters<typeof consignorHandlers>[0] & { readonly changePerson: ChangePerson }) =>
      consignorHandlers(context, context.changePerson),
  ],
  topics: billingTopics,
  policy: () => ({ guards: billingGuards, meters: billingMeters, owedMeter, rules: billingRules }),
  jobs: (context: Engine & { readonly cards: Cards | undefined }): Job[] => [
    {
      start: () => (context.drill ?? noDrill).whenOff(() => void context.cards?.reconciliation.run()),
      stop: () => context.cards?.link.close(),
    },
  ],
} as const
