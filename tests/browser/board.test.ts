/** One data folder, served by each release in turn, stands for a page that moves between members during an upgrade. */
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { tokenOf } from '../../bench/load/token.ts'
import { openPhone } from '../../bench/room/phone.ts'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { findButton, waitForText } from '../support/journey.ts'
import { freePort } from '../support/ports.ts'
import { builtMain, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keptReleases, unpackRelease } from '../support/releases.ts'

test.runIf(hasChromium())(
  'BOARD6 cards, notices and bids stay current on a server without boards, and after coming back from it',
  async () => {
    const folder = temporaryFolder()
    const release = keptReleases().find(({ version }) => version === '0.8.0') ?? expect.unreachable()
    const older = unpackRelease(release, join(folder, 'older'))
    const place = { dataDir: join(folder, 'data'), port: await freePort() }
    let house = await startHouse({ ...place, main: older })
    onTestFinished(() => house.stop('SIGKILL').then(() => removeFolder(folder)))
    async function restartAs(main: string): Promise<void> {
      await house.stop('SIGKILL')
      house = await startHouse({ ...place, main })
    }

    const { url } = house
    const operator = houseHttp(url, house.operatorToken(), 3)
    const sale = await operator.createSale({ title: 'Fair', mode: 'silent' })
    const terms = { lot: '1', title: 'A quilt', tags: [], openingBid: 2_000, durationMs: 3_600_000 }
    const { id: auctionId } = await operator.createLot(sale.id, terms)
    const rival = houseHttp(url, await tokenOf(url, house.operatorToken(), 'rival'), 3)
    await rival.enterSale(sale.id)
    await restartAs(builtMain())

    const browser = await openChromium()
    onTestFinished(() => browser.close())
    const page = await openPhone(browser, url, sale.id)
    const card = page.locator('.lot-card:not([data-stale])')
    await page.goto(`${url}/#/sale/${sale.id}`)

    async function loseLead(dollars: number): Promise<void> {
      await card.click()
      await findButton(page, /Place bid/).click()
      await waitForText(page, 'You are in the lead')
      await waitForText(page.locator('.history-row').last(), '$20.00')
      await page.goBack()
      await waitForText(card, 'You are in the lead')

      await rival.send('POST', '/bids', { auctionId, amount: 100 * dollars, kind: 'exact' })
      await waitForText(card, `$${dollars}`)
      await waitForText(card, 'You have been outbid')
      await waitForText(page.locator('.notice-lot'), 'You have been outbid')
    }

    await loseLead(100)
    await restartAs(older)
    await loseLead(200)
    await restartAs(builtMain())
    await loseLead(300)

    await operator.manage(auctionId, 'close')
    await waitForText(card, 'Another bidder won')

    // The filter knows the loss even before the lot has a card.
    await page.goto('about:blank')
    await page.goto(`${url}/#/sale/${sale.id}?show=own`)
    await waitForText(card, 'Another bidder won')
  },
  240_000,
)
