import { expect, it } from 'vitest'
import { compareEvenings } from './room.ts'

const minute = {
  ms: 60_000,
  cpuMs: 20_000,
  generatorCpuMs: 12_000,
  ownBytes: 2 ** 28,
  bytes: 1_000,
  requests: {},
  failedReads: 0,
  failures: {},
  staleConnections: 0,
  bids: 900,
  rejectedBids: 0,
  bidP99Ms: 20,
  lateP99Ms: 5,
}

function compare(pages: object, bare: object = {}) {
  const lastMinute = { ...minute, ...pages }
  return compareEvenings({ lastMinute, phases: { lastMinute } }, { ...minute, ...bare }, minute)
}

it('a run whose load generator kept up has ratios', () => {
  expect(compare({ cpuMs: 30_000 })).toMatchObject({ ratios: { cpu: 1.5, bidP99: 1 } })
})

it('a read that fails after the restart counts', () => {
  const phases = { lastMinute: minute, restart: { ...minute, failedReads: 45 } }
  expect(compareEvenings({ lastMinute: minute, phases }, minute, minute)).toMatchObject({
    failedReads: 45,
    missed: expect.arrayContaining(['no failed read']),
  })
})

it.each([
  ['filled a core', { generatorCpuMs: 58_000 }, {}],
  ['fell behind', { lateP99Ms: 400 }, {}],
  ['fell behind with the bare sockets', {}, { lateP99Ms: 400 }],
])('a run whose load generator %s is invalid, and has no ratios', (_, pages, bare) => {
  const result = compare(pages, bare)
  expect(result).toMatchObject({ passed: false, missed: [expect.stringMatching(/^invalid: /)] })
  expect(result).not.toHaveProperty('ratios')
})
