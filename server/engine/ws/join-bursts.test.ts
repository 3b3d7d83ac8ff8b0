import { expect, test } from 'vitest'
import { unpackBurst } from '../../../protocol/socket/bursts.ts'
import { encodeServerFrame } from '../../../protocol/socket/encode.ts'
import { burstLengthMax, joinBursts } from './join-bursts.ts'

const message = (topic: string, seq: number, type = 'bid_placed', more = {}) => ({
  topic,
  frame: encodeServerFrame({ type, auctionId: topic, seq, epoch: 1, serverTime: 1, ...more } as never),
})

const join = (messages: ReturnType<typeof message>[]): string[] =>
  joinBursts(messages).map(({ frame: { frame }, topic }) => {
    const events = frame.type === 'burst' ? unpackBurst(frame) : [frame as { seq: number }]
    return `${topic}${events.map(({ seq }) => seq).join('+')}`
  })

test('FLOW16 the bids and extensions of each lot are joined, also between those of another lot', () => {
  const waiting = [message('a', 1), message('b', 1), message('a', 2, 'auction_extended'), message('b', 2)]
  expect(join(waiting)).toEqual(['a1+2', 'b1+2'])
})

test.each(['auction_opened', 'auction_paused', 'resync'])('FLOW16 no bid passes an %s of any lot', (type) => {
  const waiting = [message('a', 1), message('a', 2), message('b', 7, type), message('a', 3), message('b', 8)]
  expect(join(waiting)).toEqual(['a1+2', 'b7', 'a3', 'b8'])
})

test('FLOW16 a burst is limited in bytes, and a longer event leaves alone', () => {
  const sized = (seq: number, share: number) =>
    message('a', seq, 'bid_placed', { bidder: 'x'.repeat(share * burstLengthMax) })
  expect(join([sized(1, 0.4), sized(2, 0.4), sized(3, 0.4), sized(4, 2), sized(5, 0)])).toEqual([
    'a1+2',
    'a3',
    'a4',
    'a5',
  ])
})
