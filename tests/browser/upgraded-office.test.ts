/** The office in Chromium, on a data directory that release 0.3.0 wrote. */
import { symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { findButton, findLink, toCsvFile, waitForText } from '../support/journey.ts'
import { refuseWebhooks } from '../support/kept-start.ts'
import { builtMain, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import {
  currentBuild,
  holdUpgrade,
  readPart,
  unpackBuild,
  unpackFiles,
  withFeature,
} from '../support/releases.ts'
import { screens, tokenFor } from './views.ts'

/** This build may have no feature above its floor, so the hold gets one to keep off. Returns the path of `main.js`. */
function unpackNextBuild(folder: string): string {
  const main = unpackBuild(withFeature(currentBuild(), 'test_feature', 65_000), 'next', folder)
  symlinkSync(join(dirname(builtMain()), 'web'), join(dirname(main), 'web'))
  return main
}

test.runIf(hasChromium())(
  "COMPAT16: the office has the last release's features on old data, and names the hold on the newer ones",
  async () => {
    const folder = temporaryFolder()
    const dataDir = join(folder, 'data')
    const main = unpackNextBuild(join(folder, 'next'))
    unpackFiles(readPart('0.3.0', 'start-stopped'), dataDir)
    const house = await startHouse({ dataDir, main, env: { ...refuseWebhooks, ...holdUpgrade() } })
    const browser = await openChromium()
    onTestFinished(async () => {
      await browser.close()
      await house.stop()
      removeFolder(folder)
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
    expect((await apiOf(http).listCatalogue({ id })).lots).toMatchObject([
      { title: 'Clock', private: { donor: 'Pat' } },
    ])

    const guest = await open('account')
    await guest.getByLabel('Your name').fill('Li')
    await guest.getByLabel('E-mail').fill('li@example.com')
    await findButton(guest, 'Register').click()
    await waitForText(guest, 'Welcome, Li.')
    expect((await apiOf(http).listPeople()).people).toContainEqual(
      expect.objectContaining({ email: 'li@example.com' }),
    )

    const operator = await open(`sign-in/${house.operatorToken()}`)
    await findLink(operator, 'Office').click()
    await waitForText(operator, 'HOLD_MARTILLO_UPGRADE keeps the way back')
    await findButton(operator, 'Switch the new features on').click()
    await findButton(operator, 'Switch on').click()
    await operator.getByText('Finish the upgrade').waitFor({ state: 'hidden' })
    expect((await apiOf(http).showHouse()).featuresOff).toEqual([])
    expect(pageErrors).toEqual([])
  },
)
