/** The auctioneer's desk in Chromium: a clerk runs a sale with the keyboard, and a second screen follows. */

import { afterAll, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import {
  findButton,
  findLink,
  findRow,
  openPerson,
  pressInMore,
  submitDialog,
  waitForText,
} from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { vouchFor } from '../support/vouch.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
let house: House
let browser: Browser

beforeAll(async () => {
  if (!here) return
  house = await startHouse({ dataDir })
  browser = await openChromium()
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

const lotCount = 6
const dayMs = 86_400_000

/** Ann has paddle 1 and Bob paddle 2. In a live sale they are approved, and lot 4 has a reserve. */
async function openSale(mode?: 'live', terms: object = {}) {
  const operator = houseHttp(house.url, house.operatorToken())
  const tokenOf = async (subject: string, role: 'seller' | 'bidder'): Promise<string> =>
    (await operator.issueToken({ subject: subject as SubjectId, roles: [role] })).token
  await vouchFor(operator, 'abe')
  const token = await tokenOf('abe', 'seller')
  const seller = houseHttp(house.url, token)
  const sale = await apiOf(seller).createSale({
    body: {
      title: 'Clocks',
      currency: 'EUR',
      ...(mode ? { mode } : { needsApproval: true }),
      ...terms,
    },
  })
  for (let lot = 1; lot <= lotCount; lot++)
    await apiOf(seller).createLot({
      id: sale.id,
      body: {
        lot: String(lot),
        title: `Clock ${lot}`,
        tags: [],
        openingBid: 10_000,
        ...(mode ? lot === 4 && { reserve: 15_000 } : { durationMs: dayMs, opensAt: Date.now() + dayMs }),
      },
    })
  const ann = houseHttp(house.url, await tokenOf('ann', 'bidder'))
  for (const bidder of [ann, houseHttp(house.url, await tokenOf('bob', 'bidder'))])
    await bidder.enterSale(sale.id)
  const idOf = (lot: number) => lotIdOf(sale.id, String(lot))
  return {
    token,
    seller,
    idOf,
    saleId: sale.id,
    ann,
    bidOnline: (lot: number, amount: number) => ann.placeBid({ auctionId: idOf(lot), amount, kind: 'exact' }),
    listPurchases: async () =>
      (await apiOf(seller).listPurchases({ id: sale.id })).purchases.map(({ lot, hammerPrice, paddle }) => [
        lot,
        hammerPrice,
        paddle,
      ]),
  }
}

async function openDesk({ token, saleId }: { token: string; saleId: string }) {
  const complaints: string[] = []
  const desk = await (await browser.newContext()).newPage()
  desk.context().setDefaultTimeout(60_000)
  desk.on('pageerror', (error) => complaints.push(String(error)))
  /** Server frames that the test is holding back from the page. */
  let held: (() => void)[] | undefined
  await desk.routeWebSocket(/\/ws$/, (socket) => {
    const server = socket.connectToServer()
    socket.onMessage((message) => server.send(message))
    server.onMessage((message) => (held ? held.push(() => socket.send(message)) : socket.send(message)))
  })
  await desk.goto(`${house.url}/#/sign-in/${token}`)
  await findLink(desk, 'Office').waitFor()
  await desk.goto(`${house.url}/#/desk/${saleId}`)
  await findButton(desk, 'Open lot 1').waitFor()

  async function withoutUpdates(act: () => Promise<void>): Promise<void> {
    const late: (() => void)[] = []
    held = late
    await act()
    held = undefined
    for (const pass of late) pass()
  }

  /** Types all the keys before the first request reaches the server. `meanwhile` also runs before it does. */
  async function typeAhead(keys: string, meanwhile?: () => Promise<unknown>): Promise<void> {
    const { promise: typed, resolve: release } = Promise.withResolvers<void>()
    await desk.route(/\/auctions\/[^/]+\/(?!desk|bids)/, (route) => typed.then(() => route.continue()), {
      times: 1,
    })
    await desk.keyboard.type(keys)
    await meanwhile?.()
    release()
  }
  return { desk, complaints, withoutUpdates, typeAhead }
}

const offers = (desk: Page, label: string) =>
  findButton(desk, label).and(desk.locator('[aria-disabled=false]')).waitFor()

test.runIf(here)(
  'CLERK2 to CLERK4, CLERK7, CLERK10, CLERK11 and PADDLE9 a clerk runs a sale without a mode',
  async () => {
    const sale = await openSale()
    const { desk, complaints, withoutUpdates, typeAhead } = await openDesk(sale)
    for (const paddle of [1, 2]) await findButton(desk, `Approve paddle ${paddle}`).click()
    const room = await desk.context().newPage()
    await room.goto(`${house.url}/#/room/${sale.saleId}`)
    await room.getByText('Clock 1', { exact: true }).waitFor()

    // A floor bid at the asking bid, an online bid, and a mistaken bid.
    await desk.keyboard.type('n2')
    await waitForText(desk, 'Paddle 2: bob')
    await desk.keyboard.press('Enter')
    await offers(desk, 'Sell to Paddle 2 for €100')
    await sale.bidOnline(1, 15_000)
    await offers(desk, 'Sell to Paddle 1 for €150')
    await room.getByText('Paddle 1', { exact: true }).waitFor()
    await desk.keyboard.type('ua120\nw')
    await offers(desk, 'Sell to Paddle 2 for €100')
    await waitForText(room, 'Next bid €120')
    await waitForText(room, 'Fair warning')
    await desk.keyboard.type('mRestored in 1920\n')
    await waitForText(room, 'Restored in 1920')

    // The lot must not be sold on a bid that the clerk has not seen.
    await withoutUpdates(async () => {
      await sale.bidOnline(1, 20_000)
      await desk.keyboard.press('h')
      await waitForText(desk, 'The auction has just changed')
      expect(await sale.seller.auction(sale.idOf(1))).toMatchObject({ status: 'open' })
    })
    await offers(desk, 'Sell to Paddle 1 for €200')
    await desk.keyboard.press('h')
    await waitForText(room, 'Sold for')

    // The lot is reopened and sold again. Lot 2 sells at a typed amount.
    await typeAhead(`uhn130r2\nh${'n1\nh'.repeat(lotCount - 2)}`)
    await waitForText(desk, '6 of 6 lots closed, 6 sold for a total of €730')
    await waitForText(room, 'The sale is over.')
    expect(await sale.listPurchases()).toEqual([
      ['1', 20_000, 1],
      ['2', 13_000, 2],
      ...['3', '4', '5', '6'].map((lot) => [lot, 10_000, 1]),
    ])
    expect(complaints).toEqual([])
  },
)

test.runIf(here)(
  'LIVE5 and LIVE9 keys typed past an online bid are held back, and paper results amend the desk',
  async () => {
    const sale = await openSale('live')
    const { desk, complaints, typeAhead } = await openDesk(sale)
    // The room bid counts, but its response is lost, and so is that of each resend.
    await desk.route(/floor-bid/, (route) => route.fetch().then(() => route.abort()))
    await desk.keyboard.type('nr')
    await waitForText(desk, 'it may have counted')
    await offers(desk, 'Hammer at €100')
    await typeAhead('2hnr', () => sale.bidOnline(1, 11_000))
    await waitForText(desk, 'Not applied: N R')
    await desk.keyboard.press('Escape')
    await offers(desk, 'Sell to Paddle 1 for €110')
    await desk.keyboard.type('2h')
    await waitForText(desk, 'Paddle 1 leads, not paddle 2.')
    await desk.keyboard.type('p')
    await waitForText(desk, 'The leading bid is binding.')
    await desk.keyboard.type('hnp')
    await waitForText(desk, '2 of 6 lots closed, 1 sold for a total of €110')

    await findButton(desk, 'Paper results').click()
    async function enter(...fields: string[]): Promise<void> {
      await desk.getByLabel('Lot number').focus()
      for (const [at, text] of fields.entries()) {
        await desk.keyboard.type(text)
        await desk.keyboard.press(at < 2 ? 'Tab' : 'Enter')
      }
    }
    await enter('2', '2', '150')
    await waitForText(desk, 'Lot 2 sold to paddle 2 for €150.')
    await waitForText(findRow(desk, 'Clock 2'), '€150')
    await enter('1', '2', '200')
    await waitForText(desk, 'Lot 1 is already sold to Paddle 1 for €110.')
    await findButton(desk, 'Use the paper result').click()
    await waitForText(findRow(desk, 'Clock 1'), '€200')
    await waitForText(desk, '2 of 6 lots closed, 2 sold for a total of €350')
    await findButton(desk, 'Rostrum').click()
    await waitForText(desk, 'From paper')
    expect(await sale.listPurchases()).toEqual([
      ['1', 20_000, 2],
      ['2', 15_000, 2],
    ])
    expect(complaints).toEqual([])
  },
)

test.runIf(here)('CLERK4, CLERK12, UNDO4 and LIVE14 the clerk follows the auctioneer', async () => {
  const sale = await openSale('live')
  const write = (lot: number, bid: object) =>
    sale.seller.send('POST', `/auctions/${sale.idOf(lot)}/written-bid`, { paddle: 2, ...bid })
  await write(2, { kind: 'telephone', amount: 30_000 })
  await write(4, { amount: 14_000 })
  const { desk, complaints } = await openDesk(sale)
  await apiOf(sale.seller).createLot({
    id: sale.saleId,
    body: { lot: '2A', title: 'A late clock', tags: [], openingBid: 100 },
  })
  await waitForText(desk, 'A late clock')

  // A slip, two more bids, and a split increment.
  await desk.keyboard.type('nr1100rrruuu105r')
  await offers(desk, 'Hammer at €105')
  await findButton(desk, 'Start the lot again').click()
  await findButton(desk.getByRole('dialog'), 'Start the lot again').click()
  await findButton(desk, 'Remove bids…').waitFor({ state: 'detached' })

  // The key is pressed inside the page, at the moment when the online bid appears.
  await desk.evaluate(`new MutationObserver((_, observer) => {
    if (!document.body.textContent.includes('Sell to Paddle 1')) return
    observer.disconnect()
    document.querySelector('.desk-room').click()
  }).observe(document.body, { subtree: true, childList: true, characterData: true })`)
  await sale.bidOnline(1, 10_000)
  await waitForText(desk, 'Another bid has just made it €100, so yours was not recorded.')

  await desk.keyboard.type('rh')
  await waitForText(desk, 'Online bids are held.')
  await expect(sale.bidOnline(1, 12_000)).rejects.toMatchObject({ problem: { code: 'auction_not_open' } })
  await desk.keyboard.press('Escape')
  await offers(desk, 'Room bid')
  await desk.keyboard.type('hrh2\nnt')

  // The line drops while its bidder leads.
  await offers(desk, 'Hammer at €100')
  await desk.getByRole('button', { name: 'Release the cover bid' }).click()
  await waitForText(desk, 'Raised a maximum')
  await offers(desk, 'Sell to Paddle 2 for €100')
  await desk.keyboard.type('r')
  await waitForText(desk, 'The bid of €110 was outbid at once.')
  await desk.keyboard.type('hnpnpn')
  await desk.getByRole('button', { name: 'Bid up to €140' }).click()
  await offers(desk, 'Sell to Paddle 2 for €140')
  expect(await sale.listPurchases()).toEqual([
    ['1', 12_000, 2],
    ['2', 12_000, 2],
  ])
  expect(complaints).toEqual([])
})

test.runIf(here)(
  "UNDO2 and UNDO5 staff remove a guest's bids on the lot's page, and in the whole sale",
  async () => {
    const { ann, idOf, saleId, seller, token } = await openSale('live')
    const { desk: page, complaints } = await openDesk({ saleId, token })
    await apiOf(seller).openLot({ id: idOf(1) })
    await ann.placeBid({ auctionId: idOf(1), amount: 500_000, kind: 'max' })
    await apiOf(seller).placeFloorBid({ id: idOf(1), body: { paddle: 2, amount: 12_000 } })
    async function remove(): Promise<void> {
      await page.getByRole('dialog').getByLabel('Reason').fill('A slip')
      await findButton(page, 'Remove the bids').click()
      await page.getByRole('dialog').waitFor({ state: 'detached' })
    }
    await page.goto(`${house.url}/#/auction/${idOf(1)}`)
    await findButton(page.locator('.lot-controls'), 'Remove bids…').click()
    await page.getByLabel('Whose bids').selectOption({ label: 'Paddle 1, leading' })
    await remove()
    await page.locator('.history-row[data-retracted]').nth(1).waitFor()
    expect(await seller.auction(idOf(1))).toMatchObject({ price: 12_000, highBidder: 'paddle-2' })

    await page.goto(`${house.url}/#/manage/${saleId}/guests`)
    await openPerson(page, 'bob')
    await pressInMore(page, 'Block')
    await submitDialog(page, {}, 'Block')
    await findButton(page, 'Remove bids…').click()
    await remove()
    expect(await seller.auction(idOf(1))).toMatchObject({ price: null })
    expect(complaints).toEqual([])
  },
)

test.runIf(here)(
  'ADVANCE3 and ADVANCE4 the desk follows advance bids, and the book waits for the call',
  async () => {
    const sale = await openSale('live', { showsAdvanceBids: true })
    const { ann, idOf, seller } = sale
    const { desk, complaints, typeAhead } = await openDesk(sale)
    for (const lot of [1, 2]) {
      await ann.placeBid({ auctionId: idOf(lot), amount: 40_000, kind: 'max' })
      await seller.send('POST', `/auctions/${idOf(lot)}/written-bid`, { paddle: 2, amount: 15_000 })
    }
    await desk.locator('.desk-order li', { hasText: 'Clock 2' }).getByText('from €100').waitFor()

    await desk.getByText('Written bids', { exact: true }).click()
    await findButton(desk, 'Withdraw Lot 1, paddle 2').click()
    await findButton(desk.getByRole('dialog'), 'Withdraw').click()
    await findButton(desk, 'Withdraw Lot 1, paddle 2').waitFor({ state: 'detached' })

    // The price of lot 1 is no surprise, so the keys after its call count. The book changes that of lot 2.
    await desk.reload()
    await offers(desk, 'Open lot 1')
    await typeAhead('nh')
    await offers(desk, 'Open lot 2')
    await typeAhead('nh')
    await waitForText(desk, 'Not applied: H')
    await desk.keyboard.press('Escape')
    await desk.keyboard.press('h')
    await expect.poll(sale.listPurchases).toEqual([
      ['1', 10_000, 1],
      ['2', 16_000, 1],
    ])
    expect(complaints).toEqual([])
  },
)

test.runIf(here)(
  'CLERK13 H asks what its button asks, and the desk stays on the lot that it ended',
  async () => {
    const { ann, saleId, seller, token } = await openSale()
    const silent = await apiOf(seller).createSale({
      body: { title: 'Baskets', mode: 'silent', closesAt: Date.now() + dayMs },
    })
    const ids = ['1', '2'].map((lot) => lotIdOf(silent.id, lot))
    await ann.enterSale(silent.id)
    for (const [at, auctionId] of ids.entries()) {
      await apiOf(seller).createLot({
        id: silent.id,
        body: { lot: `${at + 1}`, title: 'A basket', tags: [], openingBid: 10_000 },
      })
      await ann.placeBid({ auctionId, amount: 10_000 })
    }
    const listStatuses = () => Promise.all(ids.map(async (id) => (await seller.auction(id)).status))
    const { desk, complaints } = await openDesk({ saleId, token })
    await desk.goto(`${house.url}/#/desk/${silent.id}`)
    await offers(desk, 'Sell to Paddle 1 for $100')

    await desk.keyboard.press('h')
    await waitForText(desk.getByRole('dialog'), 'End the bidding on lot 1 before its time?')
    expect(await listStatuses()).toEqual(['open', 'open'])
    await findButton(desk.getByRole('dialog'), 'Close now').click()
    await offers(desk, 'Reopen lot 1')
    await desk.keyboard.press('h')
    await desk.locator('.desk-problem:not(:empty)').waitFor()
    expect(await listStatuses()).toEqual(['sold', 'open'])
    expect(complaints).toEqual([])
  },
)

test.runIf(here)('CLERK13 H sells nothing to a bid that has only just appeared', async () => {
  const sale = await openSale('live')
  const { desk } = await openDesk(sale)
  await desk.keyboard.type('nr')
  await offers(desk, 'Hammer at €100')

  await desk.evaluate(`new MutationObserver((_, observer) => {
    if (!document.body.textContent.includes('Sell to Paddle 1')) return
    observer.disconnect()
    document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'h', bubbles: true }))
  }).observe(document.body, { subtree: true, childList: true, characterData: true })`)
  await sale.bidOnline(1, 11_000)
  await waitForText(desk, 'The lot has just changed, so nothing was sent.')
  expect(await sale.listPurchases()).toEqual([])
})

test.runIf(here)('ADVANCE2 a lot for the room alone invites no advance bid', async () => {
  const sections = [{ id: 'stage', title: 'On stage', mode: 'live', roomOnly: true }]
  const { saleId, seller } = await openSale('live', { showsAdvanceBids: true, sections })
  const lot = { lot: '7', title: 'A week in Lima', tags: [], openingBid: 100, section: 'stage' }
  const { id } = await apiOf(seller).createLot({ id: saleId, body: lot })

  const page = await (await browser.newContext()).newPage()
  await page.goto(`${house.url}/#/auction/${id}`)
  await waitForText(page, 'Raise your paddle in the room')
  expect(await page.locator('.lot-panel').textContent()).not.toContain('advance bids')
})

test.runIf(here)('CLERK11 the desk is for those who hold the sale', async () => {
  const { saleId } = await openSale()
  const desk = await (await browser.newContext()).newPage()
  await desk.goto(`${house.url}/#/desk/${saleId}`)
  await desk.getByText('Sign in to see this page').waitFor()
  await expect.poll(() => desk.getByRole('button', { name: /^Open lot/ }).count()).toBe(0)
})
