/**
 * `npm run tool -- web:hot`: one lot's page under 200 bids a second, for a minute.
 *
 * Invariant: it fails unless the rate was reached and the page shows the last price. Memory is compared after garbage
 * collection, from the moment when the page's history is full. Source: docs/internals/checks.md, "Web pages".
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { sampleLot, screens, tokenFor } from '../../tests/browser/views.ts'
import { houseHttp, openSession } from '../../tests/support/bidder.ts'
import { check, onStage } from './stage.ts'
import { checkTasks } from './trace.ts'

const bidsPerSecond = 200
const warmUpSeconds = 15
const seconds = 60
const growthBytesMax = 1_000_000

await onStage({}, async (house, browser) => {
  const http = houseHttp(house.url, house.operatorToken())
  const { id: auctionId } = await http.createAuction({ ...sampleLot(1), increments: [{ from: 0, step: 1 }] })
  const tokens = await Promise.all(['ann', 'bob', 'cy', 'di'].map((name) => tokenFor(house, name, 'bidder')))
  const sessions = tokens.map((token) => openSession(house.url, token, 'json'))
  const page = await browser.newPage({ viewport: screens.desktop })
  await page.goto(`${house.url}/#/sign-in/${await tokenFor(house, 'eve', 'bidder')}`)
  await page.goto(`${house.url}/#/auction/${auctionId}`)
  await page.locator('#bid-amount').waitFor()
  const devtools = await page.context().newCDPSession(page)
  async function memory() {
    await devtools.send('HeapProfiler.collectGarbage')
    return {
      ...(await devtools.send('Runtime.getHeapUsage')),
      ...(await devtools.send('Memory.getDOMCounters')),
    }
  }

  let amount = 10_000
  /**
   * Resolves with the accepted bids per second. Bids that arrive out of order are refused, so extra ones are
   * sent.
   */
  async function bid(forSeconds: number): Promise<number> {
    const startMs = performance.now()
    const elapsed = (): number => (performance.now() - startMs) / 1_000
    const answers = []
    let counted = 0
    while (elapsed() < forSeconds) {
      while (counted > elapsed() * bidsPerSecond) await sleep(2)
      counted += 1
      amount += 5
      const answer = sessions[amount % sessions.length]?.placeBid({ auctionId, amount })
      answers.push(answer?.then(({ type }) => type === 'bid_accepted' || counted--))
    }
    await Promise.all(answers)
    return counted / elapsed()
  }

  try {
    await bid(warmUpSeconds)
    const before = await memory()
    await checkTasks(browser, page, async () => {
      const rate = await bid(seconds)
      check(Math.round(rate) >= bidsPerSecond, `${rate.toFixed(1)} accepted bids a second for ${seconds} s`)
    })
    const after = await memory()
    const mb = ({ usedSize }: typeof after): string => (usedSize / 1e6).toFixed(2)
    check(after.usedSize - before.usedSize < growthBytesMax, `heap ${mb(before)} MB, then ${mb(after)} MB`)
    check(after.nodes < 1.2 * before.nodes, `${before.nodes} DOM nodes, then ${after.nodes}`)
    const shown = (await page.locator('.lot-price').textContent()) ?? ''
    check(
      Number(shown.replace(/\D/g, '')) === (await http.auction(auctionId)).price,
      `the last price is shown: ${shown}`,
    )
  } finally {
    for (const session of sessions) session.close()
  }
})
