/** An organiser prepares a school auction on her laptop, and goes on from her phone. */
import sharp from 'sharp'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { detailsOf } from '../../protocol/auctions/lot-details.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, findLink, findPanel, openMore, openSaleTab, waitForText } from '../support/journey.ts'
import { startMailServer } from '../support/mail-server.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { readQrCodes } from '../support/qr-codes.ts'
import { findingsOn, screens } from './views.ts'

const sheet = `Lot,Title,Starting bid,Donated by,Anonymous
1,Cabin weekend,200,The Olsen family,yes
2,Bicycle,80,Spoke Shop,
3,Café voucher,20,,`

/** The width identifies a photo after its upload. */
async function takePhoto(name: string, width: number) {
  const picture = sharp({
    create: { width, height: 200, channels: 3, background: `hsl(${width}, 60%, 50%)` },
  })
  return { name, mimeType: 'image/jpeg', buffer: await picture.jpeg().toBuffer() }
}

describe.runIf(hasChromium())('an organiser', () => {
  const dataDir = temporaryFolder()
  let mail: Awaited<ReturnType<typeof startMailServer>>
  let house: House
  let http: ReturnType<typeof houseHttp>
  let browser: Browser
  let laptop: Page
  let phone: Page
  let saleId: SaleId

  beforeAll(async () => {
    mail = await startMailServer()
    house = await startHouse({ dataDir, env: mail.env })
    http = houseHttp(house.url, house.operatorToken())
    const sale = await apiOf(http).createSale({
      body: {
        title: 'School auction',
        description: 'Buy <b>tickets</b> at https://tickets.example/gala.',
        mode: 'silent',
        closesAt: Date.now() + 86_400_000,
      },
    })
    saleId = sale.id

    browser = await openChromium()
    const options = { reducedMotion: 'reduce', locale: 'en-US' } as const
    laptop = await browser.newPage({ ...options, viewport: screens.desktop })
    phone = await browser.newPage({ ...options, viewport: screens.phone, isMobile: true, hasTouch: true })
    await laptop.goto(`${house.url}/#/sign-in/${house.operatorToken()}`)
    await waitForText(laptop, 'You are signed in.')
  })
  afterAll(async () => {
    await browser?.close()
    await house?.stop()
    await mail?.close()
    removeFolder(dataDir)
  })

  test('LETTER5 shows the donors while importing, and hides them again under Print', async () => {
    async function listPublicDonors(): Promise<string[]> {
      const paths = ['1', '2'].flatMap((lot) => [lotIdOf(saleId, lot), `${lotIdOf(saleId, lot)}/donor`])
      const seen = await Promise.all(
        paths.map(async (path) => (await fetch(`${house.url}/auctions/${path}`)).json()),
      )
      return JSON.stringify(seen).match(/Olsen|Spoke/g) ?? []
    }

    await laptop.goto(`${house.url}/#/manage/${saleId}/catalogue`)
    await laptop
      .getByLabel('Catalogue file')
      .setInputFiles({ name: 'lots.csv', mimeType: 'text/csv', buffer: Buffer.from(sheet) })
    await laptop.getByLabel('Show “Donated by” to bidders').check()
    await findButton(laptop, 'Next lot').click()
    await waitForText(findPanel(laptop, 'Bidders see'), 'Donated by Spoke Shop')
    await findButton(laptop, 'Review changes').click()
    await findButton(laptop, 'Import').click()
    await waitForText(laptop, 'Added: 3.')
    expect(await listPublicDonors()).toEqual(['Spoke'])

    await openSaleTab(laptop, 'Print')
    await findButton(laptop, 'Hide “Donated by”').click()
    await findButton(laptop, 'Show “Donated by”').waitFor()
    expect(await listPublicDonors()).toEqual([])
  })

  test('is told what is missing, and invites nobody twice', async () => {
    const steps = findPanel(laptop, 'What to do next')
    await openSaleTab(laptop, 'Overview')
    for (const [name, paddle] of [
      ['ana', 1_000],
      ['ben', 123_456],
    ] as const) {
      await http.send('POST', '/people', { name, email: `${name}@example.org`, saleId, paddle })
      await waitForText(steps, 'Guests who have had no invitation: 1.')
      await findButton(steps, 'Invite them').click()
      await findButton(laptop, 'Send invitations').click()
      await waitForText(laptop, 'Invitations queued for sending: 1.')
      await mail.next(`${name}@example.org`)
      await findButton(laptop, 'Close').click()
      await findButton(steps, 'Invite them').waitFor({ state: 'detached' })
    }

    await findLink(steps, 'Print the cards').waitFor()
    await waitForText(steps, /how to pay.*tax ID/)
    await apiOf(http).configureHouse({ body: { taxId: '12-3456789', paymentInstructions: 'At the desk' } })
    await findLink(steps, 'Fill in').waitFor({ state: 'detached' })
  })

  test('scans a code, which signs her phone in after one tap', async () => {
    await findButton(laptop, 'Use this on my phone').click()
    const [url = ''] = await readQrCodes(
      await laptop.getByRole('img', { name: 'Code for your phone' }).screenshot(),
    )
    await phone.goto(url)
    await findButton(phone, 'Sign in').tap()
    await waitForText(phone, 'You are signed in.')
    await phone.waitForURL(/#\/office$/)
    await phone.getByRole('row').getByRole('link', { name: 'School auction' }).tap()
    await findPanel(phone, 'What to do next').waitFor()
  })

  test('ends an unused code by signing out of the laptop', async () => {
    const link = laptop.getByLabel('Link', { exact: true })
    const used = await link.inputValue()
    await findButton(laptop, 'Show a new code').click()
    await expect.poll(() => link.inputValue()).not.toBe(used)
    const code = (await link.inputValue()).split('/').at(-2) ?? ''

    await laptop.goto(`${house.url}/#/account`)
    await findButton(laptop, 'Sign out on this device').click()
    const ended = laptop.waitForResponse(/device-links/)
    await findButton(laptop.locator('dialog'), 'Sign out').click()
    await ended
    await expect(houseHttp(house.url).redeemSignInCode(code)).rejects.toMatchObject({
      problem: { status: 401 },
    })
  })

  test("matches her camera's photos to lots by looking at them", async () => {
    const matcher = findPanel(phone, 'Match pictures to lots')
    const pictures = phone.getByLabel('Pictures', { exact: true })
    async function importPhotos(): Promise<unknown> {
      await findButton(phone, 'Review changes').tap()
      await findButton(phone, 'Import').tap()
      await waitForText(phone, 'Import finished.')
      return (await apiOf(http).listCatalogue({ id: saleId })).lots.map(({ item }) =>
        detailsOf(item).images?.map(({ width }) => width),
      )
    }

    await openSaleTab(phone, 'Catalogue')
    await openMore(phone)
    await findButton(phone, 'Add many pictures').tap()
    const names = ['IMG_4101.jpg', 'IMG_4102.jpg', 'image.jpg', 'image.jpg', 'IMG_4105.jpg']
    await pictures.setInputFiles(await Promise.all(names.map((name, at) => takePhoto(name, 100 * (at + 1)))))
    await findButton(matcher, '2. Bicycle').tap()
    await findButton(matcher, 'Lot 2 again').tap()
    await waitForText(matcher, 'Matched: 2 of 5.')
    expect(await findingsOn(phone)).toEqual([])
    await matcher.getByRole('searchbox').fill('cafe')
    await matcher.getByRole('searchbox').press('Enter')
    await findButton(matcher, 'Lot 3 again').tap()
    await findButton(matcher, 'Leave it out').tap()
    await findButton(matcher, /^IMG_4102/).tap()
    await findButton(matcher, '1. Cabin weekend').tap()
    expect(await importPhotos()).toEqual([[200], [100], [300, 400]])

    // A later photo with the same name is another picture, and no correction.
    await pictures.setInputFiles(await takePhoto('image.jpg', 600))
    await findButton(matcher, /^3\. Café/).tap()
    expect(await importPhotos()).toEqual([[200], [100], [300, 400, 600]])
  })

  test('reads whole paddle numbers, and is led to checkout after the close', async () => {
    await openSaleTab(phone, 'Guests')
    await waitForText(phone, '123456')
    const cutPixels = await phone
      .locator('td.cell-lead')
      .evaluateAll((cells) => cells.map((cell) => cell.scrollWidth - cell.clientWidth))
    expect(cutPixels).toEqual([0, 0])

    await openSaleTab(phone, 'Run the sale')
    await findPanel(phone, 'Bidding').waitFor()
    expect(await findLink(phone, 'Open the checkout').count()).toBe(0)
    for (const lot of ['1', '2', '3']) await http.send('POST', `/auctions/${lotIdOf(saleId, lot)}/close`, {})
    await findLink(phone, 'Open the checkout').tap()
    await phone.waitForURL(/\/checkout$/)
  })

  test("links to a ticket shop from the sale's description", async () => {
    await phone.goto(`${house.url}/#/sale/${saleId}`)
    const address = 'https://tickets.example/gala'
    expect(await findLink(phone, address).getAttribute('href')).toBe(address)
    await waitForText(phone, 'Buy <b>tickets</b> at')
  })
})
