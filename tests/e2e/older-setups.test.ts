/** The built command opens the folder of a house with a past, as tests/support/kept-setups.ts describes it. */
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { folderForTest, houseForTest } from '../support/backups.ts'
import { askHouse } from '../support/kept-orders.ts'
import { colleagueGuestAddress, erasedName, type KeptSetups, stoppedAddress } from '../support/kept-setups.ts'
import { comparable, exchange, setClockAfter } from '../support/kept-start.ts'
import { startMailServer } from '../support/mail-server.ts'
import { hasPart, isAtLeast, keptReleases, readPart, unpackFiles } from '../support/releases.ts'
import type { Json } from '../support/stripe/account.ts'

const versions = keptReleases()
  .map(({ version }) => version)
  .filter((version) => hasPart(version, 'setups-killed'))

describe.each(versions)('the house with a past of %s', (version) => {
  const kept: KeptSetups = JSON.parse(readPart(version, 'setups-answers').toString('utf8'))

  async function open() {
    const folder = folderForTest()
    const dataDir = join(folder, 'data')
    unpackFiles(readPart(version, 'setups-killed'), dataDir)
    const mail = await startMailServer()
    onTestFinished(() => mail.close())

    const env = { ...mail.env, ...setClockAfter(kept.killedAtMs, folder) }
    const house = await houseForTest({ dataDir, env })
    const ask = (path: string, body?: object) => askHouse(house, path, body)
    return { ask, house, mail }
  }

  test('COMPAT1: it opens whole, and a written bid that was left in advance leads after the call', async () => {
    const { ask, house } = await open()
    for (const [request, answer] of kept.exchanges)
      expect(await exchange(house.url, request), request.path).toMatchObject(comparable(answer, false))

    expect(await ask(`/invoices/${kept.erasedInvoiceId}`)).toMatchObject({ balance: 0 })
    expect(JSON.stringify(await ask(`/invoices/${kept.erasedInvoiceId}`))).toContain(erasedName)

    const { people } = await ask('/people')
    expect(people.find(({ id }: Json) => id === kept.stoppedPersonId)).toMatchObject({
      email: stoppedAddress,
    })

    const { statements } = await ask(`/sales/${kept.consignedSaleId}/statements`)
    const commissions = statements.flatMap(({ lots }: Json) => lots.map(({ commission }: Json) => commission))
    expect(commissions).toEqual([10_000, 20_000])

    const lotPath = `/auctions/${kept.written.auctionId}`
    const leading = { bidCount: 2, highBidder: 'paddle-2', price: 16_000 }
    // From 0.13.0 on, a written bid waits in the book until the call.
    expect(await ask(lotPath)).toMatchObject(isAtLeast(version, '0.13.0') ? { bidCount: 1 } : leading)
    await ask('/house', { features: 'all' })
    await ask(`${lotPath}/open`, {})
    expect(await ask(lotPath)).toMatchObject({ status: 'open', ...leading })
  })

  test('CONSIGN3, CONSIGN9: a consignor whose terms changed in mid-sale keeps each rate, and her lots', async () => {
    const { ask } = await open()
    const path = `/sales/${kept.consignedSaleId}`
    const readStatement = async () => (await ask(`${path}/statements`))['statements'][0]
    const before = await readStatement()
    await ask('/house', { features: 'all' })
    expect(await readStatement()).toMatchObject({ due: before.due, lots: before.lots })

    await ask('/consignors', { name: 'Mary Brown', code: 'MB2', commission: { bands: [] } })
    await ask(`/purchases/${before.lots[0].purchaseId}/correction`, { price: 99_000, reason: 'A slip' })
    const { lots } = await readStatement()
    expect(lots.map(({ commission, terms }: Json) => [commission, terms.bands[0].basisPoints])).toEqual([
      [9_900, 1_000],
      [20_000, 2_000],
    ])
    expect(await ask(`/auctions/${lots[0].auctionId}/terms`)).toMatchObject({
      keptConsignorId: before.consignorId,
    })
  })

  test('PERSON9: a stopped address gets its own alerts again', async () => {
    const { ask, mail } = await open()
    const { id } = await ask('/sales', { title: 'Spring', mode: 'live' })
    await ask(`/sales/${id}/lots`, { lot: '1', title: 'A lamp', openingBid: 100 })
    const { paddle } = await ask(`/sales/${id}/paddles`, {
      bidderId: kept.stoppedPersonId,
      status: 'approved',
    })
    await ask(`/auctions/${id}:1/open`, {})
    await ask(`/auctions/${id}:1/floor-bid`, { paddle, amount: 1_000 })
    await ask(`/auctions/${id}:1/close`, {})
    expect((await mail.next(stoppedAddress, /^You won/)).text).toContain('A lamp')
  })

  test('FAIR26: a hold that has outlived its sale does not move a new one', async () => {
    const { ask } = await open()
    await ask('/house', { features: 'all' })
    const { id } = await ask('/sales', { title: 'A sale on paper', mode: 'silent' })
    await ask(`/sales/${id}/lots`, { lot: '1', title: 'A lamp', openingBid: 100, durationMs: 2_000 })

    const readStatus = async () => (await ask(`/auctions/${id}:1`))['status']
    await expect.poll(readStatus, { timeout: 60_000, interval: 250 }).toBe('passed')
  })

  test('SELLER11: the guest of a colleague who has left gets their invoice from the house', async () => {
    const { ask, mail } = await open()
    await ask(`/sales/${kept.colleagueSaleId}/invoices`, { send: true })

    const listSent = () => mail.messages.filter(({ to }) => to === colleagueGuestAddress)
    await expect.poll(() => listSent().length, { timeout: 60_000 }).toBeGreaterThan(0)
    expect(JSON.stringify(listSent())).not.toContain('independent seller')
  })
})
