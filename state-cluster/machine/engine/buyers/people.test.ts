import { describe, expect, it } from 'vitest'
import { Random } from '../../../../lib/runtime/random.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { Row } from '../../core/changes.ts'
import type { Command } from '../../core/domain.ts'
import { limits } from '../../core/limits.ts'
import type { ReadSource } from '../../core/read.ts'
import { reads } from '../../reads.ts'
import { rows, stateHash, takeDirty } from '../../state.ts'
import { PeopleStream } from '../../testing/people.ts'
import { restored } from '../../testing/restored.ts'
import { Sale } from '../../testing/sale.ts'
import { violationsOf } from '../../violations.ts'

const email = 'ann@example.org'
const hourMs = 3_600_000

class People extends Sale {
  constructor(bounds = limits) {
    super(bounds)
    this.enlist()
  }

  send(type: Command['type'], fields: object) {
    return this.ask({ type, ...fields } as Command)
  }

  register(buyerId: string, fields: object = { email }) {
    const request = { subject: buyerId, requestId: this.nextRequest(), serverId: 's1' }
    return this.send('register_buyer', { ...request, buyerId, name: buyerId, interests: [], ...fields })
  }

  invite(buyerId: string) {
    return this.register(buyerId, { email, subject: 'sam', byStaff: true })
  }

  setCode(codeHash: string = this.nextRequest(), address = email) {
    return this.send('set_sign_in_code', { email: address, codeHash })
  }

  /** The account that the code signs in to. */
  tryCode(codeHash: string, more: object = {}) {
    const attempt = { email, codeHash, attemptId: this.nextRequest(), nowMs: this.atMs, ...more }
    return (this.send('try_sign_in_code', attempt) as { buyerId?: string }).buyerId
  }

  signIn(callerId?: string) {
    const codeHash = this.nextRequest()
    this.setCode(codeHash)
    return this.tryCode(codeHash, { callerId })
  }

  read<Name extends keyof typeof reads>(name: Name, args: object) {
    const { answer, run } = reads[name]
    const result = run([{ state: this.state } as unknown as ReadSource], args as never)
    return answer.decode(answer.encode(result as never)) as ReturnType<(typeof reads)[Name]['run']>
  }

  person(buyerId: string) {
    return this.read('person', { buyerId })
  }

  get stored(): string {
    return JSON.stringify([...rows(this.state)])
  }
}

describe('contact details', () => {
  it('BUYER8: absent fields stay, empty ones are cleared, and a new address is unverified', () => {
    const one = new People()
    const details = { email, phone: '555 0100', postalAddress: '1 Main St\nLeón', language: 'es' }
    one.register('ann', details)
    one.signIn()
    one.register('ann', {})
    one.send('change_buyer', { buyerId: 'ann', email })
    expect(one.restart().person('ann')).toMatchObject({ ...details, emailStatus: 'verified' })
    one.send('change_buyer', { buyerId: 'ann', email: 'new@example.org', phone: '' })
    expect(one.person('ann')).toMatchObject({ email: 'new@example.org', emailStatus: 'unverified' })
    expect(one.person('ann')).not.toHaveProperty('phone')
    expect(one.read('peopleByEmail', { email })).toEqual([])
    expect(one.send('change_buyer', { buyerId: 'ann', phone: '1'.repeat(49) })).toMatchObject({
      code: 'terms_invalid',
    })
  })

  it('BUYER8: details are only in the buyer’s row, and a row without them has the released layout', () => {
    const one = new People()
    one.register('old', {})
    expect(one.state.buyers.get('old' as SubjectId)?.rowValue()).toHaveLength(8)
    one.auction()
    one.register('ann', { email, phone: '555 0100', interests: ['art'] })
    one.accept('ann', 500)
    one.signIn()
    const elsewhere = [one.events, one.outbox(), [...rows(one.state)].filter(({ key }) => key !== 'ann')]
    expect(JSON.stringify(elsewhere)).not.toMatch(/example\.org|555 0100/)
  })

  it('BUYER8: staff vouch only for the address that they saw, and stop managing a guest who signs in', () => {
    const one = new People()
    one.invite('ann')
    const change = (fields: object) => one.send('change_buyer', { buyerId: 'ann', ...fields })
    expect(one.person('ann')).toMatchObject({ emailStatus: 'vouched', addedBy: 'sam', isKept: true })
    expect(change({ vouchFor: 'other@example.org' })).toMatchObject({ code: 'state_changed' })
    expect(change({ name: 'Ann', onlyIfAddedBy: 'eve' })).toMatchObject({ code: 'state_changed' })
    expect(change({ name: 'Ann', onlyIfAddedBy: 'sam' })).toMatchObject({ ok: true })
    one.signIn()
    expect(change({ email: 'sam@example.org', onlyIfAddedBy: 'sam' })).toMatchObject({
      code: 'state_changed',
    })
    change({ vouchFor: email })
    expect(one.person('ann')).toMatchObject({ name: 'Ann', email, emailStatus: 'verified' })
  })

  it('BUYER8: a search pages through names, addresses and phone numbers', () => {
    const one = new People()
    one.register('a', { name: 'José Núñez', phone: '+34 (91) 555-0100' })
    one.register('b', { name: '王芳', email })
    one.register('c', { name: 'Jose Li' })
    const find = (query: string) => one.read('searchPeople', { query, limit: 9 }).people.map(({ id }) => id)
    expect(['JOSE', 'nunez josé', '915550100', '芳', ' ANN@example.org'].map(find)).toEqual([
      ['a', 'c'],
      ['a'],
      ['a'],
      ['b'],
      ['b'],
    ])
    expect(one.read('searchPeople', { query: 'jose', limit: 1 })).toMatchObject({
      people: [{ id: 'a' }],
      next: 'a',
    })
    expect(one.read('searchPeople', { query: 'jose', limit: 1, after: 'a' }).people).toMatchObject([
      { id: 'c' },
    ])
  })
})

describe('sign-in codes', () => {
  it.each([true, false])('BUYER9: an address gets 5 codes an hour and 20 a day (known: %s)', (isKnown) => {
    const one = new People()
    const firstMs = one.atMs
    for (let hour = 1; hour <= 4; hour++) {
      for (let code = 0; code < 5; code++) {
        // Neither a new record nor an erasure resets the count.
        if (isKnown) one.register('ann')
        expect(one.setCode()).toEqual({ ok: true, type: 'code_set', ...(isKnown && { buyerId: 'ann' }) })
        one.send('remove_buyer', { buyerId: 'ann' })
      }
      const closesAt = firstMs + (hour === 4 ? 24 : hour) * hourMs
      expect(one.restart().setCode()).toEqual({ ok: false, code: 'limit_exceeded', closesAt })
      one.atMs = closesAt
    }
    expect(one.setCode()).toMatchObject({ ok: true })
  })

  it('BUYER9: rows of addresses are bounded and expire', () => {
    const one = new People({ ...limits, codeAddressesMax: 2 })
    for (const name of 'abcd') one.pass(1).setCode('hash', `${name}@example.org`)
    expect(one.state.mailboxes.size).toBe(2)
    one.pass(24 * hourMs).setCode()
    expect(one.state.mailboxes.size).toBe(1)
  })

  it('BUYER10: a code works once, but a retry of the same command gets the same reply', () => {
    const one = new People()
    one.register('ann')
    one.setCode('right')
    for (let retry = 0; retry < 9; retry++) expect(one.tryCode('wrong', { attemptId: 'x' })).toBeUndefined()
    expect(one.tryCode('right', { attemptId: 'y' })).toBe('ann')
    expect(one.restart().tryCode('right', { attemptId: 'y' })).toBe('ann')
    expect(one.tryCode('right')).toBeUndefined()
  })

  it.each<[string, (one: People) => unknown]>([
    ['five wrong attempts', (one) => [1, 2, 3, 4, 5].map(() => one.tryCode('wrong'))],
    ['15 minutes', (one) => one.pass(limits.codeLifeMs)],
    ['a restore', (one) => one.send('begin_timeline', { timeline: 'b' })],
    [
      'a change of address and back',
      (one) => ['x@example.org', email].map((to) => one.register('ann', { email: to })),
    ],
    [
      'an erasure and a new claim',
      (one) => [one.send('remove_buyer', { buyerId: 'ann' }), one.register('eve')],
    ],
  ])('BUYER10: a code does not work after %s', (_, happen) => {
    const one = new People()
    one.register('ann')
    one.setCode('right')
    happen(one)
    expect(one.tryCode('right')).toBeUndefined()
  })

  it('BUYER10: a clock shift keeps the age of a code, and ends no token that is issued later', () => {
    const one = new People()
    one.register('ann')
    one.signIn()
    one.setCode('right')
    const toMs = one.pass(60_000).atMs - 48 * hourMs
    one.send('shift_clock', { toMs })
    one.atMs = toMs
    expect(one.person('ann')?.tokensValidAfterMs).toBe(toMs)
    expect(one.state.mailboxes.get(email)?.setAtMs).toBe(toMs - 60_000)
    expect(one.tryCode('right')).toBe('ann')
  })
})

describe('the account that a code signs in to', () => {
  // Claims are in order of age. A star marks one that has bid.
  it.each([
    ['old new', undefined, 'old'],
    ['old new', 'new', 'old'],
    ['old* new', 'new', 'old'],
    ['old new*', undefined, 'new'],
    ['old new*', 'old', 'old'],
    ['old* new*', undefined, 'old'],
    ['old* new*', 'new', 'new'],
    ['old* invited', undefined, 'old'],
    ['old* invited new', 'new', 'old'],
    ['old* invited', 'invited', 'invited'],
    ['old* invited*', undefined, 'invited'],
    ['old invited', undefined, 'invited'],
    ['invited new*', undefined, 'invited'],
    ['invited new', 'new', 'invited'],
    ['invited new*', 'new', 'new'],
    ['invited* new*', 'new', 'invited'],
    ['verified invited* new*', 'new', 'verified'],
  ])('BUYER11: among "%s", with the token of %s, it is %s', (claims, caller, expected) => {
    const one = new People()
    for (const claim of claims.split(' ')) {
      const buyerId = claim.replace('*', '')
      if (buyerId === 'invited') one.invite(buyerId)
      else one.register(buyerId)
      if (buyerId === 'verified') one.signIn()
      if (claim.endsWith('*')) one.send('note_bidder', { buyerId })
    }
    expect(one.restart().signIn(caller)).toBe(expected)
    expect(one.signIn()).toBe(expected)
  })

  it('BUYER11: someone who registered first with the address loses tokens, webhooks and the details that they gave', () => {
    const one = new People()
    const endpoint = 'https://eve.example/hook'
    const webhook = {
      endpointId: 'push',
      url: endpoint,
      kinds: [],
      isPaused: false,
      secret: 1,
      formerForMs: 0,
    }
    const ended = { buyerId: 'first', tokenIssuedAtMs: one.atMs }
    one.register('first', { email, endpoint, name: 'Eve', postalAddress: 'At eve.example' })
    one.send('set_endpoint', { ...ended, ...webhook })
    one.pass(5).register('second', { email, name: 'Ann' })
    one.send('watch_lot', { buyerId: 'second', auctionId: 'a1', isWatching: true })
    expect(one.signIn('second')).toBe('first')
    const verifiedMs = one.atMs
    for (const reply of [
      one.send('set_endpoint', { ...ended, ...webhook }),
      one.send('change_buyer', { ...ended, email: 'eve@eve.example' }),
      one.register('first', { ...ended, endpoint }),
    ])
      expect(reply).toMatchObject({ code: 'state_changed' })
    expect(one.stored).not.toContain('eve.example')
    expect(one.read('peopleByEmail', { email })).toMatchObject([{ id: 'first', name: 'Ann' }])
    expect(one.read('watchList', { buyerId: 'first' })).toEqual(['a1'])
    one.pass(5).signIn()
    one.send('remove_buyer', { buyerId: 'first' })
    expect(one.read('tokensValidAfter', { buyerId: 'first' })).toBe(verifiedMs)
  })

  it('BUYER11: a buyer who verifies with the account’s own token keeps its webhook', () => {
    const one = new People()
    one.register('ann', { email, endpoint: 'https://ann.example/hook' })
    one.signIn('ann')
    expect(one.read('buyer', { buyerId: 'ann' })?.endpoint).toBe('https://ann.example/hook')
  })
})

describe('watch lists, kept buyers and erasure', () => {
  it('BUYER12: watch lists are bounded, indexed by lot, and go with the buyer', () => {
    const one = new People({ ...limits, watchedLotsMax: 2, watchesMax: 3 })
    const watch = (buyerId: string, auctionId: string, isWatching = true) =>
      one.send('watch_lot', { buyerId, auctionId, isWatching }).ok
    for (const id of ['ann', 'bob']) one.register(id, {})
    expect(['b', 'a', 'a', 'c'].map((lot) => watch('ann', lot))).toEqual([true, true, true, false])
    expect([watch('bob', 'a'), watch('bob', 'b'), watch('nobody', 'a')]).toEqual([true, false, false])
    expect(one.restart().read('watchList', { buyerId: 'ann' })).toEqual(['b', 'a'])
    expect(one.read('watchers', { auctionId: 'a', limit: 9 })).toEqual(['ann', 'bob'])
    watch('bob', 'a', false)
    one.send('remove_buyer', { buyerId: 'ann' })
    expect(one.read('watchedLots', { limit: 9 })).toEqual([])
  })

  it('BUYER13: invited, verified and kept buyers are neither displaced nor forgotten', () => {
    const one = new People({ ...limits, buyersMax: 4, buyersReserved: 0 })
    one.register('verified')
    one.signIn()
    one.invite('invited')
    for (const id of ['paddle', 'idle']) one.register(id, {})
    one.send('keep_buyer', { buyerId: 'paddle' })
    one
      .restart()
      .pass(2 * limits.idleBuyerMsMax)
      .register('new', {})
    expect(one.register('more', {})).toMatchObject({ code: 'limit_exceeded' })
    expect(one.state.buyers.sorted().map(({ id }) => id)).toEqual(['invited', 'new', 'paddle', 'verified'])
  })

  it('BUYER14: retained details are found only on request, cannot be replaced, and go when the erasure is finished', () => {
    const one = new People()
    const retained = () => one.read('people', { ids: ['ann'], withRetained: true })
    one.register('ann', { email, phone: '555 0100' })
    one.send('remove_buyer', { buyerId: 'ann', retainsDetails: true })
    expect(one.restart().person('ann')).toBeUndefined()
    expect(one.read('people', { ids: ['ann'] })).toEqual([])
    expect(one.setCode()).toEqual({ ok: true, type: 'code_set' })
    one.register('ann', { name: 'Nobody' })
    one.send('remove_buyer', { buyerId: 'ann', retainsDetails: true })
    expect(retained()).toMatchObject([{ name: 'ann', email, phone: '555 0100', isRetained: true }])
    expect(one.read('retainedBuyers', { limit: 9 })).toEqual(['ann'])
    one.send('finish_erasure', { buyerId: 'ann' })
    expect(retained()).toEqual([])
    expect(one.stored).not.toMatch(/example\.org|555 0100/)
  })

  it('BUYER14: the owner of an address also erases it from unused duplicates, and nobody else does', () => {
    const one = new People()
    for (const id of ['ann', 'again', 'eve']) one.register(id, { email, name: 'Ann' })
    one.send('remove_buyer', { buyerId: 'eve' })
    expect(one.read('peopleByEmail', { email })).toHaveLength(2)
    one.signIn()
    one.send('remove_buyer', { buyerId: 'ann' })
    expect(one.stored).not.toContain(email)
  })
})

it('HASH1: random commands about people keep the invariants, and checkpoints restore the same state', () => {
  const bounds = {
    ...limits,
    buyersMax: 5,
    buyersReserved: 0,
    watchedLotsMax: 2,
    watchesMax: 5,
    codeAddressesMax: 2,
  }
  let signIns = 0
  for (let seed = 1; seed <= 120; seed++) {
    const stream = new PeopleStream(seed)
    const mixes = [
      'next',
      'next',
      'nextWithMerges',
      'nextWithMerges',
      'nextWithReports',
      'nextWithWarnings',
    ] as const
    const mix = mixes[Math.floor((seed - 1) / 20)] ?? 'next'
    const random = new Random(seed + 1_000)
    const one = new People(bounds)
    const restarted = new People(bounds)
    const saved = new Map<string, Row>()
    for (let step = 1; step <= 150; step++) {
      restarted.atMs = one.pass(random.below(120_000)).atMs
      const command = stream[mix](one.atMs)
      const reply = one.ask(command)
      expect(restarted.ask(command), `seed ${seed}`).toEqual(reply)
      if (reply.ok && reply.type === 'code_tried' && reply.buyerId !== undefined) signIns++
      expect(violationsOf(one.state), `seed ${seed}`).toEqual([])
      if (step % 15 !== 0) continue
      for (const { kind, key, value } of takeDirty(one.state)) {
        if (value === undefined) saved.delete(`${kind} ${key}`)
        else saved.set(`${kind} ${key}`, { kind, key, value })
      }
      expect(stateHash(restored(saved.values(), bounds)), `seed ${seed}`).toBe(stateHash(one.state))
      expect(stateHash(restarted.restart().state), `seed ${seed}`).toBe(stateHash(one.state))
    }
  }
  expect(signIns).toBeGreaterThan(40)
})
