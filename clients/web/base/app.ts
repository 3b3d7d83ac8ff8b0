/**
 * What every view gets: session, HTTP, identity, time, and messages to the reader.
 * Invariant: a new identity means a new session; the views of the old one are removed before.
 */
import {
  ClientError,
  connect as connectTo,
  type HouseHttp,
  type Keep,
  ProblemError,
  platformClock,
  randomBytes,
  SealedBids,
  type Session,
} from '../../core/index.ts'
import type { Identity } from './identity.ts'
import { t } from './text.ts'
import { Ticker } from './ticker.ts'
import { sentenceOf } from './words.ts'

export type Tone = 'good' | 'bad' | 'plain'

export interface App {
  readonly session: Session
  readonly http: HouseHttp
  /** Those that this browser hides from the house. */
  readonly sealedBids: SealedBids
  readonly identity: Identity | undefined
  readonly ticker: Ticker
  /** The address of the view from which the reader went to sign in. */
  readonly cameFrom?: string | undefined
  /** Signs in with a token and goes to `next`, by default `cameFrom`; `false` where it is no token. */
  signIn(token: string, name?: string, next?: string): boolean
  /**
   * Signs in with the result of a request that may end the current session, as the first verification of an address does.
   * That session's end is not reported to the reader.
   */
  signInWith(
    request: Promise<{ readonly token: string; readonly name?: string }>,
    next?: string,
  ): Promise<void>
  signOut(): void
  /** Changes the name that the pages show for the reader. */
  rename(name: string): void
  /** A line that appears for a few seconds and is read out. */
  say(text: string, tone: Tone): void
  /** Asks before what cannot be taken back; resolves with whether the deed is wanted. */
  ask(question: string, deed: string): Promise<boolean>
  go(hash: string): void
}

/** What shows one auction needs no more, so that it can be in somebody else's page. */
export type LotApp = Omit<App, 'signIn' | 'signInWith' | 'signOut' | 'rename'>

/** A view that is on the page; `leave` ends its watches and timers. */
export interface View {
  readonly element: HTMLElement
  readonly title: string
  leave(): void
}

export interface HouseOptions {
  readonly url: string
  /** Absent: somebody who only watches. */
  readonly identity: Identity | undefined
  /** Has the bids that are hidden from the house. */
  readonly keep: Keep
  /** Gives another token of the same reader when the house no longer accepts the last one; absent: it has to sign in again. */
  readonly renewToken?: () => Promise<string | undefined>
  /** The latest token of the same reader, if it can be renewed before the server refuses it. */
  readonly currentToken?: () => string | undefined
}

/** The parts of an `App` that belong to one identity. */
export function connect({ currentToken, identity, keep, renewToken, url }: HouseOptions) {
  let token = identity?.token
  const renew = async (): Promise<boolean> => {
    const next = await renewToken?.()
    if (next === undefined || next === token) return false
    token = next
    return true
  }
  const { http, session } = connectTo(url, { token: () => currentToken?.() ?? token, renewToken: renew })
  const ticker = new Ticker(
    platformClock,
    () => session.serverNowMs(),
    () => document.hidden,
  )
  const sealedBids = new SealedBids({ session, http, keep, randomBytes })
  return { session, http, sealedBids, ticker, identity }
}

export type Connected = ReturnType<typeof connect>

/** Tells the connection of the moment what the browser says of the page and of the network; returns how to stop. */
export function heedBrowser(current: () => Connected | undefined): () => void {
  const ending = new AbortController()
  const { signal } = ending
  const seen = (): void => {
    current()?.ticker.refresh()
    // Timers of a hidden page are late, and its machine may have slept.
    if (!document.hidden) current()?.session.networkChanged(true)
  }
  document.addEventListener('visibilitychange', seen, { signal })
  window.addEventListener('online', () => current()?.session.networkChanged(true), { signal })
  window.addEventListener('offline', () => current()?.session.networkChanged(false), { signal })
  return () => ending.abort()
}

/** The page's own sentence for these codes fits only one of their causes, so the server's detail is shown. */
const codesWithManyCauses: ReadonlySet<string> = new Set([
  'field_invalid',
  'terms_invalid',
  'limit_exceeded',
  'state_changed',
  'bid_binding',
  'not_admitted',
  'over_limit',
  'own_auction',
  'already_leading',
  'bidder_blocked',
  'amount_invalid',
  'auction_exists',
  'exists_already',
])

/** What went wrong, as a sentence for the reader. */
export function sentenceFor(error: unknown): string {
  if (error instanceof ProblemError) {
    const { code, detail } = error.problem
    return codesWithManyCauses.has(code) && detail !== undefined
      ? t`The request failed: ${detail}.`
      : sentenceOf(code)
  }
  if (error instanceof ClientError) {
    if (error.code === 'unreachable') return t`Cannot reach the server. Check your connection.`
    if (error.code === 'outcome_unknown') return sentenceOf('outcome_unknown')
    if (error.code === 'frame_refused' && error.frameCode !== undefined) return sentenceOf(error.frameCode)
    return t`The server sent an unexpected response. Please reload the page.`
  }
  throw error
}
