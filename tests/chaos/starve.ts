/** Starves a process of CPU, with signals. */
import { existsSync, readFileSync } from 'node:fs'
import type { Station } from '../support/station.ts'
import { pause } from './load.ts'

/** How long a process has waited for a CPU so far. 0 where the system does not say. */
function readQueuedMs({ pid }: Station): number {
  const path = `/proc/${pid}/schedstat`
  return existsSync(path) ? Number(readFileSync(path, 'utf8').split(' ')[1]) / 1e6 : 0
}

/** Time that other programs take does not count, so that a busy machine starves the process no more than an idle one. */
async function letRun(station: Station, runMs: number): Promise<void> {
  const readOwnMs = (): number => performance.now() - readQueuedMs(station)
  const untilMs = readOwnMs() + runMs
  for (let leftMs = runMs; leftMs >= 1; leftMs = untilMs - readOwnMs()) await pause(leftMs)
}

/** Lets a process run only for a moment between stalls. Returns the function that ends that. */
export function starve(station: Station, runMs: number, stallMs: number): () => Promise<void> {
  let isOver = false
  const starving = (async () => {
    while (!isOver) {
      station.signal('SIGSTOP')
      await pause(stallMs)
      station.signal('SIGCONT')
      await letRun(station, runMs)
    }
  })()
  return () => {
    isOver = true
    return starving
  }
}
