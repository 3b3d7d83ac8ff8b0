import { expect, test } from 'vitest'
import { formatBanner } from './banner.ts'
import { nameCommand } from './command-name.ts'

test.each([
  ['http://127.0.0.1:8080', './data', ''],
  ['http://127.0.0.1:8080', 'data/', ''],
  ['http://127.0.0.1:9000', './data', ' --url http://127.0.0.1:9000'],
  ['http://127.0.0.1:8080', '/srv/martillo', ' --data /srv/martillo'],
  ['http://[::1]:8080', "Ann's sales", ` --url 'http://[::1]:8080' --data 'Ann'\\''s sales'`],
])('the example commands reach a server at %s with its data in %s', (url, dataDir, options) => {
  const banner = formatBanner({ url, dataDir })
  for (const command of [`${nameCommand()} sign-in`, '--opening 10', 'bid ID 12.50', 'watch ID'])
    expect(banner).toContain(`${command}${options}\n`)
})

test('AFTER31 the banner says which steps of an order are simulated', () => {
  const providers = { payments: 'stripe', distribution: 'simulated', delivery: 'simulated' }
  const facts = { url: 'http://127.0.0.1:8080', dataDir: 'data' }
  expect(formatBanner({ ...facts, providers })).toContain('payment by Stripe; packing and delivery simulated')
  expect(formatBanner(facts)).not.toContain('Orders')
})

test('a demo shows only the link to its tour, and the command for a new one', () => {
  const facts = { url: 'http://127.0.0.1:8080', dataDir: './demo-data', demo: true }
  const signIn = 'http://127.0.0.1:8080/#/sign-in/code'
  const command = `${nameCommand()} sign-in --data ./demo-data\n`
  expect(formatBanner(facts)).toContain(command)

  const banner = formatBanner({ ...facts, signIn })
  expect(banner).toContain(`organiser:\n  ${signIn}\n`)
  expect(banner).toContain(command)
  expect(banner).not.toContain('auction create')
})
