import { expect, test } from 'vitest'
import type { TokenCheck } from './auth.ts'
import { TokenQueue } from './token-queue.ts'

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

/** Creates a queue whose fake verifier takes one event-loop iteration per token, and names the token in its result. */
function start(bytesMax = Number.POSITIVE_INFINITY) {
  const state = { heldBytes: 0, underWay: 0, most: 0, done: [] as string[] }
  const verify = async (token: string): Promise<TokenCheck> => {
    state.most = Math.max(state.most, ++state.underWay)
    await turn()
    state.underWay -= 1
    state.done.push(token)
    return { ok: false, message: token }
  }
  const hold = (_: unknown, bytes = 1): boolean => {
    if (state.heldBytes + bytes > bytesMax) return false
    state.heldBytes += bytes
    return true
  }
  const queue = new TokenQueue({ verify }, { hold, release: (_, bytes = 1) => void hold(_, -bytes) })
  const send = (network: string, count: number) =>
    Array.from({ length: count }, (_, at) =>
      queue.verify(network, { key: `${network}.${at}`, network, isExempt: false }),
    )
  return { send, state }
}

test('AUTH19 sixteen tokens are verified at a time, and a flood holds up another network by no more', async () => {
  const { send, state } = start()
  const [, ann] = await Promise.all([Promise.all(send('flood', 500)), Promise.all(send('ann', 1))])
  expect(ann).toEqual([{ ok: false, message: 'ann' }])
  expect([state.most, state.done.length, state.done.indexOf('ann')]).toEqual([16, 501, 16])
})

test('AUTH19 a token that its address has no room for is to be sent again later', async () => {
  const { send, state } = start(1_100)
  const checks = await Promise.all(send('flood', 3))
  expect(checks.map((check) => 'retryAfterMs' in check)).toEqual([false, false, true])
  expect(state.heldBytes).toBe(0)
})

test('AUTH19 checks that finish immediately are still spread over event-loop iterations', async () => {
  let count = 0
  const verify = (): TokenCheck => ({ ok: false, message: String(++count) })
  const queue = new TokenQueue({ verify }, { hold: () => true, release: () => undefined })
  const checks = Array.from({ length: 100 }, () => queue.verify('token', { key: 'one', isExempt: false }))
  await turn()
  expect(count).toBeLessThanOrEqual(16)
  await Promise.all(checks)
  expect(count).toBe(100)
})
