/**
 * Copies the embedded PostgreSQL while it runs, and follows its write-ahead log (WAL) for the continuous backup.
 *
 * The npm packages have no pg_basebackup, so this uses the low-level backup functions: the files may change while they are
 * read, and the WAL written meanwhile repairs them at the first start of the copy. A temporary replication slot keeps that
 * WAL, and ends with its connection.
 * Source: PostgreSQL documentation, "Making a Base Backup Using the Low Level API".
 */
import { randomBytes } from 'node:crypto'
import { type FileHandle, open, readdir, readFile, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { Database } from './database.ts'
import { findEmbeddedUrl } from './embedded.ts'
import { EmbeddedPostgresError, isThere } from './postgres-programs.ts'

const chunkBytes = 64 * 1024
/** initdb's default, which the embedded server keeps. */
const walSegmentBytes = 16 * 2 ** 20
const skippedNames = /^(postmaster\.(pid|opts)|server\.log|pg_internal\.init|pgsql_tmp.*)$/
/** A running server's copy needs these directories, but not what is in them. */
const emptiedWhenRunning = /^pg_(wal|replslot|dynshmem|notify|serial|snapshots|stat_tmp|subtrans)$/

export interface CopiedFile {
  /** Relative to the after-sale folder. */
  readonly name: string
  readonly size: number
  /** Absent for a directory. It must be read before the next file is asked for. */
  readonly body?: AsyncIterable<Uint8Array>
}

/** The files from which the after-sale folder can be rebuilt, whether or not its server is running. */
export async function* copyEmbedded(folder: string): AsyncGenerator<CopiedFile> {
  if (!(await isThere(join(folder, 'postgres/PG_VERSION')))) return
  yield* copyFile(folder, 'password')
  const url = await findEmbeddedUrl(folder)
  if (url === undefined) {
    const readControl = (): Promise<Buffer> => readFile(join(folder, 'postgres/global/pg_control'))
    const before = await readControl()
    yield* copyTree(folder, 'postgres', false)
    if (!before.equals(await readControl()))
      throw new EmbeddedPostgresError('PostgreSQL started while it was being copied: try again')
    return
  }
  const database = new Database({ url })
  try {
    await createSlot(database)
    const start = await queryRow<{ lsn: number }>(
      database,
      `select pg_backup_start('martillo', true) - '0/0' as lsn`,
    )
    yield* copyTree(folder, 'postgres', true)
    // This fails if the connection was lost in between, because a backup belongs to its session.
    const stop = await queryRow<{ lsn: number; labelfile: string }>(
      database,
      `select lsn - '0/0' as lsn, labelfile from pg_backup_stop(false)`,
    )
    const label = Buffer.from(stop.labelfile)
    yield { name: 'postgres/backup_label', size: label.length, body: toStream(label) }
    for (let lsn = start.lsn - (start.lsn % walSegmentBytes); lsn < stop.lsn; lsn += walSegmentBytes) {
      const name = walFileOf(lsn)
      const file = await open(join(folder, name))
      yield* copyOpenFile(name, file)
    }
    await checkSlot(database)
  } finally {
    await database.close()
  }
}

export interface WalPiece {
  readonly chain: string
  /** Position of the first byte. */
  readonly lsn: number
  readonly bytes: Uint8Array
  readonly hasMore: boolean
}

/** Reads the WAL from now on, without gaps. Once a read has failed, a new reader and a new copy are needed. */
export class WalReader {
  /** Identifies this reader's pieces. */
  readonly chain: string
  readonly #folder: string
  readonly #database: Database
  #lsn: number

  /** Resolves with `undefined` if the folder's server is not running. */
  static async open(folder: string): Promise<WalReader | undefined> {
    const url = await findEmbeddedUrl(folder)
    if (url === undefined) return undefined
    const database = new Database({ url })
    try {
      return new WalReader(folder, database, await createSlot(database), await readFlushedLsn(database))
    } catch (error) {
      await database.close()
      throw error
    }
  }

  private constructor(folder: string, database: Database, slot: string, lsn: number) {
    this.#folder = folder
    this.#database = database
    this.chain = slot
    this.#lsn = lsn
  }

  /** The durable WAL after the last confirmed piece, up to the end of its file; `undefined` if there is none. */
  async read(): Promise<WalPiece | undefined> {
    const lsn = this.#lsn
    const flushed = await readFlushedLsn(this.#database)
    const offset = lsn % walSegmentBytes
    const bytes = Buffer.alloc(Math.min(flushed - lsn, walSegmentBytes - offset))
    if (bytes.length > 0) {
      const file = await open(join(this.#folder, walFileOf(lsn)))
      const { bytesRead } = await file.read(bytes, 0, bytes.length, offset).finally(() => file.close())
      if (bytesRead < bytes.length) throw new EmbeddedPostgresError(`${walFileOf(lsn)} is too short`)
    }
    await checkSlot(this.#database)
    if (bytes.length === 0) return undefined
    await this.#database.rows(`select pg_replication_slot_advance($1, '0/0'::pg_lsn + $2::numeric)`, [
      this.chain,
      lsn,
    ])
    return { chain: this.chain, lsn, bytes, hasMore: lsn + bytes.length < flushed }
  }

  /** Advances the reader. Call it once the piece is stored durably. */
  confirm({ bytes, lsn }: WalPiece): void {
    this.#lsn = lsn + bytes.length
  }

  close(): Promise<void> {
    return this.#database.close()
  }
}

/** Appends pieces to the WAL of a copy that has not been started yet. PostgreSQL replays them at its first start. */
export class WalWriter {
  readonly #folder: string
  #lsn: number

  static async open(folder: string): Promise<WalWriter> {
    const last =
      (await readdir(join(folder, 'postgres/pg_wal')))
        .sort()
        .findLast((name) => /^[\dA-F]{24}$/.test(name)) ?? ''
    const [high = 0, low = 0] = [last.slice(8, 16), last.slice(16)].map((part) => Number.parseInt(part, 16))
    // The end of a copy switches to a new WAL file, so its last one is complete.
    return new WalWriter(folder, high * 2 ** 32 + (low + 1) * walSegmentBytes)
  }

  private constructor(folder: string, lsn: number) {
    this.#folder = folder
    this.#lsn = lsn
  }

  /** Pieces may overlap. Resolves with false, and writes nothing, if WAL before this piece is missing. */
  async append(lsn: number, bytes: Uint8Array): Promise<boolean> {
    if (!(lsn <= this.#lsn)) return false
    if (lsn + bytes.length <= this.#lsn) return true
    const path = join(this.#folder, walFileOf(lsn))
    if (!(await isThere(path))) await writeFile(path, Buffer.alloc(walSegmentBytes), { mode: 0o600 })
    const file = await open(path, 'r+')
    await file.write(bytes, 0, bytes.length, lsn % walSegmentBytes).finally(() => file.close())
    this.#lsn = lsn + bytes.length
    return true
  }
}

async function readFlushedLsn(database: Database): Promise<number> {
  return (await queryRow<{ lsn: number }>(database, `select pg_current_wal_flush_lsn() - '0/0' as lsn`)).lsn
}

async function createSlot(database: Database): Promise<string> {
  const name = `backup_${randomBytes(8).toString('hex')}`
  await database.rows('select pg_create_physical_replication_slot($1, true, true)', [name])
  return name
}

/** WAL that was read while the slot still held it cannot have been recycled. */
async function checkSlot(database: Database): Promise<void> {
  const slots = await database.rows(
    `select 1 from pg_replication_slots where active_pid = pg_backend_pid() and wal_status <> 'lost'`,
  )
  if (slots.length === 0) throw new EmbeddedPostgresError('PostgreSQL discarded WAL that the backup needs')
}

async function queryRow<Row>(database: Database, text: string): Promise<Row> {
  return (await database.rows<Row>(text))[0] as Row
}

/** The embedded server is never promoted, so it stays on PostgreSQL's timeline 1. */
function walFileOf(lsn: number): string {
  const parts = [1, Math.floor(lsn / 2 ** 32), Math.floor((lsn % 2 ** 32) / walSegmentBytes)]
  return `postgres/pg_wal/${parts.map((part) => part.toString(16).toUpperCase().padStart(8, '0')).join('')}`
}

async function* copyTree(folder: string, name: string, isRunning: boolean): AsyncGenerator<CopiedFile> {
  yield { name, size: 0 }
  if (isRunning && emptiedWhenRunning.test(basename(name))) return
  for (const entry of (await readdir(join(folder, name), { withFileTypes: true }).catch(unlessDropped)) ??
    []) {
    if (skippedNames.test(entry.name)) continue
    const path = `${name}/${entry.name}`
    if (entry.isDirectory()) yield* copyTree(folder, path, isRunning)
    else if (entry.isFile()) yield* copyFile(folder, path)
    else
      throw new EmbeddedPostgresError(`cannot back up ${join(folder, path)}: it is not a file or a directory`)
  }
}

async function* copyFile(folder: string, name: string): AsyncGenerator<CopiedFile> {
  const file = await open(join(folder, name)).catch(unlessDropped)
  if (file !== undefined) yield* copyOpenFile(name, file)
}

async function* copyOpenFile(name: string, file: FileHandle): AsyncGenerator<CopiedFile> {
  try {
    const { size } = await file.stat()
    yield { name, size, body: readPadded(file, size) }
  } finally {
    await file.close()
  }
}

/** A table that shrinks while it is read is padded with zeros. Replaying the WAL truncates it again. */
async function* readPadded(file: FileHandle, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < size;) {
    const chunk = Buffer.alloc(Math.min(chunkBytes, size - at))
    const { bytesRead } = await file.read(chunk, 0, chunk.length, at)
    const length = bytesRead === 0 ? chunk.length : bytesRead
    yield chunk.subarray(0, length)
    at += length
  }
}

async function* toStream(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes
}

function unlessDropped(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error
}
