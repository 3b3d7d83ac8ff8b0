/** Lots that wait for their bidders, as staff and guests see them. The server's clock stands still, so the wait does not end. */
import { dirname, join } from 'node:path'
import { range } from 'es-toolkit'
import { expect, onTestFinished, test } from 'vitest'
import type { GroupId, ServerId } from '../../protocol/ids.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { waitForText } from '../support/journey.ts'
import { builtMain } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'

test.runIf(hasChromium())(
  'FAIR14 staff see why lots wait, beside the buttons that close and extend them',
  async () => {
    const house = await TestHouse.open({ webDir: join(dirname(builtMain()), 'web') })
    onTestFinished(() => house.close())
    const browser = await openChromium()
    onTestFinished(() => browser.close())
    const { cluster } = house
    await house.call(house.operatorToken, 'configureHouse', { body: { recoveryMs: 600_000 } })
    const token = await house.tokenFor('sam', 'seller')
    const terms = { title: 'Spring gala', mode: 'silent', closesAt: cluster.clock.nowMs() + 20_000 }
    const { id } = (await house.ask('/sales', { token, body: terms })).body
    await house.ask(`/sales/${id}/lots`, { token, body: { lot: '1', title: 'A quilt', openingBid: 1_000 } })

    const page = await browser.newPage({ viewport: { width: 1280, height: 800 } })
    page.setDefaultTimeout(60_000)
    await page.goto(`${house.server.url}/#/sign-in/${token}`)
    await waitForText(page, 'You are signed in.')
    await page.goto(`${house.server.url}/#/manage/${id}/evening`)
    await page.getByRole('button', { name: 'Extend' }).waitFor()
    expect(await page.getByText('Closing is delayed').count()).toBe(0)

    const groupId = 0 as GroupId
    const serverId = 'other' as ServerId
    await cluster.propose(groupId, { type: 'enlist_server', serverId })
    for (const [service, words] of [
      ['busy', 'too busy for some bids'],
      ['returning', 'still waiting for their lots'],
      ['serving', 'everybody gets a little more time'],
    ] as const) {
      await cluster.propose(groupId, { type: 'conduct', serverId, epoch: 1, service })
      await waitForText(page, words)
    }
    for (const name of ['Extend', 'Pause', 'More actions for Bidding'])
      await page.getByRole('button', { name }).waitFor()
    await keepScreenshot(page, 'delayed-close')

    const report = (fields: object) =>
      cluster.propose(groupId, { type: 'conduct', serverId, epoch: 1, service: 'serving', ...fields })
    await report({ bidders: range(20) })
    await report({ hasStalled: true })
    await waitForText(page, 'lots stay open until one is back')
    await page.goto(`${house.server.url}/#/manage/${id}`)
    await page.getByRole('link', { name: 'Pause, extend or close the sale' }).waitFor()
    await waitForText(page, 'lots stay open until one is back')
    await keepScreenshot(page, 'delayed-close-overview')

    await page.setViewportSize({ width: 390, height: 844 })
    await page.goto(`${house.server.url}/#/sale/${id}`)
    await waitForText(page, 'Extended after an interruption on our side')
    await keepScreenshot(page, 'delayed-close-guest')
  },
)
