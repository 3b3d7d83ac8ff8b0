import { expect, it } from 'vitest'
import { clientFrames, readClientFrame } from '../../../protocol/socket/client-frames.ts'
import { sampleFrames } from './warm-up.ts'

const numbers = [0, -0, 1, -1, 1.5, 2 ** 53 - 1, 2 ** 53, Number.NaN, Number.POSITIVE_INFINITY]
const texts = ['', '1', 'a b', 'a\n', 'max', 'sell', 'ioc', 'x'.repeat(128), 'x'.repeat(129), '😀'.repeat(65)]
const values = [...numbers, ...texts, undefined, true, false, [], [{}], {}, { epoch: 1, seq: 2, more: 3 }]

it.each(Object.values(sampleFrames))('reads $type exactly as its schema does without compiling', (sample) => {
  const schema = clientFrames[sample.type]
  expect(readClientFrame(sample).ok).toBe(true)
  for (const name of [...Object.keys(schema.shape), 'unknown', '__proto__']) {
    const without = Object.fromEntries(Object.entries(sample).filter(([key]) => key !== name))
    for (const frame of [without, ...values.map((value) => ({ ...sample, [name]: value }))]) {
      const read = readClientFrame(frame)
      expect(read.ok ? read.frame : undefined, JSON.stringify(frame)).toStrictEqual(
        schema.safeParse(frame).data,
      )
    }
  }
})
