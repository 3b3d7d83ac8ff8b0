import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, describe, expect, test } from 'vitest'
import { type Block, Numbers } from './numbers.ts'
import { RequestLog } from './request-log.ts'
import { SessionStore } from './store.ts'

const folder = mkdtempSync(join(tmpdir(), 'martillo-fix-store-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))
const beginning = { number: 1, cursor: '0-0', seq: 0, orders: [] }

describe('what a session keeps', () => {
  test('FIX4 events have the same numbers again, from any place, in another process', async () => {
    let files = 0
    await fc.assert(
      fc.property(fc.array(fc.constantFrom('event', 'own', 'checkpoint'), { maxLength: 60 }), (acts) => {
        const path = join(folder, `${++files}.log`)
        const store = new SessionStore(path)
        store.reset(beginning)
        const live = new Numbers(1, store.own)
        const events: number[] = []
        for (const act of acts)
          if (act === 'event') events.push(live.event())
          else if (act === 'own') store.noteOwn(live.own())
          else store.noteCheckpoint({ ...beginning, number: live.next, seq: events.length })
        store.close()
        const again = new SessionStore(path)
        for (let number = 1; number < live.next; number++) {
          const from = again.before(number)
          const numbers = new Numbers(from?.number ?? 0, again.own)
          expect(events.slice(from?.seq).map(() => numbers.event())).toEqual(events.slice(from?.seq))
          expect(numbers.isBehind).toBe(false)
          expect(numbers.next).toBe(live.next)
        }
        again.close()
      }),
      { numRuns: 300 },
    )
  })

  test('FIX4 a session is behind until the events are there that were before its own messages', () => {
    const own: Block[] = [[3, 4]]
    const numbers = new Numbers(1, own)
    expect([numbers.event(), numbers.isBehind, numbers.event(), numbers.isBehind, numbers.next]).toEqual([
      ...[1, true, 2, false, 4],
    ])
  })

  test('FIX4, FIX5 a line that was cut off does not count, and a reset forgets all but requests', () => {
    const path = join(folder, 'cut.log')
    const store = new SessionStore(path)
    store.reset(beginning)
    store.noteOwn(1)
    store.noteIncoming(8)
    store.noteRequest({ number: 12, id: 'ORD 12', replaces: 7 })
    store.noteCancels(7, ['C-1'])
    store.flush()
    appendFileSync(path, 'i 90')
    const again = new SessionStore(path)
    expect([again.incoming, again.log.orderOf('ORD 12'), again.log.cancelsOf(7)]).toEqual([8, 7, ['C-1']])
    again.reset({ ...beginning, cursor: '0-9' })
    expect([again.incoming, again.own, again.before(1)?.cursor]).toEqual([1, [], '0-9'])
    again.close()
    expect(new SessionStore(path).log.idOf(12)).toBe('ORD 12')
  })

  test('FIX4 a file of format 1 opens with all its records, and is rewritten as format 2', () => {
    const path = join(folder, 'old.log')
    const lines = [
      JSON.stringify({ checkpoint: beginning }),
      'o 1 2',
      'o 5',
      'r 12 7',
      'c 13 7',
      'c 14 7',
      'x 13',
      'c NaN 7',
      'i 9',
    ]
    writeFileSync(path, `${lines.join('\n')}\n`)
    for (const _ of ['format 1', 'format 2']) {
      const store = new SessionStore(path)
      expect([store.last, store.own, store.incoming]).toEqual([
        beginning,
        [
          [1, 3],
          [5, 6],
        ],
        9,
      ])
      expect([store.log.orderOf('12'), store.log.cancelsOf(7)]).toEqual([7, ['14']])
      store.close()
      expect(readFileSync(path, 'utf8')).toMatch(/^format 2\n/)
    }
  })

  test.each([
    ['format 3\ni 4\n', /has format 3.*up to 2/],
    ['format 2\nrequest {"numb\ni 4\n', /damaged at line 2/],
  ])('FIX4 a newer or damaged file is refused and left unchanged: %j', (text, message) => {
    const path = join(folder, 'refused.log')
    writeFileSync(path, text)
    expect(() => new SessionStore(path)).toThrow(message)
    expect(readFileSync(path, 'utf8')).toBe(text)
  })

  test('FIX2 a full log forgets old ClOrdIDs, but not those of open orders', () => {
    const log = new RequestLog()
    for (let number = 1; number <= 100_001; number++) log.add({ number, id: `ORD-${number}` })
    log.trim(() => new Set([2]))
    expect(['ORD-1', 'ORD-2', 'ORD-100001'].map((id) => log.numberOf(id))).toEqual([undefined, 2, 100_001])
  })
})
