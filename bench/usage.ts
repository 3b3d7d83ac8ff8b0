/**
 * Reads the CPU time and memory of other processes from /proc. Returns `undefined` where that is not
 * available.
 *
 * CPU time includes children that have exited and been waited for. Source: proc(5), /proc/PID/stat and
 * status.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { constants, setPriority } from 'node:os'

/** Linux reports CPU time in hundredths of a second, whatever its internal tick rate. */
const tickMs = 10
/** Positions of utime, stime, cutime and cstime, counted after the process name, which may contain spaces. */
const ownFields = [11, 12]
const childFields = [13, 14]

function sumStatMs(pid: number | undefined, fields: readonly number[]): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
  const values = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return tickMs * fields.reduce((ticks, at) => ticks + Number(values[at]), 0)
}

/** Returns the CPU time of this process's children that have exited, in ms. Throws where /proc lacks it. */
export const readExitedChildrenMs = (): number => sumStatMs(process.pid, childFields)

/** Returns the most resident memory that a process has had, or 0 if it has exited. */
export function readPeakBytes(pid: number | undefined): number {
  try {
    return 1_024 * Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0)
  } catch {
    return 0
  }
}

/** Returns the total CPU time of these processes, in ms. */
export function cpuMsOf(pids: readonly (number | undefined)[]): number | undefined {
  try {
    return pids.reduce<number>((sum, pid) => sum + sumStatMs(pid, [...ownFields, ...childFields]), 0)
  } catch {
    return undefined
  }
}

/** Returns the total resident memory of these processes, without mapped files. */
export function ownBytesOf(pids: readonly (number | undefined)[]): number | undefined {
  try {
    return pids.reduce<number>((sum, pid) => {
      const status = readFileSync(`/proc/${pid}/status`, 'utf8')
      return sum + 1_024 * Number(/RssAnon:\s+(\d+)/.exec(status)?.[1])
    }, 0)
  } catch {
    return undefined
  }
}

/** Returns the CPU time of a process's main thread in ms, to a fraction of a millisecond. Throws where /proc lacks it. */
export const readMainThreadMs = (pid: number | undefined): number =>
  Number(readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ')[0]) / 1e6

/** Lets a load generator go before this process, when they compete for a core. Linux has a priority for each thread. */
export function lowerPriority(pid: number): void {
  const folder = `/proc/${pid}/task`
  const threads = existsSync(folder) ? readdirSync(folder).map(Number) : [pid]
  for (const thread of threads) setPriority(thread, constants.priority.PRIORITY_BELOW_NORMAL)
}
