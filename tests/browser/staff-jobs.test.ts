/** An operator gives out jobs, each person gets their own pages, and a bookkeeper reads the history, in Chromium. */

import { expect, onTestFinished, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { InvoicesBody } from '../../protocol/office/billing/invoices.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { openPerson } from '../support/journey.ts'
import { removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { addLots } from './views.ts'

test.runIf(hasChromium())(
  'staff see the pages of their jobs, and the history names who took a payment',
  { timeout: 240_000 },
  async () => {
    const dataDir = temporaryFolder()
    const [house, browser] = await Promise.all([startHouse({ dataDir }), openChromium()])
    onTestFinished(async () => {
      await Promise.all([browser.close(), house.stop()])
      removeFolder(dataDir)
    })
    const http = houseHttp(house.url, house.operatorToken())
    const anonymous = houseHttp(house.url)
    const invite = async (name: string, role: 'seller' | 'bookkeeper') =>
      (await anonymous.redeemSignInCode((await apiOf(http).inviteStaff({ body: { name, role } })).code)).token
    const cashier = await invite('Cas', 'seller')
    const door = await invite('Dora', 'seller')
    const bookkeeper = await invite('Bo', 'bookkeeper')
    const { id } = await apiOf(http).createSale({ body: { title: 'Gala' } })
    await addLots(http, id, 1)

    let page = await browser.newPage()
    const go = (hash: string) => page.evaluate(`location.hash = '${hash}'`)
    const press = (name: string | RegExp) => page.getByRole('button', { name }).last().click()
    const listTabs = (name: string) =>
      page.getByRole('navigation', { name }).getByRole('link').allTextContents()
    async function openSaleAs(token: string): Promise<void> {
      await page.close()
      page = await browser.newPage({ reducedMotion: 'reduce', locale: 'en-US' })
      await page.goto(`${house.url}/#/sign-in/${token}`)
      await page.getByText('You are signed in.').waitFor()
      await go(`#/manage/${id}`)
      await page.getByRole('heading', { name: 'Gala' }).waitFor()
    }

    await openSaleAs(house.operatorToken())
    await press('Edit details')
    await page.getByLabel('Consignors may bid on their own lots').check()
    await page.getByRole('dialog').getByRole('button', { name: /^Save/ }).click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    await go(`#/manage/${id}/jobs`)
    for (const [name, job] of [
      ['Cas', 'Cashier'],
      ['Dora', 'Door'],
    ] as const) {
      await press(new RegExp(`Choose jobs.*${name}`))
      await page.getByLabel(`${job}:`).check()
      await press('Save')
      await page.getByRole('cell', { name: job, exact: true }).waitFor()
    }
    await go(`#/sale/${id}`)
    await page.getByText('Consignors may bid on their own lots').waitFor()

    const guest = await houseHttp(house.url, door).send<{ id: string }>('POST', '/people', {
      name: 'Ann Example',
      saleId: id,
    })
    await openSaleAs(door)
    await page.getByText('Ann Example').first().waitFor()
    expect(await listTabs('This sale')).toEqual(['Guests', 'Check-in'])
    await go(`#/manage/${id}/settlement`)
    await page.getByText('That page is not part of your job').waitFor()
    await page.getByRole('link', { name: 'Guests' }).click()
    await openPerson(page, 'Ann Example')
    await press(/QR code/)
    const link = await page.getByLabel('Link', { exact: true }).inputValue()
    const { token } = await anonymous.redeemSignInCode(link.split('/').at(-1) ?? '')
    const ann = houseHttp(house.url, token)
    await ann.placeBid({ auctionId: lotIdOf(id, '1'), amount: 1_000_000 })
    await http.send('POST', `/auctions/${lotIdOf(id, '1')}/close`, {})

    const till = houseHttp(house.url, cashier)
    await till.send('POST', `/sales/${id}/paddles`, { bidderId: guest.id, taxExempt: true })
    const { invoices } = await till.send<InvoicesBody>('POST', `/sales/${id}/invoices`, {})
    await till.send('POST', `/invoices/${invoices[0]?.id}/payments`, { amount: 50, method: 'cash' })
    await openSaleAs(cashier)
    expect(await listTabs('This sale')).toEqual(['Giving', 'Checkout', 'Money'])

    const consigned = { lot: '2', title: 'Jug', openingBid: 100, durationMs: 600_000 }
    await http.send('POST', `/sales/${id}/lots`, { ...consigned, private: { consignor: 'A stranger' } })
    await openSaleAs(bookkeeper)
    expect(await listTabs('Money')).toEqual(['Totals', 'Invoices', 'History'])
    await page.getByRole('row', { name: /A stranger.*Ask a manager/ }).waitFor()
    await expect.poll(() => page.getByText('No lot in this sale belongs').count()).toBe(0)
    await page.getByRole('row', { name: /Cas.*\$0\.50/ }).waitFor()
    await page.getByRole('link', { name: 'Invoices' }).click()
    await page.getByRole('link', { name: /^INV/ }).click()
    await page.getByRole('link', { name: 'All invoices' }).waitFor()
    await expect.poll(() => page.getByRole('button', { name: /Record|Credit/ }).count()).toBe(0)
    await go(`#/manage/${id}/history`)
    await page.getByLabel('Only changes to amounts').check()
    await page.getByLabel('Search').fill('payment')
    await page
      .getByRole('row', { name: /Cas Recorded a payment INV.*Ann Example Paid: \$0\.00 → \$0\.50/ })
      .waitFor()

    await openSaleAs(house.operatorToken())
    await go('#/office/staff')
    await press('More actions for Dora')
    await press(/Sign out devices.*Dora/)
    await page.getByRole('dialog').getByRole('button', { name: 'Sign out', exact: true }).click()
    await page.getByText('Dora is signed out.').waitFor()
    await ann.get('/bids')
    await press('More actions for Dora')
    await press(/Revoke guest links.*Dora/)
    await page.getByRole('button', { name: 'Revoke guest links', exact: true }).click()
    await page.getByText('The links are revoked.').waitFor()
    await expect(ann.get('/bids')).rejects.toThrow('revoked')
    await press('More actions for Dora')
    await press(/Remove.*Dora/)
    await page.getByText('Guests who used their QR codes are signed out too: 1 at most.').waitFor()
    await page.getByRole('dialog').getByRole('button', { name: 'Remove', exact: true }).click()
    await page.getByRole('row', { name: /Dora/ }).waitFor({ state: 'detached' })
  },
)
