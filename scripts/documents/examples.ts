/**
 * Examples for the published documents, out of the golden frames.
 *
 * Invariant: an example passes the schema beside which it stands; where no golden frame fits there is none.
 * Source: docs/reference/spec.md WIRE11.
 */
import type { z } from 'zod'
import { type GoldenFrame, goldenFrames } from '../../tests/support/golden-frames.ts'

type Fields = Readonly<Record<string, unknown>>

const frames = new Map<string, Fields[]>()
for (const { text, type } of [...goldenFrames('client'), ...goldenFrames('server')] as GoldenFrame[]) {
  const given = frames.get(type) ?? []
  frames.set(type, given)
  given.push(JSON.parse(text) as Fields)
}

export const examplesOfFrame = (type: string): readonly Fields[] => frames.get(type) ?? []

/** The body of a request that has the same fields as a frame: `placeBid` and `place_bid`. */
export function exampleOfBody(name: string, schema: z.ZodType): unknown {
  const type = name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)
  for (const frame of examplesOfFrame(type)) {
    const read = schema.safeParse(frame)
    if (read.success) return read.data
  }
  return undefined
}

/** What golden frames hold that is also the body of an answer. */
function* bodies(): Generator<unknown> {
  for (const frame of examplesOfFrame('subscribed')) yield frame['auction']
  for (const { replyTo: _replyTo, ...body } of examplesOfFrame('bid_accepted')) yield body
  for (const { cursor, event } of examplesOfFrame('stream_event'))
    yield { events: [{ cursor, event }], next: cursor, isEnd: true }
  for (const frame of examplesOfFrame('subscribed')) yield { auctions: [frame['auction']] }
}

export function exampleOfAnswer(schema: z.ZodType): unknown {
  return [...bodies()].find((body) => schema.safeParse(body).success)
}
