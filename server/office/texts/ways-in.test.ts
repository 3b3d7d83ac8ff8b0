/** A guest list has a wrong number or address, whose owner tries to sign in. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import { pushAddressOf } from '../../../protocol/auctions/web-push.ts'
import { type MailServer, startMailServer } from '../../../tests/support/mail-server.ts'
import { TextingSite } from './testing/texting-site.ts'

interface SignedIn {
  readonly account: { readonly token: string }
}

const site = new TextingSite()
let mail: MailServer
let saleId: string

beforeAll(async () => {
  mail = await startMailServer()
  await site.open(1, { smtpUrl: mail.url, mailFrom: 'office@example.org' })
  saleId = await site.createSale()
})
afterAll(async () => {
  await site.close()
  await mail.close()
})

async function listGuest() {
  const phone = site.takeNumber()
  const email = `ann${phone.slice(-4)}@example.org`
  const { id } = await site.operate<{ id: string }>('/people', {
    name: 'Ann',
    email,
    phone,
    saleId,
    allowDuplicate: true,
  })
  await site.operate(`/sales/${saleId}/arrivals`, { bidderId: id, texts: true })
  return { id, email, phone, path: `/buyers/${id}` }
}

async function enterMailedCode(email: string, token?: string): Promise<string> {
  const code = /\b\d{8}\b/.exec((await mail.next(email, /code/i)).text)?.[0]
  return (await site.must<SignedIn>(token, '/sign-in/email/check', { email, code })).account.token
}

async function signInByMail(email: string, token?: string): Promise<string> {
  await site.must(token, '/sign-in/email/start', { email })
  return await enterMailedCode(email, token)
}

async function expectAdvice(email: string): Promise<void> {
  expect(await site.must(undefined, '/sign-in/email/start', { email })).toEqual({ digits: 8 })
  expect((await mail.next(email, /How to sign in/)).text).not.toMatch(/\d{8}/)
}

const signInByText = async (phone: string): Promise<string> =>
  (await site.enterCode<SignedIn>(phone)).account.token
const isSignedIn = async (token: string, path: string): Promise<boolean> =>
  (await site.ask(token, path)).status === 200

async function requestCode(phone: string): Promise<string> {
  expect(await site.must(undefined, '/sign-in/text/start', { phone })).toEqual({ digits: 8, phone })
  return (await site.twilio.next(phone)).body
}

function subscribe(token: string, path: string, name: string): Promise<unknown> {
  const keys = { p256dh: 'p'.repeat(87), auth: 'a'.repeat(22) }
  const url = pushAddressOf({ endpoint: `https://push.example.org/${name}`, keys })
  return site.must(token, `${path}/endpoints/${name}`, { url, paused: true })
}

const redeem = async (code: unknown): Promise<string> =>
  (await site.must<SignedIn['account']>(undefined, '/sign-in/redeem', { code })).token

async function addVolunteer(...jobs: string[]): Promise<string> {
  const { code, id } = await site.operate('/staff', { name: 'Val', role: 'volunteer' })
  await site.operate(`/sales/${saleId}/staff/${id}`, { jobs }, 'PUT')
  return await redeem(code)
}

/** The guest signs in by e-mail first, confirms the number, and then signs in by text too. */
async function signInBothWays() {
  const guest = await listGuest()
  const byMail = await signInByMail(guest.email)
  await site.enterCode(guest.phone, byMail)
  return { ...guest, byMail, byText: await signInByText(guest.phone) }
}

it('WAY1 after a sign-in by e-mail, the listed number signs in only once the guest has confirmed it', async () => {
  const { email, path, phone } = await listGuest()
  const token = await signInByMail(email)
  expect(await site.must(token, path)).toMatchObject({ texts: 'on', closedWays: ['phone'] })
  expect(await requestCode(phone)).toContain('Sign in by e-mail')
  await site.operate(`${path}/invitation`, { saleId })
  expect((await site.twilio.next(phone)).body).not.toContain('invitation=')

  await site.enterCode(phone, token)
  expect(await isSignedIn(await signInByText(phone), path)).toBe(true)
})

it('WAY1 after a sign-in by text, the listed address signs in only once the guest has confirmed it', async () => {
  const { email, path, phone } = await listGuest()
  const token = await signInByText(phone)
  await expectAdvice(email)
  await site.must(token, '/sign-in/email/start', { email })
  await expect(enterMailedCode(email)).rejects.toThrow('sign in by text')
  expect(await isSignedIn(token, path)).toBe(true)

  await signInByMail(email, token)
  expect(await isSignedIn(await signInByMail(email), path)).toBe(true)
})

it.each(['text', 'e-mail'])(
  'WAY2 correcting the number signs a stranger out, and lets the guest in by %s',
  async (way) => {
    const { email, path, phone: wrong } = await listGuest()
    const stranger = await signInByText(wrong)
    const phone = site.takeNumber()
    await site.operate(path, { phone, texts: true }, 'PATCH')

    expect(await isSignedIn(stranger, path)).toBe(false)
    expect(await isSignedIn(await (way === 'text' ? signInByText(phone) : signInByMail(email)), path)).toBe(
      true,
    )
  },
)

it('WAY2 an address that the stranger added ends with the wrong number', async () => {
  const { path, phone } = await listGuest()
  const token = await signInByText(phone)
  const email = 'stranger@example.org'
  await site.must(token, path, { email }, 'PATCH')
  const later = await enterMailedCode(email, token)
  await site.operate(path, { phone: '' }, 'PATCH')

  expect(await isSignedIn(later, path)).toBe(false)
  await expectAdvice(email)
})

it('WAY2 a number that the stranger added ends with the wrong address', async () => {
  const { email, path } = await listGuest()
  const token = await signInByMail(email)
  const phone = site.takeNumber()
  await site.enterCode(phone, token)
  await site.operate(path, { email: 'right@example.org', vouch: true }, 'PATCH')

  expect(await isSignedIn(token, path)).toBe(false)
  expect(await requestCode(phone)).toContain('not confirmed')
  expect(await isSignedIn(await signInByMail('right@example.org'), path)).toBe(true)
})

it('WAY2 another spelling, a way that nobody used, and a change by the guest end no session', async () => {
  const { path, phone } = await listGuest()
  const token = await signInByText(phone)
  await site.operate(path, { phone: phone.slice(2), email: 'other@example.org' }, 'PATCH')
  await site.must(token, path, { phone: site.takeNumber() }, 'PATCH')
  expect(await isSignedIn(token, path)).toBe(true)
})

it('WAY2 correcting the second way ends its sessions and push, and leaves those of the first', async () => {
  const { byMail, byText, path } = await signInBothWays()
  const renew = async (token: string) =>
    (await site.must<SignedIn['account']>(token, '/tokens/renew', {})).token
  const tokens = [byMail, await renew(byMail), byText, await renew(byText)]
  const listSignedIn = () => Promise.all(tokens.map((token) => isSignedIn(token, path)))
  await subscribe(byMail, path, 'laptop')
  await subscribe(byText, path, 'phone')

  const phone = site.takeNumber()
  await site.operate(path, { phone }, 'PATCH')
  expect(await listSignedIn()).toEqual([true, true, false, false])
  expect(await site.operate(`${path}/endpoints`)).toMatchObject({ endpoints: [{ id: 'laptop' }] })

  await site.enterCode(phone, byMail)
  tokens.push(await renew(byMail), await signInByText(phone))
  await site.operate(path, { phone: '' }, 'PATCH')
  expect(await listSignedIn()).toEqual([true, true, false, false, true, false])

  await site.operate(path, { email: 'corrected@example.org' }, 'PATCH')
  expect(await listSignedIn()).not.toContain(true)
})

it('WAY2 whoever has a lost phone gains no lasting session by replacing the address', async () => {
  const { byText, path } = await signInBothWays()
  const email = 'finder@example.org'
  await site.must(byText, path, { email }, 'PATCH')
  const finder = await enterMailedCode(email, byText)
  await site.operate(path, { phone: '' }, 'PATCH')
  expect(await isSignedIn(finder, path)).toBe(false)
})

it('WAY3 a corrected number gets a code, and one that its guest only typed gets advice', async () => {
  const { path } = await listGuest()
  const phone = site.takeNumber()
  await site.operate(path, { phone }, 'PATCH')
  expect(await isSignedIn(await signInByText(phone), path)).toBe(true)
  expect(await requestCode((await site.register()).phone)).toContain('Ask the staff for a QR code')
})

it('WAY4 a push subscription ends with the sign-in that added it', async () => {
  const { id, path } = await listGuest()
  const { code } = await site.operate(`${path}/sign-in-link`, { saleId })
  await subscribe(
    (await site.must<SignedIn['account']>(undefined, '/sign-in/redeem', { code })).token,
    path,
    'tablet',
  )
  await subscribe(await site.house.tokenFor(id, 'bidder'), path, 'laptop')

  await site.operate(`/sales/${saleId}/arrivals/${id}`, undefined, 'DELETE')
  expect(await site.operate(`${path}/endpoints`)).toMatchObject({ endpoints: [{ id: 'laptop' }] })
  await site.operate('/tokens/revoke', { subject: id })
  expect(await site.operate(`${path}/endpoints`)).toEqual({ endpoints: [] })
})

it('WAY5 the manager gives an account back once its bids are removed, and an undo keeps the stranger out', async () => {
  const { id, path, phone: wrong } = await listGuest()
  const stranger = await signInByText(wrong)
  const manager = await addVolunteer('manager')
  const door = await addVolunteer('door')
  const phone = site.takeNumber()
  const correct = async (token: string, changes: object = { phone, texts: true }) =>
    (await site.ask(token, `/sales/${saleId}/arrivals`, { bidderId: id, again: true, ...changes })).status

  await site.must(stranger, '/bids', { auctionId: `${saleId}:1`, amount: 40_000 })
  expect(await correct(manager)).toBe(403)
  await site.must(manager, `/auctions/${saleId}:1/remove-bids`, { bidderId: id, reason: 'A stranger' })
  expect(await correct(door)).toBe(403)
  expect(await correct(manager, { phone, name: 'Val' })).toBe(403)
  expect(await correct(manager, { phone: wrong.slice(2), email: 'val@example.org' })).toBe(403)

  expect(await correct(manager)).toBe(200)
  expect(await isSignedIn(stranger, path)).toBe(false)
  expect((await site.twilio.next(wrong)).body).toContain('removed this number')

  await site.must(door, `/sales/${saleId}/arrivals/${id}`, undefined, 'DELETE')
  expect(await site.must(await signInByText(phone), path)).toMatchObject({ phone })
})

it('WAY5 staff cannot take back an account that shows a written bid', async () => {
  const { id: liveId } = await site.operate<{ id: string }>('/sales', { title: 'Clocks', mode: 'live' })
  await site.operate(`/sales/${liveId}/lots`, { lot: '1', title: 'A clock', openingBid: 100 })
  const { code, id } = await site.operate('/staff', { name: 'Val', role: 'volunteer' })
  await site.operate(`/sales/${liveId}/staff/${id}`, { jobs: ['door', 'cashier'] }, 'PUT')
  const token = await redeem(code)

  const { id: bidderId, phone: wrong } = await site.list(liveId)
  const { paddle } = await site.must<{ paddle: number }>(await signInByText(wrong), `/sales/${liveId}/paddle`)
  const changes = { bidderId, again: true, phone: site.takeNumber(), texts: true }
  const correct = async () => (await site.ask(token, `/sales/${liveId}/arrivals`, changes)).status

  await site.operate(`/auctions/${liveId}:1/written-bid`, { paddle, amount: 30_000 })
  expect(await correct()).toBe(403)
  await site.operate(`/auctions/${liveId}:1/withdraw-written-bid`, { paddle })
  expect(await correct()).toBe(200)
})

it('WAY5 a cashier at the door corrects an address too, unless both ways are proven', async () => {
  const cashier = await addVolunteer('door', 'cashier')
  const email = 'at-the-desk@example.org'
  const correct = async (bidderId: string) =>
    (await site.ask(cashier, `/sales/${saleId}/arrivals`, { bidderId, again: true, email, phone: '' })).status
  expect(await correct((await signInBothWays()).id)).toBe(403)

  const { email: wrong, id, path } = await listGuest()
  const stranger = await signInByMail(wrong)
  expect(await correct(id)).toBe(200)
  await mail.next(wrong, /was changed/)
  expect(await isSignedIn(stranger, path)).toBe(false)
  expect(await isSignedIn(await signInByMail(email), path)).toBe(true)
})

it.each(['the same', 'another'])(
  'WAY6 a proven number outlasts a merge with a record that gets texts at %s number',
  async (which) => {
    const kept = await listGuest()
    const { id, phone } = await site.list(saleId)
    const token = await signInByText(phone)
    if (which === 'the same') await site.operate(kept.path, { phone, texts: true }, 'PATCH')
    await site.operate(`${kept.path}/merge`, { duplicateId: id })

    expect(await site.must(token, kept.path)).toMatchObject({
      textNumber: phone,
      texts: which === 'the same' ? 'on' : 'off',
    })
    expect(await isSignedIn(await signInByText(phone), kept.path)).toBe(true)
  },
)

it('WAY6 a merge that drops one of two proven numbers says so, and ends its sign-ins', async () => {
  const kept = await listGuest()
  const duplicate = await listGuest()
  const guest = await signInByText(kept.phone)
  const stranger = await signInByText(duplicate.phone)
  expect(await site.operate(`${kept.path}/merge`, { duplicateId: duplicate.id })).toMatchObject({
    dropped: [duplicate.phone],
  })
  expect([await isSignedIn(guest, kept.path), await isSignedIn(stranger, kept.path)]).toEqual([true, false])
})
