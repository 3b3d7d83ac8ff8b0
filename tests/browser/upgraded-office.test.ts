/** The office in Chromium, on a data directory that release 0.3.0 wrote, before and after the new features are on. */
import { expect, onTestFinished, test } from 'vitest'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { findButton, findLink, openOfficeTab, toCsvFile, waitForText } from '../support/journey.ts'
import { refuseWebhooks } from '../support/kept-start.ts'
import { removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { readPart, unpackFiles } from '../support/releases.ts'
import { screens, tokenFor } from './views.ts'

test.runIf(hasChromium())(
  'a sale runs before the upgrade is finished, and the office finishes it',
  async () => {
    const dataDir = temporaryFolder()
    unpackFiles(readPart('0.3.0', 'start-stopped'), dataDir)
    const house = await startHouse({ dataDir, env: refuseWebhooks })
    const browser = await openChromium()
    onTestFinished(async () => {
      await browser.close()
      await house.stop()
      removeFolder(dataDir)
    })
    const http = houseHttp(house.url, house.operatorToken())
    const pageErrors: string[] = []
    async function open(address: string) {
      const page = await browser.newPage({ viewport: screens.desktop })
      page.setDefaultTimeout(Number(process.env['TEST_JOURNEY_TIMEOUT_MS'] ?? 60_000))
      page.on('pageerror', (error) => pageErrors.push(String(error)))
      await page.goto(`${house.url}/#/${address}`)
      return page
    }

    const seller = await open(`sign-in/${await tokenFor(house, 'sam', 'seller')}`)
    await findLink(seller, 'Office').click()
    await waitForText(seller, 'Ask an operator to switch them on.')
    await findLink(seller, 'New sale').click()
    await seller.getByLabel('Title').fill('Clocks')
    await findButton(seller, 'Create sale').click()
    await seller.waitForURL(/#\/manage\//)
    const id = seller.url().split('/').at(-1) as SaleId
    await findLink(seller, 'Catalogue').click()
    const file = toCsvFile(['Lot', 'Title', 'Starting bid', 'Donor'], [[1, 'Clock', 40, 'Pat']])
    await seller.getByLabel('Catalogue file').setInputFiles(file)
    await findButton(seller, 'Review changes').click()
    await waitForText(seller, 'Private columns are left out')
    await findButton(seller, 'Import').click()
    await findButton(seller, 'Edit 1').waitFor()
    await findButton(seller, 'Add a lot').click()
    await seller.getByRole('dialog').getByLabel('Title').fill('Watch')
    await seller.getByRole('dialog').getByLabel('Opening bid').fill('10')
    await findButton(seller, 'Save and close').click()
    await findButton(seller, 'Edit 2').waitFor()

    const guest = await open('account')
    await guest.getByLabel('Your name').fill('Li')
    await guest.getByLabel('E-mail').fill('li@example.com')
    await findButton(guest, 'Register').click()
    await waitForText(guest, 'Welcome, Li. Your e-mail address was not saved')
    await guest.goto(`${house.url}/#/auction/${lotIdOf(id, '1')}`)
    await findButton(guest, 'Place bid').click()
    await expect
      .poll(async () => (await http.auction(lotIdOf(id, '1'))).bidCount, { timeout: 60_000 })
      .toBe(1)

    const operator = await open(`sign-in/${house.operatorToken()}`)
    await openOfficeTab(operator, 'People')
    await findButton(operator, 'Switch the new features on').click()
    await findButton(operator, 'Switch on').click()
    await operator.getByRole('region', { name: 'Finish the upgrade' }).waitFor({ state: 'detached' })
    expect((await http.house()).featuresOff).toEqual([])
    await openOfficeTab(operator, 'Sales')
    await findLink(operator, 'New sale').click()
    await operator.getByLabel('Title').fill('Gala')
    await findButton(operator, 'Create sale').click()
    await waitForText(operator, 'Until then, only staff can see it.')
    expect(pageErrors).toEqual([])
  },
)
