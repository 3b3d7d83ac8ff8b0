/**
 * Atomic writes of small files, and the lock that keeps two runs from writing the same report.
 *
 * A reader sees either the old or the new content of a file, even after a power failure. The files are
 * readable only by their owner, because reports name people.
 */

import { createHash, randomUUID } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimes,
  writeFileSync,
} from 'node:fs'
import { hostname } from 'node:os'
import { basename, dirname } from 'node:path'
import { z } from 'zod'
import { syncFolder } from '../../lib/runtime/sync-path.ts'
import { readJson } from '../../protocol/socket/json.ts'
import { ReportError } from './report.ts'

export const fileMode = 0o600

export const sha256Of = (data: string | Uint8Array): string => createHash('sha256').update(data).digest('hex')

/** `undefined` if the text is missing or does not fit the schema. */
export function parsed<T>(schema: z.ZodType<T>, text = ''): T | undefined {
  const json = readJson(text)
  return json.ok ? schema.safeParse(json.value).data : undefined
}

export const readText = (path: string): string | undefined =>
  existsSync(path) ? readFileSync(path, 'utf8') : undefined

export function writeAtomically(path: string, content: string | Uint8Array): void {
  mkdirSync(dirname(path), { recursive: true })
  const temporary = `${path}.${randomUUID()}.new`
  try {
    writeFileSync(temporary, content, { flush: true, mode: fileMode })
    renameSync(temporary, path)
  } finally {
    rmSync(temporary, { force: true })
  }
  syncFolder(dirname(path))
}

const holderSchema = z.object({ pid: z.int().positive(), host: z.string() })
const renewMs = 5_000
const leaseMs = 60_000

/**
 * Takes the lock and returns the function that releases it. A dead process's lock is taken over immediately
 * on the same machine, and otherwise when its lease expires. Throws ReportError `busy`.
 */
export function lock(path: string): () => void {
  mkdirSync(dirname(path), { recursive: true })
  for (;;) {
    try {
      writeFileSync(path, JSON.stringify({ pid: process.pid, host: hostname() }), { flag: 'wx' })
      break
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    }
    const holder = parsed(holderSchema, readText(path))
    const isLeased = Date.now() - (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0) < leaseMs
    if (isLeased && (holder?.host !== hostname() || isAlive(holder.pid))) {
      const who = holder === undefined ? 'another process' : `process ${holder.pid} on ${holder.host}`
      throw new ReportError(
        'busy',
        `${who} is writing ${basename(path, '.lock')}: wait for it to finish, or for one minute if it crashed`,
      )
    }
    rmSync(path, { force: true })
  }
  // If a renewal fails, a second run may start. It writes the same bytes, and both verify the result.
  const timer = setInterval(() => utimes(path, new Date(), new Date(), () => undefined), renewMs).unref()
  return () => {
    clearInterval(timer)
    rmSync(path, { force: true })
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}
