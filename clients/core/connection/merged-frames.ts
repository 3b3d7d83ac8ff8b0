/** Builds one frame from several callers' requests, and gives each caller the response that they would have got alone. */
import type { RejectionCode } from '../../../protocol/rejection-codes.ts'
import type { ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import { ClientError } from '../errors.ts'
import { listEntries, type Share } from '../exchange/merged-requests.ts'
import type { OrderOutcome, OrderRequest } from '../session-types.ts'

/** Returns `undefined` if no request names a book, because the frame needs one. */
export function mergeRequests(requests: readonly OrderRequest[]): OrderRequest | undefined {
  const entries = requests.flatMap(listEntries)
  const bookId = entries.find((entry) => entry.bookId !== undefined)?.bookId
  if (bookId === undefined) return undefined

  const shortened = entries.map((entry) => {
    const { bookId: ownBookId, ...rest } = entry
    return ownBookId === bookId && rest.type !== 'cancel_orders' ? rest : entry
  })
  return { type: 'batch_orders', bookId, session: requests[0]?.session ?? 0, requests: shortened }
}

export function pickOutcome(
  outcome: OrderOutcome,
  share: Share,
  request: OrderRequest,
  replyTo: OrderOutcome['replyTo'],
): OrderOutcome | ClientError {
  if (outcome.type !== 'orders_batched') return { ...outcome, replyTo }

  const { session } = outcome
  const answers = outcome.answers.slice(share.from, share.to)
  const ignoredFields = pickIgnoredFields(outcome, share, request)
  const common = { replyTo, ...(ignoredFields.length > 0 && { ignoredFields }) }
  if (request.type === 'batch_orders')
    return { type: 'orders_batched', ...common, bookId: request.bookId, session, answers }

  const answer = answers[0] as (typeof answers)[number]
  if ('count' in answer) return { type: 'orders_cancelled', ...common, ...answer }
  if ('code' in answer)
    return answer.code === 'outcome_unknown' ? noRecord() : { type: 'order_rejected', ...common, ...answer }

  const { bookId, number } = request as Extract<OrderRequest, { readonly number: number }>
  return { type: 'order_placed', ...common, bookId, session, number, ...answer }
}

function pickIgnoredFields(
  { ignoredFields = [] }: ServerFrameOf<'orders_batched'>,
  { from, to }: Share,
  { type }: OrderRequest,
): string[] {
  return ignoredFields.flatMap((path) => {
    const [, place, field] = /^requests\.(\d+)\.(.+)/.exec(path) ?? []
    const at = Number(place)
    if (field === undefined || at < from || at >= to) return []
    return type === 'batch_orders' ? `requests.${at - from}.${field}` : field
  })
}

/** In a batch, `repeated` says only that the number is used. */
export function confirm(response: OrderOutcome | ClientError): OrderOutcome | ClientError {
  if (response instanceof ClientError || response.type !== 'order_placed' || !response.repeated)
    return response

  const { orderId, outcome, replyTo } = response
  const { code, status = 'unknown' } = outcome ?? {}
  if (status === 'refused') return { type: 'order_rejected', replyTo, code: code as RejectionCode }
  return status !== 'unknown' || orderId !== 0 ? response : noRecord()
}

const noRecord = (): ClientError =>
  new ClientError('outcome_unknown', 'no record of what became of the order was found', {
    frameCode: 'outcome_unknown',
  })
