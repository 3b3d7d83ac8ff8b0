import { expect, test } from 'vitest'
import type { GroupId } from '../../../protocol/ids.ts'
import type { FeedBatch } from '../../../state-cluster/index.ts'
import { RecentFeed, recentEventsMax } from './recent-feed.ts'

const groupId = 0 as GroupId

test('STREAM7 the recent feed gives all that came after a position, or says that it cannot', () => {
  const recent = new RecentFeed()
  const add = (firstPosition: number, length: number, isWanted = true): void =>
    recent.add({ groupId, firstPosition, events: { length } } as FeedBatch, isWanted)
  const after = (...positions: number[]) =>
    positions.map((position) => recent.after(groupId, position)?.map(({ firstPosition }) => firstPosition))
  expect(after(0)).toEqual([[]])
  add(11, 2)
  // Events of the house itself have positions, and are not in the feed.
  add(15, 2)
  expect(after(9, 10, 11, 12, 14, 16)).toEqual([undefined, [11, 15], [11, 15], [15], [15], []])
  add(12 + recentEventsMax, 1)
  expect(after(11, 12)).toEqual([undefined, [15, 12 + recentEventsMax]])
  add(20_000, 2, false)
  expect(after(20_000, 20_001)).toEqual([undefined, []])
})
