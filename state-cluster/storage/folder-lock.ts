/**
 * An exclusive lock that allows only one process at a time to use a data folder.
 *
 *   lock.1 … lock.n   one file per successive holder; the highest counts, and earlier ones are removed
 *   lock-….sock       the socket on which the holder listens for as long as it runs; on Windows, a named pipe
 *
 * The lock belongs to the live process with the highest number. A process takes a number by hard-linking a
 * complete file to that name, which only one process can do. The highest file is never removed, so numbers
 * only rise, and a process that finds a higher number gives up its own.
 *
 * A holder counts as alive while the kernel accepts connections on its socket. That ends immediately with
 * `kill -9`, survives a pause, and works across containers. If the file system does not support sockets, the
 * process id and start time are used instead.
 */
import { randomBytes } from 'node:crypto'
import { closeSync, constants, mkdirSync, openSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { link, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises'
import { createConnection, createServer, type Server } from 'node:net'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { StoreError } from './store.ts'
import { isFolderError, storeError } from './store-error.ts'

interface Holder {
  readonly pid: number
  readonly host: string
  readonly sinceMs: number
  /** Name of the socket in the folder. Absent if the file system does not support sockets. */
  readonly socket?: string
  /** Distinguishes this process from a later one with the same pid. Empty if the system cannot tell. */
  readonly run: string | undefined
  /** The folder's device and inode, which a copy of the folder does not share. Absent in release 0.3.0. */
  readonly folder?: string
}

/** Disposing of the lock releases it. */
export interface FolderLock extends AsyncDisposable {
  release(): Promise<void>
}

export interface FolderLockOptions {
  /** Epoch ms, to be shown to a process that finds the folder taken. */
  readonly nowMs: number
  /** For file systems without sockets, and for tests of that case. Default true. */
  readonly useSocket?: boolean
  /** Test hook for races. It is awaited just before the next number is taken. */
  readonly beforeTaking?: () => Promise<void>
}

/** A system's limit on the path of a socket is 104 to 108 bytes. */
const socketPathLengthMax = 100
const attemptsMax = 1_000

/**
 * Locks the folder, creating it if needed. Throws StoreError `folder_in_use`, which names the holder, or
 * `disk_read_only` or `disk_full` if the folder cannot be written.
 */
export async function lockFolder(folder: string, options: FolderLockOptions): Promise<FolderLock> {
  const name = `lock-${process.pid}-${randomBytes(6).toString('hex')}`
  const draft = join(folder, `${name}.tmp`)
  let server: ListeningServer | undefined
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    server = options.useSocket === false ? undefined : await listen(folder, `${name}.sock`)
    const holder: Holder = {
      pid: process.pid,
      host: hostname(),
      sinceMs: options.nowMs,
      run: runOf(process.pid),
      folder: identify(folder),
      ...(server && { socket: `${name}.sock` }),
    }
    await writeFile(draft, JSON.stringify(holder), { mode: 0o600, flush: true })
    const number = await takeNumber(folder, draft, options.beforeTaking)
    const held = server
    let released: Promise<void> | undefined
    const release = async (): Promise<void> => {
      // An empty file marks the lock as released, even without a socket.
      await truncate(join(folder, `lock.${number}`))
      await held?.close()
    }
    const releaseOnce = (): Promise<void> => {
      released ??= release()
      return released
    }
    return { release: releaseOnce, [Symbol.asyncDispose]: releaseOnce }
  } catch (error) {
    await server?.close()
    throw storeError(error, folder)
  } finally {
    await rm(draft, { force: true }).catch(() => undefined)
  }
}

/** The id of the process that holds the folder, if it runs on this machine and is visible to this one. */
export async function findLockingProcess(folder: string): Promise<number | undefined> {
  try {
    const holder = await readHolder(folder, Math.max(0, ...(await numbersIn(folder))))
    return holder?.run && holder.run === runOf(holder.pid) ? holder.pid : undefined
  } catch {
    return undefined
  }
}

/** Links the draft file under the next number and returns that number. Throws `folder_in_use`. */
async function takeNumber(
  folder: string,
  draft: string,
  beforeTaking: FolderLockOptions['beforeTaking'],
): Promise<number> {
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const highest = Math.max(0, ...(await numbersIn(folder)))
    if (highest > 0 && (await isHeld(folder, highest))) continue
    const mine = highest + 1
    await beforeTaking?.()
    try {
      await link(draft, join(folder, `lock.${mine}`))
    } catch (error) {
      if (codeOf(error) === 'EEXIST') continue
      throw error
    }
    const numbers = await numbersIn(folder)
    if (numbers.some((number) => number > mine)) {
      await rm(join(folder, `lock.${mine}`), { force: true })
      continue
    }
    for (const number of numbers) if (number < mine) await removeOld(folder, number)
    return mine
  }
  throw new StoreError('folder_in_use', `${folder} is being locked by other processes: try again`)
}

async function numbersIn(folder: string): Promise<number[]> {
  const names = await readdir(folder)
  return names.flatMap((name) => {
    const number = /^lock\.(\d{1,15})$/.exec(name)?.[1]
    return number === undefined ? [] : [Number(number)]
  })
}

/**
 * Throws `folder_in_use` if the holder is alive. Returns true if the file vanished, so the caller must retry.
 */
async function isHeld(folder: string, number: number): Promise<boolean> {
  let holder: Holder | undefined
  try {
    holder = await readHolder(folder, number)
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return true
    throw error
  }
  if (holder !== undefined && (await isAlive(folder, holder))) throw inUse(folder, holder)
  return false
}

/** Returns `undefined` if the lock was released or a power cut left the file incomplete. */
async function readHolder(folder: string, number: number): Promise<Holder | undefined> {
  const text = await readFile(join(folder, `lock.${number}`), 'utf8')
  try {
    const holder = JSON.parse(text) as Holder
    return Number.isSafeInteger(holder.pid) ? holder : undefined
  } catch {
    return undefined
  }
}

async function removeOld(folder: string, number: number): Promise<void> {
  const holder = await readHolder(folder, number).catch(() => undefined)
  if (holder?.socket !== undefined && /^lock-[\w-]+\.sock$/.test(holder.socket)) {
    await rm(join(folder, holder.socket), { force: true })
  }
  await rm(join(folder, `lock.${number}`), { force: true })
}

function isAlive(folder: string, holder: Holder): Promise<boolean> | boolean {
  if (holder.socket === undefined) {
    if (holder.folder !== undefined && holder.folder !== identify(folder)) return false
    const run = runOf(holder.pid)
    return run === undefined ? false : run === holder.run
  }
  const address = addressOf(folder, holder.socket)
  return new Promise((resolve) => {
    const socket = createConnection(address.path)
    const end = (alive: boolean): void => {
      socket.destroy()
      address.close()
      resolve(alive)
    }
    socket.once('connect', () => end(true))
    // Only these two errors prove that the holder is gone. Others, such as a full backlog, do not.
    socket.once('error', (error) => end(!['ECONNREFUSED', 'ENOENT'].includes(codeOf(error) ?? '')))
  })
}

function identify(folder: string): string {
  const { dev, ino } = statSync(folder, { bigint: true })
  return `${dev}:${ino}`
}

interface ListeningServer {
  close(): Promise<void>
}

/** Listens on a socket in the folder. Returns `undefined` if the file system does not support sockets. */
async function listen(folder: string, name: string): Promise<ListeningServer | undefined> {
  // macOS would cut a long path short, and create the socket somewhere else.
  if (
    process.platform === 'darwin' &&
    Buffer.byteLength(join(realpathSync(folder), name)) > socketPathLengthMax
  )
    return undefined
  const address = addressOf(folder, name)
  const server: Server = createServer((socket) => socket.destroy())
  server.unref()
  try {
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject)
      server.listen(address.path, () => resolve())
    })
  } catch (error) {
    address.close()
    if (isFolderError(error)) throw error
    return undefined
  }
  return {
    close: () =>
      new Promise((resolve) => {
        server.close(() => {
          address.close()
          resolve()
        })
      }),
  }
}

/**
 * Returns a socket's path. On Linux, a path that is too long is shortened through a handle on the folder. A pipe has
 * the folder's inode in its name, so that a copy of the folder is not locked.
 */
function addressOf(folder: string, name: string): { path: string; close(): void } {
  const at = (path: string) => ({ path, close: () => undefined })
  if (process.platform === 'win32') return at(`\\\\.\\pipe\\martillo-${identify(folder)}-${name}`)
  const path = join(folder, name)
  if (Buffer.byteLength(path) <= socketPathLengthMax || process.platform !== 'linux') return at(path)
  const handle = openSync(folder, constants.O_RDONLY | constants.O_DIRECTORY)
  return { path: `/proc/self/fd/${handle}/${name}`, close: () => closeSync(handle) }
}

/** Identifies a process by boot id and start time. Returns `undefined` if there is no such process. */
function runOf(pid: number): string | undefined {
  try {
    process.kill(pid, 0)
  } catch (error) {
    if (codeOf(error) === 'ESRCH') return undefined
  }
  try {
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
    // The start time is field 22; the name, field 2, may hold spaces and stands in parentheses.
    return `${boot}:${stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19]}`
  } catch {
    return ''
  }
}

function inUse(folder: string, { pid, host, sinceMs }: Holder): StoreError {
  const since = new Date(sinceMs).toISOString()
  return new StoreError(
    'folder_in_use',
    `${folder} is in use by process ${pid} on ${host} since ${since}: stop it (kill ${pid}), or choose another folder`,
  )
}

function codeOf(error: unknown): string | undefined {
  return (error as { code?: string }).code
}
