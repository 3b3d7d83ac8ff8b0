/** Builds one HTTP request from several callers' requests, and gives each caller the result that they would have got alone. */
import type { BatchBody } from '../../../protocol/exchange/exchange-answers.ts'
import type { Problem } from '../../../protocol/http/problems.ts'
import { ClientError, ProblemError } from '../errors.ts'
import type { OrderRequest } from '../session-types.ts'
import { listEntries, type Share } from './merged-requests.ts'

/** It names no book for the whole batch. A server that would send every request to that book therefore refuses it. */
export function mergeBodies(requests: readonly OrderRequest[]): object {
  return { session: requests[0]?.session, requests: requests.flatMap(listEntries), withProblems: true }
}

/** The body of a request that goes alone. A batch for several books leaves out its own, as a merged one does. */
export function buildBody(request: OrderRequest): object {
  const { type, ...body } = request
  if (type !== 'batch_orders') return body

  const { bookId, requests, ...others } = request
  const entries = listEntries({ type, bookId, requests, session: 0 })
  if (entries.every((entry) => entry.bookId === bookId)) return body
  const { type: _, ...shared } = others
  return { ...shared, requests: entries }
}

/** Says why a server misses the book that `buildBody` left out. Any other error stays as it is. */
export function explainMissingBook(error: unknown, request: OrderRequest): unknown {
  const isMissing =
    error instanceof ProblemError && /^bookId (must|is required$)/.test(error.problem.detail ?? '')
  if (!isMissing || request.type !== 'batch_orders' || 'bookId' in buildBody(request)) return error
  return new ProblemError({
    ...error.problem,
    detail: 'this server is too old for a batch with several books',
  })
}

/** Returns the caller's response, or the error that they get instead. */
export function pickResult(
  { answers, problems = [] }: BatchBody,
  { from, to }: Share,
  { type }: OrderRequest,
  isResent: boolean,
): object {
  if (type === 'batch_orders') return { answers: answers.slice(from, to) }

  const answer = answers[from] as (typeof answers)[number]
  if ('code' in answer) return new ProblemError(problems.find(({ code }) => code === answer.code) as Problem)

  const hasNoRecord = 'repeated' in answer && answer.orderId === 0 && answer.outcome?.status === 'unknown'
  return isResent && hasNoRecord
    ? new ClientError('outcome_unknown', 'no record of what became of the order was found')
    : answer
}
