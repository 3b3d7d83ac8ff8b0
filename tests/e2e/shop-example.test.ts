/** Copies examples/shop, installs the tarball into it, and uses it as its README says. The steps build on each other. */
import { type ChildProcess, spawn } from 'node:child_process'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect } from 'vitest'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, type Page } from '../support/browser.ts'
import { defineSteps, findButton, Journey, waitForText } from '../support/journey.ts'
import { hasRegistry, packBuild, runProgram, userEnv } from '../support/package.ts'
import { collect, removeFolder, root, temporaryFolder, until } from '../support/processes.ts'

describe.runIf(hasChromium() && hasRegistry())('the example shop', () => {
  const folder = temporaryFolder()
  let journey: Journey
  let shop: ChildProcess | undefined
  let output = (): string => ''
  let backendToken = ''
  let auctionId = ''
  let ada: Page
  let ben: Page
  const step = defineSteps(() => journey)

  async function signIn(url: string, user: string, password: string): Promise<Page> {
    const page = await journey.visit('phone', url)
    await waitForText(page, 'A ship’s clock')
    await page.getByLabel('User').fill(user)
    await page.getByLabel('Password').fill(password)
    await findButton(page, 'Sign in').click()
    return page
  }

  async function bid(page: Page, amount: string): Promise<void> {
    await page.getByLabel('Your maximum').fill(amount)
    await findButton(page, 'Bid').click()
    await waitForText(page, 'You are in the lead')
  }

  beforeAll(async () => {
    const isSource = (path: string) => !/[/\\](node_modules|dist|data|package-lock\.json)$/.test(path)
    cpSync(join(root, 'examples/shop'), folder, { recursive: true, filter: isSource })
    const { tarball } = await packBuild()
    await runProgram('npm', ['install', tarball, '--prefer-offline', '--no-audit', '--no-fund'], folder)
    journey = await Journey.open({
      name: 'shop',
      command: join(folder, 'node_modules/.bin/martillo'),
      timeZone: 'America/New_York',
      settings: () => ({ MARTILLO_REGISTRATION_OPEN: 'false', MARTILLO_WEBHOOK_PRIVATE_ADDRESSES: 'allow' }),
    })
  }, 900_000)
  afterAll(async () => {
    if (shop?.pid !== undefined && shop.exitCode === null) process.kill(-shop.pid)
    await journey?.close()
    removeFolder(folder)
  })

  step('it passes strict TypeScript and its own test', async () => {
    expect(await runProgram('npm', ['test'], folder)).toMatch(/pass 1\n/)
  })

  step('two users sign in and bid against each other', async () => {
    await journey.startServer()
    const martillo = join(folder, 'node_modules/.bin/martillo')
    const args = ['token', '--role', 'backend', '--subject', 'shop', '--url', journey.url, '--json']
    backendToken = JSON.parse(await runProgram(martillo, args, journey.folder)).token
    const env = { ...userEnv, MARTILLO_URL: journey.url, MARTILLO_TOKEN: backendToken, PORT: '0' }
    shop = spawn('npm', ['start'], { cwd: folder, env, detached: true })
    const { stderr, stdout } = collect(shop)
    output = stdout
    await until('the shop listens', () => {
      if (shop?.exitCode !== null) throw new Error(`The shop exited: ${stderr()}`)
      return / is at \S+\n/.test(stdout())
    })
    const [, id = '', url = ''] = /auction (\S+) is at (\S+)/.exec(stdout()) ?? []
    auctionId = id

    ada = await signIn(url, 'ada', 'engine')
    ben = await signIn(url, 'ben', 'kite')
    await bid(ada, '120')
    await bid(ben, '150')
    await waitForText(ada, 'You were outbid')
    await journey.screenshot(ada, 'outbid')
  })

  step(
    'both pages say that they are not live while the server is down, and bidding goes on afterwards',
    async () => {
      await journey.killServer()
      for (const page of [ada, ben]) await waitForText(page, 'Connecting…')
      await journey.startServer()
      await waitForText(ben, 'You are in the lead')
      await waitForText(ada, 'You were outbid')
      await bid(ada, '200')
      await waitForText(ben, 'You were outbid')
    },
  )

  step('the winner and the shop learn the result', async () => {
    await houseHttp(journey.url, backendToken).manage(auctionId, 'close')
    await waitForText(ada, 'You won')
    await expect.poll(output).toMatch(/"kind":"sold".*"bidderId":"shop:ada"/)
    await journey.screenshot(ada, 'won')
  })
})
