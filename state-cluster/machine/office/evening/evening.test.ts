import { expect, test } from 'vitest'
import { saleId } from '../../testing/room.ts'
import { WholeSaleRoom } from '../../testing/whole-sale.ts'

test('EVENING2: a text is mailed once while it is shown, also across a restart', () => {
  const room = new WholeSaleRoom()
  room.enter('ann')
  function countMailings(text: string): number {
    const command = { ...room.by('sam'), operator: false, saleId, text, forMs: 5_000, byMail: true }
    const { events } = room.apply({ type: 'announce_sale', ...command })
    return events.filter(({ type }) => type === 'announcement_queued').length
  }
  expect(countMailings('Hurry')).toBe(1)
  room.restart()
  expect(countMailings('Hurry')).toBe(0)
  expect(countMailings('Last call')).toBe(1)
  room.pass(5_000)
  expect(countMailings('Last call')).toBe(1)
})
