/** An operator and a bidder after a power cut at the close, and after a restore, in Chromium. */
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { formatTime } from '../../protocol/values/local-formats.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findLink, waitForText } from '../support/journey.ts'
import { startMailServer } from '../support/mail-server.ts'
import { type House, martillo, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { startPushService } from '../support/push-service.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { LocalTwilio } from '../support/twilio.ts'
import { findingsOn, screens, tokenFor } from './views.ts'

const here = hasChromium()
const folder = temporaryFolder()
const dataDir = join(folder, 'data')
const backup = join(folder, 'backup.tar.gz')
const gapMs = 15 * 60_000
const closesAt = Date.now() - 5 * 60_000
const collection = 'At the hall, tomorrow at nine'
const timeZone = 'America/New_York'
const mail = await startMailServer()
const push = await startPushService()
const twilio = await LocalTwilio.start()
const env = { ...mail.env, ...push.env, ...twilio.env }
let house: House
let browser: Browser
let id: SaleId

const operator = () => houseHttp(house.url, house.operatorToken())

/** A quarter of an hour ago, Ann bid on a gala's first lot. Then came a backup, and the power failed. */
beforeAll(async () => {
  if (!here) return
  const NODE_OPTIONS = `--import=data:text/javascript,Date.now=(now=>()=>now()-${gapMs})(Date.now)`
  house = await startHouse({ dataDir, env: { ...env, NODE_OPTIONS } })
  const http = operator()
  await http.send('POST', '/house', { contactEmail: 'olga@example.org' })
  id = (
    await apiOf(http).createSale({ body: { title: 'Gala', mode: 'silent', timeZone, closesAt, collection } })
  ).id
  for (const lot of ['1', '2'])
    await apiOf(http).createLot({ id, body: { lot, title: 'Hamper', openingBid: 1_000 } })

  const details = { name: 'Ann', email: 'ann@example.org', phone: '+12025550100', saleId: id }
  const { id: bidderId } = (await http.send('POST', '/people', details)) as { id: string }
  await http.send('POST', `/sales/${id}/arrivals`, { bidderId, texts: true })
  const ann = houseHttp(house.url, await tokenFor(house, bidderId, 'bidder'))
  await ann.send('POST', `/buyers/${bidderId}/endpoints/phone`, {
    url: push.addressFor('ann'),
    kinds: ['WON_AUCTION'],
  })
  await ann.placeBid({ auctionId: lotIdOf(id, '1'), amount: 1_000 })

  await martillo(['backup', backup], { MARTILLO_URL: house.url, MARTILLO_DATA_DIR: dataDir })
  await house.stop('SIGKILL')
  browser = await openChromium()
})
afterEach(() => house?.stop())
afterAll(async () => {
  await Promise.all([browser?.close(), mail.close(), push.close(), twilio.close()])
  removeFolder(folder)
})

async function openPage(path: string, text: string, name: string, token?: string): Promise<Page> {
  const page = await browser.newPage({ viewport: screens.phone, reducedMotion: 'reduce' })
  if (token !== undefined) {
    await page.goto(`${house.url}/#/sign-in/${token}`)
    await page.locator('a[href="#/office"]').first().waitFor({ state: 'attached' })
  }
  await page.goto(`${house.url}/#${path}`)
  await waitForText(page.locator('main'), text)
  await keepScreenshot(page, `interruption/${name}`)
  expect(await findingsOn(page)).toEqual([])
  return page
}

test.runIf(here)(
  'LONG3 a gala closes ten minutes after a power cut, and guests hear only of that time',
  async () => {
    house = await startHouse({ dataDir, env })
    const guest = await openPage(`/sale/${id}`, 'This time may still change', 'sale')
    expect((await operator().sale(id)).closesAt).toBe(closesAt + 86_400_000)
    const listMail = (subject: RegExp) => mail.messages.filter((one) => subject.test(one.subject))
    await expect
      .poll(() => listMail(/^Closing times have moved/))
      .toMatchObject([{ to: 'olga@example.org', text: expect.stringContaining(collection) }])

    const office = await openPage('/office', 'Overdue lots: 2', 'office', house.operatorToken())
    await waitForText(office.locator('main'), collection)
    await office.getByRole('button', { name: /Close in ten minutes/ }).click()
    await guest.getByText('This time may still change').waitFor({ state: 'detached' })
    const lot = await operator().auction(lotIdOf(id, '1'))
    expect(Math.abs(lot.closesAt - Date.now() - 600_000)).toBeLessThan(60_000)

    const time = expect.stringContaining(formatTime(lot.closesAt, timeZone, 'en').replace(/\s/g, ' '))
    await expect.poll(() => listMail(/^New times/)).toMatchObject([{ to: 'ann@example.org', text: time }])
    await expect
      .poll(() => twilio.texts.filter(({ body }) => /interruption/.test(body)))
      .toMatchObject([{ body: time }])
    await expect.poll(() => push.received).toMatchObject([{ heading: 'Gala', text: time }])
  },
)

test.runIf(here)(
  'LONG5 after a restore, staff enter the known result and take down the warning',
  async () => {
    const restored = join(folder, 'restored')
    const { stdout } = await martillo(['restore', backup, '--live', '--data', restored])
    expect(stdout).toContain('2 overdue lots will close on a later day')
    house = await startHouse({ dataDir: restored })
    const guest = await openPage(`/auction/${lotIdOf(id, '2')}`, 'may be missing', 'restored-lot')

    const office = await openPage(
      `/manage/${id}`,
      'Overdue lots: 2',
      'restored-office',
      house.operatorToken(),
    )
    await findLink(office, 'Enter known results').click()
    for (const [name, value] of Object.entries({ lot: '1', paddle: '1', amount: '50' }))
      await office.locator(`input[name=${name}]`).fill(value)
    await keepScreenshot(office, 'interruption/restored-desk')
    await office.getByRole('button', { name: 'Record the sale' }).click()
    await expect
      .poll(() => operator().auction(lotIdOf(id, '1')))
      .toMatchObject({ status: 'sold', hammerPrice: 5_000 })

    await office.goto(`${house.url}/#/manage/${id}`)
    const takeDown = { name: /Take down the warning/ }
    await office.getByRole('button', takeDown).click()
    await keepScreenshot(office, 'interruption/take-down')
    await office.locator('dialog').getByRole('button', takeDown).click()
    await guest.getByText('may be missing').waitFor({ state: 'detached' })
  },
)
