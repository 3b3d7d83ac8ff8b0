import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { countSegments, simplifyText } from './segments.ts'
import { textDefaults } from './settings.ts'
import { postText, readEvent } from './twilio.ts'

const number = '+12025550143'
const readReply = (body: string) => readEvent(new URLSearchParams({ From: number, Body: body }))

it.each([
  'stop texting me',
  'Please STOP!',
  'Wrong number, don’t text me',
  'take me off your list',
  'No más mensajes',
])('SMS3 the reply %j ends texts', (body) => {
  expect(readReply(body)).toEqual({ type: 'keyword', number, isStopped: true })
})

it.each(['Don’t stop texting me', 'Cancel my bid', 'Can I stop by at 5?', 'Who is this?'])(
  'SMS3 the reply %j is left to staff',
  (text) => {
    expect(readReply(text)).toEqual({ type: 'reply', number, text })
  },
)

it('drops accents only where that keeps the cheaper encoding', () => {
  expect(simplifyText('Château “Peña” Łódź, café')).toBe('Chateau "Peña" Lodz, café')
  expect(simplifyText('Château Чайка')).toBe('Château Чайка')
})

it.each([
  ['a', 160, 1],
  ['a', 161, 2],
  ['a', 307, 3],
  ['€', 81, 2],
  ['â', 70, 1],
  ['â', 135, 3],
])('counts %s, %i times, as %i segments', (character, times, segments) => {
  expect(countSegments(character.repeat(times))).toBe(segments)
})

it.each([
  ['https', undefined],
  ['http', true],
])(
  'SMS6 a connection over %s that breaks at its first bytes is uncertain: %s',
  async (scheme, isUncertain) => {
    const server = createServer((socket) => socket.once('data', () => socket.destroy())).listen(
      0,
      '127.0.0.1',
    )
    onTestFinished(() => void server.close())
    await once(server, 'listening')

    const url = `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`
    const account = {
      ...textDefaults,
      accountSid: 'AC1',
      authToken: 'test',
      from: number,
      countries: ['US'],
      url,
    }
    const { failure } = await postText(account, { to: number, body: 'Hello', validSeconds: 60 })
    expect(failure).toEqual({ cause: 'unavailable', isUncertain })
  },
)
