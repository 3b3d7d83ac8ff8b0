import { describe, expect, it } from 'vitest'
import { CodecError } from '../../../../lib/wire/codec.ts'
import type { RequestId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { limits } from '../../core/limits.ts'
import { reads } from '../../reads.ts'
import { Sale } from '../../testing/sale.ts'
import type { RegisterBuyer } from './commands.ts'
import { buyerView, interestedBuyers } from './view.ts'

const ids = (one: Sale, tags: string[], after?: string, limit = 100) =>
  interestedBuyers(one.state, tags, after as SubjectId | undefined, limit).map((buyer) => buyer.id)

describe('register_buyer', () => {
  it('BUYER1: a buyer is found by id and by its interests, in order of id, once', () => {
    for (const restarts of [false, true]) {
      const one = new Sale()
      one.buyer('zoe', ['art', 'clock'], 'https://zoe.example/hook')
      one.buyer('ann', ['art'])
      one.buyer('bob', ['clock', 'oak'])
      one.buyer('eve')
      if (restarts) one.restart()
      expect(buyerView(one.state, 'zoe' as SubjectId)).toEqual({
        id: 'zoe',
        name: 'Buyer zoe',
        interests: ['art', 'clock'],
        endpoint: 'https://zoe.example/hook',
      })
      expect(buyerView(one.state, 'nobody' as SubjectId)).toBeUndefined()
      expect(ids(one, ['art', 'clock'])).toEqual(['ann', 'bob', 'zoe'])
      expect(ids(one, ['art', 'clock'], 'ann', 1)).toEqual(['bob'])
      expect(ids(one, ['art', 'art'])).toEqual(['ann', 'zoe'])
      expect(ids(one, ['none'])).toEqual([])
      expect(ids(one, [])).toEqual([])
    }
  })

  it('BUYER1: a read names as many tags as an auction may have, and no more', () => {
    const { args } = reads.interestedBuyers
    const tags = Array.from({ length: limits.tagsPerAuctionMax }, (_, at) => `tag-${at}`)
    expect(args.decode(args.encode({ tags, limit: 1 }))).toMatchObject({ tags })
    expect(() => args.decode(args.encode({ tags: [...tags, 'more'], limit: 1 }))).toThrow(CodecError)
  })

  it('BUYER2: registering again replaces name, interests and endpoint', () => {
    const one = new Sale()
    one.buyer('ann', ['art', 'clock'], 'https://ann.example/hook')
    expect(one.buyer('ann', ['oak'])).toEqual({ ok: true, type: 'buyer', buyerId: 'ann' })
    expect(buyerView(one.state, 'ann' as SubjectId)).toEqual({
      id: 'ann',
      name: 'Buyer ann',
      interests: ['oak'],
    })
    expect(ids(one, ['art', 'clock'])).toEqual([])
    expect(ids(one, ['oak'])).toEqual(['ann'])
    expect(one.state.buyers.size).toBe(1)
    expect(one.state.tags.size).toBe(1)
  })

  it('BUYER4: another subject makes a new buyer, and never changes or reaches one that exists', () => {
    const { requestWindowMs } = limits
    for (const restarts of [false, true]) {
      // Bounds at which the memory of requests forgets each by the next.
      const one = new Sale({ ...limits, requestsMax: 1 })
      const again = (more: Partial<RegisterBuyer> = {}) => {
        if (restarts) one.restart()
        return one.ask({ ...register, ...more })
      }
      const register: RegisterBuyer = {
        type: 'register_buyer',
        subject: 'stranger:x' as SubjectId,
        requestId: 'k' as RequestId,
        buyerId: 'ann' as SubjectId,
        serverId: 's1' as ServerId,
        name: 'Ann',
        interests: ['art'],
        endpoint: 'https://ann.example/hook',
      }
      const made = { ok: true, type: 'buyer', buyerId: 'ann' }
      const refused = { ok: false, code: 'duplicate_request_differs' }
      expect(one.ask(register)).toEqual(made)
      const row = buyerView(one.state, 'ann' as SubjectId)
      one.pass(1_000).buyer('else')
      expect(again(), 'an exact repeat').toEqual(made)
      expect(again({ name: 'Eve', endpoint: 'https://eve.example/hook' })).toEqual(refused)
      expect(again({ subject: 'stranger:y' as SubjectId })).toEqual(refused)
      one.pass(requestWindowMs - 1_000)
      expect(again({ ageMs: requestWindowMs }), 'to the end of the window').toEqual(made)
      one.pass(1)
      for (const more of [
        {},
        { ageMs: requestWindowMs + 1 },
        { name: 'Eve' },
        { requestId: 'l' as RequestId },
      ])
        expect(again(more), JSON.stringify(more)).toEqual(refused)
      expect(buyerView(one.state, 'ann' as SubjectId)).toEqual(row)
      expect(one.buyer('ann'), 'the buyer itself').toEqual(made)
      expect(buyerView(one.state, 'ann' as SubjectId)).toEqual({
        id: 'ann',
        name: 'Buyer ann',
        interests: [],
      })
    }
  })

  it('BUYER4: a shift of the clock neither ends nor renews the time of a repeat', () => {
    const register = (id: string): RegisterBuyer => ({
      type: 'register_buyer',
      subject: 'stranger:x' as SubjectId,
      requestId: id as RequestId,
      buyerId: id as SubjectId,
      serverId: 's1' as ServerId,
      name: 'Ann',
      interests: [],
    })
    for (const byMs of [-86_400_000, 86_400_000]) {
      const one = new Sale({ ...limits, requestsMax: 1 })
      one.pass(200_000_000)
      one.ask(register('old'))
      one.pass(limits.requestWindowMs + 1)
      one.ask(register('new'))
      one.pass(1_000)
      const toMs = one.atMs + byMs
      one.ask({ type: 'shift_clock', toMs })
      one.atMs = toMs
      one.buyer('else')
      expect(one.restart().ask(register('new')).ok).toBe(true)
      expect(one.ask(register('old'))).toEqual({ ok: false, code: 'duplicate_request_differs' })
      one.pass(limits.requestWindowMs)
      expect(one.ask(register('new'))).toEqual({ ok: false, code: 'duplicate_request_differs' })
    }
  })

  it('BUYER3: a field out of range is terms_invalid', () => {
    const one = new Sale()
    const wrong = { ok: false, code: 'terms_invalid' }
    expect(one.buyer('ann', ['b', 'a'])).toEqual(wrong)
    expect(one.buyer('ann', [''])).toEqual(wrong)
    expect(
      one.buyer(
        'ann',
        Array.from({ length: limits.interestsMax + 1 }, (_, i) => `t${100 + i}`),
      ),
    ).toEqual(wrong)
    expect(one.buyer('ann', [], `https://${'x'.repeat(limits.endpointLengthMax)}`)).toEqual(wrong)
    const command = {
      type: 'register_buyer',
      subject: 'ann' as SubjectId,
      buyerId: 'ann' as SubjectId,
      serverId: 's1' as never,
      interests: [],
    } as const
    for (const name of ['', 'x'.repeat(limits.nameLengthMax + 1)])
      expect(one.ask({ ...command, requestId: one.nextRequest(), name })).toEqual(wrong)
    expect(one.state.buyers.size).toBe(0)
  })
})
