/**
 * The `App` that every view receives: session, HTTP client, identity, clock, and messages to the reader.
 *
 * A new identity gets a new session. The views of the old session are removed first.
 */

import {
  ClientError,
  type HouseHttp,
  type Keep,
  LiveStore,
  ProblemError,
  SealedBids,
  Session,
  type Transport,
} from '../../core/index.ts'
import { platform, platformClock, platformTransport, randomBytes } from '../../core/platform.ts'
import type { Identity } from './identity.ts'
import { MissingCodeError, reloadReason } from './load-code.ts'
import { StorageBlockedError } from './storage.ts'
import { t } from './text.ts'
import { Ticker } from './ticker.ts'
import type { Question } from './ui/question.ts'
import { sentenceOf } from './words.ts'

export type Tone = 'good' | 'bad' | 'plain'

export interface App {
  readonly session: Session
  readonly http: HouseHttp
  /** Components read from it with `useLive`. */
  readonly live: LiveStore
  /** The sealed bids that this browser keeps secret from the server until they are revealed. */
  readonly sealedBids: SealedBids
  readonly identity: Identity | undefined
  readonly ticker: Ticker
  /** The address of the view from which the reader went to sign in. */
  readonly cameFrom?: string | undefined
  /** Whether the reader's session has ended without their signing out, so that they already have an account. */
  readonly hasSessionEnded?: boolean
  /** The address of the office page that was shown last. */
  readonly lastOfficePage?: string | undefined
  /**
   * Signs in with a token and goes to `next`, by default `cameFrom`. Returns `false` if the text is not a
   * token.
   */
  signIn(token: string, name?: string, next?: string): boolean
  /**
   * Signs in with the result of a request that may end the current session, as the first verification of an address does.
   * That session's end is not reported to the reader.
   */
  signInWith(
    request: Promise<{ readonly token: string; readonly name?: string } | undefined>,
    next?: string,
  ): Promise<void>
  signOut(): void
  /** Changes the name that the pages show for the reader. */
  rename(name: string): void
  /** Shows a toast for a few seconds. Screen readers announce it. */
  say(text: string, tone: Tone): void
  /** Asks for confirmation of an irreversible action. `deed` labels the confirm button. */
  ask(question: Question, deed: string): Promise<boolean>
  go(hash: string): void
}

/** The part of `App` that a single auction needs, so that the auction can be embedded in another site. */
export type LotApp = Omit<App, 'signIn' | 'signInWith' | 'signOut' | 'rename'>

export interface HouseOptions {
  readonly url: string
  /** Absent for an anonymous visitor. */
  readonly identity: Identity | undefined
  /** Stores the sealed bids that are kept secret from the server. */
  readonly keep: Keep
  /**
   * Returns a new token for the same reader when the server refuses the current one. Without it, the reader
   * must sign in again.
   */
  readonly renewToken?: () => Promise<string | undefined>
  /** The latest token of the same reader, if it can be renewed before the server refuses it. */
  readonly currentToken?: () => string | undefined
  /** See `HouseHttpOptions`. */
  readonly beforeWrite?: (path: string, body: unknown) => void
  /** See `SessionOptions`. */
  readonly fallback?: (url: string) => Promise<Transport>
  /** The session that this one replaces. It may have moved away from `url`, whose server may be gone. */
  readonly before?: Session | undefined
  /** The deployment's other servers, if they are known before `url` has answered. */
  readonly otherUrls?: readonly string[]
}

let unconfirmedCount = 0

/** Returns a function that says whether any response since this call was marked as possibly stale. */
export function watchForStaleReads(): () => boolean {
  const count = unconfirmedCount
  return () => unconfirmedCount > count
}

/** The parts of an `App` that belong to one identity. */
export function connect({
  before,
  beforeWrite,
  currentToken,
  fallback,
  identity,
  keep,
  otherUrls = [],
  renewToken,
  url,
}: HouseOptions) {
  let token = identity?.token
  const renew = async (): Promise<boolean> => {
    const next = await renewToken?.()
    if (next === undefined || next === token) return false
    token = next
    return true
  }
  const common = { ...platform, url: before?.url ?? url, token: () => currentToken?.() ?? token }
  const session = new Session({
    ...common,
    transport: platformTransport(),
    otherUrls: [...(before?.otherUrls ?? otherUrls), url],
    renewToken: renew,
    batches: true,
    ...(fallback && { fallback }),
  })
  const onPossiblyStale = (): void => {
    unconfirmedCount += 1
  }
  const live = new LiveStore({ ...common, session, showsBidsFromFrames: true, onPossiblyStale, beforeWrite })
  const { http } = live
  const ticker = new Ticker(
    platformClock,
    () => session.serverNowMs(),
    () => document.hidden,
  )
  // After a sleep, the time is corrected as the session becomes live.
  session.on('live', () => ticker.refresh())
  const sealedBids = new SealedBids({ session, http, keep, randomBytes })
  return { session, http, live, sealedBids, ticker, identity }
}

export type Connected = ReturnType<typeof connect>

/**
 * Passes the browser's visibility and network events to the current connection. Returns a function that stops
 * this.
 */
export function heedBrowser(current: () => Connected | undefined): () => void {
  const ending = new AbortController()
  const { signal } = ending
  const pauseIfHidden = (): void => current()?.live.setPaused(document.hidden)
  const seen = (): void => {
    current()?.ticker.refresh()
    pauseIfHidden()
    // A hidden page's timers fire late, and the device may have been asleep.
    if (!document.hidden) current()?.session.networkChanged(true)
  }
  document.addEventListener('visibilitychange', seen, { signal })
  window.addEventListener('online', () => current()?.session.networkChanged(true), { signal })
  window.addEventListener('offline', () => current()?.session.networkChanged(false), { signal })
  pauseIfHidden()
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

export const describeMissingCode = (): string =>
  reloadReason.peek() === 'upgraded'
    ? t`This site has been updated. Please reload the page.`
    : t`Part of this page is missing. Please reload the page.`

/** What went wrong, as a sentence for the reader. */
export function sentenceFor(error: unknown): string {
  if (error instanceof ProblemError) {
    const { code, detail } = error.problem
    // A seller's standing can refuse them in their own sale, where the usual sentence would be false.
    const isPlatforms =
      (code === 'not_the_seller' || code === 'role_missing') && detail?.includes('marketplace')
    return (codesWithManyCauses.has(code) || isPlatforms) && detail !== undefined
      ? t`The request failed: ${detail}.`
      : sentenceOf(code)
  }
  if (error instanceof MissingCodeError) return describeMissingCode()
  if (error instanceof StorageBlockedError)
    return t`This browser blocks storage, so it cannot keep your secret bid. Allow cookies for this site, or use another browser.`
  if (error instanceof ClientError) {
    if (error.code === 'unreachable' || error.code === 'not_placed')
      return t`Cannot reach the server. Check your connection.`
    if (error.code === 'outcome_unknown')
      return t`No confirmation has arrived. Check the result before you try again.`
    if (error.code === 'frame_refused' && error.frameCode !== undefined) return sentenceOf(error.frameCode)
    return t`The server sent an unexpected response. Please reload the page.`
  }
  throw error
}
