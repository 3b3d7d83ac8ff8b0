/**
 * `martillo order batch`: sends the orders in a file as one batch. Each line is one of:
 *
 *   buy LOTS [PRICE] [gtc|day|ioc|fok] [post-only]     replace ORDER LOTS PRICE
 *   sell LOTS [PRICE] …                                cancel ORDER               # a remark
 *
 * The server accepts the whole batch or none of it. An invalid line gives exit code 2 before anything is
 * sent. Repeating the command with the same `--number` is safe. Source: docs/guides/exchange.md; spec ORDER7.
 */

import type { SingleRequest } from '../../protocol/exchange/exchange.ts'
import type { BatchAnswers } from '../../protocol/exchange/exchange-answers.ts'
import { ordersPerBatchMax } from '../../protocol/limits.ts'
import { rejections } from '../../protocol/rejection-codes.ts'
import { apiOf } from '../core/api/index.ts'
import { type Execution, readExecutions } from '../core/exchange/executions.ts'
import type { HouseHttp } from '../core/index.ts'
import { describePlaced, isUnconfirmed, readQuantityOf } from './exchange-text.ts'
import { CliFailure, exitCodes, usageFailure } from './failure.ts'
import { type Io, printJson, printLine } from './io.ts'
import { chooseSession, type SessionOption } from './order-sessions.ts'
import { readSmallTextFile } from './text-file.ts'
import { readInteger } from './values.ts'

export interface BatchOptions extends SessionOption {
  readonly number?: string
  readonly isJson: boolean
}

const positive = (name: string, text = ''): number => readInteger(name, text, 1, Number.MAX_SAFE_INTEGER)

export async function sendBatch(
  http: HouseHttp,
  bookId: string,
  file: string,
  { isJson, number, ...options }: BatchOptions,
  io: Io,
): Promise<void> {
  const { quote } = await http.book(bookId, 0)
  const text = readSmallTextFile(file)
  const chosen = number === undefined ? undefined : positive('--number', number)
  const numbered = chosen === undefined ? undefined : readBatch(text, file, quote, chosen)
  const { nextNumber, session } = await chooseSession(http, bookId, options, numbered ?? [])
  const requests = numbered ?? readBatch(text, file, quote, nextNumber)
  let mayBeRetry = number !== undefined
  const onDoubt = (): void => {
    mayBeRetry = true
  }
  const { answers } = await apiOf(http).batchOrders({ body: { bookId, session, requests }, onDoubt })
  const placed = requests.filter((_, at) => 'left' in (answers[at] ?? {})).map((request) => request.number)
  const executions = await readExecutions(http, { bookId, session }, placed)

  for (const [at, answer] of answers.entries()) {
    const request = requests[at] as SingleRequest
    const execution = 'left' in answer ? executions.get(request.number) : undefined
    if (isJson) printJson(io, { number: request.number, ...answer, execution })
    else printLine(io, answerText(request, answer, execution, quote))
  }
  const refused = answers.filter(isRefused).length
  if (refused > 0) throw new CliFailure(exitCodes.refused, `refused: ${refused} of ${answers.length}`)

  // Without an earlier attempt, a used number is probably that of another client's order with the same terms.
  const unsure = answers.filter((answer) =>
    mayBeRetry ? isUnconfirmed(answer) : 'repeated' in answer,
  ).length
  if (unsure > 0)
    throw new CliFailure(
      exitCodes.unreachable,
      `${unsure} of ${answers.length} may not have been placed, because their numbers were already used`,
      { code: 'outcome_unknown' },
    )
}

function isRefused(answer: BatchAnswers[number]): boolean {
  return 'code' in answer || ('outcome' in answer && answer.outcome?.status === 'refused')
}

/** Parses a file into requests. New order numbers start at `firstNumber`. */
function readBatch(text: string, file: string, quote: string, firstNumber: number): SingleRequest[] {
  const requests: SingleRequest[] = []
  let number = firstNumber
  for (const [at, line] of text.split(/\r?\n/).entries()) {
    const words = line.replace(/#.*/, '').trim().split(/\s+/)
    if (words[0] === '') continue
    try {
      const request = readLine(words, quote, number)
      if (request.type !== 'cancel_order') number += 1
      requests.push(request)
    } catch (error) {
      if (error instanceof CliFailure) throw usageFailure(`${file}:${at + 1}: ${error.message}`)
      throw error
    }
  }
  if (requests.length < 1 || requests.length > ordersPerBatchMax)
    throw usageFailure(`${file}: ${requests.length} orders (a batch has 1 to ${ordersPerBatchMax})`)
  return requests
}

function readLine([verb = '', ...words]: readonly string[], quote: string, number: number): SingleRequest {
  const [first, second, third] = words
  if (verb === 'cancel' && words.length === 1)
    return { type: 'cancel_order', number: positive('the order', first) }
  if (verb === 'replace' && words.length === 3) {
    const terms = { order: positive('the order', first), quantity: positive('lots', second) }
    return { type: 'replace_order', number, ...terms, price: readQuantityOf(third as string, quote) }
  }
  if ((verb !== 'buy' && verb !== 'sell') || words.length === 0)
    throw usageFailure(
      `not an order: ${[verb, ...words].join(' ')} (write it as buy 10 12.50, replace 7 5 12.45 or cancel 7)`,
    )
  const rest = words.slice(1)
  const price = /^\d/.test(rest[0] ?? '') ? rest.shift() : undefined
  const timeInForce = (['gtc', 'day', 'ioc', 'fok'] as const).find((one) => one === rest[0])
  if (timeInForce !== undefined) rest.shift()
  const isPostOnly = rest[0] === 'post-only'
  if (rest.length > (isPostOnly ? 1 : 0))
    throw usageFailure(
      `not understood: ${rest.join(' ')} (a price, then gtc, day, ioc or fok, then post-only)`,
    )
  return {
    type: 'place_order',
    number,
    side: verb,
    quantity: positive('lots', first),
    ...(price !== undefined && { price: readQuantityOf(price, quote) }),
    ...(timeInForce !== undefined && { timeInForce }),
    ...(isPostOnly && { postOnly: true }),
  }
}

function answerText(
  { number, type }: SingleRequest,
  answer: BatchAnswers[number],
  execution: Execution | undefined,
  quote: string,
): string {
  if ('code' in answer) return `${number}: refused, ${rejections[answer.code].title}`
  if ('count' in answer) return `${number}: cancelled`
  const what = type === 'replace_order' ? 'replaced, ' : ''
  return `${number}: ${describePlaced(answer, execution, quote, what)}`
}
