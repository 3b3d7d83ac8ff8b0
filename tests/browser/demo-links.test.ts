/**
 * A newcomer on a laptop follows every link and command of the demo's greeting, and of the README's "Beyond auctions". The README's
 * blocks of commands are run by tests/e2e/guides.test.ts.
 */
import { exec, spawn } from 'node:child_process'
import { chmodSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { hasPostgres } from '../../services/after-sale/testing/postgres.ts'
import { hasChromium, type Page } from '../support/browser.ts'
import { findButton, findLink, Journey, waitForText } from '../support/journey.ts'
import { builtMain, collect, root } from '../support/processes.ts'

const patience = { timeout: 120_000 }
const listMatches = (text: string, pattern: RegExp): string[] => [...new Set(text.match(pattern))]

/** Starts the README's demo in the journey's folder. Returns a function that reads what it has printed. */
function startDemo({ folder, url }: Journey): () => string {
  // The database server may run as another user.
  chmodSync(folder, 0o755)
  const args = [builtMain(), 'start', '--demo', '--port', new URL(url).port]
  const child = spawn(process.execPath, args, { cwd: folder })
  const { exit, stdout } = collect(child)
  onTestFinished(async () => {
    child.kill('SIGINT')
    await exit
  })
  return stdout
}

async function visitOnLaptop(journey: Journey, address: string): Promise<Page> {
  const page = await journey.visit('laptop', address)
  await page.setViewportSize({ width: 1_366, height: 760 })
  return page
}

/** Runs the greeting's commands, which sell a clock. Returns the link that opens the office. */
async function followGreeting({ folder }: Journey, greeting: string): Promise<string> {
  const commands = listMatches(greeting, /(?<=^ {2}(run it|sell|bid|watch) +)\S.*/gm)
  expect(listMatches(greeting, /--data \S+$/gm)).toEqual(['--data ./demo-data'])
  expect(commands).toHaveLength(greeting.split('--data').length - 1)
  const [signIn = '', sell = '', bid = '', watch = ''] = commands
  const run = async (command: string): Promise<string> =>
    (await promisify(exec)(command, { cwd: folder })).stdout

  const { id } = JSON.parse(await run(`${sell} --json`))
  expect(await run(bid.replace(' ID ', ` ${id} `))).toContain('10.00 EUR')
  await run(bid.replace(/ bid ID \S+/, ` auction close ${id}`))
  expect(await run(watch.replace(' ID', ` ${id}`))).toContain('10.00')
  return (await run(signIn)).trim()
}

/** Registers at the order book, and buys silver from a simulated trader. */
async function trade(visitor: Page): Promise<void> {
  await findLink(visitor.locator('.trade-barrier'), 'Sign in').click()
  await visitor.getByLabel('Name').fill('Nina')
  await findButton(visitor, 'Register').click()

  await waitForText(visitor, '10,000')
  await visitor.locator('[name=lots]').fill('1')
  await visitor.locator('[name=price]').fill('40')
  await findButton(visitor, 'Buy').click()
  await waitForText(visitor.locator('.own-trade'), 'Bought 1')
}

async function downloadToday(journey: Journey, office: Page, report: string): Promise<string> {
  await office.locator('[name=report]').selectOption(report)
  await office.getByLabel('Period').selectOption('Today so far')
  const path = await journey.download(office, findButton(office, 'Download as CSV'))
  expect(path).toMatch(new RegExp(`${report}-\\d{4}-\\d\\d-\\d\\d-so-far-`))
  return readFileSync(path, 'utf8')
}

async function followReadme({ folder, url }: Journey): Promise<void> {
  const [section = ''] = /^## Beyond auctions[^#]+/m.exec(readFileSync(join(root, 'README.md'), 'utf8')) ?? []
  const [demo, reports = '', experiment, ...others] = listMatches(section, /(?<=`)n[^`]+(?=`)/g)
  expect([demo, others]).toEqual(['npm start -- --demo', []])

  const command = `${reports.replace('dist/main.js', JSON.stringify(builtMain()))} --url ${url}`
  const written = await promisify(exec)(command, { cwd: folder })
  expect(written.stdout).toMatch(/sales-.*so-far.*: [1-9]\d* rows.*\n.*orders-.*: [1-9]\d* rows/)

  const measured = await promisify(exec)(`${experiment} --seconds 1`, { cwd: root })
  expect(measured.stdout).toMatch(/"consumers":10,"delivered":[1-9]/)
}

test.runIf(hasChromium() && hasPostgres)(
  'each link and command of the demo ends in something to do',
  async () => {
    const journey = await Journey.open({ name: 'demo-links', command: builtMain(), timeZone: 'UTC' })
    onTestFinished(() => journey.close())
    const readPrinted = startDemo(journey)
    await expect.poll(readPrinted, patience).toContain('#/reports')
    const office = await visitOnLaptop(journey, await followGreeting(journey, readPrinted()))
    await waitForText(office, 'Harbour lights gala')
    await journey.screenshot(office, 'office')
    await expect.poll(readPrinted, patience).toContain('#/office/orders')

    const visitor = await visitOnLaptop(journey, journey.url)
    const expectations: Readonly<Record<string, readonly [Page, (page: Page) => Promise<void>]>> = {
      '': [visitor, (page) => waitForText(page, 'An evening of good old things')],
      sale: [visitor, (page) => page.locator('main a[href^="#/auction/"]').first().waitFor()],
      book: [visitor, trade],
      office: [office, (page) => page.locator('main a[href^="#/order/"]').first().waitFor()],
      order: [office, (page) => waitForText(page.locator('main'), /\d\.\d\d/)],
      reports: [
        office,
        async (page) => {
          expect(await downloadToday(journey, page, 'sales')).toMatch(/,sold,.*,10\.00/)
          expect(await downloadToday(journey, page, 'after-sale')).toMatch(/,10\.00,/)
          expect(await downloadToday(journey, page, 'orders')).toMatch(/,40\.00,/)
        },
      ],
    }
    const followed = new Set<string>()
    for (const link of listMatches(readPrinted(), /(?<!--url )http:\S+/g)) {
      const name = new URL(link).hash.split('/')[1] ?? ''
      const [page, expectContent] = expectations[name] ?? expect.unreachable(`nothing is expected of ${link}`)
      // The previous page must not meet the expectation.
      await page.goto('about:blank')
      await page.goto(link)
      await expectContent(page)
      await journey.screenshot(page, name || 'home')
      followed.add(name)
    }
    expect(followed).toEqual(new Set(Object.keys(expectations)))

    await office.goto(`${journey.url}/#/book/demo:silver`)
    await waitForText(office, 'Staff accounts cannot trade')

    await followReadme(journey)
    expect(journey.pageErrors).toEqual([])
  },
)
