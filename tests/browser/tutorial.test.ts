/** A volunteer follows docs/guides/tutorial.md. Only the long run waits for the clock, which takes minutes. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium } from '../support/browser.ts'
import { findButton, findLink, Journey, openSaleTab, submitDialog, waitForText } from '../support/journey.ts'
import { isLongRun } from '../support/long-run.ts'
import { builtMain } from '../support/processes.ts'

const saleMs = 4 * 60_000

async function closeEarly({ folder, url }: Journey): Promise<void> {
  const operator = houseHttp(url, readFileSync(join(folder, 'data', 'operator.token'), 'utf8').trim())
  const [sale] = (await operator.sales()).sales
  await operator.send('POST', `/sales/${sale?.id}/close`)
}

test.runIf(hasChromium())(
  'the tutorial ends with a paid bill of the amount bid',
  { timeout: 3 * saleMs },
  async () => {
    const journey = await Journey.open({ name: 'tutorial', command: builtMain(), timeZone: 'UTC' })
    onTestFinished(() => journey.close())
    const office = await journey.visit('laptop', await journey.startServer())
    await findLink(office, 'Get started').click()
    await office.getByLabel('Organisation name').fill('Friends of the Harbour')
    await office.getByLabel('We are').selectOption({ label: 'A charity' })
    await findButton(office, 'Save and continue').click()

    await office.getByLabel('Silent auction').check()
    await office.getByLabel('Title').fill('Summer fair')
    await office.getByLabel('First lot closes').fill(new Date(Date.now() + saleMs).toISOString().slice(0, 16))
    await journey.screenshot(office, 'sale')
    await findButton(office, 'Create sale').click()

    await findButton(office, 'Add a lot').click()
    await submitDialog(office, { Title: 'A picnic hamper', 'Opening bid': '20' }, 'Save and close')
    await findButton(office, 'Publish').click()
    await submitDialog(office, {}, 'Publish now')

    const phone = await journey.visit('phone', journey.url)
    await findLink(phone, /A picnic hamper/).click()
    await findButton(phone, 'Register to bid').click()
    await phone.getByLabel('Your name').fill('Maya')
    await findButton(phone, 'Register').click()
    await waitForText(phone, 'You are in the lead')

    await openSaleTab(office, 'Run the sale')
    await waitForText(office.locator('main'), '$20')
    await journey.screenshot(office, 'running')
    if (!isLongRun) await closeEarly(journey)
    await phone
      .getByText('You won')
      .first()
      .waitFor({ timeout: 2 * saleMs })
    await journey.screenshot(phone, 'won')

    await openSaleTab(office, 'Checkout')
    await office.locator('main').getByLabel('Paddle number or name').fill('Maya')
    await office.keyboard.press('Enter')
    await office.getByRole('radio', { name: 'Cash' }).check()
    await journey.screenshot(office, 'checkout')
    await findButton(office, 'Record payment').click()
    await waitForText(office, 'Payment recorded: $20.00 (Cash).')
    await waitForText(office, 'Receipt (PDF)')
    expect(journey.pageErrors).toEqual([])
  },
)
