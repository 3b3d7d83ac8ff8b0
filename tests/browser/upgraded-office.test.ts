/** The office in Chromium, on a data directory that release 0.3.0 wrote. */
import { expect, onTestFinished, test } from 'vitest'
import type { SaleId } from '../../protocol/ids.ts'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { findButton, findLink, toCsvFile, waitForText } from '../support/journey.ts'
import { refuseWebhooks } from '../support/kept-start.ts'
import { removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { readPart, unpackFiles } from '../support/releases.ts'
import { screens, tokenFor } from './views.ts'

test.runIf(hasChromium())(
  'the office has every feature on the data of an old release, without a press',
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
    await findLink(seller, 'New sale').click()
    await seller.getByLabel('Title').fill('Clocks')
    await findButton(seller, 'Create sale').click()
    await seller.waitForURL(/#\/manage\//)
    const id = seller.url().split('/').at(-1) as SaleId
    await waitForText(seller, 'Until then, only staff can see it.')
    await findLink(seller, 'Catalogue').click()
    const file = toCsvFile(['Lot', 'Title', 'Starting bid', 'Donor'], [[1, 'Clock', 40, 'Pat']])
    await seller.getByLabel('Catalogue file').setInputFiles(file)
    await findButton(seller, 'Review changes').click()
    await findButton(seller, 'Import').click()
    await findButton(seller, 'Edit 1').waitFor()
    expect((await http.catalogue(id)).lots).toMatchObject([{ title: 'Clock', private: { donor: 'Pat' } }])

    const guest = await open('account')
    await guest.getByLabel('Your name').fill('Li')
    await guest.getByLabel('E-mail').fill('li@example.com')
    await findButton(guest, 'Register').click()
    await waitForText(guest, 'Welcome, Li.')
    expect((await http.people()).people).toContainEqual(expect.objectContaining({ email: 'li@example.com' }))
    expect(pageErrors).toEqual([])
  },
)
