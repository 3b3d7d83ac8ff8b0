import { describe, expect, it } from 'vitest'
import type { RequestId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { limits } from '../../core/limits.ts'
import { stateHash } from '../../state.ts'
import { Sale } from '../../testing/sale.ts'
import { violationsOf } from '../../violations.ts'
import { buyerView, interestedBuyers } from './view.ts'

const few = { ...limits, buyersMax: 5, buyersReserved: 2, distinctTagsMax: 6, tagsReserved: 2 }
const full = { ok: false, code: 'limit_exceeded' }

function sale(bounds = limits): Sale {
  const one = new Sale(bounds)
  one.enlist()
  return one
}

const buyersOf = (one: Sale) => one.state.buyers.sorted().map(({ id }) => id)

function byOperator(one: Sale, id: string, interests: readonly string[] = []) {
  return one.ask({
    type: 'register_buyer',
    subject: 'root' as SubjectId,
    requestId: one.nextRequest(),
    buyerId: id as SubjectId,
    serverId: 's1' as ServerId,
    name: id,
    interests,
    mayUseReserve: true,
  })
}

const remove = (one: Sale, id: string) => one.ask({ type: 'remove_buyer', buyerId: id as SubjectId })

function expectSound(one: Sale): void {
  expect(violationsOf(one.state)).toEqual([])
  expect(stateHash(one.state)).toBe(stateHash(one.restart().state))
  expect(violationsOf(one.state)).toEqual([])
}

describe('buyers that go', () => {
  it('BUYER5: at the bound a new buyer displaces the longest unseen one that never bid, once that is old enough', () => {
    const one = sale(few)
    one.auction('a1')
    for (const id of ['ann', 'bob', 'eve']) {
      one.pass(1).buyer(id, ['art'])
    }
    one.accept('ann', 500)
    one.pass(few.displacedAfterMs - 2)
    expect(one.buyer('new')).toEqual(full)
    expect(buyersOf(one)).toEqual(['ann', 'bob', 'eve'])
    one.pass(1)
    one.buyer('bob', ['art'])
    expect(one.buyer('new', ['art']), 'eve is not old enough').toEqual(full)
    expectSound(one)
    one.pass(1)
    expect(one.buyer('new', ['art'])).toMatchObject({ ok: true })
    expect(buyersOf(one)).toEqual(['ann', 'bob', 'new'])
    expectSound(one)
    // Who bid stays, however long that is ago; who was displaced comes back by itself.
    one.pass(few.displacedAfterMs * 2)
    expect(one.buyer('eve')).toMatchObject({ ok: true })
    expect(one.buyer('zoe')).toMatchObject({ ok: true })
    expect(buyersOf(one)).toEqual(['ann', 'eve', 'zoe'])
    expectSound(one)
  })

  it('BUYER5: interests that nobody shares go with the buyers that had them, eight buyers at most', () => {
    const one = sale({ ...few, buyersMax: 100, distinctTagsMax: 14 })
    one.buyer('ann', ['a', 'b'])
    one.pass(1).buyer('bob', ['b', 'c'])
    for (let i = 0; i < 9; i++) one.pass(1).buyer(`x${i}`, [`x${i}`])
    expect(one.state.tags.size).toBe(12)
    one.pass(few.displacedAfterMs)
    expect(one.buyer('new', ['b', 'n'])).toMatchObject({ ok: true })
    expect(buyersOf(one)).not.toContain('ann')
    expect(one.state.tags.get('a')).toBeUndefined()
    expect(one.state.tags.size).toBe(12)
    const many = Array.from({ length: 9 }, (_, i) => `m${i}`)
    expect(one.buyer('more', many)).toEqual(full)
    expect(one.buyer('more', many.slice(0, 6))).toMatchObject({ ok: true })
    expectSound(one)
  })

  it('LIMIT4: the reserve is for operators: strangers never fill all', () => {
    const one = sale(few)
    for (const id of ['ann', 'bob', 'eve'])
      expect(one.buyer(id, ['art', id].sort())).toMatchObject({ ok: true })
    expect(one.buyer('zoe')).toEqual(full)
    expect(one.buyer('ann', ['art', 'new', 'other'])).toEqual(full)
    expect(byOperator(one, 'x1', ['one'])).toMatchObject({ ok: true })
    expect(byOperator(one, 'x2', ['two'])).toMatchObject({ ok: true })
    expect(byOperator(one, 'x3')).toEqual(full)
    expect(one.auction('a1', { tags: ['three'] })).toEqual(full)
    expectSound(one)
  })

  it('BUYER6: who never bid is forgotten after 90 days without a registration, two by each that comes', () => {
    const one = sale()
    one.auction('a1')
    for (const id of ['ann', 'bob', 'eve', 'zoe', 'sue']) one.buyer(id, [id])
    one.accept('ann', 500)
    one.pass(limits.idleBuyerMsMax - 1).buyer('sue')
    one.pass(1).buyer('new')
    expect(buyersOf(one)).toEqual(['ann', 'new', 'sue', 'zoe'])
    one.buyer('new')
    expect(buyersOf(one)).toEqual(['ann', 'new', 'sue'])
    expect(one.state.tags.get('bob')).toBeUndefined()
    expectSound(one)
  })

  it('BUYER6: who has bid in another group, and was noted, stays', () => {
    const one = sale()
    for (const id of ['ann', 'bob']) one.buyer(id)
    for (const id of ['ann', 'nobody'])
      expect(one.ask({ type: 'note_bidder', buyerId: id as SubjectId })).toEqual({ ok: true, type: 'done' })
    one.pass(limits.idleBuyerMsMax).buyer('new')
    expect(buyersOf(one)).toEqual(['ann', 'new'])
    expectSound(one)
  })

  it('BUYER6: a shift of the clock makes nobody older or younger', () => {
    for (const byMs of [-200 * 86_400_000, 200 * 86_400_000]) {
      const one = sale()
      one.pass(300 * 86_400_000)
      one.buyer('old')
      one.pass(limits.idleBuyerMsMax - 10_000).buyer('young')
      one.ask({ type: 'shift_clock', toMs: one.atMs + byMs })
      one.atMs += byMs
      one.buyer('new')
      expect(buyersOf(one)).toEqual(['new', 'old', 'young'])
      one.pass(10_000).buyer('new')
      expect(buyersOf(one)).toEqual(['new', 'young'])
      expectSound(one)
    }
  })

  it('BUYER7: a removed buyer is in no list; its id is free only if it never bid', () => {
    const one = sale()
    one.auction('a1', { tags: ['art'] })
    for (const id of ['ann', 'bob']) one.buyer(id, ['art'], 'https://x.example/')
    one.accept('ann', 500)
    for (const id of ['ann', 'bob', 'nobody']) {
      expect(remove(one, id)).toEqual({ ok: true, type: 'done' })
      expect(remove(one, id)).toEqual({ ok: true, type: 'done' })
    }
    expect(buyerView(one.state, 'ann' as SubjectId)).toBeUndefined()
    expect(buyerView(one.state, 'bob' as SubjectId)).toBeUndefined()
    expect(interestedBuyers(one.state, ['art'], undefined, 10)).toEqual([])
    expect(buyersOf(one)).toEqual(['ann'])
    expect(one.view('a1').bidCount).toBe(1)
    expectSound(one)
    const stranger = {
      type: 'register_buyer',
      subject: 'stranger:x' as SubjectId,
      serverId: 's1' as ServerId,
      name: 'Eve',
      interests: [],
    } as const
    const as = (id: string) =>
      one.ask({ ...stranger, requestId: `k-${id}` as RequestId, buyerId: id as SubjectId })
    expect(as('ann')).toEqual({ ok: false, code: 'duplicate_request_differs' })
    expect(as('bob')).toMatchObject({ ok: true })
    expect(one.buyer('ann', ['art'])).toMatchObject({ ok: true })
    expect(interestedBuyers(one.state, ['art'], undefined, 10).map(({ id }) => id)).toEqual(['ann'])
    expectSound(one)
  })
})
