/** Models the loss of bidders, and the hold that waits for one. Source: docs/internals/spec.md FAIR16, FAIR19 to FAIR25. */
import type { Command, Reply } from '../../../state-cluster/machine/index.ts'
import type { ModelLot } from '../model-lot.ts'
import type { Model } from './model.ts'

const tenMinutesMs = 600_000
const recoveryMs = 30_000
const togetherMs = 5_000
const roomSize = 20

type Heartbeat = Extract<Command, { type: 'conduct' }>
type Report = Extract<Command, { type: 'report_lost_bidders' }>

interface Hold {
  sinceMs: number
  untilMs: number
  /** A whole recovery time has nearly passed without a bidder. */
  isFree: boolean
  isOverdue: boolean
  hasBidder: boolean
}

interface Loss {
  atMs: number
  readonly bidders: Set<number>
  readonly missing: Set<number>
  forgetAtMs: number
}

/** Only lost-room.ts loses twenty bidders. It runs with every feature, the default recovery time and no independent seller. */
export class LostRooms {
  isOn = false
  #hold: Hold | undefined
  #lostMs = 0
  #losses: Loss[] = []
  /** The latest reports of the one room, by server. */
  #room = { noticedMs: 0, counts: new Map<string, number>() }

  report(model: Model, { bidders, hashes = [], noticedMs, saleId, serverId }: Report): Reply {
    const lostMs = Math.min(noticedMs, model.atMs)
    this.lose(hashes, lostMs)

    if (Math.abs(lostMs - this.#room.noticedMs) > togetherMs)
      this.#room = { noticedMs: lostMs, counts: new Map() }
    const total = [...this.#room.counts.set(serverId, bidders).values()].reduce((sum, one) => sum + one)
    const lots = listOpen(model).filter((lot) => model.sales.ofLot(lot)?.id === saleId)
    if (total >= roomSize) model.recovery.extendRoom(lots, this.#room.noticedMs + recoveryMs, 'lost room')
    return { ok: true, type: 'conducted', more: false, atMs: model.atMs }
  }

  lose(bidders: readonly number[], atMs: number): void {
    if (!this.isOn || bidders.length === 0) return
    const known = this.#losses.find(
      (one) => one.bidders.size < roomSize || Math.abs(atMs - one.atMs) <= togetherMs,
    )
    const loss = known ?? { atMs, bidders: new Set(), missing: new Set(), forgetAtMs: Infinity }
    this.#losses = [...this.#losses.filter((one) => one !== loss), loss]

    loss.atMs = Math.max(loss.atMs, atMs)
    for (const bidder of bidders.filter((one) => !loss.bidders.has(one))) {
      loss.bidders.add(bidder)
      loss.missing.add(bidder)
    }
    if (loss.bidders.size >= roomSize) this.#begin(atMs, atMs)
  }

  #begin(firstMs: number, lostMs: number): void {
    if (lostMs <= this.#lostMs) return
    this.#lostMs = lostMs
    const hold = this.#hold
    if (hold !== undefined && !hold.hasBidder) {
      hold.sinceMs = Math.min(hold.sinceMs, firstMs)
      return
    }
    const sinceMs = hold !== undefined && lostMs < hold.untilMs ? Math.min(hold.sinceMs, firstMs) : firstMs
    this.#hold = { sinceMs, untilMs: lostMs + recoveryMs, isFree: false, isOverdue: false, hasBidder: false }
  }

  /** Whether an overdue lot must stay open, because the first recovery time has brought no bidder yet. */
  get blocksCloses(): boolean {
    return this.#hold !== undefined && !this.#hold.hasBidder && !this.#hold.isFree
  }

  heard(model: Model, { lossElsewhere, returned = [], visitedAtMs = 0 }: Heartbeat): void {
    const { atMs } = model
    if (lossElsewhere) this.#begin(lossElsewhere.sinceMs, Math.min(lossElsewhere.lostAtMs, atMs))
    if (this.#hold?.hasBidder && atMs >= this.#hold.untilMs) this.#hold = undefined
    if (this.#hold !== undefined) this.#goOn(model, this.#hold, visitedAtMs)

    for (const loss of this.#losses.filter(({ bidders }) => bidders.size >= roomSize)) {
      for (const bidder of returned) loss.missing.delete(bidder)
      if (this.#hold?.hasBidder !== false) loss.forgetAtMs = Math.min(loss.forgetAtMs, atMs + tenMinutesMs)
    }
    this.#losses = this.#losses.filter(({ atMs: lostMs, bidders, forgetAtMs, missing }) =>
      bidders.size < roomSize
        ? atMs - lostMs <= togetherMs
        : atMs < forgetAtMs && missing.size > bidders.size / 2,
    )
  }

  #goOn(model: Model, hold: Hold, visitedAtMs: number): void {
    const { atMs } = model
    const endMs = hold.sinceMs + tenMinutesMs
    const isRunningOut = hold.untilMs - atMs < 10_000
    if (!hold.hasBidder && visitedAtMs > this.#lostMs) {
      hold.hasBidder = true
      hold.untilMs = atMs + recoveryMs
    } else if (!hold.hasBidder && (hold.isFree || isRunningOut)) {
      hold.isFree = true
      if (hold.isOverdue || atMs >= endMs) {
        model.longInterruptions.postponeUnseen(model, hold.sinceMs, hold.isOverdue ? atMs : atMs + recoveryMs)
        hold.isOverdue = true
        return
      }
      if (isRunningOut) hold.untilMs = Math.max(hold.untilMs, Math.min(atMs + recoveryMs, endMs))
    }
    model.recovery.extendRoom(listOpen(model), hold.untilMs, hold.isFree ? 'unreachable' : 'lost room')
  }

  /** Once the operator is told of a close, nobody asks for the missing bidders any more. */
  noteClose(): void {
    this.#losses = this.#losses.filter(({ bidders }) => bidders.size < roomSize)
  }

  /** The fields of a heartbeat's reply that are about bidders. */
  ask(model: Model): object {
    if (!this.isOn) return {}
    const rooms = this.#losses.filter(({ bidders }) => bidders.size >= roomSize)
    const missing = {
      lostAtMs: Math.max(...rooms.map(({ atMs }) => atMs)),
      bidders: [...new Set(rooms.flatMap((room) => [...room.missing]))],
    }
    const always = { takesBidders: true, ...(rooms.length > 0 && { missing }) }
    const hold = this.#hold
    if (hold === undefined || hold.hasBidder) return always

    const held = listOpen(model)
      .filter(({ closesAt }) => closesAt < model.atMs + tenMinutesMs + Number(hold.isOverdue))
      .filter((lot) => !hold.isOverdue || model.longInterruptions.mayMove(model, lot, hold.sinceMs))
      .filter(() => model.atMs - this.#lostMs >= recoveryMs)
    const unreachableSales = [...new Set(held.flatMap((lot) => model.sales.ofLot(lot)?.id ?? []))]
    const unreachableItems = held.filter((lot) => !model.sales.ofLot(lot)).map(({ id }) => id)
    return {
      ...always,
      awaitsVisitor: true,
      loss: { sinceMs: hold.sinceMs, lostAtMs: this.#lostMs },
      ...(unreachableSales.length > 0 && { unreachableSales }),
      ...(unreachableItems.length > 0 && { unreachableItems }),
    }
  }
}

const listOpen = (model: Model): ModelLot[] =>
  [...model.lots.values()].filter(({ status }) => status === 'open')
