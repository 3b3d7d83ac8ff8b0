/** Compares an evening in a full room (evening.ts) with the same evening on the server and the pages of an earlier release. */
import { mapValues, round, sumBy } from 'es-toolkit'
import { recoveryMsDefault } from '../../protocol/auctions/recovery.ts'
import { houseHttp } from '../../tests/support/bidder.ts'
import { openChromium } from '../../tests/support/browser.ts'
import { removeFolder, startHouse, temporaryFolder } from '../../tests/support/processes.ts'
import { buildPages, describeCurrentBuild, prepareRelease } from '../baseline.ts'
import type { BenchOptions } from '../report.ts'
import { type Evening, type PhaseFigures, playEvening, type RoomSize, readRoomSize } from './evening.ts'
import { createGala } from './gala.ts'
import { measurePhone, openPhone, type PhoneFigures } from './phone.ts'

export const release = '0.8.0'
/** The load generator is overloaded if it uses a larger share of a core, or sends later than this at p99. */
const generatorShareMax = 0.7
const lateMsMax = 50

/** The highest ratio to the release that meets each target. */
const ratioTargets: readonly (readonly [keyof Costs, most: number, what: string])[] = [
  ['arrivalCpuMs', 1, 'CPU for an arrival'],
  ['biddingCpuMs', 0.6, 'CPU for bidding'],
  ['currentMs', 0.25, 'time until 99% of the pages are current'],
  ['ownBytes', 0.8, 'peak memory'],
]

/** The figures that are compared between two evenings. */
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
  const { baseline = release, profile } = options
  if (baseline !== release && baseline !== 'none') throw new Error(`--baseline must be ${release} or none`)
  const size = readRoomSize(options)
  const writer = prepareRelease(release)
  const order = { size, writer, profile, build: describeCurrentBuild() }

  if (baseline === 'none') {
    const now = summarise(await playEvening(order, true))
    const missed = judgeEvening(now).filter((target) => target !== false)
    return { ...size, passed: missed.length === 0, missed, now }
  }

  buildPages(writer)
  const phone = await visitInChromium(size)
  const now = await playEvening(order, true)
  const before = await playEvening({ ...order, build: writer }, true)
  return { ...size, baseline, ...compareEvenings(now, before, phone) }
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

/** The targets that need no comparison. */
const judgeEvening = (now: ReturnType<typeof summarise>): readonly (string | false)[] => [
  now.failedReads > 0 && 'no failed read',
  now.failedSteps > 0 && 'no bid or page that fails',
  now.costs.currentMs > recoveryMsDefault && '99% of the pages current before an extended lot closes',
  now.closes.moved > 0 && 'no close that moves without a failure',
  now.generator.isOverloaded && 'a load generator that keeps up',
  Boolean(now.phases.lastMinute.postponements) && 'a last minute that ends on time',
  Boolean(now.phases.lastMinute.officeRequests) && 'no request from an idle office page',
]

export function compareEvenings(current: Evening, released: Evening, phone: PhoneFigures) {
  const now = { ...summarise(current), phone }
  const before = summarise(released)
  const ratios = mapValues(now.costs, (cost, name) => round(cost / before.costs[name], 2))

  const missed = [
    ...ratioTargets.map(
      ([name, most, what]) =>
        now.costs[name] > most * before.costs[name] && `${most} of release ${release}'s ${what}`,
    ),
    ...judgeEvening(now),
    ...judgePhone(current, phone),
  ].filter((target) => target !== false)
  return { passed: missed.length === 0, ratios, missed, now, before }
}
