/** Staff use the office's search box in Chromium, by keyboard and on a phone. */
import { expect, onTestFinished, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { addLots, findingsOn, sampleLot, screens, tokenFor } from './views.ts'

test.runIf(hasChromium())('SEARCH1: one box leads to an invoice, a guest and a lot', async () => {
  const dataDir = temporaryFolder()
  const house = await startHouse({ dataDir })
  const browser = await openChromium()
  onTestFinished(async () => {
    await browser.close()
    await house.stop()
    removeFolder(dataDir)
  })
  const http = houseHttp(house.url, house.operatorToken())
  const api = apiOf(http)
  const { id } = await apiOf(http).createSale({ body: { title: 'Gala' } })
  await addLots(http, id, 2)
  for (const name of ['Ann <b>Núñez</b>', 'Bob Stone']) await api.addPerson({ body: { name, saleId: id } })
  await api.placeFloorBid({ id: lotIdOf(id, '1'), body: { paddle: 1, amount: sampleLot(1).openingBid } })
  await http.manage(lotIdOf(id, '1'), 'close')
  await api.issueInvoices({ id, body: {} })
  await api.setSaleStaff({ id, subject: 'cass', body: { jobs: ['cashier'] } })

  async function signIn(token: string, viewport: { width: number; height: number }) {
    const page = await browser.newPage({ viewport, locale: 'en-US', reducedMotion: 'reduce' })
    const searches: string[] = []
    page.on('request', (request) => request.url().includes('/search?') && searches.push(request.url()))
    page.on('websocket', (socket) =>
      socket.on('framesent', ({ payload }) => payload.includes('/search?') && searches.push(String(payload))),
    )
    await page.goto(`${house.url}/#/sign-in/${token}`)
    await page.getByText('You are signed in.').waitFor()
    await page.evaluate("location.hash = '#/office'")
    await page.getByRole('link', { name: 'Gala' }).first().waitFor()
    expect(searches).toEqual([])
    return { page, box: page.getByRole('searchbox', { name: 'Find anything' }) }
  }

  const { page, box } = await signIn(house.operatorToken(), screens.desktop)
  const opener = page.getByRole('button', { name: 'Open the search' })
  const find = async (text: string): Promise<void> => {
    await box.or(opener).filter({ visible: true }).waitFor()
    // A page with a search box of its own shows only an icon.
    if (await opener.isVisible()) await opener.click()
    await box.fill(text)
    await box.press('Enter')
  }
  await find('ref inv 001 thanks')
  await page
    .getByRole('heading', { name: /INV-000001/ })
    .first()
    .waitFor()
  for (const [text, shown] of [
    ['nunez', 'Ann <b>Núñez</b>'],
    ['paddle 2', 'Bob Stone'],
  ] as const) {
    await find(text)
    await page.getByRole('heading', { name: shown, level: 1 }).waitFor()
  }
  await find('1')
  await page.getByText('3 matches').waitFor()
  expect(await findingsOn(page)).toEqual([])
  for (const key of ['ArrowDown', 'ArrowDown', 'Enter']) await page.keyboard.press(key)
  await page.getByRole('heading', { name: sampleLot(1).title }).waitFor()

  const phone = await signIn(await tokenFor(house, 'cass', 'seller'), screens.phone)
  await phone.page.getByRole('button', { name: 'Open the search' }).click()
  await phone.box.fill('ann')
  await phone.page.getByRole('link', { name: /Paddle 1 · Gala/ }).click()
  await phone.page.getByRole('heading', { name: 'Ann <b>Núñez</b>', level: 1 }).waitFor()
})
