/**
 * Takes examples for the published API documents from the golden frames.
 *
 * An example is used only if it passes the schema that it illustrates. Source: docs/internals/spec.md WIRE11.
 */
import type { z } from 'zod'
import { type GoldenFrame, goldenFrames } from '../../tests/support/golden-frames.ts'

type Fields = Readonly<Record<string, unknown>>

const frames = new Map<string, Fields[]>()
for (const { text, type } of [...goldenFrames('client'), ...goldenFrames('server')] as GoldenFrame[]) {
  const given = frames.getOrInsert(type, [])
  given.push(JSON.parse(text) as Fields)
}

export const examplesOfFrame = (type: string): readonly Fields[] => frames.get(type) ?? []

/** Takes an example request body from the frame of the same name, such as `place_bid` for `placeBid`. */
export function exampleOfBody(name: string, schema: z.ZodType): unknown {
  const type = name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)
  for (const frame of examplesOfFrame(type)) {
    const read = schema.safeParse(frame)
    if (read.success) return read.data
  }
  return undefined
}

/** Yields the parts of golden frames that are also HTTP response bodies. */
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
