/** A guest on a phone is asked how to reach her, wins, and finds Pay wherever she learns of it. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, findLink, toStripeSettings, waitForText } from '../support/journey.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { FakeStripe } from '../support/stripe/fake-stripe.ts'
import { findingsOn, screens } from './views.ts'

describe.runIf(hasChromium())('from the first bid to the card page', () => {
  const dataDir = temporaryFolder()
  const email = 'ann@example.org'
  let stripe: FakeStripe
  let smtp: MailServer
  let house: House
  let browser: Browser
  let http: ReturnType<typeof houseHttp>
  let ann: ReturnType<typeof houseHttp>
  let saleId: SaleId
  let phone: Page

  beforeAll(async () => {
    stripe = await FakeStripe.start({ livemode: true })
    smtp = await startMailServer(0, { hideSTARTTLS: true })
    const env = {
      ...toStripeSettings(stripe),
      MARTILLO_SMTP_URL: smtp.url,
      MARTILLO_MAIL_FROM: 'office@example.org',
      MARTILLO_PUSH_CONTACT: 'mailto:office@example.org',
    }
    house = await startHouse({ dataDir, env })
    browser = await openChromium()
    http = houseHttp(house.url, house.operatorToken())
    saleId = (
      await apiOf(http).createSale({ body: { title: 'Spring Gala', mode: 'silent', currency: 'USD' } })
    ).id
    for (const lot of ['1', '2'])
      await apiOf(http).createLot({
        id: saleId,
        body: {
          lot,
          title: 'A weekend by the lake',
          openingBid: 15_000,
          durationMs: 3_600_000,
        },
      })

    const { token = '' } = await http.registerBuyer({ name: 'Ann Weller', phone: '+1 312 555 0142' })
    ann = houseHttp(house.url, token)
    await ann.enterSale(saleId)
    phone = await open(token, `auction/${saleId}:1`)
  })
  afterAll(async () => {
    await browser?.close()
    await house?.stop()
    await smtp?.close()
    stripe?.close()
    removeFolder(dataDir)
  })

  const go = (page: Page, address: string) => page.goto(`${house.url}/#/${address}`)

  async function open(token: string, address: string): Promise<Page> {
    const page = await browser.newPage({
      viewport: screens.phone,
      reducedMotion: 'reduce',
      locale: 'en-US',
    })
    page.setDefaultTimeout(Number(process.env['TEST_JOURNEY_TIMEOUT_MS'] ?? 60_000))
    await go(page, `sign-in/${token}`)
    await page.locator('.account-link').filter({ hasNotText: 'Sign in' }).waitFor({ state: 'attached' })
    await go(page, address)
    return page
  }

  async function expectCardPage(page: Page, amount: string): Promise<void> {
    await findButton(page, `Pay ${amount}`).click()
    await page.waitForURL((url) => url.href.startsWith(stripe.url))
  }

  test('REACH2 she is asked after her first bid, in view and clear of the bid form, and staff see her answer', async () => {
    const prompt = phone.getByRole('region', { name: 'Alerts' })
    await phone.locator('.bid-form').waitFor()
    expect(await prompt.count()).toBe(0)
    await ann.placeBid({ auctionId: `${saleId}:1`, amount: 15_000 })
    await prompt.waitFor()
    await keepScreenshot(phone, 'winner/prompt')
    expect(await findingsOn(phone)).toEqual([])
    const layout = await phone.evaluate(`{
      const prompt = document.querySelector('.reach-prompt')
      const measure = () => [...document.querySelectorAll('.lot-panel, .bid-bar')].map((one) => one.getBoundingClientRect())
      const { top, bottom } = prompt.getBoundingClientRect()
      const beside = measure()
      prompt.style.display = 'none'
      const moves = measure().some((box, at) => box.top !== beside[at].top)
      prompt.style.display = ''
      const covers = beside.some((box) => box.top < bottom && box.bottom > top)
      Object({ moves, covers, isInView: top >= 0 && bottom <= innerHeight })
    }`)
    expect(layout).toEqual({ moves: false, covers: false, isInView: true })

    await ann.placeBid({ auctionId: `${saleId}:2`, amount: 15_000 })
    await go(phone, `auction/${saleId}:2`)
    const office = await open(house.operatorToken(), `manage/${saleId}/evening`)
    await waitForText(office, '1 leader gets no alerts')
    await findButton(office, 'See who').click()
    await waitForText(office, 'Leads lots 1, 2')
    await keepScreenshot(office, 'winner/unreached', { fullPage: true })
    expect(await prompt.count()).toBe(0)

    await go(phone, `auction/${saleId}:1`)
    await findButton(phone, 'Get alerts').click()
    await findButton(phone, 'Notify me on this device').waitFor()
    await keepScreenshot(phone, 'winner/channels')
    await findButton(phone, 'E-mail me').click()
    await phone.getByLabel('E-mail').fill(email)
    await findButton(phone, 'Send me a code').click()
    const [code = ''] = /\b\d{8}\b/.exec((await smtp.next(email, /code/)).text) ?? []
    await phone.getByLabel('Code').fill(code)
    await findButton(phone, 'Confirm').click()
    await waitForText(office, 'Every bidder gets alerts.')
    await prompt.waitFor({ state: 'detached' })
    await office.close()
  })

  test('PAY1 the sale, the notice, the lot and the mail lead to the card page', async () => {
    await go(phone, `sale/${saleId}`)
    await http.send('POST', `/sales/${saleId}/close`, {})
    await findButton(phone, 'Pay $300').waitFor()
    await findLink(phone, 'Pay').waitFor()
    await keepScreenshot(phone, 'winner/sale')
    await findLink(phone, 'Pay').click()
    await phone.getByRole('heading', { name: 'Your bill' }).waitFor()

    const stranger = await browser.newPage({ viewport: screens.phone })
    await stranger.goto(/\S+\/pay\/\S+/.exec((await smtp.next(email, /You won/)).text)?.[0] ?? '')
    await keepScreenshot(stranger, 'winner/link')
    await expectCardPage(stranger, '$300.00')

    await go(phone, `auction/${saleId}:1`)
    await waitForText(phone, 'Your total: $300')
    await keepScreenshot(phone, 'winner/lot')
    await expectCardPage(phone, '$300')
  })

  test('PAY1 so does the page of a single item', async () => {
    const { id } = await http.createAuction({
      title: 'A clock',
      currency: 'USD',
      openingBid: 4_000,
      durationMs: 3_600_000,
    })
    const { token = '' } = await http.registerBuyer({ name: 'Ben Ode' })
    await houseHttp(house.url, token).placeBid({ auctionId: id, amount: 4_000 })
    await http.send('POST', `/auctions/${id}/close`, {})
    await expectCardPage(await open(token, `auction/${id}`), '$40')
  })
})
