/**
 * Tracks one sale for the reader: its terms, its events and the reader's paddle.
 *
 * Source: docs/reference/protocol.md, "Sales"; spec PADDLE1, PADDLE4, SALE5.
 */

import { signal } from '@preact/signals'
import type { SaleId } from '../../../protocol/ids.ts'
import type { PaddleBody, SaleBody } from '../../../protocol/sales/sale-answers.ts'
import type { StreamEventBody } from '../../../protocol/socket/server-frames.ts'
import { callRoute } from '../../core/api/call.ts'
import { type LiveLoad, ProblemError, type Session } from '../../core/index.ts'
import { type LotApp, sentenceFor } from '../base/app.ts'
import { followLive } from '../base/follow-live.ts'
import { dropAllShared, dropShared, findShared, type Share, share } from '../base/shared.ts'
import { t } from '../base/text.ts'
import { lacksAcceptance } from './paddle-words.ts'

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

interface SaleNews {
  readonly sale?: SaleBody | null
  readonly paddle?: PaddleBody | null
}

export function ifAbsent(error: unknown): null {
  if (error instanceof ProblemError && ['sale_not_found', 'not_admitted'].includes(error.code)) return null
  throw error
}

export class SaleVisit {
  readonly saleId: SaleId
  readonly #sale = signal<SaleBody | null | undefined>(undefined)
  readonly #paddle = signal<PaddleBody | null | undefined>(undefined)
  readonly #app: LotApp
  readonly #listener: SaleListener
  readonly #ends: (() => void)[] = []
  #stopFollowing: () => void
  #hasLeft = false
  /** A read of the sale that the page has started beside this visit. It is shown until the live read has a response. */
  offered: Promise<SaleBody | undefined> | undefined

  constructor(app: LotApp, saleId: SaleId, listener: SaleListener) {
    this.#app = app
    this.saleId = saleId
    this.#listener = listener
    // A session has one follower for each stream.
    dropShared(app.session, `visit/${saleId}`)
    this.#stopFollowing = this.#follow()
    // Lets the rest of the page start, which may offer the sale.
    queueMicrotask(() => void this.#start())
  }

  /** `null` if the sale does not exist, and `undefined` until the server has responded. Backed by a signal. */
  get sale(): SaleBody | null | undefined {
    return this.#sale.value
  }

  /**
   * `null` if the reader has no paddle. `undefined` while loading, or if the reader is not a bidder. Backed by a signal.
   * It counts open bids only if it has a limit.
   */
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

  /** Requests a paddle, accepts the conditions that the reader saw in `seen`, and shows any refusal to the reader. */
  async enter(seen = this.sale): Promise<void> {
    const { http } = this.#app
    const isChanged = (error: unknown): boolean =>
      error instanceof ProblemError && error.problem.code === 'state_changed'
    const request =
      seen?.conditions === undefined
        ? http.enterSale(this.saleId)
        : callRoute(http, 'POST /sales/:id/paddle', {
            id: this.saleId,
            body: { conditionsVersion: seen.conditionsVersion },
          })
    try {
      const paddle = await request
      // Once the live read has a paddle, it may be newer than this response.
      if (this.paddle == null) this.#learn({ paddle })
    } catch (error) {
      if (this.#hasLeft) return
      this.#app.say(
        isChanged(error)
          ? t`The conditions of sale have just changed. Please read them again.`
          : sentenceFor(error),
        'bad',
      )
    }
  }

  leave(): void {
    this.#hasLeft = true
    this.#stopFollowing()
    for (const end of this.#ends) end()
  }

  #follow(): () => void {
    return this.#app.session.follow(
      `sale/${this.saleId}`,
      (heard) => {
        if (heard.type === 'event' && 'lot' in heard.event) this.#listener.happened(heard.event)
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

  async #start(): Promise<void> {
    const { offered, saleId } = this
    void offered?.then((sale) => sale && this.sale === undefined && this.#learn({ sale }))
    this.#keepLive(async (http) => ({ sale: await http.sale(saleId).catch(ifAbsent) }), offered !== undefined)
    if (!this.#app.identity?.roles.includes('bidder')) return

    if (entryAfterSignIn?.id === saleId) {
      const seen = entryAfterSignIn
      entryAfterSignIn = undefined
      await this.enter(seen)
    }
    const brief = { id: saleId, query: { brief: 'true' } } as const
    this.#keepLive(
      async (http) => ({ paddle: await callRoute(http, 'GET /sales/:id/paddle', brief).catch(ifAbsent) }),
      true,
    )
  }

  #keepLive(load: LiveLoad<SaleNews>, waitsForSocket: boolean): void {
    if (!this.#hasLeft)
      this.#ends.push(followLive(this.#app, load, (news) => this.#learn(news), { waitsForSocket }))
  }

  #learn(news: SaleNews): void {
    if (this.#hasLeft) return
    if (news.sale?.draft === false && (this.sale === null || this.sale?.draft)) {
      // The stream of a sale that was not published yet has been refused.
      this.#stopFollowing()
      this.#stopFollowing = this.#follow()
    }
    if (news.sale !== undefined) this.#sale.value = news.sale
    if (news.paddle !== undefined) this.#paddle.value = news.paddle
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
  return {
    value: value.visit,
    release() {
      value.listeners.delete(happened)
      release(handOverMs)
    },
  }
}

/** Lets a visit that has just been shared show the sale before its socket is open. */
export function offerSale(session: Session, saleId: SaleId, sale: SaleVisit['offered']): void {
  const shared = findShared(session, `visit/${saleId}`) as { readonly visit: SaleVisit } | undefined
  if (shared !== undefined) shared.visit.offered = sale
}
