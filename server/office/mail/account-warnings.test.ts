/** Warnings about an account from end to end: a server, three Raft groups, the notifier and an SMTP server. */
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import type { MailStatus } from '../../../protocol/office/mail.ts'
import type { BuyerExportBody } from '../../../protocol/office/personal-data.ts'
import { reads } from '../../../state-cluster/index.ts'
import { startMailServer } from '../../../tests/support/mail-server.ts'
import { until } from '../../../tests/support/processes.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import { type Guest, TextingSite } from '../texts/testing/texting-site.ts'

type Person = Guest & { readonly email: string }

const site = new TextingSite()
const smtp = await startMailServer()
const mailSettings = { smtpUrl: smtp.url, mailFrom: 'bids@auction.example' }
/** Retries then wait until the test lets a minute pass. */
const retries = { webhookBackoffBaseMs: 10_000, webhookBackoffMaxMs: 30_000 }
const codesBurst = 10
const open = (): Promise<void> => site.open(3, mailSettings, { signInCodesBurst: codesBurst }, retries)
let made = 0

beforeAll(open)
afterEach(() => {
  smtp.reply = () => 250
})
afterAll(async () => {
  await site.close()
  await smtp.close()
})

const takeAddress = (): string => `person${++made}@example.org`

async function addPerson(fields: object = {}): Promise<Person> {
  const email = takeAddress()
  return { ...(await site.operate<Guest>('/buyers', { name: `Kim ${made}`, email, ...fields })), email }
}

const change = ({ id }: Person, changes: object, token = site.house.operatorToken) =>
  site.must(token, `/buyers/${id}`, changes, 'PATCH')
const exportData = ({ id }: Pick<Person, 'id'>, token = site.house.operatorToken) =>
  site.must<BuyerExportBody>(token, `/buyers/${id}/export`)
const listFailures = async ({ id }: Person) =>
  (await site.operate<MailStatus>('/mail')).failures.filter(({ buyerId }) => buyerId === id)
const untilFailed = (person: Person) =>
  until('a failure is listed', async () => (await listFailures(person)).length > 0)

/** The subjects of all mail to an address, once the mail server accepts everything and the outbox has drained. */
async function listSubjects(address: string): Promise<string[]> {
  smtp.reply = () => 250
  await site.drain()
  return smtp.messages.filter(({ to }) => to === address).map(({ subject }) => subject)
}

const replaced = 'The e-mail address of your account was changed'
const merged = 'Your account was merged with another'

it('WARN1, WARN2: a deferred warning is listed, survives a restart, and leaves no address behind', async () => {
  const kim = await addPerson({ language: 'es' })
  await change(kim, { mailOptOut: true })
  smtp.reply = () => 451
  await change(kim, { email: takeAddress(), language: 'en' })
  await untilFailed(kim)
  expect(await listFailures(kim)).toMatchObject([{ kind: 'ACCOUNT_WARNING', retrying: true }])

  const { cluster } = site.house
  const outbox = await cluster.read(reads.outbox, {
    groupId: firstGroup(cluster),
    serverId: 'server-1' as never,
    after: 0,
    limit: 10,
  })
  expect(outbox).toMatchObject([{ kind: 'ACCOUNT_WARNING', recipient: kim.id }])
  expect(JSON.stringify([outbox, await listFailures(kim), site.logLines])).not.toContain(kim.email)

  await site.stop()
  await open()
  expect(await listSubjects(kim.email)).toEqual(['Ha cambiado la dirección de correo de tu cuenta'])
  expect(await exportData(kim)).not.toHaveProperty('warnings')
})

it('WARN1: registering again with another address warns the old one', async () => {
  const kim = await addPerson()
  await site.must(kim.token, '/buyers', { name: 'Kim', email: takeAddress() })
  expect(await listSubjects(kim.email)).toEqual([replaced])
})

it('WARN1: an import that replaces many confirmed addresses warns each of them', {
  timeout: 60_000,
}, async () => {
  const saleId = await site.createSale()
  const listGuests = () =>
    Array.from({ length: codesBurst + 2 }, (_, at) => ({
      name: `Guest ${at}`,
      paddle: at + 1,
      email: takeAddress(),
    }))
  const earlier = listGuests()
  await site.operate('/people/import', { saleId, people: earlier })
  await site.operate('/people/import', { saleId, update: true, people: listGuests() })

  for (const { email } of earlier) expect(await listSubjects(email)).toEqual([replaced])
})

it('WARN1, WARN3: a merge warns both addresses, and keeps the warnings that waited in either record', async () => {
  const people = [await addPerson(), await addPerson()] as const
  const later = [takeAddress(), takeAddress()]
  smtp.reply = () => 451
  for (const [at, person] of people.entries()) await change(person, { email: later[at] })
  await site.operate(`/buyers/${people[0].id}/merge`, { duplicateId: people[1].id })

  for (const { email } of people) expect(await listSubjects(email)).toEqual([replaced])
  for (const email of later) expect(await listSubjects(email)).toEqual([merged])
  expect(await exportData(people[0])).not.toHaveProperty('warnings')
})

it('WARN2: a refused warning is retried by hand, or removed with its address, and marks no other address', async () => {
  const retried = await addPerson()
  const removed = await addPerson()
  smtp.reply = () => 550
  for (const person of [retried, removed]) await change(person, { email: takeAddress() })
  await site.drain()
  expect(JSON.stringify(await site.operate('/people'))).not.toContain('bouncedAt')

  smtp.reply = () => 250
  for (const [person, action] of [
    [retried, 'retry'],
    [removed, 'drop'],
  ] as const) {
    const [failure] = await listFailures(person)
    expect(failure).toMatchObject({ kind: 'ACCOUNT_WARNING', retrying: false })
    await site.operate('/dead-letters', { id: failure?.id, action })
    expect(await exportData(person)).not.toHaveProperty('warnings')
  }
  expect([await listSubjects(retried.email), await listSubjects(removed.email)]).toEqual([[replaced], []])
})

it('WARN3: an erasure forgets the address, and the warning is not sent', async () => {
  const kim = await addPerson()
  smtp.reply = () => 451
  await change(kim, { email: takeAddress() })
  await untilFailed(kim)
  await site.operate(`/buyers/${kim.id}`, undefined, 'DELETE')

  expect(JSON.stringify(await exportData(kim))).not.toContain(kim.email)
  expect(await listSubjects(kim.email)).toEqual([])
})

it('WARN3: a person exports an address that they replaced, but none once staff have changed the address', async () => {
  const kim = await addPerson()
  const second = takeAddress()
  const listAddresses = async (token?: string) =>
    (await exportData(kim, token)).warnings?.map(({ email }) => email)
  smtp.reply = () => 451

  await change(kim, { email: second }, kim.token)
  expect(await listAddresses(kim.token)).toEqual([kim.email])

  await change(kim, { email: takeAddress() })
  expect(await listAddresses(kim.token)).toEqual([undefined, undefined])
  expect(await listAddresses()).toEqual([kim.email, second])
  expect(JSON.stringify(await site.must(kim.token, `/buyers/${kim.id}`))).not.toContain(kim.email)
})

it('WARN4: once a check-in is undone, the waiting warning that the address was replaced is not sent', async () => {
  const saleId = await site.createSale()
  const email = takeAddress()
  const { id } = await site.operate<Guest>('/people', { name: 'Dee Marr', email, saleId })
  smtp.reply = () => 451
  await site.operate(`/sales/${saleId}/arrivals`, { bidderId: id, email: takeAddress() })
  await until('the warning is deferred', () => smtp.attempts.includes(email))
  await site.operate(`/sales/${saleId}/arrivals/${id}`, undefined, 'DELETE')

  expect(await listSubjects(email)).toEqual(['The e-mail address of your account was restored'])
})

it('PERMIT13 a person is told of a new postal address while an order is open, at their earlier e-mail address', async () => {
  const saleId = await site.createSale()
  const kim = await addPerson({ postalAddress: '1 High Street' })
  await change(kim, { postalAddress: '2 High Street' })
  expect(await listSubjects(kim.email)).toEqual([])

  await site.must(kim.token, `/sales/${saleId}/paddle`, {})
  await site.bid(`${saleId}:1`, [kim])
  await site.operate(`/auctions/${saleId}:1/close`, {})
  await change(kim, { email: takeAddress(), postalAddress: '9 Other Road' })
  const warnings = (await listSubjects(kim.email)).filter((subject) => subject.includes('address'))
  expect(warnings).toEqual([replaced, 'Your postal address was changed'])
})
