import { expect, test } from 'vitest'
import { Secrets } from './secrets.ts'

test('an amount is found in any text of others, in whatever units, and not in that of its bidder', () => {
  const secrets = new Secrets()
  const ann = secrets.next('ann')
  const bob = secrets.next('bob')
  expect(bob).toBeGreaterThan(ann)
  secrets.look('frame', JSON.stringify({ maxBid: ann, at: 1_766_247_000_123 }), 'ann')
  secrets.look('log', `nothing but ${ann - 1}, ${ann}0 and 1766247000123`)
  expect(secrets.leaks).toEqual([])
  secrets.look('frame', JSON.stringify({ maxBid: ann }), 'bob')
  secrets.look('log', `{"price":"${ann / 100}"}`)
  secrets.look('metric', `martillo_price ${bob}`)
  expect(secrets.leaks.map((leak) => leak.split(':')[0])).toEqual(['frame', 'log', 'metric'])
  secrets.isOpen = true
  secrets.look('webhook', `{"price":${bob}}`)
  expect(secrets.leaks).toHaveLength(3)
  expect(secrets.found).toEqual(new Map([['webhook', 1]]))
})
