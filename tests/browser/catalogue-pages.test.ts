/** An organiser prepares, publishes and corrects a catalogue in Chromium, by its visible labels. */
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { detailsOf } from '../../protocol/auctions/lot-details.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, findLink, openMore, waitForText } from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepSignedInPages } from '../support/signed-in-pages.ts'
import { sampleLot, screens, tokenFor } from './views.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
let house: House
let browser: Browser
let http: ReturnType<typeof houseHttp>

const openPage = keepSignedInPages(() => ({ browser, url: house.url }))

beforeAll(async () => {
  if (!here) return
  house = await startHouse({ dataDir })
  http = houseHttp(house.url, house.operatorToken())
  browser = await openChromium()
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

async function open(address: string): Promise<Page> {
  return await openPage(house.operatorToken(), address, {
    viewport: screens.desktop,
    timezoneId: 'Asia/Tokyo',
  })
}

const photo = (side: number) => ({
  name: `${side}.png`,
  mimeType: 'image/png',
  buffer: readFileSync(new URL(`../../clients/web/public/icon-${side}.png`, import.meta.url)),
})

async function fill(page: Page, fields: Record<string, string>): Promise<void> {
  const isModal = (await page.getByRole('dialog').count()) > 0
  for (const [label, text] of Object.entries(fields))
    await (isModal ? page.getByRole('dialog').last() : page).getByLabel(label).first().fill(text)
}

async function submit(page: Page, button: string): Promise<void> {
  await findButton(page, button).click()
  await findButton(page, button).waitFor({ state: 'detached' })
}

test.runIf(here)('an organiser prepares a draft, previews it and publishes it', async () => {
  await apiOf(http).configureHouse({ body: { timeZone: 'America/Lima' } })
  const day = new Date(Date.now() + 3 * 86_400_000).toISOString().slice(0, 10)
  const page = await open('office/new-sale')
  await page.getByText('More options').click()
  await fill(page, { Title: 'Gala', 'First lot closes': `${day}T21:30`, Conditions: 'Pay tonight.' })
  await page.getByLabel('Live auction').check()
  await expect.poll(() => page.getByLabel('Approve each bidder').isChecked()).toBe(true)
  await expect.poll(() => page.getByLabel('First lot closes').count()).toBe(0)
  await page.getByLabel('Silent auction').check()
  await expect.poll(() => page.getByLabel('Seconds between lots').inputValue()).toBe('0')
  await findButton(page, 'Change the increments').click()
  await fill(page, { 'Seconds between lots': '30', 'Row 1: increment': '2' })
  await page.getByLabel('Cover picture').setInputFiles(photo(512))
  await findButton(page, 'Create sale').click()
  await waitForText(page, 'Until then, only staff can see it.')
  const id = page.url().split('/').at(-1) as SaleId
  const closesAt = Date.parse(`${day}T21:30-05:00`)
  expect(await http.sale(id)).toMatchObject({ draft: true, closesAt, conditions: 'Pay tonight.' })
  const { mode, coverPicture, increments, needsApproval } = await http.sale(id)
  expect([mode, coverPicture?.width, increments?.[0], needsApproval]).toEqual([
    'silent',
    512,
    { from: 0, step: 200 },
    false,
  ])

  await findButton(page, 'Add a lot').click()
  await page.getByText('More details').click()
  await page.getByLabel('Add pictures').setInputFiles([photo(512), photo(192)])
  await fill(page, { Title: 'Spa dya', 'Opening bid': 'lots', Donor: 'Pat Example' })
  await page.getByAltText('Picture 2 of 2').dragTo(page.getByAltText('Picture 1 of 2'))
  await findButton(page, 'Add a fact').click()
  await fill(page, { 'Fact 1: name': 'Valid until', 'Fact 1: value': 'June' })
  await findButton(page, 'Save and close').click()
  await waitForText(page, 'Enter an amount.')
  await fill(page, { 'Opening bid': '$1,200.50' })
  await submit(page, 'Save and close')
  const readWidths = async () =>
    detailsOf((await apiOf(http).showTerms({ id: lotIdOf(id, '1') })).item).images?.map(({ width }) => width)
  expect(await readWidths()).toEqual([192, 512])

  await findLink(page, 'Catalogue').click()
  await findButton(page, 'Edit 1').waitFor()
  await findButton(page, 'Add a lot').click()
  await expect.poll(() => page.getByLabel('Lot number').inputValue()).toBe('2')
  await fill(page, { Title: 'Quilt', 'Opening bid': '40' })
  await page.keyboard.press('Escape')
  await findButton(page, 'Go back').click()
  await submit(page, 'Save and close')
  await findButton(page, 'Edit 2').click()
  await page.getByLabel('Lot number').fill('01a')
  await submit(page, 'Save')

  await findLink(page, 'Preview').click()
  await findLink(page, /Spa dya/).click()
  await waitForText(page, 'Valid until')
  await expect.poll(() => page.locator('main').textContent()).not.toContain('Pat Example')
  await page.goto(`${house.url}/#/manage/${id}/catalogue`)
  await findButton(page, 'Edit 1').click()
  await page.getByLabel('Title').fill('Spa day')
  await findButton(page, 'Move picture 1 later').click()
  await findButton(page, 'Remove picture 2').click()
  await submit(page, 'Save')
  await waitForText(page, 'Spa day')
  expect(await readWidths()).toEqual([512])

  await expect(houseHttp(house.url).sale(id)).rejects.toMatchObject({ problem: { status: 404 } })
  await findButton(page, 'Publish').click()
  await waitForText(page, 'Lots without a picture: 1.')
  await submit(page, 'Publish now')
  await findLink(page, 'Public page').waitFor()
  expect((await houseHttp(house.url).lots(id)).lots).toMatchObject([
    { title: 'Spa day', openingBid: 120_050, closesAt, item: { 'Valid until': 'June' } },
    { id: lotIdOf(id, '1A'), title: 'Quilt', closesAt: closesAt + 30_000 },
  ])
  expect((await apiOf(http).showTerms({ id: lotIdOf(id, '1') })).private).toEqual({ donor: 'Pat Example' })

  for (const [button, name] of [
    ['Download as Excel', 'Gala.xlsx'],
    ['Download as CSV', 'Gala.csv'],
  ] as const) {
    await openMore(page)
    const [file] = await Promise.all([page.waitForEvent('download'), findButton(page, button).click()])
    expect(file.suggestedFilename()).toBe(name)
    if (name.endsWith('csv'))
      expect(readFileSync(await file.path(), 'utf8')).toMatch(/^\uFEFFlot,.*Spa day,1200.50.*Pat Example/s)
  }
  await openMore(page)
  await findButton(page, 'Edit details').click()
  await page.getByLabel('Description').fill('For the library roof.')
  await submit(page, 'Save')
  await openMore(page, 'Lot 1A')
  await findButton(page, 'Withdraw 1A').click()
  await findButton(page, 'Withdraw').click()
  await waitForText(page.getByRole('table'), 'Withdrawn')
  await findButton(page, 'Add a lot').click()
  await page.getByLabel('Lot number').fill('1A')
  await fill(page, { Title: 'Rug', 'Opening bid': '60' })
  await submit(page, 'Save and close')
  expect(await http.auction(lotIdOf(id, '1A'))).toMatchObject({ title: 'Rug', status: 'open' })
  await findLink(page, 'Public page').click()
  await waitForText(page, 'For the library roof.')
})

test.runIf(here)('the table saves the good rows, and keeps what was typed in the others', async () => {
  const { id } = await apiOf(http).createSale({ body: { title: 'Clocks' } })
  await apiOf(http).batchLots({
    id,
    body: { lots: Array.from({ length: 51 }, (_, at) => sampleLot(at + 1)) },
  })
  const page = await open(`manage/${id}/catalogue`)
  await openMore(page)
  await findButton(page, 'Edit in a table').click()
  const cell = (name: string) => page.getByLabel(name, { exact: true })
  await cell('Reserve, lot 1').fill('5')
  await cell('Consignor, lot 2').fill('Ann')
  await findButton(page, 'Next page').click()
  await cell('High estimate, lot 51').fill('350')
  await findLink(page, 'Guests').click()
  await findButton(page, 'Go back').click()
  await page.waitForURL(/#\/manage\//)
  await http.editAuction(lotIdOf(id, '2'), { private: { location: 'Shelf 4' } })

  await findButton(page, 'Save changes').click()
  await waitForText(page, 'Lots saved: 1. Not saved: 2.')
  await waitForText(page, 'The reserve cannot be lower than the opening bid.')
  await waitForText(page, 'Someone else changed this while you were editing: Storage location.')
  await cell('Reserve, lot 1').fill('500')
  await findButton(page, 'Save changes').click()
  await waitForText(page, 'Lots saved: 2.')
  const { lots } = await apiOf(http).listCatalogue({ id, query: { limit: 51 } })
  expect([lots[0], lots[1], lots[50]]).toMatchObject([
    { reserve: 50_000 },
    { private: { consignor: 'Ann', location: 'Shelf 4' } },
    { item: { ...sampleLot(51).item, estimate: { low: 20_000, high: 35_000 } } },
  ])
})

test.runIf(here)('a correction after a bid needs a reason, and keeps another person’s edit', async () => {
  const { id } = await http.createAuction({ ...sampleLot(1), reserve: 90_000 })
  const bidder = houseHttp(house.url, await tokenFor(house, 'ann', 'bidder'))
  await bidder.placeBid({ auctionId: id, amount: 10_000 })
  const page = await open(`auction/${id}`)
  await findLink(page, 'Edit').click()
  expect(await page.getByLabel('Opening bid').isEditable()).toBe(false)
  await fill(page, { 'Description (English)': 'About 1920.', Reserve: '1000' })
  await findButton(page, 'Save').click()
  await waitForText(page.getByRole('alert'), 'can only be lowered')
  await fill(page, { Reserve: '800' })
  await findButton(page, 'Save').click()
  await waitForText(page, 'Enter a reason for the change.')
  await fill(page, { 'Reason for the change': 'Wrong date' })
  await http.editAuction(id, { title: 'A clock', reason: 'Shorter' })
  await findButton(page, 'Save').click()
  await waitForText(page, 'Someone else changed this while you were editing: Title.')
  await submit(page, 'Save')
  expect(await apiOf(http).showTerms({ id })).toMatchObject({
    title: 'A clock',
    reserve: 80_000,
    item: { description: { en: 'About 1920.', es: sampleLot(1).item.description.es } },
  })
  expect((await http.auction(id)).corrections?.at(-1)).toMatchObject({ reason: 'Wrong date' })
})

test.runIf(here)('the form reports and keeps another person’s edit of a private field', async () => {
  const { id } = await apiOf(http).createSale({ body: { title: 'Clocks' } })
  await apiOf(http).batchLots({ id, body: { lots: [sampleLot(1)] } })
  const page = await open(`edit/${lotIdOf(id, '1')}`)
  await fill(page, { Donor: 'Pat' })
  await http.editAuction(lotIdOf(id, '1'), { private: { location: 'Shelf 4' } })
  await findButton(page, 'Save').click()
  await waitForText(page, 'Someone else changed this while you were editing: Storage location.')
  await submit(page, 'Save')
  expect(await apiOf(http).showTerms({ id: lotIdOf(id, '1') })).toMatchObject({
    version: 1,
    private: { donor: 'Pat', location: 'Shelf 4' },
  })
})

test.runIf(here)('an open lot page drops the old bids when the number is used again', async () => {
  const { id } = await apiOf(http).createSale({ body: { title: 'Clocks' } })
  await apiOf(http).batchLots({ id, body: { lots: [sampleLot(1)] } })
  const auctionId = lotIdOf(id, '1')
  const bidder = houseHttp(house.url, await tokenFor(house, 'ann', 'bidder'))
  await bidder.enterSale(id)
  await bidder.placeBid({ auctionId, amount: 10_000 })
  const page = await open(`auction/${auctionId}`)
  const bids = page.getByRole('list', { name: 'Bids, newest first' }).getByRole('listitem')
  await bids.waitFor()
  await http.manage(auctionId, 'cancel', {})
  await waitForText(page, /cancelled|withdrawn/i)
  await apiOf(http).batchLots({ id, body: { lots: [{ ...sampleLot(1), title: 'Woollen rug' }] } })
  await waitForText(page, 'Woollen rug')
  await waitForText(page.getByRole('region', { name: 'Bids', exact: true }), 'No bids yet')
  await expect.poll(() => bids.count()).toBe(0)
})
