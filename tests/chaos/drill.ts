/**
 * The framework of the chaos tests ("drills"): start a deployment, inject a fault while bidders bid on
 * closing auctions, then audit.
 *
 * A drill passes only if the audit is clean, all nodes have the same state, and its own limits are met.
 * Anything that it could not do on this machine is reported.
 */

import { cpus, loadavg } from 'node:os'
import { partition } from 'es-toolkit'
import type { Random } from '../../lib/runtime/random.ts'
import { type ClusterOptions, TestCluster } from '../support/cluster.ts'
import { audit, type Verdict } from './audit.ts'
import { Load, pause } from './load.ts'
import type { Finding, Outage } from './record.ts'

export interface DrillOptions {
  readonly runs: number | undefined
  readonly minutes: number | undefined
  /** The size of the seeded data, for drills that use it. */
  readonly auctions?: number | undefined
  readonly events?: number | undefined
  /** The number of clients, for drills that accept it. */
  readonly clients?: number | undefined
  /** The number of lots to sell and deliver, for after-sale drills. */
  readonly orders?: number | undefined
  /** The number of processes for each after-sale service. */
  readonly processes?: number | undefined
  /** The bus between the after-sale services. */
  readonly bus?: 'amqp' | 'pulsar' | 'direct' | undefined
  /** The number of sealed bids. */
  readonly bids?: number | undefined
  /** A folder that caches the seeded data between runs. Default: no cache. */
  readonly pastFolder?: string | undefined
  /** The release to run instead of the current build, for drills that accept it. */
  readonly release?: string | undefined
  /** The kinds of failure that `last-second` causes. Default: all. */
  readonly failures?: readonly string[] | undefined
  readonly seed: number
  /** Receives progress messages. */
  readonly note: (text: string) => void
  /** Aborts the drill and stops its processes. A timeout (`AbortSignal.timeout`) counts as a failure. */
  readonly signal: AbortSignal
}

/** A distribution in ms. */
export interface Spread {
  readonly count: number
  readonly p50: number
  readonly p99: number
  readonly max: number
}

export interface DrillReport {
  readonly drill: string
  readonly passed: boolean
  readonly seed: number
  readonly counts: Readonly<Record<string, number>>
  /** Rare events of the state nodes, as their metrics counted them since each was last started. */
  readonly rare?: Readonly<Record<string, number>>
  /** Distributions in ms, by name. */
  readonly gapsMs?: Readonly<Record<string, Spread>>
  /** The limits that were missed, each with the measured value. */
  readonly missed: readonly string[]
  /** The machine's load, because timings from a busy machine prove nothing. */
  readonly machine?: { readonly cpus: number; readonly loadAverage: number }
  /** The parts that were skipped because this machine does not allow them. */
  readonly leftOut?: readonly string[]
  readonly findings: readonly Finding[]
  /** Where logs and data are, after a failure. */
  readonly folder?: string
  /** After a failure: the last warnings and errors of each process. */
  readonly logs?: readonly string[]
}

export interface Drill {
  readonly name: string
  /** One line. */
  readonly description: string
  run(options: DrillOptions): Promise<DrillReport>
}

/** The context that every fault gets: the load, randomness, and ways to record results. */
export interface Field {
  readonly load: Load
  readonly random: Random
  readonly note: (text: string) => void
  readonly signal: AbortSignal
  /** The outages that the audit expects to be compensated. Drills add to this list. */
  readonly outages: Outage[]
  readonly gaps: Map<string, number[]>
  readonly counts: Record<string, number>
  readonly missed: string[]
  readonly leftOut: string[]
  /** Adds to a distribution. */
  gap(name: string, ms: number): void
  count(name: string, by?: number): void
  /** Returns a distribution so far, or `undefined` if it is empty. */
  spread(name: string): Spread | undefined
  /** Records a miss if the value exceeds the limit. */
  atMost(what: string, value: number | undefined, bound: number): void
}

/** A fault's context, with the cluster. */
export interface Scene extends Field {
  readonly cluster: TestCluster
}

export interface Stage extends ClusterOptions {
  readonly name: string
  readonly bidders?: number
  readonly pauseMs?: readonly [least: number, most: number]
  /** Rare events (RARE1) that make the drill fail. */
  readonly mustBeZero?: readonly string[]
  /** The initial auctions, which close between `fromMs` and `toMs` after the start. */
  readonly auctions: { readonly count: number; readonly fromMs: number; readonly toMs: number }
}

/** High limits, so that load is not refused; the limits have tests of their own. */
export const openLimits: Readonly<Record<string, string>> = {
  MARTILLO_BIDS_PER_SECOND: '100000',
  MARTILLO_BIDS_BURST: '100000',
  MARTILLO_FRAMES_PER_SECOND: '100000',
  MARTILLO_FRAMES_BURST: '100000',
  MARTILLO_REQUESTS_PER_SECOND: '100000',
  MARTILLO_REQUESTS_BURST: '100000',
  MARTILLO_REGISTRATIONS_PER_SECOND: '100000',
  MARTILLO_REGISTRATIONS_BURST: '100000',
  MARTILLO_REGISTRATIONS_OF_ALL_PER_SECOND: '100000',
  MARTILLO_REGISTRATIONS_OF_ALL_BURST: '100000',
  MARTILLO_SUBSCRIPTIONS_PER_SOCKET_MAX: '20000',
}
/** Short grace periods, to keep drills short. */
const drillEnv: NodeJS.ProcessEnv = {
  ...openLimits,
  MARTILLO_LOG_LEVEL: 'info',
  MARTILLO_DRAIN_GRACE_MS: '1000',
  MARTILLO_HEARTBEAT_MS: '2000',
}

/** At most so many findings are printed; all are counted. */
const findingsShownMax = 20
/** Lines of each process's log after a failure. */
const problemsShownMax = 10
/** Bids before anything breaks. */
const warmUpBids = 50

/** Shorter than the test timeout, so that a hung drill still reports where it was, with its logs. */
const testMsMax = 270_000

/** Returns the options for running a drill once inside a test. */
export function optionsOfTest(seed: number): DrillOptions {
  return { seed, runs: 1, minutes: undefined, note: () => undefined, signal: AbortSignal.timeout(testMsMax) }
}

/** Starts the deployment, injects the fault under load, waits for the auctions to end, and audits. */
export async function play(
  stage: Stage,
  options: DrillOptions,
  fault: (scene: Scene) => Promise<void>,
): Promise<DrillReport> {
  const { seed, signal } = options
  const isLate = (): boolean => signal.aborted && signal.reason?.name === 'TimeoutError'
  let doing = 'warming up'
  const note = (text: string): void => {
    doing = text
    options.note(text)
  }
  const cluster = await TestCluster.open({
    ...stage,
    hasWebhookKeyFile: true,
    env: { ...drillEnv, ...stage.env },
  })
  let load: Load | undefined
  let isGood = false
  let onAbort = (): void => undefined
  // On abort, stop waiting immediately. The cleanup below ends all processes.
  const aborted = new Promise<never>((_, reject) => {
    onAbort = () => reject(new Error(isLate() ? `not done in time: ${doing}` : 'stopped'))
    signal.addEventListener('abort', onAbort)
  })
  aborted.catch(() => undefined)
  try {
    load = await Load.open({
      urls: cluster.serverUrls,
      operatorToken: cluster.operatorToken(),
      seed,
      ...(stage.bidders === undefined ? {} : { bidders: stage.bidders }),
      ...(stage.pauseMs === undefined ? {} : { pauseMs: stage.pauseMs }),
      ...(stage.hasNotifier === true ? { webhookKeyFile: cluster.webhookKeyFile } : {}),
    })
    const scene = { ...fieldOf(load, { note, signal }), cluster }
    await warmUp(scene, stage.auctions)
    const made = fault(scene).catch((error: Error) => {
      scene.missed.push(`stopped: ${error.message}`)
    })
    await Promise.race([made, aborted])
    await cluster.heal()
    const rare = await rareCounts(cluster)
    for (const name of stage.mustBeZero ?? []) {
      const count = rare[name] ?? 0
      if (count > 0) scene.missed.push(`${name}: ${count}, and must be 0`)
    }
    const { findings, counts } = await Promise.race([judge(scene), aborted])
    const { missed, leftOut } = scene
    await cluster.untilEqual().catch((error: Error) => missed.push(error.message))
    isGood = missed.length === 0 && findings.length === 0
    const logs = isGood ? [] : problemsOf(cluster)
    return {
      drill: stage.name,
      passed: isGood,
      seed,
      counts,
      rare,
      gapsMs: spreadsOf(scene),
      missed,
      machine: { cpus: cpus().length, loadAverage: Math.round(10 * (loadavg()[0] ?? 0)) / 10 },
      ...(leftOut.length === 0 ? {} : { leftOut }),
      findings: findings.slice(0, findingsShownMax),
      ...(isGood ? {} : { folder: cluster.folder, logs }),
    }
  } catch (error) {
    if (signal.aborted && !isLate()) throw error
    const where = [`logs and data are in ${cluster.folder}`, ...problemsOf(cluster)].join('\n')
    throw new Error(`seed ${seed}: ${(error as Error).message}\n${where}`, { cause: error })
  } finally {
    signal.removeEventListener('abort', onAbort)
    await load?.close()
    await cluster.close({ keep: !isGood && (!signal.aborted || isLate()) })
  }
}

/** Creates the initial auctions, and waits until bids are being accepted. */
export async function warmUp(
  { load, signal }: Field,
  { count, fromMs, toMs }: Stage['auctions'],
): Promise<void> {
  await load.createAuctions(count, fromMs, toMs)
  load.start()
  for (let looks = 1; load.acknowledged < warmUpBids && !signal.aborted; looks++) {
    await pause(20)
    // On a busy machine, the first auctions may close before enough bids arrive.
    if (looks % 250 === 0) await load.createAuctions(6, 6_000, 9_000)
  }
}

/** Waits for all auctions to end and audits them. Problems that the bidders saw are added to `missed`. */
export async function judge({ load, note, outages, missed, ...field }: Field): Promise<Verdict> {
  note('settling')
  await load.settle()
  note('auditing')
  const { findings, counts } = audit(await load.record(outages))
  if (load.webhooks !== undefined) field.count('webhookRepeats', load.webhooks.repeats)
  if (load.unexpected.length > 0)
    missed.push(`${load.unexpected.length} bids refused because of the fault: ${load.unexpected.slice(0, 5)}`)
  if (counts['bidsUnknown'] !== 0) missed.push(`${counts['bidsUnknown']} bids without an answer`)
  return { findings, counts: { ...field.counts, ...counts } }
}

/** Returns each process's last log lines that are not at level info. */
function problemsOf(cluster: TestCluster): string[] {
  return cluster.all.map(({ name, log }) => {
    const lines = log.split('\n').filter((line) => line !== '' && !line.includes('"level":"info"'))
    return `${name}: ${lines.slice(-problemsShownMax).join('\n')}`
  })
}

/** Formats a whole report for a test's failure message, because Vitest's own diff would truncate it. */
export function describeReport(report: DrillReport): string {
  return JSON.stringify(report, null, 1)
}

/** Marks an entry of `missed` as a limit on time, which says nothing about correctness. */
export const tooSlow = 'too slow: '

/** Separates slowness from everything else that went wrong. */
export function splitMisses({ findings, missed, passed }: DrillReport) {
  const [slow, faults] = partition(missed, (text) => text.includes(tooSlow))
  const isOnlySlow = !passed && slow.length > 0 && faults.length + findings.length === 0
  return { slow, faults, isOnlySlow }
}

/** Orders and notifications have no count of their own, so their losses are among the faults. */
function describeLoss(report: DrillReport): string {
  const { bidsAcknowledged, longestStaleMs, lost, refusedAsLate, sentInTime } = report.counts
  const loss = `lost ${lost} of ${bidsAcknowledged} acknowledged bids`
  if (sentInTime !== undefined)
    return `${loss}; refused as late ${refusedAsLate} of ${sentInTime} sent in time; an old price was live for at most ${longestStaleMs} ms`
  if (bidsAcknowledged !== undefined && lost !== undefined) return loss
  return report.passed || splitMisses(report).isOnlySlow ? 'found nothing lost' : 'loss is not ruled out'
}

/** Formats a report as readable text. It starts with what was lost. */
export function summaryOf(report: DrillReport): string {
  const { faults, isOnlySlow, slow } = splitMisses(report)
  const failure = isOnlySlow ? 'correct, but TOO SLOW' : 'FAILED'
  const lines = [
    `${report.drill}: ${describeLoss(report)}; ${report.passed ? 'passed' : failure} (seed ${report.seed})`,
    ...report.findings.map(({ rule, auctionId, facts }) => `  ${rule}: ${auctionId}: ${facts}`),
    ...faults.map((text) => `  fault: ${text}`),
    ...slow.map((text) => `  ${text}`),
  ]
  for (const [name, count] of Object.entries(report.counts)) lines.push(`  ${name.padEnd(28)}${count}`)
  for (const [name, count] of Object.entries(report.rare ?? {})) lines.push(`  ${name.padEnd(28)}${count}`)
  for (const [name, { count, p50, p99, max }] of Object.entries(report.gapsMs ?? {}))
    lines.push(`  ${name.padEnd(28)}p50 ${p50} ms, p99 ${p99} ms, max ${max} ms (${count})`)
  if (report.machine !== undefined)
    lines.push(`  load average ${report.machine.loadAverage} on ${report.machine.cpus} processors`)
  for (const text of report.leftOut ?? []) lines.push(`  left out: ${text}`)
  if (report.folder !== undefined) lines.push(`  logs: ${report.folder}`)
  return lines.join('\n')
}

/** Adds up the counters of the running nodes, by name. */
export async function rareCounts(cluster: TestCluster): Promise<Readonly<Record<string, number>>> {
  const sums: Record<string, number> = {}
  for (const node of cluster.nodes.filter(({ isRunning }) => isRunning)) {
    const counters = await cluster.countersOf(node).catch(() => ({}))
    for (const [name, count] of Object.entries(counters)) sums[name] = (sums[name] ?? 0) + count
  }
  return sums
}

/** Creates a context with no measurements yet. */
export function fieldOf(load: Load, { note, signal }: Pick<DrillOptions, 'note' | 'signal'>): Field {
  const gaps = new Map<string, number[]>()
  const counts: Record<string, number> = {}
  const missed: string[] = []
  return {
    load,
    random: load.random,
    note,
    signal,
    outages: [],
    gaps,
    counts,
    missed,
    leftOut: [],
    gap(name, ms) {
      gaps.getOrInsert(name, []).push(Math.round(ms))
    },
    count(name, by = 1) {
      counts[name] = (counts[name] ?? 0) + by
    },
    spread(name) {
      const values = gaps.get(name)
      return values === undefined ? undefined : spreadOf(values)
    },
    atMost(what, value, bound) {
      if (value === undefined) missed.push(`${what}: not measured`)
      else if (value > bound) missed.push(`${tooSlow}${what}: ${value} ms, at most ${bound} ms`)
    },
  }
}

export function spreadsOf({ gaps }: Field): Readonly<Record<string, Spread>> {
  return Object.fromEntries([...gaps].map(([name, values]) => [name, spreadOf(values)]))
}

export function spreadOf(values: readonly number[]): Spread {
  const sorted = [...values].sort((a, b) => a - b)
  const at = (share: number): number =>
    sorted[Math.min(sorted.length - 1, Math.ceil(sorted.length * share) - 1)] ?? 0
  return { count: sorted.length, p50: at(0.5), p99: at(0.99), max: sorted.at(-1) ?? 0 }
}
