/**
 * `martillo reports`: writes a deployment's history to files for accountants, auditors and other programs.
 *
 * A report covers a period that has ended, or one up to a fixed moment, so generating it again gives the same
 * bytes. An interrupted run can be resumed. Source: docs/guides/reports.md.
 */
import { existsSync, readdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type Command, Option } from 'commander'
import { sleep, systemClock } from '../../lib/runtime/clock.ts'
import { timeZoneError } from '../../protocol/office/organisation.ts'
import { isTimeZone } from '../../protocol/values/local-time.ts'
import {
  checkpointFault,
  faultOf,
  formats,
  type Manifest,
  manifestSuffix,
  namesSource,
  openDestination,
  readManifest,
  readStoredZone,
  reports,
  reproduce,
  Schedule,
  SourceCache,
  scheduleTickMs,
  sources,
  type Unit,
} from '../reports/index.ts'
import { CliFailure, exitCodes, usageFailure } from './failure.ts'
import { type Io, note, printJson, printLine } from './io.ts'
import { policyText, withKeyOption } from './proofs.ts'
import {
  type ContentOptions,
  named,
  namesOf,
  type PeriodOptions,
  readCalendar,
  readFeeds,
  readPeriod,
  readPlans,
} from './report-options.ts'
import {
  houseOf,
  type OutputOptions,
  patientHttp,
  pendingFeeds,
  ReportRuns,
  reportFailure,
  s3EndpointOf,
  sizeText,
} from './report-runs.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'

interface ReportOptions extends OutputOptions, ContentOptions {
  readonly timeZone?: string
}

type RunOptions = ReportOptions & PeriodOptions

interface ScheduleOptions extends ReportOptions {
  readonly every: Unit
  readonly since?: string
  readonly once?: true
}

interface VerifyOptions extends TargetOptions {
  readonly key?: readonly string[]
  readonly again?: true
  readonly folder?: string
}

const folderDefault = './reports'
/** UTC+14, where each day ends first. */
const earliestZone = 'Etc/GMT-14'

function explain(error: unknown): never {
  throw reportFailure(error)
}

function checkTimeZone(zone: string): string {
  if (isTimeZone(zone)) return zone
  throw usageFailure(`--time-zone ${timeZoneError}`)
}

function withReportOptions(command: Command): Command {
  return withTargetOptions(
    command
      .argument('<report...>', namesOf(reports))
      .option('--format <list>', `one or more of ${namesOf(formats)}, separated by commas`, 'csv')
      .option('--folder <dir>', 'folder for reports, progress files and cached sources', folderDefault)
      .option(
        '--time-zone <zone>',
        "zone of days, months and printed dates (default: the organisation's)",
        checkTimeZone,
      )
      .option('--s3 <address>', 'upload to s3://BUCKET/PREFIX instead')
      .option(
        '--source <name=address>',
        `join a source (${namesOf(sources)}); repeatable`,
        (one, all: string[] = []) => [...all, one],
      )
      .option('--party <id>', 'statements: only this buyer or seller')
      .option('--issuer <text>', 'statements: name and address of the auction house, for PDF')
      .option(
        '--commission <percent>',
        'sellers: commission on lots without a consignor, as a percentage of the hammer price',
      ),
  )
}

export function registerReportVerbs(program: Command, io: Io): void {
  const verbs = program
    .command('reports')
    .description('write reports on sales, bids and other activity to files')
  withReportOptions(
    verbs
      .command('run')
      .description('write reports for a period; default: last month')
      .option('--month <month>', 'a calendar month, e.g. 2026-11')
      .option('--day <day>', 'a day, e.g. 2026-11-20')
      .option('--from <moment>', 'start of the period (inclusive), e.g. 2026-11-20T18:00:00Z')
      .option('--to <moment>', 'end of the period (exclusive)')
      .option('--so-far', 'this month up to now, or the running --month or --day'),
  )
    .addHelpText(
      'after',
      [
        '',
        'Examples:',
        '  $ martillo reports run sales --month 2026-11',
        '  $ martillo reports run sales --so-far',
        '  $ martillo reports run bids --format parquet --s3 s3://archive/martillo',
        '  $ martillo reports run buyers --format pdf --source forms=clients.csv',
        'Run the same command again to resume a run that was stopped or killed.',
      ].join('\n'),
    )
    .action((names: string[], options: RunOptions) => run(names, options, io).catch(explain))
  withReportOptions(
    verbs
      .command('schedule')
      .description('write reports whenever a period ends, until stopped')
      .addOption(
        new Option('--every <unit>', 'length of a period').choices(['month', 'day']).default('month'),
      )
      .option('--since <period>', 'the first month or day (default: the last one; the folder remembers it)')
      .option('--once', 'write the missing reports and exit, for cron'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo reports schedule sales bids audit --format csv,parquet')
    .action((names: string[], options: ScheduleOptions) => schedule(names, options, io).catch(explain))
  verbs
    .command('list')
    .description('list the available reports and sources, and the files in a folder')
    .option('--folder <dir>', 'folder that contains the reports', folderDefault)
    .option('--json', 'print JSON, one object per line')
    .action((options: OutputOptions) => list(options, io).catch(explain))
  withTargetOptions(
    withKeyOption(verbs.command('verify'))
      .description('check files against their manifests')
      .argument('<file...>', 'paths or s3:// addresses')
      .option('--again', 'also regenerate each report and check that it is identical')
      .option('--folder <dir>', 'where the sources were cached (default: beside the file)'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo reports verify reports/sales-2026-11.csv --again')
    .action((files: string[], options: VerifyOptions) => verify(files, options, io).catch(explain))
}

async function run(names: readonly string[], options: RunOptions, io: Io): Promise<void> {
  const findPlans = readPlans(names, options, io.env)
  const runs = new ReportRuns(options, io)
  // A period that is wrong in every zone is refused before the server is asked.
  readPeriod(options, Date.now(), options.timeZone ?? earliestZone)
  const timeZone = options.timeZone ?? (await runs.fetchTimeZone())
  const plans = findPlans(readPeriod(options, Date.now(), timeZone))
  io.runInBackground?.()
  if (plans[0]?.period.isSoFar) await runs.waitForEnd(plans[0])

  const late = []
  for (const plan of plans) late.push({ plan, feeds: pendingFeeds(plan, await runs.run(plan)) })
  await runs.cache.settled()
  for (const { feeds, plan } of late)
    if (feeds.some((feed) => runs.cache.entryOf(feed).failures === 0)) await runs.run(plan)
}

/** A schedule keeps the zone in which it started. In another zone its periods would overlap or leave a gap. */
async function findScheduleZone(
  { every, folder, timeZone }: ScheduleOptions,
  runs: ReportRuns,
): Promise<string> {
  const stored = readStoredZone(folder, every)
  if (stored !== undefined && timeZone !== undefined && timeZone !== stored)
    throw usageFailure(`the schedule in ${folder} runs in ${stored}: use another --folder for ${timeZone}`)
  return stored ?? timeZone ?? (await runs.fetchTimeZone())
}

async function schedule(names: readonly string[], options: ScheduleOptions, io: Io): Promise<void> {
  const { every: unit, folder, since } = options
  const { signal } = io
  const runs = new ReportRuns(options, io)
  const feeds = readFeeds(options.source)
  const complain = (error: unknown): false => {
    note(io, `martillo: ${reportFailure(error).message}`)
    return false
  }
  const plansOf = readPlans(names, options, io.env)
  const timeZone = await findScheduleZone(options, runs)
  const due = new Schedule({
    unit,
    timeZone,
    folder,
    signal,
    clock: systemClock,
    sinceMs: since === undefined ? undefined : readCalendar(unit, since, timeZone).period.fromMs,
    plansOf,
    run: (plan) => runs.run(plan).then((result) => pendingFeeds(plan, result).length === 0, complain),
  })
  io.runInBackground?.()
  while (!signal.aborted) {
    const incomplete = await due.tick()
    // Sources are fetched between periods too, so that a broken one is noticed before it is needed.
    const refreshes = feeds.map(async (feed) => {
      const { error } = await runs.cache.refresh(feed, 0, signal)
      if (error !== undefined) note(io, `martillo: source ${feed.source.name}: ${error}`)
    })
    await Promise.all(refreshes).catch(complain)
    if (options.once && incomplete > 0)
      throw new CliFailure(exitCodes.refused, `incomplete reports: ${incomplete} (run this again later)`)
    if (options.once) return
    await sleep(systemClock, scheduleTickMs, signal)
  }
}

async function list({ folder, json }: OutputOptions, io: Io): Promise<void> {
  const print = (facts: object, text: string): void => (json ? printJson(io, facts) : printLine(io, text))
  for (const { description, name } of reports)
    print({ report: name, description }, `report  ${name.padEnd(11)} ${description}`)
  for (const { description, name } of sources)
    print({ source: name, description }, `source  ${name.padEnd(11)} ${description}`)
  for (const name of existsSync(folder) ? readdirSync(folder).sort() : []) {
    const path = join(folder, name)
    if (name.endsWith('.progress')) print({ unfinished: path }, `${path}: unfinished`)
    if (!name.endsWith(manifestSuffix)) continue
    const file = path.slice(0, -manifestSuffix.length)
    const manifest = await readManifest(await openDestination(file))
    if (manifest !== undefined) print({ file, ...manifest }, `${file}: ${sizeText(manifest)}`)
  }
}

async function verify(files: readonly string[], options: VerifyOptions, io: Io): Promise<void> {
  const target = new Target(options, io)
  let faults = 0
  io.runInBackground?.()
  for (const file of files) {
    const destination = await openDestination(file, s3EndpointOf(io))
    const manifest = await readManifest(destination)
    if (manifest === undefined) throw usageFailure(`${file}${manifestSuffix} is missing or malformed`)
    const folder = options.folder ?? (file.startsWith('s3://') ? folderDefault : dirname(file))
    const fault =
      (await faultOf(destination, manifest)) ??
      (options.key && (await checkpointFault(manifest, policyText(options.key)))) ??
      (options.again && (await changeOf(manifest, folder, target)))
    if (fault) faults += 1
    if (target.isJson) printJson(io, { file, isWhole: !fault, ...(fault ? { fault } : {}) })
    else printLine(io, `${file}: ${fault || 'ok'}`)
  }
  if (faults > 0)
    throw new CliFailure(
      exitCodes.refused,
      `${faults} of ${files.length} files differ (write them again into another folder, and compare)`,
    )
}

/**
 * Regenerates a report from the server. Returns how it differs from the manifest, or `undefined` if it
 * matches.
 */
async function changeOf(manifest: Manifest, folder: string, target: Target): Promise<string | undefined> {
  const cache = new SourceCache(folder, systemClock)
  const joins = manifest.sources.map(({ name, snapshot }) => ({
    source: named('source', [...sources, namesSource], name),
    ...(snapshot && { snapshot }),
  }))
  const job = {
    report: named('report', reports, manifest.report),
    format: named('format', formats, manifest.format),
    period: {
      fromMs: manifest.from,
      toMs: manifest.to,
      timeZone: manifest.timeZone,
      isSoFar: manifest.soFar,
    },
    terms: manifest.terms,
    joins: await Promise.all(joins.map((one) => cache.load(one))),
  }
  const { rows, sha256 } = await reproduce(job, houseOf(await patientHttp(target)).read)
  if (rows !== manifest.rows) return `the server now returns ${rows} rows instead of ${manifest.rows}`
  return sha256 === manifest.sha256 ? undefined : 'the regenerated report differs from the file'
}
