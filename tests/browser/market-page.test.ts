/**
 * The order book page in Chromium. Two people trade, one in Spanish, while the server is killed and
 * restarted. Skipped if Chromium is not installed.
 */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { freePort, type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
const marketId = 'nyx'
const bookId = 'nyx:gold'
const complaints: string[] = []
let house: House
let port: number
let browser: Browser

beforeAll(async () => {
  if (!here) return
  port = await freePort()
  house = await startHouse({ dataDir, port })
  browser = await openChromium()
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

/** Creates a funded trader, signed in on a separate page. */
async function traderOn(name: string, locale: string): Promise<{ page: Page; token: string }> {
  const operator = houseHttp(house.url, house.operatorToken())
  const { id: subject, token } = await operator.registerBuyer({ name, interests: [] })
  await apiOf(operator).configureAccount({ body: { marketId, subject } })
  for (const [asset, amount] of [
    ['USD', 1_000_000],
    ['GOLD', 500],
  ] as const)
    await apiOf(operator).moveFunds({
      body: {
        id: `${name}-${asset}`,
        marketId,
        subject,
        asset,
        amount,
        direction: 'deposit',
      },
    })
  const page = await (await browser.newContext({ locale })).newPage()
  page.setDefaultTimeout(120_000)
  page.on('pageerror', (error) => complaints.push(String(error)))
  await page.goto(house.url)
  const identity = JSON.stringify({ token, name })
  await page.evaluate(`localStorage.setItem('martillo.identity', ${JSON.stringify(identity)})`)
  await page.reload()
  return { page, token }
}

test.runIf(here)(
  'CLIENT26 two people trade, each in its language, and the house dies in between',
  async () => {
    const operator = houseHttp(house.url, house.operatorToken())
    await apiOf(operator).createMarket({ body: { id: marketId, feesTo: 'house' } })
    await apiOf(operator).createBook({
      body: { id: bookId, base: 'GOLD', quote: 'USD', tick: 5, takerPpm: 1_000 },
    })
    await apiOf(operator).changePhase({ id: bookId, body: { phase: 'continuous' } })
    const ana = (await traderOn('Ana', 'es-ES')).page
    const { page: bob, token } = await traderOn('Bob', 'en-US')

    await ana.getByRole('link', { name: 'Mercados', exact: true }).click()
    await ana.getByText('Sin operaciones').waitFor()
    await ana.getByRole('link', { name: /gold/ }).click()
    await ana.locator('.ticket').getByText('Vender', { exact: true }).first().click()
    await ana.locator('[name=lots]').fill('10')
    await ana.locator('[name=price]').fill('12,51')
    await ana.getByRole('button', { name: 'Vender' }).click()
    await ana.getByText('El precio debe ser múltiplo de 0,05.').waitFor()
    await ana.locator('[name=price]').fill('12,50')
    await ana.getByRole('button', { name: 'Vender' }).click()
    await ana.getByText('Quedan 10 lotes pendientes en el libro de órdenes.').waitFor()
    await ana.locator('.own-order').getByText('10 / 10').waitFor()

    await bob.goto(`${house.url}/#/book/${encodeURIComponent(bookId)}`)
    // Clicking a price in the ladder copies it into the order form.
    await bob.getByRole('button', { name: /12\.50/ }).click()
    await bob.locator('[name=lots]').fill('4')
    await expect.poll(() => bob.locator('[name=price]').inputValue()).toBe('12.50')
    // The page has not noticed yet that its line is dead. Its first order must fail now, and not wait for the line.
    await bob.route('**/*', (route) => route.abort())
    await bob.getByRole('button', { name: 'Buy' }).click()
    await bob.getByText('Cannot reach the server. Check your connection.').waitFor({ timeout: 30_000 })
    await bob.unrouteAll()

    const announced = ana.getByText('Has vendido 4 a un precio medio de 12,50 USD').first().waitFor()
    await bob.getByRole('button', { name: 'Buy' }).click()
    await bob.getByText('Bought 4 at an average of 12.50 USD, with a fee of 0.05 USD.').waitFor()
    await announced
    await bob.locator('.own-trade').getByText('Bought 4').waitFor()
    await ana.locator('.own-order').getByText('6 / 10').waitFor()
    // A laptop shows the trade without scrolling, also beside an open order.
    await ana.setViewportSize({ width: 1_366, height: 760 })
    await ana.evaluate('scrollTo(0, 0)')
    const trade = await ana.locator('.own-trade').boundingBox()
    expect(trade && trade.y + trade.height).toBeLessThan(760)
    await ana.locator('.tape-row').getByText('12,50').waitFor()
    for (const page of [ana, bob]) await page.locator('.trade-charts canvas').nth(1).waitFor()

    await house.stop('SIGKILL')
    await ana.locator('[data-stale]').waitFor()
    house = await startHouse({ dataDir, port })
    await ana.locator('[data-stale]').waitFor({ state: 'detached' })
    await houseHttp(house.url, token).order('/orders', {
      bookId,
      number: 9,
      side: 'buy',
      price: 1_250,
      quantity: 1,
    })
    await ana.locator('.own-order').getByText('5 / 10').waitFor()
    await ana.getByRole('button', { name: 'Cancelar', exact: true }).click()
    await ana.getByText('No tienes órdenes pendientes.').waitFor()
    await bob.locator('[name=price]').fill('12')
    await bob.locator('[name=lots]').fill('999999')
    await bob.getByRole('button', { name: 'Buy' }).click()
    await bob.getByText('Your balance is too low.').waitFor()
    expect(complaints).toEqual([])
  },
)
