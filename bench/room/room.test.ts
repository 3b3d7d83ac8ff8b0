import { expect, it } from 'vitest'
import { judgeRoom } from './room.ts'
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
  bidsBeforeHello: 0,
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
    movedLots: 0,
    closes: { ended: 5, moved: 0 },
  }
}

const overloadedRelease = createEvening(
  { cpuMs: 90_000, ownBytes: 2 ** 29, failedReads: 2_000, failedSteps: 3, lateP99Ms: 500 },
  { arrivalCpuMs: 50_000, biddingCpuMs: 40_000, currentMs: 40_000 },
)

it.each([
  [{ failedReads: 45 }, 'no failed read'],
  [{ failedSteps: 1 }, 'no bid or page that fails'],
  [{ generatorCpuMs: 58_000 }, 'a load generator that keeps up'],
  [{ lateP99Ms: 400 }, 'a load generator that keeps up'],
])('a restart with %o fails', (restart, target) => {
  expect(judgeRoom(createEvening(restart), phone)).toMatchObject({ passed: false, missed: [target] })
})

it.each([
  [{ officeRequests: 0 }, []],
  [{ postponements: 1 }, ['a last minute that ends on time']],
  [{ officeRequests: 1 }, ['no request from an idle office page']],
])('bidding with %o beside the office misses %o', (figures, missed) => {
  const before = createEvening({})
  const now = { ...before, phases: { ...before.phases, lastMinute: { ...minute, ...figures } } }
  expect(judgeRoom(now, phone).missed).toEqual(missed)
})

it('the short form compares medians, and holds only a late generator of the release against a run', () => {
  const runs = [90_000, 10_000, 20_000].map((currentMs) => createEvening({}, { currentMs }))
  expect(compareEndings(runs, [])).toMatchObject({ passed: true, now: { costs: { currentMs: 20_000 } } })
  expect(compareEndings(runs, [overloadedRelease])).toMatchObject({
    ratios: { currentMs: 0.5, arrivalCpuMs: 0.4, ownBytes: 0.5 },
    missed: ['a load generator that keeps up'],
  })
})

it('the short form fails if a close moved before the failure, in any round', () => {
  const runs = [0, 0, 3].map((movedLots) => ({ ...createEvening({}), movedLots }))
  expect(compareEndings(runs, [])).toMatchObject({ passed: false, movedLots: 3 })
})
