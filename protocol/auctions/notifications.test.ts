/** Notification messages: ids that repeat and never clash, and times as RFC 3339. */
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { GroupId, SubjectId } from '../ids.ts'
import { timestampMsMax } from '../limits.ts'
import { lineOf, notificationId, notificationMessage, notificationSchemas, rfc3339 } from './notifications.ts'

const group = 3 as GroupId
const at = { timeline: 0, groupId: group, position: 17 }
const last = { ...at, position: Number.MAX_SAFE_INTEGER }
const subject = (id: string): SubjectId => id as SubjectId

describe('WIRE30 notification ids', () => {
  it('are made of group, position and recipient alone', () => {
    expect(notificationId(at, subject('ann'))).toBe('3-17-ann')
  })

  it('TIMELINE5 name the timeline of a house that was restored or recovered, and are of no other', () => {
    expect(notificationId({ ...at, timeline: 777 }, subject('ann'))).toBe('t777-3-17-ann')
    const long = subject('x'.repeat(128))
    const ids = [0, 1, 777, 2 ** 29 - 1].map((timeline) => notificationId({ ...last, timeline }, long))
    expect(new Set(ids).size).toBe(4)
    for (const id of ids) expect(id).toMatch(/^[A-Za-z0-9._:@-]{1,128}$/)
  })

  it('fit a deduplication id and differ for recipients that begin alike', () => {
    const long = 'x'.repeat(127)
    const a = notificationId(last, subject(`${long}a`))
    const b = notificationId(last, subject(`${long}b`))
    expect(a).not.toBe(b)
    for (const id of [a, b]) expect(id).toMatch(/^[A-Za-z0-9._:@-]{1,128}$/)
    expect(notificationId(last, subject(`${long}a`))).toBe(a)
  })
})

it('ENDPOINT4 the line of a further webhook fits a message group, and no two share one', () => {
  expect(lineOf(subject('ann'), 'shop')).toBe('ann/shop')
  const long = subject('x'.repeat(128))
  const lines = ['shop', 'phone'].map((id) => lineOf(long, id))
  expect(lines.map(({ length }) => length)).toEqual([128, 128])
  expect(new Set(lines).size).toBe(2)
})

describe('notificationMessage', () => {
  it('WIRE31 is a CloudEvent 1.0 whose id is the message’s', () => {
    const data = { kind: 'OUTBID', recipient: subject('ann'), seq: 9, price: 1200 } as const
    expect(
      notificationMessage({
        ...at,
        atMs: 1_763_635_200_123,
        endpoint: 'https://a.example/',
        data,
      }),
    ).toEqual({
      id: '3-17-ann',
      recipient: 'ann',
      endpoint: 'https://a.example/',
      event: {
        specversion: '1.0',
        id: '3-17-ann',
        source: '/groups/3',
        type: 'martillo.outbid.v1',
        time: '2025-11-20T10:40:00.123Z',
        datacontenttype: 'application/json',
        data,
      },
    })
  })
})

describe('WIRE32 the schema of a notification', () => {
  const data = { kind: 'OUTBID', recipient: subject('ann'), seq: 9, price: 1200 } as const

  it('is named by the event where the house knows its address', () => {
    const message = notificationMessage({ ...at, atMs: 0, publicUrl: 'https://house.example/sales', data })
    expect(message.event.dataschema).toBe('https://house.example/sales/schemas/notifications/outbid.v1.json')
    expect(notificationMessage({ ...at, atMs: 0, data }).event).not.toHaveProperty('dataschema')
  })

  it('takes the events of its kind, and no other', () => {
    const { event } = notificationMessage({ ...at, atMs: 0, data })
    expect(notificationSchemas('OUTBID').event.safeParse(event).success).toBe(true)
    expect(notificationSchemas('NEW_BID').event.safeParse(event).success).toBe(false)
  })
})

describe('rfc3339', () => {
  it('agrees with Date over the whole range', async () => {
    const edges = [0, 951_782_399_999, 951_782_400_000, 4_107_542_399_999, 4_107_542_400_000, timestampMsMax]
    for (const atMs of edges) expect(rfc3339(atMs)).toBe(new Date(atMs).toISOString())
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: timestampMsMax }), (atMs) => {
        expect(rfc3339(atMs)).toBe(new Date(atMs).toISOString())
      }),
      { numRuns: 2000 },
    )
  })
})
