/** The messages of a live sale from end to end: a server, three Raft groups, the notifier and an SMTP server. */

import { createECDH, randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { buyersIn } from '../../../cmd/wiring/buyer-source.ts'
import { systemClock as clock } from '../../../lib/runtime/clock.ts'
import { loadConfig } from '../../../lib/runtime/config.ts'
import { silentLogger } from '../../../lib/runtime/logger.ts'
import { createMetrics } from '../../../lib/runtime/metrics.ts'
import { pushAddressOf } from '../../../protocol/auctions/web-push.ts'
import type { MailNotice } from '../../../protocol/office/mail.ts'
import { notifierConfig, startNotifier } from '../../../services/notifier/index.ts'
import { findCallNews } from '../../../services/notifier/mail/calls.ts'
import type { MailSource } from '../../../services/notifier/mail/source.ts'
import { sendIfNews } from '../../../services/notifier/push-news.ts'
import { type Cluster, openSingleNode } from '../../../state-cluster/index.ts'
import { startMailServer } from '../../../tests/support/mail-server.ts'
import { removeFolder, temporaryFolder, until } from '../../../tests/support/processes.ts'
import type { Json } from '../../../tests/support/stripe/account.ts'
import type { NotificationSink } from '../../index.ts'
import { TestHouse } from '../../testing/test-server.ts'

const folder = temporaryFolder()
const smtp = await startMailServer()
const pushes: Json[] = []
let house: TestHouse<Cluster>
let stop: () => Promise<void>
let guests = 0

beforeAll(async () => {
  const onFatal = (error: unknown) => expect.fail(String(error))
  const cluster = await openSingleNode({ dataDir: join(folder, 'node'), clock, groupCount: 3, onFatal })
  const settings = { smtpUrl: smtp.loginUrl, mailFrom: 'bids@auction.example' }
  const notifier = await startNotifier({
    config: loadConfig({ config: notifierConfig }, { env: {}, overrides: settings }).config,
    dataFolder: join(folder, 'notifier'),
    clock,
    buyers: () => buyersIn(cluster),
    logger: silentLogger,
    metrics: createMetrics({ withProcess: false }),
    random: Math.random,
  })

  // Push messages are only collected.
  const sink: NotificationSink = {
    waitsForReceivers: true,
    webhooksOnly: true,
    async publish(messages, isOwned) {
      const mails = messages.filter(({ endpoint }) => endpoint === 'mailto:')
      pushes.push(...messages.filter((one) => !mails.includes(one)).map(({ event }) => event.data))
      await notifier.sink.publish(mails, isOwned)
    },
  }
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

async function send(request: string, body: object = {}, token = house.operatorToken): Promise<Json> {
  const [method = '', path = ''] = request.split(' ')
  const answer = await house.ask(path, { method, token, ...(method !== 'GET' && { body }) })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body
}

async function createSale(terms: object): Promise<string> {
  const { id } = await send('POST /sales', { title: 'Spring sale', mode: 'live', ...terms })
  const lots = [1, 2, 3, 4, 5, 6].map((lot) => ({ lot: String(lot), title: 'Clock', openingBid: 10_000 }))
  await send(`POST /sales/${id}/lots/batch`, { lots })
  return id
}

async function addGuest(saleId: string) {
  const email = `guest${++guests}@example.org`
  const { id, token } = await send('POST /buyers', { name: 'Ada', email })
  const keys = {
    p256dh: createECDH('prime256v1').generateKeys('base64url'),
    auth: randomBytes(16).toString('base64url'),
  }
  const url = pushAddressOf({ endpoint: `https://push.example/${guests}`, keys })
  await send(`POST /buyers/${id}/endpoints/phone`, { url, kinds: ['OUTBID', 'WON_AUCTION'] }, token)
  await send(`POST /sales/${saleId}/paddle`, {}, token)

  return {
    id,
    bid: (lot: number, amount: number) =>
      send('POST /bids', { auctionId: `${saleId}:${lot}`, amount }, token),
    watch: (lot: number) => send(`PUT /buyers/${id}/watching/${saleId}:${lot}`, {}, token),
    next: (subject: RegExp) => smtp.next(email, subject),
    countMail: () => smtp.messages.filter(({ to }) => to === email).length,
    listReminders: () => pushes.filter(({ push, recipient }) => recipient === id && push?.isReminder),
  }
}

test('ADVANCE2: a bidder who is outbid before the call gets an e-mail, which shows no maximum', async () => {
  const id = await createSale({ showsAdvanceBids: true })
  const ann = await addGuest(id)
  const bob = await addGuest(id)
  await bob.bid(1, 15_000)
  await ann.bid(1, 40_000)

  const { text } = await bob.next(/^You have been outbid/)
  expect(text).toContain('Current bid: $160.00')
  expect(text).not.toMatch(/\$400|Closes/)
  expect(await send(`GET /sales/${id}/progress`)).toMatchObject({ raised: 0 })
})

test('ADVANCE8: a bidder is asked to bid again only once the price has reached their written bid', async () => {
  const id = await createSale({ showsAdvanceBids: true })
  const cy = await addGuest(id)
  const ann = await addGuest(id)
  const bob = await addGuest(id)
  await cy.bid(1, 15_000)
  await send(`POST /auctions/${id}:1/written-bid`, { paddle: 1, amount: 50_000 })
  await ann.bid(1, 90_000)
  await bob.bid(1, 20_000)
  await bob.next(/^You have been outbid/)

  const findPush = (): Json | undefined =>
    pushes.find(({ push, recipient }) => push?.says?.told === 'outbid' && recipient === cy.id)
  await until('the push message is published', () => findPush() !== undefined)
  const buyers = buyersIn(house.cluster)
  const buyer = await buyers.find(cy.id)
  const address = buyer?.endpoints?.[0]?.url ?? expect.fail('Cy has a subscription')
  expect(
    await sendIfNews(buyers, address, findPush() as Json, () => expect.fail('it was sent')),
  ).toMatchObject({
    failure: 'obsolete',
  })

  await bob.bid(1, 60_000)
  expect((await cy.next(/^You have been outbid/)).text).toContain('Current bid: $650.00')
  expect(cy.countMail()).toBe(1)
})

test.each([
  ['a lower reserve takes the price past it', 'PATCH', '', { reserve: 80_000, reason: 'Agreed' }, '$800.00'],
  ['staff withdraw it', 'POST', '/withdraw-written-bid', { paddle: 1 }, '$220.00'],
  ['staff lower it', 'POST', '/written-bid', { paddle: 1, amount: 22_000, mayLower: true }, '$220.00'],
])(
  'ADVANCE8: the mail that a written bid held back is sent when %s',
  async (_, method, path, body, price) => {
    const id = await createSale({ showsAdvanceBids: true })
    await send(`PATCH /auctions/${id}:1`, { reserve: 100_000 })
    const cy = await addGuest(id)
    const ann = await addGuest(id)
    const bob = await addGuest(id)
    await cy.bid(1, 15_000)
    await send(`POST /auctions/${id}:1/written-bid`, { paddle: 1, amount: 50_000 })
    await ann.bid(1, 90_000)
    await bob.bid(1, 20_000)
    await bob.next(/^You have been outbid/)
    expect(cy.countMail()).toBe(0)

    await send(`${method} /auctions/${id}:1${path}`, body)
    expect((await cy.next(/^You have been outbid/)).text).toContain(`Current bid: ${price}`)
  },
)

test.each(['before', 'after'])(
  'ADVANCE8: a written bid holds no mail back if a win %s the outbid leaves the limit too little for it',
  async (when) => {
    const id = await createSale({ showsAdvanceBids: true, limit: 60_000 })
    const cy = await addGuest(id)
    const ann = await addGuest(id)
    const win = () => send(`POST /auctions/${id}:2/paper-result`, { paddle: 1, amount: 45_000 })
    await cy.bid(1, 15_000)
    await send(`POST /auctions/${id}:1/written-bid`, { paddle: 1, amount: 50_000 })

    if (when === 'before') await win()
    await ann.bid(1, 20_000)
    if (when === 'after') await win()
    expect((await cy.next(/outbid/)).text).toContain('$160.00')
  },
)

test.each(['a price on another lot', "the sale's limit"])(
  'ADVANCE8: the mail that a written bid held back is sent when %s leaves too little for that bid',
  async (cause) => {
    const id = await createSale({ showsAdvanceBids: true, limit: 60_000 })
    const cy = await addGuest(id)
    const ann = await addGuest(id)
    await cy.bid(1, 15_000)
    await send(`POST /auctions/${id}:1/written-bid`, { paddle: 1, amount: 50_000 })
    await ann.bid(1, 20_000)

    if (cause === "the sale's limit") await send(`PATCH /sales/${id}`, { limit: 15_000, reason: 'A mistake' })
    else {
      await cy.bid(2, 50_000)
      await (await addGuest(id)).bid(2, 47_000)
    }
    expect((await cy.next(/outbid/)).text).toContain('$160.00')
  },
)

test("PADDLE12: a bidder is mailed when their maximum is cut or restored, and the staff's list of messages leaves that out", async () => {
  const id = await createSale({ showsAdvanceBids: true, limit: 100_000 })
  const cy = await addGuest(id)
  await cy.bid(2, 90_000)
  await send(`POST /auctions/${id}:1/open`)
  await send(`POST /auctions/${id}:1/floor-bid`, { paddle: 1, amount: 80_000 })
  await send(`POST /auctions/${id}:1/hammer`, { unlessReconnecting: false })

  expect((await cy.next(/^Your spending limit lowered your bid/)).text).toContain('counts up to $200.00')

  await send(`POST /auctions/${id}:1/reopen`, { reason: 'Too early' })
  expect((await cy.next(/^Your bid counts in full again/)).text).toContain('counts up to $900.00')

  await send(`POST /auctions/${id}:1/hammer`, { unlessReconnecting: false })
  expect((await cy.next(/^Your spending limit lowered your bid/)).text).toContain('counts up to $200.00')
  expect(JSON.stringify(await send(`GET /people/${cy.id}/messages`))).not.toContain('MAXIMUM_')
})

test('ADVANCE1: a copy of the sale shows advance bids too, and has none of the old ones', async () => {
  const id = await createSale({ showsAdvanceBids: true })
  await (await addGuest(id)).bid(1, 40_000)

  const copy = await send(`POST /sales/${id}/copy`, { title: 'Rehearsal', practice: true, lots: 'all' })
  const { lots } = await send(`GET /sales/${copy['id']}/lots`)
  expect(lots[0]).toMatchObject({ showsAdvanceBids: true, price: null, bidCount: 0 })
})

test('CALL2, CALL3: watchers and advance bidders hear of the first call, and of their lot', async () => {
  const id = await createSale({ showsAdvanceBids: true })
  const watcher = await addGuest(id)
  const bidder = await addGuest(id)
  await watcher.watch(6)
  await watcher.watch(5)
  await bidder.bid(5, 20_000)

  await send(`POST /auctions/${id}:1/open`)
  expect((await watcher.next(/^The sale has started: 2 /)).text).toMatch(/Lot 5: .*Lot 6: /s)
  await bidder.next(/^The sale has started: /)
  await send(`POST /auctions/${id}:1/pass`)
  await send(`POST /auctions/${id}:2/open`)
  for (const guest of [watcher, bidder]) {
    expect((await guest.next(/^Coming up: /)).text).toContain('Lot 5: ')
    await until('both are pushed', () => guest.listReminders().length === 2)
    expect(guest.listReminders().map(({ push }) => push.heading)).toEqual([
      'The sale has started. Your first lot is 5',
      'Lot 5 is coming up',
    ])
  }

  // A message that was delayed until after the hammer is dropped.
  await send(`POST /auctions/${id}:5/open`)
  await send(`POST /auctions/${id}:5/hammer`)
  const buyers = buyersIn(house.cluster)
  const late = await sendIfNews(buyers, '', watcher.listReminders()[1] as Json, () =>
    expect.fail('it was sent'),
  )
  expect(late).toMatchObject({ failure: 'obsolete' })
  const notice = { kind: 'LOT_COMING_UP', about: `${id}:5`, recipient: watcher.id } as MailNotice
  expect(await findCallNews(buyers.mail as MailSource, notice)).toBeUndefined()
})

test('CALL2: a secret absentee bid causes no message, which staff could see', async () => {
  const id = await createSale({})
  const absentee = await addGuest(id)
  const watcher = await addGuest(id)
  await absentee.bid(2, 20_000)
  await watcher.watch(6)

  await send(`POST /auctions/${id}:1/open`)
  await watcher.next(/^The sale has started/)
  await until('the watcher is pushed', () => watcher.listReminders().length === 1)
  expect([absentee.countMail(), absentee.listReminders()]).toEqual([0, []])
})
