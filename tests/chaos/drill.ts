/**
 * What all drills share: a deployment, bidders, a fault, and the audit.
 *
 * Bidders bid on auctions that close while the fault happens.
 *
 * Invariant: a drill passes only with a clean audit, equal nodes and within its own bounds; what it could not do on this
 * machine is reported, never left out in silence.
 */

import { cpus, loadavg } from 'node:os'
import type { Random } from '../../lib/runtime/random.ts'
import { type ClusterOptions, TestCluster } from '../support/cluster.ts'
import { audit, type Verdict } from './audit.ts'
import { Load, pause } from './load.ts'
import type { Finding, Outage } from './record.ts'

export interface DrillOptions {
  readonly runs: number | undefined
  readonly minutes: number | undefined
  /** The size of the past, where a drill has one. */
  readonly auctions?: number | undefined
  readonly events?: number | undefined
  /** How many take part, where a drill has a crowd. */
  readonly clients?: number | undefined
  /** How many lots are sold and delivered, where a drill has such. */
  readonly orders?: number | undefined
  /** How many sealed ones. */
  readonly bids?: number | undefined
  /** Where it is kept between runs. Default: nowhere. */
  readonly pastFolder?: string | undefined
  readonly seed: number
  /** Progress, for people. */
  readonly note: (text: string) => void
  /** Ends the drill early, with its processes stopped. One that took too long (`AbortSignal.timeout`) failed. */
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
  /** Bounds that were missed, each with what was measured. */
  readonly missed: readonly string[]
  /** What the figures were measured on: times of a machine that is busy with other things prove nothing. */
  readonly machine?: { readonly cpus: number; readonly loadAverage: number }
  /** What this machine did not allow. */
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

/** Load, chance and notes: what a fault works with, whatever it breaks. */
export interface Field {
  readonly load: Load
  readonly random: Random
  readonly note: (text: string) => void
  readonly signal: AbortSignal
  /** Outages for the audit; a drill adds those that must have been made good. */
  readonly outages: Outage[]
  readonly gaps: Map<string, number[]>
  readonly counts: Record<string, number>
  readonly missed: string[]
  readonly leftOut: string[]
  /** Adds to a distribution. */
  gap(name: string, ms: number): void
  count(name: string, by?: number): void
  /** A distribution so far; `undefined`: nothing in it. */
  spread(name: string): Spread | undefined
  /** Holds a measure to its bound. */
  atMost(what: string, value: number | undefined, bound: number): void
}

/** What the fault of a drill works with. */
export interface Scene extends Field {
  readonly cluster: TestCluster
}

export interface Stage extends ClusterOptions {
  readonly name: string
  readonly bidders?: number
  readonly pauseMs?: readonly [least: number, most: number]
  /** Rare events (RARE1) that make the drill fail. */
  readonly mustBeZero?: readonly string[]
  /** Auctions at the start, closing between these moments from then on (ms). */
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
/** Short graces, so that drills are. */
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

/** Of a drill in a test: less than what a test may take, so that one that hangs says where, and with which logs. */
const testMsMax = 270_000

/** For a drill that a test plays once. */
export function optionsOfTest(seed: number): DrillOptions {
  return { seed, runs: 1, minutes: undefined, note: () => undefined, signal: AbortSignal.timeout(testMsMax) }
}

/** Starts the deployment, makes the fault under load, settles, audits. */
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
  // A drill that is aborted does not wait: everything ends after this.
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

/** Opens auctions that close between these moments from now, and waits until bidders bid. */
export async function warmUp(
  { load, signal }: Field,
  { count, fromMs, toMs }: Stage['auctions'],
): Promise<void> {
  await load.createAuctions(count, fromMs, toMs)
  load.start()
  for (let looks = 1; load.acknowledged < warmUpBids && !signal.aborted; looks++) {
    await pause(20)
    // On a busy machine the first auctions may have closed before.
    if (looks % 250 === 0) await load.createAuctions(6, 6_000, 9_000)
  }
}

/** Waits for the end of all auctions, and audits; what bidders missed is added to what the drill did. */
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

/** Of each process the last lines of its log that are not at level info. */
function problemsOf(cluster: TestCluster): string[] {
  return cluster.all.map(({ name, log }) => {
    const lines = log.split('\n').filter((line) => line !== '' && !line.includes('"level":"info"'))
    return `${name}: ${lines.slice(-problemsShownMax).join('\n')}`
  })
}

/** All of a report, one fact a line: a test shows it where its own comparison would cut it short. */
export function describeReport(report: DrillReport): string {
  return JSON.stringify(report, null, 1)
}

/** A report for people. */
export function summaryOf(report: DrillReport): string {
  const lines = [`${report.drill}: ${report.passed ? 'passed' : 'FAILED'} (seed ${report.seed})`]
  for (const [name, count] of Object.entries(report.counts)) lines.push(`  ${name.padEnd(28)}${count}`)
  for (const [name, count] of Object.entries(report.rare ?? {})) lines.push(`  ${name.padEnd(28)}${count}`)
  for (const [name, { count, p50, p99, max }] of Object.entries(report.gapsMs ?? {}))
    lines.push(`  ${name.padEnd(28)}p50 ${p50} ms, p99 ${p99} ms, max ${max} ms (${count})`)
  if (report.machine !== undefined)
    lines.push(`  load average ${report.machine.loadAverage} on ${report.machine.cpus} processors`)
  for (const text of report.leftOut ?? []) lines.push(`  left out: ${text}`)
  for (const text of report.missed) lines.push(`  missed: ${text}`)
  for (const { rule, auctionId, facts } of report.findings) lines.push(`  ${rule}: ${auctionId}: ${facts}`)
  if (report.folder !== undefined) lines.push(`  logs: ${report.folder}`)
  return lines.join('\n')
}

/** Sums over the nodes that run, by name. */
export async function rareCounts(cluster: TestCluster): Promise<Readonly<Record<string, number>>> {
  const sums: Record<string, number> = {}
  for (const node of cluster.nodes.filter(({ isRunning }) => isRunning)) {
    const counters = await cluster.countersOf(node).catch(() => ({}))
    for (const [name, count] of Object.entries(counters)) sums[name] = (sums[name] ?? 0) + count
  }
  return sums
}

/** Nothing measured yet. */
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
      gaps.set(name, [...(gaps.get(name) ?? []), Math.round(ms)])
    },
    count(name, by = 1) {
      counts[name] = (counts[name] ?? 0) + by
    },
    spread(name) {
      const values = gaps.get(name)
      return values === undefined ? undefined : spreadOf(values)
    },
    atMost(what, value, bound) {
      if (value === undefined || value > bound) missed.push(`${what}: ${value} ms, at most ${bound} ms`)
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
