/** The doctor's check of the limit on open files. The server's limit counts, and it often differs from a shell's. */

import { type Io, Target } from '../../clients/cli/index.ts'
import { raiseOpenFiles, readOpenFilesMax } from '../../lib/runtime/process-limits.ts'
import { findLockingProcess } from '../../state-cluster/index.ts'
import type { Finding } from './doctor-stripe.ts'

/** The lowest limit that gives no warning. Each socket uses a file descriptor. */
const filesMin = 4_096
const usedShareMax = 3 / 4
const responseWaitMs = 5_000

interface OpenFiles {
  readonly owner: "the server's" | "this shell's"
  readonly limit: number
  readonly used?: number | undefined
}

/** Returns nothing on systems that do not report the limit. */
export async function checkOpenFiles(url: string, data: string, io: Io): Promise<readonly Finding[]> {
  const reported = await askServer(url, data, io).catch(() => undefined)
  const { limit, owner, used } = reported ?? (await readOnThisMachine(data))
  if (limit === Number.POSITIVE_INFINITY) return []

  const name = 'open files'
  const facts = `${owner} limit is ${limit}${used === undefined ? '' : `, with ${used} in use`}`
  const isShort = limit < filesMin || (used ?? 0) > limit * usedShareMax
  if (!isShort) return [{ name, state: 'well', text: facts }]
  return [{ name, state: 'warning', text: `${facts}, and every client needs one: ${raiseOpenFiles}` }]
}

async function askServer(url: string, data: string, io: Io): Promise<OpenFiles | undefined> {
  const token = new Target({ url, data }, io).managingToken
  const response = await fetch(`${url}/metrics`, {
    headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
    signal: AbortSignal.timeout(responseWaitMs),
  })
  const metrics = await response.text()

  const limit = /^process_max_fds\S* (\d+)$/m.exec(metrics)?.[1]
  const used = /^process_open_fds\S* (\d+)$/m.exec(metrics)?.[1]
  if (limit === undefined) return undefined
  return { owner: "the server's", limit: Number(limit), used: used === undefined ? undefined : Number(used) }
}

/** A server that has no descriptor left cannot respond, but its data folder names its process. */
async function readOnThisMachine(data: string): Promise<OpenFiles> {
  const pid = await findLockingProcess(data)
  if (pid === undefined) return { owner: "this shell's", limit: readOpenFilesMax() }
  return { owner: "the server's", limit: readOpenFilesMax(pid) }
}
