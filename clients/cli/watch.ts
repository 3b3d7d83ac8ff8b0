/**
 * `martillo watch`: follows auctions until they end.
 *
 * In line-by-line output, each event is printed once and in order, even across reconnects. If the server
 * could not replay missed events, a line says so.
 */

import type { Command } from 'commander'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import { asBidOn, type PricedLot } from '../../protocol/auctions/lot-prices.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { findStanding, isEnded, type Session, type SessionState, type WatchEvent } from '../core/index.ts'
import { CliFailure, exitCodes } from './failure.ts'
import { type Io, note, printJson, printLine } from './io.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { auctionText, eventText, ownEventText, standingText } from './text.ts'
import { readAuctionId } from './values.ts'
import type { WatchedLot } from './watch-screen.ts'

interface WatchOptions extends TargetOptions {
  readonly as?: string
  readonly lines?: true
}

const redrawMs = 200
/** Shorter interruptions are not reported in line-by-line output. */
const staleAfterMs = 400

export function registerWatchVerb(program: Command, io: Io): void {
  withTargetOptions(
    program
      .command('watch')
      .description('follow auctions until they end: a live table on a terminal, lines in a pipe')
      .argument('<id...>', 'ids of the auctions')
      .option('--lines', 'print one line per event, even on a terminal')
      .option('--as <name>', 'watch as this named bidder, instead of the one that `martillo bid` uses'),
  )
    .addHelpText(
      'after',
      '\nExamples:\n  $ martillo watch SALE:1 SALE:2 SALE:3\n  $ martillo watch ID --json',
    )
    .action((ids: string[], options: WatchOptions) => watch(new Target(options, io), ids, options, io))
}

type Seen = Exclude<WatchEvent, { type: 'refused' }>

interface Display {
  seen(event: Seen): void
  current?(id: AuctionId, isCurrent: boolean): void
  end?(): void
}

async function watch(target: Target, texts: readonly string[], options: WatchOptions, io: Io): Promise<void> {
  const ids = [...new Set(texts.map(readAuctionId))]
  const given = options.as === undefined ? target.givenToken : (await target.bidder(options.as)).token
  let token = given ?? (await target.keptToken(undefined))
  // Anybody may watch, so a stored token that is no longer valid must not end the command.
  const renewToken = async (): Promise<boolean> => {
    if (given !== undefined || token === undefined) return false
    note(io, "warning: the stored bidder's token is not valid; watching anonymously")
    token = undefined
    return true
  }
  const isLive =
    io.stdout.isTTY === true && io.env['TERM'] !== 'dumb' && !target.isJson && options.lines !== true
  const screen = isLive ? await import('./watch-screen.ts') : undefined
  const session = target.session(undefined, {
    token: () => token,
    renewToken,
    ...(token !== given && { firstAttemptsMax: 2 }),
  })
  const watching = { ids, io, session, target, token: given }
  const display = screen === undefined ? lineDisplay(watching) : tableDisplay(watching, screen)
  try {
    await untilEnded(session, ids, io.signal, display)
  } finally {
    display.end?.()
    session.close()
  }
}

/** Resolves when all auctions have ended, or on Ctrl-C. Rejects when one is refused or the session ends. */
export function untilEnded(
  session: Session,
  ids: readonly AuctionId[],
  signal: AbortSignal,
  display: Display,
): Promise<void> {
  const running = new Set(ids)
  return new Promise((resolve, reject) => {
    const onWatch = (event: WatchEvent): void => {
      if (event.type === 'refused') {
        reject(new CliFailure(exitCodes.refused, `refused: ${event.message}`, { code: event.code }))
        return
      }
      display.seen(event)
      // A sealed bid's result follows the close.
      if (isEnded(event.auction) && findStanding(event.auction) !== 'bid') running.delete(event.auction.id)
      else running.add(event.auction.id)
      if (running.size === 0) resolve()
    }
    for (const id of ids) session.watch(id, onWatch, (isCurrent) => display.current?.(id, isCurrent))
    session
      .opened()
      .then(
        () => session.on('state', (state) => state.name === 'closed' && session.opened().catch(reject)),
        reject,
      )
    if (signal.aborted || ids.length === 0) resolve()
    signal.addEventListener('abort', () => resolve(), { once: true })
  })
}

interface Watching {
  readonly ids: readonly AuctionId[]
  readonly io: Io
  readonly session: Session
  readonly target: Target
  readonly token: string | undefined
}

function lineDisplay({ ids, io, session, target }: Watching): Display {
  const lots = new Map<AuctionId, PricedLot>()
  const stale = new Set<AuctionId>()
  const staleTimers = new Map<AuctionId, NodeJS.Timeout>()
  const toldStandings = new Map<AuctionId, string>()
  let hasEnded = false
  const print = (frame: { readonly auctionId: AuctionId }, text: () => string): void => {
    if (target.isJson) printJson(io, frame)
    else printLine(io, ids.length > 1 ? `${frame.auctionId}  ${text()}` : text())
  }
  session.on('state', noteStates(session, io))
  session.on('private', (frame) => {
    // In text, the watch's standing says what these events say.
    const isStanding = 'you' in frame && frame.type !== 'ranked'
    if (ids.includes(frame.auctionId) && (target.isJson || !isStanding))
      print(frame, () => `you: ${ownEventText(frame, lots.get(frame.auctionId))}`)
  })
  const printStanding = (auction: AuctionView): void => {
    const standing = auction.outcome ? JSON.stringify(auction.outcome) : findStanding(auction)
    // A leader also hears when the reserve is met.
    const news = standing === 'leading' ? `${standing} ${auction.reserve}` : standing
    const told = toldStandings.get(auction.id)
    toldStandings.set(auction.id, news)
    // The first snapshot has a line for the standing.
    if (told === undefined || told === news || target.isJson) return
    const text = standingText(auction) ?? (standing === 'none' ? 'have no bid' : undefined)
    if (text !== undefined) print({ auctionId: auction.id }, () => `you: ${text}`)
  }
  return {
    seen(event) {
      const lot = asBidOn(event.auction)
      lots.set(event.auction.id, lot)
      if (event.type === 'event') print(event.event, () => eventText(event.event, lot))
      else if (target.isJson || !event.isRefresh) printSnapshot(target, event, session.serverNowMs(), io)
      printStanding(event.auction)
    },
    current(id, isCurrent) {
      clearTimeout(staleTimers.get(id))
      if (isCurrent && stale.delete(id)) note(io, `${id} is up to date again`)
      if (isCurrent || hasEnded) return

      const warn = (): void => {
        stale.add(id)
        note(io, `warning: ${id} may be out of date`)
      }
      staleTimers.set(id, setTimeout(warn, staleAfterMs))
    },
    end() {
      hasEnded = true
      for (const timer of staleTimers.values()) clearTimeout(timer)
    },
  }
}

function tableDisplay(
  { ids, io, session, target, token }: Watching,
  screen: typeof import('./watch-screen.ts'),
): Display {
  const lots = new Map<AuctionId, WatchedLot>(ids.map((id) => [id, { prices: [], isCurrent: true }]))
  const http = target.http(token, { session })
  const show = screen.watchScreen(io)
  const draw = (): void => show([...lots.values()], session.serverNowMs())
  const timer = setInterval(draw, redrawMs)
  // Earlier prices are an extra: if they cannot be read, the table is still right without them.
  const ignore = (): void => undefined
  async function addEarlierPrices(lot: WatchedLot, { id, seq }: AuctionView): Promise<void> {
    const { bids } = await http.bids(id, { after: Math.max(0, seq - 2 * screen.sparkLength) })
    const earlier = bids.filter((bid) => bid.seq <= seq).map(({ price }) => price)
    lot.prices = [...earlier, ...lot.prices].slice(-screen.sparkLength)
  }
  return {
    seen(event) {
      const { auction } = event
      const lot = lots.get(auction.id) as WatchedLot
      const before = lot.view
      lot.view = auction
      if (before === undefined) addEarlierPrices(lot, auction).catch(ignore)
      if (event.type === 'event' && event.event.type === 'bid_placed')
        lot.prices = [...lot.prices, event.event.price].slice(-screen.sparkLength)
    },
    current: (id, isCurrent) => Object.assign(lots.get(id) as WatchedLot, { isCurrent }),
    end() {
      clearInterval(timer)
      draw()
    },
  }
}

function printSnapshot(
  target: Target,
  event: Extract<WatchEvent, { type: 'snapshot' }>,
  nowMs: number,
  io: Io,
): void {
  if (target.isJson) {
    printJson(io, { type: 'snapshot', missed: event.missed, auction: event.auction })
    return
  }
  if (event.missed) printLine(io, 'some events were missed; the auction is now:')
  printLine(io, auctionText(event.auction, nowMs))
}

/** Returns a listener that reports a lost connection and its recovery, but not the attempts in between. */
export function noteStates(session: Session, io: Io): (state: SessionState) => void {
  let former: SessionState['name'] | undefined
  return ({ name, reason }) => {
    if (name === 'reconnecting' && name !== former)
      note(io, `disconnected from the server (${reason.replaceAll('_', ' ')}); reconnecting`)
    else if (name === 'open') note(io, `connected to ${session.url}`)
    former = name
  }
}
