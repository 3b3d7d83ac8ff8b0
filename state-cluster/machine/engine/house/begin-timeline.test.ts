import { describe, expect, it } from 'vitest'
import { type AuctionId, epochsPerTimeline, type ServerId, timelineOf } from '../../../../protocol/ids.ts'
import { stateHash } from '../../state.ts'
import { Sale } from '../../testing/sale.ts'
import { auctionView } from '../auctions/views.ts'
import { ownersView } from '../owners/view.ts'

const done = { ok: true, type: 'done' }
const stale = { ok: false, code: 'stale_epoch' }
const s1 = 's1' as ServerId

const begin = (one: Sale, timeline: string) => one.ask({ type: 'begin_timeline', timeline })
const epochOf = (one: Sale, id = 'a1') => auctionView(one.state, id as AuctionId)?.epoch ?? 0

/** Creates a state with three auctions, in which server `s1` has epoch 3 and the monitor has token 1. */
function house(): Sale {
  const one = new Sale()
  for (let start = 0; start < 3; start++) one.enlist()
  one.ask({ type: 'acquire_monitor_lease', monitorId: 'm1', ttlMs: 60_000 })
  one.auction('over', { durationMs: 1_000 })
  one.accept('ann', 600, 'max', 'over')
  one.pass(1_000).conduct('s1', 3)
  one.auction('a1')
  one.auction('later', { opensAtMs: one.atMs + 3_600_000 })
  one.accept('ann', 900)
  return one
}

describe('begin_timeline', () => {
  it('TIMELINE1: servers and monitors of the house that was copied are fenced, whatever they were given after the copy', () => {
    const one = house()
    expect(begin(one, 'b')).toEqual(done)
    const first = one.state.house.timelineEpoch
    for (const epoch of [3, 4, 5, 50])
      expect(one.conduct('s1', epoch).replies, `epoch ${epoch}`).toEqual([stale])
    for (const token of [1, 2, 9]) {
      const found = { type: 'reassign', monitorId: 'm1', token, serverId: s1, epoch: first } as const
      expect(one.ask(found), `token ${token}`).toEqual(stale)
    }
    expect(one.enlist()).toEqual({ ok: true, type: 'server', epoch: first + 1 })
    expect(one.conduct('s1', first + 1).replies).toMatchObject([{ ok: true }])
    expect(one.enlist('s9')).toMatchObject({ ok: true, epoch: expect.any(Number) })
    for (const { epoch } of ownersView(one.state).servers) expect(timelineOf(epoch)).toBe(timelineOf(first))
    const lease = one.ask({ type: 'acquire_monitor_lease', monitorId: 'm2', ttlMs: 1_000 })
    expect(lease, 'the lease of before is over').toMatchObject({ monitorId: 'm2', token: first + 1 })
  })

  it('TIMELINE1: a monitor’s first lease in a restored house has a token that no monitor of before had', () => {
    const one = new Sale()
    one.enlist()
    begin(one, 'b')
    const { token } = one.ask({ type: 'acquire_monitor_lease', monitorId: 'm1', ttlMs: 100 }) as {
      token: number
    }
    expect(token).toBe(one.state.house.timelineEpoch + 1)
  })

  it('TIMELINE1: open, scheduled and new auctions go on under the new epochs; an ended one is as it was, and shown so', () => {
    const one = house()
    const before = { ...one.view('over'), epoch: 0 }
    begin(one, 'b')
    const first = one.state.house.timelineEpoch
    one.auction('new')
    for (const id of ['a1', 'later', 'new', 'over']) expect(epochOf(one, id), id).toBe(first)
    expect({ ...one.view('over'), epoch: 0 }).toEqual(before)
    expect(one.state.auctions.get('over' as AuctionId)?.epoch).toBe(1)
    one.accept('bob', 2_000)
    expect(one.events.at(-1)).toMatchObject({ epoch: first })
    expect(one.view()).toMatchObject({ status: 'open', bidCount: 2 })
  })

  it('TIMELINE2: it begins once; two that begin from one state share no epoch, and each later one is above all before', () => {
    const one = house()
    begin(one, 'b')
    const hash = stateHash(one.state)
    const at = one.state.group.lastAtMs
    expect(begin(one, 'b')).toEqual(done)
    expect([stateHash(one.state), one.state.group.lastAtMs]).toEqual([hash, at])
    const firsts = new Set<number>()
    for (let nth = 0; nth < 200; nth++) {
      const copy = house()
      begin(copy, `timeline-${nth}`)
      firsts.add(copy.state.house.timelineEpoch)
    }
    expect(firsts.size).toBe(200)
    let last = one.state.house.timelineEpoch
    for (let nth = 0; nth < 2_000; nth++) {
      one.ask({ type: 'enlist_server', serverId: s1 })
      begin(one, `again-${nth}`)
      const { timelineEpoch } = one.state.house
      expect(timelineEpoch).toBeGreaterThan(last)
      expect(timelineEpoch % epochsPerTimeline).toBe(0)
      last = timelineEpoch
    }
    expect(Number.isSafeInteger(last + epochsPerTimeline)).toBe(true)
  })

  it('TIMELINE2: when no number is left, what was given out is fenced all the same', () => {
    const one = house()
    one.state.epochs.gone = (2 ** 29 - 1) * epochsPerTimeline
    one.state.changes.touch(one.state.house)
    begin(one, 'b')
    expect(one.state.house.timelineEpoch).toBe((2 ** 29 - 1) * epochsPerTimeline + 1)
    expect(one.enlist()).toMatchObject({ epoch: (2 ** 29 - 1) * epochsPerTimeline + 2 })
  })

  it('TIMELINE2: the timeline is part of the state and its hash, with and without revoked tokens and tables', () => {
    for (const isBare of [true, false]) {
      const one = house()
      if (!isBare) {
        one.ask({ type: 'revoke_tokens' })
        const increments = { EUR: [{ from: 0, step: 7 }] }
        const settings = { ...one.state.house.settings, increments }
        one.ask({ type: 'configure_house', settings, features: [] })
      }
      const without = stateHash(one.state)
      begin(one, 'b')
      const hash = stateHash(one.state)
      expect(hash).not.toBe(without)
      const { timelineEpoch, settings } = one.state.house
      one.restart()
      expect(stateHash(one.state)).toBe(hash)
      expect(one.state.house).toMatchObject({ timeline: 'b', timelineEpoch, settings })
    }
  })
})
