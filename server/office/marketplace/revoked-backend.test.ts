/** Law 9: revoking a site's backend ends what its tokens set up, and a rotation leaves its users' notifications. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { pushAddressOf } from '../../../protocol/auctions/web-push.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { limits, reads } from '../../../state-cluster/index.ts'
import { listTargets } from '../../engine/jobs/entry-recipients.ts'
import { StandingClock } from '../../testing/standing-clock.ts'
import { TestHouse } from '../../testing/test-server.ts'

const id = 'shop:ada' as SubjectId
const main = 'https://main.example/hook'
const extra = 'https://extra.example/hook'
const other = 'https://other.example/hook'

/** Ada has saved two webhooks with a token from the backend `shop`. */
async function openShop() {
  const clock = new StandingClock()
  const house = await TestHouse.open({ clock })
  onTestFinished(() => house.close())

  async function must(path: string, body: object, token = house.operatorToken) {
    const answer = await house.ask(path, { token, body })
    expect(answer.status, answer.text).toBeLessThan(300)
    return answer.body
  }
  async function issue(body: object, issuer?: string): Promise<string> {
    clock.advance(10)
    return String((await must('/tokens', body, issuer))['token'])
  }
  const issueBackend = (subject = 'shop') => issue({ subject, roles: ['backend'] })
  const signIn = (issuer: string, name = 'Ada') => issue({ subject: id, name, roles: ['bidder'] }, issuer)
  const isValid = async (token: string) => (await house.ask(`/buyers/${id}`, { token })).status !== 401
  async function listReceivers() {
    const buyer = await house.cluster.read(reads.buyer, { buyerId: id })
    return listTargets(buyer ?? { id }, 'WON_AUCTION', 0).flatMap(({ endpoint }) => endpoint ?? [])
  }

  const backend = await issueBackend()
  const ada = await signIn(backend)
  await must('/buyers', { name: 'Ada', endpoint: main }, ada)
  await must(`/buyers/${id}/endpoints/extra`, { url: extra }, ada)
  return { ada, backend, clock, house, issueBackend, isValid, listReceivers, must, signIn }
}

test('ENDPOINT5 revoking a backend pauses only the webhooks that its tokens saved, until they are saved again', async () => {
  const { backend, issueBackend, listReceivers, must, signIn } = await openShop()
  await must(`/buyers/${id}/endpoints/other`, { url: other }, await signIn(await issueBackend('other-shop')))
  // A new name registers Ada again, and a new secret saves the webhook again. Neither forgets the backend.
  await signIn(backend, 'Ada Lovelace')
  await must(`/buyers/${id}/endpoints/extra/rotate`, {})
  expect(await listReceivers()).toEqual([main, extra, other])

  expect(await must('/tokens/revoke', { subject: 'shop' })).toMatchObject({ isBackend: true })
  expect(await listReceivers()).toEqual([other])

  await must('/buyers', { name: 'Ada', endpoint: main }, await signIn(await issueBackend()))
  expect(await listReceivers()).toEqual([main, other])
})

test('ENDPOINT5 revoking a backend removes the push subscriptions that its tokens saved', async () => {
  const { ada, house, must } = await openShop()
  const listIds = async () =>
    (await house.cluster.read(reads.buyer, { buyerId: id }))?.endpoints?.map((one) => one.id)
  const keys = { p256dh: 'p'.repeat(87), auth: 'a'.repeat(22) }
  const url = pushAddressOf({ endpoint: 'https://push.example/ada', keys })
  await must(`/buyers/${id}/endpoints/phone`, { url }, ada)
  expect(await listIds()).toEqual(['extra', 'phone'])

  await must('/tokens/revoke', { subject: 'shop' })
  expect(await listIds()).toEqual(['extra'])
})

test.each([
  [`/buyers/${id}/endpoints/other`, { url: other }],
  ['/buyers', { name: 'Ada', endpoint: other }],
])(
  'ENDPOINT5 a request to %s that was in flight during the revocation saves no webhook',
  async (path, body) => {
    const { ada, house, listReceivers } = await openShop()
    const propose = house.cluster.propose.bind(house.cluster)
    vi.spyOn(house.cluster, 'propose').mockImplementation(async (groupId, command, ...rest) => {
      if ('backend' in command)
        await propose(groupId, { type: 'revoke_tokens', subject: 'shop' as SubjectId })
      return await propose(groupId, command, ...rest)
    })

    expect((await house.ask(path, { token: ada, body })).status).toBeGreaterThanOrEqual(400)
    expect(await listReceivers()).toEqual([])
  },
)

test('PERMIT16 a rotation ends the tokens that the old token issued, and keeps the notifications', async () => {
  const { ada, backend, clock, house, issueBackend, isValid, listReceivers, must, signIn } = await openShop()
  const seller = await must('/tokens', { subject: 'shop:sol', name: 'Sol', roles: ['seller'] }, backend)
  const { code } = await must('/sign-in/device-links', {}, String(seller['token']))
  const issuedUntil = clock.nowMs()
  const next = await issueBackend()
  const late = await signIn(backend)
  const renewed = String((await must('/tokens/renew', {}, ada))['token'])
  const fresh = await signIn(next)

  await must('/tokens/revoke', { subject: 'shop', issuedUntil })
  for (const token of [backend, ada, late, renewed]) expect(await isValid(token)).toBe(false)
  expect((await house.ask('/sign-in/redeem', { body: { code } })).status).toBe(401)
  for (const token of [next, fresh]) expect(await isValid(token)).toBe(true)
  expect(await listReceivers()).toEqual([main, extra])
})

test('HOUSE7 an operator revokes a backend and an auctioneer after the backend has filled the list', async () => {
  const { backend, house, isValid, must } = await openShop()
  for (let user = 0; user < limits.revokedSubjectsMax; user++)
    await house.cluster.propose(house.cluster.groupOf(), {
      type: 'revoke_tokens',
      subject: `shop:${user}` as SubjectId,
    })
  const refused = await house.ask('/tokens/revoke', { token: backend, body: { subject: id } })
  expect(refused.body).toMatchObject({ code: 'limit_exceeded' })

  expect(await must('/tokens/revoke', { subject: 'auctioneer' })).not.toHaveProperty('isBackend')
  await must('/tokens/revoke', { subject: 'shop' })
  expect(await isValid(backend)).toBe(false)
})
