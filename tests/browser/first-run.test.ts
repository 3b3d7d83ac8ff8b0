/** The guided first run with its defaults, and the organiser's own site as a guest then sees it. */
import { afterAll, expect, test } from 'vitest'
import { hasChromium } from '../support/browser.ts'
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
  await findButton(page, 'Create sale').click()
  await findButton(page, 'Add a lot').click()
  await submitDialog(page, { Title: 'A rowing boat', 'Opening bid': '50' }, 'Add lot')
  await journey.screenshot(page, 'lots')
  await findLink(page, 'Continue').click()
  await waitForText(page, 'This step is optional')
  await journey.screenshot(page, 'guests')
  await findLink(page, 'Continue').click()
  await findButton(page, 'Publish').click()
  await findButton(page, 'Publish now').click()
  const address = String(await findLink(page, /#\/sale\//).textContent())
  expect(address).toContain(journey.url)
  await journey.screenshot(page, 'published')

  const guest = await journey.visit('phone', address)
  await waitForText(guest, /€50/)
  await findLink(guest, 'Sales').waitFor()
  await expect.poll(() => guest.title()).toBe('Our first auction · Friends of the <Harbour>')
  const links = await guest.getByRole('navigation', { name: 'Main' }).getByRole('link').allInnerTexts()
  expect(links).toEqual(['Sales', 'Sign in'])
  const logoAddress = await guest.locator('.brand-logo').getAttribute('src')
  expect(logoAddress).toMatch(/^\.\/pictures\/uploads\/.+\.png$/)
  await expect.poll(() => guest.locator('link[rel=icon]').getAttribute('href')).toBe(logoAddress)
  expect(await guest.evaluate("getComputedStyle(document.body).getPropertyValue('--accent')")).toBe('#9c2450')
  await journey.screenshot(guest, 'guest')

  await findButton(guest, 'Copy link').click()
  await waitForText(guest, 'Link copied.')
  await guest.getByLabel('Search the lots').press('ControlOrMeta+v')
  const copied = await guest.getByLabel('Search the lots').inputValue()
  const preview = await (await fetch(copied.replace(localNetworkHost, '127.0.0.1'))).text()
  expect(preview).toContain('"og:title" content="Our first auction"')
  expect(journey.pageErrors).toEqual([])
})
