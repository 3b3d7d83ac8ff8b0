/** Models the sales that wait for a lost room. Source: docs/internals/spec.md FAIR16, FAIR19 to FAIR21. */
import type { Command, Reply } from '../../../state-cluster/machine/index.ts'
import type { ModelLot } from '../model-lot.ts'
import type { Model } from './model.ts'

const tenMinutesMs = 600_000

interface Wait {
  readonly endMs: number
  readonly lostMs: number
  /** An earlier loss began the ten minutes. */
  readonly isRepeat: boolean
  untilMs: number
  isProlonged: boolean
  hasVisitor: boolean
}

/** Only lost-room.ts loses a room. It runs with every feature and the default recovery time, and one server has the whole room. */
export class LostRooms {
  readonly #waits = new Map<string, Wait>()
  readonly #recoveryMs = 30_000

  report(model: Model, report: Extract<Command, { type: 'report_lost_bidders' }>): Reply {
    const { awaitsVisitor, bidders, saleId } = report
    const lostMs = Math.min(report.noticedMs, model.atMs)
    const untilMs = lostMs + this.#recoveryMs
    if (bidders >= 20 && untilMs > model.atMs) {
      model.recovery.extendRoom(listOpen(model, saleId), untilMs, 'lost room')
      const earlier = this.#waits.get(saleId)
      if (awaitsVisitor && lostMs > (earlier?.lostMs ?? 0))
        this.#waits.set(saleId, {
          endMs: earlier?.endMs ?? lostMs + tenMinutesMs,
          lostMs,
          isRepeat: earlier !== undefined,
          untilMs: Math.max(untilMs, earlier?.untilMs ?? 0),
          isProlonged: false,
          hasVisitor: false,
        })
    }
    return { ok: true, type: 'conducted', more: false, atMs: model.atMs }
  }

  /** Returns the fields of the heartbeat's reply that ask for visitors. */
  heard(model: Model, visitedAtMs = 0): object {
    for (const [saleId, wait] of this.#waits)
      if (!this.#goesOn(model, saleId, wait, visitedAtMs)) this.#waits.delete(saleId)

    const waiting = [...this.#waits].filter(([, { hasVisitor }]) => !hasVisitor)
    const unreachableSales = waiting
      .filter(([, { isProlonged, lostMs }]) => isProlonged && model.atMs - lostMs >= this.#recoveryMs)
      .map(([saleId]) => saleId)
    return {
      ...(waiting.length > 0 && { awaitsVisitor: true }),
      ...(unreachableSales.length > 0 && { unreachableSales }),
    }
  }

  #goesOn(model: Model, saleId: string, wait: Wait, visitedAtMs: number): boolean {
    const { atMs } = model
    const lots = listOpen(model, saleId)
    const prolong = (untilMs: number): void => {
      wait.untilMs = untilMs
      wait.isProlonged = true
      model.recovery.extendRoom(lots, untilMs, 'unreachable')
    }

    if (wait.hasVisitor) return atMs < wait.untilMs
    if (visitedAtMs > wait.lostMs) {
      wait.hasVisitor = true
      if (wait.isProlonged) prolong(atMs + this.#recoveryMs)
      return wait.isProlonged || wait.isRepeat
    }

    if (wait.untilMs - atMs >= 10_000) return true
    if (atMs >= wait.endMs) {
      model.longInterruptions.postponeSale(model, saleId, lots, atMs + this.#recoveryMs)
      return false
    }
    if (wait.untilMs >= wait.endMs) return true
    if (lots.every(({ closesAt }) => closesAt >= wait.endMs)) return false
    prolong(Math.min(atMs + this.#recoveryMs, wait.endMs))
    return true
  }
}

const listOpen = (model: Model, saleId: string): ModelLot[] =>
  [...model.lots.values()].filter((lot) => lot.status === 'open' && model.sales.ofLot(lot)?.id === saleId)
