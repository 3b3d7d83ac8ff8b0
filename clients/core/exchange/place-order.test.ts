/**
 * Tests orders whose response is lost, and order numbers that another client of the same trader also uses.
 */
import { expect, it } from 'vitest'
import type { AccountBody, OrderAnswer } from '../../../protocol/exchange/exchange-answers.ts'
import { ClientError, ProblemError } from '../errors.ts'
import { placeOrder } from './place-order.ts'

const order = { bookId: 'm:gold', side: 'buy' }

/** A fake server that accepts each number once, and loses its responses to the first `lost` orders. */
function house(lost: number) {
  const taken: number[] = []
  let last = 7
  let attempts = 0
  return {
    taken,
    account: async (): Promise<AccountBody> => ({ numbers: [last] }) as unknown as AccountBody,
    async order(_path: string, body: object): Promise<OrderAnswer> {
      const { number } = body as { number: number }
      const isNew = number > last
      if (isNew) taken.push(number)
      last = Math.max(last, number)
      if (++attempts <= lost) throw new ClientError('unreachable', 'no answer')
      return isNew ? { orderId: 1, left: 5 } : { orderId: 1, left: 5, repeated: true }
    },
  }
}

it('CLIENT26 an order gets the next number, and keeps it until there is an answer', async () => {
  const good = house(0)
  const lossy = house(3)
  expect(await placeOrder(good, order)).toEqual({ number: 8, answer: { orderId: 1, left: 5 } })
  expect((await placeOrder(good, order)).number).toBe(9)
  let waits = 0
  const placed = await placeOrder(lossy, order, async () => void waits++)
  expect(placed).toEqual({ number: 8, answer: { orderId: 1, left: 5, repeated: true } })
  expect([lossy.taken, waits]).toEqual([[8], 3])
})

it('CLIENT26 who does not wait learns that there was no answer', async () => {
  await expect(placeOrder(house(1), order)).rejects.toThrow('no answer')
})

it('CLIENT26 an order takes the next number if another client has used its own', async () => {
  const server = house(0)
  const http = {
    ...server,
    async order(path: string, body: object): Promise<OrderAnswer> {
      const answer = await server.order(path, body)
      if (server.taken.length > 1) return answer
      throw new ProblemError({ type: '', title: '', status: 422, code: 'duplicate_request_differs' })
    },
  }
  expect((await placeOrder(http, order)).number).toBe(9)
})

it('CLIENT26 a first attempt whose number is used is not reported as placed', async () => {
  const http = { ...house(0), order: async () => ({ orderId: 1, left: 5, repeated: true as const }) }
  await expect(placeOrder(http, order)).rejects.toMatchObject({ code: 'outcome_unknown' })
})

it('CLIENT26 concurrent orders of one client get consecutive numbers', async () => {
  const http = house(0)
  const placed = await Promise.all([1, 2, 3].map(() => placeOrder(http, order)))
  expect(placed.map(({ number }) => number)).toEqual([8, 9, 10])
})
