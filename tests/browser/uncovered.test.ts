/** No fixed part of a page hides a control, on the demo's main pages, at a phone's size and a laptop's. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { AuctionId, SaleId } from '../../protocol/ids.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, waitForText } from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { keepSignedInPages } from '../support/signed-in-pages.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
let browser: Browser
let house: House

beforeAll(async () => {
  if (!here) return
  browser = await openChromium()
  house = await startHouse({ dataDir, env: { MARTILLO_DEMO: 'true' } })
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})
const open = keepSignedInPages(() => ({ browser, url: house.url }))

/** A timed sale with an announcement, in which Ada is outbid, and a live sale in which she has no paddle. */
async function arrangeSales() {
  const operator = houseHttp(house.url, house.operatorToken())
  async function createSale(terms: object): Promise<[SaleId, AuctionId]> {
    const { id } = await operator.send<{ id: SaleId }>('POST', '/sales', { title: 'Hill Farm', ...terms })
    const lot = { lot: '1', title: 'Barometer', openingBid: 2_000 }
    return [id, (await operator.send<{ id: AuctionId }>('POST', `/sales/${id}/lots`, lot)).id]
  }
  const [timed, timedLot] = await createSale({ closesAt: Date.now() + 3_600_000 })
  const [live, liveLot] = await createSale({ mode: 'live' })
  const [ahead] = await createSale({ mode: 'live', opensAt: Date.now() + 86_400_000 })
  await operator.send('POST', `/auctions/${liveLot}/open`, {})
  await operator.send('POST', `/sales/${timed}/announce`, { text: 'Dinner is served' })

  async function bid(name: string, amount: number): Promise<string> {
    const { token } = await operator.registerBuyer({ name, interests: [] })
    const bidder = houseHttp(house.url, token)
    await bidder.enterSale(timed)
    await bidder.send('POST', '/bids', { auctionId: timedLot, amount })
    return token
  }
  const ada = await bid('Ada', 2_000)
  await bid('Ben', 9_000)
  return { ada, ahead, live, timed, timedLot }
}

/**
 * Scrolls each control to a `place` on the screen, and names those that a fixed or sticky element then hides.
 * Controls that stay on the screen themselves are looked at from both ends of the page.
 */
const listHidden = (page: Page, controls: string, place: 'start' | 'center' | 'end'): Promise<string[]> =>
  page.evaluate(`(async () => {
    const nextFrame = () => new Promise(requestAnimationFrame)
    const findLayer = (element) =>
      element && (/fixed|sticky/.test(getComputedStyle(element).position) ? element : findLayer(element.parentElement))

    // An element that lets taps through still hides what is beneath it.
    for (const element of document.querySelectorAll('body *'))
      if (findLayer(element) === element && getComputedStyle(element).backgroundColor.startsWith('rgb('))
        element.style.pointerEvents = 'auto'

    const hidden = new Set()
    function look(control) {
      const { bottom, left, top, width } = control.getBoundingClientRect()
      for (const y of [top + 1, bottom - 1]) {
        const hit = document.elementFromPoint(left + width / 2, y)
        const layer = findLayer(hit)
        const isOtherBar = hit?.closest('.top-bars > *') && !hit.closest('.top-bars > *').contains(control)
        if (isOtherBar || (layer && !layer.contains(control)))
          hidden.add((control.ariaLabel ?? control.textContent) + ' is under ' + layer.className)
      }
    }

    const shown = [...document.querySelectorAll('${controls}')].filter(
      (one) => one.checkVisibility() && one.offsetHeight > 1 && !one.matches('.skip'),
    )
    for (const top of [0, document.documentElement.scrollHeight]) {
      scrollTo({ top, behavior: 'instant' })
      await nextFrame()
      await nextFrame()
      shown.filter(findLayer).forEach(look)
    }
    for (const control of shown.filter((one) => !findLayer(one))) {
      control.scrollIntoView({ block: '${place}', behavior: 'instant' })
      if (document.querySelector('.notice')) for (const _ of [1, 2]) await nextFrame()
      look(control)
    }
    return shown.length === 0 ? ['the page has no controls'] : [...hidden]
  })()`)

describe.runIf(here).each([
  ['phone', { width: 390, height: 780 }],
  ['laptop', { width: 1_366, height: 760 }],
])('on a %s', (device, viewport) => {
  async function expectNothingHidden(page: Page, name: string, address: string): Promise<void> {
    await page.evaluate(`location.hash = '#/${address}'`)
    await page.locator('main h1').first().waitFor({ state: 'attached' })
    await page.locator('main .page-waiting').first().waitFor({ state: 'detached' })
    await findButton(page, 'Auctioneer').waitFor()
    await keepScreenshot(page, `uncovered/${device}-${name}`)
    for (const place of ['center', 'start'] as const)
      await expect
        .poll(() => listHidden(page, 'a, button, input, select, summary', place), { message: name })
        .toEqual([])
  }

  test('TAP16 no fixed element hides a control', async () => {
    const { ada, ahead, live, timed, timedLot } = await arrangeSales()
    const options = { viewport, locale: 'en-US' }

    const bidder = await open(ada, `sale/${live}`, options)
    await findButton(bidder, 'Get a paddle').waitFor()
    await bidder.locator('#notices .notice-action').waitFor()
    expect(await listHidden(bidder, 'main .button-primary', 'end')).toEqual([])
    await keepScreenshot(bidder, `uncovered/${device}-outbid`)
    const colours = await bidder.evaluate(`['main', '#notices'].map((part) =>
      getComputedStyle(document.querySelector(part + ' .button-primary')).backgroundColor)`)
    expect(new Set(colours as string[]).size).toBe(2)
    await bidder.locator('.notice-dismiss').click()

    await expectNothingHidden(bidder, 'live', `sale/${live}`)
    await bidder.evaluate(`location.hash = '#/sale/${timed}'`)
    await waitForText(bidder, 'Dinner is served')
    const bidderPages = {
      sale: `sale/${timed}`,
      ahead: `sale/${ahead}`,
      lot: `auction/${timedLot}`,
      bids: 'bids',
      home: '',
      lots: 'lots',
    }
    for (const [name, address] of Object.entries(bidderPages))
      await expectNothingHidden(bidder, name, address)

    const staff = await open(house.operatorToken(), 'office', options)
    const staffPages = {
      office: 'office',
      catalogue: `manage/${timed}/catalogue`,
      run: `manage/${timed}/evening`,
      desk: `desk/${live}`,
    }
    for (const [name, address] of Object.entries(staffPages)) await expectNothingHidden(staff, name, address)
  })
})
