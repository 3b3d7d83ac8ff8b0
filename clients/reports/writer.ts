/**
 * Writes one report in parts of 8 MiB, and resumes where an earlier run ended.
 *
 * `NAME.progress` lists the stored parts, each with the start of the batch in which it ends. A run resumes after the last
 * intact part: it encodes that batch again and drops the bytes that are stored already.
 * The manifest is written last, after the file has been read back. A file that has a manifest is never
 * written again.
 */
import { rmSync } from 'node:fs'
import { z } from 'zod'
import { type Destination, partBytes } from './destinations/destination.ts'
import { parsed, readText, sha256Of, writeAtomically } from './files.ts'
import { type Digest, digestOf, type Head, headSchema, type Manifest } from './manifest.ts'
import { ReportError } from './report.ts'
import { chunksOf, columnsOfJob, firstMark, type Job, type Mark, markSchema, type ReadPage } from './rows.ts'

/** The layout of a progress file. A new layout takes the next number. */
const progressVersion = 1

const progressSchema = z.object({
  /** Absent in files of release 0.3.0, which have layout 1. */
  version: z.literal(progressVersion).default(progressVersion),
  /** Hash of the job. */
  job: z.string(),
  upload: z.string(),
  parts: z.array(z.object({ sha256: z.string(), tag: z.string(), mark: markSchema })),
  notes: z.array(z.string()),
  heads: z.array(headSchema),
  /** Set when the last part is stored. */
  rows: z.int().optional(),
})
type Progress = z.infer<typeof progressSchema>

/** The server calls that a report needs. */
export interface House {
  readonly read: ReadPage
  /** Like `read`, with the columns `buyerName` and `sellerName` if the caller may see names. */
  readonly readWithNames?: ReadPage
  /** Fetches a signed checkpoint that covers the head, or `undefined` if the deployment has no ledger. */
  checkpoint(head: Head): Promise<string | undefined>
}

export interface Status {
  readonly rows: number
  readonly bytes: number
  readonly isThrottled: boolean
}

export interface Writing {
  readonly house: House
  readonly destination: Destination
  /** A local file, also if the destination is remote. */
  readonly progressPath: string
  readonly signal: AbortSignal
  readonly onStatus: (status: Status) => void
}

/**
 * The caller must hold the report's lock. Rejects with ReportError, a disk error, or the error of a server
 * call.
 */
export async function writeReport(job: Job, writing: Writing): Promise<Manifest> {
  const { destination, house, progressPath } = writing
  const described = {
    report: job.report.name,
    format: job.format.name,
    from: job.period.fromMs,
    to: job.period.toMs,
    ...(job.period.isSoFar && { soFar: true as const }),
    ...(job.period.timeZone !== undefined && { timeZone: job.period.timeZone }),
    terms: job.terms,
    sources: job.joins.map(({ snapshot, source }) => ({ name: source.name, ...(snapshot && { snapshot }) })),
  }
  const jobHash = sha256Of(JSON.stringify([described, columnsOfJob(job), job.format.batchRows]))
  let progress = readProgress(progressPath)
  if (progress?.job !== jobHash)
    progress = { version: progressVersion, job: jobHash, upload: '', parts: [], notes: [], heads: [] }
  // An earlier run may have ended between the complete file and its manifest.
  let digest = progress.rows === undefined ? undefined : await readBack(progress, destination)
  if (digest === undefined) {
    await rewind(progress, destination)
    await writeParts(job, progress, writing)
    if ((await destination.countIntact(progress.upload, progress.parts)) === progress.parts.length) {
      await destination.complete(progress.upload, progress.parts)
      digest = await readBack(progress, destination)
    }
  }
  if (digest === undefined)
    throw new ReportError(
      'damaged',
      `a part of ${destination.location} was lost or changed: run the same command to write it again`,
    )
  const journal: Manifest['journal'] = []
  for (const head of progress.heads) journal.push({ ...head, checkpoint: await house.checkpoint(head) })
  const manifest: Manifest = { ...described, rows: progress.rows ?? 0, ...digest, journal }
  if (job.format.notesAreWarnings && progress.notes.length > 0) manifest.warnings = progress.notes
  await destination.writeManifest(`${JSON.stringify(manifest, undefined, 2)}\n`)
  rmSync(progressPath, { force: true })
  return manifest
}

/** `undefined` if the file is missing or damaged. Throws ReportError if a newer version wrote it. */
function readProgress(path: string): Progress | undefined {
  const text = readText(path)
  const version = parsed(z.object({ version: z.int() }), text)?.version ?? progressVersion
  if (version <= progressVersion) return parsed(progressSchema, text)
  const advice = 'finish the report with the version that started it, or remove the file to start over'
  throw new ReportError(
    'storage',
    `${path} has format ${version}, this version reads ${progressVersion}: ${advice}`,
  )
}

/** The digest of the stored file, if it consists of exactly the parts that were written. */
async function readBack({ parts }: Progress, destination: Destination): Promise<Digest | undefined> {
  const digest = await digestOf(destination)
  return digest?.parts.join() === parts.map(({ sha256 }) => sha256).join() ? digest : undefined
}

/** Goes back to the last intact full part, or begins a new upload. */
async function rewind(progress: Progress, destination: Destination): Promise<void> {
  const { notes, parts, upload } = progress
  if (progress.rows !== undefined) parts.pop()
  progress.rows = undefined
  if (parts.length > 0) parts.length = await destination.countIntact(upload, parts)
  notes.length = parts.at(-1)?.mark.notes ?? 0
  if (parts.length > 0) return
  if (upload !== '') await destination.abort(upload)
  progress.upload = await destination.begin()
}

async function writeParts(job: Job, progress: Progress, writing: Writing): Promise<void> {
  const { destination, house, onStatus, progressPath, signal } = writing
  const { heads, notes, parts, upload } = progress
  const save = (): void => writeAtomically(progressPath, JSON.stringify(progress))
  const buffer = Buffer.allocUnsafe(partBytes)
  let filled = 0
  let mark: Mark = parts.at(-1)?.mark ?? firstMark
  let { rows } = mark
  let isWriting = true
  const offset = (): number => parts.length * partBytes + filled
  const store = async (): Promise<void> => {
    const bytes = buffer.subarray(0, filled)
    parts.push({ sha256: sha256Of(bytes), tag: await destination.put(upload, parts.length, bytes), mark })
    filled = 0
  }
  const read: ReadPage = async (table, query) => {
    if (signal.aborted) throw new ReportError('stopped', 'stopped: run the same command to resume')
    const page = await house.read(table, query)
    const head = headSchema.safeParse(page.head).data
    if (head !== undefined && head.group <= heads.length) heads[head.group] = head
    // A page that was read ahead may arrive after a failure.
    if (isWriting) onStatus({ rows, bytes: offset(), isThrottled: page.waitedMs > 0 })
    return page
  }
  save()
  try {
    for await (const chunk of chunksOf(job, read, mark, notes)) {
      mark = chunk.start
      rows = chunk.rows
      for (let rest = chunk.bytes.subarray(offset() - mark.offset); rest.length > 0;) {
        const piece = rest.subarray(0, partBytes - filled)
        buffer.set(piece, filled)
        filled += piece.length
        rest = rest.subarray(piece.length)
        if (filled === partBytes) await store().then(save)
      }
    }
  } finally {
    isWriting = false
  }
  if (filled > 0 || parts.length === 0) await store()
  progress.rows = rows
  save()
}
