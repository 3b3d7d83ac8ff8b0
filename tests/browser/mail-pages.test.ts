/** Staff see the daily quota and a pause, and retry failed e-mail, in Chromium. */
import { expect, onTestFinished, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { startMailServer } from '../support/mail-server.ts'
import { removeFolder, startHouse, temporaryFolder, until } from '../support/processes.ts'
import { addLots } from './views.ts'

test.runIf(hasChromium())(
  'staff retry all failed e-mail, are warned of the quota, and see why e-mail is paused',
  async () => {
    const dataDir = temporaryFolder()
    const mail = await startMailServer()
    const env = { ...mail.env, MARTILLO_MAIL_DAILY_QUOTA: '3' }
    const [house, browser] = await Promise.all([startHouse({ dataDir, env }), openChromium()])
    onTestFinished(async () => {
      await Promise.all([browser.close(), house.stop()])
      await mail.close()
      removeFolder(dataDir)
    })
    const http = houseHttp(house.url, house.operatorToken())
    const { id: saleId } = await apiOf(http).createSale({ body: { title: 'Gala' } })
    await addLots(http, saleId, 2)
    mail.reply = () => 550
    for (const lot of ['1', '2']) {
      const { token } = await houseHttp(house.url).registerBuyer({ name: `Winner ${lot}` })
      const winner = houseHttp(house.url, token)
      await winner.send('POST', `/sales/${saleId}/paddle`, {})
      await winner.placeBid({ auctionId: lotIdOf(saleId, lot), amount: 1_000_000 })
      await http.send('POST', `/auctions/${lotIdOf(saleId, lot)}/close`, {})
      const guest = await houseHttp(house.url).registerBuyer({
        name: 'Guest',
        email: `guest${lot}@example.org`,
      })
      await apiOf(http).inviteBuyer({ id: guest.id })
    }
    await until(
      'both invitations and both codes fail',
      async () => (await apiOf(http).showMail()).failures.length === 4,
      40_000,
    )
    mail.reply = () => 250

    const page = await browser.newPage({ reducedMotion: 'reduce', locale: 'en-US' })
    await page.goto(`${house.url}/#/sign-in/${house.operatorToken()}`)
    await page.getByText('You are signed in.').waitFor()
    await page.evaluate("location.hash = '#/office/organisation'")
    await page.getByRole('button', { name: 'Retry all' }).click()
    await page.getByRole('button', { name: 'Send', exact: true }).click()
    await page.getByText('The retry has ended. Sent or queued: 2.').waitFor()
    expect(mail.messages).toHaveLength(2)

    mail.limits.messages = 0
    await apiOf(http).sendTestMail({ body: { to: 'staff@example.org' } })
    await page.evaluate(`location.hash = '#/manage/${saleId}/invoices'`)
    await page.getByText('has room for 1 of these 2 messages').waitFor()
    await page.getByText('sending limit is reached').waitFor()
  },
)
