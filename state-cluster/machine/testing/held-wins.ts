/** A log in which imported wins are held, corrected and released, for the recorded histories. */
import type { SubjectId } from '../../../protocol/ids.ts'
import type { EntryTuple } from '../commands.ts'
import type { Command } from '../core/domain.ts'
import { lot, saleId, standard } from './room.ts'
import { Sale } from './sale.ts'

export function recordHeldWins(): EntryTuple[] {
  const scene = new Sale()
  const common = { subject: 'sam', operator: false, saleId }
  function send(type: string, fields: object): void {
    const reply = scene.ask({ type, requestId: scene.nextRequest(), ...common, ...fields } as Command)
    if (!reply.ok) throw new Error(`${type} was refused: ${reply.code}`)
  }
  const features = Array.from({ length: 26 }, (_, at) => at + 1)
  send('configure_house', { settings: { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }, features })
  scene.enlist()
  send('create_sale', { terms: standard })
  for (const subject of ['ann', 'bob']) send('enter_sale', { subject })
  const [ann, bob] = ['ann', 'bob'].map(
    (id) => scene.state.sales.get(saleId)?.paddleOf(id as SubjectId)?.number,
  )
  for (const auctionId of ['1', '2', '3'].map(lot)) {
    scene.auction(auctionId)
    for (const result of [
      { paddle: ann, amount: 500, holdsWin: true },
      { paddle: bob, amount: 600, holdsWin: true },
      { paddle: bob, amount: 700, holdsWin: true },
      { paddle: bob, amount: 700 },
      { paddle: bob, amount: 700 },
    ])
      send('enter_paper_result', { auctionId, ...result })
  }
  return scene.entries
}
