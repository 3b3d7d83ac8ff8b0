import { Webhook } from 'standardwebhooks'
import { expect, test } from 'vitest'
import { openWebhook } from './webhook-secret.ts'

const sign = (webhook: Webhook) => webhook.sign('one', new Date(0), '{}')

test('a secret signs alike with missing or surplus padding', () => {
  const exact = `whsec_${btoa('thirty-two bytes make one secret')}`
  for (const written of [exact, exact.slice(0, -1), `${exact}=`, `${exact}\n`])
    expect(sign(openWebhook(written)), written).toBe(sign(new Webhook(exact)))
})

test("a password's last character is dropped if it completes no byte", () => {
  const whole = `whsec_${'Ab3x'.repeat(8)}`
  expect(sign(openWebhook(`${whole}Z`))).toBe(sign(new Webhook(whole)))
})
