/**
 * Plays an evening in a full room against one process, and measures each phase.
 *
 *   arrival ─► browsing ─► the close is set ─► early bids ─► last minute ─► restart ─► close ─► invoices
 *
 * Each guest has 20 cards near the screen and, every 30 s, opens one, bids and comes back. Most guests are replayed (replay.ts),
 * and their bids are timed.
 */
import { join } from 'node:path'
import { pick } from 'es-toolkit'
import type { HouseHttp } from '../../clients/core/index.ts'
import { houseHttp } from '../../tests/support/bidder.ts'
import { freePort } from '../../tests/support/ports.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../../tests/support/processes.ts'
import type { Build } from '../baseline.ts'
import { Child } from '../child.ts'
import { copyOldHouse } from '../old-house/folders.ts'
import { customerCount } from '../old-house/trade.ts'
import type { BenchOptions } from '../report.ts'
import { cpuMsOf, lowerPriority, ownBytesOf } from '../usage.ts'
import { ClosePlan, marginMs } from './close-plan.ts'
import { createClosingAuctions, createGala, readLots, roomLimits } from './gala.ts'
import type { Phase, Setting } from './guests.ts'
import { OpenOffice } from './office.ts'
import { startProfile } from './profiler.ts'
import type { Recovery, Traffic } from './traffic.ts'

const tlsFiles = pick(process.env, ['MARTILLO_SERVER_TLS_CERT', 'MARTILLO_SERVER_TLS_KEY'])
export const hasTls = 'MARTILLO_SERVER_TLS_CERT' in tlsFiles
/** A pause of the generator holds up all its guests, whose requests then reach the server in one burst. */
const generatorFlags = ['--max-old-space-size=6144', '--initial-old-space-size=4096']
/** Eleven pages of cards: the first, which all guests see, and one each for a guest and at least nine replayers. */
const lotsMin = 264
const guestsMin = 100
const memorySampleMs = 250
/**
 * Every customer has bought within this many weekly sales. Their books still fit the cache of earlier releases, which a
 * much older house would overflow, so that a comparison would show little else.
 */
const weeksDefault = 33
const returningShare = 0.2
/** Longer than the default, so that a slow recovery is measured to its end, and without the work of the close. */
const longRecoveryMs = 300_000
/** The time for the pages to learn of the new close, and for the early bids' last responses. */
const estimateSettlingMs = (guests: number): number => 8_000 + 1.5 * guests
/** Enough bids for V8 to compile their path. */
const warmUpSeconds = 5

export interface RoomSize extends Pick<Setting, 'guests' | 'lots' | 'seconds' | 'returning'> {
  /** The finished sales in the house. */
  readonly weeks: number
}

export function readRoomSize({
  guests = 5_000,
  lots = 3_000,
  seconds = 60,
  pastSales: weeks = weeksDefault,
}: BenchOptions): RoomSize {
  if (guests < guestsMin || lots < lotsMin)
    throw new Error(`the room needs at least ${guestsMin} guests and ${lotsMin} lots`)

  const returning = weeks === 0 ? 0 : Math.min(customerCount, Math.round(returningShare * guests))
  return { guests, lots, seconds, weeks, returning }
}

export interface RoomOrder {
  readonly size: RoomSize
  readonly build: Build
  /** The release that wrote the old house. Both sides of a comparison open a copy of the same folder. */
  readonly writer: Build
  /** A folder for the server's CPU profile of each phase. */
  readonly profile?: string | undefined
}

export interface PhaseFigures extends Traffic {
  readonly ms: number
  readonly cpuMs: number
  readonly generatorCpuMs: number
  /** The server's peak memory. */
  readonly ownBytes: number
  /** The reads of state that clients caused. Releases up to 0.8.0 do not count them. */
  readonly stateReads?: number | undefined
  /** The HTTP requests of the office pages, while those are open. */
  readonly officeRequests?: number | undefined
  /** Present for the restart. */
  readonly recovery?: Recovery
  /** Present for the last minute: how often the room was so late that the close had to move. */
  readonly postponements?: number
}

export interface Evening {
  readonly phases: Readonly<Record<Exclude<Phase, 'seating' | 'settling'>, PhaseFigures>>
  /** Auctions beside the sale that fell due before the restart. Without a failure, none may move. */
  readonly closes: { readonly ended: number; readonly moved: number }
}

export interface Ending {
  readonly phases: Pick<Evening['phases'], 'arrival' | 'lastMinute' | 'restart' | 'close'>
  /** Lots that were extended for a failure before there was one. */
  readonly movedLots: number
}

/** The processes of one room. Call `open` first, and `close` in any case. */
class RoomRig {
  readonly #order: RoomOrder
  readonly #hasOffice: boolean
  readonly #dataDir = temporaryFolder()
  #port = 0
  #inspectorPort = 0
  #house: House | undefined
  #guests: Child | undefined
  #office: OpenOffice | undefined

  constructor(order: RoomOrder, hasOffice = false) {
    this.#hasOffice = hasOffice
    this.#order = order
  }

  get http(): HouseHttp {
    const house = this.#house as House
    return houseHttp(house.url, house.operatorToken(), 3)
  }

  async open(earlySeconds: number): Promise<Setting> {
    const { build, size, writer } = this.#order
    if (size.weeks > 0) await copyOldHouse({ kind: 'sales', weeks: size.weeks, writer }, this.#dataDir)
    this.#port = await freePort()
    this.#inspectorPort = await freePort()
    const { operatorToken, url } = await this.restart()
    await this.http.send('POST', '/house', { features: true, reason: 'A new release' })

    const saleId = await createGala(this.http, size.lots)
    const setting = {
      ...size,
      earlySeconds,
      saleId,
      url,
      sources: build.sources,
      operatorToken: operatorToken(),
    }
    const file = join(import.meta.dirname, 'guests.ts')
    const [guests] = await Child.start(
      file,
      [JSON.stringify(setting)],
      [...process.execArgv, ...generatorFlags],
    )
    this.#guests = guests
    return setting
  }

  async lengthenExtension(recoveryMs = longRecoveryMs): Promise<void> {
    await this.http.send('POST', '/house', { recoveryMs, reason: 'A large room' })
  }

  async openOffice(setting: Setting): Promise<void> {
    this.#office = await OpenOffice.open(this.http, setting)
  }

  /** Kills the server if it runs, and starts it. */
  async restart(): Promise<House> {
    const { build, profile } = this.#order
    const env = {
      ...roomLimits,
      ...tlsFiles,
      ...(profile && { NODE_OPTIONS: `--inspect=127.0.0.1:${this.#inspectorPort}` }),
    }
    await this.#house?.stop('SIGKILL')
    this.#house = await startHouse({ dataDir: this.#dataDir, env, main: build.main, port: this.#port })
    // Real guests have their own CPUs. Beside office pages, the server must not yield to their browser as well.
    if (!this.#hasOffice) lowerPriority(this.#house.process.pid as number)
    return this.#house
  }

  /** Sets the close, and lets the guests bid until a few seconds before it. */
  async bidUntilClose({ earlySeconds, guests, saleId, seconds }: Setting) {
    const plan = new ClosePlan(this.http, saleId)
    try {
      const leadMs = estimateSettlingMs(guests) + 1_000 * earlySeconds
      await this.measure('settling', () => plan.setClose(leadMs, 1_000 * seconds))
      const earlyBids = await this.measure('earlyBids')
      await plan.waitForLastMinute()
      const lastMinute = await this.measure('lastMinute')
      return { earlyBids, lastMinute: { ...lastMinute, postponements: plan.postponements } }
    } finally {
      plan.stop()
    }
  }

  async measure(phase: Phase, first?: () => Promise<unknown>): Promise<PhaseFigures> {
    const { build, profile, size } = this.#order
    const guests = this.#guests as Child
    const { pid } = (this.#house as House).process
    process.stderr.write(`room: ${size.guests} pages of version ${build.version}, ${phase}\n`)
    const endProfile = profile
      ? await startProfile(this.#inspectorPort, join(profile, `${build.version}-${phase}.cpuprofile`))
      : undefined

    const readCpu = (of: number | undefined): number => cpuMsOf([of]) ?? Number.NaN
    // A restarted server begins at zero, and its crowd would keep this request waiting.
    const readsBefore = phase === 'restart' ? 0 : await this.#countStateReads()
    const sinceMs = performance.now()
    const server = readCpu(pid)
    const generator = readCpu(guests.pid)
    const memory: number[] = []
    const sampleMemory = (): unknown => memory.push(ownBytesOf([pid]) ?? Number.NaN)
    const sampler = setInterval(sampleMemory, memorySampleMs).unref()

    await first?.()
    const traffic = await guests.ask<Traffic>(phase)
    clearInterval(sampler)
    sampleMemory()

    const figures: PhaseFigures = {
      ...traffic,
      ms: Math.round(performance.now() - sinceMs),
      cpuMs: readCpu(pid) - server,
      generatorCpuMs: readCpu(guests.pid) - generator,
      ownBytes: Math.max(...memory),
      officeRequests: this.#office?.takeRequestCount(),
      stateReads: (await this.#countStateReads()) - readsBefore || undefined,
    }
    process.stderr.write(`${JSON.stringify(figures)}\n`)
    await endProfile?.()
    return figures
  }

  async #countStateReads(): Promise<number> {
    const { text } = await this.http.exchange('GET', '/metrics')
    return Number(/^martillo_server_state_reads_total\S* (\d+)/m.exec(text)?.[1] ?? 0)
  }

  /** Lets the server run for only 25 ms in every 100, until the returned function is called. */
  throttle(): () => void {
    const { process: server } = this.#house as House
    let step = 0
    const timer = setInterval(() => server.kill(step++ % 4 === 0 ? 'SIGCONT' : 'SIGSTOP'), 25).unref()
    return () => {
      clearInterval(timer)
      server.kill('SIGCONT')
    }
  }

  /** Counts the lots that were extended for a failure, among the first 100. Reading all could take until the close. */
  async countMovedLots({ saleId }: Setting): Promise<number> {
    const { lots } = await this.http.lots(saleId, { limit: 100 })
    return lots.filter(({ extendedByOutage }) => extendedByOutage).length
  }

  async close(): Promise<void> {
    this.#guests?.stop()
    await this.#office?.close()
    await this.#house?.stop('SIGKILL')
    removeFolder(this.#dataDir)
  }
}

/** Twenty office pages are open all evening. */
export async function playEvening(order: RoomOrder): Promise<Evening> {
  const { seconds } = order.size
  const rig = new RoomRig(order, true)
  try {
    const setting = await rig.open(Math.min(seconds, 30))
    const { http } = rig
    await rig.lengthenExtension()
    await rig.openOffice(setting)

    const countCloses = await createClosingAuctions(http, 4_000 * seconds)
    const arrival = await rig.measure('arrival')
    const browsing = await rig.measure('browsing')
    const { earlyBids, lastMinute } = await rig.bidUntilClose(setting)
    const closes = await countCloses()

    await rig.restart()
    const restart = await rig.measure('restart')

    const sale = `/sales/${setting.saleId}`
    const close = await rig.measure('close', () =>
      http.send('POST', `${sale}/close`, { reason: 'Time is up' }),
    )
    const invoices = await rig.measure('invoices', () => http.send('POST', `${sale}/invoices`))
    return { phases: { arrival, browsing, earlyBids, lastMinute, restart, close, invoices }, closes }
  } finally {
    await rig.close()
  }
}

/** Plays only the last minute, the restart and the close. */
export async function playEnding(order: RoomOrder): Promise<Ending> {
  // A board ticks faster near a close, so a long extension would spare the server some work.
  const recoveryMs = 1_000 * order.size.seconds + marginMs
  const rig = new RoomRig(order)
  try {
    const setting = await rig.open(warmUpSeconds)
    await rig.lengthenExtension(recoveryMs)
    const arrival = await rig.measure('seating')
    const { lastMinute } = await rig.bidUntilClose(setting)
    const movedLots = await rig.countMovedLots(setting)

    await rig.restart()
    const plan = new ClosePlan(rig.http, setting.saleId)
    plan.guard(Date.now() + recoveryMs)
    const restart = await rig.measure('restart').finally(() => plan.stop())

    const close = await rig.measure('close', () =>
      rig.http.send('POST', `/sales/${setting.saleId}/close`, { reason: 'Time is up' }),
    )
    return { phases: { arrival, lastMinute, restart, close }, movedLots }
  } finally {
    await rig.close()
  }
}

/** Restarts the server on a quarter of a core, with the default extension, and lets the lots close by themselves. */
export async function playSlowRestart(order: RoomOrder) {
  const rig = new RoomRig(order)
  try {
    const setting = await rig.open(0)
    await rig.measure('seating')
    await rig.bidUntilClose(setting)
    const movedLots = await rig.countMovedLots(setting)

    await rig.restart()
    const restartedAt = Date.now()
    const release = rig.throttle()
    const restart = await rig.measure('restart').finally(release)
    await rig.measure('close')

    const closes = (await readLots(rig.http, setting.saleId)).map(({ closesAt }) => closesAt)
    return { restart, movedLots, firstCloseMs: Math.min(...closes) - restartedAt }
  } finally {
    await rig.close()
  }
}
