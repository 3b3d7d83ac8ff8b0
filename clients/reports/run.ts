/**
 * Runs a report: takes its lock, pins its sources, names the file and writes it.
 *
 * A file's name includes a hash of its terms and source snapshots, so one name always means the same bytes.
 * The run waits at most `sourceWaitMs` for sources. If a source arrives later, a later run writes a new
 * revision beside the first.
 */
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { Destination } from './destinations/destination.ts'
import { folderDestination } from './destinations/folder.ts'
import { lock, parsed, readText, sha256Of, writeAtomically } from './files.ts'
import { type Manifest, readManifest } from './manifest.ts'
import { findNameFeeds } from './names.ts'
import { ReportError } from './report.ts'
import { chunksOf, type Job, type ReadPage } from './rows.ts'
import { type Join, snapshotSchema } from './source.ts'
import { type Feed, isLocal, type SourceCache } from './source-cache.ts'
import { type House, type Status, writeReport } from './writer.ts'

export const sourceWaitMs = 2_000

export interface Plan extends Omit<Job, 'joins'> {
  /** Names the period in file names. */
  readonly label: string
  readonly feeds: readonly Feed[]
}

export interface Runner {
  readonly house: House
  readonly clock: Clock
  readonly cache: SourceCache
  /** Holds locks, progress and sources; also the reports, unless `s3` is set. */
  readonly folder: string
  /** As `s3://bucket/prefix`. */
  readonly s3?: string | undefined
  readonly s3Endpoint?: string | undefined
  readonly signal: AbortSignal
  readonly onStatus: (name: string, status: Status) => void
}

export interface Result {
  readonly name: string
  readonly location: string
  readonly manifest: Manifest
  /** False if an earlier run had already written the file. */
  readonly isNew: boolean
}

export async function openDestination(location: string, s3Endpoint?: string): Promise<Destination> {
  if (!location.startsWith('s3://')) return folderDestination(location)
  return (await import('./destinations/s3.ts')).s3Destination(location, s3Endpoint)
}

/** As `sales-2026-11.csv`, or `sellers-2026-11-1f0c9a2b77d3.pdf` with terms or sources. */
export function fileNameOf({ format, label, report, terms }: Plan, joins: readonly Join[] = []): string {
  const choices = [
    ...Object.entries(terms)
      .filter(([, value]) => value !== undefined)
      .sort(),
    ...joins.map(({ snapshot, source }) => [source.name, snapshot?.sha256]),
  ]
  const revision = choices.length === 0 ? '' : `-${sha256Of(JSON.stringify(choices)).slice(0, 12)}`
  return `${report.name}-${label}${revision}.${format.extension}`
}

/** Writes the report with the sources that are available now, unless that file exists. */
export async function runReport(plan: Plan, runner: Runner): Promise<Result> {
  const { cache, folder, house, s3, signal } = runner
  const unlock = lock(join(folder, `${fileNameOf(plan)}.lock`))
  try {
    const pinned = await pinSources(plan, runner)
    const name = fileNameOf(plan, pinned)
    const location = s3 === undefined ? join(folder, name) : `${s3.replace(/\/+$/, '')}/${name}`
    const destination = await openDestination(location, runner.s3Endpoint)
    const known = await readManifest(destination)
    if (known !== undefined) {
      if (await destination.exists())
        return { name, location, manifest: await warnOfOtherLedger(known, house), isNew: false }
      throw new ReportError(
        'damaged',
        `${location} is missing: restore it, or remove its manifest to write it again`,
      )
    }
    // The snapshot of people's names does not affect the file name, because the user did not choose it as a
    // source.
    const feeds = house.readWithNames ? await findNameFeeds(plan, house.readWithNames, folder) : []
    const names = await pinSources({ ...plan, feeds }, runner)
    const joins = await Promise.all([...pinned, ...names].map((one) => cache.load(one)))
    const progressPath = join(
      folder,
      `${name}${s3 === undefined ? '' : `.${sha256Of(location).slice(0, 8)}`}.progress`,
    )
    const onStatus = (status: Status): void => runner.onStatus(name, status)
    const manifest = await writeReport(
      { ...plan, joins },
      { house, destination, progressPath, signal, onStatus },
    )
    return { name, location, manifest, isNew: true }
  } finally {
    unlock()
  }
}

/** File names do not name the deployment, so a folder can hold another's report, such as the demo's. */
async function warnOfOtherLedger(manifest: Manifest, house: House): Promise<Manifest> {
  const [head] = manifest.journal
  if (head?.checkpoint === undefined) return manifest

  // A checkpoint's first line names its ledger.
  const [ledger] = (await house.checkpoint(head))?.split('\n') ?? []
  if (ledger === undefined || head.checkpoint.split('\n')[0] === ledger) return manifest
  const warning = "it was written from another deployment's ledger, or before a restore. Use another --folder"
  return { ...manifest, warnings: [...(manifest.warnings ?? []), warning] }
}

/**
 * Fixes which version of each source the period uses: the first one fetched after the period's end, for all
 * its reports.
 */
async function pinSources(
  { feeds, label, period }: Plan,
  { cache, clock, folder, signal }: Runner,
): Promise<readonly Join[]> {
  const pathOf = ({ address, source }: Feed): string =>
    join(folder, 'source-cache', 'pins', `${label}-${source.name}-${sha256Of(address).slice(0, 12)}.json`)
  const pinOf = (feed: Feed) => parsed(snapshotSchema, readText(pathOf(feed)))
  const unpinned = feeds.filter((feed) => pinOf(feed) === undefined)
  // Waiting does not repair a local file, so it is never pending.
  for (const feed of unpinned.filter(isLocal)) {
    const { error } = await cache.refresh(feed, period.toMs, signal)
    if (error !== undefined)
      throw new ReportError('bad_data', `source ${feed.source.name}: ${feed.address}: ${error}`)
  }
  const fetches = unpinned
    .filter((feed) => !isLocal(feed))
    .map((feed) => cache.refresh(feed, period.toMs, signal))
  const waiting = new AbortController()
  await Promise.race([Promise.all(fetches), sleep(clock, sourceWaitMs, waiting.signal)]).finally(() =>
    waiting.abort(),
  )
  return feeds.map((feed) => {
    const known = pinOf(feed)
    const snapshot = known ?? cache.pin(feed, period.toMs)
    if (snapshot !== known) writeAtomically(pathOf(feed), JSON.stringify(snapshot))
    return { source: feed.source, ...(snapshot && { snapshot }) }
  })
}

/** Produces the report again without storing it. */
export async function reproduce(job: Job, read: ReadPage): Promise<Pick<Manifest, 'rows' | 'sha256'>> {
  const hash = createHash('sha256')
  let rows = 0
  for await (const chunk of chunksOf(job, read)) {
    hash.update(chunk.bytes)
    rows = chunk.rows
  }
  return { rows, sha256: hash.digest('hex') }
}
