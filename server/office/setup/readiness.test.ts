import { tmpdir } from 'node:os'
import { expect, it } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { OutsideCalls } from '../../../lib/runtime/outside-calls.ts'
import { readiness } from '../../../protocol/operating/readiness.ts'
import { ClusterError } from '../../../state-cluster/index.ts'
import { type ReadinessContext, readinessHandlers } from './readiness.ts'

const queue = { countWaiting: () => 0 }

async function readChecks(parts: object) {
  const { body } = await readinessHandlers({
    clock: systemClock,
    // The site has no webhooks.
    cluster: { read: async () => [] },
    config: { dataDir: tmpdir() },
    mailLinks: { baseUrl: 'https://gala.example' },
    readAuctionTime: () => systemClock.nowMs(),
    texts: { readAccount: async () => undefined },
    ...parts,
  } as unknown as ReadinessContext).showReadiness()
  return readiness.parse(JSON.parse(String(body))).checks
}

it.each([
  ['good', tmpdir(), 'backup_same_disk', 'warning'],
  ['failing', tmpdir(), 'backup_failing', 'fault'],
  ['unknown', 's3://gala', 'backup_unknown', 'warning'],
  ['good', '/dev', 'backup_good', 'well'],
  ['good', 's3://gala', 'backup_good', 'well'],
])('reports a %s backup in %s as %s', async (health, location, code, state) => {
  const checks = await readChecks({
    readBackupHealth: async () => ({ state: health }),
    setup: { describe: () => ({ backup: { location } }) },
  })
  expect(checks).toContainEqual(expect.objectContaining({ code, state }))
})

it.each([
  [true, { code: 'mail_delayed', state: 'warning', detail: '451 Later' }],
  [false, { code: 'mail_on', state: 'well' }],
])('warns of a sign-in code only while it is retried: %s', async (retrying, expected) => {
  const checks = await readChecks({
    mailer: { queue, from: 'bids@gala.example' },
    emailSignIn: { listFailures: () => [{ retrying, reason: '451 Later' }] },
  })
  expect(checks).toContainEqual(expect.objectContaining(expected))
})

it.each([
  [true, { code: 'mail_refused', state: 'fault' }],
  [false, { code: 'mail_refusals', state: 'warning', detail: '3/20. 554 Not verified' }],
])('shows refused mail, and fails if everyone is refused: %s', async (isEveryone, expected) => {
  const checks = await readChecks({
    mailer: { queue, refusals: { refused: 3, total: 20, isEveryone, reason: '554 Not verified' } },
    emailSignIn: { listFailures: () => [] },
  })
  expect(checks).toContainEqual(expect.objectContaining(expected))
})

it('gives the other checks while the log of texts cannot be read', async () => {
  const checks = await readChecks({
    texts: { readAccount: async () => ({ from: '+13125550100' }) },
    cluster: { read: () => Promise.reject(new ClusterError('unavailable', 'no leader')) },
  })
  expect(checks).toContainEqual(expect.objectContaining({ code: 'cards_off' }))
})

it.each([
  [[{ service: 'orders', parked: 0 }], ['well orders', 'well ']],
  [
    [
      { service: 'orders', parked: 1 },
      { service: 'payments', parked: 2 },
    ],
    ['well orders, payments', 'fault 3'],
  ],
  [[{ service: 'payments', problem: 'no response' }], ['fault payments (no response)', 'warning ']],
])('HEALTH7 judges the after-sale services %j', async (services, expected) => {
  const orderDesk = () => ({ health: async () => services })
  const checks = await readChecks({ orderDesk })
  expect(checks.slice(-2).map(({ detail, state }) => `${state} ${detail}`)).toEqual(expected)
  expect(await readChecks({ orderDesk, drill: { isOn: true } })).toHaveLength(checks.length - 2)
})

it('SERVICE7 reports a silent queue as a fault, and a webhook or a slow mail server as a warning', async () => {
  const outside = new OutsideCalls(systemClock)
  outside.note('queue', new DOMException('aborted', 'AbortError'))
  outside.note('webhooks', 'status 500')
  outside.note('pictures', undefined)
  const emailSignIn = { listFailures: () => [] }
  const checks = await readChecks({ outside, emailSignIn, mailer: { queue, slowSeconds: 60 } })

  expect(checks).toContainEqual(
    expect.objectContaining({ code: 'mail_slow', state: 'warning', detail: '60' }),
  )
  expect(checks.slice(-3)).toMatchObject([
    { name: 'queue', state: 'fault', text: 'notifications wait for the queue: no response in time' },
    { name: 'webhooks', state: 'warning', code: 'webhooks_failing' },
    { name: 'pictures', state: 'well' },
  ])
})
