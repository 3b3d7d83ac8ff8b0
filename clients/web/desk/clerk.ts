/**
 * Turns a clerk's keys into requests. It has no DOM, and the desk's buttons press the same keys.
 *
 * A clerk types ahead of the server, so keys are queued and applied in order, each to the result of the one
 * before. If anything happens that the clerk cannot have foreseen (a refusal, somebody else's bid, another
 * lot), the keys behind it are not applied. The desk then lists them, and takes no more until Escape.
 * Questions are asked here, so that a key and its button cannot differ.
 * Source: docs/internals/spec.md CLERK10, CLERK11.
 */

import { signal } from '@preact/signals'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { pickMultiplier } from '../../../protocol/auctions/multiplier.ts'
import type { HttpRequestOf } from '../../../protocol/http/http-bodies.ts'
import type { Amount } from '../../../protocol/money.ts'
import { findTraits } from '../../../protocol/sales/sale-kinds.ts'
import { apiOf } from '../../core/api/index.ts'
import { isEnded, ProblemError } from '../../core/index.ts'
import { numberOf } from '../auction/sale-lots.ts'
import { findSection } from '../auction/sale-words.ts'
import type { App } from '../base/app.ts'
import { shortBidMoney } from '../base/bid-money.ts'
import { InputError } from '../base/errors.ts'
import { typedAmount } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import {
  type DeskAct,
  findLowerAsk,
  isRunning,
  keyOfAct,
  listActs,
  lotToOpen,
  needsPaddle,
} from '../staff/desk-model.ts'
import { explainRefusal, explainUnavailable, nameBidder } from '../staff/desk-words.ts'
import { reopenLot } from '../staff/reopen-lot.ts'
import type { Rostrum } from '../staff/rostrum.ts'

const minuteMs = 60_000
/** A bid that appeared more recently than this was not yet on the screen when the clerk decided to press a key. */
const crossingMs = 1_000
const entryLength = 16
const entryKey = /^[\d.,]$/
const otherKeys = new Set([...Object.values(keyOfAct), 'y', 'j', 'k', 'Enter', 'Escape', 'Backspace'])
const biddingKeys = new Set<string>([
  keyOfAct.room,
  keyOfAct.telephone,
  keyOfAct.ask,
  keyOfAct.less,
  keyOfAct.warn,
])

export const isClerkKey = (key: string): boolean => entryKey.test(key) || otherKeys.has(key)

/** What the desk is waiting for. `lot` is the state on which the hammer fell. */
export type Prompt =
  | { readonly kind: 'ask' }
  | { readonly kind: 'bidder'; readonly amount: Amount }
  | { readonly kind: 'buyer'; readonly lot: AuctionView }
  | { readonly kind: 'reserve'; readonly lot: AuctionView; readonly paddle: number | undefined }

interface Outcome {
  readonly lot: AuctionView
  /** Set if the result is not the one that the key asked for. */
  readonly surprise?: string | undefined
}

type ClerksRostrum = Pick<Rostrum, 'choose' | 'isChosen' | 'learn' | 'lot' | 'lots' | 'sale'>

export class Clerk {
  /** The number that is being typed: an amount or a paddle, depending on the key that follows. */
  readonly entry = signal('')
  readonly prompt = signal<Prompt | undefined>(undefined)
  /** The keys that are in flight or waiting. */
  readonly queue = signal<readonly string[]>([])
  /** The keys that were not applied. While there are any, only Escape works. */
  readonly dropped = signal<readonly string[]>([])
  readonly problem = signal('')
  /** The lot that the hammer has paused, so that no online bid arrives while the clerk answers a prompt. */
  readonly held = signal<AuctionView['id'] | undefined>(undefined)
  readonly #http: App['http']
  readonly #rostrum: ClerksRostrum
  readonly #confirm: App['ask']
  /** The lot for which `entry` and `prompt` were typed. */
  #typedFor: AuctionView['id'] | undefined
  /** The latest bid that appeared on the screen, and when. */
  #arrival: { readonly lot: AuctionView; readonly atMs: number } | undefined
  /** The latest state that the clerk caused or was warned of. */
  readonly #foreseen = signal<AuctionView | undefined>(undefined)
  /** The lot that the clerk may end although online bidders are reconnecting, because the desk has warned of that. */
  #warnedFor: AuctionView['id'] | undefined

  constructor(http: App['http'], rostrum: ClerksRostrum, confirm: App['ask']) {
    this.#confirm = confirm
    this.#http = http
    this.#rostrum = rostrum
    let before: AuctionView | undefined
    rostrum.lot.subscribe((lot) => {
      if (
        lot &&
        lot.id === before?.id &&
        lot.bidCount > before.bidCount &&
        lot.askingBid !== before.askingBid
      )
        this.#arrival = { lot, atMs: performance.now() }
      if (lot?.id === this.held.peek() && lot?.status !== 'paused') this.held.value = undefined
      if (lot && lot.id !== before?.id && rostrum.isChosen(lot.id)) this.#foreseen.value = lot
      before = lot
    })
  }

  /**
   * Takes a lower-case letter, a digit, a separator, `Enter`, `Escape` or `Backspace`. `isGuarded`: the key's button ignores
   * taps, because its lot or its buyer has only just changed.
   */
  press(key: string, isGuarded = false): void {
    if (this.dropped.peek().length > 0 && key !== 'Escape') {
      this.dropped.value = [...this.dropped.peek(), key]
      return
    }
    const lot = this.#rostrum.lot.peek()
    if (lot === undefined) return

    // A key that is typed ahead is not meant for what is on the screen, and the queue checks it instead.
    if (isGuarded && this.queue.peek().length === 0 && !this.hasForeseen(lot)) {
      this.#stop(t`The lot has just changed, so nothing was sent. Check it and press again.`, 1)
      return
    }
    this.queue.value = [...this.queue.peek(), key]
    if (this.queue.peek().length === 1) void this.#drain(lot)
  }

  /** Replaces the entry with text that came without keys: from a phone's keyboard, or pasted. */
  type(text: string): void {
    if (this.prompt.peek() === undefined) this.#typedFor = this.#rostrum.lot.peek()?.id
    this.entry.value = text.normalize('NFKC')
  }

  /** Whether the clerk caused this state of the lot, or was warned of it. */
  hasForeseen({ id, seq }: AuctionView): boolean {
    const foreseen = this.#foreseen.value
    return foreseen?.id === id && foreseen.seq >= seq
  }

  /** `seen` is the lot as the screen showed it at the first key. */
  async #drain(seen: AuctionView): Promise<void> {
    let lot = seen
    for (let key = this.queue.peek()[0]; key !== undefined; key = this.queue.peek()[0]) {
      const isTyping = this.entry.peek() !== '' || this.prompt.peek() !== undefined
      const hasMoved = lot.id !== this.#rostrum.lot.peek()?.id || (isTyping && this.#typedFor !== lot.id)
      if (hasMoved && key !== 'Escape') return this.#stop(t`The desk has moved to another lot.`, 0)
      this.#typedFor = lot.id
      this.problem.value = ''
      try {
        // Typing does not wait, so that a digit is on the screen before the next one is pressed.
        const outcome = this.#apply(key, lot)
        const { lot: next, surprise } = outcome instanceof Promise ? await outcome : outcome
        lot = next
        if (surprise !== undefined) return this.#stop(surprise, 1)
      } catch (error) {
        // After a refused N the clerk believes that the next lot is open, so even later keys are held back.
        const isAstray = key === keyOfAct.open && this.#rostrum.lots.staged.some((one) => !isEnded(one))
        const prompt = this.prompt.peek()
        this.#stop('', isAstray ? 0 : 1)
        if (error instanceof InputError && this.dropped.peek().length === 0) this.prompt.value = prompt
        this.problem.value = explainRefusal(error)
        return
      }
      this.queue.value = this.queue.peek().slice(1)
    }
  }

  /** Empties the queue. Its first `doneCount` keys have had their turn. */
  #stop(problem: string, doneCount: number): void {
    const rest = this.queue.peek().slice(doneCount)
    this.dropped.value = doneCount === 0 ? [...this.entry.peek(), ...rest] : rest
    this.queue.value = []
    this.problem.value = problem
    this.#clear()
  }

  #clear(): void {
    this.entry.value = ''
    this.prompt.value = undefined
  }

  #apply(key: string, lot: AuctionView): Outcome | Promise<Outcome> {
    const prompt = this.prompt.peek()
    const entry = this.entry.peek()
    // After a refusal, the first Escape only acknowledges it, so that a mistyped paddle does not cost the hold.
    const isCancel = key === 'Escape' && this.dropped.peek().length === 0
    if (this.held.peek() === lot.id && (isCancel || biddingKeys.has(key))) return this.#release(key, lot)
    if (entryKey.test(key)) {
      if (prompt?.kind === 'reserve') this.prompt.value = { kind: 'buyer', lot: prompt.lot }
      this.entry.value = `${entry}${key}`.slice(0, entryLength)
    } else if (key === 'Backspace') this.entry.value = entry.slice(0, -1)
    else if (key === 'Escape') {
      this.#clear()
      this.dropped.value = []
    } else if (key === 'j' || key === 'k') return this.#step(lot, key === 'j' ? 1 : -1)
    else if (key === 'y') {
      if (prompt?.kind === 'reserve') return this.#sell(prompt.lot, prompt.paddle, true)
    } else if (key === 'Enter' || (key === keyOfAct.hammer && prompt !== undefined && 'lot' in prompt))
      return this.#submit(lot, prompt)
    else {
      const next = lotToOpen(this.#rostrum.lots, lot)
      const act = listActs(lot, next, this.held.peek() === lot.id).find((one) => keyOfAct[one] === key)
      if (act === undefined) throw new InputError(explainUnavailable(key, lot))
      // Digits that were typed for a question are not an amount or a paddle for a different action.
      if (prompt !== undefined && !(prompt.kind === 'ask' && act === 'ask')) this.#clear()
      return act === 'open' ? this.#open(next as AuctionView) : this.#act(act, lot)
    }
    return { lot }
  }

  #submit(lot: AuctionView, prompt: Prompt | undefined): Outcome | Promise<Outcome> {
    if (prompt?.kind === 'buyer') return this.#hammer(prompt.lot, this.#readPaddle())
    if (prompt?.kind === 'bidder')
      return this.#bid(lot, { amount: prompt.amount, paddle: this.#readPaddle() })
    if (prompt?.kind === 'reserve' || this.entry.peek() === '') return { lot }
    if (prompt?.kind === 'ask') return this.#act('ask', lot)
    if (lot.status !== 'open') throw new InputError(explainUnavailable(keyOfAct.room, lot))
    return lot.live
      ? this.#act('room', lot)
      : this.#bid(lot, { amount: lot.askingBid, paddle: this.#readPaddle() })
  }

  #act(act: Exclude<DeskAct, 'open'>, lot: AuctionView): Outcome | Promise<Outcome> {
    const http = this.#http
    const { closesAt, id, price, seq } = lot
    const isTyped = this.entry.peek() !== ''
    const expect = { seq }
    switch (act) {
      case 'room':
      case 'telephone': {
        if (lot.live && !isTyped) this.#refuseCrossing(lot)
        const amount = isTyped ? this.#readAmount(lot) : lot.askingBid
        return lot.live ? this.#bid(lot, { amount, source: act }) : this.#ask(lot, { kind: 'bidder', amount })
      }
      case 'ask':
        if (!isTyped) return this.#ask(lot, { kind: 'ask' })
        return this.#send(apiOf(http).setAskingBid({ id, body: { amount: this.#readAmount(lot) } }), price)
      case 'less':
        return this.#send(
          apiOf(http).setAskingBid({ id, body: { amount: findLowerAsk(lot) ?? lot.askingBid, expect } }),
          price,
        )
      case 'warn':
        return this.#send(
          apiOf(http).announce({ id, body: { kind: 'fair_warning', text: t`Fair warning` } }),
          price,
        )
      case 'hammer':
        if (!lot.live) return this.#close(lot)
        if (isTyped) return this.#hammer(lot, this.#readPaddle())
        return needsPaddle(lot) ? this.#hold({ kind: 'buyer', lot }) : this.#hammer(lot, undefined)
      case 'pass':
        return this.#end(lot, (terms) => apiOf(http).passLot({ id, body: terms })).catch((error: unknown) => {
          if (!(error instanceof ProblemError) || error.problem.code !== 'bid_binding') throw error
          throw new InputError(t`The leading bid is binding. Press H to sell, or U to retract it.`)
        })
      case 'undo':
        return isEnded(lot) ? this.#reopen(lot) : this.#send(apiOf(http).retractBid({ id, body: { expect } }))
      case 'extend':
        return this.#send(
          apiOf(http).extendAuction({ id, body: { byMs: minuteMs, expect: { closesAt } } }),
          price,
        )
      case 'pause':
      case 'resume':
        return this.#send(http.manage(id, act), price)
    }
  }

  async #reopen(lot: AuctionView): Promise<Outcome> {
    this.#clear()
    const mayOverride = this.#rostrum.sale?.permissions?.includes('purchases.correct') === true
    const reopened = await reopenLot(
      { http: this.#http, ask: this.#confirm, mayOverride, isAtDesk: true },
      lot,
    )
    return reopened === undefined ? { lot, surprise: '' } : this.#send(Promise.resolve(reopened))
  }

  /** Ends a lot that would close by the clock. The desk stays on it, although other lots are open. */
  async #close(lot: AuctionView): Promise<Outcome> {
    const { sale } = this.#rostrum
    const isSilent = findTraits(findSection(sale, lot.section) ?? sale ?? {}).closing === 'together'
    const question = t`End the bidding on lot ${numberOf(lot)} before its time?`
    if (isSilent && !(await this.#confirm(question, t`Close now`))) return { lot, surprise: '' }

    this.#rostrum.choose(lot.id)
    return this.#end(lot, (terms) => this.#http.manage(lot.id, 'close', terms))
  }

  #ask(lot: AuctionView, prompt: Prompt): Outcome {
    this.entry.value = ''
    this.prompt.value = prompt
    return { lot }
  }

  /** Holds online bids, and then asks. The hold fails if a bid has arrived that the clerk has not seen. */
  async #hold(prompt: Extract<Prompt, { readonly lot: AuctionView }>): Promise<Outcome> {
    const { id, seq, status } = prompt.lot
    const { lot } =
      status === 'open' ? await this.#send(this.#http.manage(id, 'pause', { expect: { seq } })) : prompt
    this.held.value = id
    return this.#ask(lot, { ...prompt, lot })
  }

  /** Releases online bids, and then applies the key. */
  async #release(key: string, held: AuctionView): Promise<Outcome> {
    const typed = this.prompt.peek() === undefined ? this.entry.peek() : ''
    const outcome = await this.#send(this.#http.manage(held.id, 'resume'), held.price)
    this.held.value = undefined
    this.entry.value = typed
    if (key !== 'Escape' && outcome.lot.price !== held.price)
      throw new InputError(t`A new bid has just arrived.`)
    return outcome.surprise === undefined ? this.#apply(key, outcome.lot) : outcome
  }

  /** Throws once if the asking bid has only just risen, because the room was bidding the earlier amount. */
  #refuseCrossing(lot: AuctionView): void {
    const arrival = this.#arrival
    if (arrival?.lot.id !== lot.id || performance.now() - arrival.atMs > crossingMs) return
    if (this.hasForeseen(lot) || this.hasForeseen(arrival.lot)) return
    this.#foreseen.value = lot
    const short = (amount: Amount): string => shortBidMoney(amount, lot)
    throw new InputError(
      t`Another bid has just made it ${short(lot.price ?? 0)}, so yours was not recorded. Repeat it to bid ${short(lot.askingBid)}, or first press U to retract the other bid.`,
    )
  }

  #step(lot: AuctionView, by: 1 | -1): Outcome {
    const { all } = this.#rostrum.lots
    const next = all[all.findIndex(({ id }) => id === lot.id) + by] ?? lot
    this.#clear()
    this.#rostrum.choose(next.id)
    return { lot: next }
  }

  async #open(next: AuctionView): Promise<Outcome> {
    const running = next.live && this.#rostrum.lots.staged.find(isRunning)
    if (running) throw new InputError(explainUnavailable(keyOfAct.open, running))
    const { lot } = await this.#send(apiOf(this.#http).openLot({ id: next.id }))
    this.#rostrum.choose(lot.id)

    // The desk has shown the price of advance bids, so keys that were typed ahead allow for it.
    if (lot.price === next.price || this.queue.peek().length <= 1) return { lot }
    return { lot, surprise: t`Lot ${numberOf(lot)} opened with an absentee bid.` }
  }

  async #bid(lot: AuctionView, bid: HttpRequestOf<'placeFloorBid'>): Promise<Outcome> {
    const { lot: next } = await this.#send(
      apiOf(this.#http).placeFloorBid({ id: lot.id, body: { ...bid, ...pickMultiplier(lot) } }),
    )
    const isOutbid =
      next.format === 'english' && (next.price !== bid.amount || (lot.live === true && !needsPaddle(next)))
    const surprise = t`The bid of ${shortBidMoney(bid.amount, lot)} was outbid at once.`
    return { lot: next, surprise: isOutbid ? surprise : undefined }
  }

  #hammer(lot: AuctionView, paddle: number | undefined): Outcome | Promise<Outcome> {
    if (paddle !== undefined && !needsPaddle(lot) && lot.highBidder !== `paddle-${paddle}`)
      throw new InputError(
        t`${nameBidder(lot.highBidder ?? '')} leads, not paddle ${paddle}. Take another bid, or press H alone.`,
      )
    return lot.reserve === 'not_met'
      ? this.#hold({ kind: 'reserve', lot, paddle })
      : this.#sell(lot, paddle, false)
  }

  async #sell(lot: AuctionView, paddle: number | undefined, belowReserve: boolean): Promise<Outcome> {
    const sale = { belowReserve, ...(paddle !== undefined && { paddle }) }
    try {
      return await this.#end(lot, (terms) =>
        apiOf(this.#http).hammerLot({ id: lot.id, body: { ...terms, ...sale } }),
      )
    } catch (error) {
      if (!(error instanceof ProblemError) || error.problem.code !== 'not_admitted') throw error
      await this.#hold({ kind: 'buyer', lot })
      throw new InputError(t`Paddle ${paddle ?? ''} is not an approved paddle. The lot is not sold yet.`)
    }
  }

  /** Sells or passes a lot. While online bidders are reconnecting, the first attempt only warns. */
  async #end(
    { id, section, seq }: AuctionView,
    request: (terms: HttpRequestOf<'passLot'>) => Promise<AuctionView>,
  ): Promise<Outcome> {
    const unlessReconnecting = this.#warnedFor !== id && !findSection(this.#rostrum.sale, section)?.roomOnly
    try {
      return await this.#send(request({ expect: { seq }, unlessReconnecting }))
    } catch (error) {
      if (!(error instanceof ProblemError) || error.problem.code !== 'bidders_reconnecting') throw error
      this.#warnedFor = id
      throw new InputError(
        t`The lot has not ended. Wait for the online bidders, or repeat this to end it without them.`,
      )
    }
  }

  /** Waits for a request. If the price then differs from `price`, somebody has bid unseen. */
  async #send(request: Promise<AuctionView>, price?: Amount | null): Promise<Outcome> {
    this.#clear()
    const lot = await request
    this.#foreseen.value = lot
    this.#rostrum.learn(lot)
    const isUnforeseen = price !== undefined && lot.price !== price && this.queue.peek().length > 1
    return { lot, surprise: isUnforeseen ? t`A new bid has just arrived.` : undefined }
  }

  #readAmount({ currency }: AuctionView): Amount {
    const typed = typedAmount(this.entry.peek(), currency)
    if (!typed.ok) throw new InputError(typed.doubt ?? t`Enter a valid amount.`)
    return typed.amount
  }

  #readPaddle(): number {
    const text = this.entry.peek().trim()
    if (!/^[1-9]\d{0,6}$/.test(text)) throw new InputError(t`Enter a paddle number.`)
    return Number(text)
  }
}
