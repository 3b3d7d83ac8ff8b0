/**
 * Gives this process a low priority and a small heap, for background jobs.
 *
 * This affects only speed and memory, so the job still runs if the system refuses.
 */
import { existsSync, readdirSync } from 'node:fs'
import { constants, getPriority, setPriority } from 'node:os'
import { setFlagsFromString } from 'node:v8'

const threadsFolder = '/proc/self/task'

export function runInBackground(): void {
  // On a large machine V8 lets the heap grow to four times its live size before it collects.
  setFlagsFromString('--heap-growing-percent=30')
  // Likewise the young generation, whose limit depends on the version of Node.
  setFlagsFromString('--semi-space-growth-factor=1')
  // On Linux each thread has its own priority.
  for (const thread of existsSync(threadsFolder) ? readdirSync(threadsFolder) : ['0']) {
    try {
      setPriority(Number(thread), Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL))
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SYSTEM_ERROR') throw error
    }
  }
}
