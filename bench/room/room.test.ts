import { expect, it } from 'vitest'
import { compareEvenings } from './room.ts'
import { compareEndings } from './room-short.ts'

const minute = {
  ms: 60_000,
  cpuMs: 20_000,
  generatorCpuMs: 12_000,
  ownBytes: 2 ** 28,
  bytes: 1_000,
  framesIn: 10,
  framesOut: 30,
  socketWrites: 20,
  frameKinds: {},
  outbidP99Ms: 10,
  requests: {},
  socketReads: 0,
  failedReads: 0,
  failedSteps: 0,
  failures: {},
  staleConnections: 0,
  bids: 900,
  rejectedBids: 0,
  bidP50Ms: 4,
  bidP99Ms: 20,
  lateP99Ms: 5,
}

const phone = { firstVisitBytes: 5_000, returnBytes: 500, idleRequests: 0, requests: [] }

function createEvening(
  restart: object,
  { arrivalCpuMs = 20_000, biddingCpuMs = 20_000, currentMs = 10_000 } = {},
) {
  const current = { p50Ms: 1, p99Ms: currentMs, p999Ms: currentMs, maxMs: currentMs }
  return {
    phases: {
      arrival: { ...minute, cpuMs: arrivalCpuMs },
      browsing: minute,
      earlyBids: minute,
      lastMinute: { ...minute, cpuMs: biddingCpuMs },
      restart: { ...minute, cpuMs: 30_000, recovery: { current, visits: current }, ...restart },
      close: minute,
      invoices: minute,
    },
    closes: { ended: 5, moved: 0 },
  }
}

const overloadedRelease = createEvening(
  { cpuMs: 90_000, ownBytes: 2 ** 29, failedReads: 2_000, failedSteps: 3, lateP99Ms: 500 },
  { arrivalCpuMs: 50_000, biddingCpuMs: 40_000, currentMs: 40_000 },
)

it('an overloaded release gives ratios, and its failures are not held against the current build', () => {
  expect(compareEvenings(createEvening({}), overloadedRelease, phone)).toMatchObject({
    passed: true,
    ratios: {
      restartCpuMs: 0.2,
      restartWithBiddingCpuMs: 0.33,
      currentMs: 0.25,
      arrivalCpuMs: 0.4,
      ownBytes: 0.5,
    },
    before: { failedReads: 2_000, failedSteps: 3, generator: { isOverloaded: true } },
  })
})

it('a build that is no better than the release misses the ratios that ask for a gain', () => {
  expect(compareEvenings(createEvening({}), createEvening({}), phone).missed).toEqual([
    "0.6 of release 0.8.0's CPU for bidding",
    "0.25 of release 0.8.0's time until 99% of the pages are current",
    "0.8 of release 0.8.0's peak memory",
  ])
})

it.each([
  [{ failedReads: 45 }, 'no failed read'],
  [{ failedSteps: 1 }, 'no bid or page that fails'],
  [{ generatorCpuMs: 58_000 }, 'a load generator that keeps up'],
  [{ lateP99Ms: 400 }, 'a load generator that keeps up'],
])('a restart with %o misses a target, and keeps its ratios', (restart, target) => {
  expect(compareEvenings(createEvening(restart), overloadedRelease, phone)).toMatchObject({
    passed: false,
    missed: [target],
    ratios: { currentMs: 0.25 },
  })
})

it.each([
  [{ cpuMs: 23_900, officeRequests: 0 }, []],
  [{ cpuMs: 24_100 }, ["0.6 of release 0.8.0's CPU for bidding"]],
  [{ postponements: 1 }, ['a last minute that ends on time']],
  [{ officeRequests: 1 }, ['no request from an idle office page']],
])('bidding with %o beside the office misses %o', (figures, missed) => {
  const before = createEvening({})
  const now = { ...before, phases: { ...before.phases, lastMinute: { ...minute, ...figures } } }
  expect(compareEvenings(now, overloadedRelease, phone).missed).toEqual(missed)
})

it('the short form names each missed ratio, and a generator that was late for either build', () => {
  const now = { ...createEvening({}), movedLots: 0 }
  expect(compareEndings(now, undefined).missed).toEqual([])
  expect(compareEndings(now, { ...overloadedRelease, movedLots: 0 }).missed).toEqual([
    "0.45 of the release's socketWrites",
    "0.4 of the release's closeCpuMs",
    'a load generator that keeps up',
  ])
})
