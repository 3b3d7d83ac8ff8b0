/** Who gets no optional mail, text or push message: a server, three Raft groups, the notifier and stand-ins for all three providers. */
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import type { PeopleBody } from '../../../protocol/office/guests.ts'
import type { MailStatus } from '../../../protocol/office/mail.ts'
import type { PersonMessagesBody } from '../../../protocol/office/person-overview.ts'
import { startMailServer } from '../../../tests/support/mail-server.ts'
import { until } from '../../../tests/support/processes.ts'
import { startPushService } from '../../../tests/support/push-service.ts'
import { type Guest, TextingSite } from '../texts/testing/texting-site.ts'

type Person = Guest & { readonly email: string }

const site = new TextingSite()
const smtp = await startMailServer()
const service = await startPushService()

beforeAll(() =>
  site.open(
    3,
    { smtpUrl: smtp.url, mailFrom: 'bids@auction.example' },
    {},
    {
      pushContact: service.env['MARTILLO_PUSH_CONTACT'],
      pushHosts: service.env['MARTILLO_PUSH_HOSTS'],
      webhookPrivateAddresses: 'allow',
      // Retries then wait until the test lets a minute pass.
      webhookBackoffBaseMs: 10_000,
      webhookBackoffMaxMs: 30_000,
    },
  ),
)
afterEach(() => {
  smtp.reply = () => 250
})
afterAll(async () => {
  await site.close()
  await smtp.close()
  service.close()
})

/** A guest with e-mail, texts and push. */
async function addGuest(saleId: string): Promise<Person> {
  const guest = await site.checkIn(saleId)
  const email = `${guest.phone.slice(1)}@example.org`
  await site.operate(`/buyers/${guest.id}`, { email, vouch: true }, 'PATCH')
  const kinds = ['OUTBID', 'WON_AUCTION', 'REOPENED_AUCTION']
  await site.must(guest.token, `/buyers/${guest.id}/endpoints/phone`, {
    url: service.addressFor(guest.id),
    kinds,
  })
  return { ...guest, email }
}

async function listMail({ email }: Person) {
  await site.drain()
  return smtp.messages.filter(({ to }) => to === email)
}
const listSubjects = async (person: Person): Promise<string[]> =>
  (await listMail(person)).map(({ subject }) => subject)

async function listPushed({ id }: Person): Promise<string[]> {
  await site.drain()
  return service.received.filter(({ browser }) => browser === id).map(({ heading, kind }) => heading ?? kind)
}

const blocks = {
  'all sales': ({ id: bidderId }: Person) =>
    site.operate('/blocks', { bidderId, blocked: true, reason: 'Never paid' }),
  'the sale': ({ id: bidderId }: Person, saleId: string) =>
    site.operate(`/sales/${saleId}/paddles`, { bidderId, status: 'blocked' }),
  'the sale by a refused paddle': ({ id: bidderId }: Person, saleId: string) =>
    site.operate(`/sales/${saleId}/paddles`, { bidderId, status: 'refused' }),
}

it.each(['all sales', 'the sale', 'the sale by a refused paddle'] as const)(
  'NOTICE6: a bidder who is blocked from %s is not told to bid again on any channel, and cannot be invited',
  async (scope) => {
    const saleId = await site.createSale(['Quilt', 'Vase'])
    const ann = await addGuest(saleId)
    const ben = await addGuest(saleId)
    for (const lot of [1, 2]) await site.bid(`${saleId}:${lot}`, [ann])
    await blocks[scope](ann, saleId)
    await site.bid(`${saleId}:1`, [ben], 20)
    expect([await listSubjects(ann), await site.listTexts(ann), await listPushed(ann)]).toEqual([[], [], []])

    const invitation = await site.ask(site.house.operatorToken, `/buyers/${ann.id}/invitation`, { saleId })
    expect(invitation.body).toMatchObject({
      code: 'terms_invalid',
      detail: expect.stringContaining('blocked'),
    })

    // A bid from before the block still wins.
    await site.operate(`/auctions/${saleId}:2/close`, {})
    expect(await listSubjects(ann)).toEqual([expect.stringMatching(/^You won/)])
  },
)

it('NOTICE6: a blocked bidder who was told of a lead hears that it has ended, without an invitation to bid', async () => {
  const saleId = await site.createSale()
  const lotId = `${saleId}:1`
  const ann = await addGuest(saleId)
  const ben = await addGuest(saleId)
  await site.bid(lotId, [ann, ben])
  await site.drain()
  await site.operate(`/auctions/${lotId}/remove-bids`, { bidderId: ben.id, reason: 'A slip' })
  await site.drain()
  await blocks['all sales'](ann)
  await site.bid(lotId, [ben], 50)

  const [first, , last] = await listMail(ann)
  expect(first?.text).toContain('Bid again')
  expect(last?.subject).toMatch(/^You have been outbid/)
  expect(last?.text).not.toMatch(/bid again/i)
  expect((await site.listTexts(ann)).at(-1)).toMatch(/You no longer lead on lot 1 \(Quilt\)\. \S+$/)
  expect(await listPushed(ann)).toEqual(['OUTBID', 'You are in the lead', 'OUTBID'])
})

it('NOTICE6: an invitation that waits is dropped after a block', async () => {
  const saleId = await site.createSale()
  const ann = await addGuest(saleId)
  smtp.reply = () => 451
  await site.operate(`/buyers/${ann.id}/invitation`, { saleId })
  await until('the invitation is deferred', () => smtp.attempts.includes(ann.email))
  await blocks['all sales'](ann)
  smtp.reply = () => 250
  expect(await listSubjects(ann)).toEqual([])
})

it('NOTICE6: a blocked watcher gets no closing reminder', { timeout: 60_000 }, async () => {
  const saleId = await site.createSale(['Quilt'], { closesAt: Date.now() + 500_000 })
  const ann = await addGuest(saleId)
  const ben = await addGuest(saleId)
  await blocks['all sales'](ann)
  for (const { id, token } of [ann, ben])
    await site.must(token, `/buyers/${id}/watching/${saleId}:1`, {}, 'PUT')

  await smtp.next(ben.email, /^Closing soon/)
  expect(await listSubjects(ann)).toEqual([])
})

it('NOTICE6: a blocked watcher is not told that a live sale has started', async () => {
  const { id: saleId } = await site.operate<Guest>('/sales', {
    title: 'Autumn',
    mode: 'live',
    currency: 'USD',
  })
  await site.operate(`/sales/${saleId}/lots`, { lot: '1', title: 'Quilt', openingBid: 1_000 })
  const ann = await addGuest(saleId)
  const ben = await addGuest(saleId)
  for (const { id, token } of [ann, ben])
    await site.must(token, `/buyers/${id}/watching/${saleId}:1`, {}, 'PUT')
  await blocks['all sales'](ann)
  await site.operate(`/auctions/${saleId}:1/open`, {})

  expect([(await listSubjects(ben)).length, (await listPushed(ben)).length]).toEqual([1, 1])
  expect([await listSubjects(ann), await listPushed(ann)]).toEqual([[], []])
})

it('NOTICE7: mail that unsubscribing stops names its list, and a warning names none', async () => {
  const saleId = await site.createSale()
  const ann = await addGuest(saleId)
  await site.operate(`/buyers/${ann.id}/invitation`, { saleId })
  await site.drain()
  await site.operate(`/buyers/${ann.id}`, { email: '' }, 'PATCH')

  const lists = (await listMail(ann)).map(
    ({ parsed }) => parsed.headerLines.find(({ key }) => key === 'list-id')?.line,
  )
  expect(lists).toEqual([expect.stringContaining('Auction notices <notices.'), undefined])
})

it('PERSON9: news stops for a refused address and staff see that, but an alert about a bid is tried and ends it', async () => {
  const saleId = await site.createSale(['Quilt', 'Vase'])
  const ann = await addGuest(saleId)
  const ben = await site.list(saleId, 'Ben')
  const readAnn = async () => (await site.operate<PeopleBody>(`/people?q=${ann.email}`)).people[0]
  async function announce(text: string): Promise<void> {
    await site.operate(`/sales/${saleId}/announce`, { text, email: true })
    await site.drain()
  }

  smtp.reply = () => 550
  await announce('Dinner is served')
  expect(await readAnn()).toMatchObject({ addressRefused: true, bouncedAt: expect.any(Number) })
  smtp.reply = () => 250
  await announce('Dessert is served')
  expect(smtp.attempts.filter((to) => to === ann.email)).toHaveLength(1)

  await site.bid(`${saleId}:1`, [ann, ben])
  expect(await listSubjects(ann)).toEqual(['You have been outbid on Quilt'])
  expect(await readAnn()).not.toHaveProperty('addressRefused')
})

it('PERSON9, NOTICE9: a refused invitation stays failed when its dead letter is dropped, and not when it is sent', async () => {
  const saleId = await site.createSale()
  const statuses: unknown[] = []
  for (const action of ['drop', 'retry']) {
    const ann = await addGuest(saleId)
    smtp.reply = () => 550
    await site.operate(`/buyers/${ann.id}/invitation`, { saleId })
    await site.drain()
    smtp.reply = () => 250

    const { failures } = await site.operate<MailStatus>('/mail')
    await site.operate('/dead-letters', {
      id: failures.find(({ buyerId }) => buyerId === ann.id)?.id,
      action,
    })
    statuses.push((await site.operate<PersonMessagesBody>(`/people/${ann.id}/messages`)).messages[0]?.status)
  }
  expect(statuses).toEqual(['failed', 'queued'])
})

it('PERSON9: an address stays refused when a later message fails for another reason', async () => {
  const saleId = await site.createSale()
  const ann = await addGuest(saleId)
  for (const code of [550, 552]) {
    smtp.reply = () => code
    await site.operate(`/buyers/${ann.id}/invitation`, { saleId })
    await site.drain()
  }

  expect(smtp.attempts.filter((to) => to === ann.email)).toHaveLength(2)
  expect((await site.operate<PeopleBody>(`/people?q=${ann.email}`)).people).toMatchObject([
    { addressRefused: true },
  ])
})

it('NOTICE6: staff cannot invite somebody who shares a paddle with a blocked person', async () => {
  const saleId = await site.createSale()
  const ann = await addGuest(saleId)
  const ben = await addGuest(saleId)
  await site.operate(`/sales/${saleId}/links`, { bidderId: ann.id, withId: ben.id })
  await blocks['all sales'](ann)

  const invitation = await site.ask(site.house.operatorToken, `/buyers/${ben.id}/invitation`, { saleId })
  expect(invitation.body).toMatchObject({ code: 'terms_invalid', detail: expect.stringContaining('blocked') })
})

it('NOTICE6: a block covers the invitations to both records of a merged person', async () => {
  const saleId = await site.createSale()
  const records = [await addGuest(saleId), await addGuest(saleId)] as const
  const invite = ({ id }: Person) => site.ask(site.house.operatorToken, `/buyers/${id}/invitation`, {})
  smtp.reply = () => 451
  for (const record of records) await invite(record)
  await until('both are deferred', () => records.every(({ email }) => smtp.attempts.includes(email)))
  await site.operate(`/buyers/${records[0].id}/merge`, { duplicateId: records[1].id })
  await blocks['all sales'](records[0])
  smtp.reply = () => 250

  for (const record of records) {
    expect(await listSubjects(record)).toEqual(['Your account was merged with another'])
    expect((await invite(record)).body).toMatchObject({ detail: expect.stringContaining('blocked') })
  }
})

it('NOTICE6: a block from one sale holds after a merge with a record that had no paddle there', async () => {
  const saleId = await site.createSale()
  const blocked = await addGuest(saleId)
  const other = await addGuest(await site.createSale())
  await blocks['the sale'](blocked, saleId)
  await site.operate(`/buyers/${other.id}/merge`, { duplicateId: blocked.id })

  for (const { id } of [blocked, other]) {
    const invitation = await site.ask(site.house.operatorToken, `/buyers/${id}/invitation`, { saleId })
    expect(invitation.body).toMatchObject({ detail: expect.stringContaining('blocked') })
  }
})

it('PERSON9: optional mail resumes when a warning arrives at the refused address', async () => {
  const saleId = await site.createSale()
  const ann = await addGuest(saleId)
  const duplicate = await site.list(saleId, 'Ann')
  smtp.reply = () => 550
  await site.operate(`/buyers/${ann.id}/invitation`, { saleId })
  await site.drain()
  smtp.reply = () => 250
  await site.operate(`/buyers/${ann.id}/merge`, { duplicateId: duplicate.id })

  expect(await listSubjects(ann)).toEqual(['Your account was merged with another'])
  const { people } = await site.operate<PeopleBody>(`/people?q=${ann.email}`)
  expect(people.map(({ addressRefused }) => addressRefused)).toEqual([undefined])
})
