import { expect, it } from 'vitest'
import type { FrameKind } from '../../lib/wire/kinds.ts'
import { frameKinds } from '../../lib/wire/kinds.ts'
import { systemTiming } from '../../lib/wire/timing.ts'
import { snapshotLimits } from './snapshot-limits.ts'
import { SnapshotReceivers } from './snapshot-receiver.ts'
import { SnapshotSenders } from './snapshot-sender.ts'
import { group, rowsOf, snapshotMessage, Witness } from './testing/fixtures.ts'

interface Frame {
  readonly kind: FrameKind
  readonly body: Uint8Array
}

/** A sender and a receiver, and the frames between them, which the test hands out. */
function pair(witness: Witness) {
  const sent: Frame[] = []
  const put = (frames: Frame[]) => ({
    send(kind: FrameKind, parts: readonly Uint8Array[]): boolean {
      frames.push({ kind, body: Buffer.concat(parts) })
      return true
    },
  })
  const answers: Frame[] = []
  const senders = new SnapshotSenders(put(sent), systemTiming, snapshotLimits)
  const receivers = new SnapshotReceivers(put(answers), systemTiming, snapshotLimits, {
    begin: () => witness.snapshot(),
    deliver: ({ groupId, message }) => witness.message(groupId, message),
  })
  return { sent, answers, senders, receivers }
}

for (const fault of ['lost', 'doubled', 'swapped'] as const) {
  it(`PEER14: a ${fault} chunk aborts the snapshot on both sides`, async () => {
    const witness = new Witness()
    const { sent, answers, senders, receivers } = pair(witness)
    const outcome = expect(
      senders.send(group(0), snapshotMessage(1, 2), rowsOf(2_000, 1_000)),
    ).rejects.toMatchObject({ code: 'snapshot_aborted' })
    let chunks = 0
    /** The second chunk, until the third has passed it. */
    let late: Frame | undefined
    const pump = setInterval(() => {
      const answer = answers.shift()
      if (answer !== undefined) senders.frame(answer.kind, answer.body)
      const next = sent.shift()
      if (next === undefined) return
      const isHit = next.kind === frameKinds.snapshotChunk && ++chunks === 2
      if (isHit && fault === 'swapped') late = next
      else if (!isHit || fault === 'doubled') receivers.frame(next.kind, next.body)
      if (isHit && fault === 'doubled') receivers.frame(next.kind, next.body)
      if (isHit || late === undefined) return
      receivers.frame(late.kind, late.body)
      late = undefined
    }, 0)
    await outcome
    clearInterval(pump)
    expect(witness.sinks[0]).toMatchObject({ finished: false, aborted: { code: 'snapshot_aborted' } })
    expect(witness.messages).toEqual([])
  })
}
