/**
 * What a bench orders from its load process, and what that reports.
 *
 * Both sides of the channel of `fork` know only this. Invariant: plain data.
 */
import type { Spread } from '../report.ts'
import type { Dialect } from './frame-socket.ts'

/** Opens sessions: so many bidders, in turn at each server. */
export interface ConnectOrder {
  readonly order: 'connect'
  readonly urls: readonly string[]
  /** Issues the bidders' tokens; without it the sessions have none. */
  readonly operatorToken?: string
  readonly dialect?: Dialect
  readonly bidders: number
}

/** Opens one more session, which watches these auctions. */
export interface WatchOrder {
  readonly order: 'watch'
  readonly url: string
  readonly auctionIds: readonly string[]
}

/** Opens as many sessions as the best watched auction has watchers; the first of them watch the others too. */
export interface GatherOrder {
  readonly order: 'gather'
  readonly url: string
  readonly dialect?: Dialect
  readonly auctions: readonly { readonly id: string; readonly watchers: number }[]
}

/** Waits until nothing comes any more, and counts from then on. */
export interface SettleOrder {
  readonly order: 'settle'
}

/** What came since. */
export interface CountOrder {
  readonly order: 'count'
}

/** Bids rise in each auction, in the order in which they leave. */
export interface BidOrder {
  readonly order: 'bid'
  /** In turn. */
  readonly auctionIds: readonly string[]
  readonly ms: number
  /**
   * `inFlight`: each bid follows the answer to the one before, or, with `isTogether`, all leave at once when all before were
   * answered. `perSecond`: they leave when they are due, whatever was
   * answered, and waits count from that moment, so that a stall shows in all bids that it holds up.
   */
  readonly pace: Pace
}

export type Pace =
  | { readonly inFlight: number; readonly isTogether?: boolean }
  | { readonly perSecond: number }

/** Waits until so many of the watched auctions have ended. */
export interface EndsOrder {
  readonly order: 'ends'
  readonly count: number
}

/** Opens sessions of traders, in turn at each server, who follow their accounts. An even number. */
export interface TradersOrder {
  readonly order: 'traders'
  readonly urls: readonly string[]
  readonly operatorToken: string
  readonly traders: number
}

/** Each second order meets the one before. They leave when they are due. */
export interface TradeOrder {
  readonly order: 'trade'
  readonly perSecond: number
  readonly ms: number
}

/** Cancels what the last round has left. */
export interface ClearOrder {
  readonly order: 'clear'
}

/** Opens sessions of traders, each of whom places so many orders that rest. */
export interface QuoteOrder extends Omit<TradersOrder, 'order'> {
  readonly order: 'quote'
  readonly orders: number
}

/** All of those traders cancel all their orders at once. */
export interface CancelOrder {
  readonly order: 'cancel'
}

/** So many clients from one address. Each sends these frames, or they ask for these paths in turn, again and again. */
export interface StrangersOrder {
  readonly order: 'strangers'
  readonly url: string
  readonly count: number
  readonly frames?: readonly string[]
  /** With each answer the next frame is sent again. */
  readonly isRepeated?: boolean
  /** Each registers first, as anybody may. Otherwise they have no token. */
  readonly isRegistered?: boolean
  readonly paths?: readonly string[]
}

/** So many bidders at the first server, who know the others. Each bids on some of the auctions and watches them. */
export interface SaleroomOrder {
  readonly order: 'seat'
  readonly urls: readonly string[]
  readonly operatorToken: string
  readonly auctionIds: readonly string[]
  readonly bidders: number
  readonly lotsEach: number
}

/** Kills their server, and waits until they are back. */
export interface LoseOrder {
  readonly order: 'lose'
  readonly pid: number
}

export interface ReturnReport {
  /** Until all lots of a bidder were current again. */
  readonly current: Spread
  /** Until those who bid at once had their answers. */
  readonly bids: Spread
  readonly notBack: number
  /** Connections beyond one for each. */
  readonly furtherAttempts: number
  /** Frames that were answered with an error. */
  readonly refused: number
}

export type Order =
  | SaleroomOrder
  | LoseOrder
  | TradersOrder
  | TradeOrder
  | ClearOrder
  | QuoteOrder
  | CancelOrder
  | StrangersOrder
  | ConnectOrder
  | WatchOrder
  | BidOrder
  | EndsOrder
  | GatherOrder
  | SettleOrder
  | CountOrder

export interface CountReport {
  /** Messages, over all sessions. */
  readonly received: number
  readonly seconds: number
  /** Of the load process. */
  readonly cpuMs: number
}

export interface BidReport {
  /** From the first bid to the end of the order, in which answers are counted. */
  readonly seconds: number
  readonly sent: number
  /** Accepted, or refused by a rule of the auction: either is a committed command. */
  readonly committed: number
  readonly accepted: number
  readonly waits: Spread
  /** The longest time without an answer. */
  readonly silenceMsMax: number
  /** From the answer to a bid until the watcher saw it; 0 where it saw it first. */
  readonly seen: Spread
  /** Answers other than these, by code. */
  readonly refused: Readonly<Record<string, number>>
  readonly refusalWaits: Spread
  /** Bids that got no answer, also after the end. */
  readonly unanswered: number
  /** Sessions that the server closed. */
  readonly closed: number
  /** Of the load process. */
  readonly cpuMs: number
  /** How long after it was due a bid left, at most. */
  readonly lateMsMax: number
}

export interface TradeReport {
  readonly seconds: number
  readonly orders: number
  /** Of which both sides have a notice. */
  readonly trades: number
  /** From the moment when the later order was due until both sides have a notice. */
  readonly waits: Spread
  /** Trades of which a side has no notice, also after the end. */
  readonly withoutNotice: number
  readonly refused: Readonly<Record<string, number>>
  readonly closed: number
  readonly lateMsMax: number
  readonly cpuMs: number
}

export interface CancelReport {
  /** Until a trader has seen all its orders end. */
  readonly waits: Spread
  /** Orders whose end their trader has not seen. */
  readonly withoutNotice: number
  /** Errors by code; the request was sent again. */
  readonly refused: Readonly<Record<string, number>>
  readonly closed: number
}

export interface EndsReport {
  /** From the deadline of an auction to the moment that its end carries. */
  readonly decided: Spread
  /** From the deadline to the end's arrival at the watcher. */
  readonly seen: Spread
  /** How often a deadline moved; the last one counts. */
  readonly extended: number
}
