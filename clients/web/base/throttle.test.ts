import { expect, it, onTestFinished, vi } from 'vitest'
import { throttled } from './throttle.ts'

it('of 200 changes in a second the first is drawn at once, and the last one too', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  let price = 0
  const drawn: number[] = []
  const draw = throttled(() => drawn.push(price))
  while (price < 200) {
    price += 1
    draw()
    vi.advanceTimersByTime(5)
  }
  vi.runAllTimers()
  expect([drawn[0], drawn.length, drawn.at(-1)]).toEqual([1, 11, 200])
})
