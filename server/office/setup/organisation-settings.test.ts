import { afterEach, beforeEach, expect, test } from 'vitest'
import { TestHouse } from '../../testing/test-server.ts'

let house: TestHouse
beforeEach(async () => {
  house = await TestHouse.open()
})
afterEach(() => house.close())

const configure = (body: object) => house.ask('/house', { token: house.operatorToken, body })

test('organisation settings are set, kept by other changes, and removed', async () => {
  const before = (await configure({ outageThresholdMs: 900 })).body['settings']
  await configure({
    organisationName: ' Amigos del Museo 東京 ',
    timeZone: 'Europe/Madrid',
    requiredContact: ['phone', 'email', 'phone', 'phone'],
  })
  expect((await configure({ outageThresholdMs: 900 })).body['settings']).toMatchObject({
    organisationName: 'Amigos del Museo 東京',
    timeZone: 'Europe/Madrid',
    requiredContact: ['email', 'phone'],
  })
  const removed = await configure({ organisationName: '', timeZone: '', requiredContact: [] })
  expect(removed.body['settings']).toEqual(before)
})

test('invoice details are set and removed', async () => {
  const before = (await configure({ outageThresholdMs: 900 })).body['settings']
  const details = {
    address: '12 Mill Lane\nLittleton',
    taxId: 'XX123',
    contactEmail: 'office@example.org',
    paymentInstructions: 'By transfer.\nIBAN XX00 1234',
  }
  await configure({ ...details, address: ' 12 Mill Lane \r\n\r\nLittleton' })
  expect((await configure({ outageThresholdMs: 900 })).body['settings']).toMatchObject(details)
  const none = { address: '', taxId: '', contactEmail: '', paymentInstructions: '' }
  expect((await configure(none)).body['settings']).toEqual(before)
})

test('the logo, colour and currency are public, and apply to new sales', async () => {
  const before = (await configure({ outageThresholdMs: 900 })).body['settings']
  const site = { logo: '/pictures/uploads/logo.png', colour: '#7a1f5c', currency: 'GBP' }
  const currencyOf = async (body: object) =>
    (await house.ask('/sales', { token: house.operatorToken, body: { title: 'Gala', ...body } })).body[
      'currency'
    ]
  await configure(site)
  expect((await house.ask('/sign-in')).body['organisation']).toEqual({ ...site, timeZone: 'UTC' })
  expect([await currencyOf({}), await currencyOf({ currency: 'EUR' })]).toEqual(['GBP', 'EUR'])
  const none = { logo: '', colour: '', currency: '' }
  expect((await configure(none)).body['settings']).toEqual(before)
  expect(await currencyOf({})).toBe('USD')
})

test.each([
  [{ colour: 'red;x' }, 400, /^colour must be a colour such as/],
  [{ logo: 'javascript:alert(1)' }, 400, /^logo must be the address/],
  [{ currency: 'eur' }, 400, /^currency must be three capital/],
  [{ contactEmail: 'office' }, 400, /^contactEmail must/],
  [{ paymentInstructions: 'x'.repeat(1_001) }, 400, /^paymentInstructions must be text of 1 to 1000/],
  [{ timeZone: 'Europe/Atlantis' }, 422, /^timeZone must be an IANA time zone/],
  [{ timeZone: '+01:00' }, 422, /^timeZone must be an IANA time zone/],
  [{ organisationName: 'A\r\nBcc: x@example.org' }, 400, /^organisationName must be/],
  [{ requiredContact: ['fax'] }, 400, /must be one of email, phone, postalAddress/],
])('%j is refused', async (body, status, detail) => {
  expect(await configure(body)).toMatchObject({
    status,
    body: { detail: expect.stringMatching(detail) },
  })
})
