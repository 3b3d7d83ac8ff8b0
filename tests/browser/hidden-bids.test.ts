/** The office asks before an edit voids hidden or written bids, in Chromium. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepSignedInPages } from '../support/signed-in-pages.ts'
import { screens } from './views.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
let house: House
let browser: Browser

const openPage = keepSignedInPages(() => ({ browser, url: house.url }))

beforeAll(async () => {
  if (!here) return
  house = await startHouse({ dataDir })
  browser = await openChromium()
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()

async function importHigherOpening(page: Page): Promise<void> {
  const buffer = Buffer.from('Lot,Title,Starting bid\n1,A lamp,500')
  await page.getByLabel('Catalogue file').setInputFiles({ name: 'lots.csv', mimeType: 'text/csv', buffer })
  await press(page, 'Review changes')
  await press(page, 'Import')
}

async function moveToNewSection(page: Page): Promise<void> {
  await press(page, 'Add a section')
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Title').fill('Second day')
  await dialog.getByLabel('Kind of section').selectOption('live')
  await dialog.getByLabel('Lots to move here').fill('1')
  await press(page, 'Save')
}

test.runIf(here).each([
  ['an import', importHigherOpening],
  ['a move to a section', moveToNewSection],
])('SELLER12 %s asks before it voids hidden bids', async (_, edit) => {
  const operator = houseHttp(house.url, house.operatorToken())
  const { token } = await operator.issueToken({ subject: 'sam' as SubjectId, roles: ['seller'] })
  const seller = houseHttp(house.url, token)
  const { id } = await apiOf(seller).createSale({ body: { title: 'Lamps', mode: 'live' } })
  await apiOf(seller).batchLots({ id, body: { lots: [{ lot: '1', title: 'A lamp', openingBid: 1_000 }] } })
  const readVersion = async () => (await apiOf(seller).listCatalogue({ id })).lots[0]?.version

  const page = await openPage(token, `manage/${id}/catalogue`, {
    viewport: screens.desktop,
    reducedMotion: 'reduce',
  })
  await edit(page)
  await page.getByText('This change could make a bid cost more.').waitFor()
  expect(await readVersion()).toBe(1)

  await press(page, 'Save and void the bids')
  await expect.poll(readVersion).toBe(2)
})

async function importLotFee(page: Page): Promise<void> {
  const buffer = Buffer.from('Lot,Title,Starting bid,Lot fee\n1,A lamp,10,5')
  await page.getByLabel('Catalogue file').setInputFiles({ name: 'lots.csv', mimeType: 'text/csv', buffer })
  await press(page, 'Review changes')
  await press(page, 'Import')
}

async function editQuantity(page: Page, saleId: string): Promise<void> {
  await page.goto(`${house.url}/#/edit/${saleId}:1`)
  await page.getByLabel('Times the money').fill('6')
  await press(page, 'Save')
}

test.runIf(here).each([
  ['an import', importLotFee],
  ["a lot's form", editQuantity],
])('EDIT9 %s asks before it deletes written bids', async (_, edit) => {
  const token = house.operatorToken()
  const api = apiOf(houseHttp(house.url, token))
  const { id } = await api.createSale({ body: { title: 'Lamps', mode: 'live' } })
  await api.batchLots({ id, body: { lots: [{ lot: '1', title: 'A lamp', openingBid: 1_000 }] } })
  await api.admitBidder({ id, body: { bidderId: 'bob', status: 'approved', number: 7 } })
  await api.enterWrittenBid({ id: `${id}:1`, body: { paddle: 7, amount: 5_000 } })
  const countEntries = async () => (await api.listWrittenBids({ id })).bids.length

  const page = await openPage(token, `manage/${id}/catalogue`, {
    viewport: screens.desktop,
    reducedMotion: 'reduce',
  })
  await edit(page, id)
  await page.getByText('It also deletes the written bids on these lots: 1.').waitFor()
  expect(await countEntries()).toBe(1)

  await press(page, 'Save and void the bids')
  await expect.poll(countEntries).toBe(0)
})
