import { existsSync, readFileSync } from 'node:fs'

const msPerTick = 10

/** The CPU time of a process, and of its descendants that have ended. Only Linux tells, so elsewhere it is NaN. */
export function readCpuMs(pid = 'self') {
  const file = `/proc/${pid}/stat`
  if (!existsSync(file)) return Number.NaN

  // After the program's name, these are utime, stime, cutime and cstime in proc(5).
  const fields = readFileSync(file, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ')
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks) * msPerTick, 0)
}

/** The time of descendants that outlived their parent, which the system adds to nobody's. Whoever starts them counts it here. */
export const orphans = { cpuMs: 0 }
