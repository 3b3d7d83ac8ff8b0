/** A winner's way to pay, and who can be reached: a server, three Raft groups, the notifier, SMTP and Stripe in one process. */
import { createECDH, randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { extractText } from 'unpdf'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { buyersIn } from '../../../cmd/wiring/buyer-source.ts'
import { systemClock as clock } from '../../../lib/runtime/clock.ts'
import { loadConfig } from '../../../lib/runtime/config.ts'
import { silentLogger } from '../../../lib/runtime/logger.ts'
import { createMetrics } from '../../../lib/runtime/metrics.ts'
import { pushAddressOf, subscriptionOf } from '../../../protocol/auctions/web-push.ts'
import { notifierConfig, startNotifier, visitDeadLetters } from '../../../services/notifier/index.ts'
import { type Cluster, openSingleNode } from '../../../state-cluster/index.ts'
import { startMailServer } from '../../../tests/support/mail-server.ts'
import { removeFolder, temporaryFolder, until } from '../../../tests/support/processes.ts'
import type { Json } from '../../../tests/support/stripe/account.ts'
import { FakeStripe } from '../../../tests/support/stripe/fake-stripe.ts'
import type { NotificationSink } from '../../index.ts'
import { TestHouse } from '../../testing/test-server.ts'
import { readNextStep } from '../billing/own-bill.ts'

const publicUrl = 'https://auction.example'
const folder = temporaryFolder()
const smtp = await startMailServer()
const stripe = await FakeStripe.start({ livemode: true })
const pushed: Json[] = []
let house: TestHouse<Cluster>
let stop: () => Promise<void>
let guests = 0

beforeAll(async () => {
  const onFatal = (error: unknown) => expect.fail(String(error))
  const cluster = await openSingleNode({ dataDir: join(folder, 'node'), clock, groupCount: 3, onFatal })
  const mail = { smtpUrl: smtp.loginUrl, mailFrom: 'bids@auction.example' }
  const { config } = loadConfig({ config: notifierConfig }, { env: {}, overrides: mail })
  const parts = { config, dataFolder: join(folder, 'notifier'), clock }
  const notifier = await startNotifier({
    ...parts,
    site: { publicUrl },
    buyers: () => buyersIn(cluster),
    logger: silentLogger,
    metrics: createMetrics({ withProcess: false }),
    random: Math.random,
  })
  const sink: NotificationSink = {
    async publish(messages, isOwned) {
      for (const message of messages)
        if (subscriptionOf(message.endpoint ?? '')) pushed.push(message.event.data)
        else await notifier.sink.publish([message], isOwned)
    },
  }
  house = await TestHouse.openOn(cluster, {
    settings: { ...mail, publicUrl, stripeKey: stripe.key, paymentsUrl: stripe.url, requestsBurst: 10_000 },
    sink,
    mailer: notifier.mailer,
    notifications: { ...notifier, visitDeadLetters: visitDeadLetters(parts) },
  })
  stop = async () => {
    await house.close()
    await notifier.stop()
    await cluster.close()
  }
})
afterAll(async () => {
  await stop()
  await smtp.close()
  stripe.close()
  removeFolder(folder)
})

async function send(request: string, body?: object, token = house.operatorToken): Promise<Json> {
  const [method, path] = request.split(' ') as [string, string]
  const answer = await house.ask(path, { method, body, token })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body
}

async function openSale(lotTerms: object = {}): Promise<string> {
  const { id } = await send('POST /sales', { title: 'Gala <b>', mode: 'silent', currency: 'USD' })
  for (const lot of ['1', '2'])
    await send(`POST /sales/${id}/lots`, {
      lot,
      title: 'Hamper',
      openingBid: 1_000,
      durationMs: 3_600_000,
      ...lotTerms,
    })
  return id
}

async function addGuest(saleId: string | undefined, details: object = {}) {
  const email = `guest${++guests}@example.org`
  const { id } = await send('POST /people', {
    name: `Guest ${guests}`,
    email,
    saleId,
    allowDuplicate: true,
    ...details,
  })
  const token = await house.tokenFor(id, 'bidder')
  const bid = (auctionId: string, amount: number) =>
    send('POST /bids', { auctionId, amount, kind: 'exact' }, token)
  return {
    id,
    email,
    token,
    bid,
    async win(auctionId: string, amount: number): Promise<void> {
      await bid(auctionId, amount)
      await send(`POST /auctions/${auctionId}/close`, {})
    },
    async readWin() {
      const { text } = await smtp.next(email, /You won/)
      return { text, link: /\/pay\/\S+/.exec(text)?.[0] ?? '' }
    },
    subscribe() {
      const keys = {
        p256dh: createECDH('prime256v1').generateKeys('base64url'),
        auth: randomBytes(16).toString('base64url'),
      }
      const url = pushAddressOf({ endpoint: 'https://push.example/1', keys })
      return send(`POST /buyers/${id}/endpoints/phone`, { url, kinds: ['OUTBID', 'WON_AUCTION'] }, token)
    },
    async readPush(kind: string): Promise<unknown> {
      const find = () => pushed.find((data) => data['kind'] === kind && data['recipient'] === id)
      await until('the push message is published', () => find() !== undefined)
      return find()?.['push']
    },
    readReach: () => send(`GET /buyers/${id}/reach`, undefined, token),
  }
}

const open = async (link: string): Promise<string> => (await fetch(house.server.url + link)).text()
const press = async (link: string): Promise<string> =>
  (await fetch(house.server.url + link, { method: 'POST', redirect: 'manual' })).headers.get('location') ?? ''
const readCharged = (): unknown => (stripe.all('payment_intent').at(-1) as Json)['amount']
const listUnreached = async (saleId: string, kind = 'OUTBID'): Promise<Json[]> =>
  (await send(`GET /sales/${saleId}/unreached?kind=${kind}`))['unreached']

test("PAY2 a winner's link shows her current total, and issues nothing until she pays what she saw", async () => {
  const sale = await openSale()
  const ann = await addGuest(sale)
  await ann.win(`${sale}:1`, 21_000)
  const { link, text } = await ann.readWin()
  expect(text).toContain('Winning bid: $210.00')
  expect(await open(link)).toContain('Pay $210.00')

  await ann.win(`${sale}:2`, 4_000)
  expect(await press(`${link}?balance=21000`)).toBe('?problem=changed')
  expect(await press(`${link}?balance=x`)).toBe('?problem=changed')
  const page = await open(link)
  expect(page).toContain('action="?balance=25000"')
  expect(page).not.toMatch(/Guest|Hamper|<b>/)
  expect((await send(`GET /sales/${sale}/invoices`))['invoices']).toEqual([])

  // She first chooses to cover the card fee, and then thinks better of it.
  await press(`${link}?balance=25000&cover`)
  expect((await send(`GET /sales/${sale}/progress`))['donations']).toBe(778)
  stripe.submitPage(await press(`${link}?balance=25000`))
  expect(readCharged()).toBe(25_000)
  expect(await open(`${link}?check`)).toContain('Your bill is paid.')
  expect(await press(`${link}?balance=25000`)).toBe('?check')

  const ben = await addGuest(sale)
  expect((await fetch(house.server.url + link.replace(ann.id, ben.id))).status).toBe(404)
})

test('PAY2, PUSH3 once the purchase is cancelled, the link asks for nothing and the browser is told', async () => {
  const sale = await openSale()
  const ann = await addGuest(sale)
  await ann.win(`${sale}:1`, 21_000)
  const { link } = await ann.readWin()
  await ann.subscribe()
  const { purchases } = await send(`GET /auctions/${sale}:1/purchases`)
  await send(`POST /purchases/${purchases[0].id}/void`, { reason: 'Damaged' })
  expect(await open(link)).toContain('You have nothing to pay')
  expect(await ann.readPush('END_OF_AUCTION')).toMatchObject({ heading: 'You are not the buyer of this lot' })
})

test('PAY1, PUSH3 mail, push and the pages lead the winner of a single item to pay, also after a merge', async () => {
  const item = await house.createAuction({ currency: 'USD', durationMs: 3_600_000 })
  const ann = await addGuest(undefined)
  await ann.subscribe()
  await ann.win(item, 30_000)
  const { link } = await ann.readWin()
  expect(await ann.readPush('WON_AUCTION')).toEqual({
    site: publicUrl,
    says: { told: 'won', price: 30_000 },
    text: '$300.00 · Tap to pay.',
    path: link,
  })

  const kept = await addGuest(undefined)
  await send(`POST /buyers/${kept.id}/merge`, { duplicateId: ann.id })
  const { bills } = await send(`GET /buyers/${kept.id}/bills?about=${item}`, undefined, kept.token)
  expect(bills).toMatchObject([{ id: item, balance: 30_000, next: { type: 'pay_by_card' } }])
  stripe.submitPage(await press(`${link}?balance=30000`))
  expect(readCharged()).toBe(30_000)
})

test.each([
  ['charity', { type: 'pay_directly', hasDesk: true }],
  ['saleroom', { type: 'await_invoice' }],
])('PAY1 without cards, the winner at a %s is told what happens next', async (organisationKind, step) => {
  await send('POST /house', { organisationKind })
  const sale = await openSale()
  const ann = await addGuest(sale)
  await ann.win(`${sale}:1`, 21_000)
  const readStep = () => readNextStep(house.cluster, { about: `${sale}:1`, recipient: ann.id })
  expect(await readStep()).toEqual({ ...step, toCollect: {} })
  await send(`POST /sales/${sale}/invoices`, {})
  expect((await readStep())?.type).toBe('pay_directly')
})

test('REACH1, REACH3 staff see the leaders without alerts, and whom a mailing missed', async () => {
  const sale = await openSale()
  const ann = await addGuest(sale)
  const ben = await addGuest(sale, { name: 'Ben', email: undefined })
  const cy = await addGuest(sale, { name: 'Cy', email: undefined })
  await send(`POST /sales/${sale}/arrivals`, { bidderId: cy.id, table: '4' })
  await ben.bid(`${sale}:1`, 2_000)
  await cy.bid(`${sale}:1`, 5_000)
  await ann.bid(`${sale}:2`, 5_000)
  expect(await ann.readReach()).toMatchObject({ channel: 'email', offers: [] })
  expect(await cy.readReach()).toMatchObject({ obstacle: 'no_address', offers: ['push', 'email'] })
  expect(await listUnreached(sale)).toMatchObject([
    { name: 'Cy', table: '4', leads: ['1'], obstacle: 'no_address' },
    { name: 'Ben', leads: [] },
  ])

  await cy.subscribe()
  await send(`PATCH /buyers/${ann.id}`, { mailOptOut: true }, ann.token)
  expect(await cy.readReach()).toMatchObject({ channel: 'push' })
  expect(await listUnreached(sale)).toMatchObject([
    { bidderId: ann.id, obstacle: 'unsubscribed' },
    { name: 'Ben' },
  ])
  expect(await listUnreached(sale, 'ANNOUNCEMENT')).toHaveLength(3)

  // Push carries no invoice, and unsubscribing stops none.
  await send(`POST /sales/${sale}/close`, {})
  const missed = [{ name: 'Cy', obstacle: 'no_address' }]
  expect(await send(`POST /sales/${sale}/invoices`, {})).toMatchObject({ issued: 2, unreached: missed })
  expect(await listUnreached(sale, 'RECEIPT')).toMatchObject(missed)
})

test('REACH3 the list reveals no sealed bid', async () => {
  const sale = await openSale({ format: 'sealed' })
  const { token } = await addGuest(sale, { email: undefined })
  await send('POST /bids', { auctionId: `${sale}:1`, amount: 5_000 }, token)
  expect(await send(`GET /sales/${sale}/unreached`)).toEqual({ total: 0, unreached: [] })
})

const yard = 'Saturday, 9 to 2\nRedbarn <yard>'

async function openTimedSale(lotCount: number, terms: object = {}) {
  const schedule = { closesAt: Math.round(clock.nowMs()) + 3_600_000, closesEveryMs: 30_000 }
  const { id } = await send('POST /sales', {
    title: 'Farm',
    currency: 'USD',
    collection: yard,
    ...schedule,
    ...terms,
  })
  const lots = Array.from({ length: lotCount }, (_, at) => ({
    lot: `${at + 1}`,
    title: 'Gate',
    openingBid: 1_000,
  }))
  await send(`POST /sales/${id}/lots/batch`, { lots })
  return id as string
}

/** A person's messages leave in order, so an invitation shows that the earlier ones have been dealt with. */
async function listSubjects({ email, id }: { readonly email: string; readonly id: string }, pattern: RegExp) {
  await send(`POST /buyers/${id}/invitation`, {})
  await smtp.next(email, /invited/)
  return smtp.messages
    .filter(({ subject, to }) => to === email && pattern.test(subject))
    .map(({ subject }) => subject)
}

test('SUMMARY1: a winner gets one summary, with the corrections made meanwhile, and a later win has its own message', async () => {
  const sale = await openTimedSale(5)
  const ann = await addGuest(sale)
  const bob = await addGuest(sale)
  await ann.subscribe()
  for (const lot of [1, 2, 3]) await ann.win(`${sale}:${lot}`, 1_000 * lot)
  await send(`POST /auctions/${sale}:3/reopen`, { reason: 'A dispute' })
  await bob.win(`${sale}:3`, 9_000)
  await ann.win(`${sale}:4`, 4_000)
  expect(await ann.readPush('WON_AUCTION')).toBeDefined()

  // A lot that is put off holds nobody's summary up.
  await send(`POST /auctions/${sale}:5/pause`, {})
  const { text } = await ann.readWin()
  expect(text.match(/^Lot .*/gm)).toEqual([
    'Lot 1: Gate: $10.00',
    'Lot 2: Gate: $20.00',
    'Lot 4: Gate: $40.00',
  ])
  expect(text).toContain(yard)
  expect((await bob.readWin()).text).toContain('Lot 3: Gate: $90.00')

  await send(`POST /auctions/${sale}:5/resume`, {})
  await ann.win(`${sale}:5`, 5_000)
  expect((await ann.readWin()).text).toContain(yard)
  expect(await listSubjects(ann, /You won/)).toEqual([
    'You won 3 lots at Farm',
    expect.stringContaining('Gate'),
  ])
})

test('SUMMARY1: both of a couple get the whole summary when staff close the sale days early', async () => {
  const sale = await openTimedSale(300, { closesAt: Math.round(clock.nowMs()) + 3 * 86_400_000 })
  const ann = await addGuest(sale)
  const bob = await addGuest(sale)
  await send(`POST /sales/${sale}/links`, { bidderId: bob.id, withId: ann.id })
  await ann.bid(`${sale}:1`, 1_000)
  await bob.bid(`${sale}:300`, 2_000)
  await send(`POST /sales/${sale}/close`, {})
  for (const guest of [ann, bob]) expect((await guest.readWin()).text).toContain('Total: $30.00')
})

test('SUMMARY2: the invoice says where to collect, and winners are told of a change', async () => {
  const sale = await openTimedSale(1)
  const ann = await addGuest(sale)
  await ann.win(`${sale}:1`, 1_000)
  const { invoices } = await send(`POST /sales/${sale}/invoices`, {})
  const invoice = await smtp.next(ann.email, /Invoice/)
  expect(invoice.text).toContain(yard)
  expect(invoice.html).toContain('Redbarn &#60;yard&#62;')

  await send(`PATCH /sales/${sale}`, { collection: 'Sunday, at the mill' })
  expect((await smtp.next(ann.email, /Collecting/)).text).toContain('Sunday, at the mill')
  const pdf = await fetch(`${house.server.url}/invoices/${invoices[0].id}/pdf`, {
    headers: { authorization: `Bearer ${ann.token}` },
  })
  const { text } = await extractText(await pdf.arrayBuffer(), { mergePages: true })
  expect(text).toContain('Sunday, at the mill')
})

test('SUMMARY3: a bidder gets one reminder for a timed sale, and hears of a new time', async () => {
  const sale = await openTimedSale(0)
  const ann = await addGuest(sale)
  const bob = await addGuest(sale)
  for (const [at, minutes] of [8, 9, 60, 90].entries())
    await send(`POST /sales/${sale}/lots`, {
      lot: `${at + 1}`,
      title: 'Gate',
      openingBid: 1_000,
      durationMs: minutes * 60_000,
    })
  await send(`PUT /buyers/${ann.id}/watching/${sale}:4`, {}, ann.token)
  await ann.bid(`${sale}:3`, 1_000)
  await ann.bid(`${sale}:1`, 1_000)
  const { subject, text } = await smtp.next(ann.email, /Closing soon/)
  expect(subject).toBe('Closing soon: the first of your 3 lots')
  expect(text).toMatch(/#\/bids.*Lot 1.*Closes: .*Lot 3.*Closes later.*Lot 4/s)

  // Bob's reminder shows that the server has looked at this lot.
  await ann.bid(`${sale}:2`, 1_000)
  await bob.bid(`${sale}:2`, 2_000)
  await smtp.next(bob.email, /Closing soon/)
  await send(`POST /auctions/${sale}:1/extend`, { byMs: 3_600_000 })
  await smtp.next(ann.email, /New closing time/)
  expect(
    smtp.messages.filter((one) => one.to === ann.email && /Closing soon/.test(one.subject)),
  ).toHaveLength(1)
}, 60_000)

test('SUMMARY3: the reminder lists bids that staff entered, and says that a reserve is not met', async () => {
  const sale = await openTimedSale(0)
  const ann = await addGuest(sale)
  const { paddle } = await send(`GET /sales/${sale}/paddle`, undefined, ann.token)
  for (const [at, minutes] of [8, 15, 16].entries())
    await send(`POST /sales/${sale}/lots`, {
      lot: `${at + 1}`,
      title: 'Gate',
      openingBid: 1_000,
      durationMs: minutes * 60_000,
      ...(at === 0 && { reserve: 77_700 }),
    })
  await send(`POST /auctions/${sale}:2/written-bid`, { paddle, kind: 'written', amount: 5_000 })
  await send(`POST /auctions/${sale}:3/floor-bid`, { paddle, amount: 1_000 })
  await ann.bid(`${sale}:1`, 1_000)

  const { text } = await smtp.next(ann.email, /Closing soon/)
  expect(text.match(/^(Lot \d|The reserve.*)/gm)).toEqual([
    'Lot 1',
    'The reserve has not been met.',
    'Lot 2',
    'Lot 3',
  ])
})
