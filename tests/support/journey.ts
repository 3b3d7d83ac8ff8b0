/**
 * The stage for a browser journey: the installed package, started in an empty directory, and one browser context for each person.
 *
 * Screenshots and downloads go to .shots/NAME/. With TEST_JOURNEY_BUILD=1, or without an npm registry, the build runs instead of an
 * installed package.
 */

import { type ChildProcess, spawn } from 'node:child_process'
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import type { Locator } from 'playwright-core'
import { expect, test } from 'vitest'
import { type Browser, openChromium, type Page } from './browser.ts'
import { hasRegistry, installGlobally, installPackage, packBuild, userEnv } from './package.ts'
import { testDomain } from './pebble.ts'
import { builtMain, collect, freePort, removeFolder, root, temporaryFolder, until } from './processes.ts'
import { wantsScreenshots } from './screenshots.ts'
import { testCards } from './stripe/account.ts'
import type { FakeStripe } from './stripe/fake-stripe.ts'

/** A name that only the test's browser resolves, to loopback. Unlike `localhost`, it is not a secure context. */
export const localNetworkHost = 'auction.lan'

const devices = {
  laptop: { viewport: { width: 1280, height: 800 } },
  phone: { viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true },
} as const

export const findButton = (within: Page | Locator, name: string | RegExp): Locator =>
  within.getByRole('button', { name, exact: true })
export const findLink = (within: Page | Locator, name: string | RegExp): Locator =>
  within.getByRole('link', { name, exact: true }).first()
/** The home page hides the footer's copy of this link once it has loaded, and a real click would go on waiting for that copy. */
export const openAllSales = (page: Page): Promise<void> =>
  findLink(page, 'All sales and results').dispatchEvent('click')
export const findPanel = (page: Page, name: string): Locator =>
  page.getByRole('region', { name, exact: true })
export const waitForText = (within: Page | Locator, text: string | RegExp): Promise<void> =>
  within.getByText(text).filter({ visible: true }).first().waitFor()

export const findRow = (within: Page | Locator, text: string): Locator =>
  within.getByRole('row').filter({ hasText: text })

/** The pages that a menu lists under one entry. */
type MenuGroups = Readonly<Record<string, readonly string[]>>

const officeGroups: MenuGroups = {
  Money: ['Balances', 'Consignors', 'Exports'],
  Settings: [
    'Organisation',
    'E-mail, cards and backup',
    'Text messages',
    'Ready for guests?',
    'Cluster',
    'Administration',
  ],
}
const saleGroups: MenuGroups = { Money: ['Totals', 'Results', 'Invoices', 'Letters', 'History'] }

/** Opens a page's "More" menu, or that of the record `about`. */
export const openMore = (within: Page | Locator, about?: string): Promise<void> =>
  findButton(within, about === undefined ? 'More actions' : `More actions for ${about}`).click()

/** Presses a button in the page's "More" menu, or in that of the record `about`. */
export async function pressInMore(page: Page, name: string | RegExp, about?: string): Promise<void> {
  await openMore(page, about)
  await findButton(page.locator('.menu.is-open'), name).click()
}

/** Opens a person's page from a list, and waits for it. */
export async function openPerson(page: Page, name: string): Promise<void> {
  await findLink(page.getByRole('table'), name).click()
  await page.getByRole('heading', { name, level: 1 }).waitFor()
}

export const isPhone = (page: Page): boolean => (page.viewportSize()?.width ?? Infinity) <= 768

/** Follows a link in the one menu that the office has on a phone. */
async function followPhoneMenu(page: Page, tab: string): Promise<void> {
  await findButton(page, /^Menu: /).click()
  await findLink(page.getByRole('dialog'), tab).click()
}

async function followMenu(page: Page, menu: string, groups: MenuGroups, tab: string): Promise<void> {
  if (isPhone(page)) return await followPhoneMenu(page, tab)

  const follow = (name: string, link: string): Promise<void> =>
    findLink(page.getByRole('navigation', { name, exact: true }), link).click()
  const group = Object.keys(groups).find((name) => groups[name]?.includes(tab))
  await follow(menu, group ?? tab)
  if (group !== undefined) await follow(group, tab)
}

/** Goes to the office from any page, and opens an entry of its menu, or a page under Money or Settings. */
export async function openOfficeTab(page: Page, tab: string): Promise<void> {
  // A phone has no link to the page that it is on.
  if (!(isPhone(page) && page.url().endsWith('#/office'))) await findLink(page, 'Office').click()
  if (isPhone(page)) await findLink(page.locator('.office-bar'), 'Public site').waitFor()
  // The office opens on Sales, and has no menu for someone who can use nothing else.
  if (tab !== 'Sales') await followMenu(page, 'Office', officeGroups, tab)
}

/** Inside a sale, opens an entry of its menu, or a page under Money. */
export const openSaleTab = (page: Page, tab: string): Promise<void> =>
  followMenu(page, 'This sale', saleGroups, tab)

/** Reads the address for guests from a published sale's overview, and returns the page to which it leads. */
export async function readSaleAddress(page: Page): Promise<string> {
  const shared = await findPanel(page, 'This sale')
    .getByText(/^http.*\/share$/)
    .textContent()
  return String(shared).replace(/sales\/([^/]+)\/share$/, '#/sale/$1')
}

/** Opens a fold, unless it is open already. */
export async function openFold(within: Page | Locator, title = 'More options'): Promise<void> {
  const summary = within.getByText(title, { exact: true }).filter({ visible: true }).first()
  if ((await summary.locator('xpath=ancestor::details[1]').getAttribute('open')) === null)
    await summary.click()
}

/** A file for a file input. The cells must not contain commas. */
export function toCsvFile(headings: readonly string[], rows: readonly (readonly unknown[])[]) {
  const text = [headings, ...rows].map((row) => row.join(',')).join('\r\n')
  return { name: 'list.csv', mimeType: 'text/csv', buffer: Buffer.from(text) }
}

export const toPhotoFile = (name: string, side: 192 | 512) => ({
  name,
  mimeType: 'image/png',
  buffer: readFileSync(join(root, `clients/web/public/icon-${side}.png`)),
})

/** The date a week from now, as a date field takes it. */
export const nextWeek = (): string => new Date(Date.now() + 7 * 86_400_000).toISOString().slice(0, 10)

/** Fills the fields of the open dialog, presses its button, and waits until it has closed. */
export async function submitDialog(
  page: Page,
  fields: Record<string, string>,
  button: string,
): Promise<void> {
  const dialog = page.getByRole('dialog').filter({ has: findButton(page, button) })
  for (const [label, value] of Object.entries(fields)) await dialog.getByLabel(label).first().fill(value)
  await findButton(dialog, button).click()
  await dialog.waitFor({ state: 'detached' })
}

/** The settings that make Martillo use the fake. */
export const toStripeSettings = ({ key, url, webhookSecret }: FakeStripe): NodeJS.ProcessEnv => ({
  MARTILLO_STRIPE_KEY: key,
  MARTILLO_STRIPE_WEBHOOK_SECRET: webhookSecret,
  MARTILLO_PAYMENTS_URL: url,
})

/** Submits the fake Stripe's page. */
export async function enterCard(page: Page, number: string = testCards.works): Promise<void> {
  await page.getByLabel('Card number').fill(number)
  await findButton(page, 'Submit').click()
}

/** Returns a function that defines one step as a test. After a failed step, the later ones are skipped. */
export function defineSteps(getJourney: () => Journey): (title: string, run: () => Promise<void>) => void {
  let hasFailed = false
  return (title, run) =>
    test(title, async ({ skip }) => {
      if (hasFailed) skip()
      try {
        await run()
        expect(getJourney().pageErrors).toEqual([])
      } catch (error) {
        hasFailed = true
        throw error
      }
    })
}

const usesBuild = (): boolean => process.env['TEST_JOURNEY_BUILD'] === '1' || !hasRegistry()

/** Returns the path of the command. All journeys of a run share one installation. */
export async function installMartillo(): Promise<string> {
  return usesBuild() ? builtMain() : await installGlobally()
}

/** Installs the package into a new project in `folder`. */
export async function installInProject(folder: string) {
  const project = join(folder, 'project')
  const modules = join(project, 'node_modules')
  if (usesBuild()) {
    mkdirSync(modules, { recursive: true })
    symlinkSync(root, join(modules, 'martillo'))
    return { command: builtMain(), modules }
  }
  return { command: await installPackage((await packBuild()).tarball, 'in a project', project), modules }
}

export interface JourneyOptions {
  readonly name: string
  readonly command: string
  /** With these arguments, `command` is run as a program of its own. Default: Node runs it with `start`. */
  readonly args?: readonly string[]
  /** The host name in the address that visitors open. */
  readonly host?: string
  /** Further names that the browser resolves, with their addresses. */
  readonly hosts?: Readonly<Record<string, string>>
  readonly timeZone: string
  readonly settings?: (url: string) => NodeJS.ProcessEnv
}

export class Journey {
  /** Script errors and violations of the Content-Security-Policy, from every page. */
  readonly pageErrors: string[] = []
  readonly url: string
  /** The server's working directory. */
  readonly folder = temporaryFolder()
  readonly #options: JourneyOptions
  readonly #port: number
  readonly #browser: Browser
  readonly #shots: string
  #server: { readonly child: ChildProcess; readonly exit: Promise<unknown> } | undefined
  #shotCount = 0

  private constructor(options: JourneyOptions, port: number, browser: Browser) {
    this.#options = options
    this.#port = port
    this.#browser = browser
    this.url = `${options.host === testDomain ? 'https' : 'http'}://${options.host ?? '127.0.0.1'}:${port}`
    this.#shots = join(root, '.shots', options.name)
    removeFolder(this.#shots)
    mkdirSync(this.#shots, { recursive: true })
  }

  static async open(options: JourneyOptions): Promise<Journey> {
    const hosts = { [localNetworkHost]: '127.0.0.1', [testDomain]: '127.0.0.1', ...options.hosts }
    const rules = Object.entries(hosts).map(([name, address]) => `MAP ${name} ${address}`)
    // Chromium does not know Pebble's root, so that journey checks the certificate itself.
    const browser = await openChromium([
      `--host-resolver-rules=${rules.join(', ')}`,
      ...(options.host === testDomain ? ['--ignore-certificate-errors'] : []),
    ])
    return new Journey(options, await freePort(), browser)
  }

  /** Runs `martillo start`, and returns the sign-in link that it prints. */
  async startServer(): Promise<string> {
    const { args, command, settings } = this.#options
    // The link is printed only on a terminal.
    const asTerminal = ['--import', 'data:text/javascript,process.stdout.isTTY=true']
    const [program, words] = args ? [command, args] : [process.execPath, [...asTerminal, command, 'start']]
    const child = spawn(program, [...words, '--port', String(this.#port)], {
      cwd: this.folder,
      env: { ...userEnv, ...settings?.(this.url) },
    })
    const { exit, stderr, stdout } = collect(child)
    this.#server = { child, exit }
    const findSignInLink = (): string | undefined => /http\S+#\/sign-in\/\S+(?=\s)/.exec(stdout())?.[0]
    await until('the server prints its sign-in link', () => {
      if (child.exitCode !== null) throw new Error(`The server exited: ${stderr()}${stdout()}`)
      return findSignInLink() !== undefined
    })
    return findSignInLink() as string
  }

  async killServer(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    this.#server?.child.kill(signal)
    await this.#server?.exit
  }

  /** Opens an address on a new device, which shares nothing with the others. */
  async visit(device: keyof typeof devices, address: string): Promise<Page> {
    const options = { ...devices[device], timezoneId: this.#options.timeZone, locale: 'en-US' }
    const page = await this.#browser.newPage({ ...options, reducedMotion: 'reduce' })
    page.setDefaultTimeout(Number(process.env['TEST_JOURNEY_TIMEOUT_MS'] ?? 90_000))
    await page.addInitScript(
      "addEventListener('securitypolicyviolation', (event) => reportError(new Error(event.violatedDirective)))",
    )
    page.on('pageerror', (error) => this.pageErrors.push(String(error)))
    await page.goto(address)
    return page
  }

  async screenshot(page: Page, name: string): Promise<void> {
    if (!wantsScreenshots) return
    const number = String(++this.#shotCount).padStart(2, '0')
    // A picture of the whole page would misplace a phone's fixed bars and a dialog.
    const fullPage = await page.evaluate<boolean>(
      "innerWidth > 600 && !document.querySelector('dialog[open]')",
    )
    if (fullPage) await page.evaluate('scrollTo(0, 0)')
    await page.screenshot({ path: join(this.#shots, `${number}-${name}.png`), fullPage })
  }

  /** Presses a button that downloads a file, saves the file beside the screenshots, and returns its path. */
  async download(page: Page, button: Locator): Promise<string> {
    const [file] = await Promise.all([page.waitForEvent('download'), button.click()])
    const number = String(++this.#shotCount).padStart(2, '0')
    const path = join(this.#shots, `${number}-${file.suggestedFilename()}`)
    await file.saveAs(path)
    return path
  }

  async close(): Promise<void> {
    await this.#browser.close()
    await this.killServer()
    removeFolder(this.folder)
  }
}
