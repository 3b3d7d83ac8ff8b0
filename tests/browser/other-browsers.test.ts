/** A guest bids in the two browser engines that the other tests do not use. */
import { expect, onTestFinished, test } from 'vitest'
import { houseHttp } from '../support/bidder.ts'
import { firefoxCommand, openFirefox, openWebKit } from '../support/other-browsers.ts'
import { hasTool, removeFolder, startHouse, temporaryFolder, until } from '../support/processes.ts'

const engines = [
  {
    name: 'WebKit',
    launch: openWebKit,
    isHere: hasTool('webkit2gtk-driver', 'which', ['WebKitWebDriver', 'xvfb-run']),
  },
  { name: 'Firefox', launch: openFirefox, isHere: hasTool('firefox-esr', firefoxCommand, ['--version']) },
]
const bidButton =
  "[...document.querySelectorAll('button:enabled')].find((one) => one.textContent.includes('Place bid'))"

for (const { name, launch, isHere } of engines)
  test.runIf(isHere)(`a guest places a bid in ${name}`, { timeout: 300_000 }, async () => {
    const dataDir = temporaryFolder()
    const home = temporaryFolder()
    const house = await startHouse({ dataDir })
    onTestFinished(async () => {
      await house.stop()
      for (const folder of [dataDir, home]) removeFolder(folder)
    })
    const operator = houseHttp(house.url, house.operatorToken())
    const { id } = await operator.createAuction({ title: 'Vase', openingBid: 1_000, durationMs: 3_600_000 })
    const { token } = await houseHttp(house.url).registerBuyer({ name: 'Ana' })
    const browser = await launch(home, onTestFinished)
    const waitFor = (condition: string) =>
      until(condition, async () => (await browser.evaluate(`Boolean(${condition})`)) === true, 60_000)
    await browser.open(`${house.url}/#/sign-in/${token}`)
    await waitFor("!document.getElementById('not-started')")
    await browser.evaluate(`location.hash = '#/auction/${id}'`)
    await waitFor(bidButton)
    // The check and the click are one step, because the button waits whenever the loading page moves it.
    await waitFor(
      `${bidButton}.getAttribute('aria-disabled') === 'false' && ${bidButton}.dispatchEvent(new MouseEvent('click', { cancelable: true }))`,
    )
    await expect.poll(async () => (await operator.auction(id)).bidCount, { timeout: 60_000 }).toBe(1)
    await waitFor("document.querySelector('[data-own=winning], [data-own=true]')")
    await browser.open(`${house.url}/?martillo.language=es#/auction/${id}`)
    await waitFor(
      "document.documentElement.lang === 'es' && document.querySelector('[data-own=winning], [data-own=true]')",
    )
  })
