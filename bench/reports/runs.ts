/**
 * Runs `martillo reports run bids` as a process, watches its memory, and kills it.
 *
 * Invariant: memory is the kernel's high-water mark (VmHWM), so a peak between two samples counts. Needs Linux.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { collect, spawnMartillo, succeeded } from '../../tests/support/processes.ts'
import { readPeakBytes } from '../usage.ts'

export interface RunOptions {
  readonly month: string
  readonly format: string
  readonly folder: string
  readonly env: NodeJS.ProcessEnv
  readonly s3?: string
}

export interface Written {
  readonly file: string
  readonly rows: number
  readonly bytes: number
  readonly sha256: string
  readonly parts: number
  readonly kills: number
  readonly seconds: number
  readonly rssMegabytes: number
}

export function startRun({ env, folder, format, month, s3 }: RunOptions) {
  const options = ['--month', month, '--format', format, '--folder', folder, ...(s3 ? ['--s3', s3] : [])]
  const child = spawnMartillo(['reports', 'run', 'bids', '--json', ...options], env)
  return {
    child,
    exit: collect(child).exit,
    isRunning: () => child.exitCode === null && child.signalCode === null,
  }
}

/** Empty if the file has just gone. */
function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}

function storedParts(folder: string): number {
  const name = existsSync(folder) ? readdirSync(folder).find((one) => one.endsWith('.progress')) : undefined
  return name === undefined ? -1 : textOf(join(folder, name)).split('"sha256"').length - 1
}

/**
 * Runs the report to completion. For each number in `killAtParts`, the process is killed soon after it has
 * stored that many parts, and restarted.
 */
export async function writeMonth(options: RunOptions, killAtParts: readonly number[] = []): Promise<Written> {
  const startMs = performance.now()
  let peakBytes = 0
  for (let kills = 0; ; kills++) {
    const { child, exit, isRunning } = startRun(options)
    const target = killAtParts[kills]
    while (isRunning()) {
      peakBytes = Math.max(peakBytes, readPeakBytes(child.pid))
      // At a random moment of the next part.
      if (target !== undefined && Math.random() < 0.15 && storedParts(options.folder) >= target)
        child.kill('SIGKILL')
      await sleep(50)
    }
    if (child.killed) continue
    const { bytes, file, parts, rows, sha256 } = JSON.parse(succeeded(await exit).stdout)
    if (peakBytes === 0) throw new Error('this system does not report the memory of a process')
    const seconds = Math.round((performance.now() - startMs) / 1_000)
    return {
      file,
      rows,
      bytes,
      sha256,
      parts: parts.length,
      kills,
      seconds,
      rssMegabytes: Math.ceil(peakBytes / 1e6),
    }
  }
}
