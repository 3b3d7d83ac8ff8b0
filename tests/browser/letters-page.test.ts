/** The day after a gala, in Chromium: the charity's settings, reminders, thanks and the credit for donors. */
import { expect, onTestFinished, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { startMailServer } from '../support/mail-server.ts'
import { removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { findingsOn, tokenFor } from './views.ts'

test.runIf(hasChromium())(
  'a volunteer reminds the unpaid, and thanks and credits the donors',
  async () => {
    const dataDir = temporaryFolder()
    const mail = await startMailServer()
    const [house, browser] = await Promise.all([startHouse({ dataDir, env: mail.env }), openChromium()])
    onTestFinished(async () => {
      await Promise.all([browser.close(), house.stop()])
      await mail.close()
      removeFolder(dataDir)
    })
    const http = houseHttp(house.url, house.operatorToken())
    const { id: saleId } = await apiOf(http).createSale({ body: { title: 'Gala' } })
    const auctionId = lotIdOf(saleId, '1')
    const lot = { lot: '1', title: 'Vase', openingBid: 5_000, durationMs: 600_000 }
    await http.send('POST', `/sales/${saleId}/lots`, {
      ...lot,
      private: { donor: 'Pat', 'Donor e-mail': 'pat@example.org' },
    })
    const { id } = await http.send<{ id: string }>('POST', '/people', {
      name: 'Ana',
      email: 'ana@example.org',
      saleId,
    })
    await houseHttp(house.url, await tokenFor(house, id, 'bidder')).placeBid({ auctionId, amount: 5_000 })
    await http.send('POST', `/auctions/${auctionId}/close`, {})

    const page = await browser.newPage({ reducedMotion: 'reduce', locale: 'en-US', bypassCSP: true })
    const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click()
    const open = (hash: string) => page.evaluate(`location.hash = '#/${hash}'`)
    await page.goto(`${house.url}/#/sign-in/${house.operatorToken()}`)
    await page.getByText('You are signed in.').waitFor()
    await open('office/organisation')
    await page.getByLabel('We are').selectOption('A charity')
    await page.getByLabel('Paper size').selectOption('US Letter')
    await page.getByLabel('Tax wording on receipts').fill('We are exempt.')
    await press('Save')
    await page.getByText('Saved.').waitFor()
    expect((await apiOf(http).showHouse()).settings).toMatchObject({
      organisationKind: 'charity',
      paperSize: 'letter',
    })

    await open(`manage/${saleId}/letters`)
    await press('Remind all unpaid')
    await press('Send')
    expect((await mail.next('ana@example.org', /reminder/)).text).toContain('Balance due: $50.00')
    await page.getByRole('button', { name: 'Thank all donors' }).waitFor()
    await page.getByText('Buyers who have not paid in full: 1, with $50.00 unpaid.').waitFor()
    await press('Change the words')
    await page.getByLabel('Your words').fill('<b>Bravo</b>, {name}!')
    await press('Save and preview')
    await page.getByText('<b>Bravo</b>, Pat!').waitFor()
    expect(await findingsOn(page)).toEqual([])
    await press('Thank all donors')
    await press('Send')
    expect((await mail.next('pat@example.org')).text).toMatch(/^<b>Bravo<\/b>, Pat!.*We are exempt/s)
    const [file] = await Promise.all([page.waitForEvent('download'), press('Print all letters')])
    expect(file.suggestedFilename()).toMatch(/^thank-you.*\.pdf$/i)

    await http.send('POST', `/sales/${saleId}/donations`, { bidderId: id, amount: 2_000 })
    await open(`manage/${saleId}/checkout`)
    await page.getByLabel('Paddle number or name').fill('Ana')
    await page.keyboard.press('Enter')
    await page.getByRole('radio', { name: 'Cash' }).check()
    await press('Record payment')
    expect((await mail.next('ana@example.org', /receipt/)).text).toContain('payment of $70.00')
    expect(mail.messages.filter(({ subject }) => subject.startsWith('Invoice'))).toEqual([])

    await open(`manage/${saleId}/print`)
    await press('Show “Donated by”')
    await page.getByText('table card say who donated it').waitFor()
    await expect.poll(() => page.getByText('Consignment receipts').count()).toBe(0)
    await open(`auction/${auctionId}`)
    await page.getByText('Donated by Pat').waitFor()
  },
  120_000,
)
