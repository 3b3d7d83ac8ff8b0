import { describe, expect, it } from 'vitest'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { limits } from '../../core/limits.ts'
import { Sale } from '../../testing/sale.ts'
import type { SetEndpoint } from './commands.ts'
import { buyerView } from './view.ts'

const buyerId = 'ann' as SubjectId

function ask(one: Sale, endpointId: string, more: Partial<SetEndpoint> = {}) {
  const terms = { url: 'https://ann.example/2', kinds: [], isPaused: false, secret: 1, formerForMs: 0 }
  return one.ask({ type: 'set_endpoint', buyerId, endpointId, ...terms, ...more })
}

const endpointsOf = (one: Sale) => buyerView(one.state, buyerId)?.endpoints

describe('set_endpoint', () => {
  it('ENDPOINT1: a buyer has several webhooks, by ids of its choice, until they or the buyer are removed', () => {
    for (const restarts of [false, true]) {
      const one = new Sale()
      expect(ask(one, 'shop')).toMatchObject({ ok: false, code: 'terms_invalid' })
      one.buyer('ann')
      expect(ask(one, 'shop')).toEqual({ ok: true, type: 'done' })
      expect(ask(one, 'phone', { kinds: ['OUTBID'], isPaused: true })).toMatchObject({ ok: true })
      if (restarts) one.restart()
      const shop = {
        id: 'shop',
        url: 'https://ann.example/2',
        kinds: [],
        isPaused: false,
        secret: 1,
        formerUntilMs: 0,
      }
      const phone = { ...shop, id: 'phone', kinds: ['OUTBID'], isPaused: true }
      expect(endpointsOf(one)).toEqual([phone, shop])
      // A new registration changes the buyer's own webhook alone.
      one.buyer('ann', [], 'https://ann.example/1')
      expect(endpointsOf(one)).toEqual([phone, shop])
      expect(one.ask({ type: 'remove_endpoint', buyerId, endpointId: 'phone' })).toMatchObject({ ok: true })
      expect(one.ask({ type: 'remove_endpoint', buyerId, endpointId: 'phone' })).toMatchObject({ ok: true })
      expect(endpointsOf(one)).toEqual([shop])
      one.ask({ type: 'remove_buyer', buyerId })
      one.buyer('ann')
      expect(endpointsOf(one)).toBeUndefined()
    }
  })

  it('ENDPOINT2: at most so many, and none that is malformed', () => {
    const one = new Sale()
    one.buyer('ann')
    for (let at = 0; at < limits.endpointsMax; at++) expect(ask(one, `e${at}`)).toMatchObject({ ok: true })
    expect(ask(one, 'more')).toMatchObject({ code: 'limit_exceeded' })
    expect(ask(one, 'e0', { url: 'https://ann.example/3' })).toMatchObject({ ok: true })
    for (const wrong of [
      { url: '' },
      { url: 'x'.repeat(limits.endpointLengthMax + 1) },
      { endpointId: 'a/b' },
    ])
      expect(ask(one, 'e1', wrong), JSON.stringify(wrong).slice(0, 40)).toMatchObject({
        code: 'terms_invalid',
      })
  })

  it('ENDPOINT3: the next secret leaves the one before in force for a while, and a repeat does not prolong that', () => {
    const one = new Sale()
    one.buyer('ann')
    ask(one, 'shop')
    expect(ask(one, 'shop', { secret: 3 })).toMatchObject({ code: 'state_changed' })
    ask(one, 'shop', { secret: 2, formerForMs: 60_000 })
    const untilMs = one.state.group.lastAtMs + 60_000
    expect(endpointsOf(one)).toMatchObject([{ secret: 2, formerUntilMs: untilMs }])
    one.pass(1_000)
    ask(one, 'shop', { secret: 2, formerForMs: 60_000 })
    expect(endpointsOf(one)).toMatchObject([{ secret: 2, formerUntilMs: untilMs }])
    expect(ask(one, 'shop', { secret: 1 })).toMatchObject({ code: 'state_changed' })
  })
})
