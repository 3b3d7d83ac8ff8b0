import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'

const folder = fileURLToPath(new URL('../../clients/web', import.meta.url))
const pages = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .filter((name) => /(?<!\.test)\.tsx?$/.test(name))
  .map((name) => ({ name, source: readFileSync(join(folder, name), 'utf8') }))

test('TIMES2: pages format a bid with `bidMoney`, which adds the total of a lot with a multiplier', () => {
  const plain = pages.filter(({ source }) =>
    /\b(money|shortMoney)\([\w.?]*(askingBid|openingBid|maxBid|buyNow)\b/.test(source),
  )
  expect(plain.map(({ name }) => name)).toEqual([])
})

test('TIMES2: every control that bids shows the total and names the multiplier', () => {
  const controls = pages.filter(({ source }) =>
    /\b(placeBid|session\.buyNow|placeFloorBid|enterWrittenBid|enterPaperResult)\(/.test(source),
  )
  const unaware = controls.filter(
    ({ source }) => !/[bB]idMoney\(/.test(source) || !source.includes('pickMultiplier('),
  )

  expect(controls.length).toBeGreaterThan(5)
  expect(unaware.map(({ name }) => name)).toEqual([])
})
