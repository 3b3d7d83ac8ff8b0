/** What members send, charge and store outside the log, while the member that does it is lost or hangs. */
import { existsSync, readFileSync } from 'node:fs'
import type { ServerResponse } from 'node:http'
import { join } from 'node:path'
import sharp from 'sharp'
import { expect, onTestFinished, test } from 'vitest'
import type { MailStatus } from '../../protocol/office/mail.ts'
import { startLocalQueue, variablesOf } from '../support/local-queue.ts'
import { startMailServer } from '../support/mail-server.ts'
import { type Machine, Members } from '../support/members.ts'
import { call, martillo, until } from '../support/processes.ts'
import { testCards } from '../support/stripe/account.ts'
import { type Ask, openCardSale } from '../support/stripe/card-sale.ts'
import { FakeStripe } from '../support/stripe/fake-stripe.ts'
import { type Receiver, startReceiver } from '../support/webhook-receiver.ts'

const patience = { timeout: 120_000, interval: 250 }
let keys = 0

/** Repeats a request under one key while the cluster elects a leader. */
function askThrough(machine: Machine): Ask {
  return async (path, body, token = machine.house.operatorToken()) => {
    const options = { token, body, key: `request-${++keys}` }
    for (;;) {
      const response = await call(machine.url, body === undefined ? 'GET' : 'POST', path, options)
      if (response.status !== 503) return response
    }
  }
}

async function must(machine: Machine, path: string, body?: object, token?: string) {
  const response = await askThrough(machine)(path, body, token)
  expect(response.status, JSON.stringify(response.body)).toBeLessThan(300)
  return response.body
}

function openMembers(env: NodeJS.ProcessEnv): Members {
  const members = new Members(env)
  onTestFinished(() => members.close())
  return members
}

/** Sells a new lot through this machine, which becomes its owner. */
async function sellTo(machine: Machine, buyer: Record<string, unknown>): Promise<string> {
  const { id } = await must(machine, '/auctions', {
    title: 'A clock',
    openingBid: 100,
    durationMs: 3_600_000,
  })
  await must(machine, '/bids', { auctionId: id, amount: 100 }, String(buyer['token']))
  await must(machine, `/auctions/${id}/close`, {})
  return String(id)
}

/** The lots whose win was posted to a webhook, in order. Delivery is at least once, so a direct repeat is left out. */
function listWins(receiver: Receiver, path: string): readonly string[] {
  const events = receiver.received
    .filter((one) => one.path === `/${path}`)
    .map(({ body }) => JSON.parse(body).data)
  const lots = events.filter(({ kind }) => kind === 'WON_AUCTION').map(({ auction }) => auction.id)
  return lots.filter((lot, at) => lot !== lots[at - 1])
}

async function uploadPicture(machine: Machine, background: string): Promise<string> {
  const body = await sharp({ create: { width: 64, height: 48, channels: 3, background } })
    .png()
    .toBuffer()
  const headers = { authorization: `Bearer ${machine.house.operatorToken()}`, 'content-type': 'image/png' }
  const response = await fetch(`${machine.url}/pictures`, { method: 'POST', headers, body })
  expect(response.status).toBe(201)
  return ((await response.json()) as { url: string }).url
}

const readStatus = async (machine: Machine, path: string): Promise<number> =>
  (await call(machine.url, 'GET', path)).status

async function listDeadWins(machine: Machine): Promise<readonly string[]> {
  const letters = (await must(machine, '/dead-letters'))['letters'] as { id: string; kind: string }[]
  return letters.filter(({ kind }) => kind === 'WON_AUCTION').map(({ id }) => id)
}

test('MEMBERS10 MEMBERS11 MEMBERS12 MEMBERS13 MEMBERS14 the member that delivers is lost with its disk', async () => {
  const smtp = await startMailServer()
  const statuses: Record<string, number> = { '/ada': 503, '/gone': 410 }
  const receiver = await startReceiver(({ path }, response) =>
    response.writeHead(statuses[path] ?? 204).end(),
  )
  onTestFinished(() => Promise.all([smtp.close(), receiver.stop()]).then(() => undefined))
  const members = openMembers({
    ...smtp.env,
    MARTILLO_MAIL_DAILY_QUOTA: '100',
    MARTILLO_MEMBER_DOWN_MAIL_MS: '1000',
    MARTILLO_WEBHOOK_ATTEMPTS_MAX: '100',
    MARTILLO_WEBHOOK_BACKOFF_MAX_MS: '3000',
  })

  // The first member delivers. It has a picture and a dead letter before the others join.
  const a = await members.found()
  const gone = await must(a, '/buyers', { name: 'Gone', endpoint: receiver.endpoint('gone') })
  const ada = await must(a, '/buyers', { name: 'Ada', endpoint: receiver.endpoint('ada') })
  const oldPicture = await uploadPicture(a, 'teal')
  await sellTo(a, gone)
  await expect.poll(() => listDeadWins(a), patience).toHaveLength(1)
  const [b, c] = await members.grow(a)
  for (const { dataDir } of [b, c])
    expect(existsSync(join(dataDir, oldPicture.replace('/uploads', '')))).toBe(true)

  // Any member deletes a picture everywhere, with its scaled copies.
  const deleted = await uploadPicture(b, 'red')
  expect(await readStatus(c, `${deleted}?width=400`)).toBe(200)
  expect((await a.ask('DELETE', deleted)).status).toBe(204)
  for (const path of [deleted, `${deleted}?width=400`])
    await expect
      .poll(() => Promise.all([a, b, c].map((one) => readStatus(one, path))), patience)
      .toEqual([404, 404, 404])
  const newPicture = await uploadPicture(a, 'blue')

  // Ada's webhook fails for now, and the mail server defers her mail. Each lot has another owner.
  smtp.reply = (to) => (to === 'eve@example.org' ? 451 : 250)
  const eve = await must(b, '/buyers', { name: 'Eve', email: 'eve@example.org' }, a.house.operatorToken())
  await must(c, `/buyers/${eve['id']}/invitation`, {})
  const lots = [await sellTo(c, ada), await sellTo(a, ada), await sellTo(b, ada)]
  await sellTo(c, gone)
  await expect.poll(() => listDeadWins(c), patience).toHaveLength(2)
  const readMail = async (machine: Machine) => (await must(machine, '/mail')) as MailStatus
  await expect
    .poll(async () => (await readMail(b)).failures, patience)
    .toMatchObject([{ name: 'Eve', retrying: true }])
  await must(a, '/mail/test', { to: 'test@example.org', language: 'en' })
  await expect.poll(async () => (await readMail(c)).quota?.used, patience).toBe(1)
  await must(b, '/staff', { name: 'Olga', email: 'olga@example.org', role: 'operator' })
  const lost = a.name

  await a.lose()
  statuses['/ada'] = 204
  smtp.reply = () => 250
  await expect.poll(() => listWins(receiver, 'ada'), patience).toEqual(lots)
  await smtp.next('eve@example.org')
  expect((await smtp.next('olga@example.org', /is down/)).subject).toBe(`The machine ${lost} is down`)
  for (const path of [oldPicture, newPicture])
    for (const one of [b, c]) expect(await readStatus(one, path)).toBe(200)
  const attempts = await martillo(['notifications', 'attempts', '--failed', '--data', c.dataDir])
  expect(attempts.stdout).toContain(`to ${gone['id']}`)

  // One member retries a dead letter, and the command line drops the other on the next.
  const [first = '', second = ''] = await listDeadWins(b)
  statuses['/gone'] = 204
  expect(await must(b, '/dead-letters', { id: first, action: 'retry' })).toMatchObject({
    outcome: 'delivered',
  })
  expect(await listDeadWins(c)).toEqual([second])
  expect((await martillo(['notifications', 'dead', 'drop', '--id', second, '--data', c.dataDir])).code).toBe(
    0,
  )
  expect(await listDeadWins(b)).toEqual([])

  // Removing a buyer erases her letters on every member.
  expect((await b.ask('DELETE', `/buyers/${gone['id']}`)).status).toBeLessThan(300)
  for (const { dataDir } of [b, c])
    await expect
      .poll(() => readFileSync(join(dataDir, 'dead-letters.jsonl'), 'utf8'), patience)
      .not.toContain('/gone')

  expect((await c.ask('DELETE', `/members/${lost}`)).status).toBe(200)
  await smtp.next('olga@example.org', /was removed/)
  const toldOfLost = smtp.messages.filter(({ subject }) => subject.includes(lost))
  expect(toldOfLost).toHaveLength(2)
  expect(smtp.messages.filter(({ to }) => to === 'eve@example.org')).toHaveLength(1)
}, 600_000)

test('MEMBERS10 a member hangs during a charge and is removed: the card is charged once, and it sends nothing', async () => {
  const fake = await FakeStripe.start()
  let isFrozen = false
  const unanswered: ServerResponse[] = []
  const receiver = await startReceiver((_, response) => {
    if (isFrozen) response.writeHead(204).end()
    else unanswered.push(response)
  })
  onTestFinished(() => receiver.stop().then(() => fake.close()))
  const members = openMembers({
    MARTILLO_GROUP_COUNT: '3',
    MARTILLO_STRIPE_KEY: fake.key,
    MARTILLO_PAYMENTS_URL: fake.url,
    MARTILLO_STRIPE_RECONCILE_MS: '500',
    MARTILLO_WEBHOOK_TIMEOUT_MS: '120000',
    MARTILLO_WEBHOOK_BACKOFF_BASE_MS: '0',
  })
  const [a, b] = await members.startThree()
  const sale = await openCardSale(askThrough(b), fake)
  const invoice = await sale.sell({ card: testCards.works })
  const lot = await sellTo(b, await must(b, '/buyers', { name: 'Ada', endpoint: receiver.endpoint('ada') }))
  await receiver.until(() => receiver.received.length > 0)

  // Only its server hangs, after Stripe has taken the money. Its replica and its monitor go on.
  fake.after = ({ method, path }) => {
    if (!isFrozen && method === 'POST' && path.endsWith('/payment_intents'))
      isFrozen = a.house.process.kill('SIGSTOP')
  }
  const charging = a.ask('POST', `/invoices/${invoice.id}/charge`, {}).catch(() => undefined)
  await until('the first member hangs', () => isFrozen)
  await sale.untilInvoice(invoice, ({ balance }) => balance === 0)
  await expect.poll(() => listWins(receiver, 'ada'), patience).toEqual([lot])

  expect((await b.ask('DELETE', `/members/${a.name}`)).status).toBe(200)
  const posts = receiver.received.length
  // It wakes up to a failed post, which a member would retry immediately.
  for (const response of unanswered) response.writeHead(503).end()
  a.house.process.kill('SIGCONT')
  await until('the removed member exits', () => a.house.process.exitCode !== null)
  await charging

  expect(receiver.received.slice(posts)).toEqual([])
  expect(sale.chargesOf(invoice)).toMatchObject([{ amount: 5_000 }])
  expect((await sale.read(invoice)).payments).toHaveLength(1)
}, 600_000)

test('MEMBERS10 with SQS_QUEUE_URL, a member uses the queue, also for its dead letters', async () => {
  const requests: string[] = []
  const queue = await startLocalQueue((app) =>
    app.addHook('onRequest', async ({ headers }) => void requests.push(String(headers['x-amz-target']))),
  )
  const receiver = await startReceiver((_, response) => response.writeHead(410).end())
  onTestFinished(() => Promise.all([queue.stop(), receiver.stop()]).then(() => undefined))
  const member = await openMembers(variablesOf(queue)).found()

  const lot = await sellTo(
    member,
    await must(member, '/buyers', { name: 'Ada', endpoint: receiver.endpoint('ada') }),
  )
  await expect.poll(() => listWins(receiver, 'ada'), patience).toEqual([lot])
  await expect.poll(async () => (await must(member, '/dead-letters'))['letters'], patience).not.toEqual([])
  expect(requests).toContain('AmazonSQS.SendMessageBatch')
  expect(existsSync(join(member.dataDir, 'dead-letters.jsonl'))).toBe(false)
})
