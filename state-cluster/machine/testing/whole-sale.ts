/** A sale whose times and rates can be corrected in one line, for tests and for a recorded history. */
import type { Charges } from '../../../protocol/sales/charges.ts'
import { decodeEntry, type EntryTuple } from '../commands.ts'
import type { Command, Reply } from '../core/domain.ts'
import { bySchedule } from '../engine/auctions/commands.ts'
import type { SalePatch } from '../engine/auctions/sales/drafts/commands.ts'
import type { ControlSale } from '../engine/auctions/sales/whole-sale/commands.ts'
import { InvoiceRoom } from './invoices.ts'
import { lot, saleId } from './room.ts'
import { startMs } from './sale.ts'

/** The premium, and the tax on it, are percentages. */
export const buildRates = (premium: number, tax = 0, feePerLot = 0): Charges => ({
  premium: [{ from: 0, basisPoints: 100 * premium }],
  taxBasisPoints: 100 * tax,
  taxOn: 'premium',
  feePerLot,
})

export class WholeSaleRoom extends InvoiceRoom {
  addScheduled(...numbers: readonly string[]): void {
    for (const number of numbers) this.lot(number, { durationMs: bySchedule })
  }

  control(action: ControlSale['action'], more: Partial<ControlSale> = {}): Reply {
    return this.ask({ type: 'control_sale', ...this.by('sam'), operator: false, saleId, action, ...more })
  }

  edit(patch: SalePatch): Reply {
    return this.ask({
      type: 'edit_sale',
      ...this.by('sam'),
      operator: false,
      saleId,
      patch,
      reason: 'Mistyped',
    })
  }

  /** Moves every time of the sale by the same amount. */
  move(byMs: number, patch: SalePatch = {}): Reply {
    const move = { shifts: [{ fromMs: 0, byMs }], seenVersion: this.state.sales.get(saleId)?.version ?? 1 }
    return this.ask({
      type: 'edit_sale',
      ...this.by('sam'),
      operator: false,
      saleId,
      patch,
      move,
      reason: 'Snow',
    })
  }

  /** Lets heartbeats finish the sale's task, with a restart before each. */
  finishTask(): void {
    while (this.state.sales.get(saleId)?.isBusy) this.restart().conduct()
  }
}

export function playWholeSale(): EntryTuple[] {
  const room = new WholeSaleRoom({ charges: buildRates(20), closesAtMs: startMs + 600_000 })
  room.addScheduled('1', '2', '3', '4')
  room.enter('ann', 'bob')
  for (const number of ['1', '2']) room.accept('ann', 1_000, 'exact', lot(number))
  room.edit({ charges: buildRates(25, 20) })
  room.accept('bob', 2_000, 'exact', lot('3'))
  room.control('extend', { spanMs: 60_000 })
  room.control('pause')
  room.pass(5_000).control('resume')
  room.control('close')
  room.control('reopen', { spanMs: 60_000, endedWithinMs: 1_000 })
  room.control('close')
  room.pay(room.invoice('bob'), 2_600)
  room.edit({ charges: buildRates(15, 20) })
  room.ask({ type: 'continue_sale_task', saleId })
  return room.entries
}

export function playMovedDate(): EntryTuple[] {
  const hourMs = 3_600_000
  const dayMs = 86_400_000
  const room = new WholeSaleRoom({
    mode: 'silent',
    closesAtMs: startMs + 3 * hourMs,
    closesEveryMs: 60_000,
    sections: [
      {
        id: 'wine',
        title: 'Wine',
        mode: 'silent',
        opensAtMs: startMs + hourMs,
        closesAtMs: startMs + 2 * hourMs,
      },
      { id: 'stage', title: 'Stage', mode: 'live', opensAtMs: startMs + 2 * hourMs },
    ],
  })
  room.addScheduled('1', '2', '3')
  room.lot('4', { durationMs: bySchedule, section: 'wine' })
  room.lot('5', { durationMs: bySchedule, section: 'stage' })
  room.lot('6', { durationMs: hourMs })
  room.enter('ann', 'bob')
  for (const number of ['1', '2', '6']) room.accept('ann', 1_000, 'exact', lot(number))
  room.move(280 * dayMs, { charges: buildRates(10) })
  room.accept('bob', 2_000, 'exact', lot('1'))
  room.pass(1_000).move(-252 * dayMs)
  room.move(-29 * dayMs)
  room.control('extend', { spanMs: hourMs })
  room.edit({ closesAtMs: startMs + 28 * dayMs + 3 * hourMs })
  room.control('close')
  return room.entries
}

export const wholeSaleCommands = (): Command[] =>
  playWholeSale()
    .flatMap((entry) => decodeEntry(entry).commands)
    .filter(({ type }) => type === 'control_sale' || type === 'continue_sale_task')

export function eveningCommands(): Command[] {
  const sender = { ...new WholeSaleRoom().by('sam'), operator: false, saleId }
  return [
    { type: 'announce_sale', ...sender, text: 'Ten minutes left', forMs: 60_000, byMail: true },
    { type: 'end_announcement', ...sender },
    { type: 'switch_projector', ...sender, screen: 'lot' },
  ]
}
