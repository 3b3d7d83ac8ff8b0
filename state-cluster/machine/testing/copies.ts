/** A sale with a copy, between which lots can be moved in one line, for tests and for a recorded history. */
import { decodeEntry, type EntryTuple } from '../commands.ts'
import type { Command, Reply } from '../core/domain.ts'
import { copies } from '../office/copies/index.ts'
import { BillingRoom } from './billing.ts'
import { lot, saleId, standard } from './room.ts'
import { terms } from './sale.ts'

export class CopyRoom extends BillingRoom {
  step(type: Command['type'], fields: object): Reply {
    return this.ask({ type, sender: { ...this.by('sam'), operator: false }, ...fields } as unknown as Command)
  }

  copy(id: string): Reply {
    const giving = { goal: 500, appeals: [{ title: 'A roof', levels: [], open: true }], items: [] }
    const letters = [{ kind: 'donors', wording: { subject: 'Thanks', text: 'Thank you' } }]
    return this.step('begin_copy', {
      saleId: id,
      from: saleId,
      sellerId: 'sam',
      terms: standard,
      letters,
      giving,
    })
  }

  /** The four steps of one move to the sale `next` and back. */
  planMove(number: string, moveId: string) {
    const there = { saleId: 'next', moveId, from: lot(number) }
    return {
      release: () => this.step('release_lot', { auctionId: lot(number), moveId, to: 'next' }),
      receive: () =>
        this.step('receive_lot', { ...there, serverId: 's1', terms, private: [['donor', 'Dee']] }),
      recall: () => this.step('recall_lot', there),
      restore: () => this.step('restore_lot', { lotId: lot(number), moveId }),
    }
  }

  end(number: string): Reply {
    return this.ask({
      type: 'close_auction',
      ...this.by('sam'),
      operator: false,
      auctionId: lot(number),
    } as Command)
  }
}

export function playCopies(): EntryTuple[] {
  const room = new CopyRoom()
  for (const number of ['1', '2', '3']) room.lot(number)
  room.enter('ann', 'bob')
  room.accept('bob', 1_000, 'exact', lot('1'))
  room.accept('ann', 2_000, 'exact', lot('1'))
  for (const number of ['1', '2', '3']) room.end(number)
  room.onBook('offer_second', { auctionId: lot('1'), expiresInMs: 60_000, isAccepted: true })
  for (const id of ['next', 'practice-next']) room.copy(id)
  const paddles = [{ bidderId: 'ann', number: 7, status: 'approved', hasJoined: true, isTaxExempt: true }]
  room.ask({ type: 'copy_paddles', saleId: 'next', paddles } as unknown as Command)
  for (const step of Object.values(room.planMove('2', 'm1'))) step()
  const kept = room.planMove('3', 'm2')
  kept.release()
  kept.receive()
  room.ask({ type: 'end_practice', saleId: 'practice-next' } as Command)
  room.onBook('hide_sale', { isHidden: true })
  return room.entries
}

export const copyCommands = (): Command[] =>
  playCopies()
    .flatMap((entry) => decodeEntry(entry).commands)
    .filter(({ type }) => copies.commands?.some((one) => one.type === type))
