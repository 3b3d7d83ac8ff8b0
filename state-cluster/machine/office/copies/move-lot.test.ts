import { expect, it } from 'vitest'
import { Random } from '../../../../lib/runtime/random.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { Reply } from '../../core/domain.ts'
import { CopyRoom } from '../../testing/copies.ts'
import { saleId } from '../../testing/room.ts'
import { copyReads } from './reads.ts'

it('MOVE1, MOVE2: with steps repeated in any order and across restarts, no two sales have the lot', () => {
  const seen = new Set<string>()
  for (let seed = 1; seed <= 20; seed++) {
    const random = new Random(seed)
    const room = new CopyRoom()
    room.lot('1')
    room.end('1')
    room.copy('next')
    const moves = ['m1', 'm2', 'm3'].map((moveId) => room.planMove('1', moveId))
    // A server sends a step only after the one that it depends on has succeeded.
    const sent = new Set<() => Reply>(moves.map(({ release }) => release))
    for (let turn = 0; turn < 60; turn++) {
      const step = random.pick([...sent])
      if (step().ok)
        for (const { recall, receive, release, restore } of moves) {
          if (step === release) sent.add(receive).add(recall)
          if (step === recall) sent.add(restore)
        }
      if (random.chance(0.1)) room.check()
      const here = copyReads.leftLots
        .run([room.group.source], { saleId })
        .lots.filter(({ release }) => !release)
      seen.add(`${here.length} here, ${room.state.sales.get('next' as SaleId)?.lots.size} there`)
    }
  }
  expect([...seen].sort()).toEqual(['0 here, 0 there', '0 here, 1 there', '1 here, 0 there'])
})
