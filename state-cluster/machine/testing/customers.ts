/** Uses every command and event of intents and of customers' accounts, for tests and for a recorded history. */
import type { SubjectId } from '../../../protocol/ids.ts'
import { decodeEntry, type EntryTuple } from '../commands.ts'
import type { Command, Reply } from '../core/domain.ts'
import { consignor } from './consignors.ts'
import { InvoiceRoom } from './invoices.ts'
import { saleId } from './room.ts'

const ofTransfer = { bookId: saleId, transferId: 't', by: 'sam' as SubjectId }

export class CustomerRoom extends InvoiceRoom {
  /** By default, a set-off towards Ann's invoices. */
  postLeg(leg: number, amount: number, change: object = {}): Reply {
    const usual = { personId: 'ann' as SubjectId, side: 'invoices', direction: 'pay', method: 'set_off' }
    return this.ask({ type: 'post_leg', ...ofTransfer, ...usual, leg, amount, ...change } as Command)
  }

  undoLeg(leg: number): Reply {
    return this.ask({ type: 'undo_leg', ...ofTransfer, leg, cause: 'mistake', reason: 'A slip' } as Command)
  }
}

export function playTransfers(): EntryTuple[] {
  const room = new CustomerRoom()
  room.sell('1', 'ann', 4_000)
  room.invoice('ann')
  room.ask({ type: 'set_consignor', consignor: consignor('ann') })
  room.onBook('add_expense', { consignorId: 'ann', description: 'Framing', amount: 1_000 })
  for (const step of [0, 0, 1, 2])
    room.ask({ type: 'save_intent', id: 'a', kind: 'transfer', step, state: '{}', isDone: step === 2 })
  room.postLeg(0, 5_000, { method: 'cheque', reference: '7', received: { atMs: 5 }, balance: 4_000 })
  room.postLeg(1, 2_000, { direction: 'draw' })
  room.postLeg(2, 1_000, { direction: 'draw' })
  room.postLeg(3, 1_000, { side: 'statement' })
  for (const leg of [3, 3, 2, 1, 0, 0]) room.undoLeg(leg)
  return room.entries
}

export const transferCommands = (): Command[] =>
  playTransfers()
    .flatMap((entry) => decodeEntry(entry).commands)
    .filter((command) => 'transferId' in command || command.type === 'save_intent')
