/** An injected bug, as the API, the metric, the doctor and the office report it. */
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { rareCounters } from '../../deployment/process/rare-events.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { spyOnReads } from '../../server/testing/spy-on-reads.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { ClusterError, openSingleNode, reads, type SingleNode } from '../../state-cluster/index.ts'
import { definitionOf } from '../../state-cluster/machine/tables.ts'
import { folderForTest } from '../support/backups.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { builtMain, martillo } from '../support/processes.ts'

function throwBug(): never {
  throw new TypeError('injected')
}

/** Starts a server on which a bid for one of Sam's lots has just failed. */
async function causeIncident({ isInSale = true } = {}) {
  const metrics = createMetrics({ withProcess: false })
  const node = await openSingleNode({
    dataDir: folderForTest(),
    groupCount: 3,
    onFatal: (error) => expect.unreachable(error.message),
    onRare: rareCounters(metrics),
    settings: { proposalTimeoutMs: 120_000 },
  })
  const house = await TestHouse.openOn(node, { webDir: join(dirname(builtMain()), 'web') })
  onTestFinished(() => house.close().then(() => node.close()))
  const sam = await house.tokenFor('sam', 'seller')
  const ann = await house.tokenFor('ann', 'bidder')
  const post = async (path: string, token: string, body = {}) => (await house.ask(path, { token, body })).body
  const sale = `/sales/${(await post('/sales', sam, { title: 'Clocks' }))['id']}`
  await post(`${sale}/paddle`, ann)
  const terms = { lot: '1', title: 'A clock', openingBid: 100, durationMs: 3_600_000 }
  const { id: auctionId } = await post(isInSale ? `${sale}/lots` : '/auctions', sam, terms)
  const bid = (amount: number) => house.ask('/bids', { token: ann, body: { auctionId, amount } })

  const bug = vi.spyOn(definitionOf('place_bid') ?? expect.unreachable(), 'run').mockImplementation(throwBug)
  const failed = await bid(500).finally(() => bug.mockRestore())
  expect(failed).toMatchObject({ status: 500, body: { code: 'set_aside' } })
  const list = async (token: string) => (await house.ask('/incidents', { token })).body['incidents']
  return { house, metrics, sam, auctionId, bid, list, post, id: String(failed.body['incident']) }
}

/** Records a return of lots whose steps never get a response, and waits until it is listed. */
async function leaveWorkUnfinished(house: TestHouse<SingleNode>, lotId: unknown): Promise<void> {
  const read = house.cluster.read.bind(house.cluster)
  const outage = spyOnReads(house.cluster).mockImplementation((one, args) =>
    one.code === reads.leftLots.code
      ? Promise.reject(new ClusterError('unavailable', 'injected'))
      : read(one, args),
  )
  onTestFinished(() => outage.mockRestore())
  const state = JSON.stringify({ from: String(lotId).split(':')[0] })
  await house.cluster.propose(0 as GroupId, {
    type: 'save_intent',
    id: 'stuck',
    kind: 'mark_lots',
    step: 0,
    state,
    isDone: false,
  })
  const list = async () => (await house.ask('/unfinished-work', { token: house.operatorToken })).body['work']
  await expect.poll(list).toHaveLength(1)
}

test.each([true, false])(
  'INCIDENT6 only its own staff see and resume a lot (in a sale: %s)',
  async (isInSale) => {
    const { bid, house, id, list, post, sam } = await causeIncident({ isInSale })
    const other = await house.tokenFor('other', 'seller')
    expect(await list(other)).toEqual([])
    expect(await post(`/incidents/${id}/resume`, other)).toMatchObject({ code: 'not_found' })
    expect(await list(sam)).toMatchObject([{ id, source: 'place_bid', title: 'A clock', paused: true }])
    expect(await post(`/incidents/${id}/resume`, sam)).toMatchObject({ incidents: [{ id, held: false }] })
    expect((await bid(200)).status).toBe(201)
    expect((await house.ask(`/incidents/${id}`, { method: 'DELETE', token: sam })).status).toBe(403)
  },
)

test('INCIDENT6 the metric and the doctor report it, and operators also see a failed read', async () => {
  const { auctionId, house, id, list, metrics, sam } = await causeIncident()
  expect(await metrics.text()).toContain('martillo_incidents_total{kind="command"} 1')
  const bug = vi.spyOn(reads.auction, 'run').mockImplementation(throwBug)
  const { incident } = (await house.ask(`/auctions/${auctionId}`).finally(() => bug.mockRestore())).body
  expect(await list(sam)).toMatchObject([{ id }])

  const doctor = await martillo(['doctor', '--url', house.server.url, '--data', house.dataDir], {
    MARTILLO_TOKEN: house.operatorToken,
  })
  expect(doctor.code).not.toBe(0)
  expect(doctor.stdout).toMatch(new RegExp(`FAIL +incident +${id}: place_bid .* paused`))
  expect(doctor.stdout).toMatch(new RegExp(`warn +incident +${incident}`))
  await house.ask(`/incidents/${incident}`, { method: 'DELETE', token: house.operatorToken })
  expect(await list(house.operatorToken)).not.toContainEqual(expect.objectContaining({ id: incident }))
})

test.runIf(hasChromium())('the office resumes the lot, closes the incident and abandons a move', async () => {
  const { auctionId, bid, house, id, post } = await causeIncident()
  await leaveWorkUnfinished(house, auctionId)
  const browser = await openChromium()
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  const { code } = await post('/sign-in/codes', house.operatorToken)
  await page.goto(`${house.server.url}/#/sign-in/${code}`)
  const notice = page.getByRole('region', { name: 'Incidents: 1' })
  await notice.getByText(id).first().waitFor()
  await notice.getByRole('button', { name: 'Resume' }).click()
  await notice.getByText('Only the request that failed').waitFor()
  expect([(await bid(200)).status, (await bid(500)).status]).toEqual([201, 500])
  await notice.getByRole('button', { name: 'Close incident' }).click()
  await page.locator('dialog').getByRole('button', { name: 'Close incident' }).click()
  await notice.waitFor({ state: 'detached' })
  expect((await bid(500)).status).toBe(201)

  const doctor = await martillo(['doctor', '--url', house.server.url, '--data', house.dataDir], {
    MARTILLO_TOKEN: house.operatorToken,
  })
  const work = page.getByRole('region', { name: 'Unfinished work: 1' })
  await work.getByText('Clocks').first().waitFor()
  await work.getByRole('button', { name: 'Abandon' }).click()
  await page.locator('dialog').getByRole('button', { name: 'Abandon' }).click()
  await work.waitFor({ state: 'detached' })
  expect(doctor.stdout).toMatch(/FAIL +unfinished +mark_lots stuck .* has not finished for \d+ s/)
})
