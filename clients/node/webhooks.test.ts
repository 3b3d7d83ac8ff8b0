import { Webhook } from 'standardwebhooks'
import { expect, test } from 'vitest'
import { readWebhook } from './webhooks.ts'

const secret = `whsec_${btoa('the secret of this site')}`
const data = { kind: 'sold', bidderId: 'shop:inés' }
const body = JSON.stringify({ data })

function sign(key: string) {
  const now = new Date()
  return {
    'webhook-id': 'one',
    'webhook-timestamp': String(Math.floor(now.getTime() / 1_000)),
    'webhook-signature': new Webhook(key).sign('one', now, body),
  }
}

test('a delivery is read from text or bytes, with the headers of Node or of the Fetch API', () => {
  expect(readWebhook(secret, body, sign(secret))).toEqual(data)
  expect(readWebhook(secret, new TextEncoder().encode(body), new Headers(sign(secret)))).toEqual(data)
})

test('another signature, a changed body and a parsed body are refused', () => {
  expect(() => readWebhook(secret, body, sign(btoa('another')))).toThrow('signature')
  expect(() => readWebhook(secret, body.replace('sold', 'unsold'), sign(secret))).toThrow('signature')
  expect(() => readWebhook(secret, JSON.parse(body), sign(secret))).toThrow('JSON parser')
})
