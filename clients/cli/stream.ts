/**
 * `martillo stream`: prints the events of a stream, and optionally follows it.
 *
 * Each event is printed once, even across reconnects. To resume later, pass the last cursor to `--after`.
 */
import type { Command } from 'commander'
import { asBidOn, type PricedLot } from '../../protocol/auctions/lot-prices.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { maskEvent } from '../../protocol/ledger/masked-subjects.ts'
import type { StreamEventBody } from '../../protocol/socket/server-frames.ts'
import { firstCursor, readStreamName } from '../../protocol/socket/streams.ts'
import type { FollowEvent } from '../core/index.ts'
import { formatAmount } from './amounts.ts'
import { type ExchangeEvent, exchangeEventText, isExchangeEvent } from './exchange-text.ts'
import { CliFailure, exitCodes, usageFailure } from './failure.ts'
import { type Io, note, printJson, printLine } from './io.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { eventText, momentText, ownEventText, plain } from './text.ts'
import { noteStates } from './watch.ts'

interface StreamOptions extends TargetOptions {
  readonly after?: string
  readonly follow?: true
  readonly as?: string
}

export function registerStreamVerb(program: Command, io: Io): void {
  withTargetOptions(
    program
      .command('stream')
      .description('print the events of an account, auction or book, completed sales, or the audit log')
      .argument(
        '<name>',
        'account, auction/ID, book/ID, sales, house (the audit log), or account/ID for another user',
      )
      .option(
        '--after <cursor>',
        'continue after this event; every event is printed with its cursor (--json)',
      )
      .option('--follow', 'keep printing new events, until Ctrl-C')
      .option('--as <name>', 'read as this named bidder'),
  )
    .addHelpText(
      'after',
      '\nExamples:\n  $ martillo stream sales --json\n  $ martillo stream account --as ana --follow',
    )
    .action((name: string, options: StreamOptions) => stream(new Target(options, io), name, options, io))
}

async function stream(target: Target, name: string, options: StreamOptions, io: Io): Promise<void> {
  if (readStreamName(name) === undefined)
    throw usageFailure(`not a stream: ${name} (account, auction/ID, book/ID, account/ID, sales or house)`)
  const token = options.as === undefined ? target.managingToken : (await target.bidder(options.as)).token
  const printer = new Printer(target, io)
  let after = options.after ?? firstCursor
  if (options.follow === true) {
    await follow(target, { name, token, after, printer }, io)
    return
  }
  for (let isEnd = false; !isEnd && !io.signal.aborted;) {
    const page = await target.http(token).stream(name, { after, limit: 1000 })
    if (page.removedUntil !== undefined) noteRemoved(io, page.removedUntil)
    for (const { cursor, event } of page.events) await printer.print(cursor, event)
    after = page.next
    isEnd = page.isEnd
  }
  if (!target.isJson) note(io, `continue with --after ${after}`)
}

function noteRemoved(io: Io, untilMs: number): void {
  note(io, `martillo: events up to ${momentText(untilMs)} have been deleted`)
}

interface Following {
  readonly name: string
  readonly token: string | undefined
  readonly after: string
  readonly printer: Printer
}

async function follow(target: Target, { after, name, printer, token }: Following, io: Io): Promise<void> {
  const session = target.session(token)
  let printed = Promise.resolve()
  try {
    await new Promise<void>((resolve, reject) => {
      session.on('state', noteStates(session, io))
      session.on('state', (state) => state.name === 'closed' && session.opened().catch(reject))
      const listener = (event: FollowEvent): void => {
        if (event.type === 'event')
          printed = printed.then(() => printer.print(event.cursor, event.event)).catch(reject)
        if (event.type === 'removed') noteRemoved(io, event.until)
        if (event.type === 'refused')
          reject(new CliFailure(exitCodes.refused, `refused: ${event.message}`, { code: event.code }))
      }
      session.follow(name, listener, after)
      io.signal.addEventListener('abort', () => resolve(), { once: true })
    })
    await printed
  } finally {
    session.close()
  }
}

/** Prints events. Events do not name their currency or units, so those are looked up from the auction or book. */
class Printer {
  readonly #target: Target
  readonly #io: Io
  readonly #lots = new Map<AuctionId, PricedLot>()
  /** The quote asset of each book, by book id. */
  readonly #quotes = new Map<string, string>()

  constructor(target: Target, io: Io) {
    this.#target = target
    this.#io = io
  }

  async print(cursor: string, event: StreamEventBody): Promise<void> {
    if (this.#target.isJson) printJson(this.#io, { cursor, event })
    else printLine(this.#io, await this.#lineOf(event))
  }

  async #lineOf(event: StreamEventBody): Promise<string> {
    const at = momentText(event.serverTime)
    switch (event.type) {
      case 'act_done': {
        const { act, actor, object, reason, role } = maskEvent(event)
        const who = actor === undefined ? `the ${role}` : `${role} ${plain(actor)}`
        const what = `${plain(act)}${object === undefined ? '' : ` ${plain(object)}`}`
        return `${at}  ${who}: ${what}${reason === undefined ? '' : ` (${plain(reason)})`}`
      }
      case 'history_removed': {
        const { auctions, endedUntil } = event
        return `${at}  the server: removed the history of ${auctions} auctions that ended by ${momentText(endedUntil)}`
      }
      case 'sale_made': {
        const { auctionId, currency, hammerPrice, sellerId, winnerId } = event
        const price = formatAmount(hammerPrice, currency)
        return `${at}  ${auctionId}: sold by ${plain(sellerId)} to ${plain(winnerId)} for ${price}`
      }
      case 'sale_undone': {
        const { auctionId, currency, hammerPrice, winnerId } = event
        return `${at}  ${auctionId}: the sale to ${plain(winnerId)} for ${formatAmount(hammerPrice, currency)} is void`
      }
      case 'deposit_forfeited': {
        const { auctionId, currency, deposit, payerId } = event
        return `${at}  ${auctionId}: ${plain(payerId)} did not reveal their bid and forfeits ${formatAmount(deposit, currency)}`
      }
      case 'deposit_recorded': {
        const { amount, bidderId, currency, kind, reference, saleId } = event
        const what = `deposit of ${formatAmount(amount, currency)} ${kind}`
        return `${at}  ${saleId}: ${plain(bidderId)}, ${what} (${plain(reference)})`
      }
      case 'lot_changed':
        return `${at}  lot ${plain(event.lot)}: ${event.status}`
      case 'sale_edited':
        return `${at}  sale edited to version ${event.version}: ${plain(event.fields.join(', '))}`
      case 'lot_edited':
        return `${at}  lot ${plain(event.lot)}: edited to version ${event.version}`
      case 'announced': {
        const what = event.kind === 'fair_warning' ? 'fair warning: ' : ''
        return `${at}  ${event.lot === '' ? 'everyone' : `lot ${plain(event.lot)}`}: ${what}${plain(event.text)}`
      }
      case 'outbid':
      case 'won':
      case 'lost':
      case 'ranked':
      case 'offer_made':
      case 'reveal_due':
      case 'terms_corrected':
      case 'leading':
        return `${at}  ${event.auctionId}: ${ownEventText(event, await this.#findLot(event.auctionId))}`
      default:
        if (isExchangeEvent(event)) return `${at}  ${exchangeEventText(event, await this.#quoteOf(event))}`
        if (event.type === 'auction_edited') this.#lots.delete(event.auctionId)
        return eventText(event, await this.#findLot(event.auctionId))
    }
  }

  async #quoteOf(event: ExchangeEvent): Promise<string> {
    if (event.type === 'funds_moved') return ''
    const known = this.#quotes.get(event.bookId)
    if (known !== undefined) return known
    const { quote } = await this.#target.http().book(event.bookId, 0)
    this.#quotes.set(event.bookId, quote)
    return quote
  }

  async #findLot(auctionId: AuctionId): Promise<PricedLot> {
    const known = this.#lots.get(auctionId)
    if (known !== undefined) return known
    const lot = asBidOn(await this.#target.http().auction(auctionId))
    this.#lots.set(auctionId, lot)
    return lot
  }
}
