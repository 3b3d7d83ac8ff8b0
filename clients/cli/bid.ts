/**
 * `martillo bid`, `buy-now`, `withdraw-bid`, `lower-maximum` and `reveal-bid`. Each sends one request, and retries it after a
 * lost connection. The exit code is 0 if the server accepted it, 1 if it refused it, and 3 if the outcome is
 * unknown.
 */

import { randomBytes } from 'node:crypto'
import type { Command } from 'commander'
import { takesAdvanceBids } from '../../protocol/auctions/advance-bids.ts'
import type { AuctionView, Standing } from '../../protocol/auctions/auction-view.ts'
import { factsOfFormat, isShortOfAskingBid, showsRanks } from '../../protocol/auctions/formats.ts'
import type { AuctionId, RequestId } from '../../protocol/ids.ts'
import { rejections } from '../../protocol/rejection-codes.ts'
import { lotOfId } from '../../protocol/sales/lots.ts'
import { callRoute } from '../core/api/call.ts'
import {
  amountText,
  type BidOutcome,
  ClientError,
  type HouseHttp,
  isEnded,
  SealedBids,
  type Session,
  viewAt,
} from '../core/index.ts'
import { formatBid } from './amounts.ts'
import { CliFailure, exitCodes, usageFailure } from './failure.ts'
import { folderKeep, keepFolder } from './folder-keep.ts'
import { type Io, note, printJson, printLine } from './io.ts'
import { confirmMultiplier, type MultiplierOptions, multiplierOption } from './multiplier.ts'
import { describeStanding } from './standing.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { momentText } from './text.ts'
import { readAmount, readAuctionId, readInteger } from './values.ts'
import { untilEnded } from './watch.ts'

interface BidderOptions extends TargetOptions {
  readonly as?: string
  readonly requestId?: RequestId
}

/** Clients that are authenticated as the bidder. */
interface Bidder {
  readonly session: Session
  readonly http: HouseHttp
}

interface KeepOptions extends BidderOptions {
  readonly keep?: string
}

interface BidOptions extends KeepOptions, MultiplierOptions {
  readonly exact?: true
  readonly quantity?: string
  readonly lotVersion?: string
  readonly max?: true
  readonly keepHigher?: true
  readonly upTo?: string
}

const withBidder = (command: Command): Command =>
  withTargetOptions(command.option('--as <name>', 'bid as this named bidder, who is registered on first use'))

const requestIdOption = [
  '--request-id <id>',
  'repeat a request whose outcome was unknown; it counts once, and its outcome is printed',
] as const

const pickRequestId = ({ requestId }: BidderOptions): Pick<BidderOptions, 'requestId'> =>
  requestId === undefined ? {} : { requestId }

const withKeep = (command: Command): Command =>
  command.option(
    '--keep <folder>',
    'folder that stores commit-reveal bids until you reveal them (default: martillo in your configuration folder)',
  )

export function registerBidVerbs(program: Command, io: Io): void {
  registerBid(program, io)
  registerRevealBid(program, io)
  registerOtherVerbs(program, io)
}

function registerBid(program: Command, io: Io): void {
  withBidder(
    withKeep(program.command('bid'))
      .description('bid on an auction; by default the amount is your hidden maximum')
      .argument('<id>', 'id of the auction')
      .argument('[amount]', "amount in the auction's currency, e.g. 12.50")
      .option(
        '--up-to <amount>',
        'pay at most this: a hidden maximum, or in a Dutch auction wait for this price',
      )
      .option('--max', 'treat the amount as a hidden maximum; the server bids for you up to it (default)')
      .option('--exact', 'bid exactly this amount')
      .option('--keep-higher', 'refuse the bid if it would lower your absentee or sealed bid')
      .option('--quantity <count>', 'number of units in a multi-unit auction; the amount is per unit')
      .option(...multiplierOption)
      .option(...requestIdOption)
      .option('--lot-version <number>', 'refuse the bid if the lot was edited after this version'),
  )
    .addHelpText(
      'after',
      '\nExamples:\n  $ martillo bid ID 12.50\n  $ martillo bid ID 20 --exact --as ada\n  $ martillo bid ID --up-to 80',
    )
    .action(async (id: string, given: string | undefined, options: BidOptions) => {
      const { upTo } = options
      const amount = given ?? upTo
      if (amount === undefined) throw usageFailure("missing required argument 'amount' (or give --up-to)")
      if (upTo !== undefined && (given !== undefined || options.exact === true))
        throw usageFailure('--up-to cannot be combined with an amount or with --exact')
      const auctionId = readAuctionId(id)
      if (!/\d/.test(amount)) throw usageFailure(`not an amount: ${amount} (write it as 12.50)`)
      if (options.exact === true && options.max === true)
        throw usageFailure('--exact and --max cannot be used together')
      const { lotVersion } = options
      const seen =
        lotVersion === undefined
          ? {}
          : { version: readInteger('--lot-version', lotVersion, 1, Number.MAX_SAFE_INTEGER) }
      const kind = options.exact === true ? 'exact' : 'max'
      await asBidder(options, io, auctionId, (view) => {
        const { currency, format, formatTerms, schedule } = view
        if (upTo !== undefined && factsOfFormat(format).direction === 'falling')
          throw usageFailure(
            'the lowest bid wins this auction: give your minimum as the amount, without --up-to',
          )
        const inMinorUnits = readAmount(amount, currency)
        const confirmed = confirmMultiplier(options, view, inMinorUnits)
        const isCommitted = formatTerms?.['revealForMs'] !== undefined
        if (isCommitted && options.quantity !== undefined)
          throw usageFailure('--quantity applies only to multi-unit auctions')
        if (isCommitted)
          return (bidder) => sealedBids(bidder, options, io).commit(auctionId, inMinorUnits, seen)
        const units =
          options.quantity === undefined
            ? {}
            : { quantity: readInteger('--quantity', options.quantity, 1, 1_000_000_000) }
        return async ({ session }) => {
          if (upTo !== undefined && schedule !== undefined) {
            if (inMinorUnits < schedule.floor)
              throw usageFailure(
                `the price will not fall below ${formatBid(schedule.floor, view)}: raise --up-to`,
              )
            await untilPrice(session, auctionId, inMinorUnits, io)
          }
          return await session.placeBid({
            auctionId,
            amount: inMinorUnits,
            kind,
            ...units,
            ...confirmed,
            ...seen,
            ...pickRequestId(options),
            ...(options.keepHigher && { mayLower: false }),
          })
        }
      })
    })
}

/**
 * How often a falling price is checked. It is also the safety margin for errors in the estimated server time.
 */
const priceCheckMs = 50

/** Resolves once a falling price is at most `amount`, or the auction is over. */
async function untilPrice(session: Session, auctionId: AuctionId, amount: number, io: Io): Promise<void> {
  const reached = new AbortController()
  let latest: AuctionView | undefined
  const timer = setInterval(() => {
    if (latest?.status !== 'open') return
    if (viewAt(latest, session.serverNowMs() - priceCheckMs).view.askingBid <= amount) reached.abort()
  }, priceCheckMs)
  note(io, 'waiting for the price to fall (press Ctrl-C to stop)')
  await untilEnded(session, [auctionId], AbortSignal.any([io.signal, reached.signal]), {
    seen({ auction }) {
      latest = auction
    },
  }).finally(() => clearInterval(timer))
  if (io.signal.aborted) throw new CliFailure(exitCodes.refused, 'no bid was placed: interrupted')
}

function registerRevealBid(program: Command, io: Io): void {
  withBidder(
    withKeep(program.command('reveal-bid'))
      .description('wait for the auction to close, then reveal your committed bid')
      .argument('<id>', 'id of the auction'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo reveal-bid ID')
    .action(async (id: string, options: KeepOptions) => {
      const auctionId = readAuctionId(id)
      await asBidder(options, io, auctionId, (view) => async (bidder) => {
        await untilRevealing(bidder.session, auctionId, io)
        const revealed = await sealedBids(bidder, options, io).reveal(auctionId)
        if (revealed.type === 'bid_accepted' || revealed.type === 'bid_rejected') return revealed
        if (revealed.type === 'nothing_hidden')
          throw new CliFailure(exitCodes.refused, `you have no bid to reveal in ${view.id}`)
        const folder = keepFolder(options.keep, io)
        throw usageFailure(
          `${folder} does not have this bid: it was placed on another machine, or with a different --keep folder`,
        )
      })
    })
}

function sealedBids({ http, session }: Bidder, { keep }: KeepOptions, io: Io): SealedBids {
  return new SealedBids({ session, http, keep: folderKeep(keepFolder(keep, io)), randomBytes })
}

const mayReveal = ({ revealing, status }: AuctionView): boolean => revealing === true && status === 'open'

/** Resolves once bids may be revealed, or the auction is over. */
async function untilRevealing(session: Session, auctionId: AuctionId, io: Io): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    session.watch(auctionId, (event) => {
      if (event.type === 'refused') reject(new CliFailure(exitCodes.refused, `refused: ${event.message}`))
      else if (mayReveal(event.auction) || isEnded(event.auction)) resolve()
      else if (event.type === 'snapshot')
        note(io, `waiting for the close: ${momentText(event.auction.closesAt)} (press Ctrl-C to stop)`)
    })
    session.on('state', ({ name }) => {
      if (name === 'closed') session.opened().catch(reject)
    })
    const stop = (): void => reject(new CliFailure(exitCodes.refused, 'not revealed: interrupted'))
    io.signal.addEventListener('abort', stop, { once: true })
  })
}

function registerOtherVerbs(program: Command, io: Io): void {
  withBidder(
    program
      .command('buy-now')
      .description('buy at the buy-now price, while it is offered')
      .option(...requestIdOption)
      .option(...multiplierOption)
      .argument('<id>', 'id of the auction'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo buy-now ID')
    .action(async (id: string, options: BidderOptions & MultiplierOptions) => {
      const auctionId = readAuctionId(id)
      await asBidder(options, io, auctionId, (view) => {
        const confirmed = confirmMultiplier(options, view, view.buyNow ?? view.askingBid)
        return ({ session }) => session.buyNow({ auctionId, ...confirmed, ...pickRequestId(options) })
      })
    })

  withBidder(
    program
      .command('lower-maximum')
      .description('lower your maximum on a lot that you lead, once, if the sale allows it')
      .argument('<id>', 'id of the lot')
      .argument('<amount>', 'the new maximum: at least the current price'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo lower-maximum ID 250')
    .action(async (id: string, amount: string, options: BidderOptions) => {
      await asBidder(options, io, readAuctionId(id), ({ currency }) => {
        const body = { amount: readAmount(amount, currency) }
        return ({ http }) => callRoute(http, 'POST /auctions/:id/lower-maximum', { id, body })
      })
    })

  withBidder(
    program
      .command('withdraw-bid')
      .description(
        'withdraw a sealed or absentee bid or, after a correction of the lot, the unused part of your maximum',
      )
      .argument('<id>', 'id of the auction')
      .option(...requestIdOption)
      .option('--amount <amount>', 'in a multi-unit auction, withdraw only the bid at this price'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo withdraw-bid ID')
    .action(async (id: string, options: BidderOptions & { readonly amount?: string }) => {
      const auctionId = readAuctionId(id)
      await asBidder(options, io, auctionId, ({ currency }) => {
        const price = options.amount === undefined ? {} : { amount: readAmount(options.amount, currency) }
        return ({ session }) => session.withdrawBid({ auctionId, ...price, ...pickRequestId(options) })
      })
    })
}

/** A response over HTTP has no frame id. */
type Outcome = BidOutcome | Omit<Extract<BidOutcome, { type: 'bid_accepted' }>, 'replyTo'>

/**
 * Opens a session as the bidder that the options select, sends one bid, and prints the outcome. `prepare`
 * runs first, so it can reject bad input before a bidder is registered or connected.
 */
async function asBidder(
  options: BidderOptions,
  io: Io,
  auctionId: AuctionView['id'],
  prepare: (view: AuctionView) => (bidder: Bidder) => Promise<Outcome>,
): Promise<void> {
  const target = new Target(options, io)
  const view = await target.http(undefined, { isUrgent: true }).auction(auctionId)
  const ask = prepare(view)
  const bidder = await openAsBidder(target, options.as)
  reportSlowBids(bidder.session, io)
  try {
    const outcome = await ask(bidder)
    // The response has no rank, because other bids can change it. Fetch the current rank separately.
    const isRanked = outcome.type === 'bid_accepted' && showsRanks(view)
    const you = isRanked ? (await bidder.http.auction(auctionId)).you : undefined
    const isNews = isRanked && you?.status === 'none'
    const reserve = target.isJson ? view.reserve : await readReserve(bidder.http, view, outcome, io)
    printOutcome(target, { ...view, reserve }, isNews ? { ...outcome, you } : outcome, io)
  } catch (error) {
    throw explainUnknownOutcome(error, view)
  } finally {
    bidder.session.close()
  }
}

/** The response to a bid does not say whether it has met the reserve. The bid stands even if this read fails. */
async function readReserve(
  http: HouseHttp,
  before: AuctionView,
  outcome: Outcome,
  io: Io,
): Promise<AuctionView['reserve']> {
  const isLeading = outcome.type === 'bid_accepted' && outcome.you.status === 'winning'
  if (!isLeading || before.reserve !== 'not_met') return before.reserve

  try {
    return (await http.auction(before.id)).reserve
  } catch {
    note(io, `warning: your bid may have met the reserve (check it: martillo auction show ${before.id})`)
    return before.reserve
  }
}

/** Lots wait ten minutes for a slow server, and so does a bid. A server that is down ends the session much sooner. */
const bidPatienceMs = 600_000
const slowBidMs = 10_000

/** Tells the user that a bid is still waiting, and lets Ctrl-C end the wait. */
function reportSlowBids(session: Session, io: Io): void {
  session.on('bid', ({ outcome }) => {
    const timer = setTimeout(
      () => note(io, 'no response yet; still trying (press Ctrl-C to stop)'),
      slowBidMs,
    )
    const stop = (): void => session.close()
    io.signal.addEventListener('abort', stop)

    const end = (): void => {
      clearTimeout(timer)
      io.signal.removeEventListener('abort', stop)
    }
    outcome.then(end, end)
  })
}

/** Says how to learn the outcome of a request that got no response. Returns any other error as it is. */
function explainUnknownOutcome(error: unknown, { formatTerms }: AuctionView): unknown {
  if (!(error instanceof ClientError) || error.code !== 'outcome_unknown') return error
  const { code, frameCode, requestId } = error

  // Each run makes a new commitment, so an earlier request id would not fit.
  const canRepeat = requestId && frameCode === undefined && formatTerms?.['revealForMs'] === undefined
  const repeat = canRepeat ? `, or repeat this command with --request-id ${requestId}` : ''
  const text = `no decision arrived, so the request may or may not have counted: check with martillo bids${repeat}`
  return new CliFailure(exitCodes.unreachable, text, { code, ...(canRepeat && { requestId }) })
}

async function openAsBidder(target: Target, name: string | undefined): Promise<Bidder> {
  // Behind a load balancer, an attempt may land on a frozen server and the next on a healthy one.
  const urgent = { isUrgent: true, firstAttemptsMax: 5, bidPatienceMs }
  const given = name === undefined ? target.givenToken : undefined
  const { token, session } =
    given === undefined
      ? await target.connectBidder(name, urgent)
      : { token: given, session: target.session(given, urgent) }

  await session.opened()
  return { session, http: target.http(token, { session }) }
}

function printOutcome(target: Target, view: AuctionView, outcome: Outcome, io: Io): void {
  if (target.isJson) printJson(io, outcome)
  const money = (amount: number): string => formatBid(amount, view)
  if (outcome.type === 'bid_accepted') {
    if (target.isJson) return
    const { price, askingBid, you } = outcome
    const limit = factsOfFormat(view.format).direction === 'falling' ? 'minimum' : 'maximum'
    const own = you.maxBid === undefined ? '' : `, your ${limit} is ${money(you.maxBid)}`
    const later = takesAdvanceBids(view) ? '; the room and written bids compete when the lot is called' : ''
    if (you.status === 'won') printLine(io, `sold to you for ${money(price)}`)
    else if (you.status === 'none') printLine(io, sealedText(view, you))
    else if (you.status === 'winning')
      printLine(io, `accepted: you are ${describeStanding(you.status, view, money(price))}${own}${later}`)
    else
      printLine(
        io,
        `accepted, but immediately outbid: the price is ${money(price)} and the asking bid is ${money(askingBid)}`,
      )
    return
  }
  throw new CliFailure(exitCodes.refused, refusalText(view, outcome))
}

function sealedText(view: AuctionView, { commitment, maxBid, rank }: Standing): string {
  const { id, status } = view
  if (rank !== undefined && maxBid !== undefined)
    return `accepted: your bid of ${formatBid(maxBid, view)} is now ranked ${rank}`
  if (commitment !== undefined)
    return `committed: your bid stays secret until you reveal it after the close (martillo reveal-bid ${id})`
  if (maxBid === undefined) return 'withdrawn'
  const amount = formatBid(maxBid, view)
  return status === 'scheduled'
    ? `saved until the lot opens: your maximum is ${amount}`
    : `sealed until the close: your bid is ${amount}`
}

function refusalText(
  view: AuctionView,
  { code, askingBid }: Extract<BidOutcome, { type: 'bid_rejected' }>,
): string {
  const words = rejections[code]?.title ?? code
  const asking = askingBid === undefined ? '' : `; the asking bid is ${formatBid(askingBid, view)}`
  const next = (): string => {
    if (isShortOfAskingBid(code) && askingBid !== undefined)
      return ` (try: martillo bid ${view.id} ${amountText(askingBid, view.currency)}${view.multiplier ? ` --multiplier ${view.multiplier}` : ''})`
    const saleId = lotOfId(view.id)?.saleId
    if (code === 'not_admitted' && saleId !== undefined)
      return ` (request a paddle, or see whether yours is approved: martillo sale enter ${saleId})`
    if (code === 'state_changed')
      return ` (the lot was edited; see it with: martillo auction show ${view.id})`
    if (code === 'over_limit') return ' (bid less, or ask the seller about a higher limit or a deposit)'
    if (code === 'limit_exceeded')
      return ' (the auction has reached its limit on bidders, or on bids per bidder)'
    return code === 'not_a_bidder' ? ' (bid without --token, or get one: martillo buyer add --name NAME)' : ''
  }
  return `refused: ${words}${asking}${next()}`
}
