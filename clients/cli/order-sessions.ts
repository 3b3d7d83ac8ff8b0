/** Chooses the trading session that a `martillo order` command acts in. Source: docs/internals/spec.md ORDER9. */
import { clientSessions } from '../../protocol/exchange/client-sessions.ts'
import type { SingleRequest } from '../../protocol/exchange/exchange.ts'
import type { AccountBody, OwnOrderBody } from '../../protocol/exchange/exchange-answers.ts'
import { pageLimitMax, sessionsPerAccountMax } from '../../protocol/limits.ts'
import { apiOf } from '../core/api/index.ts'
import { findMarket } from '../core/exchange/merged-requests.ts'
import type { HouseHttp } from '../core/index.ts'
import { usageFailure } from './failure.ts'
import type { Io } from './io.ts'
import { readInteger } from './values.ts'

export interface SessionOption {
  readonly session?: string
}

const readSession = (text: string): number => readInteger('--session', text, 0, sessionsPerAccountMax - 1)

const clientNames: Readonly<Record<number, string>> = {
  [clientSessions.fix]: 'FIX',
  [clientSessions.page]: 'page',
  [clientSessions.commandLine]: 'command line',
}

export const describeSession = (session: number): string =>
  session in clientNames ? `${session} (${clientNames[session]})` : String(session)

/** The session of new orders, and the next number in it. `numbered` has the requests, if the trader has chosen their numbers. */
export async function chooseSession(
  http: HouseHttp,
  bookId: string,
  options: SessionOption,
  numbered: readonly SingleRequest[],
): Promise<{ readonly session: number; readonly nextNumber: number }> {
  const given = options.session === undefined ? undefined : readSession(options.session)
  const account = await http.account(findMarket({ bookId }), { limit: 1 })
  const session = given ?? (await findDefaultSession(http, bookId, account, numbered))
  return { session, nextNumber: (account.numbers[session] ?? 0) + 1 }
}

/** An order from before the command line had its own session is in session 0. Anywhere else, its repeat would place it again. */
async function findDefaultSession(
  http: HouseHttp,
  bookId: string,
  account: AccountBody,
  numbered: readonly SingleRequest[],
): Promise<number> {
  const own = clientSessions.commandLine
  const { numbers } = account
  const requests = numbered.filter(({ type }) => type !== 'cancel_order')
  const areUsed = requests.length > 0 && requests.every(({ number }) => number <= (numbers[0] ?? 0))
  if (!areUsed || (numbers[own] ?? 0) > 0) return own

  // A used number places nothing, and the response says whether it went to an order with these terms.
  // One such order makes a batch a repeat, because its first attempt may have been refused in part.
  const { answers } = await apiOf(http).batchOrders({ body: { bookId, session: 0, requests } })
  return answers.every((answer) => 'code' in answer && answer.code === 'duplicate_request_differs') ? own : 0
}

/** Reads an account with all its open orders. */
export async function readWholeAccount(http: HouseHttp, marketId: string): Promise<AccountBody> {
  const { next: firstNext, ...account } = await http.account(marketId, { limit: pageLimitMax })
  const orders = [...account.orders]
  for (let after = firstNext; after !== undefined;) {
    const page = await http.account(marketId, { after, limit: pageLimitMax })
    orders.push(...page.orders)
    after = page.next
  }
  return { ...account, orders }
}

/** The session in which an order with this number rests. If none does, the server is left to refuse the cancellation. */
export async function findSessionOfOrder(
  http: HouseHttp,
  { bookId, number }: Pick<OwnOrderBody, 'bookId' | 'number'>,
  options: SessionOption,
  io: Io,
): Promise<number> {
  if (options.session !== undefined) return readSession(options.session)

  const account = await readWholeAccount(http, findMarket({ bookId }))
  const matches = account.orders.filter((order) => order.bookId === bookId && order.number === number)
  if (matches.length <= 1) return matches[0]?.session ?? clientSessions.commandLine

  const choices = matches.map(
    ({ left, session, side }) => `  session ${describeSession(session)}: ${side} ${left}`,
  )
  const question = `Several orders have the number ${number}:\n${choices.join('\n')}`
  const answer = await io.prompt?.(`${question}\nCancel the one in which session? `)
  const chosen = matches.find(({ session }) => String(session) === answer?.trim())
  if (chosen === undefined)
    throw usageFailure(`${question}\nNothing was cancelled. Choose one with --session.`)
  return chosen.session
}
