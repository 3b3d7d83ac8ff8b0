/**
 * Joins the messages that wait for one section into bursts.
 *
 * Only what a bid causes is joined, and any other message ends the bursts before it. So bids on different lots may
 * pass each other, but nothing passes an opening, a close or a `resync`.
 * Source: docs/internals/spec.md FLOW16.
 */
import { packBurst } from '../../../protocol/socket/bursts.ts'
import { type EncodedFrame, encodeServerFrame } from '../../../protocol/socket/encode.ts'
import type { PublicEventFrame, ServerFrame } from '../../../protocol/socket/server-frames.ts'

const joinedTypes: ReadonlySet<ServerFrame['type']> = new Set(['bid_placed', 'auction_extended'])

/**
 * The most JSON that a burst's events would take as single frames, which is about 140 bids. The transport checks a socket's
 * buffer before each message, so a longer burst would let a stalled socket hold that much more.
 */
export const burstLengthMax = 32 * 1024

interface Message {
  readonly topic: string
  readonly frame: EncodedFrame
}

interface Run<Joined> {
  readonly first: Joined
  readonly frames: ServerFrame[]
  length: number
}

/** A burst takes the place and the other fields of its first message, so that a dropped one is found by its first event. */
export function joinBursts<Joined extends Message>(waiting: readonly Joined[]): Joined[] {
  const runs: Run<Joined>[] = []
  const openRuns = new Map<string, Run<Joined>>()
  for (const message of waiting) {
    const { frame } = message.frame
    const isJoined = joinedTypes.has(frame.type)
    if (!isJoined) openRuns.clear()

    const { length } = message.frame.json()
    const open = openRuns.get(message.topic)
    if (open !== undefined && open.length + length <= burstLengthMax) {
      open.frames.push(frame)
      open.length += length
      continue
    }

    const run = { first: message, frames: [frame], length }
    runs.push(run)
    if (isJoined) openRuns.set(message.topic, run)
  }

  return runs.map(({ first, frames }) =>
    frames.length === 1
      ? first
      : { ...first, frame: encodeServerFrame(packBurst(frames as PublicEventFrame[])) },
  )
}
