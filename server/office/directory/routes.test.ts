import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { AuctionId, GroupId, SubjectId } from '../../../protocol/ids.ts'
import type { DuplicateBody, GuestResult, PeopleBody } from '../../../protocol/office/guests.ts'
import { type Cluster, openSingleNode } from '../../../state-cluster/index.ts'
import { TestHouse } from '../../testing/test-server.ts'

const dataDir = mkdtempSync(join(tmpdir(), 'martillo-people-'))
let cluster: Cluster
let house: TestHouse<Cluster>
let operator: string
let sellers = 0

beforeAll(async () => {
  const onFatal = (error: Error) => expect.fail(error.message)
  cluster = await openSingleNode({ dataDir, groupCount: 3, clock: systemClock, onFatal })
  house = await TestHouse.openOn(cluster)
  operator = house.operatorToken
})
afterAll(async () => {
  await house.close()
  await cluster.close()
  rmSync(dataDir, { recursive: true, force: true })
})

const post = (path: string, token: string | undefined, body: object = {}) => house.ask(path, { token, body })

/** A sale in a given Raft group, by default not the one that holds the people. */
async function newSale({ group = 1, seller = '', needsApproval = false } = {}) {
  const token = seller || (await house.tokenFor(`seller-${sellers++}`, 'seller'))
  for (;;) {
    const saleId = String((await post('/sales', token, { title: 'Gala', needsApproval })).body['id'])
    if (cluster.groupOf(saleId as AuctionId) === cluster.groups[group]) return { saleId, seller: token }
  }
}

async function register(details: object) {
  const { body } = await post('/buyers', undefined, details)
  return { id: String(body['id']), token: String(body['token']) }
}

async function importPeople(token: string, body: object) {
  const answer = await post('/people/import', token, body)
  expect(answer.status).toBe(200)
  return answer.body['results'] as GuestResult[]
}

async function list(token: string, query: Record<string, string> = {}) {
  const people: PeopleBody['people'][number][] = []
  for (let after: string | undefined = ''; after !== undefined;) {
    const answer = await house.ask(`/people?${new URLSearchParams({ ...query, after })}`, { token })
    expect(answer.status).toBe(200)
    const page = answer.body as unknown as PeopleBody
    people.push(...page.people)
    after = page.next
  }
  return people
}

const names = async (token: string, query: Record<string, string> = {}) =>
  (await list(token, query)).map(({ name }) => name).sort()

/** The account that an e-mail code for this address signs in to. */
async function signIn(email: string) {
  const first = cluster.groups[0] as GroupId
  const code = { email, codeHash: crypto.randomUUID() }
  await cluster.propose(first, { type: 'set_sign_in_code', ...code })
  const reply = await cluster.propose(first, {
    type: 'try_sign_in_code',
    ...code,
    attemptId: code.codeHash,
    nowMs: Date.now(),
  })
  return (reply as { buyerId?: SubjectId }).buyerId
}

describe('GET /people', () => {
  test('finds people by name, address, phone and paddle, in one sale or in all groups', async () => {
    const { saleId, seller } = await newSale()
    const other = await newSale({ group: 2, seller })
    const jose = { name: 'José Núñez', email: 'JN@Search.example', phone: '+34 612 345 012', paddle: 7 }
    await importPeople(seller, { saleId, people: [jose, { name: '王芳', paddle: 12 }] })
    await importPeople(seller, { saleId: other.saleId, people: [{ name: 'Zoë Park', paddle: 12 }] })
    for (const token of [seller, operator])
      for (const q of ['nunez JOSE', 'jn@search.EXAMPLE', '612-345', '#7'])
        for (const scope of [{}, { saleId }])
          expect(await names(token, { q, ...scope }), q).toEqual(['José Núñez'])
    expect(await names(seller, { q: '12', saleId })).toEqual(['王芳'])
    expect(await names(seller, { q: '12', limit: '1' })).toEqual(['Zoë Park', '王芳'])
    expect(await list(seller, { saleId, limit: '1' })).toMatchObject([
      {
        email: 'jn@search.example',
        emailStatus: 'vouched',
        paddle: 7,
        paddleStatus: 'approved',
        blocked: false,
      },
      { paddle: 12 },
    ])
  })

  test('shows a seller only people who joined, and its cursor names nobody else', async () => {
    const { saleId, seller } = await newSale()
    const joined = await register({ name: 'Private One' })
    const admitted = await register({ name: 'Private Two' })
    await register({ name: 'Private Three' })
    await post(`/sales/${saleId}/paddle`, joined.token)
    await post(`/sales/${saleId}/paddles`, seller, { bidderId: admitted.id, status: 'approved' })
    await post('/blocks', operator, { bidderId: joined.id })
    for (const scope of ['', `&saleId=${saleId}`])
      expect((await house.ask(`/people?q=private&limit=1${scope}`, { token: seller })).body).toEqual({
        people: [expect.objectContaining({ id: joined.id, blocked: true })],
      })
    expect(await names(operator, { q: 'private', limit: '1' })).toHaveLength(3)
    const stranger = await newSale()
    expect(await list(stranger.seller)).toEqual([])
    expect((await house.ask(`/people?saleId=${saleId}`, { token: stranger.seller })).status).toBe(403)
    expect((await house.ask('/people', { token: joined.token })).status).toBe(403)
    expect((await house.ask(`/people?saleId=${saleId}&after=x`, { token: seller })).status).toBe(400)
  })
})

describe('POST /people', () => {
  test('adds a walk-in once, and warns of the same address, phone or name', async () => {
    const { saleId, seller } = await newSale()
    const body = {
      saleId,
      name: 'Inés Walker',
      email: ' Ines@Walk.example ',
      phone: '020 7946 0321',
      paddle: 101,
    }
    const send = () =>
      house.ask('/people', { token: seller, body, headers: { 'Idempotency-Key': 'walk-in' } })
    const added = await send()
    expect(added).toMatchObject({
      status: 201,
      body: { email: 'ines@walk.example', emailStatus: 'vouched', paddle: 101 },
    })
    expect((await send()).body).toEqual(added.body)
    const later = await newSale({ group: 2, seller })
    for (const [details, match] of [
      [{ name: 'I. W.', email: 'INES@walk.example' }, 'email'],
      [{ name: 'I. W.', phone: '+44 20-7946-0321' }, 'phone'],
      [{ name: 'WALKER, ines' }, 'name'],
    ] as const)
      for (const [token, scope] of [
        [seller, { saleId }],
        [seller, { saleId: later.saleId }],
        [operator, {}],
      ] as const) {
        const answer = await post('/people', token, { ...scope, ...details })
        expect(answer).toMatchObject({ status: 409, body: { code: 'likely_duplicate' } })
        expect(answer.body['duplicates'] as DuplicateBody[]).toMatchObject([
          { id: added.body['id'], matches: [match] },
        ])
      }
    expect(
      (await post('/people', seller, { saleId, name: 'Ines Walker', allowDuplicate: true })).status,
    ).toBe(201)
    const stranger = await newSale()
    expect((await post('/people', stranger.seller, { ...body, saleId: stranger.saleId })).status).toBe(201)
  })

  test('refuses bad details and a taken number, and leaves no record', async () => {
    const { saleId, seller } = await newSale()
    const add = (details: object) => post('/people', seller, { saleId, name: 'Refused Guest', ...details })
    const racing = await Promise.all(['Racer Ann', 'Racer Bob'].map((name) => add({ name, paddle: 5 })))
    expect(racing.map(({ status }) => status).sort()).toEqual([201, 409])
    expect(await names(operator, { q: 'racer' })).toHaveLength(1)
    expect((await add({ paddle: 5 })).body['code']).toBe('paddle_taken')
    expect((await add({ email: 'a@b.example\r\nBcc: c@d.example' })).body['detail']).toBe(
      'email must not contain a line break',
    )
    expect((await add({ paddle: 0.5 })).status).toBe(400)
    expect((await add({ saleId: undefined })).status).toBe(403)
    expect((await add({ saleId: 'none' })).status).toBe(404)
    expect(await names(operator, { q: 'refused guest' })).toEqual([])
  })
})

describe('POST /people/import', () => {
  test('the dry run says what the run does, and a repeat adds nobody', async () => {
    const { saleId, seller } = await newSale()
    const people = [
      { name: 'Ann Lee', email: 'lees@list.example' },
      { name: 'Bob Lee', email: 'LEES@list.example', paddle: 1 },
      { name: 'ann lee', email: 'lees@list.example' },
      { name: 'Cy Only' },
      { name: 'Di Bad', email: 'not an address' },
      { name: 'Ed Late', paddle: 1 },
      { name: 'Sam Same', paddle: 8 },
      { name: 'Sam Same', paddle: 9 },
    ]
    const planned = await importPeople(seller, { saleId, people, dryRun: true })
    expect(await list(seller)).toEqual([])
    const done = await importPeople(seller, { saleId, people })
    expect(done).toMatchObject(planned)
    expect(done.map(({ outcome, paddle }) => `${outcome} ${paddle ?? '-'}`)).toEqual([
      'added 2',
      'added 1',
      'unchanged 2',
      'added 3',
      'refused -',
      'added 1',
      'added 8',
      'added 9',
    ])
    expect(done[1]?.detail).toContain('stays with Ann Lee')
    for (const token of [seller, operator]) {
      const again = await importPeople(token, { saleId, people })
      expect(again.map(({ id }) => id)).toEqual(done.map(({ id }) => id))
      expect(new Set(again.map(({ outcome }) => outcome))).toEqual(new Set(['unchanged', 'refused']))
    }
    expect(await list(seller)).toHaveLength(6)
    expect(await signIn('lees@list.example')).toBe(done[0]?.id)
  })

  test('two imports at once add each guest once, and records without a paddle get one later', async () => {
    const { saleId } = await newSale({ group: 2 })
    const people = Array.from({ length: 100 }, (_, at) => ({
      name: `Crowd ${at}`,
      ...(at % 2 === 0 && { email: `c${at}@crowd.example` }),
    }))
    await Promise.all([importPeople(operator, { people }), importPeople(operator, { people })])
    const joined = await importPeople(operator, { people, saleId })
    expect(joined.map(({ outcome, paddle }) => [outcome, paddle])).toEqual(
      people.map((_, at) => ['joined', at + 1]),
    )
    expect(await list(operator, { q: 'crowd', limit: '30' })).toHaveLength(100)
    expect(
      (await post('/people/import', operator, { people: [...people, { name: 'One more' }] })).status,
    ).toBe(400)
  })

  test("a seller who imports a stranger's address learns nothing and gets no access", async () => {
    const { saleId, seller } = await newSale()
    const victim = await register({ name: 'Vera Victim', email: 'vera@own.example', phone: '555 0100 999' })
    expect(await signIn('vera@own.example')).toBe(victim.id)
    const people = [
      { name: 'Vera Victim', email: 'vera@own.example' },
      { name: 'Nora New', email: 'nora@own.example' },
    ]
    expect(await importPeople(seller, { saleId, people, dryRun: true })).toEqual([
      { outcome: 'added' },
      { outcome: 'added' },
    ])
    const seen = JSON.stringify([await importPeople(seller, { saleId, people }), await list(seller)])
    expect(seen).not.toContain(victim.id)
    expect(seen).not.toContain('0100 999')
    expect((await post(`/buyers/${victim.id}/sign-in-link`, seller)).status).toBeGreaterThanOrEqual(400)
    expect(await signIn('vera@own.example')).toBe(victim.id)
  })

  test('a known account gets the paddle, but not one that only claims the address', async () => {
    const { saleId } = await newSale({ needsApproval: true })
    const verified = await register({ name: 'Bob Known', email: 'bob@known.example' })
    await signIn('bob@known.example')
    const unverified = await register({ name: 'Una Known', email: 'una@known.example' })
    const squatter = await register({ name: 'Mallory', email: 'tia@known.example' })
    const blocked = await register({ name: 'Bea Known', email: 'bea@known.example' })
    await post('/blocks', operator, { bidderId: blocked.id })
    const people = [
      ['Robert', 'bob'],
      ['Una', 'una'],
      ['Tia', 'tia'],
      ['Bea', 'bea'],
    ].map(([name, box]) => ({ name: `${name} Known`, email: `${box}@known.example` }))
    const results = await importPeople(operator, { saleId, people })
    expect(results).toMatchObject([
      { outcome: 'joined', id: verified.id, detail: expect.stringContaining('registered as Bob Known') },
      { outcome: 'joined', id: unverified.id },
      { outcome: 'added' },
      { outcome: 'refused', detail: expect.stringContaining('blocked') },
    ])
    expect((await list(operator, { saleId })).map(({ paddleStatus }) => paddleStatus)).toEqual([
      'approved',
      'waiting',
      'approved',
    ])
    expect((await house.ask(`/sales/${saleId}/paddle`, { token: squatter.token })).status).toBe(403)
    expect(await signIn('tia@known.example')).toBe(results[2]?.id)
  })

  test('a couple gets two paddles when the second partner registered with the shared address', async () => {
    const { saleId, seller } = await newSale()
    const bob = await register({ name: 'Bob Pair', email: 'us@pair.example' })
    await post(`/sales/${saleId}/paddle`, bob.token)
    const people = ['Ann Pair', 'Bob Pair'].map((name) => ({ name, email: 'us@pair.example' }))
    for (const outcome of ['added', 'unchanged'])
      expect(await importPeople(seller, { saleId, people })).toMatchObject([
        { outcome, paddle: 2 },
        { outcome: 'unchanged', id: bob.id },
      ])
    expect(await signIn('us@pair.example')).toBe(bob.id)
  })

  test('an erased guest who is imported again gets a new record', async () => {
    const people = [{ name: 'Erin Erased' }]
    const [first] = await importPeople(operator, { people })
    await house.ask(`/buyers/${first?.id}`, { token: operator, method: 'DELETE' })
    const [second] = await importPeople(operator, { people })
    expect(second?.outcome).toBe('added')
    expect(second?.id).not.toBe(first?.id)
    expect(await importPeople(operator, { people })).toEqual([{ outcome: 'unchanged', id: second?.id }])
  })
})

describe('a later guest list', () => {
  test('a placeholder belongs to one sale, and a guest whose name is Guest keeps one record', async () => {
    const first = await newSale()
    const next = await newSale({ seller: first.seller })
    const people = [
      { name: 'Guest of Dale' },
      { name: 'Guest of Moor', email: 'moor@seats.example' },
      { name: 'Chris Guest', email: 'chris@seats.example' },
    ]
    const importInto = async (saleId: string) =>
      (await importPeople(operator, { saleId, people })).map(({ id }) => id)

    const earlier = await importInto(first.saleId)
    const arrival = { bidderId: earlier[0], name: 'Quinn Park' }
    expect((await post(`/sales/${first.saleId}/arrivals`, operator, arrival)).status).toBeLessThan(300)

    const later = await importInto(next.saleId)
    expect(later.map((id) => earlier.includes(id))).toEqual([false, false, true])
    expect(await importInto(first.saleId)).toEqual(earlier)
    expect(await importInto(next.saleId)).toEqual(later)
  })

  test('a placeholder with its host’s address does not become the guest who took that seat before', async () => {
    const first = await newSale()
    const next = await newSale()
    const people = [{ name: 'Guest of Fell', email: 'fell@seats.example' }]
    const [seat] = await importPeople(operator, { saleId: first.saleId, people })
    const arrival = { bidderId: seat?.id, name: 'Robin Park' }
    expect((await post(`/sales/${first.saleId}/arrivals`, operator, arrival)).status).toBeLessThan(300)

    const [later] = await importPeople(operator, { saleId: next.saleId, people })
    expect(await names(operator, { saleId: next.saleId })).toEqual(['Guest of Fell'])
    expect(await importPeople(operator, { saleId: next.saleId, people })).toMatchObject([{ id: later?.id }])
  })

  test.each([
    ['Partner Freight', 'Partner Freight', 'freight@seats.example'],
    ['Ida Lund', 'Ida Lund +1', 'ida@seats.example'],
  ])(
    '%s keeps a verified account, although the row %s looks like a placeholder',
    async (name, row, email) => {
      const { id } = await register({ name, email })
      await signIn(email)
      const { saleId } = await newSale()

      const results = await importPeople(operator, { saleId, people: [{ name: row, email }] })
      expect(results).toMatchObject([{ outcome: 'joined', id }])
    },
  )

  test('namesakes stay apart, across batches and on a repeat', async () => {
    const { saleId, seller } = await newSale()
    const hill = { name: 'Guest of Hill' }
    const batches = [
      [{ name: 'José María Paz' }, hill, hill],
      [{ name: 'María José Paz' }, { ...hill, namesake: 2 }],
    ]
    for (const token of [seller, seller, operator]) {
      const results: GuestResult[] = []
      for (const people of batches) results.push(...(await importPeople(token, { saleId, people })))
      expect(results.map(({ paddle }) => paddle)).toEqual([1, 2, 3, 4, 5])
    }
    const people = [
      { ...hill, email: 'who@later.example' },
      { name: 'Noa Hill', paddle: 5 },
    ]
    expect(await importPeople(seller, { saleId, people, update: true })).toMatchObject([
      { outcome: 'refused', detail: expect.stringContaining('several guests') },
      { outcome: 'updated', changes: [{ field: 'name', after: 'Noa Hill' }] },
    ])
  })

  test('adds and corrects details after a preview, but keeps a verified address', async () => {
    const { saleId, seller } = await newSale()
    const ola = { name: 'Ola Later', table: '1', notes: 'Vegan' }
    const val = { name: 'Val Later', paddle: 9, email: 'val@later.example' }
    await importPeople(seller, { saleId, people: [ola, val] })
    await signIn(val.email)
    const before = await list(seller, { saleId })
    const people = [
      { name: ola.name, email: 'ola@later.example', table: '2' },
      { ...val, email: 'other@later.example', phone: '555 0100' },
    ]
    await importPeople(seller, { saleId, people })
    const planned = await importPeople(seller, { saleId, people, update: true, dryRun: true })
    expect(await list(seller, { saleId })).toEqual(before)
    expect(planned.map(({ outcome }) => outcome)).toEqual(['updated', 'unchanged'])
    expect(await importPeople(seller, { saleId, people, update: true })).toEqual(planned)
    await importPeople(operator, { saleId, people, update: true })
    expect(await list(seller, { saleId })).toMatchObject([
      { email: 'ola@later.example', emailStatus: 'vouched', table: '2', notes: 'Vegan' },
      { email: val.email, phone: '555 0100' },
    ])
    const other = await newSale()
    await importPeople(operator, {
      saleId: other.saleId,
      people: [{ name: ola.name, email: 'ola@later.example' }],
    })
    expect(JSON.stringify(await list(other.seller, { saleId: other.saleId }))).not.toContain('Vegan')
  })

  test('adds a partner who has the address of an earlier guest', async () => {
    const { saleId, seller } = await newSale()
    for (const name of ['Ann Duo', 'Bea Duo'])
      await importPeople(seller, { saleId, people: [{ name, email: 'duo@later.example' }], update: true })
    expect((await list(seller, { saleId })).map(({ email }) => email)).toEqual([
      'duo@later.example',
      undefined,
    ])
  })
})
