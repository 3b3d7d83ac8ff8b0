/**
 * A developer adds auctions to a site. The programs that run here are the code blocks of the quick start and the
 * marketplace guide, unchanged. The steps run in order and build on each other.
 */

import { type ChildProcess, spawn } from 'node:child_process'
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Webhook } from 'standardwebhooks'
import { afterAll, beforeAll, describe, expect } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, type Page } from '../support/browser.ts'
import { defineSteps, findButton, installInProject, Journey, waitForText } from '../support/journey.ts'
import { userEnv } from '../support/package.ts'
import {
  collect,
  freePort,
  removeFolder,
  root,
  succeeded,
  temporaryFolder,
  until,
} from '../support/processes.ts'

// In cents. The lot opens at 100.00, and Ada answers her rival with one step of 2.50.
const rivalBid = 14_900
const adaBid = 15_150

function readProgram(guide: string, name: string): string {
  const text = readFileSync(join(root, 'docs/guides', guide), 'utf8')
  return /```js\n(.*?)```/s.exec(text.slice(text.indexOf(`\`${name}\``)))?.[1] ?? ''
}

describe.runIf(hasChromium())('marketplace', () => {
  const installation = temporaryFolder()
  let journey: Journey
  let command = ''
  let site: ChildProcess | undefined
  let payouts: ChildProcess | undefined
  let siteOutput = (): string => ''
  let env: NodeJS.ProcessEnv = userEnv
  let operatorToken = ''
  let auctionId = ''
  let siteUrl = ''
  let ada: Page
  const step = defineSteps(() => journey)

  const start = (...args: string[]) => spawn(process.execPath, args, { cwd: journey.folder, env })
  const run = async (...args: string[]) => succeeded(await collect(start(...args)).exit).stdout
  const issueToken = async (...args: string[]): Promise<string> =>
    JSON.parse(await run(command, 'token', ...args, '--json')).token
  const waitForWebhook = (kind: string) =>
    until(`the site gets ${kind}`, () => siteOutput().includes(`webhook ${kind}`))

  async function readInvoices() {
    const headers = { authorization: `Bearer ${env['MARTILLO_TOKEN']}` }
    const response = await fetch(`${journey.url}/auctions/${auctionId}/invoices`, { headers })
    return ((await response.json()) as { invoices: unknown[] }).invoices
  }

  /** Returns the id of the auction. */
  async function sellFor(seller: string, buyer: string, amount: number): Promise<string> {
    const own = houseHttp(journey.url, await issueToken('--role', 'seller', '--subject', seller))
    const { id } = await own.createAuction({
      title: `A lamp of ${seller}`,
      openingBid: amount,
      durationMs: 3_600_000,
    })
    await houseHttp(journey.url, await issueToken('--role', 'bidder', '--subject', buyer)).placeBid({
      auctionId: id,
      amount,
    })
    await own.manage(id, 'close')
    return id
  }

  async function crashAndRestart(): Promise<void> {
    await journey.killServer()
    await journey.startServer()
  }

  beforeAll(async () => {
    const project = await installInProject(installation)
    command = project.command
    journey = await Journey.open({
      name: 'marketplace',
      command,
      timeZone: 'America/New_York',
      settings: () => ({ MARTILLO_REGISTRATION_OPEN: 'false', MARTILLO_WEBHOOK_PRIVATE_ADDRESSES: 'allow' }),
    })
    symlinkSync(project.modules, join(journey.folder, 'node_modules'))
  }, 900_000)
  afterAll(async () => {
    site?.kill()
    payouts?.kill()
    await journey?.close()
    removeFolder(installation)
  })

  step('1. the installed server starts, and issues a backend’s token', async () => {
    await journey.startServer()
    env = { ...userEnv, MARTILLO_URL: journey.url, PORT: String(await freePort()) }
    operatorToken = await issueToken('--role', 'operator', '--subject', 'owner')
    env['MARTILLO_TOKEN'] = await issueToken('--role', 'backend', '--subject', 'shop')
  })

  step('2. the quick start’s site creates an auction and shows it to its user', async () => {
    writeFileSync(join(journey.folder, 'site.mjs'), readProgram('quick-start.md', 'site.mjs'))
    site = start('site.mjs')
    const { stderr, stdout } = collect(site)
    siteOutput = stdout
    await until('the site listens', () => {
      if (site?.exitCode !== null) throw new Error(`The site exited: ${stderr()}`)
      return stdout().includes('\n')
    })
    ;[, auctionId = '', siteUrl = ''] = /auction (\S+) is at (\S+)/.exec(stdout()) ?? []
    ada = await journey.visit('phone', siteUrl)
    await waitForText(ada, 'A ship’s clock')
    await journey.screenshot(ada, 'page')
  })

  step('2. the user bids, and the site accepts only signed webhooks', async () => {
    await findButton(ada, 'Bid').click()
    await waitForText(ada, 'Your standing: leading')
    const body = JSON.stringify({ data: { kind: 'outbid' } })
    const now = new Date()
    const headers = {
      'webhook-id': 'other',
      'webhook-timestamp': String(Math.floor(now.getTime() / 1_000)),
      'webhook-signature': new Webhook(btoa('another secret')).sign('other', now, body),
    }
    expect((await fetch(`${siteUrl}/webhook`, { method: 'POST', headers, body })).status).toBe(400)
    expect(siteOutput()).not.toContain('outbid')
    await journey.screenshot(ada, 'leading')
  })

  step('2. the server is killed during bidding, and the page follows the next bid', async () => {
    await crashAndRestart()
    const rival = await issueToken('--role', 'bidder', '--subject', 'shop:ben')
    const headers = { authorization: `Bearer ${rival}`, 'content-type': 'application/json' }
    const body = JSON.stringify({ auctionId, amount: rivalBid, kind: 'exact' })
    expect((await fetch(`${journey.url}/bids`, { method: 'POST', headers, body })).ok).toBe(true)
    await waitForText(ada, 'Your standing: outbid')
    await waitForWebhook('outbid shop:ada')
    await findButton(ada, 'Bid').click()
    await waitForText(ada, 'Your standing: leading')
    await journey.screenshot(ada, 'after-restart')
  })

  step('3. the listing is edited and sold, and its invoice is paid once across a crash', async () => {
    writeFileSync(join(journey.folder, 'sell.mjs'), readProgram('marketplace.md', 'sell.mjs'))
    expect(await run('sell.mjs', auctionId)).toBe(`INV-000001: ${adaBid} paid\n`)
    await crashAndRestart()
    expect(await run('sell.mjs', auctionId)).toBe(`INV-000001: ${adaBid} paid\n`)
    expect(await readInvoices()).toMatchObject([
      {
        title: 'A brass ship’s clock',
        bidderId: 'shop:ada',
        total: adaBid,
        paid: adaBid,
        balance: 0,
        status: 'paid',
      },
    ])
    await waitForWebhook('sold shop:ada')
    await waitForText(ada, 'A brass ship’s clock')
    await waitForText(ada, 'Your standing: won')
    await journey.screenshot(ada, 'won')
    await journey.screenshot(await journey.visit('laptop', siteUrl), 'won-laptop')
  })

  step('3. a winner does not pay, the next bidder declines, and the third buys the lot', async () => {
    writeFileSync(
      join(journey.folder, 'second-chance.mjs'),
      readProgram('marketplace.md', 'second-chance.mjs'),
    )
    const backend = apiOf(houseHttp(journey.url, env['MARTILLO_TOKEN']))
    const signIn = async (subject: string) =>
      apiOf(
        houseHttp(journey.url, (await backend.issueToken({ body: { subject, roles: ['bidder'] } })).token),
      )

    async function answer(subject: string, accept: boolean): Promise<void> {
      const user = await signIn(subject)
      const { offers } = await user.listBuyerOffers({ id: subject })
      await user.answerPurchaseOffer({ id: offers[0]?.id ?? '', body: { accept } })
    }

    const { id } = await backend.createAuction({
      body: { title: 'A digger', openingBid: 1_000, durationMs: 3_600_000 },
    })
    for (const [subject, amount] of Object.entries({ 'shop:cy': 2_000, 'shop:di': 3_000, 'shop:ed': 4_000 }))
      await (await signIn(subject)).placeBid({ body: { auctionId: id, amount } })
    await backend.closeAuction({ id })

    expect(await run('second-chance.mjs', id)).toMatch(/^offered to shop:di /)
    await answer('shop:di', false)
    expect(await run('second-chance.mjs', id)).toBe('offered to shop:cy for 1000\n')
    await answer('shop:cy', true)
    await waitForWebhook('sold shop:cy')
    expect(await run('sell.mjs', id)).toMatch(/: 1000 paid\n$/)
  })

  step('4. two sellers are paid less 10%, by a site that only listens, across a crash', async () => {
    env['HOOK_PORT'] = String(await freePort())
    writeFileSync(join(journey.folder, 'payouts.mjs'), readProgram('marketplace.md', 'payouts.mjs'))
    payouts = start('payouts.mjs')
    const { stdout } = collect(payouts)
    const waitForLine = (line: string) => expect.poll(stdout, { timeout: 90_000 }).toContain(`${line}\n`)
    await waitForLine('listening')
    const sold = [await sellFor('shop:sue', 'shop:ada', 20_000), await sellFor('shop:tom', 'shop:ben', 4_550)]
    await waitForLine('invoice_issued shop:tom 4550')
    for (const id of sold) await run('sell.mjs', id)
    await crashAndRestart()
    await waitForLine(`payout_recorded shop:sue ${20_000 - 2_000}`)
    await waitForLine(`payout_recorded shop:tom ${4_550 - 455}`)
  })

  step('4. the office shows the fee, the payouts and the webhook', async () => {
    const office = await journey.visit('laptop', `${journey.url}/#/sign-in/${operatorToken}`)
    await office.locator('a[href="#/office"]').first().waitFor({ state: 'attached' })
    await office.goto(`${journey.url}/#/office/consignors`)
    await office.getByRole('link', { name: 'Marketplace' }).click()
    await office.getByLabel('Percent of the hammer price').fill('12.5')
    await findButton(office, 'Save').click()
    await waitForText(office, 'Saved.')
    await office.getByLabel('Seller', { exact: true }).selectOption('shop:tom')
    await waitForText(office, '$4.55')
    await office.getByLabel('Address', { exact: true }).fill(`http://127.0.0.1:${env['HOOK_PORT']}/`)
    await findButton(office, 'Add webhook').click()
    await office.getByLabel('Signing secret').first().waitFor()
    await journey.screenshot(office, 'sellers')
    for (const path of ['/webhook', `${env['HOOK_PORT']}/`])
      await office.getByRole('button', { name: new RegExp(`^Remove.*${path}`) }).click()
    await waitForText(office, 'are posted to the addresses')
    await office.getByRole('button', { name: /^Statement/ }).click()
    await waitForText(office.getByRole('dialog'), '$40.95')
  })
})
