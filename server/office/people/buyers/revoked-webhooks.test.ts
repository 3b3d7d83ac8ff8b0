/** Law 9: a webhook that a stolen token may have added does not outlive the revocation. */
import { expect, onTestFinished, test, vi } from 'vitest'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { reads } from '../../../../state-cluster/index.ts'
import { listTargets } from '../../../engine/jobs/entry-recipients.ts'
import { StandingClock } from '../../../testing/standing-clock.ts'
import { TestHouse } from '../../../testing/test-server.ts'

const main = 'https://main.example/hook'
const extra = 'https://extra.example/hook'

async function registerAda() {
  const clock = new StandingClock()
  const house = await TestHouse.open({ clock })
  onTestFinished(() => house.close())
  async function must(path: string, body?: object, token = house.operatorToken) {
    const answer = await house.ask(path, { token, body })
    expect(answer.status, answer.text).toBeLessThan(300)
    return answer.body
  }
  const ada = await must('/buyers', { name: 'Ada', endpoint: main })
  const id = ada['id'] as SubjectId
  await must(`/buyers/${id}/endpoints/extra`, { url: extra }, String(ada['token']))
  async function listReceivers() {
    const buyer = await house.cluster.read(reads.buyer, { buyerId: id })
    return listTargets(buyer ?? { id }, 'WON_AUCTION', 0).flatMap(({ endpoint }) => endpoint ?? [])
  }
  async function issueToken(): Promise<string> {
    clock.advance(10)
    return String((await must('/tokens', { subject: id, roles: ['bidder'] }))['token'])
  }
  return { house, id, issueToken, listReceivers, must }
}

test('ENDPOINT5 a revocation pauses every webhook of the buyer, until each is saved again', async () => {
  const { id, issueToken, listReceivers, must } = await registerAda()
  expect(await listReceivers()).toEqual([main, extra])
  await must('/tokens/revoke', { subject: id })
  expect(await listReceivers()).toEqual([])

  const token = await issueToken()
  await must('/buyers', { name: 'Ada', interests: ['clocks'] }, token)
  expect(await must(`/buyers/${id}`)).toMatchObject({ pausedEndpoint: main })
  expect(await listReceivers()).toEqual([])

  await must(`/buyers/${id}/endpoints/extra`, { url: extra }, token)
  expect(await listReceivers()).toEqual([extra])
  await must('/buyers', { name: 'Ada', endpoint: main }, token)
  expect(await listReceivers()).toEqual([main, extra])
  expect(await must(`/buyers/${id}`)).not.toHaveProperty('pausedEndpoint')
})

test('ENDPOINT5 a request that was in flight during the revocation resumes nothing', async () => {
  const { house, id, issueToken, listReceivers } = await registerAda()
  const token = await issueToken()
  const propose = house.cluster.propose.bind(house.cluster)
  vi.spyOn(house.cluster, 'propose').mockImplementation(async (groupId, command, ...rest) => {
    if (command.type === 'set_endpoint') await propose(groupId, { type: 'revoke_tokens', subject: id })
    return await propose(groupId, command, ...rest)
  })
  const late = await house.ask(`/buyers/${id}/endpoints/extra`, { token, body: { url: extra } })
  expect(late.body).toMatchObject({ code: 'state_changed' })
  expect(await listReceivers()).toEqual([])
})

test('ENDPOINT5 an erasure takes the paused address too', async () => {
  const { house, id, issueToken, must } = await registerAda()
  await must('/tokens/revoke', { subject: id })
  await house.ask(`/buyers/${id}`, { method: 'DELETE', token: house.operatorToken })
  await must('/buyers', { name: 'Ada' }, await issueToken())
  expect(await must(`/buyers/${id}`)).not.toHaveProperty('pausedEndpoint')
})

test("ENDPOINT5 revoking an operator lists the site's webhooks, and revoking everybody pauses none", async () => {
  const { house, listReceivers, must } = await registerAda()
  const url = 'https://shop.example/hook'
  const webhook = { id: 'shop', url, version: 1, positions: [0], notBeforeMs: 0, failures: 0 }
  await house.cluster.propose(house.cluster.groupOf(), { type: 'save_site_webhook', webhook })
  const listed = { siteWebhooks: [{ url }] }
  expect(await must('/tokens/revoke', { subject: 'olga' })).toMatchObject(listed)
  const invited = await must('/staff', { name: 'Ola', role: 'operator' })
  expect(await must(`/staff/${invited['id']}/set-up`)).toMatchObject(listed)

  expect(await must('/tokens/revoke', {})).toMatchObject(listed)
  expect(await listReceivers()).toEqual([main, extra])
})
