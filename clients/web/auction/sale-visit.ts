/**
 * Tracks one sale for the reader: its terms, its events and the reader's paddle.
 *
 * While the sale is unpublished or the paddle is not approved, the server pushes the change.
 * Source: docs/reference/protocol.md, "Sales"; spec PADDLE1, PADDLE4, SALE5.
 */

import { signal } from '@preact/signals'
import type { SaleId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import type { PaddleBody, SaleBody } from '../../../protocol/sales/sale-answers.ts'
import type { StreamEventBody } from '../../../protocol/socket/server-frames.ts'
import { type BidOutcome, ProblemError, type Session } from '../../core/index.ts'
import { acceptConditions } from '../../core/live-sales.ts'
import { type LotApp, sentenceFor } from '../base/app.ts'
import { onOwnChange } from '../base/rereading.ts'
import { dropAllShared, dropShared, findShared, type Share, share } from '../base/shared.ts'
import { t } from '../base/text.ts'
import { lacksAcceptance } from './paddle-words.ts'

/** How often staff read a draft again, and how soon a failed read is retried. */
const lookAgainMs = 4_000
/** How long the first read of the paddle waits for the socket. */
const socketWaitMs = 1_000
/** Long enough for the next page to load its code on a slow network, and take a visit over. */
const handOverMs = 10_000

/** Signing in replaces the page. The new page's visit requests the paddle for the sale that is noted here. */
let entryAfterSignIn: SaleBody | undefined

/** Call this just before signing in a guest who has accepted the conditions of `sale`. */
export function enterAfterSignIn(sale: SaleBody): void {
  entryAfterSignIn = sale
}

export type SaleEvent = Extract<StreamEventBody, { readonly saleId: SaleId; readonly lot: string }>

export interface SaleListener {
  /** Called when the terms or the paddle are loaded or change. */
  readonly changed?: () => void
  readonly happened: (event: SaleEvent) => void
  /** The listener can do without most lot events when many come together. */
  readonly isBrief?: boolean
}

export class SaleVisit {
  readonly saleId: SaleId
  readonly #sale = signal<SaleBody | null | undefined>(undefined)
  readonly #paddle = signal<PaddleBody | null | undefined>(undefined)
  readonly #app: LotApp
  readonly #listener: SaleListener
  readonly #ends: readonly (() => void)[]
  #stopFollowing: () => void
  #hasLeft = false
  #isLooking = false
  #isLookDue = false
  #isSaleStale = false
  #hasFailed = false
  /** Settles when changes of the paddle are reported, or after `socketWaitMs`. A read before that has to be repeated. */
  readonly #listening: Promise<void> | undefined
  /** A read of the sale that the page has started beside this visit. It replaces the visit's first read. */
  offered: Promise<SaleBody | undefined> | undefined
  #hasReadSale = false
  readonly #awaited = new Map<string, () => void>()

  constructor(app: LotApp, saleId: SaleId, listener: SaleListener) {
    this.#app = app
    this.saleId = saleId
    this.#listener = listener
    // A session has one follower for each stream.
    dropShared(app.session, `visit/${saleId}`)
    const timer = window.setInterval(() => {
      if (!document.hidden && (this.#hasFailed || this.sale?.draft)) this.look(true)
    }, lookAgainMs)
    this.#stopFollowing = this.#follow()
    let onListening = (): void => undefined
    if (this.#isBidder && !app.session.isLive)
      this.#listening = new Promise((resolve) => {
        onListening = resolve
        setTimeout(resolve, socketWaitMs)
      })
    const onPaddles = (): void => {
      this.look()
      onListening()
    }
    this.#ends = [
      () => window.clearInterval(timer),
      () => this.#stopFollowing(),
      ...(this.#isBidder ? [onOwnChange(app.session, 'paddles', app.identity?.id ?? '', onPaddles)] : []),
      app.session.on('private', ({ auctionId, type }) => {
        const matters = this.#hasLimit || (type !== 'lost' && type !== 'outbid') || Boolean(this.paddle?.won)
        if (matters && lotOfId(auctionId)?.saleId === saleId) this.look(type === 'terms_corrected')
      }),
    ]
    this.look()
  }

  /** `null` if the sale does not exist, and `undefined` until the server has responded. Backed by a signal. */
  get sale(): SaleBody | null | undefined {
    return this.#sale.value
  }

  /** `null` if the reader has no paddle. `undefined` while loading, or if the reader is not a bidder. Backed by a signal. */
  get paddle(): PaddleBody | null | undefined {
    return this.#paddle.value
  }

  /** Whether the reader may bid on the sale's lots. The lots of a removed sale are ordinary auctions. */
  get isAdmitted(): boolean {
    const { paddle, sale } = this
    return (
      sale === null || (sale !== undefined && paddle?.status === 'approved' && !lacksAcceptance(sale, paddle))
    )
  }

  /** Reads the paddle again, because what the bidder owes may have changed. `withSale` reads the sale's terms too. */
  look(withSale = false): void {
    this.#isSaleStale ||= withSale
    this.#isLookDue = true
    if (!this.#isLooking) void this.#lookWhileDue()
  }

  /** A bid may have changed what is left of the limit, or show that the bidder is no longer admitted. */
  noteOutcome(outcome: BidOutcome): void {
    if (outcome.type === 'bid_rejected') {
      if (outcome.code !== 'bid_too_low') this.look(true)
    } else if (this.#hasLimit || outcome.you.status === 'none') this.look()
  }

  /** Call when another page takes the visit over. */
  lookIfUnsure(): void {
    const isStaff = this.sale?.auctioneers !== undefined
    if (!this.#isLooking && (isStaff || this.#hasLimit || !this.isAdmitted)) this.look(isStaff)
  }

  /** Requests a paddle, accepts the conditions that the reader saw in `seen`, and shows any refusal to the reader. */
  async enter(seen = this.sale): Promise<void> {
    const { http } = this.#app
    const isChanged = (error: unknown): boolean =>
      error instanceof ProblemError && error.problem.code === 'state_changed'
    const request =
      seen?.conditions === undefined
        ? http.enterSale(this.saleId)
        : acceptConditions(http, this.saleId, seen.conditionsVersion).catch((error: unknown) => {
            // An upgraded deployment cannot record an acceptance until the feature is on. Its sales have no mode.
            if (seen.mode !== undefined || isChanged(error)) throw error
            return http.enterSale(this.saleId)
          })
    try {
      this.#learn({ paddle: await request })
    } catch (error) {
      if (this.#hasLeft) return
      this.#app.say(
        isChanged(error)
          ? t`The conditions of sale have just changed. Please read them again.`
          : sentenceFor(error),
        'bad',
      )
      if (isChanged(error)) this.look(true)
    }
  }

  leave(): void {
    this.#hasLeft = true
    for (const end of [...this.#ends, ...this.#awaited.values()]) end()
  }

  #follow(): () => void {
    return this.#app.session.follow(
      `sale/${this.saleId}`,
      (heard) => {
        if (heard.type === 'event' && 'lot' in heard.event) this.#listener.happened(heard.event)
        else if (heard.type === 'event') this.look(true)
        // The deployment was restored from a backup, so the page's state is invalid and the view starts again.
        if (heard.type === 'refused' && heard.code === 'cursor_unknown') {
          dropAllShared(this.#app.session)
          this.#app.go(location.hash)
        }
      },
      undefined,
      { brief: this.#listener.isBrief === true },
    )
  }

  get #hasLimit(): boolean {
    return this.#paddle.peek()?.limit !== undefined
  }

  /** Listens for a change that the sale's stream does not report, for as long as it is awaited. */
  #await(kind: 'sale' | 'paddle', isAwaited: boolean): void {
    if (!isAwaited) {
      this.#awaited.get(kind)?.()
      this.#awaited.delete(kind)
    } else if (!this.#awaited.has(kind))
      this.#awaited.set(
        kind,
        this.#app.session.listen(kind, this.saleId, (value) => value && this.look(kind === 'sale')),
      )
  }

  get #isBidder(): boolean {
    return this.#app.identity?.roles.includes('bidder') === true
  }

  async #lookWhileDue(): Promise<void> {
    this.#isLooking = true
    while (this.#isLookDue && !this.#hasLeft) {
      this.#isLookDue = false
      this.#hasFailed = false
      try {
        const isStale = this.#isSaleStale
        this.#isSaleStale = false
        if (this.#sale.peek() == null || isStale) this.#learn({ sale: await this.#readSale() })
        if (this.#isBidder && entryAfterSignIn?.id === this.saleId) {
          const seen = entryAfterSignIn
          entryAfterSignIn = undefined
          await this.enter(seen)
          if (this.paddle !== undefined) continue
        }
        await this.#listening
        if (this.#hasLeft) break
        // The next read covers every change so far.
        this.#isLookDue = this.#isSaleStale
        if (this.#isBidder) this.#learn({ paddle: await this.#app.http.paddle(this.saleId) })
      } catch (error) {
        this.#failed(error)
      }
    }
    this.#isLooking = false
  }

  async #readSale(): Promise<SaleBody> {
    // Lets the rest of the page start, which may offer the sale.
    await Promise.resolve()
    const offered = this.#hasReadSale ? undefined : this.offered
    this.#hasReadSale = true
    return (await offered) ?? (await this.#app.http.sale(this.saleId))
  }

  #failed(error: unknown): void {
    const code = error instanceof ProblemError ? error.problem.code : undefined
    if (code === 'sale_not_found') this.#learn({ sale: null })
    else if (code === 'not_admitted') this.#learn({ paddle: null })
    else {
      // The masthead shows a lost connection, and the timer retries. `sentenceFor` rethrows programming errors.
      sentenceFor(error)
      this.#hasFailed = true
    }
  }

  #learn(news: { readonly sale?: SaleBody | null; readonly paddle?: PaddleBody | null }): void {
    if (this.#hasLeft) return
    if (news.sale?.draft === false && (this.sale === null || this.sale?.draft)) {
      // The stream of a sale that was not published yet has been refused.
      this.#stopFollowing()
      this.#stopFollowing = this.#follow()
    }
    if (news.sale !== undefined) this.#sale.value = news.sale
    if (news.paddle !== undefined) this.#paddle.value = news.paddle
    this.#await('sale', this.sale === null || Boolean(this.sale?.unpublishedLots))
    this.#await('paddle', this.paddle != null && !this.isAdmitted)
    this.#listener.changed?.()
  }
}

/** The visit that a guest's pages of one sale hand on to each other. */
export function shareVisit(
  app: LotApp,
  saleId: SaleId,
  happened: SaleListener['happened'],
): Share<SaleVisit> {
  const { release, value } = share(app.session, `visit/${saleId}`, () => {
    const listeners = new Set<SaleListener['happened']>()
    const visit = new SaleVisit(app, saleId, {
      isBrief: true,
      happened(event) {
        for (const listener of listeners) listener(event)
      },
    })
    return { visit, listeners, leave: () => visit.leave() }
  })
  value.listeners.add(happened)
  value.visit.lookIfUnsure()
  return {
    value: value.visit,
    release() {
      value.listeners.delete(happened)
      release(handOverMs)
    },
  }
}

/** Saves a visit that has just been shared its first request. */
export function offerSale(session: Session, saleId: SaleId, sale: SaleVisit['offered']): void {
  const shared = findShared(session, `visit/${saleId}`) as { readonly visit: SaleVisit } | undefined
  if (shared !== undefined) shared.visit.offered = sale
}
