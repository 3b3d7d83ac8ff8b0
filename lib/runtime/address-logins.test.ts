import { expect, test } from 'vitest'
import { maskLogins } from './address-logins.ts'
import { configSection, describeConfig, isHttpUrl, list, loadConfig, text } from './config.ts'
import { createLogger } from './logger.ts'
import { OutsideCalls } from './outside-calls.ts'

const sections = {
  sample: configSection('sample', {
    keysUrl: { is: text().refine(isHttpUrl, 'must be an address').optional(), doc: 'Keys' },
    peers: { is: list(isHttpUrl).default([]), doc: 'Peers' },
    collectorUrl: {
      is: text().refine(isHttpUrl, 'must be an address').optional(),
      takesLogin: true,
      doc: 'Traces',
    },
  }),
}

test.each([
  [
    'at http://ann:hunter2@a.example/keys and amqp://bob:p@ss@b',
    'at http://[secret]@a.example/keys and amqp://[secret]@b',
  ],
  ['https://only-a-token@a.example', 'https://[secret]@a.example'],
])('the logins in "%s" are masked', (given, masked) => {
  expect(maskLogins(given)).toBe(masked)
})

test.each([
  'http://a.example/@ann',
  'http://a.example?to=ann@b.example',
  'http://a.example is ann@b.example',
])('"%s" has no login', (given) => {
  expect(maskLogins(given)).toBe(given)
})

test.each([
  ['MARTILLO_KEYS_URL', 'http://ann:hunter2@a.example'],
  ['MARTILLO_KEYS_URL', 'http://ann:a/b#hunter2@a.example'],
  ['MARTILLO_PEERS', 'http://a.example,http://ann:hunter2@b.example'],
  ['MARTILLO_COLLECTOR_URL', 'ftp://ann:hunter2@a.example'],
])('CONFIG5 %s=%s is refused without its password', (name, value) => {
  expect(() => loadConfig(sections, { env: { [name]: value } })).toThrow(
    new RegExp(`^${name}(?!.*hunter2)`, 's'),
  )
})

test('CONFIG5 a setting that sends its login keeps it, and lists it masked', () => {
  const collectorUrl = 'http://ann:two words@a.example'
  const loaded = loadConfig(sections, { env: { MARTILLO_COLLECTOR_URL: collectorUrl } })
  expect(loaded.sample.collectorUrl).toBe(collectorUrl)
  expect(describeConfig(sections, loaded).at(-1)?.value).toBe('http://[secret]@a.example')
})

test('LOG1 neither the log nor its copy has a login, from a field or from an error', () => {
  const lines: string[] = []
  const destination = { write: (line: string) => lines.push(line) }
  const url = 'http://ann:hunter2@a.example'
  const logger = createLogger({ level: 'info', role: 'test', destination, copy: destination })
  logger.error('call_failed', { url, error: new Error(`no response from ${url}`) })
  expect(lines.map((line) => JSON.parse(line).url)).toEqual(Array(2).fill('http://[secret]@a.example'))
  expect(lines.join()).not.toContain('hunter2')
})

test('a failure that is cut short keeps no part of a password', () => {
  const calls = new OutsideCalls({ monotonicMs: () => 0 })
  calls.note('reports', `${'x'.repeat(280)} http://ann:hunter2hunter2@a.example`)
  expect(calls.list()[0]?.reason).not.toContain('hunter')
})
