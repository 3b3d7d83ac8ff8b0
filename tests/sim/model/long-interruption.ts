/** Models the move by whole days after a long interruption. Source: docs/internals/spec.md LONG1 to LONG3. */
import type { Command } from '../../../state-cluster/machine/index.ts'
import type { ModelLot } from '../model-lot.ts'
import { extendLot } from './deadlines.ts'
import { findLeastLoaded } from './live-servers.ts'
import type { Model } from './model.ts'
import { notify } from './outbox.ts'

const minuteMs = 60_000
const hourMs = 60 * minuteMs
const dayMs = 24 * hourMs

/** Only blackout.ts and lost-room.ts have such gaps. They run with every feature, and their lots are open and have their own durations. */
export class LongInterruptions {
  readonly #versions = new Map<string, number>()
  readonly #untold = new Set<string>()
  readonly #movedAtMs = new Map<ModelLot, number>()
  #tellAtMs = 0

  beginEntry(model: Model, commands: readonly Command[]): void {
    const isServed = commands.some(
      (one) => one.type === 'conduct' || one.type === 'enlist_server' || 'auctionId' in one,
    )
    const sender = findLeastLoaded(model)
    const gapMs = model.atMs - Math.max(...[...model.servers.values()].map((one) => one.lastConductedMs))
    const isHandedOver = sender !== undefined && commands.some(({ type }) => type === 'reassign')
    if (gapMs >= 10 * minuteMs && (isServed || isHandedOver))
      this.#postpone(model, model.atMs + (gapMs >= 2 * hourMs ? hourMs : 0))

    if (!isServed || sender === undefined || model.atMs < this.#tellAtMs) return
    notify(model, sender, undefined, this.#untold.size)
    this.#untold.clear()
  }

  /** Whether a lot can move by days, and has not since `sinceMs`. */
  mayMove(model: Model, lot: ModelLot, sinceMs: number): boolean {
    const isPlanned = model.sales.ofLot(lot) !== undefined || lot.terms.durationMs >= dayMs
    return isPlanned && (this.#movedAtMs.get(lot) ?? 0) < sinceMs
  }

  /** Moves the closes up to `untilMs`, because no bidder has come since `sinceMs`. */
  postponeUnseen(model: Model, sinceMs: number, untilMs: number): void {
    const tellAtMs = this.#untold.size > 0 ? this.#tellAtMs : undefined
    this.#postpone(model, untilMs, sinceMs)
    this.#tellAtMs = tellAtMs ?? this.#tellAtMs
  }

  #postpone(model: Model, untilMs: number, sinceMs = Number.POSITIVE_INFINITY): void {
    const open = [...model.lots.values()].filter(
      (lot) => lot.status === 'open' && this.mayMove(model, lot, sinceMs),
    )
    for (const lot of open) {
      if (lot.closesAt > untilMs) continue
      const sale = model.sales.ofLot(lot)
      if (sale !== undefined)
        this.#postponeSale(
          model,
          sale.id,
          open.filter((one) => model.sales.ofLot(one) === sale),
          untilMs,
        )
      else {
        this.#move(model, [lot])
        notify(model, lot.owner, lot)
      }
    }
  }

  #postponeSale(model: Model, saleId: string, lots: readonly ModelLot[], untilMs: number): void {
    const lastMs = Math.max(...lots.map(({ closesAt }) => closesAt).filter((ms) => ms <= untilMs))
    this.#move(
      model,
      lots.filter(({ closesAt }) => closesAt < lastMs + 12 * hourMs),
    )

    const version = (this.#versions.get(saleId) ?? 1) + 1
    this.#versions.set(saleId, version)
    this.#untold.add(saleId)
    model.events.push({
      type: 'sale_edited',
      saleId,
      atMs: model.atMs,
      version,
      conditionsVersion: 1,
      fields: ['closesAt'],
    })
  }

  #move(model: Model, lots: readonly ModelLot[]): void {
    let byMs = 0
    while (lots.some(({ closesAt }) => closesAt + byMs < model.atMs + 12 * hourMs)) byMs += dayMs
    for (const lot of lots) {
      model.recovery.renewAllowances(lot)
      this.#movedAtMs.set(lot, model.atMs)
      extendLot(model, lot, lot.closesAt + byMs, 'outage')
    }
    this.#tellAtMs = model.atMs + 15 * minuteMs
  }
}
