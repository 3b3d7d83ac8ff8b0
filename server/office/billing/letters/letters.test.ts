/** Receipts, reminders and thanks through the API, with three Raft groups, the notifier and an SMTP server. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { extractText } from 'unpdf'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { buyersIn } from '../../../../cmd/wiring/buyer-source.ts'
import { systemClock as clock } from '../../../../lib/runtime/clock.ts'
import { loadConfig } from '../../../../lib/runtime/config.ts'
import { createLogger } from '../../../../lib/runtime/logger.ts'
import { createMetrics } from '../../../../lib/runtime/metrics.ts'
import { cutContactDetails } from '../../../../protocol/auctions/anonymous-donor.ts'
import type { InvoiceBody } from '../../../../protocol/office/billing/invoices.ts'
import { isLetterDue } from '../../../../protocol/office/billing/letter-terms.ts'
import { toPayerView } from '../../../../protocol/office/billing/payer-view.ts'
import { formatTime } from '../../../../protocol/values/local-formats.ts'
import { notifierConfig, startNotifier } from '../../../../services/notifier/index.ts'
import { type Cluster, openSingleNode, reads } from '../../../../state-cluster/index.ts'
import { startMailServer } from '../../../../tests/support/mail-server.ts'
import { removeFolder, temporaryFolder, until } from '../../../../tests/support/processes.ts'
import { spyOnReads } from '../../../testing/spy-on-reads.ts'
import { TestHouse } from '../../../testing/test-server.ts'
import { folderStore } from '../../pictures/folder-store.ts'
import { inspect } from '../../pictures/picture.ts'
import { composeReceipt } from '../documents/invoice-sheets.ts'
import type { Receipt } from '../documents/receipts.ts'
import { Stationery } from '../documents/stationery.ts'

const folder = temporaryFolder()
const smtp = await startMailServer()
let house: TestHouse<Cluster>
let stop: () => Promise<void>
let made = 0

beforeAll(async () => {
  const onFatal = (error: unknown) => expect.fail(String(error))
  const cluster = await openSingleNode({ dataDir: join(folder, 'node'), clock, groupCount: 3, onFatal })
  const settings = { smtpUrl: smtp.url, mailFrom: 'bids@auction.example' }
  const overrides = {
    ...settings,
    webhookBackoffBaseMs: 20,
    webhookBackoffMaxMs: 200,
    webhookAttemptsMax: 100,
  }
  const store = {
    pictures: join(folder, 'pictures'),
    picturesFolderBytesMax: 2 ** 20,
    picturesS3Endpoint: undefined,
  }
  const notifier = await startNotifier({
    ...loadConfig({ config: notifierConfig }, { env: {}, overrides }),
    dataFolder: join(folder, 'notifier'),
    clock,
    random: Math.random,
    buyers: () => buyersIn(cluster, { config: store }),
    logger: createLogger({ level: 'error', role: 'notifier' }),
    metrics: createMetrics({ withProcess: false }),
  })
  house = await TestHouse.openOn(cluster, { settings, sink: notifier.sink, mailer: notifier.mailer })
  stop = async () => {
    await house.close()
    await notifier.stop()
    await cluster.close()
  }
  const png = readFileSync(new URL('../../../../clients/web/public/icon-192.png', import.meta.url))
  const logo = await inspect(png)
  if ('fault' in logo) throw new Error(logo.fault)
  await folderStore(store.pictures, 2 ** 20).put(logo.file, png)
  await operate('/house', {
    organisationName: 'Friends',
    organisationKind: 'charity',
    paperSize: 'letter',
    receiptWording: 'We are exempt.',
    colour: '#7a1f5c',
    logo: `/pictures/uploads/${logo.file.name}`,
  })
})
afterAll(async () => {
  await stop()
  await smtp.close()
  removeFolder(folder)
})

const ask = (path: string, body?: object, method?: string) =>
  house.ask(path, { token: house.operatorToken, body, ...(method && { method }) })

async function operate(path: string, body?: object, method?: string) {
  const answer = await ask(path, body, method)
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body
}

async function openGala(terms: object = {}) {
  const { id: saleId } = await operate('/sales', { title: 'Gala', ...terms })
  const path = `/sales/${saleId}`
  const addLot = async (more: object = {}) =>
    String(
      (
        await operate(`${path}/lots`, {
          lot: String(++made),
          title: 'Vase',
          openingBid: 10_000,
          ...('section' in more ? {} : { durationMs: 600_000 }),
          ...more,
        })
      )['id'],
    )
  async function addGuest() {
    const email = `guest${++made}@example.org`
    const bidderId = String((await operate('/people', { name: `Ana ${made}`, email, saleId }))['id'])
    const token = await house.tokenFor(bidderId, 'bidder')
    return {
      email,
      bidderId,
      next: (subject: RegExp) => smtp.next(email, subject),
      count: (subject: RegExp) =>
        smtp.messages.filter((one) => one.to === email && subject.test(one.subject)).length,
      invoice: async () =>
        ((await operate(`${path}/invoices`, { bidderId, send: false }))['invoices'] as InvoiceBody[]).at(-1)
          ?.id,
      async win(lot?: string) {
        const auctionId = lot ?? (await addLot())
        expect((await house.ask('/bids', { token, body: { auctionId, amount: 10_000 } })).status).toBe(201)
        await operate(`/auctions/${auctionId}/close`, {})
      },
    }
  }
  return { path, addLot, addGuest }
}

it('LETTER1: each payment gets one receipt in the charity’s look, which a refund or an undo corrects', async () => {
  const ana = await (await openGala()).addGuest()
  await ana.win()
  expect((await ana.next(/^You won/)).text).not.toMatch(/premium|charges/)
  const invoice = `/invoices/${await ana.invoice()}`
  for (const _ of [1, 2])
    await operate(`${invoice}/payments`, { amount: 2_500, method: 'cheque', reference: '17' })
  const { html, parsed, text } = await ana.next(/^Your receipt for Gala$/)
  expect(text).toMatch(/payment of \$25.00.*Balance due: \$75.00/s)
  expect(html).toMatch(/#7a1f5c.*<img src="data:image\/png/s)
  const pdf = parsed.attachments
    .find(({ contentType }) => contentType === 'application/pdf')
    ?.content.toString('latin1')
  expect(pdf).toContain('/MediaBox [0 0 612 792]')
  expect(pdf).toContain('/Subtype /Image')
  await operate(`${invoice}/payments`, { amount: 7_500, method: 'cash' })
  expect((await ana.next(/^Your receipt/)).text).toContain('payment of $75.00')
  await operate(`${invoice}/refunds`, { amount: 500, method: 'cash', reason: 'Chipped' })
  expect((await ana.next(/^Your updated receipt/)).text).toContain(
    'Paid: $100.00\nRefunded: -$5.00\nTotal received: $95.00',
  )
  const { payments } = (await operate(invoice)) as InvoiceBody
  await operate(`${invoice}/payments/${payments[0]?.id}/undo`, { reason: 'Wrong guest' })
  expect((await ana.next(/^Correction/)).text).toContain('recorded by mistake')
  expect(ana.count(/^Your receipt/)).toBe(2)
})

it.each([
  [undefined, /No goods or services were provided in return for this gift/],
  [
    { item: { value: '$40' } },
    /Total gift","amount":"360.00.*estimate of their value is 40.00.*in return for the donations/,
  ],
  [{}, /Not stated.*Total gift","amount":"300.00.*you received the goods.*no part of the price/],
])('a receipt for a donation and the lot %j says what was given in return', async (lot, wanted) => {
  const { addGuest, addLot, path } = await openGala()
  const ana = await addGuest()
  if (lot) await ana.win(await addLot(lot))
  await operate(`${path}/donations`, { bidderId: ana.bidderId, amount: 30_000 })
  const invoice = (await operate(`/invoices/${await ana.invoice()}/payments`, {
    amount: 30_000,
    method: 'cash',
  })) as InvoiceBody
  const sheet = JSON.stringify(
    composeReceipt(new Stationery(invoice.issuer ?? {}, 'USD', 'en', 0), toReceipt(invoice)),
  )
  expect(sheet).toMatch(wanted)
  expect(sheet).toContain('We are exempt.')
})

function toReceipt(issued: InvoiceBody): Receipt {
  const invoice = toPayerView(issued)
  return { invoice, parts: [invoice], origins: new Map() }
}

it('LETTER2: two presses remind each unpaid guest once, unless they pay before the reminder leaves', async () => {
  const { addGuest, path } = await openGala()
  const ana = await addGuest()
  const ben = await addGuest()
  const cleo = await addGuest()
  for (const guest of [ana, ben, cleo]) await guest.win()
  await operate(`/invoices/${await ben.invoice()}/payments`, { amount: 10_000, method: 'cash' })
  await cleo.next(/^You won/)
  let refused = 0
  smtp.reply = (to) => (to === cleo.email && ++refused > 0 ? 451 : 250)
  const send = async (body = {}) => Number((await operate(`${path}/letters/reminder/send`, body))['queued'])
  const [first, second] = await Promise.all([send(), send()])
  expect([first + second, await send(), await send({ again: true })]).toEqual([2, 0, 0])
  expect((await ana.next(/reminder/)).text).toMatch(/\$100.00 is still to be paid.*Invoice INV/s)
  await operate(`/invoices/${await cleo.invoice()}/payments`, { amount: 10_000, method: 'cash' })
  const before = refused
  await until('an attempt began after the payment', () => refused > before + 1)
  smtp.reply = () => 250
  await cleo.next(/receipt/)
  expect([ana, ben, cleo].map(({ count }) => count(/reminder/))).toEqual([1, 0, 0])
  expect([
    isLetterDue('reminder', 86_400_000),
    isLetterDue('buyers', 86_400_000),
    isLetterDue('buyers', 60_000, true),
  ]).toEqual([true, false, true])
})

it('LETTER3: a donor gets one letter for all lots, as previewed, and markup stays text', async () => {
  const { addGuest, addLot, path } = await openGala()
  const ana = await addGuest()
  await ana.win(await addLot({ private: { donor: "Joe's $& Grill", 'Donor e-mail': 'joe@example.org' } }))
  await addLot({ title: 'Pie', private: { donor: 'joes $& grill' } })
  const late = await addLot({ private: { donor: 'Pat' } })
  await ana.win(late)
  const letter = `${path}/letters/donors`
  for (const bad of [{ text: 'Dear {first name}' }, { text: ' ' }, { subject: 'Two\nlines' }])
    expect((await ask(letter, { subject: 'Hi', text: 'Hi', ...bad }, 'PUT')).status).toBe(400)
  await operate(
    letter,
    { subject: '<b>{sale}</b>', text: 'Dear {name},\n\n<i>You</i> raised {amount}.\nSam' },
    'PUT',
  )
  const preview = await operate(`${letter}/preview`)
  expect(await operate(`${letter}/send`, {})).toEqual({ queued: 1 })
  const { html, subject, text } = await smtp.next('joe@example.org')
  expect({ subject, text }).toEqual(preview)
  expect(text).toMatch(/^Dear Joe's \$& Grill,\n\n<i>You<\/i> raised \$100.00.*Vase.*Pie.*We are exempt/s)
  expect(html).not.toMatch(/<[bi]>/)
  expect(await operate(letter)).toMatchObject({
    recipients: [{ status: 'queued' }, { name: 'Pat', status: 'no_address' }],
  })
  expect((await ask(`${letter}/pdf?only=without-email`)).text).toContain('/Count 1\n')
  await operate(
    `/auctions/${late}`,
    { private: { donor: 'Pat', 'Donor e-mail': 'pat@example.org' } },
    'PATCH',
  )
  expect(await operate(`${letter}/send`, {})).toEqual({ queued: 1 })
  await smtp.next('pat@example.org')
  await operate(letter, undefined, 'DELETE')
  expect(await operate(letter)).toMatchObject({ standard: true })
  expect((await operate(`${path}/letters/buyers`))['recipients']).toMatchObject([
    { amount: 20_000, owed: 20_000, status: 'due' },
  ])
  expect(await operate(`${path}/letters/buyers/send`, {})).toEqual({ queued: 1 })
  expect((await ana.next(/^Thank you/)).text).toContain('Total: $200.00')
})

it('LETTER4: a winner gets one message when the last lot of a section has ended', async () => {
  const sections = ['Wine', 'Art'].map((title, at) => ({
    id: title.toLowerCase(),
    title,
    mode: 'silent',
    closesAt: Date.now() + (at + 1) * 3_600_000,
  }))
  const { addGuest, addLot, path } = await openGala({ sections })
  const ana = await addGuest()
  await operate(`/buyers/${ana.bidderId}/invitation`, { saleId: path.split('/')[2] })
  expect((await ana.next(/invited/)).text).toContain('The first lots close:')
  const lots = []
  for (const section of ['wine', 'wine', 'wine', 'art']) lots.push(await addLot({ section }))
  await ana.win(lots[0])
  await ana.win(lots[1])
  await operate(`/auctions/${lots[2]}/close`, {})
  expect(await ana.next(/^You won/)).toMatchObject({
    subject: 'You won 2 lots at Gala',
    text: expect.stringContaining('Total: $200.00'),
  })
  await ana.win(lots[3])
  expect((await ana.next(/^You won/)).text).toContain('The section “Art” has closed')
  expect(ana.count(/^You won/)).toBe(2)
})

it('LETTER5: a donor is named only while the sale shows donors, and never with contact details', async () => {
  const { addGuest, addLot, path } = await openGala()
  const lots = [
    await addLot({ private: { donor: 'Pat, pat@example.org' } }),
    await addLot({ private: { donor: 'Sam', Anonymous: 'yes' } }),
  ]
  await (await addGuest()).win(lots[0])
  const read = () => Promise.all(lots.map(async (id) => (await house.ask(`/auctions/${id}/donor`)).body))
  expect(await read()).toEqual([{}, {}])
  await operate(path, { showsDonors: true }, 'PATCH')
  expect(await read()).toEqual([{ name: 'Pat' }, {}])
  await operate(path, { showsDonors: false }, 'PATCH')
  expect(await read()).toEqual([{}, {}])
  const draft = await (await openGala({ draft: true, showsDonors: true })).addLot({
    private: { donor: 'Pat' },
  })
  expect((await house.ask(`/auctions/${draft}/donor`)).status).toBe(404)
  expect(['Studio 54', 'Pat (555) 010-0100', 'Pat, 12 Elm St'].map(cutContactDetails)).toEqual([
    'Studio 54',
    'Pat',
    'Pat',
  ])
})

it.each([
  [{ value: 4_000, reinvoice: true }, 'Balance due: $0.00', '$0.00'],
  [{ price: 12_000, reinvoice: true }, 'Balance due: $0.00', '$20.00'],
  [{ price: 7_000, reinvoice: true }, 'Refund due to you: $30.00', '$0.00'],
  [{ price: 7_000 }, 'next invoice: $70.00\nRefund due to you: $30.00', undefined],
])('INVOICE17: correcting a paid lot with %j mails what is really owed', async (change, onOld, onNew) => {
  const ana = await (await openGala()).addGuest()
  await ana.win()
  const payment = { amount: 10_000, method: 'cash' }
  const { lines } = (await operate(`/invoices/${await ana.invoice()}/payments`, payment)) as InvoiceBody
  await operate(`/purchases/${lines[0]?.id}/correction`, { ...change, reason: 'A slip' })
  const { text } = await ana.next(/^Correction to invoice/)
  expect(text).toContain('go on a new invoice')
  expect(text).toContain(onOld)
  if (onNew !== undefined) expect((await ana.next(/^Invoice/)).text).toContain(`Balance due: ${onNew}`)
})

it('LETTER1: a receipt for two credited invoices promises only what the next invoice leaves', async () => {
  const { addGuest, path } = await openGala()
  const ana = await addGuest()
  await ana.win()
  const first = await ana.invoice()
  await ana.win()
  await ana.invoice()
  await operate(`${path}/payments`, { bidderId: ana.bidderId, amount: 20_000, method: 'cash' })
  for (const { id } of (await operate(`${path}/invoices`))['invoices'] as InvoiceBody[])
    await operate(`/invoices/${id}/credit-notes`, { reason: 'Damaged', amount: 9_000 })
  await ana.win()
  await operate(`/invoices/${first}/refunds`, { amount: 1_000, method: 'cash' })
  expect((await ana.next(/updated receipt/)).text).toContain(
    'next invoice: $100.00\nRefund due to you: $70.00',
  )
})

it('INVOICE17: linking a guest who was mailed an invoice mails the shared bill', async () => {
  const { addGuest, path } = await openGala()
  const ana = await addGuest()
  const ben = await addGuest()
  await ana.win()
  await operate(`${path}/invoices`, {})
  await ana.next(/^Invoice/)
  await operate(`${path}/links`, { bidderId: ana.bidderId, withId: ben.bidderId })
  expect((await ana.next(/^Correction to invoice/)).text).toMatch(/go on a new invoice.*Balance due: \$0.00/s)
  expect((await ben.next(/^Invoice/)).text).toContain('Balance due: $100.00')
})

it('UNDO6: the winner of a reopened lot reads that bidding is open, and until when', async () => {
  const { addGuest, addLot, path } = await openGala({ timeZone: 'Asia/Tokyo' })
  const ana = await addGuest()
  const lot = await addLot()
  await ana.win(lot)
  await ana.next(/^You won/)
  await operate(`${path}/reopen`, { endedWithinMs: 600_000, forMs: 900_000, reason: 'The Wi-Fi failed' })
  const closes = formatTime(Number((await operate(`/auctions/${lot}`))['closesAt']), 'Asia/Tokyo', 'en')
  const { text } = await ana.next(/^Bidding is open again: Vase$/)
  expect(text).toContain(`Current bid: $100.00\nCloses: ${closes}`)
  expect(text).toContain('You are in the lead')
  expect(ana.count(/not the buyer/)).toBe(0)
})

it('LETTER3: a lot that went back to its donor is in no letter and no copy of the sale', async () => {
  const { addGuest, addLot, path } = await openGala()
  const donor = { private: { donor: 'Kim' } }
  const ana = await addGuest()
  const lot = await addLot({ ...donor, title: 'Garden' })
  await ana.win(lot)
  await ana.win(await addLot({ ...donor, title: 'Flowers' }))
  const { lines } = (await operate(`/invoices/${await ana.invoice()}`)) as InvoiceBody
  await operate(`/purchases/${lines[0]?.id}/void`, { reason: 'The donor wants it back' })
  const lots = [lot.split(':')[1]]
  const listGifts = async () =>
    String((await operate(`${path}/letters/donors/preview`))['text']).match(/•.*/g)
  await operate(`${path}/unsold/return`, { lots })
  expect(await listGifts()).toEqual(['• Flowers (raised $100.00)'])
  const { id } = await operate(`${path}/copy`, { title: 'Next', lots: 'all' })
  expect((await operate(`/sales/${id}/catalogue`))['lots']).toMatchObject([{ title: 'Flowers' }])
  await operate(`${path}/unsold/restore`, { lots })
  expect(await listGifts()).toEqual(['• Garden', '• Flowers (raised $100.00)'])
})

it("LETTER3: a donor's letter counts a lost or damaged lot as the public total does", async () => {
  const { addGuest, addLot, path } = await openGala()
  const ana = await addGuest()
  for (const title of ['Garden', 'Flowers']) await ana.win(await addLot({ private: { donor: 'Kim' }, title }))
  const { id, lines } = (await operate(`/invoices/${await ana.invoice()}`)) as InvoiceBody
  await operate(`/invoices/${id}/credit-notes`, { reason: 'Broken', lineId: lines[0]?.id, lost: true })
  await operate(`/invoices/${id}/credit-notes`, { reason: 'Wilted', lineId: lines[1]?.id, amount: 2_500 })
  const { text } = await operate(`${path}/letters/donors/preview`)
  expect(String(text).match(/•.*/g)).toEqual(['• Garden', '• Flowers (raised $75.00)'])
  expect(await operate(`${path}/progress`)).toMatchObject({ raised: 7_500 })
})

it('INVOICE8: a corrected value and a reissue keep the time of the collection', async () => {
  const ana = await (await openGala()).addGuest()
  await ana.win()
  const { lines } = (await operate(`/invoices/${await ana.invoice()}/collection`, {})) as InvoiceBody
  const collectedAt = lines[0]?.collectedAt ?? 0
  await until('the clock has moved on', () => Date.now() > collectedAt + 1)
  await operate(`/purchases/${lines[0]?.id}/correction`, { value: 4_000, reinvoice: true, reason: 'A slip' })
  const corrected = `/invoices/${await ana.invoice()}`
  const wanted = { lines: [{ value: 4_000, collectedAt }] }
  expect(await operate(corrected)).toMatchObject(wanted)
  expect(await operate(`${corrected}/reissue`, { name: 'Ana Ltd', reason: 'Her firm' })).toMatchObject(wanted)
})

it('LETTER1: a corrected value brings one receipt, on which each lot appears once', async () => {
  const { addGuest, addLot } = await openGala()
  const ana = await addGuest()
  for (const title of ['Flowers', 'Bowl']) await ana.win(await addLot({ title, item: { value: '$70' } }))
  const payment = { amount: 20_000, method: 'cash' }
  const { lines } = (await operate(`/invoices/${await ana.invoice()}/payments`, payment)) as InvoiceBody
  await operate(`/purchases/${lines[0]?.id}/correction`, { value: 4_000, reinvoice: true, reason: 'A slip' })
  const { parsed } = await ana.next(/^Invoice \S+ and your receipt: Gala$/)
  const gifts = parsed.attachments
    .filter(({ contentType }) => contentType === 'application/pdf')
    .map(async ({ content }) => {
      const { text } = await extractText(new Uint8Array(content), { mergePages: true })
      return text.match(/Total gift (\S+)/)?.[1]
    })
  expect(await Promise.all(gifts)).toEqual(['90.00'])
  expect(ana.count(/receipt/)).toBe(2)
})

it('a long title is whole only in the body, and an announcement names the sale', async () => {
  const { addGuest, addLot, path } = await openGala()
  const ana = await addGuest()
  const title = 'Storm-chasing weekend for two with the weather team, including hotel and all meals'
  const lot = await addLot({ title })
  await ana.win(lot)
  const won = await ana.next(/^You won/)
  expect(won.subject).toBe('You won Storm-chasing weekend for two with the weather…')
  expect(won.html).toContain(`>You won lot ${lot.split(':')[1]}</h1>`)
  expect(won.text).toContain(title)
  await operate(`${path}/announce`, { text: 'Ten minutes left', email: true })
  expect((await ana.next(/^Gala: Ten minutes left$/)).html).toContain('>Gala</h1>')
})

it('an invitation says when bidding opens, and when a live section starts', async () => {
  const [opensAt, liveAt, closesAt] = [1, 2, 3].map((days) => Date.now() + days * 86_400_000)
  const sections = [{ id: 'live', title: 'Live', mode: 'live', opensAt: liveAt }]
  const { addGuest, path } = await openGala({ opensAt, closesAt, sections, timeZone: 'UTC' })
  const ana = await addGuest()
  await operate(`/buyers/${ana.bidderId}/invitation`, { saleId: path.split('/')[2] })
  const [opens, starts] = [opensAt, liveAt].map((atMs = 0) => formatTime(atMs, 'UTC', 'en'))
  expect((await ana.next(/invited/)).text).toContain(`Bidding opens: ${opens}\n\n“Live” starts: ${starts}`)
})

it('INVOICE17: the message about a bounced cheque opens with the cheque', async () => {
  const ana = await (await openGala()).addGuest()
  await ana.win()
  const invoice = `/invoices/${await ana.invoice()}`
  await operate(`${invoice}/credit-notes`, { amount: 1_000, reason: 'Chipped' })
  const { payments } = (await operate(`${invoice}/payments`, {
    amount: 9_000,
    method: 'cheque',
  })) as InvoiceBody
  await ana.next(/receipt/)
  await operate(`${invoice}/payments/${payments[0]?.id}/undo`, { reason: 'No funds', bounced: true })
  expect((await ana.next(/^Correction/)).text).toMatch(
    /^Hello.*,\n\nCheque \(\$90.00 on this invoice\) was returned unpaid[\s\S]*Earlier corrections:\nCredit note \S+: Chipped/,
  )
})

it('a receipt for lots that fetched no more than their value shows no gift of 0.00', async () => {
  const { addGuest, addLot } = await openGala()
  const ana = await addGuest()
  for (const lot of [{ item: { value: '$150' } }, {}]) await ana.win(await addLot(lot))
  const payment = { amount: 20_000, method: 'cash' }
  const invoice = (await operate(`/invoices/${await ana.invoice()}/payments`, payment)) as InvoiceBody
  const sheet = JSON.stringify(
    composeReceipt(new Stationery(invoice.issuer ?? {}, 'USD', 'en', 0), toReceipt(invoice)),
  )
  expect(sheet).toMatch(/Your purchases.*"100.00","150.00"\].*"100.00","Not stated"\].*For your tax records/)
  expect(sheet).not.toMatch(/Your gift|Total gift|"0.00"/)
})

it('LETTER3: thanking all donors reads the catalogue as often for twelve as for three', async () => {
  const read = spyOnReads(house.cluster)
  const counts: number[] = []
  for (const count of [3, 12]) {
    const { addLot, path } = await openGala()
    const emails = Array.from({ length: count }, (_, at) => `donor${count}.${at}@example.org`)
    for (const email of emails)
      await addLot({ private: { donor: `Shop ${email.split('@')[0]}x`, 'Donor e-mail': email } })
    read.mockClear()
    await operate(`${path}/letters/donors/send`, {})
    for (const email of emails) await smtp.next(email)
    counts.push(read.mock.calls.filter(([kind]) => kind === reads.catalogue).length)
  }
  read.mockRestore()
  expect(counts).toEqual([2, 2])
})

it("GUEST11 an invitation carries the organiser's words as text, until they are reset", async () => {
  const { addGuest, path } = await openGala()
  const ana = await addGuest()
  const bea = await addGuest()
  const invite = ({ bidderId }: typeof ana) =>
    operate(`/buyers/${bidderId}/invitation`, { saleId: path.slice(7) })
  const words = `${path}/letters/invitation`
  expect((await ask(words, { subject: 'Come', text: 'Bring {amount}' }, 'PUT')).status).toBe(400)
  const wording = { subject: 'Join us at {sale}', text: 'Dear {name},\n\n<b>Black tie</b> & $& dancing.' }
  await operate(words, wording, 'PUT')
  expect(await operate(words)).toMatchObject({ ...wording, standard: false })
  await invite(ana)
  const { html, text } = await ana.next(/^Join us at Gala$/)
  expect(text).toMatch(/^Dear Ana \d+,\s+<b>Black tie<\/b> & \$& dancing\.\s+Your paddle number is 1\./)
  expect(html).not.toContain('<b>')
  expect(text).not.toContain('Save a card')
  await operate(words, undefined, 'DELETE')
  await invite(bea)
  expect((await bea.next(/^You are invited to Gala$/)).text).not.toContain('Black tie')
})

it('GUEST9 both guests are told their new numbers after a swap', async () => {
  const { addGuest, path } = await openGala()
  const ana = await addGuest()
  const bea = await addGuest()
  await operate(`/buyers/${ana.bidderId}/invitation`, { saleId: path.slice(7) })
  const { id } = await operate(`${path}/donations`, { paddle: 1, amount: 5_000 })
  await operate(`${path}/paddles/swap`, { paddle: 1, withPaddle: 2, move: [id] })
  expect((await ana.next(/paddle number in Gala has changed/)).text).toContain('Your paddle number is 2.')
  expect((await bea.next(/paddle number in Gala has changed/)).text).toContain('Your paddle number is 1.')
})

it('LETTER1: a partner who pays the shared bill at the desk gets the receipt too', async () => {
  const { addGuest, path } = await openGala()
  const holder = await addGuest()
  const partner = await addGuest()
  await operate(`${path}/links`, { bidderId: partner.bidderId, withId: holder.bidderId })
  await holder.win()
  await holder.invoice()
  const byStranger = { bidderId: holder.bidderId, paidBy: 'nobody', amount: 1, method: 'cash' }
  expect((await ask(`${path}/payments`, byStranger)).status).toBe(400)
  await operate(`${path}/payments`, { bidderId: partner.bidderId, amount: 10_000, method: 'cash' })
  for (const guest of [partner, holder])
    expect((await guest.next(/^Your receipt/)).text).toContain('payment of $100.00')
})

it('INVOICE17: when a partner is merged with a duplicate, the holder of the bill gets the one new invoice', async () => {
  const { addGuest, path } = await openGala()
  const holder = await addGuest()
  const partner = await addGuest()
  const duplicate = await addGuest()
  await operate(`${path}/links`, { bidderId: partner.bidderId, withId: holder.bidderId })
  await holder.win()
  await operate(`${path}/invoices`, {})
  await holder.next(/^Invoice/)
  await duplicate.win()

  await operate(`/buyers/${partner.bidderId}/merge`, { duplicateId: duplicate.bidderId })
  expect((await holder.next(/^Invoice/)).text).toContain('Balance due: $200.00')
})

it('LETTER1: a partner who has paid is told each later balance of the shared bill', async () => {
  const { addGuest, path } = await openGala()
  const holder = await addGuest()
  const partner = await addGuest()
  await operate(`${path}/links`, { bidderId: partner.bidderId, withId: holder.bidderId })
  await holder.win()
  const invoice = `/invoices/${await holder.invoice()}`
  const cheque = { bidderId: holder.bidderId, paidBy: partner.bidderId, amount: 6_000, method: 'cheque' }
  await operate(`${path}/payments`, cheque)
  expect((await partner.next(/^Your receipt/)).text).toContain('Balance due: $40.00')

  await operate(`${invoice}/payments`, { amount: 4_000, method: 'cash' })
  expect((await partner.next(/^Invoice/)).text).toContain('Balance due: $0.00')

  const { payments } = (await operate(invoice)) as InvoiceBody
  await operate(`${invoice}/payments/${payments[0]?.id}/undo`, { reason: 'Returned', bounced: true })
  for (const guest of [holder, partner])
    expect((await guest.next(/^Correction/)).text).toContain('Balance due: $60.00')
})

it('LETTER3: thanks for an amount that has changed are out of date, and go out once more', async () => {
  const { addGuest, path } = await openGala()
  const ana = await addGuest()
  const thank = async () => (await operate(`${path}/letters/buyers/send`, {}))['queued']
  const list = async () => (await operate(`${path}/letters/buyers`))['recipients']
  const { id } = await operate(`${path}/donations`, { paddle: 1, amount: 500_000 })
  await ana.invoice()
  expect(await thank()).toBe(1)
  expect((await ana.next(/^Thank you/)).text).toContain('$5,000.00')

  await operate(`${path}/donations/${id}`, undefined, 'DELETE')
  await operate(`${path}/donations`, { paddle: 1, amount: 50_000 })
  expect(await list()).toMatchObject([{ amount: 50_000, outdatedAmount: 500_000, status: 'due' }])
  expect([await thank(), await thank()]).toEqual([1, 0])
  expect((await ana.next(/^Thank you.*\(corrected\)$/)).text).toMatch(/replaces our earlier one.*\$500.00/s)
  expect(await list()).toEqual([expect.not.objectContaining({ outdatedAmount: expect.anything() })])
})

it('LETTER1: a receipt says that it is void once all its money has gone back', async () => {
  const { addGuest, path } = await openGala()
  const ana = await addGuest()
  await operate(`${path}/donations`, { paddle: 1, amount: 5_000 })
  const invoice = `/invoices/${await ana.invoice()}`
  await operate(`${invoice}/payments`, { amount: 5_000, method: 'cash' })
  await ana.next(/^Your receipt for Gala$/)
  await operate(`${invoice}/refunds`, { amount: 5_000, method: 'cash' })
  expect((await ana.next(/\(void\)$/)).text).toContain('Do not use them for tax')
})

it.each(['letters/other', 'letters/other/pdf', 'letters/invitation/preview', 'papers/other'])(
  'an unknown kind in %s is refused with the kinds that exist',
  async (rest) => {
    const { path } = await openGala()
    expect((await ask(`${path}/${rest}`)).body).toMatchObject({
      code: 'not_found',
      detail: expect.stringMatching(/^kind must be one of \w/),
    })
  },
)
