/** The pages on older phones and in restrictive browsers. Chromium plays their part, with features taken away. */
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { startVideoSource } from '../support/video-source.ts'
import { screens } from './views.ts'

/** Swagger UI draws the API reference, which is for programmers. */
const scripts = readdirSync('dist/web', { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.js') && !name.includes('swagger'))
  .map((name) => `dist/web/${name}`)

/** The features that clients/web/base/old-browsers.ts adds, by their names in es-check. */
const provided =
  'ArrayPrototypeAt,ObjectHasOwn,ArrayFindLast,ArrayFindLastIndex,ArrayToSorted,ArrayToReversed,ArrayToSpliced,ArrayWith'

/**
 * Preact's signals and hls.js work without the first two. Safari has top-level await, but fails if a second module imports
 * one that is still waiting. Ours have finished before a page is imported, which other-browsers.test.ts tries in Spanish.
 * The library that creates a backup key checks for `Uint8Array.fromHex` before it uses it, and zip.js for `Symbol.asyncDispose`.
 */
const harmless = 'SymbolDispose,SymbolAsyncDispose,SharedArrayBuffer,TopLevelAwait,Uint8ArrayFromHex'

test('the bundle uses only JavaScript that iOS 15 and Chrome 100 have', () => {
  const browsers = '--browserslistQuery=ios_saf 15.0-15.1, chrome 100'
  const args = [
    'checkBrowser',
    ...scripts,
    '--module',
    '--checkFeatures',
    browsers,
    `--ignore=${provided},${harmless}`,
  ]
  const { status, stdout, stderr } = spawnSync('node_modules/.bin/es-check', args, { encoding: 'utf8' })
  expect(status, stdout + stderr).toBe(0)
})

test('the bundle has no newer web API, which es-check does not look for', () => {
  const newer =
    /URL\.parse\(|AbortSignal\.(any|timeout)\(|\.throwIfAborted\(|\.requestSubmit\(|\.(show|toggle)Popover\(/g
  const found = scripts.flatMap(
    (path) =>
      readFileSync(path, 'utf8')
        .match(newer)
        ?.map((text) => `${path}: ${text}`) ?? [],
  )
  expect(found).toEqual([])
})

test('no script has a lookbehind, which iOS cannot parse before 16.4', () => {
  expect(scripts.filter((path) => /\(\?<[=!]/.test(readFileSync(path, 'utf8')))).toEqual([])
})

const takeFeaturesAway = `
  for (const name of ['at', 'findLast', 'findLastIndex', 'toSorted', 'toReversed', 'toSpliced', 'with']) delete Array.prototype[name]
  delete String.prototype.at
  delete Object.hasOwn
  delete URL.canParse
  delete Intl.supportedValuesOf
  for (const name of ['localStorage', 'sessionStorage'])
    Object.defineProperty(window, name, { get() { throw new DOMException('Access is denied', 'SecurityError') } })`

describe.runIf(hasChromium())('in a browser', () => {
  const dataDir = temporaryFolder()
  let house: House
  let browser: Browser
  beforeAll(async () => {
    ;[house, browser] = await Promise.all([startHouse({ dataDir }), openChromium()])
  })
  afterEach(async () => {
    for (const context of browser.contexts()) await context.close()
  })
  afterAll(async () => {
    await browser?.close()
    await house?.stop()
    removeFolder(dataDir)
  })

  async function openPhone(): Promise<Page> {
    const page = await browser.newPage({ viewport: screens.phone, reducedMotion: 'reduce', locale: 'en-US' })
    page.setDefaultTimeout(60_000)
    return page
  }
  const operator = () => houseHttp(house.url, house.operatorToken())

  test('a guest bids without storage and without the newer built-ins', async () => {
    const { id } = await operator().createAuction({ title: 'Vase', openingBid: 1_000, durationMs: 3_600_000 })
    const { token } = await houseHttp(house.url).registerBuyer({ name: 'Ana' })
    const page = await openPhone()
    const errors: string[] = []
    page.on('pageerror', (error) => errors.push(String(error)))
    await page.addInitScript(takeFeaturesAway)
    await page.goto(`${house.url}/#/sign-in/${token}`)
    await page.getByText('You are signed in.').waitFor()
    await page.evaluate(`location.hash = '#/auction/${id}'`)
    await page.getByRole('button', { name: 'Place bid' }).click()
    await expect.poll(async () => (await operator().auction(id)).bidCount, { timeout: 30_000 }).toBe(1)
    await page.getByRole('button', { name: 'Español' }).click()
    await page.locator('html[lang=es]').waitFor()
    expect(errors).toEqual([])
  })

  test.each([
    ['first', 'This page could not be loaded.'],
    ['bidder-pages', 'This part of the page could not be loaded.'],
  ])('the page says so if the script "%s" cannot run', async (name, message) => {
    const page = await openPhone()
    await page.route(`**/assets/${name}-*.js`, (route) =>
      route.fulfill({ contentType: 'text/javascript', body: '(' }),
    )
    await page.goto(house.url)
    await expect.poll(() => page.getByText(message).isVisible(), { timeout: 30_000 }).toBe(true)
  })

  test('the sale form plays a stream that redirects to another host, and recognises a YouTube page', async () => {
    const page = await openPhone()
    const video = await startVideoSource(page)
    try {
      await apiOf(operator()).createSale({ body: { title: 'Autumn' } })
      await page.goto(`${house.url}/#/sign-in/${house.operatorToken()}`)
      await page.getByText('You are signed in.').waitFor()
      await page.evaluate("location.hash = '#/office/new-sale'")
      await page.getByLabel('Live auction').check()
      await page.getByText('More options').click()
      await page.getByLabel('Video address').fill('https://www.youtube.com/watch?v=abc')
      await page.getByText('This is the address of a web page').waitFor()
      await page.getByLabel('Video address').fill(video.movedUrl)
      await page.getByRole('button', { name: 'Test the video' }).click()
      await page.locator('.video').scrollIntoViewIfNeeded()
      await expect
        .poll(() => page.locator('.video').getAttribute('data-state'), { timeout: 60_000 })
        .toBe('playing')
    } finally {
      video.close()
    }
  })
})
