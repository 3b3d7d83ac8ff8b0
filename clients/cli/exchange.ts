/**
 * `martillo exchange replay FILE`: replays recorded order flow on a running server.
 *
 * The replay uses its own market, whose book is closed afterwards. If the expected hash of a result is known,
 * the two are compared, and exit code 0 means that all of them matched. Source: docs/guides/exchange.md,
 * "Replay".
 */
import type { Command } from 'commander'
import type { SubjectId } from '../../protocol/ids.ts'
import { apiOf } from '../core/api/index.ts'
import type { HouseHttp } from '../core/index.ts'
import { CliFailure, exitCodes, usageFailure } from './failure.ts'
import { type Io, printJson, printLine } from './io.ts'
import { ProgressLine } from './progress-line.ts'
import { FlowReplay } from './replay/flow-replay.ts'
import { type Flow, FlowError, readFlows } from './replay/order-flow.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { readInteger } from './values.ts'

interface ReplayOptions extends TargetOptions {
  readonly speed?: string
  readonly limit?: string
  readonly expect?: string
}

export function registerExchangeVerbs(program: Command, io: Io): void {
  const exchange = program.command('exchange').description('test the exchange with recorded orders')
  withTargetOptions(
    exchange
      .command('replay')
      .description('replay recorded order flow through real sessions, and compare the result')
      .argument(
        '<file>',
        'a workload (.bin, .bin.xz) or cases (.jsonl) of the public matching-engine benchmark',
      )
      .option('--speed <count>', 'maximum messages per second; default: as fast as the server responds')
      .option('--limit <count>', 'replay only this many messages of each flow')
      .option('--expect <sha256>', "expected SHA-256 of a workload's report; cases include their own"),
  )
    .addHelpText(
      'after',
      [
        '',
        "Prints the SHA-256 of each flow's report (orders accepted, traded and cancelled), as `npm run matching` does.",
        'Requires an operator token and creates its own market (`replay`). Run only one replay at a time.',
        '',
        'Example:',
        '  $ martillo exchange replay orders_normal.bin.xz --limit 20000',
      ].join('\n'),
    )
    .action((file: string, options: ReplayOptions) => replay(file, options, io))
}

async function replay(file: string, options: ReplayOptions, io: Io): Promise<void> {
  const { expect, limit, speed } = options
  const speedMax =
    speed === undefined ? Number.POSITIVE_INFINITY : readInteger('--speed', speed, 1, 10_000_000)
  const messagesMax =
    limit === undefined ? Number.MAX_SAFE_INTEGER : readInteger('--limit', limit, 1, 2 ** 32)
  if (expect !== undefined && !/^[0-9a-f]{64}$/.test(expect)) throw usageFailure(`not a SHA-256: ${expect}`)
  const flows = readFlowsOf(file)
  const target = new Target(options, io)
  const operator = target.http(await target.requireManagingToken())
  let wrong = 0
  for (const flow of flows) {
    const length = Math.min(flow.length, messagesMax)
    const result = await replayOne(
      { ...flow, length, at: (seq) => flow.at(seq) },
      operator,
      target,
      speedMax,
      io,
    )
    const right = length < flow.length ? undefined : (expect ?? flow.sha256)
    const isRight = right === undefined ? undefined : right === result.sha256
    if (isRight === false) wrong += 1
    const { messages, ms, sha256, trades } = result
    if (target.isJson)
      printJson(io, {
        ...(flow.name !== undefined && { name: flow.name }),
        messages,
        trades,
        ms,
        sha256,
        ...(right !== undefined && { expected: right, isRight }),
      })
    else {
      const verdict = isRight === undefined ? '' : isRight ? '  right' : `  WRONG, expected ${right}`
      printLine(io, `${sha256}${flow.name === undefined ? '' : `  ${flow.name}`}${verdict}`)
    }
    if (io.signal.aborted) throw new CliFailure(exitCodes.refused, `stopped after ${messages} messages`)
  }
  if (wrong > 0) throw new CliFailure(exitCodes.refused, `${wrong} of ${flows.length} results are wrong`)
}

function readFlowsOf(file: string): readonly Flow[] {
  try {
    return readFlows(file)
  } catch (error) {
    if (error instanceof FlowError || (error as { code?: string }).code !== undefined)
      throw usageFailure(`${file}: ${(error as Error).message}`)
    throw error
  }
}

const marketId = 'replay'
const bookId = `${marketId}:flow`
const traders = ['buyers', 'sellers'] as const
const tokenSeconds = 24 * 60 * 60
const everything = Number.MAX_SAFE_INTEGER

/**
 * Creates or reopens the replay market. All replays share it, because markets are never deleted. Returns the
 * tokens of its two accounts.
 */
async function openMarket(operator: HouseHttp): Promise<[string, string]> {
  await apiOf(operator).createMarket({ body: { id: marketId, feesTo: 'house' } })
  await apiOf(operator).createBook({ body: { id: bookId, base: 'LOTS', quote: 'TICKS' } })
  const tokens = await Promise.all(
    traders.map(async (name) => {
      const subject = `${marketId}-${name}` as SubjectId
      await apiOf(operator).configureAccount({ body: { marketId, subject } })
      const funds = { asset: name === 'buyers' ? 'TICKS' : 'LOTS', amount: everything }
      await apiOf(operator).moveFunds({
        body: {
          id: subject,
          marketId,
          subject,
          ...funds,
          direction: 'deposit',
        },
      })
      return (await operator.issueToken({ subject, roles: ['bidder'], ttlSeconds: tokenSeconds })).token
    }),
  )
  await apiOf(operator).changePhase({ id: bookId, body: { phase: 'continuous' } })
  return tokens as [string, string]
}

/**
 * Opens a trader's session and cancels any leftover orders. Also returns the highest order number used so
 * far.
 */
async function openTrader(target: Target, token: string) {
  const session = target.session(token)
  const { numbers } = await target.http(token).account(marketId, { limit: 1 })
  await session.trade({ type: 'cancel_orders', marketId, session: 0, upTo: everything })
  return { session, usedTo: numbers[0] ?? 0 }
}

async function replayOne(flow: Flow, operator: HouseHttp, target: Target, speed: number, io: Io) {
  const tokens = await openMarket(operator)
  const buy = await openTrader(target, tokens[0])
  const sell = await openTrader(target, tokens[1])
  const progress = new ProgressLine(io)
  const beganMs = performance.now()
  const replay = new FlowReplay({
    bookId,
    http: operator,
    traders: { buy, sell },
    speed,
    signal: io.signal,
    onSent: (count) =>
      progress.show(() => {
        const perSecond = Math.round((count * 1_000) / (performance.now() - beganMs))
        return `replayed ${count} of ${flow.length} messages, ${perSecond} per second`
      }),
  })
  try {
    const messages = await replay.play(flow)
    const ms = Math.round(performance.now() - beganMs)
    return { messages, ms, trades: replay.report.trades, sha256: replay.report.sha256() }
  } finally {
    progress.end()
    buy.session.close()
    sell.session.close()
    await apiOf(operator).changePhase({ id: bookId, body: { phase: 'closed' } })
  }
}
