/** A sale with appeals, items and pledges in one line, for tests and for a recorded history. */
import { noCharges } from '../../../protocol/sales/charges.ts'
import { decodeEntry, type EntryTuple } from '../commands.ts'
import type { Command, Reply } from '../core/domain.ts'
import { type GivingView, givingReads } from '../office/billing/giving/reads.ts'
import { InvoiceRoom } from './invoices.ts'
import { saleId, standard } from './room.ts'

export const idOf = (reply: Reply): string => (reply as { id: string }).id

export class GivingRoom extends InvoiceRoom {
  addAppeal(change: object = {}): string {
    return idOf(this.onBook('set_appeal', { title: 'New roof', levels: [], open: true, ...change }))
  }

  setItem(change: object = {}): Reply {
    return this.onBook('set_sale_item', {
      title: 'Raffle ticket',
      price: 500,
      taxable: true,
      open: true,
      ...change,
    })
  }

  donate(by: string, amount: number, more: object = {}): Reply {
    return this.onBook('donate', { amount, again: false, ...more }, by)
  }

  order(by: string, itemId: string, quantity = 1, more: object = {}): Reply {
    return this.onBook('order_item', { itemId, quantity, again: false, ...more }, by)
  }

  giving(bookId: string = saleId): GivingView {
    return givingReads.giving.run([this.group.source], { bookId }) as GivingView
  }
}

/** Uses every command and event of the giving domain. */
export function playGiving(): EntryTuple[] {
  const room = new GivingRoom({ charges: { ...noCharges, taxBasisPoints: 800 } })
  room.enter('ann', 'bob', 'ann2')
  room.onBook('set_giving', { donations: true, goal: 100_000 })
  const appealId = room.addAppeal({
    levels: [{ amount: 500 }, { amount: 5_000, label: 'A beam' }],
    goal: 9_000,
  })
  const itemId = idOf(room.setItem({ stock: 5, value: 100, description: 'Win a hamper' }))
  room.onBook('remove_offering', { id: room.addAppeal() })
  for (const by of ['sam', 'abe']) room.donate(by, 5_000, { appealId, paddle: 2 })
  room.onBook('cancel_pledge', { id: idOf(room.donate('ann', 7)) }, 'ann')
  room.donate('ann2', 2_500)
  const id = idOf(room.order('bob', itemId, 3))
  room.order('ann2', itemId, 2, { price: 500 })
  room.pay(room.invoice('ann2'), 1_000)
  room.issue(['bob'])
  room.onBook('cancel_pledge', { id })
  room.onBook('merge_paddles', { from: 3, into: 1, reason: 'Registered twice' })
  room.onBook('set_tax_exempt', { bidderId: 'ann', isExempt: true })
  room.issue(['ann'])
  const draft = { saleId: 'draft' as typeof saleId }
  room.ask({ type: 'create_sale', ...room.by('sam'), ...draft, terms: standard, isDraft: true })
  room.onBook('set_giving', { goal: 1 }, 'sam', draft.saleId)
  room.ask({ type: 'remove_sale', ...room.by('sam'), ...draft, operator: false })
  return room.entries
}

export const givingCommands = (): Command[] =>
  playGiving()
    .flatMap((entry) => decodeEntry(entry).commands)
    .filter((command) => 'bookId' in command)
