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
  saleId = await site.createSale([])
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
  await site.must(undefined, '/sign-in/email/start', { email })
  return await enterMailedCode(email, token)
}

const signInByText = async (phone: string): Promise<string> =>
  (await site.enterCode<SignedIn>(phone)).account.token
const isSignedIn = async (token: string, path: string): Promise<boolean> =>
  (await site.ask(token, path)).status === 200

async function requestCode(phone: string): Promise<string> {
  expect(await site.must(undefined, '/sign-in/text/start', { phone })).toEqual({ digits: 8, phone })
  return (await site.twilio.next(phone)).body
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
  await expect(signInByMail(email)).rejects.toThrow('sign in by text')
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
  await expect(signInByMail(email)).rejects.toThrow('409')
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

it('WAY3 a corrected number gets a code, and one that its guest only typed gets advice', async () => {
  const { path } = await listGuest()
  const phone = site.takeNumber()
  await site.operate(path, { phone }, 'PATCH')
  expect(await isSignedIn(await signInByText(phone), path)).toBe(true)
  expect(await requestCode((await site.register()).phone)).toContain('Ask the staff for a QR code')
})

it('WAY4 a push subscription ends with the sign-in that added it', async () => {
  const { id, path } = await listGuest()
  const url = pushAddressOf({
    endpoint: 'https://push.example.org/1',
    keys: { p256dh: 'p'.repeat(87), auth: 'a'.repeat(22) },
  })
  const subscribe = (token: string, name: string) =>
    site.must(token, `${path}/endpoints/${name}`, { url, paused: true })
  const { code } = await site.operate(`${path}/sign-in-link`, { saleId })
  await subscribe(
    (await site.must<SignedIn['account']>(undefined, '/sign-in/redeem', { code })).token,
    'tablet',
  )
  await subscribe(await site.house.tokenFor(id, 'bidder'), 'laptop')

  await site.operate(`/sales/${saleId}/arrivals/${id}`, undefined, 'DELETE')
  expect(await site.operate(`${path}/endpoints`)).toMatchObject({ endpoints: [{ id: 'laptop' }] })
  await site.operate('/tokens/revoke', { subject: id })
  expect(await site.operate(`${path}/endpoints`)).toEqual({ endpoints: [] })
})
