import { expect, it } from 'vitest'
import { FairQueue } from './fair-queue.ts'

it('serves keys round-robin, and each key in order', () => {
  const queue = new FairQueue<string, string>({ total: 100, perKey: 1 })
  for (const item of ['a1', 'a2', 'a3', 'a4', 'a5', 'b1', 'c1', 'c2']) queue.add(item.charAt(0), item)
  expect([queue.take('a', 'newest'), queue.peek('a')]).toEqual(['a5', 'a1'])
  const served = Array.from(queue.keys(), (key) => queue.take(key))
  expect(served).toEqual(['b1', 'c1', 'a1', 'c2', 'a2', 'a3', 'a4'])
  expect([queue.peek('a'), queue.take('a')]).toEqual([undefined, undefined])
})

it('refuses only the busy keys when it is full, until items leave', () => {
  const queue = new FairQueue<string, number>({ total: 3, perKey: 1 })
  const add = (keys: string) => [...keys].map((key) => queue.add(key, 0))
  expect(add('aaaabb')).toEqual([true, true, true, false, true, false])
  queue.delete('a')
  queue.take('b')
  expect(add('bbbb')).toEqual([true, true, true, false])
})
