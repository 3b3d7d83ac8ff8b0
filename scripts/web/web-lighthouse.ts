/**
 * `npm run tool -- web:lighthouse`: Lighthouse on the list, a catalogue and a lot.
 *
 * Invariant: it uses Lighthouse's defaults (a slow phone on 4G, empty cache) and judges the median of three runs.
 * Source: docs/internals/checks.md, "Web pages".
 */
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { apiOf } from '../../clients/core/api/index.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { addLots, tokenFor } from '../../tests/browser/views.ts'
import { houseHttp } from '../../tests/support/bidder.ts'
import { freePort } from '../../tests/support/processes.ts'
import { check, onStage, outputFolder } from './stage.ts'

const scoreMin = 95
const categories = ['performance', 'accessibility', 'best-practices', 'seo']
const port = await freePort()

/** Returns a score out of 100 for each category. scripts/tool.mjs installs the command. */
async function scorePage(url: string, reportFile: string): Promise<number[]> {
  const output = ['--output=json', `--output-path=${reportFile}`, '--quiet', '--no-enable-error-reporting']
  await promisify(execFile)('lighthouse', [url, `--port=${port}`, ...output])

  const report = JSON.parse(readFileSync(reportFile, 'utf8'))
  return categories.map((category) => Math.round(100 * (report.categories[category]?.score ?? 0)))
}

await onStage({ browser: [`--remote-debugging-port=${port}`] }, async (house) => {
  const folder = outputFolder('lighthouse')
  const http = houseHttp(house.url, house.operatorToken())
  const { id } = await apiOf(http).createSale({ body: { title: 'Spring sale', place: 'Lima' } })
  await addLots(http, id, 40)
  const auctionId = lotIdOf(id, '1')
  for (const amount of [12_000, 15_000, 18_000]) {
    const bidder = houseHttp(house.url, await tokenFor(house, `bidder-${amount}`, 'bidder'))
    await bidder.enterSale(id)
    await bidder.placeBid({ auctionId, amount })
  }
  for (const [name, address] of Object.entries({
    list: '',
    catalogue: `sale/${id}`,
    lot: `auction/${auctionId}`,
  })) {
    const runs: number[][] = []
    for (const run of [1, 2, 3]) {
      runs.push(await scorePage(`${house.url}/#/${address}`, join(folder, `${name}-${run}.json`)))
    }
    const medians = categories.map(
      (_, at) => runs.map((scores) => scores[at] ?? 0).sort((a, b) => a - b)[1] ?? 0,
    )
    check(
      Math.min(...medians) >= scoreMin,
      `${name}: ${categories.map((category, at) => `${category} ${medians[at]}`).join(', ')}`,
    )
  }
  console.log(`reports are in ${folder}`)
})
