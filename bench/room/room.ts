/**
 * An evening in a full room against one process: arrival, browsing, the last minute, a restart, the close and the invoices.
 *
 * Each guest has 20 cards near the screen and, every 30 s, opens one, bids and comes back. The baseline is the same bids
 * and watches from bare sockets. Most guests are replayed (replay.ts), and their bids are timed. A run in which the load
 * generator falls behind is reported as invalid.
 */
import { fileURLToPath } from 'node:url'
import { sum } from 'es-toolkit'
import { houseHttp } from '../../tests/support/bidder.ts'
import { hasChromium, openChromium } from '../../tests/support/browser.ts'
import { freePort } from '../../tests/support/ports.ts'
import { removeFolder, startHouse, temporaryFolder } from '../../tests/support/processes.ts'
import { Child } from '../child.ts'
import type { BenchOptions } from '../report.ts'
import { cpuMsOf, ownBytesOf } from '../usage.ts'
import { createClosingAuctions, createGala } from './gala.ts'
import type { Phase, Setting } from './guests.ts'
import { measurePhone, openPhone, type PhoneFigures } from './phone.ts'
import type { Recovery, Traffic } from './traffic.ts'

/** The defaults admit 2,500 guests from one address. */
const env = { MARTILLO_REGISTRATIONS_BURST: '100000', MARTILLO_REGISTRATIONS_OF_ALL_BURST: '100000' }
/** A pause of the generator holds up all its guests, whose requests then reach the server in one burst. */
const generatorFlags = ['--max-old-space-size=6144', '--initial-old-space-size=4096']
/** A run is invalid if the load generator uses a larger share of a core, or sends later than this at p99. */
const generatorShareMax = 0.7
const lateMsMax = 50
/** Eleven pages of cards: the first, which all guests see, and one each for a guest and at least nine replayers. */
const lotsMin = 264
const memorySampleMs = 250
/** By default, a restart keeps every lot open for this long. */
const recoveryMsMax = 30_000

interface PhaseFigures extends Traffic {
  readonly ms: number
  readonly cpuMs: number
  readonly generatorCpuMs: number
  /** The server's peak memory. */
  readonly ownBytes: number
  /** Present for the restart. */
  readonly recovery?: Recovery
}

interface Evening {
  readonly phases: Partial<Record<Phase, PhaseFigures>>
  readonly lastMinute: PhaseFigures
  readonly phone?: PhoneFigures | undefined
  /** Auctions beside the sale that fell due before the restart. Without a failure, none may move. */
  readonly closes?: { readonly ended: number; readonly moved: number }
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

/** Unless `isWhole`, it ends after the last minute. */
export async function runEvening(size: Omit<Setting, 'url' | 'saleId'>, isWhole = false): Promise<Evening> {
  const dataDir = temporaryFolder()
  const port = await freePort()
  let house = await startHouse({ dataDir, env, port })
  let child: Child | undefined
  const phases: Evening['phases'] = {}
  async function measure(phase: Phase, first?: () => Promise<unknown>): Promise<PhaseFigures> {
    const readCpu = (pid: number | undefined): number => cpuMsOf([pid]) ?? Number.NaN
    const { pid } = house.process
    const sinceMs = performance.now()
    const server = readCpu(pid)
    const generator = readCpu(child?.pid)
    process.stderr.write(`room: ${size.guests} ${size.isBare ? 'bare sockets' : 'pages'}, ${phase}\n`)

    const memory: number[] = []
    const sampleMemory = (): unknown => memory.push(ownBytesOf([pid]) ?? Number.NaN)
    const sampler = setInterval(sampleMemory, memorySampleMs).unref()
    await first?.()
    const traffic = await (child as Child).ask<Traffic>(phase)
    clearInterval(sampler)
    sampleMemory()

    phases[phase] = {
      ...traffic,
      ms: Math.round(performance.now() - sinceMs),
      cpuMs: readCpu(pid) - server,
      generatorCpuMs: readCpu(child?.pid) - generator,
      ownBytes: Math.max(...memory),
    }
    return phases[phase]
  }
  try {
    const http = houseHttp(house.url, house.operatorToken(), 3)
    const setting = { ...size, url: house.url, saleId: await createGala(http, size.lots) }
    const phone = isWhole && hasChromium() ? await visitInChromium(setting) : undefined
    const file = fileURLToPath(new URL('guests.ts', import.meta.url))
    child = (await Child.start(file, [JSON.stringify(setting)], [...process.execArgv, ...generatorFlags]))[0]
    const countCloses = await createClosingAuctions(http, isWhole ? 4_000 * size.seconds : 0)
    await measure('arrival')
    await measure('browsing')
    const lastMinute = await measure('lastMinute')
    const closes = await countCloses()
    if (isWhole) {
      await house.stop('SIGKILL')
      house = await startHouse({ dataDir, env, port })
      await measure('restart')
      await measure('close', () =>
        http.send('POST', `/sales/${setting.saleId}/close`, { reason: 'Time is up' }),
      )
      await measure('invoices', () => http.send('POST', `/sales/${setting.saleId}/invoices`))
    }
    return { phases, lastMinute, phone, closes }
  } finally {
    child?.stop()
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

export async function room({ guests = 5_000, lots = 3_000, seconds = 60 }: BenchOptions) {
  if (guests < 100 || lots < lotsMin)
    throw new Error(`the room needs at least 100 guests and ${lotsMin} lots`)
  const size = { guests, lots, seconds, isBare: false }
  const bare = (await runEvening({ ...size, isBare: true })).lastMinute
  const tenth = (await runEvening({ ...size, guests: Math.round(guests / 10) })).lastMinute
  return { guests, lots, seconds, ...compareEvenings(await runEvening(size, true), bare, tenth) }
}

/** Returns an error message if the load generator was overloaded, which makes the run invalid. */
function judgeGenerator(name: string, { generatorCpuMs, lateP99Ms, ms }: PhaseFigures): readonly string[] {
  const share = Math.round((100 * generatorCpuMs) / ms)
  return share > 100 * generatorShareMax || lateP99Ms > lateMsMax
    ? [
        `invalid: for the ${name}, the load generator used ${share}% of a core and was ${lateP99Ms} ms late at p99`,
      ]
    : []
}

export function compareEvenings(evening: Evening, bare: PhaseFigures, tenth: PhaseFigures) {
  const { closes, lastMinute: pages, phases, phone } = evening
  const invalid = [...judgeGenerator('pages', pages), ...judgeGenerator('bare sockets', bare)]
  if (invalid.length > 0) return { passed: false, missed: invalid, closes, bare, pages, phases }
  const divide = (a: number, b: number): number => Math.round((100 * a) / b) / 100
  const ratios = {
    cpu: divide(pages.cpuMs, bare.cpuMs),
    bytes: divide(pages.bytes, bare.bytes),
    bidP99: divide(pages.bidP99Ms, bare.bidP99Ms),
    tenTimes: divide(pages.cpuMs, tenth.cpuMs),
  }
  const ownBytes = Math.max(...Object.values(phases).map((one) => one.ownBytes))
  const failedReads = sum(Object.values(phases).map((one) => one.failedReads))
  const recovery = phases.restart?.recovery
  const missed = [
    failedReads > 0 && 'no failed read',
    (recovery?.failedVisits ?? 0) > 0 && 'no bid that the restart makes fail',
    (recovery?.current.p99Ms ?? 0) > recoveryMsMax &&
      '99% of the pages current before an extended lot closes',
    (closes?.moved ?? 0) > 0 && 'no close that moves without a failure',
    ratios.cpu > 2 && 'at most twice the CPU of bare sockets',
    ratios.bytes > 2 && 'at most twice the bytes of bare sockets',
    ratios.bidP99 > 2 && 'at most twice the bid p99 of bare sockets',
    ratios.tenTimes > 10 && 'at most ten times the CPU for ten times the guests',
    ownBytes >= 2 ** 30 && 'a server under 1 GiB',
    ...judgePhone(evening),
  ].filter((target) => target !== false)
  return {
    passed: missed.length === 0,
    ratios,
    ownBytes,
    failedReads,
    closes,
    missed,
    phone,
    bare,
    pages,
    phases,
  }
}
