/** Staff catalogue a sale on small phones, with a signal that comes and goes. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { detailsOf } from '../../protocol/auctions/lot-details.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, submitDialog, toPhotoFile, waitForText } from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { keepSignedInPages } from '../support/signed-in-pages.ts'
import { findingsOn, tokenFor } from './views.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
const phone = { viewport: { width: 360, height: 640 }, hasTouch: true, locale: 'en-US' }
const photo = toPhotoFile('IMG_1.png', 192)
let house: House
let browser: Browser
let http: ReturnType<typeof houseHttp>

const openPage = keepSignedInPages(() => ({ browser, url: house.url }))

beforeAll(async () => {
  if (!here) return
  house = await startHouse({ dataDir })
  http = houseHttp(house.url, house.operatorToken())
  await apiOf(http).addConsignor({
    body: { name: 'Hill Farm', commission: { bands: [{ from: 0, basisPoints: 1_000 }] } },
  })
  browser = await openChromium()
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

const createSale = () =>
  apiOf(http).createSale({ body: { title: 'Barn sale', draft: true, closesAt: Date.now() + 86_400_000 } })

async function openCatalogue() {
  const { id } = await createSale()
  return { id, page: await openPage(house.operatorToken(), `manage/${id}/catalogue`, phone) }
}

async function startLots(page: Page): Promise<void> {
  await findButton(page, 'Add a lot').click()
  await page.getByLabel('Consignor').selectOption('Hill Farm')
  await page.getByLabel('Opening bid').fill('5')
}

async function addLot(page: Page, title: string): Promise<void> {
  await page.getByLabel('Take a picture').setInputFiles(photo)
  await page.getByLabel('Title').fill(title)
  await findButton(page, 'Save and next').click()
  await expect.poll(() => page.getByLabel('Title').inputValue()).toBe('')
}

/** Each lot as its number, its title and the count of its pictures. */
const listLots = async (id: SaleId) =>
  (await apiOf(http).listCatalogue({ id })).lots.map(
    ({ item, lot, title }) => `${lot} ${title} ${detailsOf(item).images?.length ?? 0}`,
  )

const countStoredLots = (page: Page) =>
  page.evaluate(`new Promise((resolve) => {
    indexedDB.open('martillo.unsent:/').onsuccess = ({ target }) => {
      const request = target.result.transaction('entries').objectStore('entries').count()
      request.onsuccess = () => resolve(request.result)
    }
  })`)

/** Unlike Playwright's own tap, this one never scrolls. */
async function tap(page: Page, text: string): Promise<void> {
  const { height = 0, width = 0, x = 0, y = 0 } = (await page.getByText(text).boundingBox()) ?? {}
  expect(y + height).toBeLessThanOrEqual(phone.viewport.height)
  await page.touchscreen.tap(x + width / 2, y + height / 2)
}

/**
 * Makes picture uploads fail, as they do without a signal. Returns a function that lets them succeed again.
 * It does not remove Playwright's request handler, because an upload that starts at that moment can hang.
 */
async function cutUploads(page: Page): Promise<() => void> {
  let isCut = true
  await page.route('**/pictures', (route) => (isCut ? route.abort() : route.continue()))
  return () => {
    isCut = false
  }
}

test.runIf(here)(
  'after the first lot, one with a picture and a title takes two taps and no scrolling',
  async () => {
    const { id, page } = await openCatalogue()
    await startLots(page)
    await page.getByLabel('Consignor').selectOption('Add a consignor…')
    await keepScreenshot(page, 'cataloguing/consignor')
    await page.getByLabel('Name', { exact: true }).fill('Mill House')
    await page.getByLabel('Commission (%)').fill('15')
    await findButton(page, 'Save').click()
    await findButton(page, 'Save').waitFor({ state: 'detached' })
    await addLot(page, 'Oak table')
    await waitForText(page, 'Lot 1 was added.')
    await keepScreenshot(page, 'cataloguing/next')

    const [camera] = await Promise.all([page.waitForEvent('filechooser'), tap(page, 'Take a picture')])
    await camera.setFiles(photo)
    await findButton(page, 'Remove picture 1').waitFor()
    await page.keyboard.type('Milk churn')
    await keepScreenshot(page, 'cataloguing/filled')
    expect(await findingsOn(page)).toEqual([])
    expect(await page.getByRole('dialog').evaluate((one) => one.scrollHeight - one.clientHeight)).toBe(0)
    await tap(page, 'Save and next')

    await waitForText(page, 'Lot 2 was added.')
    expect(await listLots(id)).toEqual(['1 Oak table 1', '2 Milk churn 1'])
    expect(await apiOf(http).showTerms({ id: lotIdOf(id, '2') })).toMatchObject({
      openingBid: 500,
      private: { consignor: 'Mill House' },
    })
    await findButton(page, 'Close').click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
  },
)

test.runIf(here)(
  'lots wait without a signal and over a reload, while a colleague takes their numbers',
  async () => {
    const { id, page } = await openCatalogue()
    await findButton(page, 'Add a lot').waitFor()
    await page.context().setOffline(true)
    await findButton(page, 'Add a lot').click()
    await page.getByLabel('Opening bid').fill('5')
    await addLot(page, 'Anvil')
    await addLot(page, 'Bellows')
    // The next number is suggested once the lot is stored. If it arrives while the field is being filled, the two are joined.
    await expect.poll(() => page.getByLabel('Lot number').inputValue()).toBe('3')
    await page.getByLabel('Lot number').fill('50')
    await expect.poll(() => page.getByLabel('Lot number').inputValue()).toBe('50')
    await addLot(page, 'Cart')
    await page.getByLabel('Take a picture').setInputFiles(photo)
    await findButton(page, 'Remove picture 1').waitFor()
    await waitForText(page, 'Waiting to send: 3 lots, 3 pictures.')
    await expect.poll(() => countStoredLots(page)).toBe(4)
    await keepScreenshot(page, 'cataloguing/waiting')
    for (const lot of ['1', '50'])
      await apiOf(http).createLot({ id, body: { lot, title: 'Theirs', openingBid: 100 } })

    const restoreUploads = await cutUploads(page)
    await page.context().setOffline(false)
    page.once('dialog', (warning) => warning.accept())
    await page.reload()
    await waitForText(page, 'Waiting to send: 3 lots, 3 pictures. Not finished: 1.')
    restoreUploads()
    await waitForText(page, 'Number 1 was taken, so this is now lot 3.')
    await waitForText(page, 'The sale already has a lot 50.')
    await keepScreenshot(page, 'cataloguing/refused')
    expect(await findingsOn(page)).toEqual([])

    await findButton(page, 'Got it lot 3').click()
    await findButton(page, 'Add a lot').click()
    await submitDialog(page, { Title: 'Drill' }, 'Save and close')
    await findButton(page, 'Edit lot 50').click()
    await submitDialog(page, { 'Lot number': '50a' }, 'Save and close')
    await page.locator('.unsent').waitFor({ state: 'detached' })
    await expect
      .poll(() => listLots(id))
      .toEqual(['1 Theirs 0', '2 Bellows 1', '3 Anvil 1', '50 Theirs 0', '50A Cart 1', '51 Drill 1'])
  },
)

test.runIf(here)('PICTURE7 the office has its code for uploads before the first one needs it', async () => {
  const { page } = await openCatalogue()
  await page.locator('link[href*="/assets/upload-"]').waitFor({ state: 'attached' })
  expect(await page.locator('link[href*="/assets/upload-"]').getAttribute('rel')).toBe('modulepreload')
})

test.runIf(here)('a picture for an existing lot waits too', async () => {
  const { id, page } = await openCatalogue()
  await apiOf(http).createLot({ id, body: { lot: '1', title: 'Plough', openingBid: 100 } })
  await findButton(page, 'Plough').click()
  const restoreUploads = await cutUploads(page)
  await page.getByLabel('Add pictures').setInputFiles(photo)
  await page.getByAltText('Picture 1 of 1').waitFor()
  await keepScreenshot(page, 'cataloguing/edit')
  await submitDialog(page, {}, 'Save')
  await waitForText(page, 'Waiting to send: 1 lot, 1 picture.')

  restoreUploads()
  await page.locator('.unsent').waitFor({ state: 'detached' })
  expect(await listLots(id)).toEqual(['1 Plough 1'])
})

test.runIf(here)(
  'after a lost response, another person sends nothing, and two tabs send each lot once',
  async () => {
    const { id } = await createSale()
    const device = await browser.newContext(phone)
    const page = await device.newPage()
    async function signIn(token: string, address: string): Promise<void> {
      await page.goto(`${house.url}/#/sign-in/${token}`)
      await page.waitForURL((url) => !url.hash.includes('sign-in'))
      await page.goto(`${house.url}/#/${address}`)
    }
    await signIn(house.operatorToken(), `manage/${id}/catalogue`)
    await startLots(page)

    // The server gets the first lot under another key, as if it had forgotten this one, and the page hears nothing more.
    let hasArrived = false
    await device.route('**/sales/*/lots', async (route) => {
      if (!hasArrived) await apiOf(http).createLot({ id, body: route.request().postDataJSON() })
      hasArrived = true
    })
    for (const title of ['Anvil', 'Bellows', 'Bellows']) await addLot(page, title)
    await expect.poll(() => hasArrived).toBe(true)
    await http.editAuction(lotIdOf(id, '1'), { title: 'Large anvil' })

    await signIn(await tokenFor(house, 'other', 'seller'), 'office')
    await waitForText(page, 'Someone else has unsent lots on this device: 3.')
    expect(await page.locator('main').textContent()).not.toContain('Bellows')
    await page.reload()
    await device.unrouteAll({ behavior: 'ignoreErrors' })
    const tab = await device.newPage()
    await tab.goto(`${house.url}/#/office`)
    await waitForText(tab, 'Someone else has unsent lots')
    expect(await listLots(id)).toEqual(['1 Large anvil 1'])

    await signIn(house.operatorToken(), 'office')
    await expect.poll(async () => (await listLots(id)).length).toBeGreaterThanOrEqual(3)
    for (const one of [page, tab]) await one.locator('.unsent').waitFor({ state: 'detached' })
    expect(await listLots(id)).toEqual(['1 Large anvil 1', '2 Bellows 1', '3 Bellows 1'])
    await device.close()
  },
)

test.runIf(here)('a device that cannot store a lot says so, and still sends it', async () => {
  const { id, page } = await openCatalogue()
  await startLots(page)
  await page.evaluate("void (IDBDatabase.prototype.transaction = () => { throw new Error('full') })")
  const restoreUploads = await cutUploads(page)
  await addLot(page, 'Anvil')
  await waitForText(page, 'This device cannot store unsent lots.')

  restoreUploads()
  await waitForText(page, 'Lot 1 was added.')
  expect(await listLots(id)).toEqual(['1 Anvil 1'])
  await page.getByText('This device cannot store').waitFor({ state: 'detached' })
  await page.close()
})

test.runIf(here)('a picture that the device fails to read is sent once it can be read', async () => {
  const { id, page } = await openCatalogue()
  await startLots(page)
  await page.evaluate(`{
    const { get } = IDBObjectStore.prototype
    window.isFailing = true
    IDBObjectStore.prototype.get = function (key) {
      if (isFailing && this.name === 'pictures') throw new Error('The connection is lost')
      return get.call(this, key)
    }
  }`)
  await addLot(page, 'Anvil')
  await page.getByText('Waiting to send: 1 lot, 1 picture.').click()
  await waitForText(page, 'This device could not read a picture just now.')
  await keepScreenshot(page, 'cataloguing/unread')

  await page.evaluate('isFailing = false')
  await waitForText(page, 'Lot 1 was added.')
  expect(await listLots(id)).toEqual(['1 Anvil 1'])
  await page.close()
})

async function addLotWithoutPicture(page: Page, title: string): Promise<void> {
  await page.getByLabel('Title').fill(title)
  await findButton(page, 'Save and next').click()
  await expect.poll(() => page.getByLabel('Title').inputValue()).toBe('')
}

const listPrivateFields = async (id: SaleId) =>
  (await apiOf(http).listCatalogue({ id })).lots.map((lot) => lot.private)

test.runIf(here).each(['late', 'lost'])(
  'two identical lots without pictures both count, although the request for one is %s',
  async (mishap) => {
    const { id, page } = await openCatalogue()
    const colleague = await browser.newPage(phone)
    await colleague.goto(`${house.url}/#/sign-in/${house.operatorToken()}`)
    await colleague.waitForURL((url) => !url.hash.includes('sign-in'))
    await colleague.goto(`${house.url}/#/manage/${id}/catalogue`)
    for (const one of [page, colleague]) await startLots(one)

    // Both have found number 1 free, and the colleague's request arrives first.
    let release: (() => Promise<void>) | undefined
    await page.route('**/sales/*/lots', async (route) => {
      if (release === undefined) release = () => route.continue()
      else await route.continue()
    })
    await addLotWithoutPicture(page, 'Box of tools')
    await expect.poll(() => release).toBeDefined()
    await addLotWithoutPicture(colleague, 'Box of tools')
    await waitForText(colleague, 'Lot 1 was added.')
    await (mishap === 'late' ? release?.() : page.reload())

    await expect.poll(() => listLots(id)).toEqual(['1 Box of tools 0', '2 Box of tools 0'])
    await expect
      .poll(() => listPrivateFields(id))
      .toEqual([{ consignor: 'Hill Farm' }, { consignor: 'Hill Farm' }])
    await waitForText(page, 'Added with a change: 1.')
    for (const one of [page, colleague]) await one.close()
  },
)

test.runIf(here)('a lot without pictures counts once after a lost response and a correction', async () => {
  const { id, page } = await openCatalogue()
  await startLots(page)
  // The server gets the lot under another key, as if it had forgotten this one.
  let hasArrived = false
  await page.route('**/sales/*/lots', async (route) => {
    if (!hasArrived) await apiOf(http).createLot({ id, body: route.request().postDataJSON() })
    hasArrived = true
  })
  await addLotWithoutPicture(page, 'Anvil')
  await expect.poll(() => hasArrived).toBe(true)
  await http.editAuction(lotIdOf(id, '1'), { title: 'Large anvil' })

  await page.reload()
  await expect.poll(() => listPrivateFields(id)).toEqual([{ consignor: 'Hill Farm' }])
  expect(await countStoredLots(page)).toBe(0)
  expect(await listLots(id)).toEqual(['1 Large anvil 0'])
  await page.close()
})

test.runIf(here)('unsent lots follow their owner into a merged record', async () => {
  const register = () => http.registerBuyer({ name: 'Cat Weller', interests: [] })
  const kept = await register()
  const duplicate = await register()
  const { id } = await createSale()
  const page = await browser.newPage(phone)
  async function signIn(subject: typeof kept.id): Promise<void> {
    await http.send('PUT', `/sales/${id}/staff/${subject}`, { jobs: ['manager'] })
    // Vouching would make the duplicate a seller, whose record a merge keeps.
    const { token } = await http.issueToken({ subject, roles: ['seller'] })
    await page.goto(`${house.url}/#/sign-in/${token}`)
    await page.waitForURL((url) => !url.hash.includes('sign-in'))
    await page.goto(`${house.url}/#/manage/${id}/catalogue`)
  }

  await signIn(duplicate.id)
  const restoreUploads = await cutUploads(page)
  await findButton(page, 'Add a lot').click()
  await page.getByLabel('Opening bid').fill('5')
  await addLot(page, 'Anvil')
  await waitForText(page, 'Waiting to send: 1 lot, 1 picture.')
  await findButton(page, 'Close').click()

  await http.send('POST', `/buyers/${kept.id}/merge`, { duplicateId: duplicate.id })
  await signIn(kept.id)
  await waitForText(page, 'Waiting to send: 1 lot, 1 picture.')
  restoreUploads()
  await expect.poll(() => listLots(id)).toEqual(['1 Anvil 1'])
  await page.close()
})

test.runIf(here)('lots whose cataloguer was removed, or whose draft was deleted, reach a sale', async () => {
  const first = await createSale()
  const page = await browser.newPage(phone)
  async function signIn(token: string, address: string): Promise<void> {
    await page.goto(`${house.url}/#/sign-in/${token}`)
    await page.waitForURL((url) => !url.hash.includes('sign-in'))
    await page.goto(`${house.url}/#/${address}`)
  }

  await http.send('PUT', `/sales/${first.id}/staff/helper`, { jobs: ['manager'] })
  await signIn(await tokenFor(house, 'helper', 'seller'), `manage/${first.id}/catalogue`)
  const restoreUploads = await cutUploads(page)
  await findButton(page, 'Add a lot').click()
  await page.getByLabel('Opening bid').fill('5')
  for (const title of ['Anvil', 'Bellows']) await addLot(page, title)
  await waitForText(page, 'Waiting to send: 2 lots, 2 pictures.')
  await findButton(page, 'Close').click()

  await http.send('POST', '/tokens/revoke', { subject: 'helper', reason: 'Left' })
  await waitForText(page, 'Lots that wait on this device: 2.')
  await keepScreenshot(page, 'cataloguing/signed-out')

  await signIn(house.operatorToken(), 'office')
  await findButton(page, 'Add to a sale').click()
  await expect.poll(() => page.getByLabel('Sale', { exact: true }).inputValue()).toBe(first.id)
  await keepScreenshot(page, 'cataloguing/add-to-sale')
  await submitDialog(page, {}, 'Add these lots')
  await waitForText(page, 'Waiting to send: 2 lots, 2 pictures.')

  // The new sale has another currency and no closing time, and its first number is taken.
  await http.send('DELETE', `/sales/${first.id}`)
  const second = await apiOf(http).createSale({ body: { title: 'Tokyo', draft: true, currency: 'JPY' } })
  await apiOf(http).createLot({
    id: second.id,
    body: { lot: '1', title: 'Vase', openingBid: 100, durationMs: 600_000 },
  })
  restoreUploads()
  await waitForText(page, 'Refused: 2.')
  await keepScreenshot(page, 'cataloguing/sale-deleted')
  await findButton(page, 'Add to a sale lot 1').click()
  await page.getByLabel('Sale', { exact: true }).selectOption('Tokyo')
  await page.getByLabel('Closes').waitFor()
  const warning = 'amounts are in USD. It waits until you have entered them in JPY.'
  await waitForText(page.locator('dialog[open]'), warning)
  await keepScreenshot(page, 'cataloguing/other-currency')
  await submitDialog(page, {}, 'Add these lots')
  await waitForText(page, 'Not finished: 2.')
  expect(await listLots(second.id)).toEqual(['1 Vase 0'])

  await findButton(page, 'Continue lot 2').click()
  await waitForText(page.locator('dialog[open] form'), warning)
  await page.getByLabel('Opening bid').fill('800')
  await keepScreenshot(page, 'cataloguing/other-currency-form')
  await findButton(page, 'Save and close').click()
  await expect.poll(() => listLots(second.id)).toEqual(['1 Vase 0', '2 Bellows 1'])
  expect(
    (await apiOf(http).listCatalogue({ id: second.id })).lots.map(({ openingBid }) => openingBid),
  ).toEqual([100, 800])
  await page.close()
})
