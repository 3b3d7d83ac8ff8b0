/** Reads the limits that Linux sets for a process. Each is infinite if there is none, or if the system does not say. */
import { readFileSync } from 'node:fs'

function readProcNumber(path: string, pattern: RegExp): number | undefined {
  try {
    const digits = pattern.exec(readFileSync(`/proc/${path}`, 'utf8'))?.[1]
    return digits === undefined ? undefined : Number(digits)
  } catch {
    return undefined
  }
}

/** How many files and connections a process may have open (`ulimit -n`). */
export function readOpenFilesMax(pid: number | 'self' = 'self'): number {
  return readProcNumber(`${pid}/limits`, /^Max open files\s+(\d+)/m) ?? Number.POSITIVE_INFINITY
}

/** The bytes of address space that this process may still reserve (`ulimit -v`). */
export function readFreeAddressBytes(): number {
  const bytesMax = readProcNumber('self/limits', /^Max address space\s+(\d+)/m)
  if (bytesMax === undefined) return Number.POSITIVE_INFINITY
  return bytesMax - 1024 * (readProcNumber('self/status', /^VmSize:\s+(\d+)/m) ?? 0)
}

export const raiseOpenFiles =
  'raise it with ulimit -n 65536, or LimitNOFILE in systemd, and start the server again'
