import { expect, it } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { type Message, newMessage } from '../raft/types.ts'
import { CommitNotices, noticeDelayMs } from './commit-notices.ts'

const append = (to: number, commit: number): Message => ({ ...newMessage('MsgApp', to), commit })
const notice = (to: number, commit: number): Message => ({ ...append(to, commit), context: Uint8Array.of(1) })

function start() {
  const clock = new ManualClock()
  const sent: Message[] = []
  return { clock, sent, notices: new CommitNotices(clock, (message) => sent.push(message)) }
}

it('NODE4 sends only the latest notice, when the first one is due', () => {
  const { clock, sent, notices } = start()
  notices.send(notice(2, 7))
  clock.advance(noticeDelayMs - 1)
  notices.send(notice(2, 8))
  expect(sent).toEqual([])
  clock.advance(1)
  expect(sent).toEqual([notice(2, 8)])
})

it('NODE4 drops a notice only for the follower that gets an append', () => {
  const { clock, sent, notices } = start()
  for (const message of [notice(2, 7), notice(3, 7), append(2, 7)]) notices.send(message)
  expect(sent).toEqual([append(2, 7)])
  clock.advance(noticeDelayMs)
  expect(sent).toEqual([append(2, 7), notice(3, 7)])
})

it('NODE4 sends a notice before any other message, and once when flushed', () => {
  const { clock, sent, notices } = start()
  const handOver = newMessage('MsgTimeoutNow', 2)
  for (const message of [notice(2, 7), notice(3, 7), handOver]) notices.send(message)
  notices.flush()
  expect(sent).toEqual([notice(2, 7), handOver, notice(3, 7)])
  clock.advance(noticeDelayMs)
  expect(sent).toHaveLength(3)
})
