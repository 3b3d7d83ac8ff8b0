/**
 * Keeps many lots current as cards, with one subscription. A card has no events, and may lag by a tick.
 *
 * A lot falls back on a watch where a tick is too slow or the board cannot carry it: with an auctioneer, with a falling price,
 * beyond the board's size, and on a server without boards.
 *
 * Source: docs/reference/websocket.md, "Boards"; spec BOARD.
 */

import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { type AuctionId, isId } from '../../../protocol/ids.ts'
import { boardLotsMax } from '../../../protocol/limits.ts'
import { isRetried } from '../../../protocol/socket/retried-errors.ts'
import type { ServerFrame, ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import type { BoardPart, Channel } from '../connection/channel.ts'
import type { ClientError } from '../errors.ts'
import { visitEach } from '../listeners.ts'
import { Opaque } from '../opaque.ts'
import type { Session } from '../session.ts'
import { isEnded, isNearClose } from './auction-state.ts'
import { BoardCards } from './board-cards.ts'
import { LotWatch } from './lot-watch.ts'
import type { Watcher } from './watch.ts'

/** The base delay before a refused `board` frame is sent again. */
const repeatMs = 500
/** Cards count as out of date once a tick is this late. */
const lateMs = 3_000

/** Gets undefined while the board does not list the bidder's lots. `http.ownBids` then does. */
type OwnListener = (lots: readonly AuctionView[] | undefined) => void

export interface Board {
  /** Like `session.lot`, for a card. The lot is on the board while its store has a subscriber. */
  lot(auctionId: string): LotWatch
  /** Gets the cards of the running lots in which the reader has bid, after each change, until the returned function is called. */
  followOwn(listener: OwnListener): () => void
}

interface Shown {
  readonly store: LotWatch
  /** Stores that were created before the first subscribed are separate objects. */
  readonly watchers: Map<Watcher, LotWatch>
  /** Set while the lot has a watch instead. */
  stopWatch?: (() => void) | undefined
}

/** Returns the session's board. A session has one, which lasts as long as it does. */
export const openBoard = (session: Session): Board =>
  session.attachBoard((channel) => new SessionBoard(session, channel))

class SessionBoard extends Opaque implements Board, BoardPart {
  readonly #session: Session
  readonly #channel: Channel
  readonly #cards = new BoardCards()
  readonly #shown = new Map<AuctionId, Shown>()
  readonly #ownListeners = new Set<OwnListener>()
  #own: readonly AuctionId[] | null = null
  /** The lots that this socket's server has confirmed. */
  #listed: readonly AuctionId[] | undefined
  #asked: { readonly id: number; readonly lots: readonly AuctionId[] } | undefined
  #isSupported = true
  #isAskDue = false
  #isOnTime = false
  #tickCount = 0
  #error: ClientError | undefined

  constructor(session: Session, channel: Channel) {
    super()
    this.#session = session
    this.#channel = channel
    session.on('live', () => this.#tell([]))
  }

  lot(auctionId: string): LotWatch {
    const id = auctionId as AuctionId
    const store: LotWatch =
      this.#shown.get(id)?.store ??
      new LotWatch(
        (watcher) => this.#session.hold(this.#show(id, store, watcher)),
        () => this.#isCurrent(id),
        this.#channel.notify,
      )
    return store
  }

  followOwn(listener: OwnListener): () => void {
    this.#ownListeners.add(listener)
    this.#channel.notify(listener, this.#listOwn())
    return this.#session.hold(() => void this.#ownListeners.delete(listener))
  }

  get isResuming(): boolean {
    return this.#asked !== undefined && this.#listed === undefined
  }

  hasLotNearClose(serverNowMs: number): boolean {
    return [...this.#shown.keys()].some((id) => isNearClose(this.#cards.get(id), serverNowMs))
  }

  resume(isSupported: boolean): void {
    this.#isSupported = isSupported
    this.#ask()
    if (isSupported) return

    this.#own = null
    this.#cards.keepOnly([])
    this.#tellOwn()
  }

  reset(): void {
    this.#listed = undefined
    this.#asked = undefined
    this.#isAskDue = false
    this.#isOnTime = false
  }

  setError(error: ClientError | undefined): void {
    this.#error = error
    this.#tell([])
  }

  onFrame(frame: ServerFrame): void {
    if (frame.type === 'tick') this.#onTick(frame)
    else if (frame.type === 'board_set' && frame.replyTo === this.#asked?.id) {
      // After a restore, a new server may have lower `seq` numbers. It sends every card anyway.
      if (this.#listed === undefined) this.#cards.keepOnly([])
      this.#listed = this.#asked.lots
      this.#asked = undefined
      this.#onTick(frame)
      this.#ask()
    } else if (frame.type === 'outbid' || frame.type === 'bid_accepted') {
      if (this.#cards.applyOwn(frame)) this.#tell([frame.auctionId])
    }
  }

  onError({ code, replyTo, retryAfterMs }: ServerFrameOf<'error'>): boolean {
    if (this.#asked === undefined || replyTo !== this.#asked.id) return false

    const { later, random } = this.#channel
    if (isRetried(code))
      later(retryAfterMs ?? repeatMs * (1 + random()), () => this.#send(this.#listWanted()))
    else {
      this.reset()
      this.resume(false)
    }
    return true
  }

  #show(id: AuctionId, store: LotWatch, watcher: Watcher): () => void {
    const shown: Shown = this.#shown.get(id) ?? { store, watchers: new Map() }
    this.#shown.set(id, shown)
    shown.watchers.set(watcher, store)
    this.#tell([id])
    this.#askSoon()

    return () => {
      shown.watchers.delete(watcher)
      if (shown.watchers.size > 0) return
      shown.stopWatch?.()
      this.#shown.delete(id)
      this.#askSoon()
    }
  }

  /** Gathers the cards of one render. */
  #askSoon(): void {
    if (this.#isAskDue || !this.#channel.isOpen()) return
    this.#isAskDue = true
    this.#channel.later(0, () => {
      this.#isAskDue = false
      this.#ask()
    })
  }

  /** A malformed id would get the whole board refused. Its watch is refused instead. */
  #listWanted(): AuctionId[] {
    return this.#isSupported ? [...this.#shown.keys()].filter(isId).slice(0, boardLotsMax).sort() : []
  }

  /** Only one frame is in flight, so fast scrolling costs a busy server less. */
  #ask(): void {
    const lots = this.#listWanted()
    if (this.#isSupported && this.#asked === undefined && lots.join() !== this.#listed?.join())
      this.#send(lots)
    this.#chooseWatches()
  }

  #send(lots: AuctionId[]): void {
    const id = this.#channel.nextFrameId()
    if (this.#channel.send({ type: 'board', id, lots })) this.#asked = { id, lots }
  }

  #chooseWatches(): void {
    const wanted = new Set(this.#listWanted())
    for (const [id, shown] of this.#shown) {
      const card = this.#cards.get(id)
      const isQuick = card?.status === 'open' && (card.live || card.schedule !== undefined)
      if (isQuick || !wanted.has(id)) {
        if (shown.stopWatch !== undefined) continue
        shown.stopWatch = this.#session.lot(id).subscribe(() => this.#tell([id]))
      } else if (shown.stopWatch !== undefined && card !== undefined) {
        shown.stopWatch()
        shown.stopWatch = undefined
      } else continue
      this.#tell([id])
    }
  }

  #onTick(frame: ServerFrameOf<'board_set' | 'tick'>): void {
    if (this.#listed === undefined) return

    const count = ++this.#tickCount
    this.#isOnTime = true
    this.#channel.later(frame.nextMs + lateMs, () => {
      if (count !== this.#tickCount) return
      this.#isOnTime = false
      this.#tell([])
    })

    const changed = this.#cards.apply(frame)
    if (frame.own !== undefined) this.#own = frame.own
    this.#cards.keepOnly([...this.#listed, ...(this.#own ?? [])])
    this.#tell(changed)

    if (frame.cards !== undefined || frame.rows?.some((row) => row.status)) this.#chooseWatches()
    if (frame.own !== undefined || changed.some((id) => this.#own?.includes(id))) this.#tellOwn()
  }

  #readWatch(id: AuctionId) {
    return this.#shown.get(id)?.stopWatch && this.#session.lot(id).getSnapshot()
  }

  #isCurrent(id: AuctionId): boolean {
    const watched = this.#readWatch(id)
    if (watched?.auction !== undefined) return watched.isLive
    return this.#session.isLive && this.#isOnTime && this.#cards.get(id) !== undefined
  }

  /** Gives the stores of these lots their views, and lets every store see whether it is live. */
  #tell(changed: readonly AuctionId[]): void {
    for (const id of changed) {
      const watched = this.#readWatch(id)
      const auction = watched?.auction ?? this.#cards.get(id)
      const refusal = watched?.refusal ?? this.#cards.findRefusal(id)
      for (const { listener } of this.#shown.get(id)?.watchers.keys() ?? []) {
        if (refusal !== undefined) listener({ type: 'refused', ...refusal })
        else if (auction !== undefined) listener({ type: 'snapshot', auction, missed: false })
      }
    }
    for (const [id, { watchers }] of this.#shown)
      for (const [{ onCurrent }, store] of watchers) {
        store.setError(this.#error)
        onCurrent?.(this.#isCurrent(id))
      }
  }

  #listOwn(): readonly AuctionView[] | undefined {
    return this.#own?.flatMap((id) => this.#cards.get(id) ?? []).filter((card) => !isEnded(card))
  }

  #tellOwn(): void {
    const lots = this.#listOwn()
    visitEach(this.#ownListeners, (listener) => this.#channel.notify(listener, lots))
  }
}
