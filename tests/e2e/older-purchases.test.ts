/** Release 0.3.0 sells lots. After the upgrade they are purchases, with the charges that it showed. */
import { join } from 'node:path'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { call, type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keptReleases, type Release, unpackRelease } from '../support/releases.ts'

const folder = temporaryFolder()
afterAll(() => removeFolder(folder))

test('PURCHASE6: the sales of release 0.3.0 become purchases, also those of a removed sale', async () => {
  const dataDir = join(folder, 'data')
  const release = keptReleases().find(({ version }) => version === '0.3.0') as Release
  let house: House = await startHouse({ dataDir, main: unpackRelease(release, join(folder, 'old')) })
  onTestFinished(async () => void (await house.stop('SIGKILL')))
  async function ask(method: string, path: string, body?: object, token = house.operatorToken()) {
    const answer = await call(house.url, method, path, { token, body })
    expect(answer.status, `${path}: ${JSON.stringify(answer.body)}`).toBeLessThan(300)
    return answer.body as { id: string; token: string; purchases: object[] }
  }
  const ann = await ask('POST', '/buyers', { name: 'Ann' })
  async function sell(path: string, terms: object) {
    const { id } = await ask('POST', path, {
      title: 'A clock',
      openingBid: 1_000,
      durationMs: 600_000,
      ...terms,
    })
    await ask('POST', '/bids', { auctionId: id, amount: 1_000 }, ann.token)
    await ask('POST', `/auctions/${id}/close`, {})
    return id
  }
  const charges = { premium: [{ from: 0, basisPoints: 2_500 }], taxBasisPoints: 2_000, feePerLot: 7 }
  const sales = []
  for (const title of ['Kept', 'Removed']) {
    const { id } = await ask('POST', '/sales', { title, charges })
    await ask('POST', `/sales/${id}/paddle`, {}, ann.token)
    await sell(`/sales/${id}/lots`, { lot: '1', lotFee: 50 })
    await ask('POST', `/auctions/${await sell(`/sales/${id}/lots`, { lot: '2' })}/reopen`, {})
    await ask('POST', `/auctions/${id}:2/close`, {})
    sales.push({ ...(await ask('GET', `/sales/${id}/purchases`)), id })
  }
  const [kept, removed] = sales
  await ask('DELETE', `/sales/${removed?.id}`)
  const tender = await sell('/auctions', { format: 'reverse' })
  await house.stop()

  house = await startHouse({ dataDir })
  expect(kept?.purchases).toMatchObject([{ total: 1_550 }, { total: 1_507 }])
  expect((await ask('GET', `/sales/${kept?.id}/purchases`)).purchases).toMatchObject(kept?.purchases ?? [])
  await house.stop('SIGKILL')

  house = await startHouse({ dataDir })
  expect((await ask('GET', `/sales/${kept?.id}/purchases`)).purchases).toMatchObject(kept?.purchases ?? [])
  const ofRemoved = await ask('GET', `/sales/${removed?.id}/purchases?include=void`)
  expect(ofRemoved.purchases).toMatchObject([
    { lot: '1', via: 'derived', payerId: ann.id, premium: 250, tax: 250, fee: 50, status: 'live' },
    { lot: '2', total: 1_507, status: 'void' },
    { lot: '2', total: 1_507, status: 'live' },
  ])
  expect((await ask('GET', `/auctions/${tender}/purchases`)).purchases).toMatchObject([{ payeeId: ann.id }])
  expect((await ask('GET', `/buyers/${ann.id}/purchases`, undefined, ann.token)).purchases).toHaveLength(5)
})
