import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import type { BidsBody } from '../../../../protocol/http/http-answers.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { PeopleImportedBody } from '../../../../protocol/office/guests.ts'
import type { PeopleMergedBody } from '../../../../protocol/office/identity.ts'
import type { EmailSignedInBody, SignedInAccount } from '../../../../protocol/office/sign-in.ts'
import { ClusterError, reads } from '../../../../state-cluster/index.ts'
import { newRequestId } from '../../../engine/http/derived-ids.ts'
import { type Gala, Venue } from './testing/venue.ts'

const venue = new Venue()
let made = 0
let sale: Gala
let email: string
let ann: { name: string; email: string }

beforeAll(() => venue.open(), 120_000)
afterAll(() => venue.close())
beforeEach(async () => {
  sale = await venue.createSale(1)
  email = `home${++made}@example.org`
  ann = { name: 'Ann Example', email }
}, 120_000)

const statusOf = async (token: string | undefined) => (await venue.ask(token, '/bids')).status
const merge = (id: string, duplicateId: string, more = {}) =>
  venue.operate<PeopleMergedBody>(`/buyers/${id}/merge`, { duplicateId, ...more })
const choose = (body: object) => venue.must<SignedInAccount>(undefined, '/sign-in/email/choose', body)
const preview = async (body: object) =>
  (await venue.ask(undefined, '/sign-in/invitation/preview', body)).body['status']
const accept = (body: object, token?: string) =>
  venue.must<SignedInAccount>(token, '/sign-in/invitation', body)

test('PERSON1 a listed guest who registers again ends with one account, her bids and the printed paddle', async () => {
  const id = await venue.list(sale, { name: 'Ann Guest', email, paddle: 106 })
  const second = await venue.register({ name: 'GUEST, ann', email }, sale)
  await venue.bid(second.token, sale.lots[0], 3_000)
  const laptop = await venue.enterCode<EmailSignedInBody>(email, undefined, 'finish')
  expect(laptop).toMatchObject({
    id,
    choices: [
      { id, paddle: 106 },
      { id: second.id, hasActivity: true },
    ],
  })
  expect(await venue.readBids(laptop.token)).toEqual([])

  const { account, choices } = await venue.enterCode(email, second.token)
  expect([account?.id, choices]).toEqual([id, undefined])
  for (const token of [account?.token, laptop.token])
    expect(await venue.readBids(token)).toEqual([sale.lots[0]])
  expect(await venue.readPaddles(sale)).toEqual([106])
})

test('PERSON1, PERSON2 people who share an address keep their own records, and a new device is asked', async () => {
  const first = await venue.register(ann, sale)
  await venue.bid(first.token, sale.lots[0], 3_000)
  expect((await venue.enterCode(email)).account).toBeUndefined()
  const bob = await venue.register({ name: 'Bob Sample', email }, sale)
  expect((await venue.enterCode(email, bob.token)).account?.id).toBe(bob.id)
  const { account, choices, proof } = await venue.enterCode(email)
  expect([account, choices?.map(({ name }) => name)]).toEqual([undefined, [ann.name, 'Bob Sample']])
  expect(await statusOf(first.token)).toBe(200)

  const late = await venue.register(ann)
  await expect(choose({ proof, id: late.id })).rejects.toThrow('among the choices')
  await expect(choose({ proof: `x${proof}`, id: first.id })).rejects.toThrow('token_invalid')
  expect(await venue.readBids((await choose({ proof, id: first.id })).token)).toEqual([sale.lots[0]])
})

test('PERSON2 whoever registered under her address gains nothing when she claims that record', async () => {
  const id = await venue.list(sale, ann)
  const request = { key: crypto.randomUUID(), body: { name: 'Annie' } }
  const other = (await venue.house.ask('/buyers', request)).body as SignedInAccount
  await venue.operate(`/buyers/${other.id}`, { email }, 'PATCH')
  const { proof } = await venue.enterCode(email)
  expect(await choose({ proof, id: other.id, alsoMine: [id] })).toMatchObject({ id, name: ann.name })
  expect(await statusOf(other.token)).toBe(401)
  expect((await venue.house.ask('/buyers', request)).body['token']).toBeUndefined()
})

test('PERSON3 an invitation survives a scanner, works once, and its owner can sign out whoever used it', async () => {
  const id = await venue.list(sale, ann)
  const link = await venue.invite(id)
  expect([await preview(link), await preview(link)]).toEqual(['open', 'open'])
  const taps = await Promise.allSettled([accept(link), accept(link)])
  const [friend, ...more] = taps.flatMap((tap) => (tap.status === 'fulfilled' ? tap.value : []))
  expect([friend?.id, more, await preview(link)]).toEqual([id, [], 'used'])
  const { account } = await venue.enterCode(email, undefined, 'check', { signOutOthers: true })
  expect([await statusOf(friend?.token), await statusOf(account?.token)]).toEqual([401, 200])

  await venue.bid(account?.token, sale.lots[0], 3_000)
  const reminder = await venue.invite(id)
  expect(await preview(reminder)).toBe('needs_code')
  await expect(accept(reminder)).rejects.toThrow('token_invalid')
})

const issueTwoRoles = async (subject: string) =>
  (await venue.operate<{ token: string }>('/tokens', { subject, roles: ['bidder', 'seller'] })).token

test('SIGNIN8 a code that signs the other devices out also ends those of a user who both bids and sells', async () => {
  const id = await venue.list(sale, ann)
  const lost = await issueTwoRoles(id)

  const { account } = await venue.enterCode(email, await issueTwoRoles(id), 'check', { signOutOthers: true })
  expect([await statusOf(lost), await statusOf(account?.token)]).toEqual([401, 200])
  await venue.must(account?.token, '/auctions', { title: 'A lamp', openingBid: 100, durationMs: 3_600_000 })
})

test('SIGNIN8 such a user can still say which other records are theirs', async () => {
  const id = await venue.list(sale, ann)
  const second = await venue.list(sale, { name: 'Annie Other', email })

  const inHand = await issueTwoRoles(id)
  const { account, proof } = await venue.enterCode(email, inHand, 'check', { signOutOthers: true })
  const choice = { proof, id, alsoMine: [second] }
  const chosen = await venue.must<SignedInAccount>(account?.token, '/sign-in/email/choose', choice)
  expect([await statusOf(chosen.token), await statusOf(account?.token)]).toEqual([200, 200])
})

test('SIGNIN8 such a user keeps the token with which they sell, if the code merges their record', async () => {
  const listed = await venue.list(sale, ann)
  const inHand = await issueTwoRoles((await venue.register(ann)).id)

  const { account } = await venue.enterCode(email, inHand, 'check', { signOutOthers: true })
  expect(account?.id).toBe(listed)
  await venue.must(inHand, '/auctions', { title: 'A lamp', openingBid: 100, durationMs: 3_600_000 })
})

test.each(['absentee', 'written'])(
  'PERSON3 a forwarded invitation does not open a verified account with a waiting %s bid',
  async (kind) => {
    const live = await venue.operate<Gala>('/sales', {
      title: 'Clocks',
      mode: 'live',
      showsAdvanceBids: false,
    })
    const lot = { lot: '1', title: 'A clock', openingBid: 100 }
    const { id: auctionId } = await venue.operate<Gala>(`/sales/${live.id}/lots`, lot)
    const id = await venue.list(live, { ...ann, paddle: 106 })
    const { token } = await accept(await venue.invite(id))
    const reminder = await venue.invite(id)
    expect(await preview(reminder)).toBe('open')

    if (kind === 'absentee') await venue.bid(token, auctionId, 30_000)
    else await venue.operate(`/auctions/${auctionId}/written-bid`, { paddle: 106, amount: 30_000 })
    expect(await venue.readBids(token)).toEqual([auctionId])
    expect(await preview(reminder)).toBe('needs_code')
    await expect(accept(reminder)).rejects.toThrow('token_invalid')
  },
)

test.each([false, true])(
  'PERSON3 only the same device can accept again (registered there: %s)',
  async (isRegistered) => {
    const id = await venue.list(sale, ann)
    const token = isRegistered ? (await venue.register(ann, sale)).token : undefined
    const link = await venue.invite(id)
    const own = { ...link, attempt: 'a'.repeat(22) }
    await accept(own, token)
    expect(await preview(own)).toBe('open')
    // The first acceptance ended the registration's token, so the page retries without it.
    const again = await accept(own)
    expect([again.id, await statusOf(again.token)]).toEqual([id, 200])
    for (const other of [link, { ...link, attempt: 'b'.repeat(22) }])
      await expect(accept(other)).rejects.toThrow('token_invalid')
    await venue.enterCode(email, undefined, 'check', { signOutOthers: true })
    await expect(accept(own)).rejects.toThrow('token_invalid')
  },
)

test('PERSON3 staff sign out the stranger who used an invitation, and invite the guest', async () => {
  const id = await venue.list(sale, { ...ann, email: 'stranger@example.org' })
  const astray = { ...(await venue.invite(id)), attempt: 'a'.repeat(22) }
  const { token } = await accept(astray)
  await venue.operate(`/buyers/${id}`, { email, vouch: true }, 'PATCH')
  await venue.operate('/tokens/revoke', { subject: id })
  expect(await statusOf(token)).toBe(401)
  await expect(accept(astray)).rejects.toThrow('token_invalid')
  expect(await statusOf((await accept(await venue.invite(id))).token)).toBe(200)
})

test('PERSON3 an invitation ends with its address, and merges the registration on the same phone', async () => {
  const id = await venue.list(sale, { ...ann, email: 'mistyped@example.org', paddle: 106 })
  const astray = await venue.invite(id)
  await venue.operate(`/buyers/${id}`, { email, vouch: true }, 'PATCH')
  await expect(accept(astray)).rejects.toThrow('token_invalid')
  const { token } = await venue.register(ann, sale)
  expect((await accept(await venue.invite(id), token)).id).toBe(id)
  expect(await venue.readPaddles(sale)).toEqual([106])
})

test('PERSON4 a merge undoes the bidding between the two, keeps both phones, and leaves one invoice', async () => {
  const one = await venue.register(ann, sale)
  const two = await venue.register({ name: 'ann example' }, sale)
  await venue.register({ name: 'Bob Example', email }, sale)
  expect((await venue.operate(`/people/duplicates?saleId=${sale.id}`))['pairs']).toMatchObject([
    { matches: ['name'] },
  ])
  const { version: stale } = await merge(one.id, two.id, { dryRun: true })
  await venue.bid(one.token, sale.lots[0], 3_000)
  await venue.bid(two.token, sale.lots[0], 5_000)
  await venue.bid(two.token, sale.lots[1], 2_000)
  await venue.operate(`/auctions/${sale.lots[1]}/close`, {})
  await expect(merge(one.id, two.id, { version: stale })).rejects.toThrow('state_changed')
  await expect(merge(one.id, one.id)).rejects.toThrow('two different')
  const { sales, version } = await merge(one.id, two.id, { dryRun: true })
  expect(sales).toMatchObject([{ paddle: 1, formerPaddle: 2, contestedLots: ['1'], purchases: 1 }])
  const socket = await venue.house.client({ token: two.token })
  await merge(one.id, two.id, { version })

  expect(await socket.closed()).toBe(1012)
  expect(await venue.must(two.token, `/buyers/${two.id}`)).toMatchObject({ id: one.id, email })
  expect(await venue.must(two.token, '/tokens/renew', {})).toMatchObject({ subject: one.id })
  expect((await venue.operate(`/people?saleId=${sale.id}`))['people']).toHaveLength(2)
  await venue.operate(`/auctions/${sale.lots[0]}/close`, {})
  await venue.operate(`/sales/${sale.id}/invoices`, {})
  for (const { id, token } of [one, two])
    expect((await venue.must(token, `/buyers/${id}/invoices`))['invoices']).toMatchObject([{ total: 2_000 }])
  await venue.operate('/tokens/revoke', { subject: one.id })
  expect(await statusOf(two.token)).toBe(401)
})

test('PERSON4 a bid under a merged id stays the person’s own in the history, and nobody else’s', async () => {
  const one = await venue.register(ann, sale)
  const two = await venue.register(ann, sale)
  const rival = await venue.register({ name: 'Bob Example' }, sale)
  const auctionId = sale.lots[0]
  await venue.bid(two.token, auctionId, 5_000)
  await merge(one.id, two.id)

  for (const reader of [one, two, rival]) {
    const { bids } = await venue.must<BidsBody>(reader.token, `/auctions/${auctionId}/bids`)
    expect(bids.map(({ you }) => you?.amount)).toEqual([reader === rival ? undefined : 5_000])
    const socket = await venue.house.client({ token: reader.token })
    expect(await socket.ask({ type: 'subscribe', auctionId, wantsRecent: true })).toHaveProperty(
      'recent.bids',
      bids,
    )
  }
})

test('PERSON4 a merge replaces two issued invoices with one, and keeps a block', async () => {
  const one = await venue.register(ann, sale)
  const two = await venue.register(ann, sale)
  for (const [at, { token }] of [one, two].entries()) {
    await venue.bid(token, sale.lots[at], 1_000)
    await venue.operate(`/auctions/${sale.lots[at]}/close`, {})
  }
  await venue.operate(`/sales/${sale.id}/invoices`, {})
  await venue.operate('/blocks', { bidderId: two.id })
  await merge(one.id, two.id)
  const { invoices } = await venue.operate<{ invoices: { balance: number }[] }>(`/sales/${sale.id}/invoices`)
  expect(invoices.flatMap(({ balance }) => balance || [])).toEqual([2_000])
  expect((await venue.ask(two.token, `/sales/${sale.id}/paddle`, {})).body['code']).toBe('bidder_blocked')
})

test('PERSON4 a paddle for an id that was merged away goes to the person', async () => {
  const kept = await venue.register(ann)
  const duplicate = await venue.register(ann)
  await merge(kept.id, duplicate.id)

  const paddle = await venue.operate(`/sales/${sale.id}/paddles`, {
    bidderId: duplicate.id,
    status: 'approved',
  })
  expect(paddle).toMatchObject({ bidderId: kept.id, status: 'approved' })
})

test.each(['bidderId', 'withId'])(
  'PERSON4 a link whose %s was merged away links the person',
  async (field) => {
    const kept = await venue.register(ann, sale)
    const duplicate = await venue.register(ann)
    const partner = await venue.register({ name: 'Pat Partner' }, sale)
    await merge(kept.id, duplicate.id)

    await venue.operate(`/sales/${sale.id}/links`, {
      bidderId: partner.id,
      withId: partner.id,
      [field]: duplicate.id,
    })
    expect(await venue.must(kept.token, `/sales/${sale.id}/paddle`)).toMatchObject({
      linkedWith: [partner.id],
    })
  },
)

test('PERSON4 a block of an id that was merged away applies to the person immediately', async () => {
  const kept = await venue.register(ann, sale)
  const duplicate = await venue.register(ann)
  await merge(kept.id, duplicate.id)

  for (const blocked of [true, false]) {
    const body = { bidderId: duplicate.id, blocked }
    expect(await venue.operate('/blocks', body)).toMatchObject({
      bidderId: kept.id,
      matched: { id: kept.id },
      blocked,
    })
    expect((await venue.operate(`/people?saleId=${sale.id}`))['people']).toMatchObject([{ blocked }])
  }
})

test('PERSON4 unblocking a person also lifts a block that is stored under a merged id', async () => {
  const kept = await venue.register(ann)
  const duplicate = await venue.register(ann)
  await merge(kept.id, duplicate.id)
  const { cluster } = venue.house
  const bidderId = duplicate.id as SubjectId
  const block = { type: 'block_bidder', subject: bidderId, bidderId, isBlocked: true, isAct: false } as const
  for (const groupId of cluster.groups)
    await cluster.propose(groupId, { ...block, requestId: newRequestId() })

  await venue.operate('/blocks', { bidderId, blocked: false })
  for (const groupId of cluster.groups)
    expect(await cluster.read(reads.block, { groupId, bidderId })).toBeUndefined()
})

test('PERSON4 a record with a bid outside sales keeps its id, and two of those stay apart', async () => {
  const listed = await venue.list(sale, { ...ann, paddle: 106 })
  const one = await venue.register({ name: 'Annie' }, sale)
  const two = await venue.register({ name: 'A.' })
  const auction = await venue.house.createAuction({ durationMs: 3_600_000 })
  await venue.bid(one.token, auction, 500)
  await venue.bid(two.token, auction, 900)
  expect(await merge(listed, one.id)).toMatchObject({ id: one.id, name: ann.name })
  expect([await venue.readPaddles(sale), await venue.readBids(one.token)]).toEqual([[106], [auction]])
  await expect(merge(one.id, two.id)).rejects.toThrow('cannot be merged')
})

test('PERSON4, PERSON6 merged consignors keep both addresses and statements, until an erasure covers both', async () => {
  const add = (details: object) =>
    venue.operate<SignedInAccount>('/consignors', { ...details, commission: { bands: [] } })
  const one = await add(ann)
  const two = await add({ name: 'Annie Maiden', email: `old.${email}` })
  const lot = await venue.operate<Gala>(`/sales/${sale.id}/lots`, {
    lot: '3',
    title: 'A vase',
    openingBid: 1_000,
    private: { consignor: two.name },
  })
  expect(await merge(one.id, two.id)).toMatchObject({ consignors: 2, addresses: [email, `old.${email}`] })
  const { id, token } = await venue.enterCode<SignedInAccount>(`old.${email}`, undefined, 'finish')
  expect(id).toBe(one.id)
  await venue.must(token, `/sales/${sale.id}/paddle`, {})
  expect((await venue.bid(token, lot.id, 1_000)).body['code']).toBe('related_account')
  expect((await venue.ask(token, `/sales/${sale.id}/statements/${two.id}`)).status).toBe(200)

  await venue.must(token, `/buyers/${two.id}`, undefined, 'DELETE')
  expect((await venue.operate('/consignors'))['consignors']).toEqual([])
  expect(await venue.house.cluster.read(reads.family, { buyerId: id })).toMatchObject({ addresses: [] })
})

test('PERSON5 merging in both directions concurrently leaves one person', async () => {
  const one = await venue.register(ann, sale)
  const two = await venue.register(ann, sale)
  await venue.bid(two.token, sale.lots[0], 3_000)
  const [first, second] = await Promise.all([merge(one.id, two.id), merge(two.id, one.id)])
  expect(first.id).toBe(second.id)
  expect(await venue.readPaddles(sale)).toHaveLength(1)
  for (const { token } of [one, two]) expect(await venue.readBids(token)).toEqual([sale.lots[0]])
})

test('PERSON5 a merge that stops after one of three groups finishes after the restart', async () => {
  const sales = [await venue.createSale(0), sale, await venue.createSale(2)]
  const one = await venue.register(ann, ...sales)
  const two = await venue.register(ann, ...sales)
  for (const { lots } of sales) await venue.bid(two.token, lots[0], 3_000)
  const { cluster } = venue.house
  const propose = cluster.propose.bind(cluster)
  cluster.propose = (groupId, command) =>
    command.type === 'link_paddles' && groupId !== 2
      ? Promise.reject(new ClusterError('stopped', 'killed'))
      : propose(groupId, command)
  await expect(merge(one.id, two.id)).rejects.toThrow()
  const readAll = () => Promise.all(sales.map((each) => venue.readPaddles(each)))
  expect(await readAll()).toEqual([[1, 2], [1, 2], [1]])
  await venue.stop()
  await venue.open()
  await expect.poll(readAll, { timeout: 60_000 }).toEqual([[1], [1], [1]])
  for (const { token } of [one, two]) expect(await venue.readBids(token)).toHaveLength(3)
}, 120_000)

test('PERSON5 a merge that an incident holds back in one sale joins that sale once the incident is over', async () => {
  const sales = [await venue.createSale(0), sale]
  const one = await venue.register(ann, ...sales)
  const two = await venue.register(ann, ...sales)
  const readAll = () => Promise.all(sales.map((each) => venue.readPaddles(each)))

  const { cluster } = venue.house
  const propose = cluster.propose.bind(cluster)
  let refusals = 0
  cluster.propose = (async (groupId, command) => {
    if (command.type !== 'link_paddles' || groupId !== 1) return propose(groupId, command)
    refusals++
    return { ok: false, code: 'set_aside' }
  }) as typeof propose
  try {
    const merged = await merge(one.id, two.id)
    expect(merged.sales.flatMap(({ problem }) => problem ?? [])).toEqual(['set_aside'])
    await expect.poll(() => refusals).toBeGreaterThanOrEqual(2)
    expect(await readAll()).toEqual([[1], [1, 2]])
  } finally {
    cluster.propose = propose
  }
  await expect.poll(readAll).toEqual([[1], [1]])
}, 120_000)

test('PERSON6 an erased person can neither bid nor join until they register again', async () => {
  const { id, token } = await venue.register(ann, sale)
  await venue.must(token, `/buyers/${id}`, undefined, 'DELETE')
  for (const { body } of [
    await venue.bid(token, sale.lots[0], 3_000),
    await venue.bid(token, await venue.house.createAuction(), 3_000),
    await venue.ask(token, `/sales/${sale.id}/paddle`, {}),
  ])
    expect(body).toMatchObject({ code: 'not_admitted', detail: expect.stringContaining('erased') })
  await venue.must(token, '/buyers', ann)
  expect((await venue.bid(token, sale.lots[0], 3_000)).status).toBe(201)
})

test('a guest list gives a couple one address, and importing it again after a merge adds nobody', async () => {
  const people = [ann, { name: 'Bob Example', email }].map((guest) => ({ ...guest, sharesAddress: true }))
  const send = async () =>
    (await venue.operate<PeopleImportedBody>('/people/import', { people, saleId: sale.id })).results
  const [listed] = await send()
  expect((await venue.enterCode(email)).choices).toHaveLength(2)
  const { id } = await venue.register({ name: 'Annie' }, sale)
  await merge(id, listed?.id ?? '')
  expect(await send()).toMatchObject([{ id, outcome: 'unchanged' }, { outcome: 'unchanged' }])
})
