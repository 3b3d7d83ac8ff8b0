import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { Session } from '../../core/index.ts'
import { onChange } from './rereading.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

function openPage({ isLive }: { isLive: boolean }) {
  const listen = vi.fn()
  const read = vi.fn()
  void onChange({ isLive, listen } as unknown as Session, 'office', 'sale', read).ready.then(read)

  async function push(value: number) {
    listen.mock.calls[0]?.[2](value)
    await vi.advanceTimersByTimeAsync(0)
  }
  return { push, read }
}

test('ROOM12 a page reads once after a prompt first value, and again after a change', async () => {
  const { push, read } = openPage({ isLive: true })
  await vi.advanceTimersByTimeAsync(100)
  expect(read).not.toHaveBeenCalled()

  await push(0)
  expect(read).toHaveBeenCalledTimes(1)
  await vi.runAllTimersAsync()
  expect(read).toHaveBeenCalledTimes(1)

  await push(1)
  expect(read).toHaveBeenCalledTimes(2)
})

test.each([
  { socket: 'slow', isLive: true, waitMs: 300 },
  { socket: 'closed', isLive: false, waitMs: 0 },
])('ROOM12 with a $socket socket, a page reads before the first value and after it', async (given) => {
  const { push, read } = openPage(given)
  await vi.advanceTimersByTimeAsync(given.waitMs)
  expect(read).toHaveBeenCalledTimes(1)

  await push(0)
  expect(read).toHaveBeenCalledTimes(2)
})
