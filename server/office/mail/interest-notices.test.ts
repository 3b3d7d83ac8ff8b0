/** Notices of matching auctions from end to end: a server, three Raft groups, the notifier and an SMTP server. */
import { createECDH, randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { buyersIn } from '../../../cmd/wiring/buyer-source.ts'
import { systemClock as clock } from '../../../lib/runtime/clock.ts'
import { loadConfig } from '../../../lib/runtime/config.ts'
import { silentLogger } from '../../../lib/runtime/logger.ts'
import { createMetrics } from '../../../lib/runtime/metrics.ts'
import { pushAddressOf } from '../../../protocol/auctions/web-push.ts'
import type { ServerId } from '../../../protocol/ids.ts'
import { notifierConfig, startNotifier } from '../../../services/notifier/index.ts'
import { sendIfNews } from '../../../services/notifier/push-news.ts'
import { type Cluster, openSingleNode, reads } from '../../../state-cluster/index.ts'
import { startMailServer } from '../../../tests/support/mail-server.ts'
import { removeFolder, temporaryFolder, until } from '../../../tests/support/processes.ts'
import type { Json } from '../../../tests/support/stripe/account.ts'
import type { NotificationSink } from '../../index.ts'
import { TestHouse } from '../../testing/test-server.ts'

const publicUrl = 'https://auction.example'
const folder = temporaryFolder()
const smtp = await startMailServer()
/** Every message that is not an e-mail. None of them is delivered. */
const notifications: Json[] = []
let house: TestHouse<Cluster>
let stop: () => Promise<void>
let guests = 0

beforeAll(async () => {
  const onFatal = (error: unknown) => expect.fail(String(error))
  const cluster = await openSingleNode({ dataDir: join(folder, 'node'), clock, groupCount: 3, onFatal })
  const mail = { smtpUrl: smtp.loginUrl, mailFrom: 'bids@auction.example' }
  const notifier = await startNotifier({
    config: loadConfig({ config: notifierConfig }, { env: {}, overrides: mail }).config,
    dataFolder: join(folder, 'notifier'),
    clock,
    buyers: () => buyersIn(cluster),
    logger: silentLogger,
    metrics: createMetrics({ withProcess: false }),
    random: Math.random,
  })

  const sink: NotificationSink = {
    waitsForReceivers: true,
    webhooksOnly: true,
    async publish(messages, isOwned) {
      for (const message of messages)
        if (message.endpoint === 'mailto:') await notifier.sink.publish([message], isOwned)
        else notifications.push(message.event.data)
    },
  }
  const settings = { ...mail, publicUrl, requestsBurst: 10_000 }
  house = await TestHouse.openOn(cluster, { settings, sink, mailer: notifier.mailer })

  stop = async () => {
    await house.close()
    await notifier.stop()
    await cluster.close()
  }
})
afterAll(async () => {
  await stop()
  await smtp.close()
  removeFolder(folder)
})

async function send(request: string, body?: object, token = house.operatorToken): Promise<Json> {
  const [method = '', path = ''] = request.split(' ')
  const answer = await house.ask(path, { method, token, body })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body
}

async function addGuest(tag: string, fields: object = {}) {
  const email = `guest${++guests}@example.org`
  const body = { name: 'Ada', email, interests: [tag], interestNotices: true, ...fields }
  const { id, token } = await send('POST /buyers', body)
  return {
    id,
    token,
    email,
    listSubjects: () => smtp.messages.filter(({ to }) => to === email).map(({ subject }) => subject),
    listNotifications: () => notifications.filter(({ recipient }) => recipient === id),
    listMatches: async () => (await send(`GET /buyers/${id}?matches=true`, undefined, token))['matches'],
  }
}

async function addBrowser({ id, token }: { id: string; token: string }, name: string): Promise<void> {
  const keys = {
    p256dh: createECDH('prime256v1').generateKeys('base64url'),
    auth: randomBytes(16).toString('base64url'),
  }
  const url = pushAddressOf({ endpoint: `https://push.example/${name}`, keys })
  await send(`POST /buyers/${id}/endpoints/${name}`, { url, kinds: ['OUTBID', 'WON_AUCTION'] }, token)
}

async function createDraft(title: string, tags: readonly string[]): Promise<string> {
  const { id } = await send('POST /sales', { title, draft: true, closesAt: Date.now() + 3_600_000 })
  const lots = tags.map((tag, index) => ({
    lot: String(index + 1),
    title: `<b>${tag}</b> ${index + 1}`,
    tags: [tag],
    openingBid: 100,
  }))
  await send(`POST /sales/${id}/lots/batch`, { lots })
  return id
}

/** Waits until no notice is in an outbox, or has yet to be queued. */
function untilDrained(): Promise<unknown> {
  const { cluster } = house
  async function isOutboxEmpty(): Promise<boolean> {
    const query = { serverId: 'server-1' as ServerId, after: 0, limit: 1 }
    const pages = cluster.groups.map((groupId) => cluster.read(reads.outbox, { ...query, groupId }))
    return (await Promise.all(pages)).flat().length === 0
  }
  const isNoneDue = async (): Promise<boolean> =>
    (await cluster.read(reads.dueMatches, { nowMs: Date.now() + 60_000 })) === 'none'

  return until(
    'every notice is sent',
    async () => (await isOutboxEmpty()) && (await isNoneDue()) && (await isOutboxEmpty()),
  )
}

test('MATCH1, MATCH2, MATCH5 a published sale sends one message to each person who may get it', async () => {
  const ada = await addGuest('clocks')
  await addBrowser(ada, 'phone')

  const ana = await addGuest('clocks', { language: 'es' })
  const duplicate = await addGuest('clocks')
  await send(`POST /buyers/${ana.id}/merge`, { duplicateId: duplicate.id })

  const neverAsked = await addGuest('clocks', { interestNotices: undefined })
  const optedOut = await addGuest('clocks')
  await send(`PATCH /buyers/${optedOut.id}`, { mailOptOut: true }, optedOut.token)
  const unverified = { name: 'Eve', email: 'eve@example.org', interests: ['clocks'], interestNotices: true }
  expect((await house.ask('/buyers', { body: unverified })).body).toMatchObject({ emailStatus: 'unverified' })

  const sale = await createDraft('Spring', ['maps', ...Array(12).fill('clocks')])
  await send(`POST /sales/${sale}/publish`, {})
  await untilDrained()

  const mails = smtp.messages.filter(({ subject }) => subject.includes('Spring'))
  expect(mails.map(({ subject, to }) => `${to} ${subject}`).sort()).toEqual([
    `${ada.email} 12 lots match your interests in Spring`,
    `${ana.email} 12 lotes coinciden con tus intereses en Spring`,
  ])
  const { html, text } = await smtp.next(ada.email)
  expect(text.match(/<b>clocks<\/b> \d+/g)).toHaveLength(12)
  expect(text).not.toContain('maps')
  expect(html).not.toContain('<b>clocks')

  expect(ada.listNotifications()).toMatchObject([
    { push: { heading: 'New lots match your interests', path: `/#/sale/${sale}` } },
  ])
  expect(await neverAsked.listMatches()).toHaveLength(12)
})

test('MATCH1 the link in a notice stops further notices, and no other mail', async () => {
  const ada = await addGuest('globes')
  const item = await house.createAuction({ title: 'A globe', tags: ['globes'], durationMs: 3_600_000 })
  const { text } = await smtp.next(ada.email, /^New for you: A globe$/)
  const link = /\/mail\/unsubscribe\/\S+/.exec(text)?.[0] ?? ''

  expect((await house.ask(link)).text).toContain('All other e-mail will still arrive')
  expect(await send(`GET /buyers/${ada.id}`)).toMatchObject({ interestNotices: true })
  await house.ask(link, { method: 'POST' })

  // A program that renews the registration does not undo the stop.
  await send('POST /buyers', { name: 'Ada', interests: ['globes'] }, ada.token)
  await send(`POST /sales/${await createDraft('Summer', ['globes'])}/publish`, {})
  await send('POST /bids', { auctionId: item, amount: 100 }, ada.token)
  await send('POST /bids', { auctionId: item, amount: 900 }, await house.tokenFor('ben', 'bidder'))
  await untilDrained()

  expect(ada.listSubjects()).toEqual(['New for you: A globe', expect.stringContaining('outbid')])
})

test('MATCH6 a draft and a practice sale send nothing, and are on no page', async () => {
  const ada = await addGuest('vases')
  const draft = await createDraft('Autumn', ['vases'])
  const practice = await send(`POST /sales/${draft}/copy`, {
    title: 'Rehearsal',
    practice: true,
    lots: 'all',
  })
  await send(`POST /sales/${practice['id']}/publish`, {})
  expect(await send(`GET /auctions/${practice['id']}:1`)).toMatchObject({ tags: ['vases'] })
  await untilDrained()

  expect([ada.listSubjects(), ada.listNotifications(), await ada.listMatches()]).toEqual([[], [], []])
})

test('MATCH2, MATCH7 100 lots make 30 e-mails for 30 people without webhooks, and nothing else', async () => {
  const people = await Promise.all(Array.from({ length: 30 }, () => addGuest('coins')))
  await send(`POST /sales/${await createDraft('Winter', Array(100).fill('coins'))}/publish`, {})
  await untilDrained()

  const subject = 'More than 20 lots match your interests in Winter'
  expect(people.map((one) => one.listSubjects())).toEqual(Array(30).fill([subject]))
  expect(people.flatMap((one) => one.listNotifications())).toEqual([])
})

const hourMs = 3_600_000
const dayMs = 24 * hourMs

async function publishLots(title: string, lots: readonly object[], terms: object): Promise<string> {
  const { id } = await send('POST /sales', { title, draft: true, timeZone: 'UTC', ...terms })
  const numbered = lots.map((lot, index) => ({ lot: String(index + 1), openingBid: 12_000, ...lot }))
  await send(`POST /sales/${id}/lots/batch`, { lots: numbered })
  await send(`POST /sales/${id}/publish`, {})
  await untilDrained()
  return id
}

const formatDay = (atMs: number): string =>
  new Date(atMs).toLocaleDateString('en-US', { month: 'short', day: 'numeric', timeZone: 'UTC' })

test('MATCH5, MATCH8 the form and the page match whole words, with a picture and a price', async () => {
  const ada = await addGuest('rolex', { interests: ['rolex', 'art', 'whiskies'], interestNotices: undefined })
  const item = { images: [{ url: '/pictures/clock.svg' }] }
  const lots = [
    { title: 'A Rolex Quartz', item },
    { title: 'A cask', tags: ['Whisky & Rum', 'casks'] },
    { title: 'A Quartz geode', tags: ['casks'] },
  ]
  const sale = await publishLots('Words', lots, { closesAt: Date.now() + dayMs })

  const prices = { currency: 'USD', price: 12_000, hasBids: false }
  expect(await ada.listMatches()).toEqual([
    { auctionId: `${sale}:2`, title: 'A cask', tags: ['whisky & rum'], interests: ['whiskies'], ...prices },
    {
      auctionId: `${sale}:1`,
      title: 'A Rolex Quartz',
      tags: [],
      interests: ['rolex'],
      picture: '/pictures/clock.svg',
      ...prices,
    },
  ])
  expect((await send('GET /auctions?interest=Rolex'))['auctions']).toMatchObject([{ id: `${sale}:1` }])
  expect((await house.ask('/auctions?interest=rolex&q=cask')).status).toBe(400)

  const listTags = async () => (await send('GET /auctions?tags=true&limit=1'))['tags']
  expect(await listTags()).toContainEqual({ name: 'casks', count: 2 })
  expect(await listTags()).not.toContainEqual(expect.objectContaining({ name: 'vases' }))

  await send(`PATCH /auctions/${sale}:1`, { title: 'An Omega' })
  await send(`POST /auctions/${sale}:2/cancel`, {})
  expect(await ada.listMatches()).toEqual([])
  expect(await listTags()).toContainEqual({ name: 'casks', count: 1 })
})

test('MATCH2, MATCH9 a lot that is tagged later is news, and its readers hear of a new date, a new place and a call-off', async () => {
  const ada = await addGuest('barometer')
  const closesAt = Date.now() + 5 * dayMs
  const lot = { title: 'A mahogany stick', item: { images: [{ url: '/pictures/clock.svg' }] } }
  const sale = await publishLots('Weather', [lot], { closesAt, place: 'The Great Room' })
  expect(ada.listSubjects()).toEqual([])

  await send(`PATCH /auctions/${sale}:1`, { tags: ['Barometers'] })
  const notice = await smtp.next(ada.email, /^New for you/)
  for (const part of [formatDay(closesAt), 'Place: The Great Room', 'Opening bid: $120.00'])
    expect(notice.text).toContain(part)
  expect(notice.html).toContain(`<img src="${publicUrl}/pictures/clock.svg"`)

  await send(`PATCH /auctions/${sale}:1`, { title: 'A stick barometer' })
  await send(`POST /sales/${sale}/move`, { from: closesAt, to: closesAt - 3 * dayMs })
  expect((await smtp.next(ada.email, /^New date/)).text).toContain(formatDay(closesAt - 3 * dayMs))

  await send(`PATCH /sales/${sale}`, { place: 'The Barn' })
  expect((await smtp.next(ada.email, /^New place/)).text).toContain('Place: The Barn')

  await send(`POST /auctions/${sale}:1/cancel`, {})
  await untilDrained()
  expect(ada.listSubjects().slice(1)).toEqual([
    'New date: Weather',
    'New place: Weather',
    'Called off: Weather',
  ])

  await send(`POST /sales/${sale}/lots`, { lot: '2', title: 'A weathervane', openingBid: 100 })
  expect((await smtp.next(ada.email, /^Going ahead: Weather$/)).text).toContain('Place: The Barn')
}, 90_000)

test('MATCH9 a notice says that a matching lot closes before its sale, and so does a correction', async () => {
  const ada = await addGuest('orrery')
  const ben = await addGuest('sundial')
  const closesAt = Date.now() + 5 * dayMs
  const lots = [{ title: 'An orrery', durationMs: 2 * hourMs }, { title: 'A sundial' }]
  const sale = await publishLots('Planets', lots, { closesAt })
  expect((await smtp.next(ada.email, /^New for you/)).text).toContain('close earlier')
  expect((await smtp.next(ben.email, /^New for you/)).text).not.toContain('close earlier')

  await send(`PATCH /sales/${sale}`, { place: 'The Dome' })
  expect((await smtp.next(ada.email, /^New place/)).text).toContain('close earlier')

  await smtp.next(ben.email, /^New place/)
  await send(`PATCH /auctions/${sale}:2`, { durationMs: dayMs })
  expect((await smtp.next(ben.email, /^Closing earlier: Planets$/)).text).toContain('A sundial')
  await untilDrained()
  expect(ada.listSubjects()).toHaveLength(2)
}, 90_000)

test('MATCH9 a sale without a closing time is announced with that of its next lot, which is corrected', async () => {
  const ada = await addGuest('abacus')
  const lots = [9, 5].map((days) => ({ title: 'An abacus', durationMs: days * dayMs }))
  const sale = await publishLots('Sums', lots, {})
  async function expectClose(subject: RegExp, lot: string): Promise<void> {
    const { closesAt } = await send(`GET /auctions/${sale}:${lot}`)
    const line = new RegExp(`The next lot closes: \\w+, ${formatDay(closesAt)}\\b`)
    expect((await smtp.next(ada.email, subject)).text).toMatch(line)
  }
  await expectClose(/^2 lots match/, '2')

  await send(`PATCH /auctions/${sale}:1`, { durationMs: 3 * dayMs })
  await expectClose(/^New date/, '1')

  await send(`POST /sales/${sale}/extend`, { byMs: dayMs })
  await expectClose(/^New date/, '1')

  await send(`POST /sales/${sale}/lots`, { lot: '3', title: 'A rule', openingBid: 100, durationMs: dayMs })
  await expectClose(/^New date/, '3')
}, 90_000)

test('MATCH9 a reader hears of a move by an hour, even if it is less for the guests', async () => {
  const ada = await addGuest('sabre')
  const closesAt = Date.now() + 5 * dayMs
  const later = closesAt + 0.75 * hourMs
  const earlier = closesAt - 0.75 * hourMs
  const sale = await publishLots('Arms', [{ title: 'A blade' }], { closesAt })
  await send(`POST /sales/${sale}/move`, { from: closesAt, to: later })
  await send(`PATCH /auctions/${sale}:1`, { title: 'A sabre' })
  await untilDrained()

  await send(`POST /sales/${sale}/move`, { from: later, to: earlier })
  await untilDrained()
  expect(ada.listSubjects()).toEqual(['New for you: A sabre', 'New date: Arms'])
}, 90_000)

test('MATCH2, MATCH9 a push notice reaches each browser once, only while it is true, and is corrected', async () => {
  const pia = await addGuest('astrolabes', { email: undefined })
  for (const name of ['phone', 'laptop']) await addBrowser(pia, name)

  let attempted = 0
  /** Attempts the messages that have been published since, and returns those that left. */
  async function deliver(): Promise<Json[]> {
    const sent: Json[] = []
    for (const data of pia.listNotifications().slice(attempted)) {
      attempted++
      const result = await sendIfNews(buyersIn(house.cluster), '', data, async () => ({
        ok: true,
        status: 201,
      }))
      if (result.ok) sent.push(data['push'])
    }
    return sent
  }
  async function move(from: number, to: number): Promise<void> {
    await send(`POST /sales/${sale}/move`, { from, to })
    await untilDrained()
  }
  const twice = (heading: string, atMs: number) =>
    Array(2).fill({ heading, text: expect.stringContaining(formatDay(atMs)) })

  // Three notices wait for the push service, and the first has an outdated date.
  const closesAt = Date.now() + 5 * dayMs
  const sale = await publishLots('Stars', [{ title: 'An astrolabe' }], { closesAt: closesAt + dayMs })
  await move(closesAt + dayMs, closesAt)
  await send(`PATCH /auctions/${sale}:1`, { title: 'A brass astrolabe' })
  await untilDrained()
  expect(pia.listNotifications()).toHaveLength(6)
  expect(await deliver()).toMatchObject(twice('New lots match your interests', closesAt))

  await move(closesAt, closesAt - dayMs)
  expect(await deliver()).toMatchObject(twice('New date: Stars', closesAt - dayMs))
}, 90_000)

test('MATCH10 a blocked bidder gets no notice, and the sale is still news once the block is lifted', async () => {
  const bob = await addGuest('sextants')
  await send('POST /blocks', { bidderId: bob.id, blocked: true, reason: 'Never paid' })
  const sale = await publishLots('Sea', [{ title: 'A sextant' }], { closesAt: Date.now() + dayMs })
  expect(bob.listSubjects()).toEqual([])

  await send('POST /blocks', { bidderId: bob.id, blocked: false })
  await send(`PATCH /auctions/${sale}:1`, { title: 'A brass sextant' })
  await untilDrained()
  expect(bob.listSubjects()).toEqual(['New for you: A brass sextant'])
}, 60_000)

async function listAsSeller(token: string, title: string, tag: string) {
  const { id: saleId } = await send('POST /sales', { title }, token)
  const lot = { lot: '1', title, tags: [tag], openingBid: 100, durationMs: 3_600_000 }
  return { saleId, lotId: (await send(`POST /sales/${saleId}/lots`, lot, token))['id'] }
}

test("SHARE4 an independent seller's sales go into the daily notice, under the house's subject", async () => {
  await send('POST /marketplace/fee', { fee: { bands: [{ from: 0, basisPoints: 1_000 }] } })
  const seller = await house.plainTokenFor('shop:mallory', 'seller')
  const ada = await addGuest('locks')

  await listAsSeller(seller, 'Your account is locked', 'locks')
  await until('the notice arrives', () => ada.listSubjects().length > 0, 30_000)
  await listAsSeller(seller, 'Call us now', 'locks')

  expect(ada.listSubjects()).toEqual(['A new lot matches your interests'])
  expect(smtp.messages.find(({ to }) => to === ada.email)?.text).toContain('Independent seller: shop:mallory')
  await untilDrained()
  expect(ada.listSubjects()).toHaveLength(1)
}, 60_000)

test("SHARE1 SHARE2 SHARE3 NOTICE9 an independent seller's announcements reach those who joined, three times at most", async () => {
  await send('POST /marketplace/fee', { fee: null })
  const seller = await house.tokenFor('shop:trudy', 'seller')
  const { saleId } = await listAsSeller(seller, 'Security alert', 'alarms')
  const stranger = 'stranger@example.org'
  await send('POST /people', { name: 'Invented Guest', email: stranger, saleId }, seller)
  const unasked = await addGuest('nothing')
  await send(`POST /sales/${saleId}/paddles`, { bidderId: unasked.id, status: 'approved' }, seller)
  const ada = await addGuest('nothing')
  await send(`POST /sales/${saleId}/paddle`, {}, ada.token)
  await untilDrained()

  await send('POST /marketplace/fee', { fee: { bands: [{ from: 0, basisPoints: 1_000 }] } })
  await send('POST /marketplace/sellers', { subject: 'shop:trudy', name: 'Trudy’s Things', vouched: false })
  const sentBefore = smtp.messages.length
  for (const text of ['One', 'Two', 'Three', 'Four', 'Five']) {
    await send(`POST /sales/${saleId}/announce`, { text, email: true }, seller)
    await untilDrained()
  }

  const sent = smtp.messages.slice(sentBefore)
  const expected = { to: ada.email, subject: 'News about a sale that you joined' }
  expect(sent).toMatchObject([expected, expected, expected])
  expect(sent[0]?.text).toContain('“Trudy’s Things”, an independent seller')

  const listFates = async ({ id }: { id: string }) =>
    (await send(`GET /people/${id}/messages`))['messages'].map(
      ({ kind, status }: Json) => `${kind} ${status}`,
    )
  expect(await listFates(ada)).toEqual(Array(2).fill('ANNOUNCEMENT seller_limit'))
  expect(await listFates(unasked)).toContain('ANNOUNCEMENT seller_not_chosen')
  expect((await send('GET /mail'))['failures']).toEqual([])

  await send(`POST /sales/${saleId}/announce`, { text: 'From the house', email: true })
  await untilDrained()
  const told = smtp.messages.filter(({ text }) => text.includes('From the house')).map(({ to }) => to)
  expect(told).toEqual(expect.arrayContaining([ada.email, unasked.email]))
}, 60_000)

test("SHARE2 SHARE3 a seller's guest gets the receipt for a payment that an operator records, and not for the seller's", async () => {
  await send('POST /marketplace/fee', { fee: null })
  const seller = await house.tokenFor('shop:sal', 'seller')
  const vouch = (vouched: boolean) =>
    send('POST /marketplace/sellers', { subject: 'shop:sal', name: 'Sal', vouched })
  await vouch(true)
  const { id: saleId } = await send('POST /sales', { title: 'Lamps', mode: 'live' }, seller)
  const lot = await send(`POST /sales/${saleId}/lots`, { lot: '1', title: 'Lamp', openingBid: 100 }, seller)
  const email = 'gus@example.org'
  const gus = await send('POST /people', { name: 'Gus', email, saleId }, seller)
  await send(`POST /auctions/${lot['id']}/open`, {}, seller)
  await send(`POST /auctions/${lot['id']}/floor-bid`, { paddle: gus['paddle'], amount: 5_000 }, seller)
  await send(`POST /auctions/${lot['id']}/hammer`, {}, seller)
  await vouch(false)
  const [invoice] = (await send(`POST /sales/${saleId}/invoices`, { send: false }))['invoices']
  await untilDrained()

  async function pay(amount: number, token: string): Promise<string[]> {
    const sentBefore = smtp.messages.length
    await send(`POST /invoices/${invoice.id}/payments`, { amount, method: 'cash' }, token)
    await untilDrained()
    return smtp.messages.slice(sentBefore).map(({ to }) => to)
  }
  expect(await pay(1_000, seller)).toEqual([])
  expect(await pay(2_000, house.operatorToken)).toEqual([email])
}, 60_000)

test("SHARE1 a seller who has not listed since the fee was set gets the house's subject, and an operator keeps their own", async () => {
  await send('POST /marketplace/fee', { fee: null })
  const tokens = [await house.plainTokenFor('shop:eve', 'seller'), await house.tokenFor('boss', 'operator')]
  const ada = await addGuest('nothing')
  const saleIds: unknown[] = []
  for (const token of tokens) {
    const { saleId } = await listAsSeller(token, 'Security alert', 'alarms')
    await send(`POST /sales/${saleId}/paddle`, {}, ada.token)
    saleIds.push(saleId)
  }
  await untilDrained()

  await send('POST /marketplace/fee', { fee: { bands: [{ from: 0, basisPoints: 0 }] } })
  const sentBefore = smtp.messages.length
  for (const [at, token] of tokens.entries()) {
    await send(`POST /sales/${saleIds[at]}/announce`, { text: 'Confirm', email: true }, token)
    await untilDrained()
  }

  expect(smtp.messages.slice(sentBefore).map(({ subject }) => subject)).toEqual([
    'News about a sale that you joined',
    expect.stringContaining('Confirm'),
  ])
}, 60_000)
