/**
 * Runs reports for the command line. Progress is shown in the terminal, and published to the server for the
 * web client. A failure to publish progress does not fail the run.
 */

import { sleep, systemClock } from '../../lib/runtime/clock.ts'
import type { ReportRun } from '../../protocol/operating/reports.ts'
import { withHiddenReplaced } from '../../protocol/values/visible-text.ts'
import { apiOf } from '../core/api/index.ts'
import { type HouseHttp, ProblemError } from '../core/index.ts'
import {
  type Feed,
  fileNameOf,
  type House,
  type Manifest,
  type Plan,
  ReportError,
  type Result,
  runReport,
  SourceCache,
  settleMs,
} from '../reports/index.ts'
import { CliFailure, exitCodes, failureOf, usageFailure } from './failure.ts'
import { type Io, note, printJson, printLine } from './io.ts'
import { ProgressLine } from './progress-line.ts'
import { Target, type TargetOptions } from './target.ts'

export interface OutputOptions extends TargetOptions {
  readonly folder: string
  readonly s3?: string
}

const publishMs = 1_000
/** Time for the commands that were in flight at the end of a period to be committed. */
const commitMs = 500

export const sizeText = ({ bytes, rows }: Pick<Manifest, 'bytes' | 'rows'>): string =>
  `${rows} rows, ${(bytes / 1e6).toFixed(1)} MB`

export const s3EndpointOf = ({ env }: Io): string | undefined =>
  env['AWS_ENDPOINT_URL_S3'] ?? env['AWS_ENDPOINT_URL']

/** Converts an error from a report run to a `CliFailure`. Rethrows unexpected errors. */
export function reportFailure(error: unknown): CliFailure {
  if (error instanceof ReportError)
    return new CliFailure(exitCodes.refused, error.message, { code: error.code })
  if (error instanceof ProblemError && error.problem.code === 'cursor_unknown')
    return new CliFailure(
      exitCodes.refused,
      "the cluster was restored from a backup after this run started: remove the run's .progress file and try again",
    )
  if (error instanceof Error && 'syscall' in error)
    return new CliFailure(
      exitCodes.refused,
      `${error.message} (free up disk space or choose another --folder; run the same command to resume)`,
    )
  const failure = failureOf(error)
  if (failure === undefined) throw error
  return failure
}

/** Creates an HTTP client that retries through a server restart. */
export async function patientHttp(target: Target, repeats = 5): Promise<HouseHttp> {
  return target.http(await target.requireManagingToken(), {
    repeatsMax: 4 * repeats,
    unreachableRepeatsMax: repeats,
  })
}

export function houseOf(http: HouseHttp): House {
  return {
    read: (table, query) => apiOf(http).exportTable({ table, query }),
    readWithNames: (table, query) => apiOf(http).exportTable({ table, query: { ...query, names: 'true' } }),
    checkpoint: ({ group }) =>
      apiOf(http)
        .showCheckpoint({ group })
        .catch((error: unknown) => {
          if (error instanceof ProblemError && error.problem.code === 'not_found') return undefined
          throw error
        }),
  }
}

export const pendingFeeds = ({ feeds }: Plan, { manifest }: Result): readonly Feed[] =>
  feeds.filter(({ source }) =>
    manifest.sources.some(({ name, snapshot }) => name === source.name && snapshot === undefined),
  )

export class ReportRuns {
  readonly cache: SourceCache
  readonly #options: OutputOptions
  readonly #target: Target
  readonly #io: Io
  /** Chains the progress updates, so that they reach the server in order. */
  #publishing = Promise.resolve()
  #publishAtMs = 0

  constructor(options: OutputOptions, io: Io) {
    if (options.s3 !== undefined && !/^s3:\/\/[a-z\d][a-z\d.-]{2,62}(\/[\w./=-]{0,200})?$/.test(options.s3))
      throw usageFailure('--s3 takes s3://BUCKET or s3://BUCKET/PREFIX')
    this.cache = new SourceCache(options.folder, systemClock)
    this.#options = options
    this.#target = new Target(options, io)
    this.#io = io
  }

  /** The organisation's time zone. */
  async fetchTimeZone(): Promise<string> {
    const methods = await (await patientHttp(this.#target)).signInMethods()
    return methods.organisation.timeZone ?? 'UTC'
  }

  /** Waits until the server's clock, which may be behind this machine's, has passed the end of a period so far. */
  async waitForEnd({ period: { toMs }, report }: Plan): Promise<void> {
    const http = await patientHttp(this.#target)
    const { serverTime } = await apiOf(http).exportTable({
      table: report.table,
      query: { from: toMs, to: toMs },
    })
    const waitMs = toMs + commitMs - serverTime
    // With clocks that are further apart, the run fails and names the server's time.
    if (waitMs <= settleMs) await sleep(systemClock, waitMs, this.#io.signal)
  }

  /** Writes one report and prints its result. Rejects with CliFailure. */
  async run(plan: Plan): Promise<Result> {
    const io = this.#io
    const line = new ProgressLine(io)
    const file = fileNameOf(plan)
    let size = { rows: 0, bytes: 0 }
    try {
      const result = await runReport(plan, {
        house: houseOf(await patientHttp(this.#target)),
        clock: systemClock,
        cache: this.cache,
        folder: this.#options.folder,
        s3: this.#options.s3,
        s3Endpoint: s3EndpointOf(io),
        signal: io.signal,
        onStatus: (name, { isThrottled, ...done }) => {
          size = done
          line.show(() => `${name}: ${sizeText(done)}${isThrottled ? ', throttled to protect bids' : ''}`)
          if (performance.now() >= this.#publishAtMs)
            this.#publish({ file, state: isThrottled ? 'throttled' : 'running', ...done })
        },
      }).finally(() => line.end())
      this.#finish(plan, result)
      return result
    } catch (error) {
      const failure = reportFailure(error)
      // `busy` means that another run holds the lock. Do not overwrite that run's status.
      if (failure.facts.code !== 'busy') this.#publish({ file, state: 'failed', ...size }, failure.message)
      throw failure
    } finally {
      await this.#publishing
    }
  }

  #finish(plan: Plan, result: Result): void {
    const { location, manifest } = result
    const { bytes, rows, sha256 } = manifest
    if (this.#target.isJson) printJson(this.#io, { file: location, ...manifest })
    else printLine(this.#io, `${location}: ${sizeText(manifest)}${result.isNew ? '' : ' (written earlier)'}`)
    for (const warning of manifest.warnings ?? []) note(this.#io, `warning: ${location}: ${warning}`)
    for (const feed of result.isNew ? plan.feeds : [])
      for (const warning of this.cache.entryOf(feed).cached?.warnings ?? [])
        note(this.#io, `source ${feed.source.name}: ${warning}`)
    const pending = pendingFeeds(plan, result).map(
      (feed) => `${feed.source.name} is pending (${this.cache.entryOf(feed).error ?? 'no response yet'})`,
    )
    for (const text of pending)
      note(this.#io, `${text}: a later run will write a new file with its columns filled in`)
    this.#publish(
      { file: fileNameOf(plan), state: 'done', rows, bytes, sha256 },
      [location, ...pending, ...(manifest.warnings ?? [])].join('; '),
    )
  }

  #publish(run: ReportRun, text?: string): void {
    const detail = text && withHiddenReplaced(text.slice(0, 400), () => ' ')
    this.#publishAtMs = Number.POSITIVE_INFINITY
    this.#publishing = this.#publishing.then(async () => {
      try {
        await apiOf(await patientHttp(this.#target, 0)).noteReportRun({
          body: { ...run, ...(detail && { detail }) },
        })
      } catch (error) {
        if (failureOf(error) === undefined) throw error
      }
      this.#publishAtMs = performance.now() + publishMs
    })
  }
}
