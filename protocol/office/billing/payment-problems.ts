/** Schemas of the payment problems that staff see and settle. Source: docs/reference/billing.md. */

import { z } from 'zod'
import { amount, count, currency, instantMs, line, list, subjectId } from '../../values/fields.ts'
import {
  paymentProblemKinds,
  paymentProviders,
  providerReasonLengthMax,
  resolutionActions,
} from './card-terms.ts'
import { otherDebts } from './other-debts.ts'

const text = z.string()

const paymentProblemBody = z.strictObject({
  id: text,
  kind: z.enum(paymentProblemKinds),
  bookId: text.describe('The id of the sale or of the standalone auction'),
  title: text.exactOptional().describe('Absent if the sale is unknown, because a restore has forgotten it'),
  invoiceId: text.exactOptional(),
  invoiceNumber: text.exactOptional(),
  purchaseId: text.exactOptional(),
  lots: list(text).exactOptional().describe('The numbers of the lots that the payment was for'),
  bidderId: subjectId.describe('The payer'),
  paddle: count.exactOptional(),
  name: text.exactOptional(),
  amount,
  currency,
  provider: z.enum(paymentProviders),
  simulated: z
    .literal(true)
    .exactOptional()
    .describe('No money has moved: it was simulated, or a test payment'),
  livemode: z.boolean().exactOptional().describe("False in Stripe's test mode. Absent if unknown"),
  reference: text.exactOptional().describe("The provider's id of the payment"),
  reason: text.exactOptional().describe("The provider's own words"),
  payBy: instantMs
    .exactOptional()
    .describe("The buyer's deadline, or the deadline for evidence in a dispute"),
  actions: list(z.enum(resolutionActions)).describe('The resolutions that fit this problem'),
  at: instantMs,
  otherDebts,
})
export type PaymentProblemBody = z.infer<typeof paymentProblemBody>

/** 200 of GET /payment-problems and GET /sales/:id/payment-problems. */
export const paymentProblemsBody = z.strictObject({
  problems: list(paymentProblemBody).describe('The oldest first'),
  hasMore: z.boolean().describe('There are more problems than are listed'),
})
export type PaymentProblemsBody = z.infer<typeof paymentProblemsBody>

export const paymentProblemBodies = {
  /** POST /payment-problems/:id/resolution */
  resolvePaymentProblem: z.object({
    action: z.enum(resolutionActions, { error: `must be one of ${resolutionActions.join(', ')}` }),
    invoiceId: line(160)
      .exactOptional()
      .describe("For `apply`. Default: the payer's purchases of the same lots, or else their open invoice"),
    note: line(providerReasonLengthMax).exactOptional(),
  }),
} as const
export type ResolutionRequest = z.input<typeof paymentProblemBodies.resolvePaymentProblem>

/** 200 of GET /unsent-refunds. */
export const unsentRefundsBody = z.strictObject({
  refunds: list(
    z.strictObject({
      id: z.string(),
      invoiceId: z.string(),
      invoiceNumber: z.string(),
      amount,
      currency,
      at: instantMs,
    }),
  ),
})
export type UnsentRefundsBody = z.infer<typeof unsentRefundsBody>
