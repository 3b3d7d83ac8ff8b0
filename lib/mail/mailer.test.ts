import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { type MailServer, startMailServer } from '../../tests/support/mail-server.ts'
import { removeFolder, temporaryFolder, until } from '../../tests/support/processes.ts'
import { type Clock, systemClock } from '../runtime/clock.ts'
import { configSection, describeConfig, loadConfig } from '../runtime/config.ts'
import { createLogger } from '../runtime/logger.ts'
import { layOutMail } from './layout.ts'
import { explainFailure, type MailError, RefusedAddressError, UnconfirmedMailError } from './mail-error.ts'
import { createMailer, type Mailer } from './mailer.ts'
import type { MailPriority } from './send-queue.ts'
import { type MailConfig, mailRule, mailSettings } from './settings.ts'
import { parseSmtpUrl } from './smtp-url.ts'

let server: MailServer
let dataFolder: string
let aheadMs = 0
const timers = new Set<() => void>()
/** Time passes only through `pass`. A timer that fires early is harmless, because the queue sets it again. */
const clock: Clock = {
  ...systemClock,
  nowMs: () => 1_800_000_000_000 + aheadMs,
  monotonicMs: () => aheadMs,
  setTimer(_ms, run) {
    timers.add(run)
    return () => timers.delete(run)
  },
}
function pass(ms: number): void {
  aheadMs += ms
  for (const run of [...timers]) if (timers.delete(run)) run()
}
const mailers: Mailer[] = []
beforeEach(async () => {
  server = await startMailServer(0, { hideSTARTTLS: true })
  dataFolder = temporaryFolder()
})
afterEach(async () => {
  for (const mailer of mailers.splice(0)) await mailer.close()
  await server.close()
  removeFolder(dataFolder)
})

function connect({ query = '', timeoutMs = 25_000, mailDailyQuota = undefined as number | undefined } = {}) {
  const config = { smtpUrl: server.loginUrl + query, mailFrom: 'bids@auction.example', mailDailyQuota }
  const logger = createLogger({ level: 'warn', role: 'server', destination: { write: () => true } })
  mailers.push(createMailer(config as MailConfig, { clock, logger, dataFolder, timeoutMs }) as Mailer)
  return mailers.at(-1) as Mailer
}
/** Retries after a pause, as the notifier does. The subject is the priority. */
function enqueue(mailer: Mailer, priority: MailPriority, count = 1): Promise<unknown> {
  const send = (): Promise<void> =>
    mailer
      .sendInTurn(priority, async () => ({ ...plain, subject: priority }))
      .catch((error: MailError) => (error.problem ? send() : undefined))
  return Promise.all(Array.from({ length: count }, send))
}
const subjects = () => server.messages.map(({ subject }) => subject)
const plain = { to: 'ana.ruiz@example.org', ...layOutMail({ language: 'en', subject: 'Hi', blocks: [] }) }

it('keeps names with markup, line breaks and any script as text', async () => {
  const name = '李 <b>"Ана"</b>\r\nBcc: eve@example.org'
  const content = layOutMail({ language: 'es', name, organisation: name, subject: name, blocks: [name] })
  await connect().send({ ...content, to: plain.to, toName: name, fromName: name })
  const { parsed, html, subject } = await server.next(plain.to)
  const line = name.replace('\r\n', ' ')
  expect(server.attempts).toEqual([plain.to])
  expect(subject).toBe(line)
  expect(parsed.to).toMatchObject({ value: [{ name: line, address: plain.to }] })
  expect(parsed.headers.has('bcc')).toBe(false)
  expect(html).toContain('Hola, 李 &#60;b&#62;')
  expect(html).not.toContain('<b>')
})

it.each([
  [451, true],
  [550, false],
])('reports reply %i without the address', async (status, retryable) => {
  server.reply = () => status
  const error = await connect()
    .send(plain)
    .catch((error) => error)
  expect(error).toMatchObject({ status, retryable })
  expect(error.message).toContain('.1.1 [address] Recipient address rejected')
})

it('treats a silent or absent server as a temporary failure', async () => {
  server.reply = () => new Promise(() => {})
  await expect(connect({ timeoutMs: 200 }).send(plain)).rejects.toMatchObject({
    retryable: true,
    message: /not respond/,
  })
  await server.close()
  await expect(connect().send(plain)).rejects.toMatchObject({ retryable: true, message: /not connect/ })
})

it('does not offer to retry a message that the server has taken but not confirmed', async () => {
  await server.close()
  server = await startMailServer(0, { hideSTARTTLS: true, onData: (message) => void message.resume() })
  const mailer = connect({ timeoutMs: 1_500, mailDailyQuota: 10 })
  const error = await mailer.send(plain).catch((error) => error)
  expect(error).toBeInstanceOf(UnconfirmedMailError)
  expect(error.retryable).toBe(false)
  expect([mailer.refusals, mailer.queue.quota?.used]).toEqual([undefined, 1])
})

it('sends other messages past a slow one, and a code past slow messages on every connection', async () => {
  const mailer = connect({ query: '?maxConnections=2' })
  server.reply = (to) => (to === 'slow@example.org' ? new Promise(() => {}) : 250)
  const sendSlowly = () =>
    mailer.sendInTurn('notice', async () => ({ ...plain, to: 'slow@example.org' })).catch(() => undefined)
  void sendSlowly()
  await enqueue(mailer, 'notice', 2)

  void sendSlowly()
  void enqueue(mailer, 'billing')
  const code = enqueue(mailer, 'code')
  pass(4_999)
  expect(mailer.queue.countWaiting()).toBe(2)
  pass(1)
  await code
  expect([subjects(), mailer.queue.countWaiting()]).toEqual([['notice', 'notice', 'code'], 1])
})

it('uses a new server immediately, while a message hangs at the previous one', async () => {
  const mailer = connect({ query: '?maxConnections=1' })
  server.reply = (to) => (to === 'slow@example.org' ? new Promise(() => {}) : 250)
  mailer.send({ ...plain, to: 'slow@example.org' }).catch(() => undefined)
  await until(() => server.attempts.length === 1)

  mailer.changeServer({ smtpUrl: `${server.url}?maxConnections=1`, mailFrom: mailer.from } as MailConfig)
  await enqueue(mailer, 'notice')
  expect(subjects()).toEqual(['notice'])
})

it('tries a new connection when a used one is silent for 25 s before it has the message', async () => {
  const mailer = connect({ timeoutMs: 60_000 })
  await enqueue(mailer, 'notice', 3)
  const isSilent = new Promise<void>((resolve) => {
    server.reply = () => {
      server.reply = () => 250
      resolve()
      return new Promise(() => {})
    }
  })
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())

  const code = mailer.send(plain)
  await isSilent
  vi.advanceTimersByTime(25_000)
  vi.useRealTimers()
  await code
  expect([subjects().length, server.logins.length]).toEqual([4, 4])
})

it('never prints the password', () => {
  const sections = { mail: configSection('mail', mailSettings, [mailRule]) }
  const load = (url: string, from = 'Gala <a@b.example>') =>
    loadConfig(sections, { env: { MARTILLO_SMTP_URL: url, MARTILLO_MAIL_FROM: from } })
  expect(JSON.stringify(describeConfig(sections, load('smtp://u:hunter2@host')))).not.toContain('hunter2')
  expect(() => load('http://u:hunter2@host')).toThrow(/^MARTILLO_SMTP_URL must look like(?!.*hunter2)/)
  expect(() => load('smtp://host', '')).toThrow('set MARTILLO_MAIL_FROM')
})

it("logs in three times for many messages, and greets with the sender's domain or the given name", async () => {
  await enqueue(connect(), 'notice', 20)
  expect(server.messages).toHaveLength(20)
  await enqueue(connect({ query: '?name=gala.example&maxConnections=1' }), 'notice', 2)
  expect(server.logins).toEqual([...Array(3).fill('auction.example'), 'gala.example'])
})

it('sends codes first, then invoices, then the rest', async () => {
  const mailer = connect({ query: '?maxConnections=1' })
  await Promise.all([enqueue(mailer, 'notice', 3), enqueue(mailer, 'billing'), enqueue(mailer, 'code')])
  expect(subjects()).toEqual(['notice', 'code', 'billing', 'notice', 'notice'])
})

it.each([
  ['logins', /454 4.7.0/],
  ['messages', /550 5.4.5/],
] as const)(
  'pauses at the limit of %s, probes with one message, and loses nothing',
  async (limit, reason) => {
    const mailer = connect()
    server.limits[limit] = 0
    const sent = enqueue(mailer, 'notice', 10)
    const countTries = () => (limit === 'logins' ? server.logins : server.attempts).length
    const untilTries = async (count: number) => {
      await until(() => countTries() >= count && mailer.queue.countWaiting() === 10)
      expect(countTries()).toBe(count)
    }
    await untilTries(3)
    expect(mailer.queue.pause).toMatchObject({ problem: 'limit', reason: expect.stringMatching(reason) })
    pass(5_000)
    await untilTries(4)
    pass(9_999)
    expect(mailer.queue.countWaiting()).toBe(10)
    server.limits[limit] = 100
    pass(1)
    await sent
    expect([server.messages.length, mailer.queue.pause]).toEqual([10, undefined])
  },
)

it('keeps room in the daily quota for invoices and codes, also after a restart', async () => {
  const first = connect({ mailDailyQuota: 10 })
  await enqueue(first, 'notice', 6)
  await first.close()
  const mailer = connect({ mailDailyQuota: 10 })
  expect(mailer.queue.quota).toEqual({ limit: 10, used: 6, billingLeft: 3, noticesLeft: 0 })
  const notice = enqueue(mailer, 'notice')
  await enqueue(mailer, 'billing', 3)
  const invoice = enqueue(mailer, 'billing')
  await enqueue(mailer, 'code')
  expect([server.messages.length, mailer.queue.countWaiting()]).toEqual([10, 2])
  pass(86_700_000)
  await Promise.all([notice, invoice])
  expect(server.messages).toHaveLength(12)
})

it('MATCH4 sends notices of matching auctions last, and only within a fifth of the daily quota', async () => {
  const mailer = connect({ mailDailyQuota: 20, query: '?maxConnections=1' })
  const first = enqueue(mailer, 'interest', 2)
  await enqueue(mailer, 'notice', 2)
  await first
  expect(subjects()).toEqual(['interest', 'notice', 'notice', 'interest'])

  // Other mail does not use up the fifth.
  await enqueue(mailer, 'interest', 2)
  const late = enqueue(mailer, 'interest')
  await enqueue(mailer, 'notice', 2)
  expect([server.messages.length, mailer.queue.countWaiting()]).toEqual([8, 1])

  pass(86_700_000)
  await late
  expect(subjects().at(-1)).toBe('interest')
})

it('MATCH4 remembers the used fifth after a restart', async () => {
  const first = connect({ mailDailyQuota: 10 })
  await enqueue(first, 'interest', 2)
  await first.close()
  const { queue } = connect({ mailDailyQuota: 10 })
  expect([queue.explainDelay('interest'), queue.explainDelay('notice')]).toEqual([
    expect.any(String),
    undefined,
  ])
})

it.each([
  [
    'RCPT TO',
    '550-Requested action not taken: mailbox unavailable\n550 Failure sending mail. Try again later',
  ],
  ['RCPT TO', '550 5.1.1 Lookup failed, please try later'],
  ['MAIL FROM', '550 Busy, try again in a few minutes'],
])('after %s, the reply "%s" is retried, and pauses nothing', (command, response) => {
  const failure = explainFailure({ command, response, responseCode: 550 }, 'ann@example.org')
  expect(failure).toMatchObject({ retryable: true, problem: undefined })
})

it('spaces messages by rateLimit', async () => {
  const mailer = connect({ query: '?rateLimit=30&rateDelta=60000' })
  const sent = enqueue(mailer, 'notice', 2)
  pass(1_999)
  expect(mailer.queue.countWaiting()).toBe(1)
  pass(1)
  await sent
})

it.each([
  ['DATA', '454 Throttling failure: Daily message quota exceeded', 'limit'],
  ['DATA', '432 4.3.2 Concurrent connections limit exceeded', 'limit'],
  ['DATA', '554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException', 'limit'],
  ['DATA', "550 5.1.90 Your message can't be sent", 'limit'],
  ['AUTH PLAIN', '535 5.7.8 Username and Password not accepted', 'login'],
  ['MAIL FROM', '530 5.7.0 Authentication required', 'login'],
  ['MAIL FROM', '553 5.7.1 Sender address rejected', 'sender'],
  ['MAIL FROM', '552 5.3.4 Message too big', undefined],
  ['RCPT TO', '452 4.2.2 The mailbox is over its daily quota', undefined],
  ['RCPT TO', '550 No such user throttle@example.org', undefined],
])('after %s, the reply "%s" pauses for: %s', (command, response, problem) => {
  const code = command.startsWith('AUTH') ? 'EAUTH' : 'EENVELOPE'
  const failure = { code, command, response, responseCode: Number.parseInt(response, 10) }
  expect(explainFailure(failure, 'throttle@example.org').problem).toBe(problem)
})

it.each([
  ['RCPT TO', '550 5.1.1 <ann@example.org>: User unknown in relay recipient table', true],
  ['RCPT TO', '550-5.2.1 The email account that you tried to reach is inactive', false],
  ['RCPT TO', '550 No such user here', false],
  ['RCPT TO', '550 5.1.2 Relaying is not allowed', false],
  ['RCPT TO', '550-5.1.1 Please try double-checking the address', true],
  ['RCPT TO', '450 4.1.1 <ann@example.org>: Unverified address', false],
  ['RCPT TO', '554 5.7.1 <ann@example.org>: Relay access denied', false],
  ['RCPT TO', '550 Relay not permitted', false],
  ['RCPT TO', '550 Requested action not taken: mailbox unavailable', false],
  ['RCPT TO', "553 sorry, that domain isn't in my list of allowed rcpthosts (#5.7.1)", false],
  ['RCPT TO', '550 Access denied - Invalid HELO name (See RFC2821 4.1.1.1)', false],
  ['RCPT TO', '550 Administrative prohibition', false],
  ['RCPT TO', '503 Bad sequence of commands', false],
  ['RCPT TO', '550 Sender verify failed: no such user', false],
  ['RCPT TO', '550 5.1.1 <bids@example.org>: Sender address rejected: User unknown', false],
  ['RCPT TO', '550-5.2.1 The user you are trying to contact is receiving mail at a rate that', false],
  ['RCPT TO', '553 5.1.8 Sender address rejected: Domain not found', false],
  ['RCPT TO', '552 5.2.2 Mailbox full', false],
  ['DATA', '554 Message rejected: Email address is not verified', false],
])('PERSON9 after %s, the reply "%s" refuses the address for good: %s', (command, response, isRefused) => {
  const failure = { code: 'EENVELOPE', command, response, responseCode: Number.parseInt(response, 10) }
  expect(explainFailure(failure, 'ann@example.org') instanceof RefusedAddressError).toBe(isRefused)
})

it.each([
  ['https://sales.example.org:8443/u', 'sales.example.org'],
  ['http://192.168.1.20:8080/u', undefined],
  ['http://[::1]/u', undefined],
  ['http://localhost/u', undefined],
])(
  "NOTICE7 with the link %s, a list is named after the site's domain, and never the sender's",
  async (unsubscribeUrl, site) => {
    const mailer = connect()
    await mailer.send({ ...plain, list: 'interests', unsubscribeUrl })
    const { headerLines } = (await server.next(plain.to)).parsed
    expect(headerLines.find(({ key }) => key === 'list-id')?.line).toMatch(
      new RegExp(`<interests\\.${site ?? '[\\da-f]{32}\\.localhost'}>$`),
    )
  },
)

it('offers one-click unsubscribe only over HTTPS', async () => {
  const mailer = connect()
  for (const scheme of ['http', 'https']) {
    await mailer.send({ ...plain, unsubscribeUrl: `${scheme}://auction.example/u` })
    const keys = (await server.next(plain.to)).parsed.headerLines.map(({ key }) => key)
    expect(keys).toContain('list-unsubscribe')
    expect(keys.includes('list-unsubscribe-post')).toBe(scheme === 'https')
  }
})

it('honours or refuses every option of the URL', () => {
  expect(parseSmtpUrl('smtp://u:p@host:2465?secure=true')).toMatchObject({ secure: true, port: 2465 })
  expect(parseSmtpUrl('smtp://host:465?secure=false&requireTLS=true')).toMatchObject({
    secure: false,
    requireTLS: true,
  })
  for (const [query, reason] of Object.entries({
    'proxy=x': 'unknown option',
    'secure=maybe': 'secure must be true or false',
    'maxConnections=0': 'maxConnections must be',
    'name=a%0D%0Ab': 'name must be a host name',
    'name=a&name=b': 'twice',
    'ignoreTLS=true': 'unencrypted',
  }))
    expect(parseSmtpUrl(`smtp://u:p@host?${query}`)).toContain(reason)
})

it('tells a bad address from an account that accepts only its own', async () => {
  const mailer = connect()
  const content = layOutMail({ language: 'en', organisation: undefined, subject: 'Hello', blocks: ['Hello'] })
  const send = (to: string) => mailer.send({ ...content, to }).catch(() => undefined)
  server.reply = (to) => (to === mailer.from ? 250 : 550)
  await send('ann@example.org')
  expect(mailer.refusals).toMatchObject({ refused: 1, isEveryone: false })
  for (const to of ['bob@example.org', mailer.from, 'cy@example.org']) await send(to)
  expect(mailer.refusals).toMatchObject({ refused: 3, total: 3, isEveryone: true })
  pass(86_400_000)
  expect(mailer.refusals).toBeUndefined()
})
