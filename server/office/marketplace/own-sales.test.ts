import { omit } from 'es-toolkit'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { SellersBody } from '../../../protocol/office/billing/marketplace.ts'
import { featureNumberOf, knownFeatures } from '../../../state-cluster/index.ts'
import { Authority, issuer } from '../../../tests/support/authority.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import { TestHouse } from '../../testing/test-server.ts'

const lotTerms = { lot: '1', title: 'A lamp', openingBid: 1_000 }
const hour = 3_600_000

/** Each request resolves with its body and its `status`. */
async function openHouse(settings: Readonly<Record<string, unknown>> = {}) {
  const authority = await Authority.open()
  const house = await TestHouse.open({
    settings: {
      jwksUrl: authority.url,
      tokenIssuer: issuer,
      tokenRoles: ['seller=seller', 'admin=operator'],
      ...settings,
    },
  })
  onTestFinished(async () => {
    authority.close()
    await house.close()
  })
  const { cluster, operatorToken: operator } = house

  const send = async (token: string | undefined, method: string, path: string, body?: object) => {
    const answer = await house.ask(path, { method, token, body })
    // biome-ignore lint/suspicious/noExplicitAny: the tests read responses of many operations
    return { ...answer.body, status: answer.status } as Record<string, any>
  }
  const post = (token: string | undefined, path: string, body: object = {}) => send(token, 'POST', path, body)
  const get = (token: string, path: string) => send(token, 'GET', path)

  async function openSale(token: string, terms: object = { mode: 'live' }, more: object = {}) {
    const { id: saleId } = await post(token, '/sales', { title: 'Lamps', ...terms })
    const { id: auctionId } = await post(token, `/sales/${saleId}/lots`, { ...lotTerms, ...more })
    return { auctionId, lot: `/auctions/${auctionId}`, sale: `/sales/${saleId}`, saleId }
  }
  const redeem = async ({ code }: Record<string, string>): Promise<string> =>
    (await post(undefined, '/sign-in/redeem', { code }))['token']

  return {
    get,
    house,
    openSale,
    operator,
    post,
    redeem,
    send,
    closesAt: cluster.clock.nowMs() + hour,
    outside: (sub: string, role: string) => authority.token({ sub, roles: [role] }),
    appoint: (sale: string, id: string, ...jobs: string[]) =>
      send(operator, 'PUT', `${sale}/staff/${id}`, { jobs }),
    setFee: () => post(operator, '/marketplace/fee', { fee: { bands: [{ from: 0, basisPoints: 1_000 }] } }),
    vouch: (subject: string, vouched: boolean) =>
      post(operator, '/marketplace/sellers', { subject, name: subject, vouched }),
    mayEnterBids: async (token: string, sale: string): Promise<boolean> =>
      (await get(token, sale))['permissions']?.includes('bids.enter') === true,
    async invite(name: string) {
      const invited = await post(operator, '/staff', { name, role: 'seller' })
      return { id: String(invited['id']), token: await redeem(invited) }
    },
    /** Runs `create` as a release before `own_sales` did, and then switches the feature on. */
    async beforeUpgrade<Made>(create: () => Promise<Made>): Promise<Made> {
      const { group, house: stored } = cluster.state
      group.features = knownFeatures.filter((one) => one !== featureNumberOf('own_sales'))
      // Such a server said nothing about the owner of a sale, and remembered no operator.
      const propose = cluster.propose.bind(cluster)
      const spy = vi.spyOn(cluster, 'propose').mockImplementation(async (groupId, command, ...more) => {
        if (command.type === 'note_own_seller') return { ok: false, code: 'terms_invalid' }
        return propose(
          groupId,
          command.type === 'create_sale' ? omit(command, ['listedAs']) : command,
          ...more,
        )
      })
      const made = await create()
      spy.mockRestore()

      const { settings } = stored
      await cluster.propose(firstGroup(cluster), {
        type: 'configure_house',
        settings,
        features: knownFeatures,
      })
      return made
    },
  }
}

type Scene = Awaited<ReturnType<typeof openHouse>>

const staffKinds: Readonly<Record<string, (scene: Scene) => Promise<{ id: string; token: string }>>> = {
  invited: ({ invite }) => invite('Ivy'),
  plain: async ({ house }) => ({ id: 'shop:pat', token: await house.plainTokenFor('shop:pat', 'seller') }),
  provider: async ({ outside }) => ({ id: 'ext:pru', token: outside('pru', 'seller') }),
}

test.each(Object.keys(staffKinds).flatMap((kind) => [false, true].map((hasFee) => ({ hasFee, kind }))))(
  'SELLER8 $kind staff run an operator’s gala from the door to the receipt (fee: $hasFee)',
  async ({ hasFee, kind }) => {
    const scene = await openHouse()
    const { appoint, get, openSale, operator, outside, post, redeem, send } = scene
    if (hasFee) await scene.setFee()
    const { lot, sale, saleId } = await openSale(outside('boss', 'admin'))
    const { id, token } = await (staffKinds[kind] as (typeof staffKinds)[string])(scene)
    await appoint(sale, id, 'door', 'clerk', 'cashier')

    const { id: bidderId, paddle } = await post(token, '/people', { name: 'Gus Guest', saleId })
    const steps = [
      await send(token, 'PATCH', `/buyers/${bidderId}`, { postalAddress: '1 Example Street' }),
      await post(token, `${sale}/arrivals`, { bidderId, name: 'Gus A. Guest' }),
    ]
    const guest = await redeem(await post(token, `/buyers/${bidderId}/sign-in-link`, { saleId }))
    steps.push(
      await post(token, `${lot}/open`),
      await post(token, `${lot}/floor-bid`, { paddle, amount: 5_000 }),
      await post(token, `${lot}/hammer`),
      await post(token, `${sale}/invoices`),
      await post(token, `${sale}/payments`, { bidderId, amount: 5_000, method: 'cash' }),
    )

    expect(steps.filter(({ status }) => status >= 300)).toEqual([])
    expect(await get(guest, `/buyers/${bidderId}`)).toMatchObject({ name: 'Gus A. Guest' })
    const [invoice] = (await get(token, `${sale}/invoices`))['invoices']
    expect(invoice).toMatchObject({ total: 5_000, balance: 0 })
    expect((await get(token, `/invoices/${invoice.id}/receipt`))['status']).toBe(200)
    expect((await get(operator, `${sale}/purchases`))['purchases'][0].commission).toBe(0)
  },
)

test('SELLER8 a job in the house’s sale gives no power over the guests of one’s own', async () => {
  const { appoint, house, openSale, operator, post } = await openHouse()
  const mal = await house.plainTokenFor('mal', 'seller')
  await appoint((await openSale(operator)).sale, 'mal', 'door')
  const { saleId } = await openSale(mal)
  const { id } = await post(operator, '/people', { name: 'Gus Guest', saleId })

  expect((await post(mal, `/buyers/${id}/sign-in-link`, { saleId }))['status']).toBe(403)
  expect((await post(mal, '/people', { name: 'Nobody', saleId }))['status']).toBe(403)
})

test('SELLER11 a colleague’s sale and its copy stay the house’s after they leave', async () => {
  const { appoint, house, invite, mayEnterBids, openSale, operator, post, send, setFee } = await openHouse()
  await setFee()
  const sam = await invite('Sam')
  const { sale } = await openSale(sam.token)
  await appoint(sale, 'max', 'manager')
  await send(operator, 'DELETE', `/staff/${sam.id}`)

  const max = await house.plainTokenFor('max', 'seller')
  const copy = `/sales/${(await post(max, `${sale}/copy`, { title: 'More lamps' }))['id']}`
  await appoint(copy, 'max', 'clerk')
  expect([await mayEnterBids(max, sale), await mayEnterBids(max, copy)]).toEqual([true, true])
})

test('SELLER11 a former operator has only the jobs that they are given, and their old sale bears no fee', async () => {
  const { appoint, get, mayEnterBids, openSale, operator, outside, post, setFee } = await openHouse()
  await setFee()
  const { lot, sale, saleId } = await openSale(outside('olga', 'admin'))
  const former = outside('olga', 'seller')
  const later = await openSale(former)
  expect([await mayEnterBids(former, sale), await mayEnterBids(former, later.sale)]).toEqual([false, false])

  await appoint(sale, 'ext:olga', 'clerk')
  const { paddle } = await post(former, '/people', { name: 'Gus Guest', saleId })
  await post(former, `${lot}/open`)
  await post(former, `${lot}/floor-bid`, { paddle, amount: 5_000 })
  await post(former, `${lot}/hammer`)

  const [purchase] = (await get(operator, `${sale}/purchases`))['purchases']
  expect([purchase.price, purchase.commission]).toEqual([5_000, 0])
})

test.each([false, true])(
  'SELLER11 a provider’s seller is staff only if the setting says so (%s)',
  async (isSet) => {
    const { mayEnterBids, openSale, outside, setFee } = await openHouse({ tokenSellersAreStaff: isSet })
    await setFee()
    const token = outside('pru', 'seller')
    expect(await mayEnterBids(token, (await openSale(token)).sale)).toBe(isSet)
  },
)

test('SELLER11 a sale from before the feature keeps its powers for 30 days, and the office names its seller', async () => {
  const { beforeUpgrade, get, house, mayEnterBids, openSale, operator, post, vouch } = await openHouse()
  const token = await house.plainTokenFor('sam', 'seller')
  const { sale } = await beforeUpgrade(() => openSale(token))
  const copy = `/sales/${(await post(token, `${sale}/copy`, { title: 'More lamps' }))['id']}`
  expect([await mayEnterBids(token, sale), await mayEnterBids(token, copy)]).toEqual([true, false])

  const { review } = (await get(operator, '/marketplace/sellers?review=true')) as SellersBody
  expect(review?.unlisted).toEqual([{ id: 'sam', name: 'sam', isEarlier: true }])
  const { group, house: stored } = house.cluster.state
  expect((review?.trustedUntil ?? 0) - group.lastAtMs).toBe(30 * 24 * hour)

  // The tokens would expire if the clock moved that far.
  stored.earlierSellers = { operatorIds: [], trustedUntilMs: group.lastAtMs }
  expect(await mayEnterBids(token, sale)).toBe(false)
  await vouch('sam', true)
  expect([await mayEnterBids(token, sale), await mayEnterBids(token, copy)]).toEqual([true, true])
})

test('SELLER11 an operator’s earlier sale is unknown under a fee, until their next audited act', async () => {
  const scene = await openHouse()
  const { appoint, beforeUpgrade, house, invite, mayEnterBids, openSale, outside, post } = scene
  await scene.setFee()
  const boss = outside('boss', 'admin')
  const { sale, saleId } = await beforeUpgrade(() => openSale(boss))
  const ivy = await invite('Ivy')
  const pat = await house.plainTokenFor('pat', 'seller')
  for (const id of [ivy.id, 'pat']) await appoint(sale, id, 'clerk')
  expect([await mayEnterBids(ivy.token, sale), await mayEnterBids(pat, sale)]).toEqual([true, false])

  await post(boss, '/people', { name: 'Gus Guest', saleId })
  expect(await mayEnterBids(pat, sale)).toBe(true)
})

const wide = [{ from: 0, step: 10_000_000 }]

test.each([
  ['lot', { increments: wide }, true],
  ['lot', { reserve: 70_000 }, true],
  ['lot', { openingBid: 2_000 }, true],
  ['lot', { reserve: 1_200, openingBid: 500, title: 'A brass lamp' }, false],
  ['batch', { increments: wide }, true],
  ['sale', { increments: wide }, true],
  ['sale', { consignorsMayBid: true }, true],
  ['sale', { description: 'Brass and glass' }, false],
] as const)(
  'SELLER12 an independent seller edits the %s with %j, which voids hidden bids: %s',
  async (what, changes, voids) => {
    const { get, house, openSale, post, send } = await openHouse()
    const mal = await house.plainTokenFor('mal', 'seller')
    const ada = await house.tokenFor('ada', 'bidder')
    const { auctionId, lot, sale } = await openSale(
      mal,
      { mode: 'live' },
      { reserve: 2_000, reserveVisibility: 'hidden' },
    )
    await post(ada, `${sale}/paddle`)
    await post(ada, '/bids', { auctionId, amount: 73_300 })

    const { status } =
      what === 'batch'
        ? await post(mal, `${sale}/lots/batch`, { lots: [{ lot: '1', ...changes }] })
        : await send(mal, 'PATCH', what === 'lot' ? lot : sale, changes)
    expect(status).toBe(200)
    expect((await get(ada, lot))['you'].corrected?.isVoid === true).toBe(voids)
    await post(mal, `${lot}/open`)
    expect((await get(ada, lot))['price'] === null).toBe(voids)
  },
)

test('SELLER13 the end of vouching signs out the guests of the seller’s sales, and no others', async () => {
  const { appoint, get, house, openSale, operator, post, redeem, vouch } = await openHouse()
  const sal = await house.tokenFor('sal', 'seller')
  const clerk = await house.plainTokenFor('clerk', 'seller')
  const own = await openSale(sal)
  const gala = await openSale(operator)

  async function makeLink({ sale, saleId }: typeof own, name: string) {
    await appoint(sale, 'clerk', 'door')
    const { id } = await post(clerk, '/people', { name, saleId })
    return { id, link: await post(clerk, `/buyers/${id}/sign-in-link`, { saleId }) }
  }
  const made = [await makeLink(own, 'Nobody Real'), await makeLink(gala, 'Gus Guest')]
  const unused = await makeLink(own, 'Kept Back')
  const sessions = await Promise.all(made.map(async ({ id, link }) => ({ id, token: await redeem(link) })))
  await post(sal, `${own.lot}/open`)
  await appoint(own.sale, 'clerk')
  const { review } = (await get(operator, '/marketplace/sellers?review=true')) as SellersBody
  expect(review?.liveSales).toEqual([{ sellerId: 'sal', title: 'Lamps' }])

  await vouch('sal', false)
  const statuses = sessions.map(async ({ id, token }) => (await get(token, `/buyers/${id}`))['status'])
  expect(await Promise.all(statuses)).toEqual([401, 200])
  expect(await redeem(unused.link)).toBeUndefined()
})

/** A timed sale whose one lot the bidder has won. */
async function sellOne({ closesAt, openSale, operator, post }: Scene, seller: string, bidder: string) {
  const opened = await openSale(seller, { closesAt })
  await post(bidder, `${opened.sale}/paddle`)
  await post(bidder, '/bids', { auctionId: opened.auctionId, amount: 1_000 })
  await post(operator, `${opened.lot}/close`)
  return opened
}

test('SELLER14 under a fee, a sale that has sold without one takes no more lots, but its lots can be edited', async () => {
  const scene = await openHouse()
  const { closesAt, house, openSale, post } = scene
  const mal = await house.plainTokenFor('mal', 'seller')
  const old = await sellOne(scene, mal, await house.tokenFor('ada', 'bidder'))
  expect((await post(mal, `${old.sale}/lots`, { ...lotTerms, lot: '2' }))['status']).toBe(201)

  await scene.setFee()
  const listed = await openSale(mal, { closesAt })
  await post(mal, `${listed.lot}/close`)
  const answers = [
    await post(mal, `${old.sale}/lots`, { ...lotTerms, lot: '3' }),
    await post(mal, `${old.sale}/lots/batch`, { lots: [{ ...lotTerms, lot: '3' }] }),
    await post(mal, `${listed.sale}/unsold/move`, { to: old.saleId, firstLot: 50 }),
    await post(mal, `${old.sale}/lots/batch`, { lots: [{ lot: '2', title: 'A brass lamp' }] }),
  ]
  expect(answers.map(({ status }) => status)).toEqual([403, 403, 403, 200])
})

test('SELLER15 an independent seller sees a hold, but not its reason', async () => {
  const scene = await openHouse()
  const { get, house, operator, post } = scene
  const sam = await house.plainTokenFor('sam', 'seller')
  const { sale } = await sellOne(scene, sam, await house.tokenFor('ada', 'bidder'))
  const [{ id }] = (await get(operator, `${sale}/purchases`))['purchases']
  await post(operator, `/purchases/${id}/hold`, { reason: 'The police have asked' })

  async function findReason(path: string): Promise<boolean[]> {
    const bodies = [await get(operator, path), await get(sam, path)]
    expect(bodies.map(({ status }) => status)).toEqual([200, 200])
    return bodies.map((body) => JSON.stringify(body).includes('police'))
  }
  expect(await findReason(`${sale}/checkout?bidderId=ada`)).toEqual([true, false])
  await post(operator, `${sale}/invoices`)
  expect(await findReason(`${sale}/invoices`)).toEqual([true, false])
  expect(await findReason(`${sale}/history`)).toEqual([true, false])
})

test('SELLER16 while a purchase is open, the door replaces no postal address, with either token', async () => {
  const { appoint, closesAt, invite, openSale, operator, post, send } = await openHouse()
  const vic = await invite('Vic')
  const { lot, sale, saleId } = await openSale(operator, { closesAt })
  await appoint(sale, vic.id, 'door')
  const details = { postalAddress: '1 Example Street' }
  const listed = await post(vic.token, '/people', { ...details, name: 'Kim Example', saleId })
  const registered = await post(vic.token, '/buyers', { ...details, name: 'Lee Other', sale: { id: saleId } })
  const move = async (token: string, { id }: Record<string, string>, postalAddress: string) =>
    (await send(token, 'PATCH', `/buyers/${id}`, { postalAddress }))['status']
  const moveBoth = async (to: string) => [
    await move(vic.token, listed, to),
    await move(registered['token'], registered, to),
  ]
  expect(await moveBoth('2 Example Street')).toEqual([200, 200])

  const second = await post(operator, `${sale}/lots`, { ...lotTerms, lot: '2' })
  await post(operator, `${lot}/paper-result`, { paddle: listed['paddle'], amount: 1_000 })
  await post(registered['token'], '/bids', { auctionId: second['id'], amount: 1_000 })
  await post(operator, `/auctions/${second['id']}/close`)
  expect(await moveBoth('9 Other Road')).toEqual([403, 403])

  await appoint(sale, vic.id, 'door', 'cashier')
  expect(await move(vic.token, listed, '9 Other Road')).toBe(200)
})

test('SELLER11 a former operator sees the guests of their old sale only with a job there', async () => {
  const { appoint, get, openSale, operator, outside, post } = await openHouse()
  const { sale, saleId } = await openSale(outside('olga', 'admin'))
  const { id } = await post(operator, '/people', { name: 'Gus Guest', email: 'gus@example.org', saleId })
  const former = outside('olga', 'seller')
  const findGuest = () =>
    Promise.all(
      [`/buyers/${id}`, '/people'].map(async (path) =>
        JSON.stringify(await get(former, path)).includes('gus@example.org'),
      ),
    )

  expect(await findGuest()).toEqual([false, false])
  await appoint(sale, 'ext:olga', 'door')
  expect(await findGuest()).toEqual([true, true])
})

test.each([false, true])(
  'SELLER11 a former operator neither reads nor changes a guest whom they added (earlier sale: %s)',
  async (isEarlier) => {
    const { appoint, beforeUpgrade, get, house, openSale, outside, post, send, setFee } = await openHouse()
    const olga = outside('olga', 'admin')
    const former = outside('olga', 'seller')
    if (isEarlier) await setFee()
    const { sale, saleId } = await (isEarlier ? beforeUpgrade(() => openSale(olga)) : openSale(olga))
    const { id } = await post(olga, '/people', { name: 'Gus Guest', email: 'gus@example.org', saleId })
    const tryGuest = async () => [
      (await house.ask(`/buyers/${id}`, { token: former })).status,
      (await send(former, 'PATCH', `/buyers/${id}`, { postalAddress: '1 Example Street' }))['status'],
      JSON.stringify(await get(former, '/people')).includes('gus@example.org'),
    ]

    expect(await tryGuest()).toEqual([403, 403, false])
    await appoint(sale, 'ext:olga', 'door')
    expect(await tryGuest()).toEqual([200, 200, true])
  },
)

test.each(Object.entries(staffKinds))(
  'COUPLE7, SIGNIN8: a manager of the house’s sale links guests and signs a helper out (%s)',
  async (_, hire) => {
    const scene = await openHouse()
    const { appoint, invite, openSale, operator, post } = scene
    const { sale, saleId } = await openSale(operator)
    const manager = await hire(scene)
    const helper = await invite('Vic')
    await appoint(sale, manager.id, 'manager')
    await appoint(sale, helper.id, 'door')
    const { id: bidderId } = await post(operator, '/people', { name: 'Kim Example', saleId })
    const { id: withId } = await post(operator, '/people', { name: 'Lee Other', saleId })

    expect((await post(manager.token, `${sale}/links`, { bidderId, withId }))['status']).toBe(200)
    expect((await post(manager.token, `/staff/${helper.id}/sign-out`, { saleId }))['status']).toBe(204)
  },
)

test('SELLER8 the refusal of a sign-in link names its own cause', async () => {
  const { appoint, invite, openSale, operator, post } = await openHouse()
  const vic = await invite('Vic')
  const [{ lot, sale, saleId }, other] = [await openSale(operator), await openSale(operator)]
  await appoint(sale, vic.id, 'door')
  const kim = await post(operator, '/people', { name: 'Kim Example', saleId })
  const lee = await post(operator, '/people', { name: 'Lee Other', saleId })
  await post(operator, `${lot}/paper-result`, { paddle: kim['paddle'], amount: 1_000 })
  await post(operator, `${other.sale}/paddles`, { bidderId: lee['id'], status: 'approved' })

  const links = [kim, lee].map(({ id }) => post(vic.token, `/buyers/${id}/sign-in-link`, { saleId }))
  expect((await Promise.all(links)).map(({ detail }) => detail)).toEqual([
    'this account or its shared paddle is in use, so ask an operator',
    'this person takes part outside your sales, so ask an operator',
  ])
})
