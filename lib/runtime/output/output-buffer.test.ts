import { expect, test } from 'vitest'
import { ManualClock } from '../clock.ts'
import { OutputBuffer } from './output-buffer.ts'

function openBuffer() {
  const clock = new ManualClock()
  const taken: number[] = []
  const losses: string[] = []
  /** The reader takes `capacity` more bytes. Then it waits, or fails with `failure`. */
  const reader: { capacity: number; failure?: Error } = { capacity: Number.POSITIVE_INFINITY }
  const buffer = new OutputBuffer({
    clock,
    lengthMax: 8,
    describeLoss: (lines) => `lost ${lines}`,
    onLost: (error) => losses.push(error.message),
    sink: {
      isBusy: false,
      write(bytes) {
        const part = bytes.subarray(0, reader.capacity)
        if (part.length === 0 && reader.failure !== undefined) throw reader.failure
        taken.push(...part)
        reader.capacity -= part.length
        return part.length
      },
    },
  })
  return { buffer, clock, losses, reader, read: () => Buffer.from(taken).toString() }
}

test('LOG10 a reader that keeps up has each write when it returns, and no timer runs', () => {
  const { buffer, clock, read } = openBuffer()
  buffer.write('longer than the buffer\n')
  buffer.write('王芳\n')
  expect(read()).toBe('longer than the buffer\n王芳\n')
  expect(clock.timerCount).toBe(0)
})

test('LOG10 a reader that paused in the middle of a character gets everything, in order', () => {
  const { buffer, clock, losses, read, reader } = openBuffer()
  reader.capacity = 1
  buffer.write('王芳\n')
  buffer.write('two\n')
  clock.advance(3_600_000)
  expect(buffer.flush()).toBe(false)

  reader.capacity = 100
  clock.advance(1_000)
  expect(read()).toBe('王芳\ntwo\n')
  expect({ losses, timers: clock.timerCount }).toEqual({ losses: [], timers: 0 })
})

test('LOG10 a full buffer keeps the newest lines, and says in place of the others how many they were', () => {
  const { buffer, losses, read, reader } = openBuffer()
  reader.capacity = 2
  for (const text of ['begun\n', 'a\nb\n', 'ccc\n', 'ddd\n', 'eee\n']) buffer.write(text)

  reader.capacity = 100
  expect(buffer.flush()).toBe(true)
  expect(read()).toBe('begun\nlost 3\nddd\neee\n')
  expect(losses).toHaveLength(2)
})

test('LOG10 failed writes start no timer, and are counted on a line of its own once writing works again', () => {
  const { buffer, clock, losses, read, reader } = openBuffer()
  reader.capacity = 2
  reader.failure = new Error('ENOSPC')
  for (const text of ['one\n', 'two\n', 'three\n']) buffer.write(text)
  expect({ losses, timers: clock.timerCount }).toEqual({ losses: ['ENOSPC', 'ENOSPC', 'ENOSPC'], timers: 0 })

  reader.capacity = 100
  buffer.write('four\n')
  expect(read()).toBe('on\nlost 3\nfour\n')
})
