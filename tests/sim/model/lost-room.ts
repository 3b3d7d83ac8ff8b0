/** Models the loss of bidders, the hold that waits for one, and the wait for the others. Source: docs/internals/spec.md FAIR16, FAIR19 to FAIR25. */
import type { Command, Reply } from '../../../state-cluster/machine/index.ts'
import type { ModelLot } from '../model-lot.ts'
import type { Model } from './model.ts'

const tenMinutesMs = 600_000
const recoveryMs = 30_000
const returnLimitMs = 5 * recoveryMs
const renewalMs = 10_000
const togetherMs = 5_000
const roomSize = 20
const sampleSize = 200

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
  /** Absent for the bidders of servers. */
  readonly saleId: string | undefined
  readonly bidders: Set<number>
  atMs: number
  /** Twenty bidders were lost together with these. */
  counts: boolean
  firstBidderMs: number | undefined
  untilMs: number
  isBack: boolean
}

/**
 * Runs that lose twenty bidders have every feature, the default recovery time and no independent seller. Their lots are older than
 * the loss, and no server is down for ten minutes while it has the bidders.
 */
export class LostRooms {
  isOn = false
  takesSample = false
  #hold: Hold | undefined
  #lostMs = 0
  #losses: Loss[] = []
  /** The lost bidders that each server's last heartbeat had connected. */
  readonly #reports = new Map<string, { readonly atMs: number; readonly returned: readonly number[] }>()

  report(model: Model, { hashes = [], noticedMs, saleId }: Report): Reply {
    this.lose(hashes, Math.min(noticedMs, model.atMs), saleId)
    return { ok: true, type: 'conducted', more: false, atMs: model.atMs }
  }

  lose(bidders: readonly number[], atMs: number, saleId?: string): void {
    if (!this.isOn || bidders.length === 0) return
    const together = this.#losses.filter((one) => !one.counts || Math.abs(atMs - one.atMs) <= togetherMs)
    const known = together.find((one) => one.saleId === saleId)
    const all = [...new Set([...(known?.bidders ?? []), ...bidders])]
    const sample = (this.takesSample ? all.toSorted((x, y) => x - y) : all).slice(0, sampleSize)
    if (known !== undefined && atMs <= known.atMs && sample.every((one) => known.bidders.has(one))) return

    const own = { saleId, bidders: new Set(sample) }
    const parts = [...together.filter((one) => one !== known), own]
    const counts = new Set(parts.flatMap((part) => [...part.bidders])).size >= roomSize
    const latestMs = Math.max(atMs, ...together.map((one) => one.atMs))
    const fresh = { atMs: latestMs, counts, firstBidderMs: undefined, untilMs: 0, isBack: false }
    this.#losses = [
      ...this.#losses.filter((one) => !together.includes(one)),
      ...parts.map((part) => ({ ...part, ...fresh })),
    ]
    if (counts) this.#begin(atMs, atMs)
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

  heard(model: Model, { lossElsewhere, returned = [], serverId, visitedAtMs = 0 }: Heartbeat): void {
    const { atMs } = model
    this.#reports.set(serverId, { atMs, returned })
    if (lossElsewhere) this.#begin(lossElsewhere.sinceMs, Math.min(lossElsewhere.lostAtMs, atMs))

    const hold = this.#hold
    const isOver = hold?.hasBidder ? atMs >= hold.untilMs : hold?.isOverdue && listOpen(model).length === 0
    if (isOver) this.#hold = undefined
    if (this.#hold !== undefined) this.#goOn(model, this.#hold, visitedAtMs)

    this.#losses = this.#losses.filter((loss) => this.#follow(model, loss))
    for (const loss of this.#losses)
      model.recovery.extendRoom(listOpen(model, loss.saleId), loss.untilMs, 'lost room')
  }

  /** Returns false once the loss is forgotten. */
  #follow(model: Model, loss: Loss): boolean {
    const { atMs } = model
    if (!loss.counts) return atMs - loss.atMs <= togetherMs
    if (loss.isBack) return atMs < loss.untilMs

    if (loss.firstBidderMs === undefined) {
      if (this.#hold?.hasBidder === false) return true
      loss.firstBidderMs = atMs
      loss.untilMs = this.#hold?.untilMs ?? 0
      return this.#hold !== undefined
    }

    loss.isBack = 2 * this.#countConnected(model, loss) >= loss.bidders.size
    if (loss.isBack || loss.untilMs - atMs < renewalMs)
      loss.untilMs = Math.min(atMs + recoveryMs, loss.firstBidderMs + returnLimitMs)
    return atMs - loss.firstBidderMs < tenMinutesMs
  }

  #countConnected(model: Model, loss: Loss): number {
    const connected = [...model.servers].flatMap(([id, server]) => {
      const report = model.recovery.awaitedOf(server) && this.#reports.get(id)
      return report && report.atMs > loss.atMs ? report.returned : []
    })
    return [...loss.bidders].filter((bidder) => connected.includes(bidder)).length
  }

  #goOn(model: Model, hold: Hold, visitedAtMs: number): void {
    const { atMs } = model
    const endMs = hold.sinceMs + tenMinutesMs
    const isRunningOut = hold.untilMs - atMs < renewalMs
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

  /** The fields of a heartbeat's reply that are about bidders. */
  ask(model: Model): object {
    const sampling = this.takesSample ? { takesSample: true } : {}
    if (!this.isOn) return sampling
    const followed = this.#losses.filter(({ counts, isBack }) => counts && !isBack)
    const missing = {
      lostAtMs: Math.max(...followed.map(({ atMs }) => atMs)),
      bidders: [...new Set(followed.flatMap((loss) => [...loss.bidders]))],
    }
    const hold = this.#hold?.hasBidder ? undefined : this.#hold

    const held = [...this.#listHeld(model, hold), ...followed.flatMap((loss) => listAwaiting(model, loss))]
    const unreachableSales = [...new Set(held.flatMap((lot) => model.sales.ofLot(lot)?.id ?? []))]
    const unreachableItems = [...new Set(held.filter((lot) => !model.sales.ofLot(lot)).map(({ id }) => id))]
    return {
      takesBidders: true,
      ...sampling,
      ...(followed.length > 0 && { missing }),
      ...(hold && { awaitsVisitor: true }),
      ...(hold?.isOverdue === false && { loss: { sinceMs: hold.sinceMs, lostAtMs: this.#lostMs } }),
      ...(unreachableSales.length > 0 && { unreachableSales }),
      ...(unreachableItems.length > 0 && { unreachableItems }),
    }
  }

  #listHeld(model: Model, hold: Hold | undefined): ModelLot[] {
    if (hold === undefined || model.atMs - this.#lostMs < recoveryMs) return []
    return listOpen(model)
      .filter(({ closesAt }) => closesAt < model.atMs + tenMinutesMs + Number(hold.isOverdue))
      .filter((lot) => !hold.isOverdue || model.longInterruptions.mayMove(model, lot, hold.sinceMs))
  }
}

/** The lots that the operator hears of, because most of these bidders are still missing after a recovery time. */
function listAwaiting(model: Model, { firstBidderMs = model.atMs, saleId }: Loss): ModelLot[] {
  const waitedMs = model.atMs - firstBidderMs
  if (waitedMs < recoveryMs || waitedMs >= returnLimitMs) return []
  return listOpen(model, saleId).filter(({ closesAt }) => closesAt < model.atMs + tenMinutesMs)
}

const listOpen = (model: Model, saleId?: string): ModelLot[] =>
  [...model.lots.values()].filter(
    (lot) => lot.status === 'open' && (saleId === undefined || model.sales.ofLot(lot)?.id === saleId),
  )
