/** Sends signals to a process and all its descendants, and measures their CPU time. */
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'

/** The root comes first. */
export function listProcessTree(root: number): readonly number[] {
  const lines = execFileSync('ps', ['-A', '-o', 'pid=,ppid='], { encoding: 'utf8' }).trim().split('\n')
  const pairs = lines.map((line) => line.trim().split(/\s+/).map(Number) as [pid: number, parent: number])
  const tree = [root]
  for (const known of tree) for (const [pid, parent] of pairs) if (parent === known) tree.push(pid)
  return tree
}

function forEachIn(root: number, act: (pid: number) => void): void {
  for (const pid of listProcessTree(root))
    try {
      act(pid)
    } catch (error) {
      // The process has ended since it was listed.
      if (!['ESRCH', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
    }
}

export function signalTree(root: number, signal: NodeJS.Signals): void {
  forEachIn(root, (pid) => process.kill(pid, signal))
}

/** User and system time, including children that have ended. NaN without /proc. */
export function cpuMicrosOfTree(root: number): number {
  if (!existsSync('/proc/self/stat')) return Number.NaN
  let ticks = 0
  forEachIn(root, (pid) => {
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
      .replace(/^.*\) /s, '')
      .split(' ')
    for (const field of fields.slice(11, 15)) ticks += Number(field)
  })
  return ticks * 10_000
}
