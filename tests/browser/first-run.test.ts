/** The first run with its defaults, how much it asks and shows, and the organiser's own site as a guest then sees it. */
import { afterAll, expect, test } from 'vitest'
import { hasChromium, type Page } from '../support/browser.ts'
import {
  findButton,
  findLink,
  Journey,
  localNetworkHost,
  submitDialog,
  waitForText,
} from '../support/journey.ts'
import { builtMain } from '../support/processes.ts'

const logo =
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 9 9"><circle cx="4.5" cy="4.5" r="4" fill="#9c2450"/></svg>'

/** Names the fields that are shown. A group of radio buttons is one field. */
const listFields = (page: Page): Promise<string[]> =>
  page
    .locator(':is(input, select, textarea):not([type=search])')
    .filter({ visible: true })
    .evaluateAll((fields) => [...new Set(fields.map((field) => field.getAttribute('name') ?? ''))])

/** Asserts that the first screen of the page has few links, buttons and collapsible sections. */
async function expectFewControls(page: Page, most = 18): Promise<void> {
  const names = await page
    .locator('a, button, summary')
    .filter({ visible: true })
    .evaluateAll((controls) =>
      controls.flatMap((control) => {
        const { bottom, top } = control.getBoundingClientRect()
        const scrolled = control.ownerDocument.documentElement.scrollTop
        return bottom + scrolled > 0 && top + scrolled < 800 ? [control.textContent] : []
      }),
    )
  expect(names.length, names.join()).toBeLessThanOrEqual(most)
}

let journey: Journey | undefined
afterAll(() => journey?.close())

test.runIf(hasChromium())('a new organiser is led to a published sale on their own site', async () => {
  journey = await Journey.open({
    name: 'first-run',
    command: builtMain(),
    host: localNetworkHost,
    timeZone: 'Europe/Madrid',
    settings: (url) => ({ MARTILLO_PUBLIC_URL: url }),
  })
  const page = await journey.visit('laptop', await journey.startServer())
  await findLink(page, 'Get started').waitFor()
  await journey.screenshot(page, 'office')
  await findLink(page, 'Get started').click()
  await page.getByLabel('Organisation name').fill('Friends of the <Harbour>')
  await page.getByLabel('We are').selectOption('charity')
  const asked = await listFields(page)
  await page.getByText('More options').click()
  await page
    .getByLabel('Logo')
    .setInputFiles({ name: 'logo.png', mimeType: 'image/png', buffer: Buffer.from('none') })
  await waitForText(page, 'logo.png cannot be read as a picture')
  await page
    .getByLabel('Logo')
    .setInputFiles({ name: 'logo.svg', mimeType: 'image/svg+xml', buffer: Buffer.from(logo) })
  await page.getByLabel('Colour').fill('#9c2450')
  await page.getByLabel('Currency').selectOption('EUR')
  await journey.screenshot(page, 'organisation')
  await findButton(page, 'Save and continue').click()

  await findButton(page, 'Create sale').waitFor()
  await journey.screenshot(page, 'sale')
  asked.push(...(await listFields(page)))
  await page.getByLabel('Title').fill('Our first auction')
  await findButton(page, 'Create sale').click()
  await waitForText(page, 'Guests cannot pay by card. There is no continuous backup.')
  await journey.screenshot(page, 'draft')
  await expectFewControls(page)
  await findButton(page, 'Add a lot').click()
  await findButton(page, 'Save and close').waitFor()
  await journey.screenshot(page, 'lot')
  asked.push(...(await listFields(page)))
  expect(asked.length, asked.join()).toBeLessThanOrEqual(12)
  await submitDialog(page, { Title: 'A rowing boat', 'Opening bid': '50' }, 'Save and close')
  await findButton(page, 'Publish').click()
  await waitForText(page.getByRole('dialog'), 'EUR · Euro')
  await submitDialog(page, {}, 'Publish now')
  await findButton(page, 'Extend everything').waitFor()
  await waitForText(page, 'There is no continuous backup.')
  // The overview has six figures more, each of which is a link, and a step for the table cards.
  await expectFewControls(page, 25)
  expect(await page.locator('main').textContent()).not.toMatch(/premium|consignor/i)
  const address = String(await page.getByText(/^http.*\/share$/).textContent())
  expect(address).toContain(journey.url)
  await journey.screenshot(page, 'published')

  const guest = await journey.visit('phone', address)
  await waitForText(guest, /€50/)
  await findLink(guest, 'All sales and results').waitFor()
  await expect.poll(() => guest.title()).toBe('Our first auction · Friends of the <Harbour>')
  const links = await guest.getByRole('navigation', { name: 'Main' }).getByRole('link').allInnerTexts()
  expect(links).toEqual(['Sign in'])
  const logoAddress = await guest.locator('.brand-logo').getAttribute('src')
  expect(logoAddress).toMatch(/^\.\/pictures\/uploads\/.+\.png$/)
  await expect.poll(() => guest.locator('link[rel=icon]').getAttribute('href')).toBe(logoAddress)
  expect(await guest.evaluate("getComputedStyle(document.body).getPropertyValue('--accent')")).toBe('#9c2450')
  await journey.screenshot(guest, 'guest')

  await findButton(guest, 'Copy link').click()
  await waitForText(guest, 'Link copied.')
  await guest.getByLabel('Search the lots').press('ControlOrMeta+v')
  const copied = await guest.getByLabel('Search the lots').inputValue()
  expect(copied).toBe(address)
  const preview = await (await fetch(copied.replace(localNetworkHost, '127.0.0.1'))).text()
  expect(preview).toContain('"og:title" content="Our first auction"')
  expect(journey.pageErrors).toEqual([])
})
