/** E-mail from end to end in one process: a server, three Raft groups, the notifier and an SMTP server. */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from 'vitest'
import { buyersIn } from '../../../cmd/wiring/buyer-source.ts'
import { type Clock, systemClock } from '../../../lib/runtime/clock.ts'
import { loadConfig } from '../../../lib/runtime/config.ts'
import { createLogger } from '../../../lib/runtime/logger.ts'
import { createMetrics } from '../../../lib/runtime/metrics.ts'
import { hasCloseMoved, type MailStatus } from '../../../protocol/office/mail.ts'
import { notifierConfig, startNotifier, visitDeadLetters } from '../../../services/notifier/index.ts'
import { type Cluster, type Command, openSingleNode, reads } from '../../../state-cluster/index.ts'
import { startMailServer } from '../../../tests/support/mail-server.ts'
import { removeFolder, temporaryFolder, until } from '../../../tests/support/processes.ts'
import { startReceiver } from '../../../tests/support/webhook-receiver.ts'
import { TestHouse } from '../../testing/test-server.ts'

const folder = temporaryFolder()
const smtp = await startMailServer()
const logLines: string[] = []
let house: TestHouse<Cluster>
let stop: () => Promise<void>
let made = 0

/** The notifier's waits for the next minute end only when a test calls `passMinute`. */
const minuteWaits = new Set<() => void>()
let offsetMs = 0
const clock: Clock = {
  ...systemClock,
  nowMs: () => systemClock.nowMs() + offsetMs,
  setTimer(ms, run) {
    if (ms < 20_000 || ms > 60_000) return systemClock.setTimer(ms, run)
    minuteWaits.add(run)
    return () => minuteWaits.delete(run)
  },
}
async function passMinute() {
  await until('a notice waits for its minute', () => minuteWaits.size > 0)
  offsetMs += 60_000
  for (const run of [...minuteWaits]) if (minuteWaits.delete(run)) run()
}

beforeAll(async () => {
  const onFatal = (error: unknown) => expect.fail(String(error))
  const cluster = await openSingleNode({
    dataDir: join(folder, 'node'),
    clock: systemClock,
    groupCount: 3,
    onFatal,
  })
  const settings = { smtpUrl: smtp.loginUrl, mailFrom: 'bids@auction.example' }
  const overrides = {
    ...settings,
    webhookBackoffBaseMs: 20,
    webhookBackoffMaxMs: 200,
    webhookAttemptsMax: 100,
    webhookPrivateAddresses: 'allow',
    notifierPollers: 1,
  }
  const { config } = loadConfig({ config: notifierConfig }, { env: {}, overrides })
  const parts = { config, dataFolder: join(folder, 'notifier'), clock }
  const notifier = await startNotifier({
    ...parts,
    buyers: () => buyersIn(cluster),
    logger: createLogger({
      level: 'debug',
      role: 'notifier',
      destination: { write: (line) => logLines.push(line) },
    }),
    metrics: createMetrics({ withProcess: false }),
    random: Math.random,
  })
  const notifications = {
    ...notifier,
    visitDeadLetters: visitDeadLetters({ ...parts, sendMail: notifier.sendMail }),
  }
  house = await TestHouse.openOn(cluster, {
    settings,
    sink: notifier.sink,
    mailer: notifier.mailer,
    notifications,
  })
  await operate('/house', { organisationName: 'Amigos del Museo', timeZone: 'Asia/Tokyo' })
  stop = async () => {
    await house.close()
    await notifier.stop()
    await cluster.close()
  }
})
afterEach(() => {
  smtp.reply = () => 250
})
afterAll(async () => {
  await stop()
  await smtp.close()
  removeFolder(folder)
})

async function operate(path: string, body?: object, method?: string) {
  const answer = await house.ask(path, { token: house.operatorToken, body, ...(method && { method }) })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body
}

async function command(fields: object) {
  expect(await house.cluster.propose(house.cluster.groups[0] as never, fields as Command)).toMatchObject({
    ok: true,
  })
}

async function addPerson(fields: object = {}, id = `guest${++made}`) {
  const email = `${id}.private@example.org`
  const request = { type: 'register_buyer', subject: 'operator', requestId: id, serverId: 'server-1' }
  await command({ ...request, buyerId: id, name: 'Ana', interests: [], email, byStaff: true, ...fields })
  const token = await house.tokenFor(id, 'bidder')
  const bid = async (lot: string, amount: number, more = {}) => {
    const answer = await house.ask('/bids', { token, body: { auctionId: lot, amount, ...more } })
    expect(answer.status, answer.text).toBeLessThan(300)
  }
  const subjects = () => smtp.messages.filter(({ to }) => to === email).map(({ subject }) => subject)
  return { id, email, token, bid, subjects, next: (subject?: RegExp) => smtp.next(email, subject) }
}

/** A lot in the first group, where people live, or in another one. */
async function createLot(title: string, isInFirstGroup: boolean, terms = {}) {
  for (;;) {
    const id = await house.createAuction({ title, durationMs: 3_600_000, ...terms })
    if ((house.cluster.groupOf(id as never) === house.cluster.groups[0]) === isInFirstGroup) return id
  }
}

const untilOutboxEmpty = () =>
  until('the outbox is empty', async () => {
    const { cluster } = house
    const args = { serverId: 'server-1' as never, after: 0, limit: 1 }
    const pages = await Promise.all(
      cluster.groups.map((groupId) => cluster.read(reads.outbox, { ...args, groupId })),
    )
    return pages.flat().length === 0
  })
const listFailures = async () => ((await operate('/mail')) as MailStatus).failures

it('OUTBOX8: an outbid bidder without a webhook gets e-mail, which does not show the hidden maximum', async () => {
  const ana = await addPerson({ language: 'es', name: '李 <b>Ана</b>' })
  const rival = await addPerson()
  const lot = await createLot('Reloj <i>', true, { currency: 'EUR' })
  await ana.bid(lot, 1_000)
  await rival.bid(lot, 987_600, { kind: 'max' })
  const { subject, text, html, parsed } = await ana.next()
  expect(subject).toBe('Han superado tu puja por Reloj <i>')
  expect(parsed.from?.value).toEqual([{ name: 'Amigos del Museo', address: 'bids@auction.example' }])
  expect(text).toMatch(/Puja actual: 1\d,\d\d\s€\nCierre: .*GMT\+9\n/)
  expect(text).toContain(`${house.server.url}/#/auction/${lot}`)
  expect(text).not.toMatch(/9\.?876,/)
  expect(html).not.toMatch(/<[bi]>/)
})

it('OUTBOX10: outbid notices are combined into one a minute, without the lots that were won back', async () => {
  const ana = await addPerson()
  const rival = await addPerson({ mailOptOut: true, email: '' })
  const lots = []
  for (const title of ['Vase', 'Map', 'Rug', 'Lamp']) lots.push(await createLot(title, title === 'Map'))
  const [vase = '', map = '', rug = '', lamp = ''] = lots
  for (const lot of lots) await ana.bid(lot, 1_000)
  await rival.bid(vase, 2_000)
  await ana.next(/on Vase$/)
  for (const lot of [map, rug, lamp]) await rival.bid(lot, 2_000)
  await ana.bid(lamp, 3_000)
  // The wait does not delay other messages.
  await operate(`/auctions/${lamp}/close`, {})
  expect((await ana.next(/^You won Lamp$/)).text).toContain('Winning bid: $20.50')
  expect(ana.subjects()).toHaveLength(2)
  await passMinute()
  const { text } = await ana.next(/on 2 lots$/)
  expect(text.match(/^(Vase|Map|Rug|Lamp)$/gm)).toEqual(['Map', 'Rug'])
  await passMinute()
  await untilOutboxEmpty()
  expect(ana.subjects()).toHaveLength(3)
})

it('tells each winner of a lot of several units their own number and total', async () => {
  const ana = await addPerson()
  const bo = await addPerson()
  const formatTerms = { quantity: 30, pricing: 'pay_as_bid' }
  const auctionId = await house.createAuction({
    title: 'Cider',
    currency: 'USD',
    format: 'multi_unit',
    formatTerms,
  })
  await bo.bid(auctionId, 6_000, { quantity: 17 })
  await ana.bid(auctionId, 4_000, { quantity: 20 })
  await operate(`/auctions/${auctionId}/close`, {})
  expect((await ana.next(/^You won Cider$/)).text).toContain('Units won: 13\nTotal for these units: $520.00')
})

it('does not call the total of two purchases of one lot a winning bid', async () => {
  const ana = await addPerson()
  const { id } = await operate('/sales', { title: 'Gala', closesAt: Date.now() + 3_600_000 })
  await operate(`/sales/${id}/lots`, { lot: '1', title: 'Dinner', openingBid: 10_000 })
  await operate(`/sales/${id}/paddles`, { bidderId: ana.id, status: 'approved' })
  await operate(`/auctions/${id}:1/floor-bid`, { paddle: 1, amount: 10_000 })
  await operate(`/auctions/${id}:1/close`, {})
  await ana.next(/^You won Dinner$/)

  await operate(`/sales/${id}/paddles`, { bidderId: (await addPerson()).id, status: 'approved' })
  await operate(`/auctions/${id}:1/second`, { paddle: 2, accepted: true })
  const purchases = (await operate(`/sales/${id}/purchases`))['purchases'] as { id: string }[]
  await operate(`/sales/${id}/paddles/swap`, { paddle: 1, withPaddle: 2, move: [purchases.at(-1)?.id] })
  expect((await ana.next(/Dinner$/)).text).toContain('Units won: 2\nTotal for these units: $200.00')
})

it('COPY3: real outbid and closing messages leave out the lots of a practice sale', async () => {
  const ana = await addPerson()
  const rival = await addPerson({ mailOptOut: true, email: '' })
  const closesAt = Date.now() + 500_000
  const { id: real } = await operate('/sales', { title: 'Gala', closesAt })
  await operate(`/sales/${real}/lots`, { lot: '1', title: 'Vase', openingBid: 100 })
  const copy = { title: 'Rehearsal', practice: true, lots: 'all', closesAt }
  const { id: practice } = await operate(`/sales/${real}/copy`, copy)
  await operate(`/sales/${practice}/publish`, {})
  for (const id of [practice, real]) {
    for (const { token } of [ana, rival]) await house.ask(`/sales/${id}/paddle`, { token, body: {} })
    await ana.bid(`${id}:1`, 1_000)
    await rival.bid(`${id}:1`, 2_000)
    await command({ type: 'watch_lot', buyerId: ana.id, auctionId: `${id}:1`, isWatching: true })
  }
  for (const subject of [/outbid/, /^Closing soon/]) {
    const { text } = await ana.next(subject)
    expect(text).toContain(real)
    expect(text).not.toContain(practice)
  }
})

it('PROOF5: a correction is mailed to earlier absentee and sealed bidders, and to nobody else', async () => {
  const ana = await addPerson()
  const later = await addPerson()
  const { id: saleId } = await operate('/sales', { title: 'Autumn', conditions: 'Cash only' })
  const lot = { title: 'Vase', openingBid: 100, durationMs: 3_600_000 }
  await operate(`/sales/${saleId}/lots`, { ...lot, lot: '1', opensAt: Date.now() + 86_400_000 })
  await operate(`/sales/${saleId}/lots`, { ...lot, lot: '2', format: 'sealed' })
  for (const { token } of [ana, later]) await house.ask(`/sales/${saleId}/paddle`, { token, body: {} })
  for (const number of ['1', '2']) {
    await ana.bid(`${saleId}:${number}`, 1_000)
    await operate(
      `/auctions/${saleId}:${number}`,
      { title: `Jug ${number}`, reason: 'It has a handle' },
      'PATCH',
    )
    const { text } = await ana.next(new RegExp(`corrected: Jug ${number}`))
    expect(text).toMatch(/It has a handle.*you may withdraw/s)
  }
  await operate(`/sales/${saleId}`, { conditions: 'Cards too' }, 'PATCH')
  await later.bid(`${saleId}:2`, 2_000)
  await ana.next(/conditions of Autumn/)
  await untilOutboxEmpty()
  expect([ana.subjects().length, later.subjects().length]).toEqual([3, 0])
})

it('OUTBOX9: invitations, approvals and closing reminders are each sent once', async () => {
  const ana = await addPerson()
  const { id: saleId } = await operate('/sales', { title: 'Spring Gala', needsApproval: true })
  await operate(`/buyers/${ana.id}/invitation`, { saleId })
  expect((await ana.next(/invited to Spring Gala/)).text).toContain(`/#/sale/${saleId}`)
  await house.ask(`/sales/${saleId}/paddle`, { token: ana.token, body: {} })
  for (const limit of [5_000, 9_000])
    await operate(`/sales/${saleId}/paddles`, { bidderId: ana.id, status: 'approved', limit })
  expect((await ana.next(/approved/)).text).toContain('Your paddle number is 1.')
  const closes = { Later: 3_600_000, Soon: 500_000, Next: 800_000 }
  const lots = []
  for (const [title, durationMs] of Object.entries(closes))
    lots.push(await createLot(title, false, { durationMs }))
  for (const auctionId of lots.reverse())
    await command({ type: 'watch_lot', buyerId: ana.id, auctionId, isWatching: true })
  expect((await ana.next(/^Closing soon/)).text.match(/^(Later|Soon|Next)$/gm)).toEqual(['Soon', 'Next'])
  await command({ type: 'queue_mail', kind: 'CLOSING_SOON', serverId: 'server-1', buyerId: ana.id })
  await untilOutboxEmpty()
  expect(ana.subjects()).toHaveLength(3)
})

it('OUTBOX10: a watcher is told of a postponement after the reminder, and is reminded again', async () => {
  const ana = await addPerson()
  const closesAt = Date.now() + 500_000
  const { id: saleId } = await operate('/sales', { title: 'Gala', mode: 'silent', closesAt })
  const { id: auctionId } = await operate(`/sales/${saleId}/lots`, {
    lot: '1',
    title: 'Quilt',
    openingBid: 100,
  })
  await command({ type: 'watch_lot', buyerId: ana.id, auctionId, isWatching: true })
  const readReminded = async () =>
    (await house.cluster.read(reads.mailHistory, { buyerId: ana.id as never })).history.closing
  await ana.next(/^Closing soon/)
  await expect.poll(readReminded, { timeout: 30_000 }).toEqual([auctionId])

  const later = closesAt + 1_800_000
  await operate(`/sales/${saleId}/move`, { from: closesAt, to: later, reason: 'A power cut' })
  expect((await ana.next(/^New closing time: Quilt/)).text).toMatch(
    /has changed since our reminder.*Closes: /s,
  )
  await expect.poll(readReminded, { timeout: 30_000 }).toEqual([])

  await operate(`/sales/${saleId}/move`, { from: later, to: closesAt, reason: 'The power is back' })
  await ana.next(/^Closing soon/)
  expect(ana.subjects()).toHaveLength(3)
}, 120_000)

it.each([
  ['a soft close', 240_000, 2, false],
  ['a few seconds', 30_000, 0, false],
  ['an extension by staff', 900_000, 1, true],
  ['an earlier close', -120_000, 0, true],
])('OUTBOX10: whether %s is news to a reminded watcher', (_, movedMs, extensions, isNews) => {
  const lot = { closesAt: 1_000_000 + movedMs, extensions, softClose: { extensionMs: 120_000 } }
  expect(hasCloseMoved({ closesAt: 1_000_000, extensions: 0 }, lot)).toBe(isNews)
})

it('delivers each webhook once while the mail server hangs, and gives it no new kinds', async () => {
  const receiver = await startReceiver()
  onTestFinished(() => receiver.stop())
  const ana = await addPerson({ endpoint: receiver.endpoint('ana') })
  const { promise: reply, resolve: release } = Promise.withResolvers<number>()
  smtp.reply = () => reply
  await operate(`/buyers/${ana.id}/invitation`, {})
  await until(() => smtp.attempts.includes(ana.email))
  const lot = await createLot('Vase', false)
  await ana.bid(lot, 1_000)
  await operate(`/auctions/${lot}/close`, {})
  await until(() => receiver.received.length === 2)
  smtp.reply = () => 250
  release(451)
  await untilOutboxEmpty()
  expect(ana.subjects().sort()).toEqual(['You are invited to bid', 'You won Vase'])
  expect(receiver.received.map(({ body }) => JSON.parse(body).data.kind)).toEqual(['NEW_BID', 'WON_AUCTION'])
})

it("names the closing date in an invitation, in the sale's time zone", async () => {
  const ana = await addPerson()
  const year = new Date().getUTCFullYear() + 1
  const closesAt = Date.UTC(year, 0, 2, 3, 30)
  const { id: saleId } = await operate('/sales', {
    title: 'Winter Gala',
    closesAt,
    timeZone: 'America/Chicago',
  })
  await operate(`/buyers/${ana.id}/invitation`, { saleId })
  expect((await ana.next(/invited to Winter Gala/)).text).toMatch(/Bidding closes: .*Jan\w* 1\b.*9:30/)
})

it('sends an unverified address only invitations, and lets no other seller invite it', async () => {
  const ana = await addPerson({ byStaff: undefined })
  const lot = await createLot('Vase', false)
  await ana.bid(lot, 1_000)
  await operate(`/auctions/${lot}/close`, {})
  const token = await house.tokenFor('other-seller', 'seller')
  expect((await house.ask(`/buyers/${ana.id}/invitation`, { token, body: {} })).status).toBe(404)
  await operate(`/buyers/${ana.id}/invitation`, {})
  await untilOutboxEmpty()
  expect(ana.subjects()).toEqual(['You are invited to bid'])
})

it('unsubscribes with one POST, and never with a GET', async () => {
  const ana = await addPerson()
  const bob = await addPerson()
  await operate(`/buyers/${ana.id}/invitation`, {})
  const { headerLines } = (await ana.next()).parsed
  const headers = headerLines.map(({ line }) => line).join('\n')
  const url = /List-Unsubscribe:\s+<(\S+)>/.exec(headers)?.[1] ?? ''
  const invite = ({ id }: { id: string }) =>
    house.ask(`/buyers/${id}/invitation`, { token: house.operatorToken, body: {} })
  expect(await (await fetch(url)).text()).toContain('<form method="post">')
  expect((await invite(ana)).status).toBe(200)
  const body = new FormData()
  body.set('List-Unsubscribe', 'One-Click')
  expect((await fetch(url.replace(ana.id, bob.id), { method: 'POST', body })).status).toBe(404)
  expect((await fetch(url, { method: 'POST', body })).status).toBe(200)
  expect((await invite(ana)).body['detail']).toBe('This person has unsubscribed from e-mail.')
})

it('retries 451 but not 550, lists both, and keeps addresses out of every file and log', async () => {
  const greylisted = await addPerson()
  const unknown = await addPerson()
  const removed = await addPerson()
  smtp.reply = (to) => (to === unknown.email ? 550 : 451)
  for (const { id } of [greylisted, unknown, removed]) await operate(`/buyers/${id}/invitation`, {})
  await until(async () => (await listFailures()).length === 3)
  const failures = await listFailures()
  expect(failures.find(({ buyerId }) => buyerId === greylisted.id)).toMatchObject({
    retrying: true,
    name: 'Ana',
  })
  const readChecks = async () => (await operate('/house/readiness'))['checks']
  expect(await readChecks()).toContainEqual(
    expect.objectContaining({
      code: 'mail_delayed',
      state: 'warning',
      detail: expect.stringContaining('451'),
    }),
  )
  const letter = failures.find(({ buyerId }) => buyerId === unknown.id)
  expect(letter).toMatchObject({
    retrying: false,
    kind: 'INVITATION',
    reason: expect.stringContaining('550'),
  })
  expect(await operate('/mail/test', { to: unknown.email })).toEqual({ sent: false, reason: letter?.reason })
  await operate(`/buyers/${removed.id}`, undefined, 'DELETE')
  smtp.reply = (to) => (to === removed.email ? 451 : 250)
  await greylisted.next()
  // The removed buyer's message leaves the outbox although the server still answers 451.
  await untilOutboxEmpty()
  await expect
    .poll(readChecks, { timeout: 30_000 })
    .toContainEqual(
      expect.objectContaining({ code: 'mail_refusals', detail: expect.stringContaining('550') }),
    )
  expect(smtp.attempts.filter((to) => to === unknown.email)).toHaveLength(2)

  const notifier = join(folder, 'notifier')
  const files = readdirSync(notifier, { recursive: true, encoding: 'utf8' }).map((path) =>
    join(notifier, path),
  )
  const texts = files.filter((path) => statSync(path).isFile()).map((path) => readFileSync(path, 'utf8'))
  const written = [...texts, ...logLines, ...house.logLines, JSON.stringify(failures)].join('\n')
  expect(texts.join('')).toContain('550 5.1.1 [address]')
  expect(written).not.toContain('.private')

  expect(await operate('/dead-letters', { id: letter?.id, action: 'retry' })).toEqual({
    outcome: 'delivered',
  })
  expect(unknown.subjects()).toHaveLength(1)
  expect(await listFailures()).toEqual([])
})

it('retries all failed messages once, drops those that are no longer wanted, and keeps those that fail again', async () => {
  const first = await addPerson()
  const second = await addPerson()
  const unwilling = await addPerson()
  const unknown = await addPerson()
  const readStatus = async () => (await operate('/mail')) as MailStatus
  smtp.reply = () => 550
  for (const { id } of [unknown, first, unwilling, second]) await operate(`/buyers/${id}/invitation`, {})
  await until(async () => (await readStatus()).failures.length === 4)
  await command({ type: 'change_buyer', buyerId: unwilling.id, mailOptOut: true })
  const [letter] = (await readStatus()).failures
  const { promise: held, resolve: release } = Promise.withResolvers<void>()
  smtp.reply = (to) => held.then(() => (to === unknown.email ? 550 : 250))
  for (const _ of [1, 2]) expect(await operate('/mail/retry', {})).toMatchObject({ running: true })
  const single = await house.ask('/dead-letters', {
    token: house.operatorToken,
    body: { id: letter?.id, action: 'retry' },
  })
  expect(single.status).toBe(503)
  release()
  await until(async () => (await readStatus()).retry?.running === false)
  const { failures, retry } = await readStatus()
  expect(retry).toMatchObject({ retried: 2, dropped: 1, failed: 1, reason: expect.stringContaining('550') })
  expect([first, second, unwilling].map((one) => one.subjects().length)).toEqual([1, 1, 0])
  expect(failures).toMatchObject([{ buyerId: unknown.id }])
  await operate('/dead-letters', { id: failures[0]?.id, action: 'drop' })
})

/** A sale in which `buyer` has won lot 1, which `consignor` consigned, and lot 2 is unsold. */
async function sellLot(buyer: Awaited<ReturnType<typeof addPerson>>, consignor = '') {
  const sale = `/sales/${(await operate('/sales', { title: 'Gala <b>' }))['id']}`
  await house.ask(`${sale}/paddle`, { token: buyer.token, body: {} })
  const lots: string[] = []
  for (const lot of ['1', '2']) {
    const terms = { lot, title: `Clock <${lot}>`, openingBid: 12_500, durationMs: 600_000 }
    lots.push(
      String(
        (await operate(`${sale}/lots`, { ...terms, ...(consignor && { private: { consignor } }) }))['id'],
      ),
    )
  }
  await buyer.bid(lots[0] as string, 12_500)
  for (const id of lots) await operate(`/auctions/${id}/close`, {})
  return { sale, unsold: lots[1] }
}

it('a new invoice is mailed with its lines and how to pay, and again with the current balance, even after unsubscribing', async () => {
  await operate('/house', { paymentInstructions: 'By transfer.\nIBAN XX00' })
  const ana = await addPerson()
  const { sale } = await sellLot(ana)
  const [{ id }] = (await operate(`${sale}/invoices`, {}))['invoices'] as [{ id: string }]
  const { html, text } = await ana.next(/^Invoice \S+: Gala <b>$/)
  expect(text).toContain('Lot 1: Clock <1>: $125.00')
  expect(text).toContain('Balance due: $125.00\n\nHow to pay:\nBy transfer.\nIBAN XX00')
  expect(text).toContain(`/#/invoice/${encodeURIComponent(id)}`)
  expect(html).not.toMatch(/<b>|<1>/)
  await operate(`/invoices/${id}/payments`, { amount: 2_500, method: 'cash' })
  await operate(`/invoices/${id}/send`, {})
  expect((await ana.next(/^Invoice/)).text).toContain('Paid: -$25.00\nBalance due: $100.00')
  await command({ type: 'change_buyer', buyerId: ana.id, mailOptOut: true })
  await operate(`/invoices/${id}/send`, {})
  expect((await ana.next(/^Invoice/)).text).not.toContain('Unsubscribe')
})

it('an offer is mailed with its total', async () => {
  const ana = await addPerson({ language: 'es' })
  const { unsold } = await sellLot(ana)
  await operate(`/auctions/${unsold}/offers`, { bidderId: ana.id, price: 9_000 })
  expect((await ana.next(/^Una oferta para ti: Clock <2>$/)).text).toMatch(
    /Total: 90,00.US\$.*La oferta vence/s,
  )
})

it('a statement is mailed as PDF, and with its proof once the sale is settled', async () => {
  const email = 'cleo.private@example.org'
  const { id } = await operate('/consignors', { name: 'Cleo', email, commission: { bands: [] } })
  const { sale } = await sellLot(await addPerson(), 'Cleo')
  const send = async () => {
    await operate(`${sale}/statements/${id}/send`, {})
    return smtp.next(email, /^Consignor statement/)
  }
  const first = await send()
  expect(first.text).toMatch(/Balance due to you: \$125.00.*provisional/s)
  expect(first.parsed.attachments.map(({ content }) => content.toString('latin1', 0, 5))).toEqual(['%PDF-'])
  await operate(`${sale}/settlement`, {})
  const [, proof] = (await send()).parsed.attachments
  const { statement } = await operate(`${sale}/statements/${id}/proof`)
  expect(JSON.parse(String(proof?.content))).toMatchObject({ statement })
})

it("gives a lot's close and an offer's expiry in the sale's time zone", async () => {
  const ana = await addPerson()
  const rival = await addPerson()
  const { id } = await operate('/sales', { title: 'Gala', timeZone: 'Asia/Kolkata' })
  for (const { token } of [ana, rival]) await house.ask(`/sales/${id}/paddle`, { token, body: {} })
  for (const lot of ['1', '2'])
    await operate(`/sales/${id}/lots`, { lot, title: 'Vase', openingBid: 100, durationMs: 3_600_000 })
  await ana.bid(`${id}:1`, 1_000)
  await rival.bid(`${id}:1`, 9_000)
  expect((await ana.next(/outbid/)).text).toMatch(/Closes: .*GMT\+5:30/)
  await operate(`/auctions/${id}:2/close`, {})
  await operate(`/auctions/${id}:2/offers`, { bidderId: ana.id, price: 9_000 })
  expect((await ana.next(/offer/)).text).toContain('GMT+5:30')
})

it('says why mail is paused, and sends everything once a test message is accepted', async () => {
  const guests = [await addPerson(), await addPerson()]
  smtp.limits.messages = 0
  for (const { id } of guests) await operate(`/buyers/${id}/invitation`, {})
  await until(async () => (await operate('/mail'))['waiting'] === 2)
  expect(await operate('/mail')).toMatchObject({
    paused: { cause: 'limit', reason: expect.stringContaining('5.4.5') },
    failures: [],
  })
  expect(await operate('/mail/sending')).toMatchObject({ pausedBy: 'limit' })
  smtp.limits.messages = Number.POSITIVE_INFINITY
  expect(await operate('/mail/test', { to: 'staff@example.org' })).toEqual({ sent: true })
  for (const guest of guests) await guest.next(/invited/)
  expect(await operate('/mail')).not.toHaveProperty('paused')
})

it('PERSON7 the list of people shows an invitation, and a bounce until a message arrives', async () => {
  const { id } = await operate('/people', { name: 'Bounced Bea', email: 'bea@example.org' })
  const read = async () => ((await operate('/people?q=bea@example.org'))['people'] as object[])[0]
  expect(await read()).not.toHaveProperty('invitedAt')
  smtp.reply = () => 550
  await operate(`/buyers/${id}/invitation`, {})
  await expect
    .poll(read, { timeout: 60_000 })
    .toMatchObject({ invitedAt: expect.any(Number), bouncedAt: expect.any(Number) })
  smtp.reply = () => 250
  await operate(`/buyers/${id}/invitation`, {})
  expect((await smtp.next('bea@example.org')).text).toContain('/#/?invitation=')
  await expect.poll(read, { timeout: 60_000 }).not.toHaveProperty('bouncedAt')
})

it('keeps a failed invoice in the list until its corrected address is confirmed', async () => {
  const buyer = await addPerson()
  const readStatus = async () => (await operate('/mail')) as MailStatus
  const listOwn = async () =>
    (await readStatus()).failures.filter((one) => one.buyerId === buyer.id && one.kind === 'INVOICE')
  async function retryAll(): Promise<void> {
    await operate('/mail/retry', {})
    await until(async () => (await readStatus()).retry?.running === false)
  }
  smtp.reply = (to) => (to === buyer.email ? 550 : 250)
  const { sale } = await sellLot(buyer)
  await operate(`${sale}/invoices`, {})
  await until(async () => (await listOwn()).length === 1)
  const email = `corrected-${buyer.email}`
  await command({ type: 'change_buyer', buyerId: buyer.id, email })
  await retryAll()
  expect(await listOwn()).toHaveLength(1)
  expect((await readStatus()).retry).toMatchObject({ reason: expect.stringContaining('not confirmed') })
  await command({ type: 'change_buyer', buyerId: buyer.id, vouchFor: email })
  await retryAll()
  await until(() => smtp.messages.some(({ subject, to }) => to === email && /invoice/i.test(subject)))
  expect(await listOwn()).toEqual([])
})

/** A sale with two lots, and an approved paddle for each of these people. */
async function openSale(people: readonly { readonly token: string }[], terms = {}) {
  const { id } = await operate('/sales', { title: 'Gala', closesAt: Date.now() + 7_200_000, ...terms })
  for (const lot of ['1', '2'])
    await operate(`/sales/${id}/lots`, { lot, title: `Vase ${lot}`, openingBid: 100 })
  const paddles: unknown[] = []
  for (const { token } of people)
    paddles.push((await house.ask(`/sales/${id}/paddle`, { token, body: {} })).body['paddle'])
  return { id: String(id), sale: `/sales/${id}`, lot: `${id}:1`, paddles }
}

it.each(['remove-bids', 'retract-bid', 'link', 'merge'])(
  'NOTICE1: after a %s, a bidder who was mailed "outbid" is told that they lead again',
  async (act) => {
    const ana = await addPerson()
    const rival = await addPerson({ email: '' })
    const { lot, sale } = await openSale([ana, rival])
    await ana.bid(lot, 1_000)
    await rival.bid(lot, 2_000)
    await ana.next(/outbid/)
    if (act === 'link') await operate(`${sale}/links`, { bidderId: rival.id, withId: ana.id })
    else if (act === 'merge') await operate(`${sale}/paddles/merge`, { from: 2, into: 1, reason: 'Twice' })
    else
      await operate(`/auctions/${lot}/${act}`, {
        ...(act !== 'retract-bid' && { bidderId: rival.id }),
        reason: 'A slip',
      })
    await ana.next(/^You are in the lead again: Vase 1/)
    await operate(`/auctions/${lot}/cancel`, {})
    await ana.next(/^Withdrawn from sale: Vase 1/)
    expect(ana.subjects().filter((subject) => subject.includes('Vase'))).toHaveLength(3)
  },
)

it('NOTICE1: a restored leader hears of the next bid, and of a close below the reserve', async () => {
  const ana = await addPerson()
  const rival = await addPerson({ email: '' })
  const lot = await createLot('Rug', false, { reserve: 900_000 })
  await ana.bid(lot, 1_000)
  for (const round of [1, 2]) {
    await rival.bid(lot, 2_000)
    if (round === 2) await passMinute()
    await ana.next(/outbid/)
    await operate(`/auctions/${lot}/remove-bids`, { bidderId: rival.id, reason: 'A slip' })
    await ana.next(/in the lead again/)
  }
  await operate(`/auctions/${lot}/close`, {})
  await ana.next(/^You did not win Rug$/)
})

it('NOTICE2: each bidder hears once of an undone close', async () => {
  const ana = await addPerson()
  const bob = await addPerson()
  const { lot } = await openSale([ana, bob])
  await ana.bid(lot, 1_000)
  await bob.bid(lot, 2_000)
  await ana.next(/outbid/)
  await operate(`/auctions/${lot}/close`, {})
  await bob.next(/^You won/)
  await operate(`/auctions/${lot}/reopen`, { reason: 'Too early' })
  expect((await ana.next(/open again/)).text).toContain('You are not in the lead')
  expect((await bob.next(/open again/)).text).toContain('You are in the lead')
  await untilOutboxEmpty()
  expect([ana.subjects().length, bob.subjects().length]).toEqual([2, 2])
})

it('NOTICE2: a new lot fee voids a written bid and keeps a telephone bid, and both hear of it and of a withdrawal', async () => {
  const ana = await addPerson()
  const bob = await addPerson({ language: 'es' })
  const { lot, paddles, sale } = await openSale([ana, bob], { mode: 'live', closesAt: undefined })
  for (const [at, kind] of ['written', 'telephone'].entries())
    await operate(`/auctions/${lot}/written-bid`, { paddle: paddles[at], kind, amount: 4_000 })
  const edit = { lotFee: 200, reason: 'The fee was left out', voidWrittenBids: true }
  await operate(`/auctions/${lot}`, edit, 'PATCH')
  expect((await ana.next(/corrected/)).text).toMatch(/The fee was left out.*no longer counts/s)
  expect((await bob.next(/corregido/)).text).not.toContain('ya no cuenta')
  expect(JSON.stringify(await operate(`${sale}/written-bids`)).match(/"kind":"\w+"/g)).toEqual([
    '"kind":"telephone"',
  ])
  await operate(`/auctions/${lot}/cancel`, {})
  await bob.next(/^Se ha retirado de la venta/)
  await untilOutboxEmpty()
  expect(ana.subjects()).toHaveLength(1)
})

it('NOTICE3: a merged guest gets each message once, and a held win waits through the merge', async () => {
  const records = []
  for (const buyerId of ['m'.repeat(20), 'n'.repeat(20)]) {
    await addPerson({ buyerId, email: 'twice@example.org' })
    records.push({ id: buyerId, token: await house.tokenFor(buyerId, 'bidder') })
  }
  const { id, lot, sale } = await openSale(records, { conditions: 'Cash only' })
  await operate(`${sale}/lots`, { lot: '3', title: 'Vase 3', openingBid: 100 })
  for (const [at, { token }] of records.entries())
    await house.ask('/bids', { token, body: { auctionId: `${id}:${at + 1}`, amount: 1_000 } })
  const result = {
    type: 'enter_paper_result',
    subject: 'operator',
    operator: true,
    auctionId: `${id}:3`,
    amount: 500,
  }
  const enter = (fields: object) =>
    house.cluster.propose(house.cluster.groupOf(lot as never), { ...result, ...fields } as Command)
  expect(await enter({ requestId: 'held', paddle: 2, holdsWin: true })).toMatchObject({ ok: true })
  await operate(`/buyers/${records[0]?.id}/merge`, { duplicateId: records[1]?.id })
  await operate(`${sale}/announce`, { text: 'Dinner is served', email: true })
  await operate(sale, { conditions: 'Cards too', reason: 'A new terminal' }, 'PATCH')
  const listSubjects = () =>
    smtp.messages.filter(({ to }) => to === 'twice@example.org').map(({ subject }) => subject)
  await smtp.next('twice@example.org', /conditions/)
  await untilOutboxEmpty()
  expect(listSubjects()).toHaveLength(2)
  expect(await enter({ requestId: 'confirmed', paddle: 1 })).toMatchObject({ ok: true })
  await smtp.next('twice@example.org', /^You won Vase 3/)
})

async function readFirstPurchaseId(sale: string): Promise<string> {
  const [{ id }] = (await operate(`${sale}/purchases`))['purchases'] as [{ id: string }]
  return id
}

it.each(['lost', 'holds'])(
  'NOTICE3: a lot that was moved to a duplicate is announced when the record that %s it is kept',
  async (keptOne) => {
    // Only ids of the shape that the server generates can be merged away.
    const first = await addPerson({}, keptOne.padStart(20, 'p'))
    const duplicate = await addPerson({}, keptOne.padStart(20, 'q'))
    const { lot, sale } = await openSale([first, duplicate])
    await first.bid(lot, 1_000)
    await operate(`/auctions/${lot}/close`, {})
    await first.next(/^You won/)

    await operate(`/purchases/${await readFirstPurchaseId(sale)}/correction`, {
      bidderId: duplicate.id,
      reason: 'Wrong paddle',
    })
    await first.next(/not the buyer/)
    await duplicate.next(/^You won/)

    const [kept, merged] = keptOne === 'lost' ? [first, duplicate] : [duplicate, first]
    await operate(`/buyers/${kept.id}/merge`, { duplicateId: merged.id })
    expect((await kept.next(/^You won/)).subject).toContain('Vase 1')
  },
)

it('NOTICE4, RECORD3: guests who have heard of a sale are told of new times and of links', async () => {
  const ana = await addPerson()
  const listed = await addPerson({ name: 'Lou Listed' })
  const { id, sale } = await openSale([ana, listed])
  await operate(`/buyers/${ana.id}/invitation`, { saleId: id })
  await ana.next(/invited/)
  await operate(`${sale}/extend`, { byMs: 600_000 })
  await operate(sale, { closesAt: Date.UTC(2040, 0, 15, 11), reason: 'Snow' }, 'PATCH')
  expect((await ana.next(/^New times for Gala$/)).text).toMatch(/Bidding closes: .*Jan 15/)
  await operate(`${sale}/links`, { bidderId: listed.id, withId: ana.id })
  expect((await ana.next(/^You share a paddle/)).text).toContain('with Lou Listed')
  await operate(`${sale}/links/${listed.id}`, undefined, 'DELETE')
  await ana.next(/^You no longer share/)
  await untilOutboxEmpty()
  expect([ana.subjects().length, listed.subjects()]).toEqual([4, []])
})

it('NOTICE4: small postponements are mailed once they add up to an hour', async () => {
  const ana = await addPerson()
  const { id: saleId } = await operate('/sales', {
    title: 'Gala',
    mode: 'silent',
    closesAt: Date.now() + 7_200_000,
  })
  await operate(`/sales/${saleId}/lots`, { lot: '1', title: 'Quilt', openingBid: 100 })
  await house.ask(`/sales/${saleId}/paddle`, { token: ana.token, body: {} })
  await operate(`/buyers/${ana.id}/invitation`, { saleId })
  await ana.next(/invited/)

  for (const _ of [1, 2, 3]) await operate(`/sales/${saleId}/extend`, { byMs: 2_400_000 })
  await ana.next(/^New times for Gala$/)
  await untilOutboxEmpty()
  expect(ana.subjects()).toHaveLength(2)
})

it('DATE4: a bidder is told of a close that is moved back', async () => {
  const ana = await addPerson()
  const { lot, sale } = await openSale([ana])
  await ana.bid(lot, 1_000)
  const from = Date.UTC(2041, 0, 15, 11)
  const to = Date.UTC(2040, 1, 20, 11)
  await operate(sale, { closesAt: from, reason: 'Snow' }, 'PATCH')
  await operate(`${sale}/move`, { from, to, reason: 'The wrong year' })
  const { text } = await ana.next(/Vase 1/)
  expect(text).toMatch(/Closes: .*Feb 20/)
  expect(text).toContain('The wrong year')
})

it('SECOND1: the buyer of a second one is told their own price', async () => {
  const ana = await addPerson()
  const bea = await addPerson()
  const { lot } = await openSale([ana, bea])
  await house.ask('/bids', { token: ana.token, body: { auctionId: lot, amount: 1_000 } })
  await operate(`/auctions/${lot}/close`, {})
  await operate(`/auctions/${lot}/second`, { paddle: 2, price: 77, accepted: true, reason: 'Doubled' })
  expect((await bea.next(/^You won/)).text).toContain('$0.77')
})

it('UNDO6: both partners hear of a lot that a correction gives them', async () => {
  const ana = await addPerson()
  const partner = await addPerson()
  const other = await addPerson()
  const { lot, sale } = await openSale([ana, partner, other])
  await operate(`${sale}/links`, { bidderId: partner.id, withId: ana.id })
  await other.bid(lot, 1_000, { kind: 'exact' })
  await operate(`/auctions/${lot}/close`, {})

  await operate(`/purchases/${await readFirstPurchaseId(sale)}/correction`, {
    bidderId: ana.id,
    reason: 'Wrong paddle',
  })
  for (const person of [ana, partner]) expect((await person.next(/^You won/)).text).toContain('$10.00')
})

it('UNDO6: both partners hear of a new price', async () => {
  const ana = await addPerson()
  const partner = await addPerson()
  const { lot, sale } = await openSale([ana, partner])
  await operate(`${sale}/links`, { bidderId: ana.id, withId: partner.id })
  await untilOutboxEmpty()
  await house.ask('/bids', { token: ana.token, body: { auctionId: lot, amount: 1_000 } })
  await operate(`/auctions/${lot}/close`, {})
  await ana.next(/^You won/)
  const { body } = await house.ask(`${sale}/purchases`, { token: house.operatorToken })
  const [{ id }] = body['purchases'] as [{ id: string }]
  await operate(`/purchases/${id}/correction`, { bidderId: partner.id, price: 77, reason: 'A slip' })
  await expect
    .poll(() => smtp.messages.filter(({ to }) => to === ana.email).at(-1)?.text, { timeout: 60_000 })
    .toContain('$0.77')
})

it('RECORD3: both addresses are told when staff join two paddles, or merge two records', async () => {
  const people = []
  for (const buyerId of ['p'.repeat(20), 'q'.repeat(20)])
    people.push({
      ...(await addPerson({ buyerId })),
      id: buyerId,
      token: await house.tokenFor(buyerId, 'bidder'),
    })
  const { id, sale } = await openSale(people)
  for (const [at, { token }] of people.entries())
    await house.ask('/bids', { token, body: { auctionId: `${id}:${at + 1}`, amount: 1_000 } })
  await operate(`${sale}/paddles/merge`, { from: 2, into: 1, reason: 'Twice' })
  for (const { next } of people) await next(/^You share a paddle/)
  await operate(`/buyers/${people[0]?.id}/merge`, { duplicateId: people[1]?.id })
  for (const { next } of people) await next(/merged with another$/)
})
