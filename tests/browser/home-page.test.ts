/** The home page and the list of lots, from an empty site to one with a live sale. */
import { chunk, range } from 'es-toolkit'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findLink, waitForText } from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { findingsOn, sampleLot, screens, tokenFor } from './views.ts'

const hourMs = 3_600_000

describe.runIf(hasChromium())('the home page', () => {
  const dataDir = temporaryFolder()
  let browser: Browser
  let house: House
  let operator: HouseHttp

  beforeAll(async () => {
    browser = await openChromium()
    house = await startHouse({ dataDir })
    operator = houseHttp(house.url, house.operatorToken())
  })
  afterAll(async () => {
    await browser?.close()
    await house?.stop()
    removeFolder(dataDir)
  })

  async function open(hash = ''): Promise<Page> {
    const page = await browser.newPage({ viewport: screens.desktop, locale: 'en-US' })
    await page.goto(`${house.url}/${hash}`)
    return page
  }

  async function createSale(title: string, terms: object): Promise<SaleId> {
    const { id } = await operator.send<{ id: SaleId }>('POST', '/sales', { title, ...terms })
    const lots = [1, 2, 3, 4, 5].map((number) => {
      const { durationMs: _, ...lot } = sampleLot(number)
      return lot
    })
    await operator.send('POST', `/sales/${id}/lots/batch`, { lots })
    return id
  }

  const direct = (id: SaleId, lot: string, act: string) =>
    operator.send('POST', `/auctions/${lotIdOf(id, lot)}/${act}`, {})
  const withdraw = (id: SaleId) =>
    operator.send('POST', `/sales/${id}/close`, { withdraw: true, unlessReconnecting: false })

  test('HOME4 the search finds open, paused and scheduled lots in that order, and saved links still open', async () => {
    const live = await createSale('Winter sale', { mode: 'live', showsAdvanceBids: true })
    const terms = { tags: ['violin'], openingBid: 5_000 }
    const paused = await operator.createAuction({ ...terms, title: 'Paused violin', durationMs: hourMs })
    await operator.manage(paused.id, 'pause')
    await operator.createAuction({ ...terms, title: 'Open violin', durationMs: 2 * hourMs })

    const page = await open()
    await waitForText(page.locator('.home-coming'), /Winter sale.*Date to be announced · Bid in advance/)
    await waitForText(page.getByRole('region', { name: 'Single items' }), 'Open violin')
    await page.getByLabel('Search all lots').fill('violin')
    await page.keyboard.press('Enter')
    const titles = ['Open violin', 'Paused violin', 'A Saxon violin with its bow']
    await expect.poll(() => page.locator('.lot-card-title').allTextContents()).toEqual(titles)
    await waitForText(page.locator('.lot-card').last(), 'Lot 4 · Winter sale')

    await page.goto(`${house.url}/#/?status=open&tag=globe`)
    await expect.poll(() => page.locator('.lot-card-title').allTextContents()).toEqual(['A library globe'])
    await withdraw(live)
    await page.close()
  })

  test('HOME4 a search of a long list shows its first matches without reading to the end', async () => {
    const terms = { title: 'Carpets', closesAt: Date.now() + hourMs }
    const { id } = await operator.send<{ id: SaleId }>('POST', '/sales', terms)
    const lots = range(1, 1_201).map((number) => ({
      lot: String(number),
      title: number % 100 === 0 ? 'A kilim' : 'A rug',
      openingBid: 100,
    }))
    for (const batch of chunk(lots, 100))
      await operator.send('POST', `/sales/${id}/lots/batch`, { lots: batch })

    const page = await open('#/?q=kilim')
    await page.getByRole('button', { name: 'Show more' }).click()
    await expect.poll(() => page.locator('.lot-card-title').count()).toBe(12)
    await page.close()
    await withdraw(id)
    await expect
      .poll(async () => (await operator.auctions({ q: 'kilim', status: 'open' })).auctions)
      .toEqual([])
  })

  test('HOME1 the large card follows the auctioneer, keeps the last result, and says when it is stale', async () => {
    const id = await createSale('Fine clocks', { mode: 'live' })
    const bidder = houseHttp(house.url, await tokenFor(house, 'ann', 'bidder'))
    await bidder.enterSale(id)
    await direct(id, '1', 'open')
    const page = await open()
    const card = page.locator('.home-called')
    await waitForText(card, /Live now.*Fine clocks.*A ship’s clock.*Next.*A library globe/)

    await bidder.placeBid({ auctionId: lotIdOf(id, '1'), amount: 10_000 })
    await waitForText(card, 'Current bid · 1 bid$100')
    expect(await findingsOn(page)).toEqual([])
    await direct(id, '1', 'close')
    await waitForText(card, /Sold for.*\$100/)
    await page.reload()
    await waitForText(card, /A ship’s clock.*Sold for.*\$100/)

    await direct(id, '2', 'open')
    await waitForText(card.getByRole('heading'), 'A library globe')
    await house.stop('SIGKILL')
    await waitForText(card.locator('.home-called-bid'), 'Out of date')
    house = await startHouse({ dataDir, port: Number(new URL(house.url).port) })
    await withdraw(id)
    await card.waitFor({ state: 'detached' })
    await page.close()
  })

  test('HOME2 an ended card shows its result while the reader’s hand moves, and then makes room', async () => {
    const id = await createSale('Harbour gala', { mode: 'silent', closesAt: Date.now() + hourMs })
    const page = await open()
    const numbers = page.getByRole('region', { name: 'Harbour gala' }).locator('.lot-card-number')
    await expect.poll(() => numbers.allTextContents()).toEqual(['Lot 1', 'Lot 2', 'Lot 3', 'Lot 4'])

    await page.evaluate(
      "window.hand = setInterval(() => document.dispatchEvent(new Event('pointermove')), 50)",
    )
    await direct(id, '1', 'close')
    await waitForText(page.locator('.lot-card').first(), /Lot 1.*Unsold/)
    await page.evaluate('clearInterval(window.hand)')
    await expect.poll(() => numbers.allTextContents()).toEqual(['Lot 2', 'Lot 3', 'Lot 4', 'Lot 5'])
    await withdraw(id)
    await page.close()
  })

  test('HOME3 a charity’s only sale replaces the home page on arrival, but not under a reader', async () => {
    await apiOf(operator).configureHouse({ body: { organisationKind: 'charity' } })
    const reader = await open()
    await reader.getByRole('heading', { name: 'Ending soon' }).waitFor()
    const id = await createSale('Spring gala', { mode: 'silent', closesAt: Date.now() + hourMs })
    await reader.getByRole('region', { name: 'Spring gala' }).waitFor()
    expect(new URL(reader.url()).hash).toBe('')

    const guest = await open()
    await guest.getByRole('heading', { name: 'Spring gala', level: 1 }).waitFor()
    expect(new URL(guest.url()).hash).toBe(`#/sale/${id}`)
    await findLink(guest.getByRole('contentinfo'), 'All lots').click()
    await waitForText(guest, 'Open violin')
  })

  /** Opens the home page, and follows a link in the task before the one that replaces the address. */
  async function followAtLastMoment(hash: string): Promise<Page> {
    const guest = await browser.newPage({ viewport: screens.desktop, locale: 'en-US' })
    await guest.addInitScript(`{
      const { setTimeout } = window
      window.setTimeout = (fire, ...rest) => {
        if (!String(fire).includes('replaceState')) return setTimeout(fire, ...rest)
        window.setTimeout = setTimeout
        return setTimeout(() => {
          location.hash = '${hash}'
          fire()
        })
      }
    }`)
    await guest.goto(house.url)
    return guest
  }

  test('HOME3 a link that is followed just before the only sale opens still leads to its own page', async () => {
    const guest = await followAtLastMoment('#/sales')
    await findLink(guest.getByRole('main'), /Spring gala/).waitFor()
    expect(new URL(guest.url()).hash).toBe('#/sales')
  })

  test('HOME3 a sign-in link at that moment still signs the guest in', async () => {
    const { token } = await houseHttp(house.url).registerBuyer({ name: 'Ada' })
    const guest = await followAtLastMoment(`#/sign-in/${token}`)
    await waitForText(guest, 'You are signed in.')
    await guest.getByRole('heading', { name: 'Spring gala', level: 1 }).waitFor()
  })
})
