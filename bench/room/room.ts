/** Benchmark: an evening in a full room (evening.ts), and what a phone downloads there. */
import { round, sumBy } from 'es-toolkit'
import { houseHttp } from '../../tests/support/bidder.ts'
import { openChromium } from '../../tests/support/browser.ts'
import { removeFolder, startHouse, temporaryFolder } from '../../tests/support/processes.ts'
import { lastRelease } from '../../tests/support/releases.ts'
import { describeCurrentBuild, prepareRelease } from '../baseline.ts'
import type { BenchOptions } from '../report.ts'
import { type Evening, type PhaseFigures, playEvening, type RoomSize, readRoomSize } from './evening.ts'
import { createGala } from './gala.ts'
import { measurePhone, openPhone, type PhoneFigures } from './phone.ts'

/** The load generator is overloaded if it uses a larger share of a core, or sends later than this at p99. */
const generatorShareMax = 0.7
const lateMsMax = 50

interface Costs {
  readonly arrivalCpuMs: number
  readonly biddingCpuMs: number
  readonly bidP99Ms: number
  /** The guests bid after the restart as they did before it. */
  readonly restartWithBiddingCpuMs: number
  /** What the restart added to the CPU time of that bidding. */
  readonly restartCpuMs: number
  /** From the restart until 99% of the pages were current. */
  readonly currentMs: number
  readonly ownBytes: number
}

/** The visit has its own server, because its bid would fix the room's close. */
async function visitInChromium({ lots, seconds }: RoomSize): Promise<PhoneFigures> {
  const browser = await openChromium()
  const { dataDir, operatorToken, stop, url } = await startHouse({ dataDir: temporaryFolder() })
  try {
    const saleId = await createGala(houseHttp(url, operatorToken(), 3), lots)
    const page = await openPhone(browser, url, saleId)
    return await measurePhone(page, `${url}/#/sale/${saleId}`, Math.min(seconds, 20) * 1_000)
  } finally {
    await browser.close()
    await stop('SIGKILL')
    removeFolder(dataDir)
  }
}

function judgePhone({ phases }: Evening, phone: PhoneFigures): readonly (string | false)[] {
  const unplayed = phone.requests.filter(
    (kind) => !Object.values(phases).some(({ requests }) => kind in requests),
  )
  return [
    phone.firstVisitBytes > 800_000 && 'a first visit of at most 800 kB',
    phone.returnBytes > 40_000 && 'a return to the catalogue of at most 40 kB',
    phone.idleRequests > 0 && 'no request while idle',
    unplayed.length > 0 && `guests that also request ${unplayed.join(', ')}, as Chromium does`,
  ]
}

export async function room(options: BenchOptions) {
  const size = readRoomSize(options)
  const build = describeCurrentBuild()
  const writer = prepareRelease(lastRelease().version)
  const phone = await visitInChromium(size)
  const evening = await playEvening({ size, build, writer, profile: options.profile })
  return { ...size, ...judgeRoom(evening, phone) }
}

export function judgeGenerator(phases: readonly PhaseFigures[]) {
  const share = round(Math.max(...phases.map(({ generatorCpuMs, ms }) => generatorCpuMs / ms)), 2)
  const lateP99Ms = Math.max(...phases.map((one) => one.lateP99Ms))
  return { share, lateP99Ms, isOverloaded: share > generatorShareMax || lateP99Ms > lateMsMax }
}

function summarise(evening: Evening) {
  const { arrival, lastMinute, restart } = evening.phases
  const all = Object.values(evening.phases)
  const costs: Costs = {
    arrivalCpuMs: arrival.cpuMs,
    biddingCpuMs: lastMinute.cpuMs,
    bidP99Ms: lastMinute.bidP99Ms,
    restartWithBiddingCpuMs: restart.cpuMs,
    restartCpuMs: restart.cpuMs - lastMinute.cpuMs,
    currentMs: restart.recovery?.current.p99Ms ?? Number.NaN,
    ownBytes: Math.max(...all.map(({ ownBytes }) => ownBytes)),
  }

  return {
    costs,
    failedReads: sumBy(all, ({ failedReads }) => failedReads),
    failedSteps: sumBy(all, ({ failedSteps }) => failedSteps),
    // The other phases report no times, so a late generator does not distort them.
    generator: judgeGenerator([lastMinute, restart]),
    ...evening,
  }
}

const judgeEvening = (now: ReturnType<typeof summarise>): readonly (string | false)[] => [
  now.failedReads > 0 && 'no failed read',
  now.failedSteps > 0 && 'no bid or page that fails',
  now.closes.moved > 0 && 'no close that moves without a failure',
  now.generator.isOverloaded && 'a load generator that keeps up',
  Boolean(now.phases.lastMinute.postponements) && 'a last minute that ends on time',
  Boolean(now.phases.lastMinute.officeRequests) && 'no request from an idle office page',
]

export function judgeRoom(evening: Evening, phone: PhoneFigures) {
  const now = { ...summarise(evening), phone }
  const missed = [...judgeEvening(now), ...judgePhone(evening, phone)].filter((target) => target !== false)
  return { passed: missed.length === 0, missed, now }
}
