/** HTTP calls that list the payment problems of a sale or of all sales, and settle one by hand. */

import type { RequestId } from '../../../protocol/ids.ts'
import type {
  PaymentProblemsBody,
  ResolutionRequest,
} from '../../../protocol/office/billing/payment-problems.ts'
import { callRoute } from '../api/call.ts'
import type { HouseHttp } from '../http/http.ts'

/** Without `saleId`, it lists the problems of every sale and auction that the caller runs. */
export const listPaymentProblems = (http: HouseHttp, saleId?: string): Promise<PaymentProblemsBody> =>
  saleId === undefined
    ? callRoute(http, 'GET /payment-problems')
    : callRoute(http, 'GET /sales/:id/payment-problems', { id: saleId })

/** Resolves to the problems that are left in the same sale. */
export const resolvePaymentProblem = (
  http: HouseHttp,
  problemId: string,
  resolution: ResolutionRequest,
  key?: RequestId,
): Promise<PaymentProblemsBody> =>
  callRoute(http, 'POST /payment-problems/:id/resolution', {
    id: problemId,
    body: resolution,
    idempotencyKey: key,
  })
