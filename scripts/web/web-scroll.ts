/**
 * `npm run tool -- web:scroll`: scrolls a catalogue of 10,000 lots and times every frame.
 *
 * It scrolls as a wheel does, then to the end as a dragged scroll bar does, which replaces every row in every frame.
 * Invariant: it fails if the wheel uncovers a gap, or the last lot is not reached. Source: docs/internals/checks.md, "Web pages".
 */

import { apiOf } from '../../clients/core/api/index.ts'
import { addLots, screens } from '../../tests/browser/views.ts'
import { houseHttp } from '../../tests/support/bidder.ts'
import { check, onStage } from './stage.ts'
import { checkTasks, longMs } from './trace.ts'

const lots = 10_000

const scrolling = `(async () => {
  const list = document.querySelector('.virtual-list')
  const frame = () => new Promise(requestAnimationFrame)
  list.scrollIntoView()
  const x = list.getBoundingClientRect().left + 50
  const wheel = 40
  const settle = async () => { for (let left = 15; left > 0; left -= 1) await frame() }
  const steps = [...Array(200).fill(wheel), ...Array(100).fill(list.offsetHeight / 100)]
  const seen = { frames: steps.length, longestMs: 0, gaps: 0, rows: 0 }
  await settle()
  let last = await frame()
  for (const step of steps) {
    scrollBy(0, step)
    const now = await frame()
    seen.longestMs = Math.max(seen.longestMs, now - last)
    seen.rows = Math.max(seen.rows, list.children.length)
    if (step === wheel && ![100, 130].some((up) => document.elementFromPoint(x, innerHeight - up).closest('li'))) seen.gaps += 1
    last = now
  }
  await settle()
  return seen
})()`

await onStage({}, async (house, browser) => {
  const http = houseHttp(house.url, house.operatorToken())
  const { id } = await apiOf(http).createSale({ body: { title: 'A very large sale' } })
  await addLots(http, id, lots)
  for (const [screen, viewport] of Object.entries(screens)) {
    const page = await browser.newPage({ viewport })
    const startMs = performance.now()
    await page.goto(`${house.url}/#/sale/${id}`)
    await page.locator(`[aria-setsize="${lots}"]`).first().waitFor({ timeout: 120_000 })
    console.log(`${screen}: ${lots} lots loaded in ${((performance.now() - startMs) / 1_000).toFixed(1)} s`)
    await checkTasks(browser, page, async () => {
      const { frames, gaps, longestMs, rows } =
        await page.evaluate<Record<'frames' | 'gaps' | 'longestMs' | 'rows', number>>(scrolling)
      check(
        Math.round(longestMs) <= longMs,
        `${frames} frames, the longest ${longestMs.toFixed(0)} ms (limit ${longMs})`,
      )
      check(gaps === 0, `${gaps} frames with a gap under the wheel; at most ${rows} rows in the page`)
    })
    check(await page.locator(`[aria-posinset="${lots}"]`).isVisible(), 'the last lot is reached')
    await page.close()
  }
})
