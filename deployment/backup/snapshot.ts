/**
 * The contents of a full backup, in the order in which they are read:
 *
 *   backup.json         format, version, time, and the data that lives elsewhere
 *   data/NAME           keys, tokens and dead letters
 *   data/after-sale/…   the embedded PostgreSQL
 *   state/000000 …      the replicated state, in pieces; joined, they are a file of `martillo state backup`
 *   data/pictures/…     uploaded pictures
 *
 * PostgreSQL is copied before the state, so every order has its sale. Pictures come last, so every lot has its pictures.
 */
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { fileNamed } from '../../server/index.ts'
import { readVersion } from '../process/installation.ts'
import { type ArchiveEntry, fileEntry, jsonEntry } from './archive.ts'
import { type Bytes, unlessAbsent } from './streams.ts'

export const headName = 'backup.json'
export const archiveFormat = 1
const statePieceBytes = 2 ** 20

export const snapshotHead = z.object({
  format: z.number(),
  /** The version of Martillo that wrote it. */
  version: z.string().optional(),
  startedAt: z.string(),
  /** Sentences that tell the operator which data is stored elsewhere and is not in this backup. */
  elsewhere: z.array(z.string()),
  /** Names the run of PostgreSQL WAL that continues this snapshot in a continuous backup. */
  walChain: z.string().optional(),
  /** How many pictures there were. A continuous backup ships them separately. */
  pictureCount: z.number().optional(),
})
export type SnapshotHead = z.infer<typeof snapshotHead>

/** Where the parts of a deployment are, as one process sees them. */
export interface Deployment {
  readonly dataDir: string
  /** Absent: pictures are not in a folder that this process can read. */
  readonly picturesDir?: string | undefined
  readonly elsewhere: readonly string[]
}

export interface SnapshotOptions extends Deployment {
  readonly nowMs: number
  readonly state: Bytes
  /** Set for a snapshot of a continuous backup, which has no pictures. */
  readonly continuous?: Pick<SnapshotHead, 'walChain' | 'pictureCount'>
}

export async function* snapshotEntries(options: SnapshotOptions): AsyncGenerator<ArchiveEntry> {
  const { dataDir, elsewhere, nowMs, picturesDir, state, continuous } = options
  const startedAt = new Date(nowMs).toISOString()
  yield jsonEntry(headName, {
    format: archiveFormat,
    version: readVersion(),
    startedAt,
    elsewhere,
    ...continuous,
  })
  for (const [name, bytes] of await readDataFiles(dataDir, isKeptFile)) yield fileEntry(`data/${name}`, bytes)
  if ((await listFolder(dataDir)).includes('after-sale')) {
    const { copyEmbedded } = await import('../../services/after-sale/index.ts')
    for await (const file of copyEmbedded(join(dataDir, 'after-sale')))
      yield { ...file, name: `data/after-sale/${file.name}` }
  }
  yield* stateEntries(state)
  if (picturesDir === undefined || continuous !== undefined) return
  for (const name of await listPictures(picturesDir)) {
    const bytes = await readFile(join(picturesDir, name)).catch(unlessAbsent)
    if (bytes !== undefined) yield { ...fileEntry(`data/pictures/${name}`, bytes), isCompressed: true }
  }
}

/** A tar entry states its size first, and the size of the state is known only at its end. */
async function* stateEntries(state: Bytes): AsyncGenerator<ArchiveEntry> {
  let chunks: Uint8Array[] = []
  let size = 0
  let count = 0
  const takePiece = (): ArchiveEntry => {
    const bytes = Buffer.concat(chunks)
    chunks = []
    size = 0
    return fileEntry(`state/${String(count++).padStart(6, '0')}`, bytes)
  }
  for await (const chunk of state) {
    chunks.push(chunk)
    size += chunk.length
    if (size >= statePieceBytes) yield takePiece()
  }
  if (size > 0) yield takePiece()
}

/** `member.json` must never match: it has the members' key. Their public keys for the ledger keep old receipts valid. */
export const isKeyFile = (name: string): boolean =>
  /^\w[\w.-]*\.(key|secret|token)$/.test(name) || name === 'ledger-signers.json'
export const isKeptFile = (name: string): boolean => isKeyFile(name) || name === 'dead-letters.jsonl'

export async function readDataFiles(
  dataDir: string,
  isWanted: (name: string) => boolean,
): Promise<ReadonlyMap<string, Buffer>> {
  const files = new Map<string, Buffer>()
  for (const name of (await listFolder(dataDir)).filter(isWanted)) {
    const bytes = await readFile(join(dataDir, name)).catch(unlessAbsent)
    if (bytes !== undefined) files.set(name, bytes)
  }
  return files
}

export async function listPictures(folder: string): Promise<readonly string[]> {
  return (await listFolder(folder)).filter((name) => fileNamed(name) !== undefined)
}

/** A folder that does not exist is empty. */
export async function listFolder(folder: string): Promise<readonly string[]> {
  return (await readdir(folder).catch(unlessAbsent)) ?? []
}
