import { expect, it } from 'vitest'
import { Semaphore } from './semaphore.ts'

const stopped = new AbortController()
stopped.abort()

it('NOTE21 places go in the order of asking: nobody who comes later gets one first', async () => {
  const going = new AbortController().signal
  const slots = new Semaphore(1)
  const order: string[] = []
  const ask = (name: string) =>
    slots.take(going).then((isTaken) => {
      order.push(`${name} ${isTaken}`)
    })
  await ask('first')
  const second = ask('second')
  slots.give()
  // The place is given to `second`, which has not run on yet.
  const third = ask('third')
  await second
  expect(order).toEqual(['first true', 'second true'])
  slots.give()
  await third
  expect(order.at(-1)).toBe('third true')
  slots.give()
  expect(slots.isIdle).toBe(true)
})

it('NOTE21 who stopped waiting takes no place away', async () => {
  const going = new AbortController().signal
  const leaving = new AbortController()
  const slots = new Semaphore(1)
  expect(await slots.take(stopped.signal)).toBe(false)
  expect(await slots.take(going)).toBe(true)
  const left = slots.take(leaving.signal)
  const stayed = slots.take(going)
  leaving.abort()
  expect(await left).toBe(false)
  expect(slots.waiting).toBe(1)
  slots.give()
  expect(await stayed).toBe(true)
  slots.give()
  expect(slots.isIdle).toBe(true)
})
