/**
 * An evening in a full room against one process: arrival, browsing, the last minute, a restart, the close and the invoices.
 *
 * Each guest has 20 cards near the screen and, every 30 s, opens one, bids and comes back. Most guests are replayed (replay.ts),
 * and their bids are timed. The baseline is the same evening with the server and the pages of an earlier release.
 */
import { fileURLToPath } from 'node:url'
import { mapValues, round, sumBy } from 'es-toolkit'
import { houseHttp } from '../../tests/support/bidder.ts'
import { hasChromium, openChromium } from '../../tests/support/browser.ts'
import { freePort } from '../../tests/support/ports.ts'
import { builtMain, removeFolder, root, startHouse, temporaryFolder } from '../../tests/support/processes.ts'
import { type Build, buildPages, withRelease } from '../baseline.ts'
import { Child } from '../child.ts'
import type { BenchOptions } from '../report.ts'
import { cpuMsOf, ownBytesOf } from '../usage.ts'
import { createClosingAuctions, createGala } from './gala.ts'
import type { Phase, Setting } from './guests.ts'
import { OpenOffice } from './office.ts'
import { measurePhone, openPhone, type PhoneFigures } from './phone.ts'
import type { Recovery, Traffic } from './traffic.ts'

/** The defaults admit 2,500 guests from one address. */
const env = { MARTILLO_REGISTRATIONS_BURST: '100000', MARTILLO_REGISTRATIONS_OF_ALL_BURST: '100000' }
/** A pause of the generator holds up all its guests, whose requests then reach the server in one burst. */
const generatorFlags = ['--max-old-space-size=6144', '--initial-old-space-size=4096']
/** The load generator is overloaded if it uses a larger share of a core, or sends later than this at p99. */
const generatorShareMax = 0.7
const lateMsMax = 50
/** Eleven pages of cards: the first, which all guests see, and one each for a guest and at least nine replayers. */
const lotsMin = 264
const memorySampleMs = 250
/** By default, a restart keeps every lot open for this long. */
const recoveryMsMax = 30_000

interface Comparison {
  /** Whether 20 office pages are open all evening. */
  readonly hasOffice: boolean
  /** The highest ratio to the baseline that meets each target. */
  readonly ratioTargets: readonly (readonly [keyof Costs, most: number, what: string])[]
}

/** By baseline. */
const comparisons: Readonly<Record<string, Comparison>> = {
  '0.7.0': { hasOffice: true, ratioTargets: [['biddingCpuMs', 1.1, 'CPU for bidding']] },
  '0.6.0': {
    hasOffice: false,
    ratioTargets: [
      ['restartCpuMs', 0.25, 'CPU for a restart'],
      ['currentMs', 0.25, 'time until 99% of the pages are current'],
      ['arrivalCpuMs', 0.5, 'CPU for an arrival'],
      ['ownBytes', 0.6, 'peak memory'],
    ],
  },
}

function findComparison(baseline: string): Comparison {
  if (Object.hasOwn(comparisons, baseline)) return comparisons[baseline] as Comparison
  throw new Error(`--baseline must be ${Object.keys(comparisons).join(' or ')}`)
}

interface PhaseFigures extends Traffic {
  readonly ms: number
  readonly cpuMs: number
  readonly generatorCpuMs: number
  /** The server's peak memory. */
  readonly ownBytes: number
  /** The HTTP requests of the office pages, while those are open. */
  readonly officeRequests?: number | undefined
  /** Present for the restart. */
  readonly recovery?: Recovery
}

interface Evening {
  readonly phases: Readonly<Record<Phase, PhaseFigures>>
  readonly phone?: PhoneFigures | undefined
  /** Auctions beside the sale that fell due before the restart. Without a failure, none may move. */
  readonly closes: { readonly ended: number; readonly moved: number }
}

/** The figures that are compared between two evenings. */
export interface Costs {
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

async function visitInChromium({ saleId, seconds, url }: Setting): Promise<PhoneFigures> {
  const browser = await openChromium()
  try {
    return await measurePhone(
      await openPhone(browser, url, saleId),
      `${url}/#/sale/${saleId}`,
      Math.min(seconds, 20) * 1_000,
    )
  } finally {
    await browser.close()
  }
}

/** Without `release`, it runs the current build, which a guest visits in Chromium too. */
export async function runEvening(
  size: Pick<Setting, 'guests' | 'lots' | 'seconds'>,
  hasOffice: boolean,
  release?: Build,
): Promise<Evening> {
  const { main, sources } = release ?? { main: builtMain(), sources: root }
  const dataDir = temporaryFolder()
  const port = await freePort()
  let house = await startHouse({ dataDir, env, main, port })
  let child: Child | undefined
  let office: OpenOffice | undefined

  async function measure(phase: Phase, first?: () => Promise<unknown>): Promise<PhaseFigures> {
    const readCpu = (pid: number | undefined): number => cpuMsOf([pid]) ?? Number.NaN
    const { pid } = house.process
    const sinceMs = performance.now()
    const server = readCpu(pid)
    const generator = readCpu(child?.pid)
    process.stderr.write(
      `room: ${size.guests} pages of ${release ? 'the release' : 'this build'}, ${phase}\n`,
    )

    const memory: number[] = []
    const sampleMemory = (): unknown => memory.push(ownBytesOf([pid]) ?? Number.NaN)
    const sampler = setInterval(sampleMemory, memorySampleMs).unref()
    await first?.()
    const traffic = await (child as Child).ask<Traffic>(phase)
    clearInterval(sampler)
    sampleMemory()

    const figures: PhaseFigures = {
      ...traffic,
      ms: Math.round(performance.now() - sinceMs),
      cpuMs: readCpu(pid) - server,
      generatorCpuMs: readCpu(child?.pid) - generator,
      ownBytes: Math.max(...memory),
      officeRequests: office?.takeRequestCount(),
    }
    process.stderr.write(`${JSON.stringify(figures)}\n`)
    return figures
  }

  try {
    const http = houseHttp(house.url, house.operatorToken(), 3)
    const setting = { ...size, sources, url: house.url, saleId: await createGala(http, size.lots) }
    const phone = release === undefined && hasChromium() ? await visitInChromium(setting) : undefined
    const file = fileURLToPath(new URL('guests.ts', import.meta.url))
    child = (await Child.start(file, [JSON.stringify(setting)], [...process.execArgv, ...generatorFlags]))[0]

    if (hasOffice) office = await OpenOffice.open(http, setting)
    const countCloses = await createClosingAuctions(http, 4_000 * size.seconds)
    const arrival = await measure('arrival')
    const browsing = await measure('browsing')
    const lastMinute = await measure('lastMinute')
    const closes = await countCloses()

    await house.stop('SIGKILL')
    house = await startHouse({ dataDir, env, main, port })
    const restart = await measure('restart')

    const sale = `/sales/${setting.saleId}`
    const close = await measure('close', () => http.send('POST', `${sale}/close`, { reason: 'Time is up' }))
    const invoices = await measure('invoices', () => http.send('POST', `${sale}/invoices`))
    return { phases: { arrival, browsing, lastMinute, restart, close, invoices }, phone, closes }
  } finally {
    child?.stop()
    await office?.close()
    await house.stop('SIGKILL')
    removeFolder(dataDir)
  }
}

function judgePhone({ phases, phone }: Evening): readonly (string | false)[] {
  if (phone === undefined) return ['a check in Chromium, which is not installed']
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

export async function room({ baseline = '0.7.0', guests = 5_000, lots = 3_000, seconds = 60 }: BenchOptions) {
  if (guests < 100 || lots < lotsMin)
    throw new Error(`the room needs at least 100 guests and ${lotsMin} lots`)

  const size = { guests, lots, seconds }
  const { hasOffice } = findComparison(baseline)
  const now = await runEvening(size, hasOffice)
  const before = await withRelease(baseline, (release) => {
    if (hasOffice) buildPages(release)
    return runEvening(size, hasOffice, release)
  })
  return { ...size, baseline, ...compareEvenings(now, before, baseline) }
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

  // The other phases report no times, so a late generator does not distort them.
  const timed = [lastMinute, restart]
  const share = round(Math.max(...timed.map(({ generatorCpuMs, ms }) => generatorCpuMs / ms)), 2)
  const lateP99Ms = Math.max(...timed.map((one) => one.lateP99Ms))

  return {
    costs,
    failedReads: sumBy(all, ({ failedReads }) => failedReads),
    failedSteps: sumBy(all, ({ failedSteps }) => failedSteps),
    generator: { share, lateP99Ms, isOverloaded: share > generatorShareMax || lateP99Ms > lateMsMax },
    ...evening,
  }
}

export function compareEvenings(current: Evening, released: Evening, baseline: string) {
  const now = summarise(current)
  const before = summarise(released)
  const ratios = mapValues(now.costs, (cost, name) => round(cost / before.costs[name], 2))

  const missed = [
    ...findComparison(baseline).ratioTargets.map(
      ([name, most, what]) =>
        now.costs[name] > most * before.costs[name] && `${most} of release ${baseline}'s ${what}`,
    ),
    now.failedReads > 0 && 'no failed read',
    now.failedSteps > 0 && 'no bid or page that fails',
    now.costs.currentMs > recoveryMsMax && '99% of the pages current before an extended lot closes',
    now.closes.moved > 0 && 'no close that moves without a failure',
    now.generator.isOverloaded && 'a load generator that keeps up',
    Boolean(current.phases.lastMinute.officeRequests) && 'no request from an idle office page',
    ...judgePhone(current),
  ].filter((target) => target !== false)
  return { passed: missed.length === 0, ratios, missed, now, before }
}
