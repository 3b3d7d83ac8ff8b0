/**
 * What sellers, buyers and operators do in Chromium, all behind a path prefix.
 *
 * No page may raise an error, break its Content-Security-Policy, or ask for anything outside the prefix.
 */
import { createECDH, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type IncomingHttpHeaders, type Server } from 'node:http'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import Provider from 'oidc-provider'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { prefixProxy } from '../support/prefix-proxy.ts'
import {
  freePort,
  type House,
  removeFolder,
  root,
  startHouse,
  temporaryFolder,
  until,
} from '../support/processes.ts'
import { addLots, sampleLot, screens, tokenFor } from './views.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
const complaints: string[] = []
/** The webhooks and push messages that the receiver got, and the status that it responds with. */
const posts: { path: string; headers: IncomingHttpHeaders; body: Buffer }[] = []
let receiverStatus = 201
const servers: Pick<Server, 'close'>[] = []
let url = ''
let issuer = ''
let receiver = ''
let start: () => Promise<House>
let proxy: Awaited<ReturnType<typeof prefixProxy>>
let house: House
let http: HouseHttp
let browser: Browser

async function serve(server: Server): Promise<string> {
  const port = await freePort()
  servers.push(server)
  await once(server.listen(port, '127.0.0.1'), 'listening')
  return `http://127.0.0.1:${port}`
}

beforeAll(async () => {
  if (!here) return
  const port = await freePort()
  proxy = await prefixProxy('/shop/live', port)
  url = proxy.url
  receiver = await serve(
    createServer((request, answer) => {
      void buffer(request).then((body) => {
        posts.push({ path: request.url ?? '', headers: request.headers, body })
        answer.writeHead(receiverStatus).end()
      })
    }),
  )
  const identities = createServer()
  issuer = await serve(identities)
  const provider = new Provider(issuer, {
    clients: [{ client_id: 'house', client_secret: 'secret', redirect_uris: [`${url}/`] }],
    claims: { openid: ['sub', 'roles', 'name'] },
    findAccount: (_, sub) => ({
      accountId: sub,
      claims: () => ({ sub, name: 'Olga', roles: ['bidder', 'operator'] }),
    }),
  })
  identities.on('request', provider.callback())
  const env = {
    MARTILLO_PUBLIC_URL: url,
    MARTILLO_TOKEN_ISSUER: issuer,
    MARTILLO_OIDC_CLIENT_ID: 'house',
    MARTILLO_OIDC_CLIENT_SECRET: 'secret',
    MARTILLO_PUSH_CONTACT: 'mailto:ops@example.com',
    MARTILLO_PUSH_HOSTS: new URL(receiver).host,
  }
  start = () => startHouse({ dataDir, port, env })
  house = await start()
  http = houseHttp(house.url, house.operatorToken(), 5)
  browser = await openChromium()
})
afterEach(async () => {
  for (const context of browser?.contexts() ?? []) await context.close()
  expect(complaints.splice(0)).toEqual([])
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  for (const server of [proxy, ...servers]) server?.close()
  removeFolder(dataDir)
})

async function open(
  address: string,
  token?: string,
  options: Parameters<Browser['newPage']>[0] = {},
): Promise<Page> {
  const page = await browser.newPage({ reducedMotion: 'reduce', ...options })
  page.setDefaultTimeout(60_000)
  await page.addInitScript(
    "addEventListener('securitypolicyviolation', (event) => reportError(new Error(event.violatedDirective)))",
  )
  page.on('pageerror', (error) => complaints.push(String(error)))
  page.on('request', (request) => {
    const isOfProvider = [page, request].some((one) => one.url().startsWith(issuer))
    if (!isOfProvider && /^http/.test(request.url()) && !request.url().startsWith(`${url}/`))
      complaints.push(request.url())
  })
  if (token !== undefined) {
    await page.goto(`${url}/#/sign-in/${token}`)
    // The confirmation toast can disappear before a busy machine sees it.
    await page.locator('.account-link', { hasNotText: /Sign in|Entrar/ }).waitFor()
  }
  await page.goto(`${url}/${address}`)
  return page
}

type Locator = ReturnType<Page['locator']>
const buttonOf = (within: Page | Locator, name: string | RegExp) =>
  within.getByRole('button', { name, exact: true })
const panelOf = (page: Page, name: string) => page.getByRole('region', { name, exact: true })
const sees = (within: Page | Locator, text: string | RegExp) =>
  within.getByText(text).filter({ visible: true }).first().waitFor()
const tokenIn = (page: Page) =>
  page.evaluate<string | undefined>("JSON.parse(localStorage['martillo.identity:/shop/live'] ?? '{}').token")

test.runIf(here)('a seller runs a sale with pictures, on a phone, in Spanish', async () => {
  const phone = { locale: 'es-PE', viewport: screens.phone, isMobile: true, hasTouch: true }
  const page = await open('#/office/new-sale', await tokenFor(house, 'sara', 'seller'), phone)
  await page.getByLabel('Título').fill('Relojes')
  await page.getByText('Más opciones').tap()
  await page.getByLabel('Comisión del comprador').fill('20')
  await page.getByLabel('Aprobar a cada postor').check()
  await buttonOf(page, 'Crear remate').tap()
  await buttonOf(page, 'Publicar').tap()
  await buttonOf(page, 'Publicar ahora').tap()
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  const id = page.url().split('/').at(-1) as SaleId
  async function openPage(name: string): Promise<void> {
    await buttonOf(page, /^Menú: /).tap()
    await page.getByRole('dialog').getByRole('link', { name, exact: true }).tap()
  }
  await openPage('Catálogo')
  const photo = (name: string, side: number) => ({
    name,
    mimeType: 'image/png',
    buffer: readFileSync(join(root, `clients/web/public/icon-${side}.png`)),
  })
  await page.getByLabel('Fotos', { exact: true }).setInputFiles([photo('1.png', 512), photo('1_2.png', 192)])
  const buffer = Buffer.from('lot,title,opening\n1,Reloj,100\n2,Globo,50\n3,Jarrón,5')
  await page
    .getByLabel('Archivo del catálogo')
    .setInputFiles({ name: 'lots.csv', mimeType: 'text/csv', buffer })
  await buttonOf(page, 'Revisar los cambios').tap()
  await buttonOf(page, 'Importar').tap()
  await sees(page, 'Añadidos: 3.')
  const auctionId = lotIdOf(id, '1')

  const ann = houseHttp(house.url, await tokenFor(house, 'ann', 'bidder'))
  const { bidderId } = await ann.enterSale(id)
  await apiOf(http).admitBidder({ id, body: { bidderId, status: 'waiting', limit: 50_000 } })
  await openPage('Invitados')
  await buttonOf(page, 'Aprobar ann').tap()
  await expect
    .poll(() => ann.paddle(id), { timeout: 60_000 })
    .toMatchObject({ status: 'approved', limit: 50_000 })
  await openPage('Catálogo')
  await buttonOf(page, 'Más acciones para Lote 3').tap()
  await buttonOf(page, /^Retirar/).tap()
  await buttonOf(page.getByRole('dialog'), 'Retirar').tap()
  await page.locator('[data-status=cancelled]').waitFor()
  await ann.placeBid({ auctionId, amount: 10_000 })
  await http.manage(auctionId, 'close')
  await openPage('Resultados')
  await sees(panelOf(page, 'Resultados'), '120.00')

  await page.goto(`${url}/share/${auctionId}`)
  await page.getByRole('link', { name: 'Foto 2 de 2' }).tap()
  await buttonOf(page, 'Foto siguiente').tap()
  await buttonOf(page, 'Ampliar').tap()
  const picture = "document.querySelector('.gallery img')"
  await until('it is loaded and zoomed', () =>
    page.evaluate(`${picture}.naturalWidth === 512 && ${picture}.width > innerWidth`),
  )
})

test.runIf(here)('a whole purchase by keyboard alone', async () => {
  const { id } = await apiOf(http).createSale({ body: { title: 'Keys' } })
  await addLots(http, id, 25)
  const page = await open('#/sales')
  async function reach(target: Locator, keys = '\n'): Promise<void> {
    await target.waitFor()
    for (let presses = 0; (await target.and(page.locator(':focus-visible')).count()) === 0; presses++) {
      expect(presses, `Tab reaches ${target}`).toBeLessThan(100)
      await page.keyboard.press('Tab')
    }
    await page.keyboard.type(keys)
  }
  await reach(page.getByText('Skip to content'))
  await reach(page.getByRole('link', { name: 'Keys' }))
  // The last row does not exist until the focus comes near it.
  await reach(page.locator('[aria-posinset="1"] a'), '')
  for (let row = 2; row <= 25; row++) {
    await page.locator(`[aria-posinset="${row}"] a`).first().waitFor({ state: 'attached' })
    // The first stop is the card's star.
    await page.keyboard.press('Tab')
    await page.keyboard.press('Tab')
  }
  await page.keyboard.press('Enter')
  await sees(page, 'Copy link')
  await reach(page.locator('#bid-amount'), '150\n')
  await reach(page.getByLabel('Your name'), 'Kim\n')
  await sees(page, 'You are in the lead with a maximum of $150.')
  await http.manage(lotIdOf(id, '25'), 'close')
  await sees(page, 'You won this lot')
  await reach(page.getByRole('link', { name: 'My bids' }))
  await sees(page.getByRole('region', { name: 'Your bill' }), '$100')
})

test.runIf(here)('a long catalogue keeps its filters and its place; a lot is watched', async () => {
  const { id } = await apiOf(http).createSale({ body: { title: 'Many' } })
  await addLots(http, id, 400)
  const page = await open(`#/sale/${id}`)
  await page.locator('[aria-setsize="400"]').first().waitFor()
  await expect.poll(() => page.locator('.lot-card').count()).toBeLessThan(50)
  const duration = "getComputedStyle(document.querySelector('.virtual-list')).transitionDuration"
  expect(await page.evaluate(duration), 'its height is measured as soon as it is set').toBe('0s')
  await page.getByLabel('Search the lots').fill('SAXON')
  await page.reload()
  await page.locator('[aria-setsize="100"]').first().waitFor()
  await page.keyboard.press('End')
  const last = page.getByRole('link', { name: 'Lot 400' })
  await last.click()
  await buttonOf(page, 'Watch').click()
  await page.goBack()
  await last.waitFor()
  await page.goto(`${url}/#/sale/${id}?tag=vase&max=199`)
  await sees(page, 'No lots match.')
  await page.getByLabel('Estimate up to').fill('200')
  await page.locator('[aria-setsize="100"]').first().waitFor()
  await page.goto(`${url}/#/watching`)
  await sees(page.locator('.lot-card'), 'A Saxon violin')
})

test.runIf(here)(
  'SIGNIN1 an operator signs in once, gives a link, revokes it, and changes a setting',
  async () => {
    const { code } = await apiOf(http).createSignInCode()
    const page = await open('#/house', code)
    const other = await open(`#/sign-in/${code}`)
    await sees(other, 'This sign-in link has expired')
    await page.getByRole('region', { name: 'Sign-in links' }).getByLabel('Account name').fill('clerk')
    await buttonOf(page, 'Create link').click()
    await sees(page, 'Valid until')
    await other.goto(await page.getByLabel('Link', { exact: true }).inputValue())
    await other.getByRole('link', { name: 'Office' }).click()
    await sees(other, 'Set up your first sale')
    await page.getByRole('region', { name: 'Revoke access' }).getByLabel('Account name').fill('clerk')
    await page.keyboard.press('Enter')
    await buttonOf(page.getByRole('dialog'), 'Revoke').click()
    await sees(other, 'Sign in to see this page')
    const { settings } = await apiOf(http).configureHouse({ body: { outageExtensionMinMs: 7_000 } })
    await page.getByLabel('Archive ended lots').fill('9')
    await buttonOf(page, 'Save').click()
    await sees(page, 'Saved.')
    expect((await apiOf(http).showHouse()).settings).toEqual({ ...settings, archiveAfterMs: 9 * 86_400_000 })
  },
)

test.runIf(here)('NAMED1 revoking an address also ends a token that was issued to it', async () => {
  const email = 'eva@example.org'
  const seller = await http.issueToken({ subject: email, roles: ['seller'] })
  const buyer = await http.registerBuyer({ name: 'Eva Lund', email })
  const page = await open('#/house', (await apiOf(http).createSignInCode()).code)

  await page.getByRole('region', { name: 'Revoke access' }).getByLabel('Account name').fill(email)
  await page.keyboard.press('Enter')
  await buttonOf(page.getByRole('dialog'), 'Revoke').click()
  await sees(page, 'Eva Lund is signed out everywhere.')

  for (const { token } of [seller, buyer]) {
    const response = await fetch(`${house.url}/sales`, { headers: { authorization: `Bearer ${token}` } })
    expect(response.status).toBe(401)
  }
})

test.runIf(here)('guests see no token or shell command, and staff can still paste a token', async () => {
  const page = await open('#/sell')
  const technicalTexts = page
    .locator('main')
    .getByText(/token|martillo/i)
    .filter({ visible: true })
  await sees(page, 'This page is for sellers.')
  // The site has no name yet, so a page for staff tells its owner how to get in.
  await expect.poll(() => technicalTexts.allTextContents()).toEqual([expect.stringMatching(/^If you run/)])
  await page.getByRole('link', { name: 'Sign in' }).click()
  await page.getByLabel('Your name').waitFor()
  await expect.poll(() => technicalTexts.allTextContents()).toEqual([])
  await page.getByText('Staff sign-in').click()
  await page.getByLabel('Token').fill(await tokenFor(house, 'sam', 'seller'))
  await buttonOf(page, 'Sign in').click()
  await sees(page, 'Signed in as sam.')
})

test.runIf(here)(
  'SIGNIN2 single sign-on gives mapped roles only, and refuses a forged or repeated response',
  async () => {
    const page = await open('#/sales')
    // The provider's own pages ask for a web font.
    await page.route(/^https:/, (route) => route.abort())
    await page.locator('.account-link').click()
    await buttonOf(page, 'Continue to your provider').click()
    await page.locator('[name=login]').fill('olga')
    await page.locator('[name=password]').fill('any')
    await page.keyboard.press('Enter')
    const finishing = page.waitForRequest(/oidc\/finish/)
    await buttonOf(page, 'Continue').click()
    await page.waitForURL(`${url}/#/sales`)
    const claims = JSON.parse(Buffer.from((await tokenIn(page))?.split('.')[1] ?? '', 'base64url').toString())
    expect(claims).toMatchObject({ sub: 'ext:olga', roles: ['bidder'] })

    const outcomeOf = (response: Parameters<HouseHttp['finishOidc']>[0]) =>
      http.finishOidc(response).then(
        ({ name }) => name,
        ({ problem }) => problem.code,
      )
    for (const forged of ['state', 'nonce', 'verifier', 'nothing']) {
      const started = await http.startOidc()
      const query = new URL((await page.request.get(started.url)).url()).search
      expect(await outcomeOf({ ...started, query, [forged]: 'x'.repeat(43) }), forged).toBe(
        forged === 'nothing' ? 'Olga' : 'token_invalid',
      )
    }
    expect(await outcomeOf((await finishing).postDataJSON())).toBe('token_invalid')
  },
)

test.runIf(here)(
  'OFFICE4 a buyer adds a webhook and an interest, sees a match and stops alerts; an operator retries what failed',
  async () => {
    const { id, token } = await http.registerBuyer({ name: 'Wim' })
    const page = await open('#/account', token)
    await page.getByText('Webhooks').click()
    await page.getByLabel('Address', { exact: true }).fill(`${receiver}/hook`)
    await buttonOf(page, 'Add webhook').click()
    await sees(page, 'Signing secret')
    await page.getByLabel('Interests').fill('maps')
    await buttonOf(page, 'Save').click()
    await sees(page, 'Saved.')
    receiverStatus = 410
    await http.createAuction({ ...sampleLot(1), title: 'A sea chart', tags: ['maps'] })
    await until('it is given up', async () => (await apiOf(http).listDeadLetters()).letters.length === 1)
    receiverStatus = 201
    const office = await open('#/house', house.operatorToken())
    await buttonOf(office, /^Try again/).click()
    await sees(office, 'No failed notifications.')
    expect(String(posts.at(-1)?.body)).toContain('NEW_AUCTION')

    await page.getByRole('region', { name: 'New for your interests' }).getByText('A sea chart').waitFor()
    await buttonOf(page, 'Stop alerts of matching auctions').click()
    await sees(page, 'Matches appear only on this page')
    expect(await http.buyer(id)).not.toHaveProperty('interestNotices')
  },
)

test.runIf(here)(
  'PUSH1, PUSH2 a bidder who is outbid gets an encrypted push message, which the worker shows',
  async () => {
    const { id: buyerId, token } = await http.registerBuyer({ name: 'Pia' })
    const page = await open('#/account', token, { permissions: ['notifications'] })
    const privateKey = createECDH('prime256v1')
    const keys = { p256dh: privateKey.generateKeys('base64url'), auth: randomBytes(16).toString('base64url') }
    // A real subscription needs the browser vendor's service. The receiver stands in for it.
    await page.evaluate(`{
    const json = ${JSON.stringify({ endpoint: `${receiver}/push`, keys })}
    let held = null
    PushManager.prototype.getSubscription = async () => held
    PushManager.prototype.subscribe = async () => (held = { ...json, toJSON: () => json, unsubscribe: () => (held = null) })
    undefined
  }`)
    const working = page.context().waitForEvent('serviceworker')
    await buttonOf(page, 'Turn on notifications').click()
    await buttonOf(page, 'Turn off notifications').waitFor()
    posts.length = 0
    const { id: auctionId, title } = await http.createAuction(sampleLot(2))
    await houseHttp(house.url, token).placeBid({ auctionId, amount: 10_000 })
    await houseHttp(house.url, await tokenFor(house, 'bob', 'bidder')).placeBid({ auctionId, amount: 20_000 })
    await until('it is posted', () => posts.length > 0)
    const authorization = expect.stringContaining(`k=${(await http.pushKey()).publicKey}`)
    expect(posts).toMatchObject([{ path: '/push', headers: { authorization } }])
    const { decrypt } = createRequire(import.meta.url)('http_ece')
    const data = String(decrypt(posts[0]?.body, { version: 'aes128gcm', privateKey, authSecret: keys.auth }))
    const shown = await (await working).evaluate(`new Promise((resolve) => {
    registration.showNotification = (...given) => resolve(given)
    dispatchEvent(new PushEvent('push', ${JSON.stringify({ data })}))
  })`)
    expect(shown).toMatchObject(['You have been outbid', { body: title, tag: auctionId }])
    await buttonOf(page, 'Sign out on this device').click()
    await buttonOf(page.getByRole('dialog'), 'Sign out').click()
    await until('it is removed', async () => (await http.endpoints(buyerId)).endpoints.length === 0)
  },
)

test.runIf(here)(
  'CLIENT8 three bidders fight over one lot while its server is killed and comes back',
  async () => {
    const { id } = await http.createAuction(sampleLot(3))
    const pages: Page[] = []
    for (const name of ['ann', 'bob', 'cy'])
      pages.push(await open(`#/auction/${id}`, await tokenFor(house, name, 'bidder')))
    let amount = 100
    async function bid(page: Page, meanwhile = async () => {}): Promise<void> {
      amount += 10
      await page.locator('#bid-amount').fill(String(amount))
      await buttonOf(page, 'Place bid').click()
      await meanwhile()
      await sees(page, `You are in the lead with a maximum of $${amount}.`)
    }
    for (const page of pages) await bid(page)
    // This bid is unanswered when the server dies.
    house.process.kill('SIGSTOP')
    await bid(pages[0] as Page, async () => {
      await house.stop('SIGKILL')
      for (const page of pages) await sees(page, 'Out of date')
      house = await start()
    }).finally(() => house.process.kill('SIGCONT'))
    for (const page of pages.slice(1)) await bid(page)
    expect(await http.manage(id, 'close')).toMatchObject({ bidCount: 6, hammerPrice: 15_250 })
    for (const [at, page] of pages.entries()) {
      await sees(page, 'Sold for')
      await expect.poll(() => page.locator('.history-row').count()).toBe(6)
      await expect.poll(() => page.getByText('You won this lot').isVisible()).toBe(at === 2)
    }
  },
)

test.runIf(here)('a buyer bids for several units, and is asked before a large jump', async () => {
  const { id } = await http.createAuction({
    ...sampleLot(1),
    format: 'multi_unit',
    formatTerms: { quantity: 5 },
  })
  const page = await open(`#/auction/${id}`, await tokenFor(house, 'ann', 'bidder'))
  const own = panelOf(page, 'Your bids')
  async function bid(quantity: string, price: string): Promise<void> {
    await page.getByLabel('Units').fill(quantity)
    await page.locator('#bid-amount').fill(price)
    await buttonOf(page, /sealed bid/).click()
  }
  await bid('5', '1200')
  await buttonOf(page, 'Go back').click()
  await bid('5', '120')
  await sees(own, '5 × $120')
  await bid('2', '130')
  await buttonOf(own, 'Withdraw $130').click()
  await own.getByText('2 ×').waitFor({ state: 'detached' })
  expect((await http.manage(id, 'close')).allocations).toMatchObject([{ quantity: 5, total: 60_000 }])
})
