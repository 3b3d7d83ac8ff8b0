/** Text messages from end to end, on three Raft groups. */
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from 'vitest'
import type { EmailCodeCheckedBody } from '../../../protocol/office/identity.ts'
import { reads } from '../../../state-cluster/index.ts'
import { until } from '../../../tests/support/processes.ts'
import { estimateTexts } from './forecast.ts'
import { findTextProblem } from './problem.ts'
import { type Guest, TextingSite } from './testing/texting-site.ts'

const site = new TextingSite()
const reason = 'A slip'
const stopLine = '\nReply STOP to end texts.'

beforeAll(() => site.open(3))
afterEach(() => {
  site.twilio.mishap = () => undefined
})
afterAll(() => site.close())

const readProfile = ({ id }: Pick<Guest, 'id'>) => site.operate(`/buyers/${id}`)
const invite = ({ id }: Guest, body = {}) => site.operate(`/buyers/${id}/invitation`, body)
const listOwners = (number: string) => site.house.cluster.read(reads.numberCandidates, { number })
const refuseWith = (status: number, code: number) => () => ({ status, body: { code } })

async function openContest(titles?: readonly string[], at = site) {
  const sale = await at.createSale(titles)
  return { sale, lot: `${sale}:1`, ana: await at.checkIn(sale), rival: await at.list(sale, 'Rival') }
}

async function signInAtDoor(saleId: string, { id }: Guest): Promise<string> {
  await site.operate(`/sales/${saleId}/arrivals`, { bidderId: id })
  const { code } = await site.operate(`/buyers/${id}/sign-in-link`, { saleId })
  return (await site.must<Guest>(undefined, '/sign-in/redeem', { code })).token
}

it('SMS1 a guest confirms the number that she typed, and only she undoes her own refusal', async () => {
  const bea = await site.register()
  const path = `/buyers/${bea.id}`
  await expect(site.must(bea.token, path, { texts: true }, 'PATCH')).rejects.toThrow('with a code')
  await expect(invite(bea, { texts: true })).rejects.toThrow('with a code')

  expect(await site.enterCode(bea.phone, bea.token)).toEqual({})
  expect(await site.must(bea.token, path)).toMatchObject({ texts: 'on', textNumber: bea.phone })
  expect((await site.must(bea.token, `${path}/export`))['textConsent']).toEqual({ at: expect.any(Number) })

  await site.must(bea.token, path, { texts: false }, 'PATCH')
  await expect(site.operate(path, { texts: true }, 'PATCH')).rejects.toThrow('turned texts off')
  expect(await site.must(bea.token, path, { texts: true }, 'PATCH')).toMatchObject({ texts: 'on' })

  expect(await site.must(bea.token, path, { phone: bea.phone.slice(2) }, 'PATCH')).toMatchObject({
    texts: 'on',
  })
  expect(await site.must(bea.token, path, { phone: site.takeNumber() }, 'PATCH')).not.toHaveProperty('texts')
  expect(await listOwners(bea.phone)).toEqual([])
})

it('SMS1 staff record consent at the door, and undoing the check-in takes it back', async () => {
  const { ana, lot, rival, sale } = await openContest()
  expect(await readProfile(ana)).toMatchObject({ textConsent: { recordedBy: 'operator' } })
  await site.operate(`/sales/${sale}/arrivals/${ana.id}`, undefined, 'DELETE')
  await site.bid(lot, [rival, ana, rival])
  expect([await site.listTexts(ana), await site.listTexts(rival)]).toEqual([[], []])
})

it.each(['+44 7400 123456', '+34 912 345 678', '+1 900 555 0100', '+1 876 210 1234', '555 0100'])(
  'SMS5 no code goes to %s, which is abroad or no mobile number',
  async (phone) => {
    await expect(site.must(undefined, '/sign-in/text/start', { phone })).rejects.toThrow('countries: US, ES')
  },
)

it('SMS2 a code signs a listed guest in once, and an unknown number gets the same response but no text', async () => {
  const ana = await site.list(await site.createSale([]))
  const unconfirmed = await site.register()
  const unknown = { phone: site.takeNumber() }
  for (const { phone } of [unknown, ana])
    expect(await site.must(undefined, '/sign-in/text/start', { phone })).toEqual({ digits: 8, phone })

  const body = { phone: ana.phone, code: await site.twilio.nextCode(ana.phone) }
  const check = (more = {}, token?: string) => site.ask(token, '/sign-in/text/check', { ...body, ...more })
  expect((await check({ alerts: true }, unconfirmed.token)).status).toBe(401)
  expect((await check()).body).toMatchObject({ account: { id: ana.id } })
  expect((await check()).status).toBe(401)
  expect(await readProfile(ana)).toMatchObject({ texts: 'off' })
  expect(await site.listTexts(unknown)).toEqual([])
})

it('SMS2 five wrong attempts end a code, and a number gets five codes in an hour', async () => {
  const { phone } = await site.list(await site.createSale([]))
  const start = () => site.ask(undefined, '/sign-in/text/start', { phone })
  await start()
  for (const code of [...Array(5).fill('000000'), await site.twilio.nextCode(phone)])
    expect((await site.ask(undefined, '/sign-in/text/check', { phone, code })).status).toBe(401)
  for (const status of [200, 200, 200, 200, 429]) expect((await start()).status).toBe(status)
})

it('SMS2 a couple with one number says who is signing in', async () => {
  const sale = await site.createSale([])
  const ana = await site.list(sale)
  const { id } = await site.list(sale, 'Ben', ana.phone)
  const { account, choices, proof } = await site.enterCode<EmailCodeCheckedBody>(ana.phone)
  expect([account, choices?.length]).toEqual([undefined, 2])
  expect(await site.must(undefined, '/sign-in/email/choose', { proof, id })).toMatchObject({ name: 'Ben' })
})

it('SMS2 a listed guest who registers again becomes one person, and keeps her texts', async () => {
  const listed = await site.list(await site.createSale([]), 'Cora Díaz')
  const again = await site.register('Cora Díaz')
  await site.enterCode(listed.phone, again.token)
  expect(await readProfile(again)).toMatchObject({ id: listed.id, texts: 'on', textNumber: listed.phone })
})

it("SMS2 with the door's code, a guest can get alerts at any number, but only the listed one signs in", async () => {
  const sale = await site.createSale([])
  const ana = await site.list(sale)
  const token = await signInAtDoor(sale, ana)
  const other = site.takeNumber()
  await site.enterCode(other, token)
  expect(await readProfile(ana)).toMatchObject({ texts: 'on', textNumber: other })
  expect((await listOwners(other)).map(({ stored }) => stored)).not.toContain(other)

  await site.enterCode(ana.phone, token)
  expect(await site.enterCode(ana.phone)).toMatchObject({ account: { id: ana.id } })
  await expect(site.enterCode(other, token)).rejects.toThrow('To replace a confirmed number')
})

it('SMS2 an invitation does not turn a number that was changed after a bid into a key', async () => {
  const { lot, rival } = await openContest()
  const phone = site.takeNumber()
  await site.bid(lot, [rival])
  await site.operate(`/buyers/${rival.id}`, { phone }, 'PATCH')
  await invite(rival, { texts: true })
  expect(await site.listTexts({ phone })).toEqual([`You are invited to bid. /#/${stopLine}`])
  expect(await listOwners(phone)).toEqual([])
})

it('SMS2 the link in an invitation signs in once', async () => {
  const saleId = await site.createSale([])
  const ana = await site.list(saleId)
  await expect(invite(ana, { saleId })).rejects.toThrow('E-mail is not set up')
  expect(await invite(ana, { saleId, texts: true })).toEqual({ queued: true, byText: true })
  const [, invitation] = /\?invitation=(\S+)/.exec((await site.twilio.next(ana.phone)).body) ?? []
  expect(await site.must(undefined, '/sign-in/invitation', { invitation })).toMatchObject({ id: ana.id })
  expect((await site.ask(undefined, '/sign-in/invitation', { invitation })).status).toBe(401)
  expect(await readProfile(ana)).toMatchObject({ texts: 'on' })
})

it('SMS3 STOP ends alerts and codes until START, if Twilio has signed it', async () => {
  const { ana, lot, rival } = await openContest()
  const { url } = site.house.server
  const unsigned = new URLSearchParams({ From: ana.phone, Body: 'STOP' })
  expect((await site.house.ask('/twilio/webhook', { body: String(unsigned) })).status).toBe(400)
  await site.twilio.reply(url, ana.phone, 'Please don’t stop')
  expect(await readProfile(ana)).toMatchObject({ texts: 'on' })

  await site.twilio.reply(url, ana.phone, ' Stop. ')
  await site.bid(lot, [ana, rival])
  await expect(invite(ana, { texts: true })).rejects.toThrow('replied STOP')
  const started = await site.must(ana.token, '/sign-in/text/start', { phone: ana.phone, alerts: true })
  expect([started['failure'], await site.listTexts(ana)]).toEqual(['stopped', []])

  await site.twilio.reply(url, ana.phone, 'START')
  await site.bid(lot, [ana, rival], 30)
  expect(await site.listTexts(ana)).toHaveLength(1)
})

it("SMS3 without the webhook, Twilio's refusal shows a STOP, and a code shows the START", async () => {
  const ana = await site.checkIn(await site.createSale([]))
  site.twilio.mishap = refuseWith(400, 21610)
  await invite(ana)
  await site.drain()
  expect(await readProfile(ana)).toMatchObject({ texts: 'stopped' })
  site.twilio.mishap = () => undefined
  await site.enterCode(ana.phone, ana.token)
  expect(await readProfile(ana)).toMatchObject({ texts: 'on' })
})

it('SMS4 outbid texts are combined, and leave out a lot that she leads again', async () => {
  const { ana, lot, rival, sale } = await openContest(['Nan’s quilt', 'Wine', 'Spa', 'Kite'])
  await site.bid(lot, [ana, rival])
  expect(await site.twilio.next(ana.phone)).toMatchObject({ validSeconds: 120 })
  for (const number of [2, 3]) await site.bid(`${sale}:${number}`, [ana, rival])
  await site.bid(`${sale}:4`, [ana, rival, ana])
  expect(await site.listTexts(ana)).toEqual([
    `You are outbid on lot 1 (Nan's quilt). Bid again: /#/auction/${sale}%3A1${stopLine}`,
    'You are outbid on lot 2 (Wine) and lot 3 (Spa). Bid again: /#/bids',
  ])
})

it('NOTICE5 no outbid text names the lot that is being called', async () => {
  const { ana, lot, rival } = await openContest(['Wine'])
  const live = await site.createSale(['Clock'], { mode: 'live', closesAt: undefined })
  for (const { id } of [ana, rival])
    await site.operate(`/sales/${live}/paddles`, { bidderId: id, status: 'approved' })
  await site.operate(`/auctions/${live}:1/open`, {})

  for (const one of [`${live}:1`, lot]) await site.bid(one, [ana, rival])
  expect(await site.listTexts(ana)).toEqual([expect.stringContaining('You are outbid on lot 1 (Wine). ')])
})

it('SUMMARY2 one text has the wins of a timed sale and where to collect them, and another corrects the place', async () => {
  const sale = await site.createSale(['Gate', 'Plough'], {
    closesEveryMs: 30_000,
    mode: undefined,
    collection: 'Saturday,\nthe yard',
  })
  const ana = await site.checkIn(sale)
  for (const lot of [`${sale}:1`, `${sale}:2`]) {
    await site.bid(lot, [ana])
    await site.operate(`/auctions/${lot}/close`, {})
    await site.drain()
  }
  await site.operate(`/sales/${sale}`, { collection: 'Sunday.' }, 'PATCH')
  expect(await site.listTexts(ana)).toEqual([
    expect.stringContaining(
      'You won lot 1 (Gate) for $10.00 and lot 2 (Plough) for $10.00. Collect: Saturday, the yard. ',
    ),
    'The arrangements for collection have changed. Collect: Sunday. /#/bids',
  ])

  // The carrier fails to deliver the correction.
  await site.twilio.next(ana.phone)
  await failNext(ana, 30_022)
  expect((await site.listTexts(ana)).slice(2)).toEqual([expect.stringContaining('Collect: Sunday.')])
})

it('SMS4 wins are combined, and each text that becomes untrue is corrected', async () => {
  const { ana, lot, rival, sale } = await openContest(['Quilt', 'Wine', 'Spa'])
  for (const number of [1, 2, 3]) await site.bid(`${sale}:${number}`, [ana])
  await site.operate(`/auctions/${lot}/close`, {})
  await site.twilio.next(ana.phone)
  for (const number of [2, 3]) await site.operate(`/auctions/${sale}:${number}/close`, {})
  await site.drain()

  const { purchases } = await site.operate<{ purchases: { id: string }[] }>(`/sales/${sale}/purchases`)
  await site.operate(`/purchases/${purchases[0]?.id}/correction`, { price: 1_500, reason })
  await site.operate(`/purchases/${purchases[1]?.id}/correction`, { bidderId: rival.id, reason })
  await site.operate(`/auctions/${sale}:3/reopen`, { reason })
  const howToPay = 'Pay at the checkout desk, or ask the organisers how to pay. /#/bids'
  expect(await site.listTexts(ana)).toEqual([
    `You won lot 1 (Quilt) for $10.00. ${howToPay}${stopLine}`,
    `You won lot 2 (Wine) for $10.00 and lot 3 (Spa) for $10.00. ${howToPay}`,
    `Correction: you won lot 1 (Quilt) for $15.00. ${howToPay}`,
    `Correction: you are not the buyer of lot 2 (Wine). /#/auction/${sale}%3A2`,
    `Correction: bidding is open again, and nobody has won lot 3 (Spa). /#/auction/${sale}%3A3`,
  ])
})

it('SMS4 a correction reaches her phone after her paddle was joined to another', async () => {
  const { ana, lot, sale } = await openContest(['Quilt', 'Wine'])
  await site.bid(lot, [ana])
  await site.operate(`/auctions/${lot}/close`, {})
  await site.drain()
  await site.operate(`/sales/${sale}/paddles/merge`, { from: 1, into: 2, reason })
  await site.drain()
  const { purchases } = await site.operate<{ purchases: { id: string }[] }>(`/sales/${sale}/purchases`)
  await site.operate(`/purchases/${purchases.at(-1)?.id}/void`, { reason })
  expect((await site.listTexts(ana)).slice(1)).toEqual([expect.stringContaining('you are not the buyer')])
})

it("SMS4 an outbid guest hears that they lead once their paddle is joined to the leader's", async () => {
  const { ana, lot, rival, sale } = await openContest()
  await site.bid(lot, [ana, rival])
  await site.drain()
  await site.operate(`/sales/${sale}/paddles/merge`, { from: 1, into: 2, reason })
  expect((await site.listTexts(ana)).slice(1)).toEqual([expect.stringContaining('you lead again')])
})

it("SMS4 after a merge, the phone that stays hears of a win that only the other record's phone was told", async () => {
  const { ana, lot, sale } = await openContest()
  const duplicate = await site.checkIn(sale)
  await site.bid(lot, [ana, duplicate])
  await site.drain()
  await site.operate(`/auctions/${lot}/close`, {})
  await site.drain()
  await site.operate(`/buyers/${ana.id}/merge`, { duplicateId: duplicate.id })
  expect(await site.listTexts(ana)).toEqual([
    expect.stringContaining('outbid'),
    expect.stringContaining('You won'),
  ])
})

it('SMS4 a couple with one number and one paddle gets an invitation each, and other news once', async () => {
  const { ana, lot, rival, sale } = await openContest()
  const ben = await site.list(sale, 'Ben', ana.phone)
  await site.operate(`/sales/${sale}/paddles/merge`, { from: 3, into: 1, reason })
  for (const guest of [ana, ben]) {
    await invite(guest, { texts: true })
    await site.drain()
  }
  await site.bid(lot, [ana, rival])
  await site.drain()
  await site.bid(lot, [ben], 50)
  await site.operate(`/auctions/${lot}/close`, {})
  expect(await site.listTexts(ana)).toEqual(
    ['only for Ana:', 'only for Ben:', 'You are outbid', 'You won'].map((words) =>
      expect.stringContaining(words),
    ),
  )
})

it('SMS4 the wins of a section wait for its last lot', async () => {
  const sections = [{ id: 'hall', title: 'Hall', mode: 'silent' }]
  const sale = await site.createSale(['Quilt', 'Wine'], { sections }, { section: 'hall' })
  const ana = await site.checkIn(sale)
  for (const number of [1, 2]) {
    expect(await site.listTexts(ana)).toEqual([])
    await site.bid(`${sale}:${number}`, [ana])
    await site.operate(`/auctions/${sale}:${number}/close`, {})
  }
  expect(await site.listTexts(ana)).toEqual([expect.stringMatching(/^You won lot 1 .* and lot 2 /)])
})

it('SMS4 she is told in her language when a removed bid puts her back in the lead', async () => {
  const { ana, lot, rival } = await openContest()
  await site.operate(`/buyers/${ana.id}`, { language: 'es' }, 'PATCH')
  await site.bid(lot, [ana, rival])
  await site.drain()
  await site.operate(`/auctions/${lot}/remove-bids`, { bidderId: rival.id, reason })
  expect((await site.listTexts(ana))[1]).toContain('vuelves a ir ganando el lote 1')
})

it('SMS6 staff see why texts fail, and a win is sent once the account works again', async () => {
  const { ana, lot } = await openContest()
  const { shares } = await site.readStatus()
  site.twilio.mishap = refuseWith(401, 20003)
  await site.bid(lot, [ana])
  await site.operate(`/auctions/${lot}/close`, {})
  await until('the text has failed', async () => (await site.readStatus()).problem !== undefined)
  expect(await site.readStatus()).toMatchObject({
    shares,
    problem: { cause: 'credentials', errorCode: 20003, name: 'Ana' },
  })
  expect((await site.operate('/house/readiness'))['checks']).toContainEqual(
    expect.objectContaining({ code: 'texts_failing' }),
  )

  site.twilio.mishap = () => undefined
  expect(await site.listTexts(ana)).toHaveLength(1)
  expect(await site.readStatus()).not.toHaveProperty('problem')
  await site.twilio.report(await site.twilio.next(ana.phone), 'undelivered')
  expect(await readProfile(ana)).toMatchObject({ texts: 'failing', textFailure: 'other' })
})

it('SMS6 bids do not wait for Twilio, and a text that became untrue meanwhile is dropped', async () => {
  const { ana, lot, rival } = await openContest()
  let isHanging = false
  site.twilio.mishap = (to) => {
    if (to !== ana.phone) return undefined
    isHanging = true
    return 'hang'
  }
  await site.bid(lot, [ana, rival])
  await until('Twilio hangs', () => isHanging)
  await site.bid(lot, [ana], 30)
  site.twilio.mishap = () => undefined
  site.twilio.dropConnections()
  expect(await site.listTexts(ana)).toEqual([])
})

it('SMS6 an invitation whose response is lost is sent at most twice', async () => {
  const ana = await site.checkIn(await site.createSale([]))
  site.twilio.mishap = () => 'cut'
  await invite(ana)
  expect(await site.listTexts(ana)).toHaveLength(2)
})

async function winLot() {
  const contest = await openContest()
  await site.bid(contest.lot, [contest.ana])
  await site.operate(`/auctions/${contest.lot}/close`, {})
  await site.drain()
  return contest
}

/** Twilio may repeat a report, so each is sent twice. */
async function failNext({ phone }: Guest, errorCode: number): Promise<void> {
  const text = await site.twilio.next(phone)
  for (const _ of [1, 2]) await site.twilio.reportError(site.house.server.url, text, errorCode)
}

const listFailures = async ({ id }: Guest) =>
  (await site.readStatus()).failures.filter(({ buyerId }) => buyerId === id)

it('SMS6 a win whose responses are lost is sent five times', async () => {
  site.twilio.mishap = () => 'cut'
  expect(await site.listTexts((await winLot()).ana)).toHaveLength(5)
})

it('SMS9 a win is sent again after a passing failure, and staff see only the final one', async () => {
  const { ana } = await winLot()
  for (let copies = 1; copies <= 5; copies++) {
    expect(await listFailures(ana)).toEqual([])
    await failNext(ana, 30003)
    for (let minute = 0; minute < 180; minute++) site.passMinute()
    await site.drain()
  }
  expect(await site.listTexts(ana)).toEqual(Array(5).fill(expect.stringContaining('You won lot 1')))
  expect(await listFailures(ana)).toMatchObject([{ cause: 'unreachable', errorCode: 30003 }])
})

it('SMS9 a failed correction is sent again, but not the failed win that it took back', async () => {
  const { ana, lot } = await winLot()
  await site.operate(`/auctions/${lot}/reopen`, { reason })
  await site.drain()
  await failNext(ana, 30022)
  await failNext(ana, 30022)
  expect((await site.listTexts(ana)).slice(1)).toEqual(
    Array(2).fill(expect.stringContaining('nobody has won')),
  )
})

it('SMS9 a lasting failure is not retried, and Twilio is asked if no report comes', async () => {
  site.twilio.mishap = (to) =>
    to === '' ? { status: 200, body: { sid: 'SM1', status: 'undelivered', error_code: 30006 } } : undefined
  const { ana } = await winLot()
  site.passMinute()
  await until('the failure is listed', async () => (await listFailures(ana)).length > 0)
  await expect(invite(ana)).rejects.toThrow('not a mobile number')
  expect(await site.listTexts(ana)).toHaveLength(1)
})

it('SMS4 a text to a number that two guests share says whose it is', async () => {
  const { ana, lot, sale } = await openContest()
  const ben = await site.list(sale, 'Benjamín', ana.phone)
  await site.operate(`/sales/${sale}/arrivals`, { bidderId: ben.id, texts: true })
  await site.bid(lot, [ben])
  await site.operate(`/auctions/${lot}/close`, {})
  expect(await site.listTexts(ana)).toEqual([expect.stringMatching(/^For Benjamin: You won/)])
})

it('SMS3 staff see a reply until they correct the number', async () => {
  const ana = await site.checkIn(await site.createSale([]))
  const reply = expect.objectContaining({ buyerId: ana.id, text: 'Wrong number' })
  await site.twilio.reply(site.house.server.url, ana.phone, 'Wrong\nnumber')
  expect((await site.readStatus()).replies).toContainEqual(reply)
  expect([(await readProfile(ana))['texts'], await listOwners(ana.phone)]).toEqual(['off', []])
  await site.operate(`/buyers/${ana.id}`, { phone: site.takeNumber() }, 'PATCH')
  expect((await site.readStatus()).replies).not.toContainEqual(reply)
})

it('the preview of a guest list says where texts will go', async () => {
  const people = [
    { name: 'Dan', phone: '(202) 555-0198' },
    { name: 'Eva', phone: '+34 912 345 678' },
  ]
  const { results } = await site.operate('/people/import', { people, dryRun: true })
  expect(results).toMatchObject([{ textNumber: '+12025550198' }, { textNumber: null }])
})

it('SMS1 a later list keeps a verified number, and ends the texts of those who refuse them', async () => {
  const { ana, rival, sale: saleId } = await openContest()
  const update = (...people: object[]) => site.operate('/people/import', { saleId, people, update: true })
  await site.enterCode(ana.phone)
  await update({ name: 'Ana', paddle: 1, phone: site.takeNumber() })
  expect(await readProfile(ana)).toMatchObject({ texts: 'on', textNumber: ana.phone })

  await update(
    { name: 'Ana', paddle: 1, refusesTexts: true },
    { name: 'Rival', paddle: 2, refusesTexts: true },
  )
  expect(await readProfile(ana)).toMatchObject({ texts: 'off' })
  expect(await readProfile(rival)).not.toHaveProperty('phone')
})

it('SMS4 the underbidder hears of a reopening, and a couple hears of its second win once', async () => {
  const { ana, lot, rival, sale } = await openContest()
  const ben = await site.list(sale, 'Ben', ana.phone)
  for (const { id } of [ben, rival]) await site.operate(`/buyers/${id}`, { texts: true }, 'PATCH')
  await site.operate(`/sales/${sale}/paddles/merge`, { from: 3, into: 1, reason })
  await site.bid(lot, [rival, ana])
  for (const act of ['close', 'reopen', 'close']) {
    await site.drain()
    await site.operate(`/auctions/${lot}/${act}`, { reason })
  }
  const saying = (...all: string[]) => all.map((words) => expect.stringContaining(words))
  expect(await site.listTexts(ana)).toEqual(saying('You won', 'open again', 'You won'))
  expect(await site.listTexts(rival)).toEqual(saying('outbid', 'open again'))
})

it('SMS11 a gala of 400 guests fits the default limits, and lower ones get a warning', () => {
  expect(estimateTexts(400, 150)).toEqual({ guests: 400, texts: 2_550, segments: 3_100, carrierCap: 2_000 })
  expect(
    estimateTexts(400, 150, { perDay: 5_000, perSecond: 3, countries: ['ES'] }).carrierCap,
  ).toBeUndefined()
  expect(estimateTexts(400, 150, { perDay: 3_000, perSecond: 1 })).toMatchObject({
    perDayNeeded: 4_100,
    perSecondNeeded: 3,
  })
})

it('SMS7 a practice sale and drill mode send nothing', async () => {
  const { ana, rival, sale } = await openContest()
  const copy = { title: 'Rehearsal', practice: true, lots: 'all', closesAt: Date.now() + 3_600_000 }
  const { id } = await site.operate(`/sales/${sale}/copy`, copy)
  await site.operate(`/sales/${id}/publish`, {})
  for (const guest of [ana, rival])
    await site.operate(`/sales/${id}/paddles`, { bidderId: guest.id, status: 'approved' })
  await site.bid(`${id}:1`, [ana, rival])
  await site.drain()
  await site.bid(`${id}:1`, [ana], 30)
  await site.operate(`/auctions/${id}:1/close`, {})
  await expect(site.checkIn(String(id))).rejects.toThrow('sends no texts')
  expect(await site.listTexts(ana)).toEqual([])

  site.drill.follow('requested')
  await invite(ana)
  const started = await site.must(ana.token, '/sign-in/text/start', { phone: ana.phone, alerts: true })
  const sent = site.twilio.texts.filter(({ to }) => to === ana.phone)
  site.drill.follow(undefined)
  expect([started['failure'], sent]).toEqual(['unavailable', []])
  await site.drain()
})

it('SMS7 an erasure removes the number and drops a waiting text, and no log has a number', async () => {
  const ana = await site.checkIn(await site.createSale([]))
  site.twilio.mishap = refuseWith(503, 20503)
  await invite(ana)
  await until('the text has failed', async () => (await readProfile(ana))['texts'] === 'failing')
  await site.operate(`/buyers/${ana.id}`, undefined, 'DELETE')
  site.twilio.mishap = () => undefined

  expect([await site.listTexts(ana), await listOwners(ana.phone)]).toEqual([[], []])
  expect((await site.readStatus()).failures[0]).not.toHaveProperty('name')
  expect([...site.logLines, ...site.house.logLines].join()).not.toContain('+1202555')
})

it('SMS5 limits outlast a restart, strangers use up only their own share, and room is kept for a win', async () => {
  const small = new TextingSite()
  const limits = { textsPerDay: 10, textsPerNumber: 3 }
  await small.open(1, limits)
  onTestFinished(() => small.close())
  const { ana, lot, rival } = await openContest(undefined, small)
  expect((await small.readStatus()).forecast).toMatchObject({
    saleTitle: 'Gala',
    guests: 2,
    perDayNeeded: 100,
  })
  expect((await small.operate('/house/readiness'))['checks']).toContainEqual(
    expect.objectContaining({ code: 'texts_limit_low' }),
  )
  const requestCode = async ({ phone, token }: Guest) =>
    (await small.must(token, '/sign-in/text/start', { phone, alerts: true }))['failure']
  async function outbid(dollars: number): Promise<number> {
    small.passMinute()
    await small.bid(lot, [ana, rival], dollars)
    return (await small.listTexts(ana)).length
  }
  expect([await requestCode(await small.register()), await outbid(10), await outbid(30)]).toEqual([
    undefined,
    1,
    2,
  ])

  await small.stop()
  await small.open(1, limits)
  expect([await requestCode(await small.register()), await requestCode(rival)]).toEqual([
    'code_limit',
    undefined,
  ])
  expect(await outbid(50)).toBe(2)
  await small.bid(lot, [ana], 70)
  await small.operate(`/auctions/${lot}/close`, {})
  expect((await small.listTexts(ana))[2]).toContain('You won')
  expect(await small.readStatus()).toMatchObject({
    shares: { alerts: { used: 3, limit: 7 }, codes: { used: 1, limit: 2 }, newCodes: { used: 1, limit: 1 } },
    failures: [{ cause: 'number_limit', name: 'Ana' }, { cause: 'code_limit' }],
  })
})

it('SMS9 the next process asks about a win whose report was missed, and sends it again', async () => {
  const small = new TextingSite()
  await small.open(1)
  onTestFinished(() => small.close())
  const { ana, lot } = await openContest(undefined, small)
  await small.bid(lot, [ana])
  small.twilio.mishap = (to) =>
    to === '' ? { status: 200, body: { sid: 'SM1', status: 'sent' } } : undefined
  await small.operate(`/auctions/${lot}/close`, {})
  await small.drain()
  await small.stop()

  const reports = [{ status: 200, body: { sid: 'SM1', status: 'undelivered', error_code: 30022 } }]
  small.twilio.mishap = (to) => (to === '' ? reports.pop() : undefined)
  await small.open(1)
  await expect.poll(() => small.listTexts(ana)).toEqual(Array(2).fill(expect.stringContaining('You won')))
})

it('SMS12 staff see a daily cap at its first report, also after a text to another carrier arrives', async () => {
  const { ana } = await winLot()
  await failNext(ana, 30023)
  await site.twilio.report(await site.twilio.next((await winLot()).ana.phone), 'delivered')

  const cap = { cause: 'carrier_cap', errorCode: 30023, reason: expect.stringContaining('daily cap') }
  expect(await listFailures(ana)).toMatchObject([cap])
  expect((await site.readStatus()).problem).toMatchObject(cap)
  expect((await site.operate('/house/readiness'))['checks']).toContainEqual(
    expect.objectContaining({ code: 'texts_failing', detail: 'carrier_cap' }),
  )
  expect(await site.listTexts(ana)).toHaveLength(1)
})

it('SMS12 a cap ends at midnight Pacific Time', () => {
  const failure = { cause: 'other', errorCode: 30023, atMs: Date.parse('2027-03-06T15:00-08:00') } as const
  const findAt = (time: string) => findTextProblem({ failures: [failure] }, Date.parse(time))
  expect(['2027-03-06T23:59-08:00', '2027-03-07T00:00-08:00'].map(findAt)).toEqual([failure, undefined])
})
